"""The edges of the state graph from a packed world: what may happen next, and what that adds.

A packed world is one integer (`BitLayout`), so an edge is applied by adding its *delta*. This is
`core.enabled_actions` and `core.step` for such integers, within the fault budgets. The package's
docstring says which edges are omitted, and why that is safe. The methods share these parameters:

    i       the index of the node that acts
    bits    the world, of which only the bits under `mask(i)` may be read
    number  the number of that node's state in `bits`; `body` is the state itself
    cost    what the edge adds to the world besides the node's reaction: the delta that takes a
            message out of the network, or a unit out of a budget
    before  the actions that are merged into the edge, such as the forgery before its delivery

Each field has a `mask`, the position `at` of its lowest bit, and `of(bits)`, which reads it. So
`-(1 << field.at)` is the delta that counts it down. For example, the delta of a timeout is

    (new number - old number) << body_fields[i].at    the node's next state
    - (1 << budgets["timers"].at)                     the `cost`: one timeout less remains

and a further term if the step is observed. The messages that it sends are listed beside the delta,
in `PackedEdge.sent`. In `Faults`, a budget of 0 forbids a fault, and None allows any number of
them.

The invariant is that a node's edges depend on no bits outside its mask, because `Space` caches them
by those bits. The order of the edges decides which of several shortest counterexamples is found.
"""

from collections.abc import Iterator
from contextlib import suppress

from playground.checking.model_checker.errors import Raised
from playground.checking.model_checker.faults import ALL_CRASH_POINTS, Faults
from playground.checking.model_checker.packed.behaviour import Behaviour, PackedReaction
from playground.checking.model_checker.packed.body import Body
from playground.checking.model_checker.packed.crash_points import interrupted
from playground.checking.model_checker.packed.fields import SIGNATURES
from playground.checking.model_checker.packed.forgeries import forge_envelope, prepare_forgery
from playground.checking.model_checker.packed.layout import BitLayout
from playground.checking.model_checker.packed.networks import PackedEdge, Widths
from playground.checking.model_checker.packed.rounds import round_edges
from playground.checking.model_checker.packed.time_steps import TimeSteps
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
    Tick,
)
from playground.core.capacity import describe_overflow
from playground.core.crash_bounds import budget_of
from playground.protocol import Pid, Property, Signed, Timer
from playground.values import replace


