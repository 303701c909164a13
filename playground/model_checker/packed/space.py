"""The transition relation on packed worlds."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from functools import partial
from typing import NamedTuple

from playground.core import (
    Action,
    Ask,
    Crash,
    Deliver,
    Drop,
    Duplicate,
    Envelope,
    Fire,
    Forge,
    NotEnabled,
    Recover,
    SetClock,
    Tick,
)
from playground.core.capacity import describe_overflow
from playground.core.crash_bounds import budget_of
from playground.model_checker.errors import Raised
from playground.model_checker.faults import ALL_CRASH_POINTS, Faults
from playground.model_checker.packed.behaviour import Behaviour, Body, Reaction
from playground.model_checker.packed.crash_points import interrupted
from playground.model_checker.packed.forgeries import forge_envelope, prepare_forgery
from playground.model_checker.packed.layout import Layout
from playground.model_checker.packed.networks import Move, StepCache, Steps, Table, Widths
from playground.model_checker.packed.rounds import round_moves
from playground.model_checker.packed.time_steps import TimeSteps
from playground.protocol import Pid, Property, Signed, Timer
from playground.values import replace

MAX_MERGED_CACHE = 50_000
"""The maximum product of two caches' sizes for which they are merged into one."""

MAX_CACHED_STEPS = 400_000
"""The number of entries at which the transition cache is cleared."""

LARGE_CLUSTER = 16
"""The number of nodes above which single worlds take noticeable time and memory."""

BITS_PER_BYTE = 7
"""Python stores 30 bits of an integer in 4 bytes."""


class _NodeSteps(NamedTuple):
    """The cached steps of a node in one state. The deliveries are stored per message, so that the
    steps for any inbox can be assembled from them.
    """

    first: Steps
    timeouts: Steps
    last: Steps
    deliveries: dict[Envelope, Steps]


