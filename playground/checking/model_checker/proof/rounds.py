"""Safety proofs for round-based models, with one region per possible start of a round.

Here a region has the messages of one round, the history, and a set of states for each node. The
regions are searched breadth first. In each, every node explores alone the orders in which its
messages may arrive, and then takes the tick that ends the round. The node's exits are the different
things that it may send and output then, and each combination of one exit per node starts a further
region.

This is sound only while nodes cannot influence each other within a round. So the proof is given up
as soon as one sends, signs or outputs between two ticks.

`Messages` and `budgets` describe sets of messages and a `share`. A node's state is a packed
integer, which also has the bits of those budgets. Its closure is all the states that it can reach
within the round.
"""

from collections import defaultdict, deque
from collections.abc import Iterable, Sequence
from functools import cache
from itertools import product

from playground.checking.model_checker.errors import UnsupportedModel
from playground.checking.model_checker.packed.networks import Traces
from playground.checking.model_checker.proof.automaton import Automaton, Closure, Exit, States
from playground.checking.model_checker.proof.budgets import SpentBudgets
from playground.checking.model_checker.proof.checker import Steps
from playground.checking.model_checker.proof.effort import CALL_COST, STATE_COST
from playground.checking.model_checker.proof.regions import Regions

Round = tuple[int, int, tuple[States, ...]]
"""The messages of a round, the bits of the history, and the nodes' states at its start."""


class RoundRegions(Regions):
    """The search of all regions of a round-based model.

    Within a round, nodes only receive, so each node is explored separately: every message arrives
    at least once, in any order, interleaved with forgeries and inputs.
    """

    def begin(self) -> None:
        self._known = set[Round]()
        self._queue = deque[Round]()
        self._closure = cache(self._compute_closure)
        self._ticks = dict[Closure, Steps]()  # a node's (state before, state after) at the tick
        sent = self.messages.bits(self.space.start.network)
        history = self.space.first & self.space.history
        self._add((sent, history, tuple(node.first for node in self.nodes)))

    def explore(self) -> None:
        while self._queue:
            sent, history, sets = self._queue[0]
            region = self._close_region(sent, sets)
            self.check_region(history, region)
            ticks = [self._ticks[closure] for closure in region]
            for checker in self.checkers:
                if checker.has_witness_in_tick(history, ticks):
                    self.give_up(checker.property)
            for exits in product(*(closure.exits for closure in region)):
                self._add(self._next_round(history, exits))
                self.effort.spend(STATE_COST)
            self._queue.popleft()  # only now, so that an interrupted region is taken again

    def _close_region(self, sent: int, sets: Sequence[States]) -> list[Closure]:
        """Return what each node can reach in the round, given its messages and all forgeries."""
        receivable = sent | self.messages.forgeable_bits(
            tuple(map(Automaton.signatures, self.nodes, sets))
        )
        shares = self.budgets.shares(tuple(map(self.budgets.min_spending, sets)))
        return [
            self._closure(node, states, receivable & self.messages.to[node.pid], share)
            for node, states, share in zip(self.nodes, sets, shares, strict=True)
        ]

    def _next_round(self, history: int, exits: Sequence[Exit]) -> Round:
        """Return the region that begins when each node takes one of these exits."""
        sent = 0
        for each in exits:
            sent |= each.sent
            history = self.space.with_events(history, each.traced)
        return sent, history, tuple(each.states for each in exits)

    def _add(self, begun: Round) -> None:
        self.steps += 1
        if begun not in self._known:
            self._known.add(begun)
            self._queue.append(begun)
            self.count += 1

    def _compute_closure(
        self, node: Automaton, first: States, inbox: int, share: SpentBudgets
    ) -> Closure:
        """Return a node's states during the round, and its exits from those in which every message
        has arrived.
        """
        seen = self._receive_messages(node, first, inbox, share)
        states = node.intern(state for state, _ in seen)
        if not node.signatures(states) <= node.signatures(first):
            raise UnsupportedModel("nodes sign in the middle of a round")
        ready = sorted(state for state, missing in seen if not missing)
        exits, ticks = self._end_round(node, ready)
        closure = Closure(states, inbox, exits, node.signatures(states))
        self._ticks[closure] = ticks
        return closure

    def _receive_messages(
        self, node: Automaton, first: States, inbox: int, share: SpentBudgets
    ) -> set[tuple[int, int]]:
        """Return each state of a node in the round, with the messages still undelivered."""
        within = self.budgets.within
        budgets = self.budgets.mask
        due = inbox & ~self.messages.forged  # a forgery may arrive, but need not
        todo = [(state, due) for state in sorted(first) if within(state & budgets, share)]
        seen = set(todo)
        for state, missing in todo:  # it grows in the loop
            self.effort.spend(STATE_COST)
            # `needs` is the bit of the message that an edge delivers, or 0. The cached edges may
            # include some for messages outside this inbox.
            for needs, after, sent, traced in node.edges(state, inbox):
                if needs & ~inbox or not within(after & budgets, share):
                    continue
                if sent or traced:
                    raise UnsupportedModel("nodes send or output in the middle of a round")
                successor = after, missing & ~needs
                if successor not in seen:
                    seen.add(successor)
                    todo.append(successor)
        return seen

    def _end_round(self, node: Automaton, ready: Iterable[int]) -> tuple[list[Exit], Steps]:
        """Take the tick in each of these states, and return the exits and the steps."""
        # The states after the tick, by what the node sends and appends to the history in it.
        targets = defaultdict[tuple[int, Traces], set[int]](set)
        steps = set[tuple[int, int]]()
        for state in ready:
            if not self.space.body(node.i, state).options:  # a pending choice must come first
                self.effort.spend(CALL_COST)
                edge = self.space.tick_edge(node.i, state)
                targets[self.messages.bits(edge.sent), edge.traced].add(state + edge.delta)
                steps.add((state, state + edge.delta))
        return node.list_exits(targets), frozenset(steps)
