"""Wherever there are levels, the weaker allows all that the stronger does.

For an implementation, each behaviour of the stronger level is one of the weaker. For a checker, the
weaker accepts each history that the stronger does. `tests/protocol/consistency/test_guarantees.py`
has the same for the guarantees of `lincheck`.
"""

from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import cache
from itertools import pairwise
from random import Random
from typing import Any

import pytest

from playground.catalog.catalog import load
from playground.checking.model_checker.faults import Faults
from playground.core import Ask, Crash, World, begin, step
from playground.core.assumptions import is_guaranteed
from playground.core.client_programs import start_client
from playground.maelstrom.clients import Operation, history
from playground.maelstrom.workloads import base, transactions
from playground.protocol import (
    Input,
    Model,
    Output,
    Property,
    Role,
    System,
    always,
    broadcast,
    consensus,
    detector,
    registers,
    transports,
    upon,
)
from playground.protocol.broadcast import Broadcast, Delivered
from playground.protocol.channels import Arrived, Transmit
from playground.protocol.consensus import Decided
from playground.protocol.events import Crashed
from playground.protocol.registers import Get, Put, Read, Returned, Write, Written
from playground.session.session import Session
from playground.text.errors import BadInput
from protocols.substrate import links, rpc
from tests.checking.model_checker.plain import explore
from tests.helpers import session
from tests.protocols.searches import search

SEEDS = range(300)
PIDS = ("p1", "p2", "p3")
KINDS = ("atomic", "regular", "safe")

# ---- implementations


def collect_behaviours(
    name: str, setup: dict[str, Any], faults: Faults, like: Property
) -> set[tuple[Any, ...]]:
    """Return all that the observations of the property `like` can show within these bounds."""
    behaviours = set()

    @always(sees=like.sees)
    def record(system: System) -> bool:
        behaviours.add(system.ghosts)
        return True

    protocol = load(name)
    nodes = protocol.setup(setup)
    assert explore(begin(nodes, protocol.model(nodes), like.sees), [record], faults).complete
    return behaviours


@pytest.mark.parametrize(
    "asks",
    [
        [("w1", Write("X"), Write("Y")), ("r1", Read(), Read())],
        [("w1", Write("X")), ("w2", Write("Y")), ("r1", Read())],
    ],
    ids=["one writer", "two writers"],
)
def test_a_weaker_register_has_every_history_of_a_stronger_one(asks) -> None:
    """The option `values` has neither X nor Y."""
    faults = Faults(extra=tuple(start_client(*ask) for ask in asks))
    atomic, regular, safe = (
        collect_behaviours("shared_registers", {"kind": kind, "writers": 2}, faults, registers.safe)
        for kind in KINDS
    )
    assert atomic <= regular < safe


def test_a_channel_that_fails_over_regular_registers_fails_over_safe_ones() -> None:
    channel = load("register_channel")
    setup = {"form": "one_bit", "kind": "safe"}
    assert search(channel.module, [transports.in_order], Faults(timers=5), setup=setup).violation


def test_a_durable_call_has_no_outcome_that_weaker_semantics_lack() -> None:
    """Those two are incomparable: one may give up on a call, and the other may repeat it."""
    asks = (start_client("c1", rpc.Deposit(10)),)
    faults = Faults(extra=asks, timers=1, crashes=1, recoveries=1)
    durable, at_most_once, at_least_once = (
        collect_behaviours("rpc", {"semantics": semantics}, faults, rpc.exactly_once)
        for semantics in ("durable", "at_most_once", "at_least_once")
    )
    assert durable < at_most_once and durable < at_least_once


WEAKER_LINKS = [
    ({"fifo": True}, {}),
    ({}, {"loss": True}),
    ({}, {"duplication": True}),
    ({"fifo": True}, {"fifo": True, "loss": True}),
    ({"fifo": True}, {"fifo": True, "duplication": True}),
    ({"capacity": 1}, {"capacity": 2}),
    ({"capacity": 2}, {}),
    ({"delay": 1}, {"delay": 3}),
]


def draw_link_command(random: Random, run: Session) -> str:
    """Draw a command that is possible, and inside the run's model."""
    while True:
        message = f"m{random.randint(1, 1 + run.state.keys)}"
        transmit = f"ask p1 Transmit to=p2 body={random.choice('ab')}"
        others = [f"{verb} {message}" for verb in ("deliver", "deliver", "drop", "duplicate")]
        command = random.choice([transmit, "elapse 1", *others])
        attempt = run.fork()
        with suppress(BadInput):
            attempt.execute(command)
            if not attempt.outside():
                return command


