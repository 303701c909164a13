"""Tests that the search agrees with the reference search and with `core.step`."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field, replace
from fractions import Fraction
from math import perm
from random import Random
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from playground.catalog.catalog import ProtocolFile, load, names
from playground.checking.model_checker.engine import run
from playground.checking.model_checker.faults import Faults
from playground.checking.model_checker.packed import behaviour
from playground.checking.model_checker.packed.behaviour import Behaviour
from playground.checking.model_checker.packed.networks import Widths
from playground.checking.model_checker.packed.space import Space
from playground.checking.model_checker.result import Bounds, Result
from playground.core import Action, Ask, Crash, Envelope, World, begin, step
from playground.core.client_programs import start_client
from playground.protocol import (
    Input,
    Instant,
    Message,
    Model,
    Output,
    Role,
    System,
    Verdict,
    always,
    sent,
    stable,
    upon,
)
from playground.protocol.byzantine import Command
from playground.protocol.commit import Begin, Refuse
from playground.protocol.consensus import Propose
from playground.protocol.events import Crashed, Event
from playground.protocol.observations import Trace, trace, traces
from playground.protocol.registers import Put, Write, Written, operations
from playground.values import replace as replace_record
from protocols.commit.two_phase_commit import Decision
from protocols.leases.lease_service import Acquire
from tests.checking.model_checker import models
from tests.checking.model_checker.models import Log
from tests.checking.model_checker.plain import Report, explore
from tests.sweeps import slow_unless, sweep


@dataclass(frozen=True)
class Instance:
    protocol: str
    asks: tuple[Ask, ...]
    faults: Faults
    setup: dict[str, Any] = field(default_factory=dict)
    fifo: bool = False

    @property
    def file(self) -> ProtocolFile:
        return load(self.protocol)

    def start(self) -> World:
        nodes = self.file.setup(self.setup)
        model = self.file.model(nodes)
        if self.fifo:
            model = replace(model, links=("lossy", "duplicating", "fifo"))
        observed = dict.fromkeys(o for p in self.file.properties for o in p.sees)
        return asked(begin(nodes, model, observed), self.asks)


def asked(world: World, asks: Iterable[Action]) -> World:
    for ask in asks:
        world = step(world, ask)
    return world


A, B = Ask("p1", Propose("A")), Ask("p2", Propose("B"))
C = Ask("c", Begin())
SMALL = {"proposers": 2, "acceptors": 1}
FORGERIES = tuple(Envelope("c", p, Decision("commit")) for p in ("p1", "p2"))

INSTANCES = {
    "paxos": Instance("consensus/paxos", (A, B), Faults(timers=0), SMALL),
    "paxos, a timer": Instance("consensus/paxos", (A, B), Faults(timers=1), SMALL),
    "paxos, asked late": Instance("consensus/paxos", (A,), Faults(timers=1, extra=(B,)), SMALL),
    "paxos, crashes": Instance(
        "consensus/paxos",
        (A,),
        Faults(timers=0, crash_points=2, crashes=1, recoveries=1),
        {"proposers": 1, "acceptors": 2},
    ),
    "paxos, fifo": Instance(
        "consensus/paxos", (A, B), Faults(timers=0, drops=1, duplicates=1), SMALL, fifo=True
    ),
    "paxos, colocated": Instance("consensus/paxos", (A,), Faults(timers=1), {"n": 2}),
    "synod": Instance("consensus/synod_ofcons", (A, B), Faults(), {"n": 2}),
    "synod, crash": Instance(
        "consensus/synod_ofcons", (A,), Faults(crash_points=3, crashes=1, recoveries=1), {"n": 2}
    ),
    "two_phase_commit, loss and copies": Instance(
        "commit/two_phase_commit",
        (C,),
        Faults(timers=0, drops=1, duplicates=1),
        {"participants": 2},
    ),
    "two_phase_commit, crash": Instance(
        "commit/two_phase_commit",
        (C,),
        Faults(timers=0, crash_points=3, extra=(Ask("p2", Refuse()),), crashes=1, recoveries=1),
        {"participants": 2},
    ),
    "two_phase_commit, forgery": Instance(
        "commit/two_phase_commit",
        (C,),
        Faults(timers=0, forgeries=1, forgeable=FORGERIES),
        {"participants": 2},
    ),
    "flooding, crash": Instance(
        "synchronous/flood_set",
        (A, B, Ask("p3", Propose("B"))),
        Faults(crashes=1),
        {"f": 1},
    ),
    "flooding a round short": Instance(
        "synchronous/flood_set",
        (A, B, Ask("p3", Propose("B"))),
        Faults(crashes=1),
        {"f": 1, "bug": "round_short"},
    ),
    "om, a loss": Instance(
        "synchronous/om", (Ask("c", Command("ATTACK")),), Faults(drops=1), {"n": 3}
    ),
    "lease_service": Instance(
        "leases/lease_service",
        (),
        Faults(
            extra=(Ask("h1", Acquire()), Ask("h2", Acquire())),
            until=Instant(8),
        ),
        {"term": 4, "retry": 8},
    ),
    "lease_service, a crash": Instance(
        "leases/lease_service",
        (Ask("h1", Acquire()),),
        Faults(crashes=1, recoveries=1, until=Instant(10)),
        {"holders": 1, "retry": 6},
    ),
    "lease_service, drifting clocks": Instance(
        "leases/lease_service",
        (Ask("h1", Acquire()),),
        Faults(drifts=1, until=Instant(6), grain=Instant(3)),
        {"holders": 1, "rho": Fraction(1, 10), "renew": True},
    ),
    "heartbeats": Instance(
        "detectors/heartbeat", (), Faults(crashes=1, recoveries=1, until=Instant(11)), {"n": 2}
    ),
    "omega": Instance(
        "detectors/omega", (), Faults(crashes=1, recoveries=1, until=Instant(11)), {"n": 2}
    ),
}
each_instance = pytest.mark.parametrize("instance", INSTANCES.values(), ids=list(INSTANCES))


def both(instance: Instance, **options: Any) -> tuple[Report, Result]:
    start, properties = instance.start(), instance.file.properties
    plain = explore(start, properties, instance.faults, limit=20_000)
    return plain, run(start, properties, instance.faults, **options)


PINNED = {
    # States and steps of the exact search, and states of the reduced one.
    "paxos": (56, 86, 55),
    "paxos, a timer": (673, 1499, 602),
    "paxos, asked late": (706, 1581, 631),
    "paxos, crashes": (313, 625, 156),
    "paxos, fifo": (847, 2220, 847),
    "paxos, colocated": (33, 49, 29),
    "synod": (27, 45, 18),
    "synod, crash": (192, 313, 78),
    "two_phase_commit, loss and copies": (279, 700, 97),
    "two_phase_commit, crash": (1937, 4904, 1055),
    "flooding, crash": (648, 2215, 648),
}


@pytest.mark.parametrize("name", INSTANCES)
def test_the_exact_search_matches_the_reference_and_the_reductions_hide_nothing(name: str) -> None:
    instance = INSTANCES[name]
    plain, exact = both(instance, exact=True)
    fewer = run(instance.start(), instance.file.properties, instance.faults)
    if name in PINNED:
        assert exact.complete and (exact.states, exact.transitions, fewer.states) == PINNED[name]
    if plain.violation is None:
        assert plain.complete and exact.complete and fewer.complete
        assert (exact.states, exact.transitions) == (plain.worlds, plain.transitions)
        assert fewer.states <= plain.worlds
        goals = {p.name for p in instance.file.properties if p.kind == "eventually"}
        assert goals - set(exact.never_reached) == plain.reached
    else:
        assert exact.violation is not None and fewer.violation is not None
        assert len(exact.violation.trace) == len(plain.violation.trace)


@pytest.mark.slow
def test_two_leaders_and_three_acceptors_have_977689_states() -> None:
    """Two ballots of the included Paxos violate no property in any reachable state."""
    instance = Instance(
        "consensus/paxos", (), Faults(timers=0, extra=(A, B)), {"proposers": 2, "acceptors": 3}
    )
    result = run(instance.start(), instance.file.properties, instance.faults)
    assert result.complete and result.states == 977_689


WITH_FEW_HISTORIES = {
    "paxos",
    "paxos, crashes",
    "paxos, fifo",
    "synod, crash",
    "om, a loss",
    "lease_service",
}


@pytest.mark.parametrize("told", [trace, traces])
@pytest.mark.parametrize(
    "instance",
    [slow_unless(name in WITH_FEW_HISTORIES, each, id=name) for name, each in INSTANCES.items()],
)
def test_worlds_with_histories_match_the_reference_search(
    instance: Instance, told: Callable[..., Trace[Event]]
) -> None:
    history = told(Input, Output)

    @always(sees=[history])
    def short(system: System) -> bool:
        return len(system.told(history)) < 9

    nodes = instance.file.setup(instance.setup)
    model = replace(instance.file.model(nodes), links=("fifo",) if instance.fifo else ())
    start = asked(begin(nodes, model, [history]), instance.asks)
    plain = explore(start, [short], instance.faults)
    result = run(start, [short], instance.faults, exact=True)
    assert (result.states, result.transitions) == (plain.worlds, plain.transitions)


def test_per_node_traces_ignore_the_order_between_nodes() -> None:
    file = load("available/causal_store")
    asks = [Ask(pid, Put("A", pid)) for pid in ("p1", "p2", "p3")]
    states = []
    for told in (trace, traces):
        history = told(Put, Written)

        @always(sees=[history])
        def all_told(system: System, history: Trace[Event] = history) -> bool:
            return len(system.told(history)) < 7

        nodes = file.setup({"n": 3})
        start = begin(nodes, file.model(nodes), [history])
        states.append(run(start, [all_told], Faults(extra=tuple(asks)), exact=True).states)
    assert states == [1357, 509]


def test_a_history_records_a_crash_only_if_it_interrupts_an_operation() -> None:
    @always(sees=[operations])
    def none_cut(system: System) -> bool:
        return Crashed not in [type(event) for _, event in system.told(operations)]

    file = load("available/rowaa")
    nodes = file.setup({})
    start = begin(nodes, file.model(nodes), [operations])
    idle = run(start, [none_cut], Faults(timers=0, crashes=1))
    assert idle.complete and idle.violation is None
    busy = run(start, [none_cut], Faults(timers=0, crashes=1, extra=(Ask("c1", Write("A")),)))
    assert busy.violation is not None and len(busy.violation.trace) == 2


def bugs(protocol: str) -> list[str]:
    return list(load(protocol).bugs)


@pytest.mark.parametrize("bug", bugs("consensus/synod_ofcons"))
def test_counterexample_lengths_match_the_reference_search(bug: str) -> None:
    instance = Instance("consensus/synod_ofcons", (A, B), Faults(), {"n": 2, "bug": bug})
    plain, result = both(instance, exact=True)
    if plain.violation is None:
        assert result.states == plain.worlds
    else:
        assert result.violation is not None
        assert len(result.violation.trace) == len(plain.violation.trace)
        assert not result.violation.property(*last_systems(result))


def last_systems(result: Result) -> list[World]:
    assert result.violation is not None
    worlds = [result.start]
    for action in result.violation.trace:
        worlds.append(step(worlds[-1], action))
    return worlds[-2:] if result.violation.property.kind == "between" else worlds[-1:]


@each_instance
@settings(max_examples=5)
@given(seed=st.integers(0, 2**32))
def test_on_random_walks_each_packed_step_matches_the_core(instance: Instance, seed: int) -> None:
    """This also checks that packing is lossless."""
    random = Random(seed)
    start = instance.start()
    for exact in (False, True):
        space = Space(Behaviour(start), instance.faults, exact)
        packed, world = space.first, start
        for _ in range(30):
            edges = list(space.edges(packed))
            if not edges:
                break
            edge = random.choice(edges)
            packed = space.after(packed, edge)
            world = asked(world, edge.actions)
            # Packed states do not record tampering.
            assert space.unpack(packed) == replace_record(world, tampered=False)


EVERYTHING = Faults(
    drops=1, duplicates=1, crashes=1, recoveries=1, timers=3, crash_points=2, until=Instant(25)
)


@pytest.mark.parametrize("fifo", [False, True], ids=["", "fifo"])
@pytest.mark.parametrize("name", sweep(names()))
@settings(max_examples=2)
@given(seed=st.integers(0, 2**32), exact=st.booleans())
def test_for_every_protocol_each_packed_step_matches_the_core(
    name: str, fifo: bool, seed: int, exact: bool
) -> None:
    """Each protocol runs with its own workload and timing, and with every kind of fault."""
    file = load(name)
    nodes = file.setup({})
    asks = tuple(start_client(*ask) for ask in file.workload(nodes))
    drift = file.model(nodes).drift
    model = file.model(nodes)
    faults = replace(EVERYTHING, drifts=1 if drift else 0)
    instance = Instance(name, (), faults, fifo=fifo)
    start = instance.start()
    if model.timing == "rounds":
        start = asked(start, asks)
    else:
        faults = replace(faults, extra=asks)
    space = Space(Behaviour(start), faults, exact, widths=Widths(copies=6))
    random, packed, world = Random(seed), space.first, start
    for _ in range(60):
        edges = list(space.edges(packed))
        if not edges:
            break
        edge = random.choice(edges)
        packed = space.after(packed, edge)
        world = asked(world, edge.actions)
        assert space.unpack(packed) == world


def test_a_search_is_deterministic() -> None:
    instance = INSTANCES["paxos, crashes"]
    results = [run(instance.start(), instance.file.properties, instance.faults) for _ in range(2)]
    assert results[0].states == results[1].states
    assert results[0].transitions == results[1].transitions


def test_signatures_decide_what_may_be_forged() -> None:
    """A forgery is tried only where the adversary can make it."""
    instance = INSTANCES["two_phase_commit, forgery"]
    nodes = instance.file.setup(instance.setup)
    model: Model = replace(instance.file.model(nodes), auth="mac")
    start = asked(begin(nodes, model), instance.asks)
    plain = explore(start, (), instance.faults)
    assert run(start, (), instance.faults, exact=True).states == plain.worlds


def test_a_search_without_caching_gives_the_same_result(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(behaviour, "CACHE_TRIAL_CALLS", 50)

    @always()
    def unsorted(system: System) -> bool:
        """The numbers never arrive in descending order."""
        return all(log.heard != (4, 3, 2, 1, 0) for log in system.all(Log))

    result = run(models.log(5), [])
    assert result.states == sum(perm(5, k) for k in range(6)) == 326
    assert result.calls > 50
    found = run(models.log(5), [unsorted]).violation
    assert found is not None and len(found.trace) == 5


@pytest.mark.slow
def test_the_memory_bound_includes_node_states() -> None:
    """A node with as many states as there are worlds needs more memory than the worlds."""
    result = run(models.log(7), [], bounds=Bounds(memory=5_000_000))
    assert (result.outcome, result.stopped) == ("bounded", "memory")
    assert result.states < run(models.log(7), []).states


class Promise(Message):
    pass


class Give(Input):
    pass


class Giver(Role):
    given: bool = stable(False)

    @upon(Give)
    def give(self) -> None:
        self.given = True
        self.send(Promise(), to="b")


def test_a_crash_may_interrupt_the_handling_of_an_input() -> None:
    @always(sees=[sent(Promise)])
    def kept(system: System) -> Verdict:
        return len(system.seen(sent(Promise))) >= sum(g.given for g in system.all(Giver))

    world = begin([Giver("a"), Giver("b")], Model(crashes=1), [sent(Promise)])
    faults = Faults(crashes=1, crash_points=9, extra=(Ask("a", Give()),))
    found = run(world, [kept], faults).violation
    assert found is not None and found.trace == (Crash("a", 1), Ask("a", Give()))
