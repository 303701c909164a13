"""Tests that counterexamples are short, readably ordered, and valid in the core."""

from itertools import pairwise
from random import Random

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from playground.catalog.catalog import load
from playground.checking.inputs import parse_inputs
from playground.checking.model_checker.engine import run
from playground.checking.model_checker.faults import Faults
from playground.checking.model_checker.random_runs.walk import walk
from playground.checking.model_checker.result import Result, Violation
from playground.checking.model_checker.traces.causality import find_causes, reorder
from playground.checking.model_checker.traces.minimise import replay_to_violation, shrink_trace
from playground.checking.search.find import find_violation
from playground.checking.search.options import SearchOptions
from playground.core import (
    Action,
    Ask,
    Deliver,
    Drop,
    Duplicate,
    World,
    begin,
    enabled_actions,
    step,
)
from playground.protocol import System, Verdict, always
from playground.protocol.consensus import Propose
from playground.protocol.registers import Read, Write
from playground.search import search
from tests.checking.model_checker.models import Proposer, agreement, paxos
from tests.helpers import session


def violation(result: Result) -> Violation:
    assert result.violation is not None
    return result.violation


def a_random_run(start: World, seed: int, steps: int) -> list[Action]:
    random, world, actions = Random(seed), start, list[Action]()
    for _ in range(steps):
        possible: list[Action] = list(enabled_actions(world))
        possible += [Duplicate(e) for e in world.network.heads()]
        possible += [Drop(e) for e in world.network.heads()]
        if not possible:
            break
        actions.append(random.choice(possible))
        world = step(world, actions[-1])
    return actions


def end(start: World, actions: tuple[Action, ...]) -> World:
    world = start
    for action in actions:
        world = step(world, action)
    return world


@settings(max_examples=40)
@given(seed=st.integers(0, 2**32), fifo=st.booleans())
def test_another_order_of_the_same_causes_leads_to_the_same_world(seed: int, fifo: bool) -> None:
    start = paxos(K=2, fifo=fifo)
    actions = a_random_run(start, seed, 40)
    order = reorder(start, actions)
    assert sorted(order, key=repr) == sorted(actions, key=repr)
    assert end(start, order) == end(start, tuple(actions))


def test_an_effect_follows_its_cause_where_it_can() -> None:
    start = paxos(bug=True)
    found = violation(run(start, [agreement]))
    needs = find_causes(start, found.trace)
    beside = sum(n - 1 in needs[n] for n in range(1, len(found.trace)))
    assert beside >= 10
    arrivals = [a.envelope.message for a in found.trace if isinstance(a, Deliver)]
    assert type(arrivals[0]).__name__ == "Prepare" and type(arrivals[1]).__name__ == "Promise"


@pytest.mark.parametrize("seed", range(5))
def test_a_random_walks_counterexample_is_1_minimal(seed: int) -> None:
    start = paxos(bug=True)
    found = violation(walk(start, [agreement], walks=20_000, seed=seed))
    assert found.minimal == "1-minimal"
    assert not agreement(found.world)
    for n in range(len(found.trace)):
        rest = found.trace[:n] + found.trace[n + 1 :]
        shorter = replay_to_violation(start, rest, agreement)
        assert shorter is None or len(shorter) >= len(found.trace)


def test_an_interrupted_shrink_reports_the_current_trace() -> None:
    """Ctrl-C arrives during shrinking, which evaluates the property repeatedly."""
    asked = 0

    @always()
    def impatient(system: System) -> Verdict:
        nonlocal asked
        if agreement(system):
            return True
        asked += 1
        if asked == 3:
            raise KeyboardInterrupt
        return False

    found = violation(walk(paxos(bug=True), [impatient], walks=20_000, seed=1))
    assert found.minimal == "long" and asked > 3
    patient = violation(walk(paxos(bug=True), [agreement], walks=20_000, seed=1))
    assert len(found.trace) > len(patient.trace)


@pytest.mark.slow
def test_a_run_inside_the_model_is_made_shorter_inside_it() -> None:
    """Ending a round before its messages arrive would be shorter, but is not a bug."""
    generals = session("synchronous/om", {"n": 5, "m": 1, "bug": "tie_own"})
    quarry = SearchOptions(
        properties=["IC1"],
        asks=parse_inputs(generals),
        corrupt=("c",),
        forgeries=2,
        walks=20_000,
        seed=5,
    )
    found = find_violation(generals, quarry)
    assert found.bug and found.outside == ()