@pytest.mark.parametrize(("stronger", "weaker"), WEAKER_LINKS, ids=str)
def test_a_run_inside_the_model_of_stronger_links_is_inside_that_of_weaker(stronger, weaker):
    for seed in range(4):
        random = Random(seed)
        strong, weak = session("links", stronger), session("links", weaker)
        for _ in range(16):
            command = draw_link_command(random, strong)
            strong.execute(command)
            weak.execute(command)
        assert weak.outside() == []
        assert weak.world.nodes["p2"].inbox == strong.world.nodes["p2"].inbox != ()


def list_promises(name: str, setup: dict[str, Any]) -> set[str]:
    protocol = load(name)
    model = protocol.model(protocol.setup(setup))
    return {p.name for p in protocol.properties if is_guaranteed(model, p)}


@pytest.mark.parametrize(
    ("name", "levels"),
    [
        ("shared_registers", [{"kind": kind} for kind in KINDS]),
        ("ofcons_registers", [{"kind": kind} for kind in KINDS]),
        ("register_channel", [{"kind": kind} for kind in KINDS]),
        ("register_channel", [{"kind": kind, "form": "one_bit"} for kind in KINDS]),
        ("rpc", [{"semantics": each} for each in ("durable", "at_most_once", "at_least_once")]),
        ("rpc", [{"semantics": each} for each in ("at_most_once", "maybe")]),
        *(("links", pair) for pair in WEAKER_LINKS),
    ],
    ids=str,
)
def test_a_weaker_level_promises_nothing_that_a_stronger_one_does_not(name, levels) -> None:
    for stronger, weaker in pairwise(levels):
        assert list_promises(name, weaker) <= list_promises(name, stronger)


# ---- checkers


class Emit(Input):
    output: Output


class Puppet(Role):
    """A node that accepts any request, and outputs what the test says."""

    @upon(Emit)
    def emit(self, output: Output) -> None:
        self.output(output)

    @upon(Put)
    def put(self, value: str, key: str) -> None: ...

    @upon(Get)
    def get(self, key: str) -> None: ...

    @upon(Broadcast)
    def spread(self, m: str) -> None: ...

    @upon(Transmit)
    def transmit(self, to: str, body: str) -> None: ...


Events = Iterator[tuple[str, Input | Output | Crashed]]


def draw_register_events(random: Random) -> Events:
    """Values may repeat or be invented, and operations overlap and may be abandoned."""
    keys = random.choice(["x", "xy"])
    written: dict[str, list[str | None]] = {key: [None] for key in keys}
    pending: dict[str, Put | Get] = {}
    for _ in range(14):
        pid = random.choice(PIDS)
        request = pending.pop(pid, None)
        if request is None or random.random() < 0.1:
            key, value = random.choice(keys), random.choice("ABCDEF")
            pending[pid] = random.choice([Put(value, key), Get(key)])
            if isinstance(pending[pid], Put):
                written[key].append(value)
            yield pid, pending[pid]
        elif isinstance(request, Put):
            yield pid, Written(request.value)
        else:
            yield pid, Returned(random.choice([*written[request.key][-3:] * 9, "A"]))


def draw_broadcast_events(random: Random) -> Events:
    sent: list[Delivered] = []
    for _ in range(random.randint(3, 9)):
        pid = random.choice(PIDS[:2])
        if sent and random.random() < 0.7:
            yield pid, random.choice(sent)
        else:
            sent.append(Delivered(random.choice("abc"), pid))
            yield pid, Broadcast(sent[-1].m)
    yield random.choice(PIDS[:2]), Crashed()


def draw_transport_events(random: Random) -> Events:
    for _ in range(4):
        body = random.choice("ab")
        yield random.choice([("p1", Transmit("p2", body)), ("p2", Arrived("p1", body))])


def draw_consensus_events(random: Random) -> Events:
    for pid in PIDS:
        yield pid, Decided(random.choice("AAB"))
    yield random.choice(PIDS), Crashed()


SESSIONS = ("read_your_writes", "monotonic_reads", "monotonic_writes", "writes_follow_reads")
ORDERS: dict[Callable[[Random], Events], list[tuple[Property, ...]]] = {
    draw_register_events: [
        (registers.atomic, registers.regular, registers.safe),
        (registers.atomic, registers.sequential, registers.fifo),
        (registers.sequential, registers.causal),
        *((registers.causal, getattr(registers, name)) for name in SESSIONS),
        (registers.regular, registers.validity()),
    ],
    draw_broadcast_events: [
        (broadcast.causal, broadcast.fifo),
        (broadcast.uniform_total_order, broadcast.total_order),
        (broadcast.uniform_agreement, broadcast.agreement),
        (broadcast.best_effort_validity, broadcast.causal_validity, broadcast.validity),
    ],
    draw_transport_events: [
        (transports.in_order, transports.genuine, links.no_creation),
        (transports.genuine, links.at_most_once),
    ],
    draw_consensus_events: [(consensus.agreement, consensus.plain_agreement)],
}
"""For each source of histories, chains of properties from the strongest to the weakest."""


