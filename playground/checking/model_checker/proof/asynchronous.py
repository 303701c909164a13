"""Safety proofs for asynchronous models, with one region per set of sent messages.

A step that sends a new message or extends the history is an *exit* of a region, and leads to
another region. Any other step is local, and only adds a state to its node's set.

In Paxos, an acceptor's first promise for a ballot is an exit, since its Promise is new. A proposer
that counts a promise without reaching a quorum takes a local step. So its set holds every count at
once, and the orders in which the promises arrive cause no further regions.

The package's docstring has the rules and the argument. This is their worklist algorithm: take the
region with the earliest time and the fewest events and messages, close each node's set under its
local steps, check the properties, and add each exit to the region that it leads to.

Sets of states only grow, and a region whose sets have grown is queued again. So once the queue is
empty, every step from a covered world leads to a covered world.

A set of messages is an integer with a bit for each (`Messages`). `shared` are the bits of a packed
world that belong to no node: the time and the history.

A node's state is a packed world too, with only that node's fields, the time, and what it has left
of the fault budgets. Its share is how much of those budgets it may spend (see `budgets`). A
`Closure` is a node's set after it has been closed, together with its exits. `traced` are the events
that a step adds to the history.
"""

from collections import defaultdict
from collections.abc import Sequence
from functools import cache
from heapq import heappop, heappush

from playground.checking.model_checker.packed.networks import Traces
from playground.checking.model_checker.proof.automaton import Automaton, Closure, Exit, States
from playground.checking.model_checker.proof.budgets import SpentBudgets
from playground.checking.model_checker.proof.effort import STATE_COST
from playground.checking.model_checker.proof.regions import Regions
from playground.protocol import Instant

Key = tuple[int, int, int]
"""The key of a region: (sent messages, time and history bits, index of the past).

The last identifies which messages had been sent at each earlier time. Without it, nodes could
disagree on when a message was sent.
"""


