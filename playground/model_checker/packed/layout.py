"""Packs a world into one integer, and unpacks it."""

from __future__ import annotations

from typing import Any

from playground.core import Action, Ask, Crash, Forge, Recover, SetClock, World
from playground.core import network as core
from playground.core.clocks import Time
from playground.core.crash_bounds import binding_groups, crash_budgets
from playground.core.world import in_flight_indices
from playground.model_checker.errors import unsupported_action
from playground.model_checker.faults import Faults
from playground.model_checker.packed.behaviour import Behaviour, Body
from playground.model_checker.packed.fields import Facts, FactTable, Field
from playground.model_checker.packed.history import HistoryNetwork
from playground.model_checker.packed.networks import (
    BitAllocator,
    Interned,
    MonotonicBag,
    Overflow,
    PackedBag,
    PackedFifo,
    PlainNetwork,
    SetNetwork,
    Traces,
    Widths,
)
from playground.protocol import Instant, Pid, Role
from playground.values import Map

BUDGETS = ("drops", "duplicates", "recoveries", "timers", "forgeries", "drifts", "reports")


class Layout:
    """The bit layout of the worlds of one search.

    copies  any message that was sent may arrive any number of times
    goal    the search is for a goal, so an undelivered message matters
    """

    def __init__(
        self,
        behaviour: Behaviour,
        faults: Faults,
        copies: bool = False,
        widths: Widths = Widths(),
        goal: bool = False,
    ) -> None:
        self.behaviour = behaviour
        self.faults = faults
        self.start = start = behaviour.start
        self.pids = start.rules.pids
        self.fifo = isinstance(start.network, core.Fifo)
        self.signed = start.rules.model.auth in ("mac", "sig")
        self.rounds = start.rules.model.timing == "rounds"
        self.timed = start.time is not None
        punctual = self.timed and start.rules.model.delay is not None
        self.missed = goal or self.rounds or punctual  # undelivered messages matter
        self.copies = copies and not self.missed
        self.at_once = copies and self.missed  # duplicates are delivered on creation
        merging = goal and "duplicating" in start.rules.model.links
        self.capacity = start.rules.model.capacity
        observed = in_flight_indices(start.rules.observed)
        self.counted = bool(observed or self.capacity)  # the messages in flight matter
        merging = (copies or merging) and self.missed
        self.merges = merging and not self.counted  # equal messages in flight count as one
        bits = self.bits = BitAllocator()
        self._limit = 1 << widths.body
        self.bodies = [Field(bits, widths.body) for _ in self.pids]
        nothing = behaviour.no_facts
        width = widths.ghost if len(nothing) > 1 or self.signed else 0
        self.ghosts = [Field(bits, width) for _ in self.pids]
        self.all_ghosts = sum(field.mask for field in self.ghosts)
        self.ghost = [FactTable("ghost", width, nothing) for _ in self.pids]
        self._totals = _finite_budgets(faults)
        self.budgets = {name: Field(bits, n.bit_length()) for name, n in self._totals.items()}
        # Moves are cached per node, so the nodes that are down in a group need a shared counter.
        groups = binding_groups(start, faults.crashes)
        self.outages = [(group, Field(bits, len(group.members).bit_length())) for group in groups]
        self.now = Field(bits, widths.time if self.timed else 0)
        self.moments = Interned[Instant]("time", widths.time)
        self.extras = [(a, self._owner(a), Field(bits, 1)) for a in faults.extra]
        self.traffic = -1 << bits.used  # the bits of all messages, including future ones
        self.network = self._make_network(bits, widths)
        self._members: dict[type[Role], list[int]] = {}
        self.first = self.pack(start)

    def pack(self, world: World) -> int:
        """Pack a world, with all fault budgets unspent."""
        packed = 0
        facts, traced = self.behaviour.split_observations(world.ghosts, world.spoken)
        for i, body in enumerate(self.behaviour.split(world)):
            own = self._facts_of(facts, self.pids[i])
            packed |= self.body_id(self.behaviour.body_id(i, body)) << self.bodies[i].at
            packed |= self.ghost[i].number(own) << self.ghosts[i].at
        if traced != self.behaviour.no_traces:
            packed = self.with_events(packed, traced)
        for name, most in self._totals.items():
            packed |= most << self.budgets[name].at
        for group, count in self.outages:
            packed |= len({*world.down, *world.crash_points} & {*group.members}) << count.at
        for _, _, bit in self.extras:
            packed |= bit.mask
        if world.time is not None:
            packed |= self.moments.number(world.time.now) << self.now.at
        return self.network.put(packed, world.network)

    def unpack(self, packed: int) -> World:
        bodies = [self.body(i, packed) for i in range(len(self.pids))]
        seen = [self.ghost[i].values[self.ghosts[i].of(packed)] for i in range(len(self.pids))]
        facts = tuple(frozenset[Any]().union(*parts) for parts in zip(*seen, strict=True))
        network: core.Network = type(self.start.network)()
        for envelope in self.network.contents(packed):
            network = network.put(envelope)
        each = list(zip(self.pids, bodies, strict=True))
        due = Map(((pid, timer), when) for pid, body in each for timer, when in body.due)
        clocks = Map((pid, body.clock) for pid, body in each if body.clock is not None)
        now = self.time(packed)
        return World(
            rules=self.start.rules,
            nodes=Map((pid, body.role) for pid, body in each),
            network=network,
            timers=frozenset((pid, t) for pid, body in each for t in body.timers),
            down=frozenset(pid for pid, body in each if body.down),
            cuts=self.start.cuts,
            crash_points=Map(
                (pid, body.crash_point) for pid, body in each if body.crash_point is not None
            ),
            ghosts=self.behaviour.join_observations(facts, self.history_of(packed)),
            corrupt=self.start.corrupt,
            tampered=self.start.tampered,
            spoken=facts[-1],
            time=None if now is None else Time(clocks, now, due),
            choosing=frozenset(pid for pid, body in each if body.options),
            programs=Map((pid, body.program) for pid, body in each if body.program is not None),
        )

    def time(self, packed: int) -> Instant | None:
        """Return a world's real time, or None in an untimed model."""
        return self.moments.values[self.now.of(packed)] if self.timed else None

    @property
    def history(self) -> int:
        return self.network.history.mask if isinstance(self.network, HistoryNetwork) else 0

    @property
    def histories(self) -> list[Traces]:
        """All histories that have occurred in any world."""
        return self.network.history.values if isinstance(self.network, HistoryNetwork) else []

    def history_of(self, packed: int) -> Traces:
        """Return a world's history: the events of each observed trace."""
        return self.network.history.of(packed) if isinstance(self.network, HistoryNetwork) else ()

    def with_events(self, packed: int, news: Traces) -> int:
        """Return the world with these events appended to its history."""
        if not news:
            return packed
        assert isinstance(self.network, HistoryNetwork)
        return packed + self.network.history.append(news)[packed & self.network.history.mask]

    def members(self, role: type[Role]) -> list[int]:
        """Return the nodes that have this role, or may ever have a layer of it."""
        found = self._members.get(role)
        if found is None:
            firsts = [bodies[0].role for bodies in self.behaviour.bodies]
            # Layers are created and replaced during a run, so their initial roles prove nothing.
            found = self._members[role] = [
                i for i, node in enumerate(firsts) if node.layers or isinstance(node, role)
            ]
        return found

    def is_choosing(self, packed: int) -> bool:
        return any(self.body(i, packed).options for i in range(len(self.pids)))

    def body(self, i: int, packed: int) -> Body:
        return self.behaviour.bodies[i][self.bodies[i].of(packed)]

    def body_id(self, number: int) -> int:
        if number >= self._limit:
            raise Overflow("body")
        return number

    def _facts_of(self, facts: Facts, pid: Pid) -> Facts:
        seen = [frozenset(f for f in kind if f[0] == pid) for kind in facts[:-1]]
        return (*seen, frozenset(s for s in facts[-1] if s.by == pid))

    def _make_network(self, bits: BitAllocator, widths: Widths) -> PlainNetwork | HistoryNetwork:
        network: PlainNetwork
        if self.fifo:
            network = PackedFifo(self.pids, bits, widths.queue)
        elif self.copies:
            network = MonotonicBag(self.pids, bits, widths.copies, self.start.rules)
        elif self.merges:
            network = SetNetwork(self.pids, bits, widths.copies, self.start.rules)
        else:
            network = PackedBag(self.pids, bits, widths.copies)
        if not self.behaviour.traces:
            return network
        return HistoryNetwork(network, bits, widths.history, self.behaviour.traces)

    def _owner(self, action: Action) -> int:
        if isinstance(action, Forge):
            return self.pids.index(action.envelope.dst)
        if isinstance(action, Ask | Crash | Recover | SetClock):
            return self.pids.index(action.pid)
        raise unsupported_action(action)


def _finite_budgets(faults: Faults) -> dict[str, int]:
    found = {name: getattr(faults, name) for name in BUDGETS}
    found |= crash_budgets(faults.crashes)
    return {name: most for name, most in found.items() if most}