class EdgeGenerator(BitLayout):
    """The edges between packed worlds.

    exact    every core action is a separate step. Otherwise a mid-step crash is merged with its
             step, a duplicate or forgery with its delivery, and steps irrelevant to safety are
             omitted: deliveries without effect, and losses (a lost message is just never delivered)
    patient  deliveries without effect and losses are kept, because a FIFO link, the end of a round
             or a goal waits for them
    pairs    the properties that compare the states before and after each step

    `BitLayout` describes the inherited fields, and the flags such as `copies` and
    `counts_messages`. `goal` says that the search is for a goal. A node with `body.options` has a
    nondeterministic choice pending, and handles no other event until it has taken one of them.

    `edges` are the `local_edges` of each node, and then the `common_edges` of all. Most methods
    yield one kind of local edge. Those that run a node's code do so through one of three:

    _local_edge         one action that runs to its end, such as a recovery; it is always kept
    _crash_point_edges  one action, cut short by a crash at each point that is worth trying
    _event_edges        a delivery, timer or input: the whole step, and its `_crash_point_edges`
    """

    def __init__(
        self,
        behaviour: Behaviour,
        faults: Faults,
        exact: bool,
        copies: bool,
        widths: Widths,
        goal: bool,
        pairs: tuple[Property, ...],
    ) -> None:
        super().__init__(behaviour, faults, copies, widths, goal)
        self.exact = exact
        self.pairs = pairs
        self.patient = exact or self.fifo or self.awaits_messages or self.counts_messages
        self.time_steps = TimeSteps(self) if self.timed else None
        # Setting a crash point in advance takes a state for each, so their number must be bounded.
        self._presets_crash_points = exact and faults.crash_points != ALL_CRASH_POINTS
        budget_names = budget_of(self.start, faults.crashes)
        # For each node, the field that counts its remaining crashes; None if it may not crash.
        self._crash_budgets = [self.budgets.get(budget_names.get(pid, "")) for pid in self.pids]
        forgeable = faults.forgeable if faults.forgeries != 0 else ()
        self.forgeries = [prepare_forgery(self.start, e) for e in forgeable]
        self._forgeries_to = [[f for f in self.forgeries if f.made.dst == pid] for pid in self.pids]
        behaviour.collisions.check((*faults.extra, *(f.made.message for f in self.forgeries)))
        self._own_masks = [self._compute_own_mask(i) for i in range(len(self.pids))]

    def _compute_own_mask(self, i: int) -> int:
        """Return the bits that determine node `i`'s edges, apart from those of messages."""
        mask = self.body_fields[i].mask | self.fact_fields[i].mask | self.now.mask
        # Fields do not overlap, so the sum of their masks is their union.
        mask |= sum(budget.mask for budget in self.budgets.values())
        mask |= sum(count.mask for _, count in self.outages)
        mask |= sum(bit.mask for _, owner, bit in self.extras if owner == i)
        if any(forgery.needs for forgery in self._forgeries_to[i]):
            mask |= self.all_facts  # which signatures have been sent is among the facts
        return mask

    def mask(self, i: int) -> int:
        """Return the mask of the bits that determine node `i`'s edges."""
        bits = self._own_masks[i] | self.network.inbox[i]
        # Whether a node may send on a bounded link depends on its own messages in flight.
        return bits if self.capacity is None else bits | self.network.sent_by(self.pids[i])

    def edges(self, world: int) -> Iterator[PackedEdge]:
        for i in range(len(self.pids)):
            yield from self.local_edges(i, world & self.mask(i))
        yield from self.common_edges(world)

    def local_edges(self, i: int, bits: int) -> Iterator[PackedEdge]:
        """Return the enabled edges of one node."""
        edges = self._edges_ignoring_capacity(i, bits)
        if self.capacity is None:
            return edges
        in_flight = [e for e in self.network.contents(bits) if e.src == self.pids[i]]
        return (each for each in edges if self._fits_capacity(self.pids[i], in_flight, each))

    def _fits_capacity(self, pid: Pid, in_flight: list[Envelope], edge: PackedEdge) -> bool:
        sent = [e for e in edge.sent if e.src == pid]
        return not describe_overflow(in_flight, sent, self.capacity or 0)

    def _edges_ignoring_capacity(self, i: int, bits: int) -> Iterator[PackedEdge]:
        """Yield the edges of node `i` in their fixed order, without regard to link capacity.

        The first, timeout and last edges depend on no message in flight, so `Space` caches them
        apart from the deliveries.
        """
        arriving = list(self.network.heads(i, bits))  # the messages that may be delivered next
        yield from self._first_edges(i, bits)
        for e in arriving:
            yield from self.arrival_edges(i, bits, e, self.network.take(e, bits))
        yield from self._timeout_edges(i, bits)
        yield from self._link_fault_edges(i, bits, arriving)
        yield from self._last_edges(i, bits)

    def _first_edges(self, i: int, bits: int) -> Iterator[PackedEdge]:
        """Yield the edges of node `i` that are tried before its deliveries: a crash or recovery,
        nondeterministic choices, and its next client input.
        """
        pid = self.pids[i]
        number = self.body_fields[i].of(bits)
        body = self.body(i, bits)
        yield from self.crash_edges(i, bits)  # first, to prefer simple counterexamples
        for option in body.options:
            yield from self._event_edges(i, bits, number, Fire(pid, option), 0)
        if body.program is not None and not (body.program.busy or body.down or body.options):
            yield from self._event_edges(i, bits, number, Ask(pid, body.program.inputs[0]), 0)

    def _timeout_edges(self, i: int, bits: int) -> Iterator[PackedEdge]:
        pid = self.pids[i]
        number = self.body_fields[i].of(bits)
        body = self.body(i, bits)
        if self._has_budget(bits, "timers") and not body.options:
            for timer in self._due_timers(body, bits):
                yield from self._event_edges(
                    i, bits, number, Fire(pid, timer), self._budget_delta("timers")
                )

    def _last_edges(self, i: int, bits: int) -> Iterator[PackedEdge]:
        """Yield the edges of node `i` that are tried last: forgeries, extras and clock drift."""
        number = self.body_fields[i].of(bits)
        body = self.body(i, bits)
        yield from self._forgery_edges(i, bits)
        yield from self._extra_edges(i, bits, number, body)
        yield from self._drift_edges(i, bits, number, body)

    def _due_timers(self, body: Body, bits: int) -> list[Timer]:
        """Return the timers that may fire; in a timed model, only those that are due."""
        now = self.time(bits)
        if now is None:
            return sorted(body.timers, key=repr)
        local = body.local_time(now)
        return sorted((timer for timer, when in body.due if when <= local), key=repr)

    def _drift_edges(self, i: int, bits: int, number: int, body: Body) -> Iterator[PackedEdge]:
        now = self.time(bits) if self.faults.drifts else None
        if now is not None and body.clock is not None and self._has_budget(bits, "drifts"):
            for action in body.list_clock_changes(self.start.rules.model, now):
                if action.rate != body.clock.rate:
                    yield self._local_edge(i, bits, number, action, self._budget_delta("drifts"))

    def _reaction(self, i: int, bits: int, number: int, *actions: Action) -> PackedReaction:
        """Return node `i`'s transition on the last of `actions`. If its handler raises, all of
        `actions` are attached to the exception.
        """
        try:
            return self.behaviour.react(i, number, actions[-1], self.time(bits))
        except Raised as raised:
            raised.moment = actions
            raise

    def _event_edges(
        self, i: int, bits: int, number: int, action: Action, cost: int, *before: Action
    ) -> Iterator[PackedEdge]:
        """Yield the edges in which the node handles an event, and perhaps crashes meanwhile."""
        actions = (*before, action)
        reaction = self._reaction(i, bits, number, *actions)
        state_delta = self._state_delta(i, bits, number, reaction)
        # A message without effect may as well stay in flight, unless something waits for it.
        is_kept = self.patient or state_delta or reaction.sent or reaction.traced
        if is_kept:
            yield PackedEdge(actions, cost + state_delta, reaction.sent, reaction.traced)
        for crash in self._crash_point_edges(i, bits, number, action, cost, *before):
            # A step without effect may write a value to disk and restore the old one before it
            # ends. A crash in between matters if it leaves something else than a plain crash.
            # That plain crash is the first of `crash_edges`. It does not pay the event's `cost`, so
            # the two deltas are compared without that.
            if is_kept or crash.delta - cost != next(self.crash_edges(i, bits)).delta:
                yield crash

    def _crash_point_edges(
        self, i: int, bits: int, number: int, action: Action, cost: int, *before: Action
    ) -> Iterator[PackedEdge]:
        """Yield the edges in which the node crashes after some effects of this step.

        Each sets a crash point and takes the step at once. If crash points are instead preset,
        `crash_edges` sets them as edges of their own.
        """
        budget = self._crash_budgets[i]
        if self._presets_crash_points or budget is None:
            return
        if not (bits & budget.mask and self._is_below_crash_bound(i, bits)):
            return
        cost -= 1 << budget.at  # one crash less remains
        # A crash before the step's first effect differs from a crash before the step only in that
        # it consumes the message. That matters if messages are counted, or if the node may recover
        # and has to receive it then.
        loss_matters = self.counts_messages or (
            self.patient and self._has_budget(bits, "recoveries")
        )
        loses = loss_matters and isinstance(action, Deliver)
        for point, reaction in interrupted(
            self.behaviour, self.faults, i, number, action, self.time(bits),
            every=self.exact, loses=loses, pairs=self.pairs,
        ):  # fmt: skip
            actions = (*before, Crash(self.pids[i], point), action)
            delta = cost + self._state_delta(i, bits, number, reaction)
            yield PackedEdge(actions, delta, reaction.sent, reaction.traced)

    def _state_delta(self, i: int, bits: int, number: int, reaction: PackedReaction) -> int:
        """Return the number to add to a packed world to give node `i` the state and observed facts
        that result from `reaction`.
        """
        delta = 0
        if reaction.body != number:
            delta = (self.body_id(reaction.body) - number) << self.body_fields[i].at
            if self.outages:
                delta += self._outage_delta(i, number, reaction.body)
        if reaction.facts is not None:
            old = self.fact_fields[i].of(bits)
            new = self.fact_tables[i].add_facts(old, reaction.facts)
            delta += (new - old) << self.fact_fields[i].at
        return delta

    def _outage_delta(self, i: int, old: int, new: int) -> int:
        """Return the delta of the counters of crashed nodes, one per group with a crash bound, when
        node `i` goes from one state to another. A node counts as down once its crash point is set.
        """
        before, after = self.behaviour.bodies[i][old], self.behaviour.bodies[i][new]
        was_out = before.down or before.crash_point is not None
        is_out = after.down or after.crash_point is not None
        if is_out == was_out:
            return 0
        units = sum(1 << count.at for group, count in self.outages if self.pids[i] in group.members)
        return units if is_out else -units

    def _is_below_crash_bound(self, i: int, bits: int) -> bool:
        """Return whether every group of node `i` may have one more node down."""
        mine = ((g, count) for g, count in self.outages if self.pids[i] in g.members)
        return all(count.of(bits) < group.crashes for group, count in mine)

    def _link_fault_edges(
        self, i: int, bits: int, arriving: list[Envelope]
    ) -> Iterator[PackedEdge]:
        """Yield the losses and duplications of the messages to node `i`.

        `arriving` are those that may be delivered next: on a FIFO link, only the first.
        """
        if self.copies:  # the network itself lets each message arrive never, or repeatedly
            return
        may_drop = self.patient and self._has_budget(bits, "drops")
        may_duplicate = self.copies_on_demand or self._has_budget(bits, "duplicates")
        if not (may_drop or may_duplicate):
            return
        duplicate_cost = 0 if self.copies_on_demand else self._budget_delta("duplicates")
        # A duplicate that travels is put in flight by one edge, and delivered by another. Any
        # other arrives as it is made, and the original stays in flight.
        duplicates_travel = self.patient and not self.merges_copies
        # A duplicate joins the end of a FIFO link, so it matters how early it is made.  A loss can
        # wait until the message is first in line, unless messages in flight are counted.
        inbox = bits & self.network.inbox[i]
        messages = dict.fromkeys(self.network.contents(inbox)) if self.fifo else arriving
        for e in messages:
            if self.start.rules.accesses(e):  # shared memory has no faulty links
                continue
            if may_drop and (self.counts_messages or e in arriving):
                yield PackedEdge(
                    (Drop(e),), self.network.take(e, bits) + self._budget_delta("drops")
                )
            if may_duplicate and duplicates_travel:
                yield PackedEdge((Duplicate(e),), duplicate_cost, (e,))
            elif may_duplicate:
                yield from self.arrival_edges(i, bits, e, duplicate_cost, Duplicate(e))

    def crash_edges(self, i: int, bits: int) -> Iterator[PackedEdge]:
        """Yield the node's recovery if it is down. Otherwise yield its crash between steps, and
        then, if crash points are preset, an edge that sets each of them.
        """
        pid = self.pids[i]
        number = self.body_fields[i].of(bits)
        body = self.body(i, bits)
        if body.down:
            if self._has_budget(bits, "recoveries"):
                yield self._local_edge(
                    i, bits, number, Recover(pid), self._budget_delta("recoveries")
                )
        elif (
            (budget := self._crash_budgets[i])
            and bits & budget.mask
            and self._is_below_crash_bound(i, bits)
        ):
            cost = -(1 << budget.at)
            yield self._local_edge(i, bits, number, Crash(pid), cost)
            if self._presets_crash_points and body.crash_point is None:
                for k in range(self.faults.crash_points or 0):
                    yield self._local_edge(i, bits, number, Crash(pid, k), cost)

    def _local_edge(self, i: int, bits: int, number: int, action: Action, cost: int) -> PackedEdge:
        """Return the edge in which node `i` takes an action, with no crash in its middle."""
        reaction = self._reaction(i, bits, number, action)
        delta = cost + self._state_delta(i, bits, number, reaction)
        return PackedEdge((action,), delta, reaction.sent, reaction.traced)

    def _forgery_edges(self, i: int, bits: int) -> Iterator[PackedEdge]:
        """Yield the edges that forge a message to node `i`. A forgery is accepted only if the
        signatures that it needs have been sent, so that the attacker can copy them.
        """
        if not (self._forgeries_to[i] and self._has_budget(bits, "forgeries")):
            return
        signatures = self._sent_signatures(bits)
        # Unlimited forgeries are delivered as they are made, since they would pile up in flight.
        forgeries_travel = self.patient and self.faults.forgeries is not None
        # `wanted` is the envelope in the action, and `made` the one that arrives if it is accepted.
        for wanted, made, needs in self._forgeries_to[i]:
            if needs <= signatures:
                self.behaviour.forged.add(made.message)
                if forgeries_travel:
                    yield PackedEdge((Forge(wanted),), self._budget_delta("forgeries"), (made,))
                else:
                    yield from self._forge_and_deliver(i, bits, made, Forge(wanted))
            elif self.counts_messages:
                # Its receiver rejects a bad tag, but until then it is in flight.
                with suppress(NotEnabled):
                    bad = forge_envelope(replace(self.start, spoken=signatures), wanted)
                    yield PackedEdge((Forge(wanted),), self._budget_delta("forgeries"), (bad,))

    def _forge_and_deliver(
        self, i: int, bits: int, e: Envelope, forge: Forge
    ) -> Iterator[PackedEdge]:
        """Yield the edges that forge a message and deliver it at once. If duplication is allowed, a
        duplicate may stay in flight.
        """
        for edge in self.forged_arrival_edges(i, bits, e, forge):
            # An unlimited forgery can simply be made again, and shared memory has no duplicates.
            if self.faults.forgeries is None or self.start.rules.accesses(e):
                yield edge
            elif self.copies:  # like every message, it stays in flight and may arrive again
                yield edge._replace(sent=(*edge.sent, e))
            else:
                yield edge
                if self._has_budget(bits, "duplicates"):
                    actions = (forge, Duplicate(e), *edge.actions[1:])  # the first is `forge`
                    delta = edge.delta + self._budget_delta("duplicates")
                    yield PackedEdge(actions, delta, (*edge.sent, e), edge.traced)

    def arrival_edges(
        self, i: int, bits: int, e: Envelope, cost: int = 0, *before: Action
    ) -> Iterator[PackedEdge]:
        """Yield the edges that deliver envelope `e` to node `i`.

        `cost` is added to the packed world; the caller uses it to remove the envelope from the
        network.
        """
        if self._can_receive(i, bits, e):
            yield from self._event_edges(
                i, bits, self.body_fields[i].of(bits), Deliver(e), cost, *before
            )

    def forged_arrival_edges(
        self, i: int, bits: int, e: Envelope, *before: Action
    ) -> Iterator[PackedEdge]:
        """Yield the edges that deliver a forgery, if the budget allows one."""
        if self._has_budget(bits, "forgeries"):
            self.behaviour.forged.add(e.message)
            yield from self.arrival_edges(i, bits, e, self._budget_delta("forgeries"), *before)

    def _extra_edges(self, i: int, bits: int, number: int, body: Body) -> Iterator[PackedEdge]:
        """Yield the edges for those of `Faults.extra` that concern node `i` and are unused.

        These are given actions, such as requests, that may each occur once. Each has a bit that is
        set until then, so its cost `-bit.mask` clears that.
        """
        is_choosing = bool(body.options)
        for action, owner, bit in self.extras:
            if owner != i or not bits & bit.mask:
                continue
            if isinstance(action, Forge):
                yield PackedEdge(
                    (action,), -bit.mask, (forge_envelope(self.start, action.envelope),)
                )
            elif isinstance(action, Ask) and is_choosing:
                continue
            elif isinstance(action, Recover) == body.down:  # a crashed node can only recover
                yield self._local_edge(i, bits, number, action, -bit.mask)
                if isinstance(action, Ask):
                    yield from self._crash_point_edges(i, bits, number, action, -bit.mask)

    def common_edges(self, world: int) -> Iterator[PackedEdge]:
        """Yield the edges that involve all nodes: the end of a round, and the passing of time."""
        if self.rounds:
            yield from round_edges(self, world)
        if self.time_steps is not None and not self.is_choosing(world):
            yield from self.time_steps.edges(world, self.faults.until)

    def _sent_signatures(self, world: int) -> frozenset[Signed]:
        per_node = [self.facts(i, world)[SIGNATURES] for i in range(len(self.pids))]
        return frozenset[Signed]().union(*per_node)

    def tick_edges(self, i: int, bits: int) -> Iterator[PackedEdge]:
        """Yield the edges in which node `i` handles the end of a round: first the complete step,
        then the steps that a crash interrupts.
        """
        yield self.tick_edge(i, bits)
        yield from self._crash_point_edges(i, bits, self.body_fields[i].of(bits), Tick(), 0)

    def tick_edge(self, i: int, bits: int) -> PackedEdge:
        """Return the edge in which node `i` handles the end of a round without crashing."""
        return self._local_edge(i, bits, self.body_fields[i].of(bits), Tick(), 0)

    def _can_receive(self, i: int, bits: int, e: Envelope) -> bool:
        body = self.body(i, bits)
        return not (body.down or body.options or (e.src, e.dst) in self.start.cuts)

    def _has_budget(self, bits: int, budget: str) -> bool:
        field = self.budgets.get(budget)
        if field is None:  # the budget is 0, or unlimited
            return getattr(self.faults, budget) is None
        return bool(bits & field.mask)

    def _budget_delta(self, budget: str) -> int:
        """Return the delta that spends one unit of a budget; 0 if that is unlimited."""
        field = self.budgets.get(budget)
        return 0 if field is None else -(1 << field.at)
