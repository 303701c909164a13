"""Tests of proofs and detected symmetry against a full search, on random protocols."""

from fractions import Fraction
from itertools import permutations
from random import Random

import pytest

from playground.checking.model_checker.engine import run
from playground.checking.model_checker.packed.behaviour import Behaviour
from playground.checking.model_checker.packed.networks import Widths
from playground.checking.model_checker.packed.space import Space
from playground.checking.model_checker.proof.prover import Prover
from playground.core import Ask, Cut, Envelope, begin, step
from playground.protocol import (
    Choice,
    Crashed,
    Input,
    Instant,
    Message,
    Model,
    Output,
    Pid,
    Property,
    Role,
    Tick,
    Timer,
    sent,
    stable,
    trace,
    upon,
)
from playground.search import Bounds, Faults

MOST = 1_500
"""The number of worlds per protocol that are compared."""


class Say(Message, signed=True):
    k: int


class Ring(Timer):
    pass


class Pick(Choice):
    peer: Pid


class Go(Input):
    pass


class Done(Output):
    k: int


class Node(Role):
    """Reacts according to its seed; `quirk` is a state in which it differs from its peers."""

    seed: int
    peers: tuple[Pid, ...]
    timing: str
    quirk: int | None
    x: int = 0
    disk: int = stable(0)
    fuel: int = stable(2)

    def react(self, event: object, to: Pid | tuple[Pid, ...]) -> None:
        now = self.local_time() if self.timing == "timed" else 0
        lot = Random(repr((self.seed, event, self.x, self.disk, now, self.x == self.quirk)))
        if lot.random() < 0.25:
            return
        self.x = lot.randrange(3)
        if self.fuel and (self.timing != "rounds" or event == "tick"):
            self.fuel -= 1
            for effect in lot.sample(range(6), 3):
                self.do(effect, lot.randrange(2), to)

    def do(self, effect: int, k: int, to: Pid | tuple[Pid, ...]) -> None:
        if effect < 2:
            self.send(Say(k), to=to)
        elif effect == 2:
            self.disk = k
        elif effect == 3:
            self.set_timer(Ring(), after=1 + k)
        elif effect == 4:
            self.output(Done(k))
        elif k:
            self.choose(*map(Pick, self.peers))

    def recover(self) -> None:
        self.react("recover", self.peers)

    @upon(Say)
    def hear(self, src: Pid, k: int) -> None:
        self.react(k, src)

    @upon(Ring)
    def ring(self) -> None:
        self.react("ring", self.peers)

    @upon(Pick)
    def pick(self, peer: Pid) -> None:
        self.react("pick", peer)

    @upon(Tick)
    def tick(self) -> None:
        self.react("tick", self.peers)

    @upon(Go)
    def go(self) -> None:
        self.choose(*map(Pick, self.peers))


def instance(seed, spokes):
    """Generate a star of nodes and a fault budget."""
    lot = Random(seed)
    timing, odd = lot.choice(["async", "async", "timed", "rounds"]), lot.choice(spokes + "-")
    nodes = [Node("h", -seed, tuple(spokes), timing, None)]
    nodes += [Node(p, seed, ("h",), timing, lot.randrange(3) if p == odd else None) for p in spokes]
    model = Model(timing, auth=lot.choice(["none", "sig"]), drift=Fraction(1, 2))
    start = begin(nodes, model, lot.sample([sent(Say), trace(Done, Crashed)], lot.randrange(2)))
    if lot.random() < 0.15:
        start = step(start, Cut(frozenset({(lot.choice(spokes), "h")})))
    lies = [Envelope(*link, Say(1)) for p in spokes for link in permutations(("h", p))]
    return start, Faults(
        crashes=0 if timing == "rounds" else lot.choice([0, 0, 1, 2]),
        recoveries=lot.randrange(2),
        crash_points=lot.choice([0, 3, 9]),
        duplicates=lot.choice([0, 0, 1]),
        timers=lot.choice([1, 2, None]),
        forgeries=lot.choice([0, 0, 0, 1, None]),
        forgeable=tuple(lies),
        drifts=int(timing == "timed" and lot.random() < 0.2),
        until=Instant(3),
        extra=(Ask("h", Go()),),
    )


def sight(system, sees):
    """Read `disk` only in some worlds, as real properties do."""
    nodes = [(n.pid, n.x, n.x == 2 and n.disk) for n in system.up(Node)]
    return *nodes, *(system.told(o) if o.none == () else system.seen(o) for o in sees)


def compared(start, faults):
    """Return the space, the observable values of its first worlds and steps, and properties that
    cross off each value they are evaluated on.
    """
    space, sees = Space(Behaviour(start), faults, widths=Widths(16, 16, 8)), start.rules.observed
    worlds, todo, missing = {space.first: start}, [space.first], set()
    for world in todo:
        missing.add(sight(worlds[world], sees))
        for edge in space.edges(world) if len(todo) < MOST else ():
            if (after := space.after(world, edge)) not in worlds:
                worlds[after] = space.unpack(after)
                todo.append(after)
            if (one := sight(worlds[world], ())) != (other := sight(worlds[after], ())):
                missing.add((one, other))
    properties = (
        Property("worlds", "always", lambda s: not missing.discard(sight(s, sees)), sees=sees),
        Property(
            "steps", "between", lambda a, b: not missing.discard((sight(a, ()), sight(b, ())))
        ),
    )
    return space, missing, properties


def missed_by_proof(seed):
    """Return the values that a proof misses, or None if it does not finish quickly."""
    space, missing, properties = compared(*instance(seed, "ab"[: 1 + seed % 2]))
    prover = Prover(properties)
    prover.run_slice(space, 0, lambda: False)
    return missing if prover.proved else None


def missed_by_symmetry(seed):
    """Return the values that a symmetric search misses, or None if it does not finish quickly."""
    start, faults = instance(seed, "abc")
    _, missing, properties = compared(start, faults)
    result = run(start, properties, faults, Bounds(states=MOST), symmetry="auto")
    return missing if result.complete else None


@pytest.mark.parametrize("seed", [3, 4, 8, 10, 14, 15])
def test_a_proof_misses_nothing(seed):
    assert missed_by_proof(seed) == set()


@pytest.mark.parametrize("seed", [3, 15, 23])
def test_detected_symmetry_misses_nothing_where_one_node_differs(seed):
    assert missed_by_symmetry(seed) == set()


@pytest.mark.slow
@pytest.mark.parametrize("missed", [missed_by_proof, missed_by_symmetry])
def test_nothing_is_missed_in_many_protocols(missed):
    decided = {seed: found for seed in range(60) if (found := missed(seed)) is not None}
    assert len(decided) >= 25 and not [seed for seed, found in decided.items() if found]