class AsyncRegions(Regions):
    """The search of all regions of an asynchronous model.

    A sent message may arrive at any time and any number of times, so a node depends on the others
    only through the set of sent messages. All paths to the same set share one region. Regions with
    fewer messages come first, so a region is usually complete before it is expanded.
    """

    def begin(self) -> None:
        space = self.space
        self._known = dict[Key, Sequence[States]]()  # each region's set of states per node
        self._pasts = dict[Key, int]()  # a number for each region in which time has advanced
        self._waiting = set[Key]()  # the keys in the queue
        self._queue = list[tuple[float, int, Key]]()  # a heap by time, then by size
        # Sets of states are interned and recur in many regions, so functions of them are cached.
        self._closure = cache(self._compute_closure)
        self._min_spending = cache(self.budgets.min_spending)
        self._union = cache(lambda node, one, other: node.intern(one | other))
        self._age = cache(self._age_of)
        self._due = cache(self._next_deadline)
        # The first region. Its past has the index 0, since no time has passed.
        shared = space.first & (space.history | space.now.mask)
        sent = self.messages.bits(space.start.network)
        self._add((sent, shared, 0), [node.first for node in self.nodes])

    def explore(self) -> None:
        """Expand regions until none is queued.

        A message is free if adding it to a region removes no state from any set. If a region has
        such messages, it is only passed on to the region that includes them. This avoids a region
        for each subset of them.
        """
        while self._queue:
            _time, _size, key = self._queue[0]
            sent, shared, past = key
            region = self._close_region(sent, self._known[key])
            free = self._free_messages(region) & ~sent
            if not free:  # else the region with those messages covers this one, and is checked
                self.check_region(shared, region)
            heappop(self._queue)  # only now, so that an interrupted region is taken again
            self._waiting.remove(key)
            if not all(closure.states for closure in region):
                continue  # together the nodes would exceed the fault budgets
            if free:
                self._add((sent | free, shared, past), [closure.states for closure in region])
            else:
                self._follow_exits(key, region)

    def _close_region(self, sent: int, sets: Sequence[States]) -> list[Closure]:
        """Close each node's set under its local steps, within its share of the fault budgets."""
        shares = self.budgets.shares(tuple(map(self._min_spending, sets)))
        near = self.messages.near  # other messages do not concern a node, and would spoil its cache
        return [
            self._closure(node, states, sent & near[node.pid], share)
            for node, states, share in zip(self.nodes, sets, shares, strict=True)
        ]

    def _free_messages(self, region: Sequence[Closure]) -> int:
        """Return the messages that can be added to the region's sent set without branching:
        possible forgeries, and messages that a node can send without narrowing its set of states.
        """
        free = self.messages.forgeable_bits(tuple([closure.signatures for closure in region]))
        for closure in region:
            free |= closure.optional_sends
        return free

    def _follow_exits(self, key: Key, region: Sequence[Closure]) -> None:
        """Add the regions that follow when one node takes an exit, or when time passes."""
        sent, shared, past = key
        sets = [closure.states for closure in region]
        for i, closure in enumerate(region):
            for new_messages, traced, states in closure.exits:
                after = sets.copy()
                after[i] = states  # only those that follow the exit; the other nodes keep theirs
                extended = self.space.with_events(shared, traced)
                self._add((sent | new_messages, extended, past), after)
        if self.space.timed:
            self._advance_time(key, sets)

    def _add(self, key: Key, sets: Sequence[States]) -> None:
        """Add these states to a region, and queue it if it is new or has grown."""
        self.steps += 1
        old = self._known.get(key)
        if old is None:
            self.count += 1
        elif old == sets:  # this saves computing the unions
            return
        else:
            sets = [*map(self._union, self.nodes, old, sets)]
            if old == sets:
                return
        self._known[key] = sets
        if key not in self._waiting:
            self._waiting.add(key)
            sent, shared, _ = key
            time, events = self._age(shared)
            heappush(self._queue, (time, events + sent.bit_count(), key))

    def _age_of(self, shared: int) -> tuple[float, int]:
        """Return the time, and the number of events in the history."""
        return float(self.space.time(shared) or 0), sum(map(len, self.space.history_of(shared)))

    def _compute_closure(
        self, node: Automaton, first: States, messages: int, share: SpentBudgets
    ) -> Closure:
        """Return the states that a node can reach from `first` by steps that send only `messages`
        and add nothing to a history. All other steps become the exits of this closure.
        """
        inbox = messages & self.messages.to[node.pid]
        absent = ~messages
        within = self.budgets.within
        budget_bits = self.budgets.mask
        todo = sorted(state for state in first if within(state & budget_bits, share))
        seen = set(todo)
        # The states after each exit, by its new messages and its events.
        targets = defaultdict[tuple[int, Traces], set[int]](set)
        for state in todo:  # it grows in the loop
            if self._is_redundant(state, seen):
                continue
            for needs, after, sent, traced in node.edges(state, inbox):
                if needs & absent:  # it delivers a message that has not been sent
                    continue
                spends_budget = (state ^ after) & budget_bits
                if spends_budget and not within(after & budget_bits, share):
                    continue
                if traced or sent & absent:  # an exit
                    targets[sent & absent, traced].add(after)
                elif after not in seen:
                    seen.add(after)
                    todo.append(after)
        self.effort.spend(STATE_COST * (len(todo) + inbox.bit_count()))
        states = node.intern(s for s in seen if not self._is_redundant(s, seen))
        exits = node.list_exits(targets)
        optional_sends = self._optional_sends(node, states, exits)
        return Closure(states, messages, exits, node.signatures(states), optional_sends)

    def _is_redundant(self, state: int, others: set[int]) -> bool:
        """Return whether a state is redundant, because `others` contains the same state reached
        with one fault fewer.
        """
        # Adding a refund to a state gives it back one unit of a budget that it has used.
        refunds = self.budgets.refunds(state & self.budgets.mask)
        return bool(refunds) and any(state + refund in others for refund in refunds)

    def _optional_sends(self, node: Automaton, states: States, exits: Sequence[Exit]) -> int:
        """Return the messages that a node can send without narrowing its set of `states`: after
        sending, it may still be in any of them, possibly by crashing.

        For example, a timer that only retransmits leaves the node's state as it was. If it can fire
        in every state, the states after that exit are the whole set. A state in which the node is
        down sends nothing, but may be reached by a crash just after the sending.
        """
        optional_sends = 0
        for sent, traced, after in exits:
            if not traced and after <= states and self._crashes_to(node, after, states - after):
                optional_sends |= sent
        return optional_sends

    def _crashes_to(self, node: Automaton, senders: States, missing: States) -> bool:
        """Return whether each `missing` state is down, and one step from a state in `senders`."""
        if not all(self.space.body(node.i, state).down for state in missing):
            return False
        # With the empty inbox 0, the edges include those of timers, inputs and faults.
        return not missing or missing <= {
            edge.after for state in senders for edge in node.edges(state, 0)
        }

    def _advance_time(self, key: Key, sets: Sequence[States]) -> None:
        """Advance time to the earliest timer in any state of any node."""
        space = self.space
        until = self.space.faults.until
        deadlines = [when for when in map(self._due, self.nodes, sets) if when is not None]
        if deadlines and (until is None or min(deadlines) <= until):
            sent, shared, _ = key
            # The time is stored as the number of a moment, in a bit field that begins at bit `at`.
            # Adding `time_delta` sets that field, in `shared` and in each node's states alike.
            moment = space.moments.number(min(deadlines))
            time_delta = (moment - space.now.of(shared)) << space.now.at
            past = self._pasts.setdefault(key, len(self._pasts) + 1)
            each = zip(self.nodes, sets, strict=True)
            aged = [node.intern(state + time_delta for state in states) for node, states in each]
            self._add((sent, shared + time_delta, past), aged)

    def _next_deadline(self, node: Automaton, states: States) -> Instant | None:
        """Return the earliest future time at which a timer is due in any of these states."""
        deadlines = []
        for state in states:
            body = self.space.body(node.i, state)
            now = self.space.time(state)
            assert body.clock is not None and now is not None
            due = (body.clock.when(local) for _, local in body.due)
            deadlines += [when for when in due if when is not None and when > now]
        return min(deadlines, default=None)