def test_a_walk_is_the_same_for_the_same_seed() -> None:
    start = paxos(bug=True)
    first, again = (walk(start, [agreement], walks=20_000, seed=3) for _ in range(2))
    assert violation(first).trace == violation(again).trace
    assert first.states == again.states


def test_a_walk_without_a_violation_is_incomplete() -> None:
    result = walk(paxos(), [agreement], walks=20)
    assert (result.outcome, result.stopped) == ("bounded", "walks")


def test_minimising_removes_irrelevant_actions() -> None:
    @always()
    def nobody_leads(system: System) -> Verdict:
        """No proposer ever sends its command."""
        return all(p.phase < 2 for p in system.all(Proposer))

    start = paxos()
    run_of_50 = a_random_run(start, 4, 200)
    *longer, short = shrink_trace(start, run_of_50, nobody_leads)
    assert all(not nobody_leads(end(start, each)) for each in longer)
    assert len(short) == 5  # a ballot, two arrivals, two promises
    assert not nobody_leads(end(start, short))


def test_a_trace_without_a_violation_is_not_shrunk() -> None:
    assert not list(shrink_trace(paxos(), [], agreement))


def test_a_message_delivered_twice_is_duplicated_first() -> None:
    """A message that the search delivers repeatedly needs Duplicate actions in the core."""
    file = load("consensus/paxos")
    nodes = file.setup({"proposers": 1, "bug": "count_twice"})
    p = file.property("safe_to_command")
    start = step(begin(nodes, file.model(nodes), p.sees), Ask("p1", Propose("A")))
    assert run(start, [p], Faults(timers=0)).complete
    found = violation(run(start, [p], Faults(timers=0), copies=True))
    assert [type(a) for a in found.trace] == [Deliver, Duplicate, Deliver, Deliver]


def test_every_step_of_a_counterexample_is_possible_when_it_is_taken() -> None:
    start = paxos(bug=True)
    worlds = [start]
    for action in violation(run(start, [agreement])).trace:
        worlds.append(step(worlds[-1], action))
    assert all(a != b for a, b in pairwise(worlds))


def test_reordering_does_not_remove_a_history_violation() -> None:
    """With each effect next to its cause, the second read would begin before the write ends."""
    system = session("registers/abd_regular", {"readers": 1, "bug": "writes_to_one"})
    regular = system.protocol.property("regular")
    world, actions = system.world, list[Action]()
    steps = "w1 Write, r1 Read, r1>S2, r1>S1, S2>r1, S1>r1, w1>S1, S1>w1, r1 Read, r1>S2, r1>S3"
    for word in f"{steps}, S2>r1, S3>r1".split(", "):
        if ">" in word:
            found = [e for e in world.network if f"{e.src}>{e.dst}" == word]
            action: Action = Deliver(max(found, key=repr))
        else:
            pid, verb = word.split()
            action = Ask(pid, Write("A") if verb == "Write" else Read())
        actions.append(action)
        world = step(world, action)
    start, trace = system.world, tuple(actions)
    assert regular(end(start, reorder(start, trace))) and not regular(world)
    assert Violation.of(start, regular, trace, "shortest").trace == trace


def test_reordering_violates_no_further_assumption() -> None:
    """A message from the round of a crash may be lost after the crash, but not before."""
    asked = [f"p{n} Propose value={value}" for n, value in enumerate("CBA", 1)]
    flood = session("synchronous/flood_set", {"bug": "first_two", "opt": True})
    quarry = SearchOptions(properties=["agreement"], asks=parse_inputs(flood, asked), crashes=1)
    found = find_violation(flood, quarry)
    assert found.bug and found.outside == ()


@pytest.mark.parametrize(
    ("name", "setup", "goal", "minimal"),
    [
        ("central_mutex", {"bug": "crowded"}, None, "shortest"),
        ("paxos", {"proposers": 1, "bug": "reply_before_log"}, None, "short"),  # a crash in a step
        ("two_phase_commit", {"participants": 2}, "decided", "short"),
    ],
)
def test_a_run_is_called_the_shortest_only_if_that_is_known(name, setup, goal, minimal):
    faults = Faults(crashes=int(minimal == "short"), recoveries=int(name == "paxos"), timers=0)
    assert search(name, properties=goal, setup=setup, faults=faults).violation.minimal == minimal
