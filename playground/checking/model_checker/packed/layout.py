"""Packs a world into one integer, and unpacks it.

A node's state is called its *body*, and facts are what observations have recorded at it. Such
values are numbered, and the integer holds their numbers. Its fields are, from the lowest bit up:

    body_fields  for each node, the number of its state in `Behaviour.bodies`
    fact_fields  for each node, the number of the facts observed at it in `fact_tables`
    budgets      what remains of each fault budget that is neither 0 nor unlimited
    outages      for each group with a crash bound, how many of its nodes are down
    now          the number of the real time in `moments`
    extras       a bit for each of `Faults.extra`, which is set until it has occurred
    traffic      the history, and the messages in flight

The messages come last because they take more bits as they are discovered. No field ever moves, so
a packed world keeps its meaning for as long as the layout exists. If a number outgrows its field,
`Overflow` is raised, and the search starts again with a new layout and larger `Widths`.

`number << field.at` puts a number into an empty `BitField`, and `field.of(packed)` reads it. A node
is known by its index `i` in `pids`. What a `World` keeps in `ghosts` is stored in two places: the
observations that are sets as facts, and those that are sequences of events as the history.
"""

from typing import Any

from playground.checking.model_checker.errors import unsupported_action
from playground.checking.model_checker.faults import Faults
from playground.checking.model_checker.packed.behaviour import Behaviour
from playground.checking.model_checker.packed.body import Body
from playground.checking.model_checker.packed.fields import SIGNATURES, BitField, Facts, FactTable
from playground.checking.model_checker.packed.history import HistoryNetwork
from playground.checking.model_checker.packed.networks import (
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
from playground.core import Action, Ask, Crash, Forge, Recover, SetClock, World
from playground.core import network as core
from playground.core.clocks import Time
from playground.core.crash_bounds import binding_groups, crash_budgets
from playground.core.world import in_flight_indices
from playground.protocol import Instant, Pid, Role
from playground.values import Map

BUDGETS = ("drops", "duplicates", "recoveries", "timers", "forgeries", "drifts", "reports")
"""The fields of `Faults` that count faults. Those of crashes come from `crash_budgets`."""


class BitLayout:
    """The bit layout of the worlds of one search.

    The argument `goal` says that the search checks a goal, and not only safety properties.

    first             the packed start
    awaits_messages   an undelivered message matters: a round, a deadline or a `goal` waits for it
    counts_messages   a property or a link's capacity depends on which messages are in flight

    Unlimited duplicates, which the argument `copies` asks for, take one of two forms:

    copies            a message that was sent stays in flight, and may arrive any number of times
    copies_on_demand  messages are awaited, so delivery removes one, but duplicating it is free

    With `merges_copies`, equal messages in flight count as one.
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
        model = start.rules.model
        self.fifo = isinstance(start.network, core.Fifo)
        self.signed = model.auth in ("mac", "sig")
        self.rounds = model.timing == "rounds"
        self.timed = start.time is not None
        self.capacity = model.capacity
        has_deadlines = self.timed and model.delay is not None
        self.awaits_messages = goal or self.rounds or has_deadlines
        self.counts_messages = bool(in_flight_indices(start.rules.observed) or self.capacity)
        self.copies = copies and not self.awaits_messages
        self.copies_on_demand = copies and self.awaits_messages
        # For a goal, merging keeps retransmissions finite even if duplicates are bounded.
        may_merge = self.copies_on_demand or (goal and "duplicating" in model.links)
        self.merges_copies = may_merge and not self.counts_messages
        self._members: dict[type[Role], list[int]] = {}
        self._allocate_fields(widths)
        self.network = self._make_network(self.bits, widths)
        self.first = self.pack(start)

    def _allocate_fields(self, widths: Widths) -> None:
        """Allocate the fields below the traffic. One of width 0 takes no bits, and reads as 0."""
        faults = self.faults
        bits = self.bits = BitAllocator()
        self._max_bodies = 1 << widths.body
        self.body_fields = [BitField(bits, widths.body) for _ in self.pids]
        no_facts = self.behaviour.no_facts
        has_facts = len(no_facts) > 1 or self.signed  # one of the sets is for signatures
        fact_width = widths.ghost if has_facts else 0
        self.fact_fields = [BitField(bits, fact_width) for _ in self.pids]
        self.all_facts = sum(field.mask for field in self.fact_fields)
        # "ghost", like "time" below, names the entry of `Widths` to raise after an overflow.
        self.fact_tables = [FactTable("ghost", fact_width, no_facts) for _ in self.pids]
        self._totals = _finite_budgets(faults)
        self.budgets = {name: BitField(bits, n.bit_length()) for name, n in self._totals.items()}
        # Edges are cached per node, so the nodes that are down in a group need a shared counter.
        groups = binding_groups(self.start, faults.crashes)
        self.outages = [
            (group, BitField(bits, len(group.members).bit_length())) for group in groups
        ]
        self.now = BitField(bits, widths.time if self.timed else 0)
        self.moments = Interned[Instant]("time", widths.time)
        self.extras = [(action, self._owner(action), BitField(bits, 1)) for action in faults.extra]
        # A negative mask has every higher bit set, so it also covers messages yet to be discovered.
        self.traffic = -1 << bits.used

    def pack(self, world: World) -> int:
        """Pack a world, with all fault budgets unspent."""
        packed = 0
        facts, traced = self.behaviour.split_observations(world.ghosts, world.spoken)
        for i, body in enumerate(self.behaviour.split(world)):
            own_facts = self._facts_of(facts, self.pids[i])
            body_number = self.body_id(self.behaviour.body_id(i, body))  # numbered, then checked
            packed |= body_number << self.body_fields[i].at
            packed |= self.fact_tables[i].number(own_facts) << self.fact_fields[i].at
        if isinstance(self.network, HistoryNetwork):
            # It is not appended: a trace may keep a summary of its events, and not the events.
            history = self.network.history
            packed |= history.number(traced) << history.at
        for name, most in self._totals.items():
            packed |= most << self.budgets[name].at
        for group, count in self.outages:
            # A node with a crash point will crash in its next step, so it already counts.
            down_or_crashing = {*world.down, *world.crash_points}
            packed |= len(down_or_crashing.intersection(group.members)) << count.at
        for _, _, bit in self.extras:
            packed |= bit.mask
        if world.time is not None:
            packed |= self.moments.number(world.time.now) << self.now.at
        return self.network.put(packed, world.network)

    def unpack(self, packed: int) -> World:
        """Return the world without its budgets. Cuts and Byzantine nodes are those of the start."""
        nodes = range(len(self.pids))
        bodies = {self.pids[i]: self.body(i, packed) for i in nodes}
        facts_per_node = [self.facts(i, packed) for i in nodes]
        # For each observation, unite the sets of all nodes.
        facts = tuple(frozenset[Any]().union(*sets) for sets in zip(*facts_per_node, strict=True))
        network: core.Network = type(self.start.network)()
        for envelope in self.network.contents(packed):
            network = network.put(envelope)
        each = bodies.items()
        return World(
            rules=self.start.rules,
            nodes=Map((pid, body.role) for pid, body in each),
            network=network,
            timers=frozenset((pid, timer) for pid, body in each for timer in body.timers),
            down=frozenset(pid for pid, body in each if body.down),
            cuts=self.start.cuts,
            crash_points=Map(
                (pid, body.crash_point) for pid, body in each if body.crash_point is not None
            ),
            ghosts=self.behaviour.join_observations(facts, self.history_of(packed)),
            corrupt=self.start.corrupt,
            tampered=self.start.tampered,
            spoken=facts[SIGNATURES],
            time=_join_clocks(bodies, self.time(packed)),
            choosing=frozenset(pid for pid, body in each if body.options),
            programs=Map((pid, body.program) for pid, body in each if body.program is not None),
        )

    def time(self, packed: int) -> Instant | None:
        """Return a world's real time, or None in an untimed model."""
        return self.moments.values[self.now.of(packed)] if self.timed else None

    @property
    def history(self) -> int:
        """The mask of the history's field; 0 if no trace is observed."""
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
        # `append` maps the bits of an old history to what must be added to get the longer one.
        return packed + self.network.history.append(news)[packed & self.network.history.mask]

    def members(self, role: type[Role]) -> list[int]:
        """Return the nodes that have this role, or may ever have a layer of it."""
        found = self._members.get(role)
        if found is None:
            initial_nodes = [bodies[0].role for bodies in self.behaviour.bodies]
            # Layers are created and replaced during a run, so their initial roles prove nothing.
            found = self._members[role] = [
                i for i, node in enumerate(initial_nodes) if node.layers or isinstance(node, role)
            ]
        return found

    def is_choosing(self, packed: int) -> bool:
        """Return whether some node has a pending nondeterministic choice."""
        return any(self.body(i, packed).options for i in range(len(self.pids)))

    def body(self, i: int, packed: int) -> Body:
        return self.behaviour.bodies[i][self.body_fields[i].of(packed)]

    def facts(self, i: int, packed: int) -> Facts:
        """Return the facts that have been observed at node `i`."""
        return self.fact_tables[i].values[self.fact_fields[i].of(packed)]

    def body_id(self, number: int) -> int:
        """Return the number of a node's state, or raise Overflow if it does not fit its field."""
        if number >= self._max_bodies:
            raise Overflow("body")
        return number

    def _facts_of(self, facts: Facts, pid: Pid) -> Facts:
        """Return one node's part of a world's facts. Each fact begins with the node's name."""
        *observed, signatures = facts
        own = [frozenset(fact for fact in each if fact[0] == pid) for each in observed]
        return (*own, frozenset(signature for signature in signatures if signature.by == pid))

    def _make_network(self, bits: BitAllocator, widths: Widths) -> PlainNetwork | HistoryNetwork:
        """Choose how messages are stored, and add the history if any trace is observed."""
        network: PlainNetwork
        if self.fifo:
            network = PackedFifo(self.pids, bits, widths.queue)
        elif self.copies:
            network = MonotonicBag(self.pids, bits, widths.copies, self.start.rules)
        elif self.merges_copies:
            network = SetNetwork(self.pids, bits, widths.copies, self.start.rules)
        else:
            network = PackedBag(self.pids, bits, widths.copies)
        if not self.behaviour.traces:
            return network
        return HistoryNetwork(network, bits, widths.history, self.behaviour.traces)

    def _owner(self, action: Action) -> int:
        """Return the index of the node among whose edges one of `Faults.extra` is listed."""
        if isinstance(action, Forge):
            return self.pids.index(action.envelope.dst)
        if isinstance(action, Ask | Crash | Recover | SetClock):
            return self.pids.index(action.pid)
        raise unsupported_action(action)


def _join_clocks(bodies: dict[Pid, Body], now: Instant | None) -> Time | None:
    if now is None:
        return None
    clocks = Map((pid, body.clock) for pid, body in bodies.items() if body.clock is not None)
    due = Map(((pid, timer), when) for pid, body in bodies.items() for timer, when in body.due)
    return Time(clocks, now, due)


def _finite_budgets(faults: Faults) -> dict[str, int]:
    """Return the budgets that need a field: those that are neither 0 nor unlimited."""
    found = {name: getattr(faults, name) for name in BUDGETS}
    found |= crash_budgets(faults.crashes)
    return {name: most for name, most in found.items() if most}
