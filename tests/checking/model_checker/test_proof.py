"""Tests that proofs cover every state of a search, and never prove a false property."""

from dataclasses import replace
from random import Random

import pytest

from docs.generate import bugs
from playground.catalog.searched import load_searches
from playground.checking.inputs import parse_inputs
from playground.checking.model_checker import driver
from playground.checking.model_checker.exhaustive import breadth_first
from playground.checking.model_checker.packed.behaviour import Behaviour
from playground.checking.model_checker.packed.networks import Widths
from playground.checking.model_checker.packed.space import Space
from playground.checking.model_checker.proof import effort, prover
from playground.checking.model_checker.proof.prover import Prover
from playground.checking.search import find
from playground.checking.search.options import SearchOptions
from playground.protocol import Instant, Property, Role
from playground.search import Bounds, Faults, search
from protocols.consensus import paxos
from tests.checking.model_checker.models import log
from tests.checking.search.known_bugs import ROWS, SMALLEST, name_of
from tests.helpers import session
from tests.sweeps import is_core, slow_unless

CRASH = Faults(crashes=1, recoveries=1, timers=1, crash_points=99)


@pytest.fixture
def at_once(monkeypatch):
    """Start the prover immediately."""
    monkeypatch.setattr(breadth_first, "PROOF_THRESHOLD", 0)


def space_of(monkeypatch, name, setup, options):
    """Return the state space that `playground search` would explore."""
    run, spaces, real = session(name, setup), [], driver.run

    def note(world, properties, faults, *_, **__):
        spaces.append(Space(Behaviour(world), faults, widths=Widths(16, 16, 4)))
        return real(world, (), faults, Bounds(depth=0))

    monkeypatch.setattr(driver, "run", note)
    find.find_violation(run, replace(options, asks=parse_inputs(run)))
    return spaces[0]


def sight(system, sees):
    facts = [system.told(o) if o.none == () else system.seen(o) for o in sees]
    return set(system.all(Role)), {node.pid for node in system.up(Role)}, facts


WALKED = {
    "crashes": ("consensus/paxos", {"proposers": 1, "acceptors": 2}, SearchOptions(crashes=1)),
    "copies": ("commit/two_phase_commit", {"participants": 1}, SearchOptions(duplicates=2)),
    "histories": ("registers/abd_regular", {"servers": 1}, SearchOptions(crashes=1)),
    "layers": ("consensus/omega_consensus", {"n": 2}, SearchOptions()),
    "clocks": ("leases/lease_service", {"holders": 1}, SearchOptions(horizon=Instant(8))),
    "rounds": ("synchronous/om", {"n": 3}, SearchOptions(corrupt=("c",), forgeries=2)),
    "signatures": ("synchronous/sm", {"n": 3}, SearchOptions(corrupt=("l1",), forgeries=None)),
    "lies": ("byzantine/bft_vote", {}, SearchOptions(corrupt=("p1",), forgeries=2)),
}


@pytest.mark.parametrize("seeds", [3, pytest.param(40, marks=pytest.mark.slow)])
@pytest.mark.parametrize("case", WALKED)
def test_no_world_and_no_step_of_a_random_run_is_proved_impossible(monkeypatch, case, seeds):
    space = space_of(monkeypatch, *WALKED[case])
    sees = space.start.rules.observed
    for random in map(Random, range(seeds)):
        run = [space.first]
        for _ in range(random.randrange(4, 16)):
            if edges := list(space.edges(run[-1])):
                run.append(space.after(run[-1], random.choice(edges)))
        before, after = (space.unpack(world) for world in run[-2:])
        end, step = sight(after, sees), (sight(before, ()), sight(after, ()))
        never = [
            Property("never", "always", lambda s, end=end: sight(s, sees) != end, sees=sees),
            Property("never", "between", lambda a, b, x=step: (sight(a, ()), sight(b, ())) != x),
        ]
        for p in never:
            attempt = Prover((p,))
            attempt.run_slice(space, 0, lambda: False)
            assert attempt.obstacle.startswith("never may be violated")


@pytest.mark.usefixtures("at_once")
@pytest.mark.slow
def test_a_repeatedly_paused_proof_gives_the_same_result(monkeypatch):
    whole = search(paxos, faults=CRASH).check()
    monkeypatch.setattr(prover, "HEAD_START", 0)
    monkeypatch.setattr(effort, "POLL_WORK", 100)
    paused = search(paxos, faults=CRASH).check()
    assert paused.states > whole.states and paused.proof == whole.proof > 0


@pytest.mark.usefixtures("at_once")
@pytest.mark.parametrize(
    ("name", "memory", "why"),
    [
        ("coordination/lamport_mutex", None, "proofs do not cover FIFO links"),
        ("registers/abd_atomic", 200_000, "it needs more memory"),
    ],
)
def test_a_search_that_is_cut_off_says_why_there_is_no_proof(name, memory, why):
    run = session(name)
    options = SearchOptions(asks=parse_inputs(run), bounds=Bounds(states=20, memory=memory))
    result = find.find_violation(run, options).result
    assert (result.outcome, result.no_proof) == ("bounded", why)


def test_a_proof_is_given_up_at_once_if_a_node_counts_copies():
    attempt = Prover(())
    attempt.run_slice(Space(Behaviour(log(1)), Faults()), 0, lambda: False)
    assert attempt.obstacle == "each duplicate of Number changes log again"


SMALL = {name: row for name, row in load_searches().items() if row.states < 3_000}


@pytest.mark.usefixtures("at_once")
@pytest.mark.parametrize(
    "name",
    [
        slow_unless(row.states < 25 and n != "detectors/recovery_notice", n)
        for n, row in SMALL.items()
    ],
)
def test_the_exact_search_agrees_on_a_correct_protocol(name, monkeypatch):
    monkeypatch.setattr(prover, "HEAD_START", 200_000)
    usual, exact = (bugs.report_of(f"{name} {SMALL[name].options}{x}") for x in ("", " --exact"))
    assert usual["violation"] is exact["violation"] is None
    assert {*usual["never_reached"]} <= {*exact["never_reached"]}


def is_quick(row):
    return row is SMALLEST[row.protocol] and is_core(row.protocol)


@pytest.mark.usefixtures("at_once")
@pytest.mark.parametrize(
    "row",
    [slow_unless(is_quick(r), r, id=name_of(r)) for r in ROWS if r.shortest and r.states <= 2_000],
)
def test_no_proof_hides_a_known_bug_and_the_exact_search_finds_it_too(row, monkeypatch):
    monkeypatch.setattr(prover, "HEAD_START", 500_000)
    assert bugs.searched(row.protocol, row.bug, row.property, row.options).steps == row.steps
    if row is SMALLEST[row.protocol]:
        exact = bugs.searched(row.protocol, row.bug, row.property, f"{row.options} --exact")
        assert exact.steps is not None


@pytest.mark.usefixtures("at_once")
@pytest.mark.parametrize(
    ("generals", "verdict"),
    [
        ("om --set n=3", "violation"),
        ("om --set n=4", "complete"),
        slow_unless(False, "om --set n=5", "complete"),
        ("sm --set n=3", "complete"),
        ("sm --set n=4", "complete"),
    ],
)
def test_one_arbitrary_traitor_defeats_only_three_generals_without_signatures(generals, verdict):
    assert bugs.report_of(f"{generals} --corrupt 1 --forgeries any")["verdict"] == verdict