class Space(Layout):
    """The reachable worlds and the moves between them.

    exact    every core action is a separate step. Otherwise a mid-step crash is merged with its
             step, a duplicate or forgery with its delivery, and steps irrelevant to safety are
             omitted: deliveries without effect, and losses (a lost message is just never delivered)
    patient  deliveries without effect and losses are kept, because a FIFO link, the end of a round
             or a goal waits for them
    pairs    the properties that compare the states before and after each step
    """

    def __init__(
        self,
        behaviour: Behaviour,
        faults: Faults,
        exact: bool = False,
        copies: bool = False,
        widths: Widths = Widths(),
        goal: bool = False,
        pairs: tuple[Property, ...] = (),
    ) -> None:
        super().__init__(behaviour, faults, copies, widths, goal)
        self.exact = exact
        self.pairs = pairs
        # Setting a crash point in advance takes a state for each, so their number must be bounded.
        self._presets = exact and faults.crash_points != ALL_CRASH_POINTS
        self._parts: dict[tuple[int, int], _NodeSteps] = {}
        model = self.start.rules.model
        self.patient = exact or self.fifo or self.missed or self.counted
        self.spans = TimeSteps(self) if self.timed else None
        self._rates = (1 - model.drift, 1 + model.drift) if faults.drifts else ()
        budget = budget_of(self.start, faults.crashes)
        self._crash = [self.budgets.get(budget.get(pid, "")) for pid in self.pids]
        everywhere = sum(f.mask for f in self.budgets.values())
        everywhere += sum(count.mask for _, count in self.outages)
        self.forgeries = [
            prepare_forgery(self.start, e) for e in faults.forgeable if faults.forgeries != 0
        ]
        self._forgeries_to = [[f for f in self.forgeries if f.made.dst == pid] for pid in self.pids]
        behaviour.collisions.check((*faults.extra, *(f.made.message for f in self.forgeries)))
        # Moves are cached by these bits and the inbox, so they must depend on no others.
        self._own = [
            self.bodies[i].mask
            | self.ghosts[i].mask
            | (self.all_ghosts if any(f.needs for f in self._forgeries_to[i]) else 0)  # signatures
            | everywhere
            | self.now.mask
            | sum(f.mask for _, owner, f in self.extras if owner == i)
            for i in range(len(self.pids))
        ]
        self._uncached: set[int] = set()
        self._compiled = 0  # an upper bound on the steps in the caches
        self.situations = [StepCache(self._make_step_function(i)) for i in range(len(self.pids))]
        self._groups = self._single_node_groups()
        clocks = self.timed and not self.start.rules.model.delay
        self._everywhere = StepCache(self._common_steps, remember=clocks)
        bodies = sum(body.mask for body in self.bodies)  # with the time, they fix the next deadline
        self._everywhere.mask = bodies | self.now.mask if clocks else -1

    def table(self) -> Table:
        """Return the inner loop's transition table. It is valid until a new message appears."""
        found: Table = []
        for members, situations in self._groups:
            situations.mask = 0
            for i in members:
                situations.mask |= self.mask(i)
            found.append((situations.mask, situations))
        if self.rounds or self.timed:
            found.append((self._everywhere.mask, self._everywhere))
        return found

    def regroup(self, states: int) -> None:
        """Merge the two smallest caches into one faster lookup, once there are enough states that
        each combination recurs often.
        """
        cached = [group for group in self._groups if self._uncached.isdisjoint(group[0])]
        if len(cached) < 2:
            return
        (a, few), (b, more), *rest = sorted(cached, key=lambda group: len(group[1]))
        rest += [group for group in self._groups if group not in cached]
        if len(few) * len(more) <= min(states // 8, MAX_MERGED_CACHE):
            members = tuple(sorted((*a, *b)))
            together = StepCache(self._merge_caches(members))
            self._groups = sorted([*rest, (members, together)], key=lambda group: group[0])

    def mask(self, i: int) -> int:
        """Return the mask of the bits that determine node `i`'s moves."""
        bits = self._own[i] | self.network.inbox[i]
        return bits if self.capacity is None else bits | self.network.sent_by(self.pids[i])

    def forget(self) -> None:
        for situations in (*self.situations, self._everywhere):
            situations.clear()
        self._parts.clear()
        self._compiled = 0
        self._groups = self._single_node_groups()

    def stop_caching(self, i: int) -> None:
        """Stop caching the steps of a node that has about as many states as there are worlds."""
        self.behaviour.forget(i)
        self._uncached.add(i)
        self.situations[i] = StepCache(self._make_step_function(i), remember=False)
        self._groups = self._single_node_groups()

    @property
    def remembered(self) -> int:
        """The number of cache entries."""
        grouped = sum(len(situations) for _, situations in self._groups)
        return len(self._everywhere) + len(self._parts) + grouped

    @property
    def bytes(self) -> int:
        """The estimated memory of the masks and cached steps, on average half as wide as a world.

        It matters only in large clusters, where a world has bits for millions of messages.
        """
        if len(self.pids) <= LARGE_CLUSTER:
            return 0
        cached = self.remembered + min(self._compiled, MAX_CACHED_STEPS)
        masks = 2 * self.bits.offsets  # each field has a mask and a unit
        return (masks + cached * self.bits.used // 2) // BITS_PER_BYTE

    def moves(self, world: int) -> Iterator[Move]:
        for i in range(len(self.pids)):
            yield from self.local_moves(i, world & self.mask(i))
        yield from self.common_moves(world)

    def after(self, world: int, move: Move) -> int:
        return self.network.after(world, self.network.compile(move))

    def _make_step_function(self, i: int) -> Callable[[int], Steps]:
        if self.fifo or self.capacity or i in self._uncached:
            return lambda bits: self._compile_moves(self.local_moves(i, bits))
        return partial(self._assemble_steps, i)

    def _assemble_steps(self, i: int, bits: int) -> Steps:
        """Return node `i`'s compiled `local_moves`, assembled from steps that are cached per
        message.

        This is valid on unordered, unbounded links, where a delivery does not depend on the other
        messages in flight.
        """
        own = bits & self._own[i]
        parts = self._parts.get((i, own))
        if parts is None:
            moves = self._first_moves(i, own), self._timeout_moves(i, own), self._last_moves(i, own)
            first, timeouts, last = map(self._compile_moves, moves)
            parts = self._parts[i, own] = _NodeSteps(first, timeouts, last, {})
        steps, timeouts, last, deliveries = parts
        arriving = list(self.network.heads(i, bits))
        for e in arriving:
            more = deliveries.get(e)
            if more is None:
                cost = self.network.take(e, bits)
                more = deliveries[e] = self._compile_moves(self.arrival_moves(i, own, e, cost))
            steps += more
        steps += timeouts
        if self.patient or self.faults.duplicates != 0:
            steps += self._compile_moves(self._link_fault_moves(i, bits, arriving))
        return steps + last

    def _single_node_groups(self) -> list[tuple[tuple[int, ...], StepCache]]:
        return [((i,), situations) for i, situations in enumerate(self.situations)]

    def _merge_caches(self, members: tuple[int, ...]) -> Callable[[int], Steps]:
        def work_out(bits: int) -> Steps:
            parts = [self.situations[i][bits & self.mask(i)] for i in members]
            return tuple(step for steps in parts for step in steps)

        return work_out

    def _common_steps(self, world: int) -> Steps:
        return self._compile_moves(self.common_moves(world))

    def _compile_moves(self, moves: Iterable[Move]) -> Steps:
        self.behaviour.poll()
        steps = tuple([self.network.compile(move) for move in moves])
        self._compiled += len(steps)
        return steps

    def local_moves(self, i: int, bits: int) -> Iterator[Move]:
        """Return the enabled moves of one node."""
        moves = self._moves_of(i, bits)
        if self.capacity is None:
            return moves
        there = [e for e in self.network.contents(bits) if e.src == self.pids[i]]
        return (m for m in moves if self._fits_capacity(self.pids[i], there, m))

    def _fits_capacity(self, pid: Pid, there: list[Envelope], move: Move) -> bool:
        sent = [e for e in move.sent if e.src == pid]
        return not describe_overflow(there, sent, self.capacity or 0)

    def _moves_of(self, i: int, bits: int) -> Iterator[Move]:
        arriving = list(self.network.heads(i, bits))
        yield from self._first_moves(i, bits)
        for e in arriving:
            yield from self.arrival_moves(i, bits, e, self.network.take(e, bits))
        yield from self._timeout_moves(i, bits)
        yield from self._link_fault_moves(i, bits, arriving)
        yield from self._last_moves(i, bits)

    def _first_moves(self, i: int, bits: int) -> Iterator[Move]:
        """Yield the moves of node `i` that are tried before its deliveries: a crash or recovery,
        nondeterministic choices, and its next client input.
        """
        pid = self.pids[i]
        number = self.bodies[i].of(bits)
        body = self.body(i, bits)
        yield from self.crash_moves(i, bits)  # first, to prefer simple counterexamples
        for option in body.options:
            yield from self._event_moves(i, bits, number, Fire(pid, option), 0)
        if body.program is not None and not (body.program.busy or body.down or body.options):
            yield from self._event_moves(i, bits, number, Ask(pid, body.program.inputs[0]), 0)

    def _timeout_moves(self, i: int, bits: int) -> Iterator[Move]:
        pid = self.pids[i]
        number = self.bodies[i].of(bits)
        body = self.body(i, bits)
        if self._has_budget(bits, "timers") and not body.options:
            for timer in self._due_timers(body, bits):
                yield from self._event_moves(
                    i, bits, number, Fire(pid, timer), self._budget_delta("timers")
                )

    def _last_moves(self, i: int, bits: int) -> Iterator[Move]:
        """Yield the moves of node `i` that are tried last: forgeries, inputs and clock drift."""
        number = self.bodies[i].of(bits)
        body = self.body(i, bits)
        yield from self._forgery_moves(i, bits)
        yield from self._extra_moves(i, bits, number, body)
        yield from self._drift_moves(i, bits, number, body)

    def _due_timers(self, body: Body, bits: int) -> list[Timer]:
        """Return the timers that may fire; in a timed model, only those that are due."""
        now = self.time(bits)
        if now is None:
            return sorted(body.timers, key=repr)
        local = body.local_time(now)
        return sorted((timer for timer, when in body.due if when <= local), key=repr)

    def _drift_moves(self, i: int, bits: int, number: int, body: Body) -> Iterator[Move]:
        if self._rates and body.clock is not None and self._has_budget(bits, "drifts"):
            for rate in self._rates:
                if rate != body.clock.rate:
                    action = SetClock(self.pids[i], rate)
                    yield self._local_move(i, bits, number, action, self._budget_delta("drifts"))

    def _reaction(self, i: int, bits: int, number: int, *actions: Action) -> Reaction:
        """Return node `i`'s transition on the last of `actions`. If its handler raises, all of
        `actions` are attached to the exception.
        """
        try:
            return self.behaviour.react(i, number, actions[-1], self.time(bits))
        except Raised as raised:
            raised.moment = actions
            raise

    def _event_moves(
        self, i: int, bits: int, number: int, action: Action, cost: int, *before: Action
    ) -> Iterator[Move]:
        """Yield the moves in which the node handles an event, and perhaps crashes meanwhile."""
        actions = (*before, action)
        reaction = self._reaction(i, bits, number, *actions)
        changed = self._state_delta(i, bits, number, reaction)
        # A message without effect may as well stay in flight, unless something waits for it.
        effective = self.patient or changed or reaction.sent or reaction.traced
        if effective:
            yield Move(actions, cost + changed, reaction.sent, reaction.traced)
        for cut in self._crash_point_moves(i, bits, number, action, cost, *before):
            # Even such a step may write a value to disk and restore the old one before it ends.
            if effective or cut.delta - cost != next(self.crash_moves(i, bits)).delta:
                yield cut

    def _crash_point_moves(
        self, i: int, bits: int, number: int, action: Action, cost: int, *before: Action
    ) -> Iterator[Move]:
        """Yield the moves in which the node crashes after some effects of this step."""
        budget = self._crash[i]
        if self._presets or budget is None or not (bits & budget.mask and self._has_room(i, bits)):
            return
        cost -= 1 << budget.at
        waits = self.counted or (self.patient and self._has_budget(bits, "recoveries"))
        for k, cut in interrupted(
            self.behaviour, self.faults, i, number, action, self.time(bits),
            every=self.exact, loses=waits and isinstance(action, Deliver), pairs=self.pairs,
        ):  # fmt: skip
            actions = (*before, Crash(self.pids[i], k), action)
            yield Move(
                actions, cost + self._state_delta(i, bits, number, cut), cut.sent, cut.traced
            )

    def _state_delta(self, i: int, bits: int, number: int, reaction: Reaction) -> int:
        """Return the number to add to a packed world to give node `i` the state and observed facts
        that result from `reaction`.
        """
        delta = 0
        if reaction.body != number:
            delta = self.body_id(reaction.body) - number << self.bodies[i].at
            if self.outages:
                delta += self._outage_delta(i, number, reaction.body)
        if reaction.facts is not None:
            old = self.ghosts[i].of(bits)
            delta += self.ghost[i].add_facts(old, reaction.facts) - old << self.ghosts[i].at
        return delta

    def _outage_delta(self, i: int, *numbers: int) -> int:
        """Return the change of the groups' counters when node `i` goes from one body to another."""
        bodies = (self.behaviour.bodies[i][number] for number in numbers)
        was, now = (body.down or body.crash_point is not None for body in bodies)
        units = (1 << count.at for group, count in self.outages if self.pids[i] in group.members)
        if now == was:
            return 0
        return sum(units) if now else -sum(units)

    def _has_room(self, i: int, bits: int) -> bool:
        """Return whether the model's groups allow node `i` to go down."""
        mine = ((g, count) for g, count in self.outages if self.pids[i] in g.members)
        return all(count.of(bits) < group.crashes for group, count in mine)

    def _link_fault_moves(self, i: int, bits: int, arriving: list[Envelope]) -> Iterator[Move]:
        drops = self.patient and self._has_budget(bits, "drops") and not self.copies
        copies = self.at_once or (self._has_budget(bits, "duplicates") and not self.copies)
        cost = 0 if self.at_once else self._budget_delta("duplicates")
        if not (drops or copies):
            return
        # A duplicate joins the end of a FIFO link, so it matters how early it is made.  A loss can
        # wait until the message is first in line, unless messages in flight are counted.
        inbox = bits & self.network.inbox[i]
        for e in dict.fromkeys(self.network.contents(inbox)) if self.fifo else arriving:
            if self.start.rules.accesses(e):
                continue
            if drops and (self.counted or e in arriving):
                yield Move((Drop(e),), self.network.take(e, bits) + self._budget_delta("drops"))
            if copies and self.patient and not self.merges:
                yield Move((Duplicate(e),), cost, (e,))
            elif copies:
                yield from self.arrival_moves(i, bits, e, cost, Duplicate(e))

    def crash_moves(self, i: int, bits: int) -> Iterator[Move]:
        """Yield the node's crash between steps, or its recovery."""
        pid = self.pids[i]
        number = self.bodies[i].of(bits)
        body = self.body(i, bits)
        if body.down:
            if self._has_budget(bits, "recoveries"):
                yield self._local_move(
                    i, bits, number, Recover(pid), self._budget_delta("recoveries")
                )
        elif (budget := self._crash[i]) and bits & budget.mask and self._has_room(i, bits):
            cost = -(1 << budget.at)
            yield self._local_move(i, bits, number, Crash(pid), cost)
            if self._presets and body.crash_point is None:
                for k in range(self.faults.crash_points or 0):
                    yield self._local_move(i, bits, number, Crash(pid, k), cost)

    def _local_move(self, i: int, bits: int, number: int, action: Action, cost: int) -> Move:
        reaction = self._reaction(i, bits, number, action)
        delta = cost + self._state_delta(i, bits, number, reaction)
        return Move((action,), delta, reaction.sent, reaction.traced)

    def _forgery_moves(self, i: int, bits: int) -> Iterator[Move]:
        if not (self._forgeries_to[i] and self._has_budget(bits, "forgeries")):
            return
        spoken = self._sent_signatures(bits)
        travel = self.patient and self.faults.forgeries is not None  # else they would pile up
        for wanted, made, needs in self._forgeries_to[i]:
            if needs <= spoken:
                self.behaviour.forged.add(type(made.message))
                if travel:
                    yield Move((Forge(wanted),), self._budget_delta("forgeries"), (made,))
                else:
                    yield from self._forge_and_deliver(i, bits, made, Forge(wanted))
            elif self.counted:  # its receiver rejects a bad tag, but until then it is in flight
                with suppress(NotEnabled):
                    bad = forge_envelope(replace(self.start, spoken=spoken), wanted)
                    yield Move((Forge(wanted),), self._budget_delta("forgeries"), (bad,))

    def _forge_and_deliver(self, i: int, bits: int, e: Envelope, forge: Forge) -> Iterator[Move]:
        """Yield the moves that forge a message and deliver it at once. If duplication is allowed, a
        duplicate may stay in flight.
        """
        for move in self.forged_arrival_moves(i, bits, e, forge):
            if self.faults.forgeries is None or self.start.rules.accesses(e):
                yield move
            elif self.copies:
                yield move._replace(sent=(*move.sent, e))
            else:
                yield move
                if self._has_budget(bits, "duplicates"):
                    actions = (forge, Duplicate(e), *move.actions[1:])
                    delta = move.delta + self._budget_delta("duplicates")
                    yield Move(actions, delta, (*move.sent, e), move.traced)

    def arrival_moves(
        self, i: int, bits: int, e: Envelope, cost: int = 0, *before: Action
    ) -> Iterator[Move]:
        """Yield the moves that deliver envelope `e` to node `i`.

        `cost` is added to the packed world; the caller uses it to remove the envelope from the
        network.
        """
        if self._can_receive(i, bits, e):
            yield from self._event_moves(
                i, bits, self.bodies[i].of(bits), Deliver(e), cost, *before
            )

    def forged_arrival_moves(
        self, i: int, bits: int, e: Envelope, *before: Action
    ) -> Iterator[Move]:
        """Yield the moves that deliver a forgery, if the budget allows one."""
        if self._has_budget(bits, "forgeries"):
            self.behaviour.forged.add(type(e.message))
            yield from self.arrival_moves(i, bits, e, self._budget_delta("forgeries"), *before)

    def _extra_moves(self, i: int, bits: int, number: int, body: Body) -> Iterator[Move]:
        busy = bool(body.options)
        for action, owner, bit in self.extras:
            if owner != i or not bits & bit.mask:
                continue
            if isinstance(action, Forge):
                yield Move((action,), -bit.mask, (forge_envelope(self.start, action.envelope),))
            elif isinstance(action, Ask) and busy:
                continue
            elif isinstance(action, Recover) == body.down:
                yield self._local_move(i, bits, number, action, -bit.mask)
                if isinstance(action, Ask):
                    yield from self._crash_point_moves(i, bits, number, action, -bit.mask)

    def common_moves(self, world: int) -> Iterator[Move]:
        """Yield the moves that involve all nodes: the end of a round, and the passing of time."""
        if self.rounds:
            yield from round_moves(self, world)
        if self.spans is not None and not self.is_choosing(world):
            yield from self.spans.moves(world)

    def _sent_signatures(self, world: int) -> frozenset[Signed]:
        parts = [g.values[at.of(world)][-1] for g, at in zip(self.ghost, self.ghosts, strict=True)]
        return frozenset[Signed]().union(*parts)

    def tick_moves(self, i: int, bits: int) -> Iterator[Move]:
        """Yield the moves in which node `i` handles the end of a round: first the complete step,
        then the steps that a crash interrupts.
        """
        yield self.tick_move(i, bits)
        yield from self._crash_point_moves(i, bits, self.bodies[i].of(bits), Tick(), 0)

    def tick_move(self, i: int, bits: int) -> Move:
        """Return the move in which node `i` handles the end of a round without crashing."""
        return self._local_move(i, bits, self.bodies[i].of(bits), Tick(), 0)

    def _can_receive(self, i: int, bits: int, e: Envelope) -> bool:
        body = self.body(i, bits)
        return not (body.down or body.options or (e.src, e.dst) in self.start.cuts)

    def _has_budget(self, bits: int, budget: str) -> bool:
        field = self.budgets.get(budget)
        return getattr(self.faults, budget) is None if field is None else bool(bits & field.mask)

    def _budget_delta(self, budget: str) -> int:
        field = self.budgets.get(budget)
        return 0 if field is None else -(1 << field.at)