@cache
def build_worlds(draw: Callable[[Random], Events]) -> list[World]:
    sees = dict.fromkeys(each for chain in ORDERS[draw] for p in chain for each in p.sees)
    worlds = []
    for seed in SEEDS:
        world = begin([Puppet(pid) for pid in PIDS], Model(crashes=1), tuple(sees))
        for pid, event in draw(Random(seed)):
            world = step(world, _make_action(pid, event))
        worlds.append(world)
    return worlds


def _make_action(pid: str, event: Any) -> Ask | Crash:
    if isinstance(event, Crashed):
        return Crash(pid)
    return Ask(pid, Emit(event) if isinstance(event, Output) else event)


def assert_ordered(verdicts: list[tuple[bool, bool]]) -> None:
    """Assert that the first of each pair implies the second, and is not constant."""
    assert [seed for seed, pair in enumerate(verdicts) if pair == (True, False)] == []
    assert {stronger for stronger, _ in verdicts} == {True, False}


@pytest.mark.parametrize(
    ("draw", "stronger", "weaker"),
    [
        (draw, *pair)
        for draw, chains in ORDERS.items()
        for each in chains
        for pair in pairwise(each)
    ],
    ids=lambda each: getattr(each, "name", None),
)
def test_a_weaker_property_accepts_what_a_stronger_one_does(draw, stronger, weaker) -> None:
    assert_ordered([(bool(stronger(world)), bool(weaker(world))) for world in build_worlds(draw)])


def draw_scenes(random: Random) -> Iterator[detector.Scene]:
    """Processes crash and recover, and their detectors are mostly right."""
    yield detector.Scene(frozenset(PIDS))
    for _ in range(3):
        up = [pid for pid in PIDS if random.random() < 0.7]
        told = [
            (
                pid,
                detector.Trust(who)
                if who in up and random.random() < 0.7
                else detector.Suspect(who),
            )
            for pid in up
            for who in PIDS
            if who != pid and random.random() < 0.7
        ]
        yield detector.Scene(frozenset(up), tuple(told))


@pytest.mark.parametrize(
    ("stronger", "weaker"),
    [
        ("perfect", "strong"),
        ("perfect", "eventually perfect"),
        ("strong", "eventually strong"),
        ("eventually perfect", "eventually strong"),
    ],
)
def test_a_detector_of_a_stronger_class_belongs_to_the_weaker(stronger, weaker) -> None:
    found = [detector.classes(draw_scenes(Random(seed))) for seed in SEEDS]
    assert_ordered([(stronger in classes, weaker in classes) for classes in found])


def draw_transactions(random: Random) -> list[Operation]:
    """Transactions overlap and may fail. A read returns any value that its key is ever given."""
    requests = [transactions.generate(random, number, ()) for number in (1, 2, 3)]
    steps = [each for request in requests for each in request.txn]
    values = {key: [None, *(v for f, k, v in steps if (f, k) == ("w", key))] for _, key, _ in steps}
    ops = []
    for number, request in enumerate(requests):
        own: dict[int, int | None] = {}
        result = []
        for f, key, value in request.txn:
            own[key] = value if f == "w" else own.get(key, random.choice(values[key]))
            result.append((f, key, own[key]))
        outcome = random.choices(["ok", "fail", "info"], [8, 1, 1])[0]
        end = None if outcome == "info" else 3 * number + random.choice([1, 5])
        seen = tuple(result) if outcome == "ok" else None
        ops.append(Operation(PIDS[number], request, 3 * number, end, outcome, seen))
    return ops


@pytest.mark.parametrize(
    ("stronger", "weaker"),
    pairwise(["strict_serializable", "serializable", "read_committed", "read_uncommitted"]),
)
@pytest.mark.parametrize("searched", [transactions.MAX_SEARCHED_TXNS, 0], ids=["short", "long"])
def test_a_weaker_isolation_level_accepts_what_a_stronger_one_does(
    stronger, weaker, searched, monkeypatch
) -> None:
    """A long history is judged by its dependency graph, without a search for an order."""
    monkeypatch.setattr(transactions, "MAX_SEARCHED_TXNS", searched)
    world = begin([Role("n1")], observed=[history])
    pair = getattr(transactions, stronger), getattr(transactions, weaker)
    verdicts = []
    for seed in SEEDS:
        ops = draw_transactions(Random(seed))
        monkeypatch.setattr(base, "pair_operations", lambda _, ops=ops: ops)
        verdicts.append(tuple(bool(level(world)) for level in pair))
    assert_ordered(verdicts)
