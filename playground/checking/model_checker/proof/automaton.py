"""The transition graph of a single node.

A proof looks at one node at a time, so a state here is a packed world that has only this node's
fields, the budgets and the time. Its edges are those of the node in `Space`, but a delivery does
not consume its message: it only needs it. Edges are computed when a state first meets a message,
and serve every region.

A set of messages is an integer with a bit for each (`Messages`), so `inbox & ~tried` are those in
`inbox` that have not been tried. `traced` are the events that a step adds to the history.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import NamedTuple

from playground.checking.model_checker.errors import UnsupportedModel
from playground.checking.model_checker.packed.fields import SIGNATURES
from playground.checking.model_checker.packed.networks import PackedEdge, Traces
from playground.checking.model_checker.packed.space import Space
from playground.checking.model_checker.proof.effort import CALL_COST, STATE_COST, ProofEffort
from playground.checking.model_checker.proof.messages import Messages
from playground.core import Action, Crash, Envelope
from playground.protocol import Signed

States = frozenset[int]
"""A set of one node's states, each a packed world without messages, history and other nodes."""

MAX_DUPLICATES = 16
"""The number of duplicates of a message to try before giving up the proof.

If each duplicate leads to a new state, the node is assumed to count them without bound.
"""


class Edge(NamedTuple):
    """A transition of a node.

    needs  the bit of the message delivered; 0 for a timer, an input or a fault
    after  the state that it leads to
    sent   the bits of the messages sent
    """

    needs: int
    after: int
    sent: int
    traced: Traces


class Exit(NamedTuple):
    """A step that sends a new message or extends the history, with the states it may lead to."""

    sent: int
    traced: Traces
    states: States


@dataclass(eq=False, slots=True)
class Closure:
    """The states that a node can reach, while `messages` may arrive, without sending a new message
    or extending the history.

    exits           the steps from these states that do send or record something new
    signatures      the signatures that it may have sent
    optional_sends  the messages that it can send without narrowing this set of states
    """

    states: States
    messages: int
    exits: list[Exit]
    signatures: frozenset[Signed]
    optional_sends: int = 0


class Automaton:
    """A node's transition graph, computed on demand.

    held  the total size of its interned sets
    """

    def __init__(self, space: Space, i: int, messages: Messages, effort: ProofEffort) -> None:
        self.i = i
        self.pid = space.pids[i]
        self.held = 0
        self._space = space
        self._messages = messages
        self._effort = effort
        self._edges = dict[int, list[Edge]]()
        self._tried = dict[int, int]()  # for each state, the messages whose edges are known
        self._cause = dict[int, int]()  # the message that first led to a state
        self._sets = dict[States, States]()
        # The set that has only the node's initial state. `traffic` masks messages and history.
        self.first = self.intern({space.first & space.mask(i) & ~space.traffic})

    def intern(self, states: Iterable[int]) -> States:
        """Intern a set of states, so that lookups can compare by identity."""
        new = frozenset(states)
        found = self._sets.setdefault(new, new)
        self.held += len(new) if found is new else 0
        return found

    def list_exits(self, targets: Mapping[tuple[int, Traces], Iterable[int]]) -> list[Exit]:
        """Return an exit for each pair of sent messages and events, given the states after it."""
        return [Exit(sent, traced, self.intern(after)) for (sent, traced), after in targets.items()]

    def edges(self, state: int, inbox: int) -> list[Edge]:
        """Return the transitions from `state`, including those that deliver a message in `inbox`.

        Cached transitions for other messages may be included too. Raises SliceExpired or
        UnsupportedModel.
        """
        tried = self._tried.get(state)
        if tried is None or inbox & ~tried:
            self._compute_edges(state, inbox)
        return self._edges[state]

    def steps(self, closure: Closure) -> Iterator[tuple[int, int]]:
        """Yield (before, after) for each step that starts in the closure."""
        for state in closure.states:
            for edge in self._edges[state]:
                if not edge.needs & ~closure.messages:  # it needs no message, or one of these
                    yield state, edge.after

    def signatures(self, states: Iterable[int]) -> frozenset[Signed]:
        """Return the signatures that the node has sent in any of these states."""
        field = self._space.fact_fields[self.i]
        facts = self._space.fact_tables[self.i].values
        numbers = {field.of(state) for state in states} if self._space.signed else ()
        return frozenset[Signed]().union(*(facts[number][SIGNATURES] for number in numbers))

    def _compute_edges(self, state: int, inbox: int) -> None:
        """Add a state's spontaneous edges if it is new, and those for the untried messages of
        `inbox`. Charge the work to the proof's effort.
        """
        space = self._space
        messages = self._messages
        calls_before = space.behaviour.calls
        if state not in self._edges:
            self._edges[state] = [*self._as_edges(state, 0, space.local_edges(self.i, state))]
        tried = self._tried.get(state, 0)
        for bit, envelope in messages.iter_envelopes(inbox & ~tried):
            for edge in self._as_edges(state, bit, self._arrival_edges(state, bit, envelope)):
                self._edges[state].append(edge)
                if edge.after not in self._cause:
                    self._cause[edge.after] = bit
                    if self._cause.get(state) == bit:  # two duplicates in a row gave new states
                        self._require_termination(state, bit, envelope)
        self._tried[state] = tried | inbox
        lookups = (inbox & ~tried).bit_count()
        new_calls = space.behaviour.calls - calls_before
        self._effort.spend(CALL_COST * new_calls + STATE_COST * lookups)

    def _arrival_edges(self, state: int, bit: int, envelope: Envelope) -> Iterator[PackedEdge]:
        if bit & self._messages.forged:
            return self._space.forged_arrival_edges(self.i, state, envelope)
        return self._space.arrival_edges(self.i, state, envelope)

    def _require_termination(self, state: int, bit: int, envelope: Envelope) -> None:
        """Deliver a message again and again, until it is ignored or a state recurs. Raise
        UnsupportedModel if neither happens, as with a counter: the proof would never end.
        """
        body = self._space.body_fields[self.i]
        seen = {body.of(state)}
        while len(seen) <= MAX_DUPLICATES:
            packed = next(self._arrival_edges(state, bit, envelope), None)
            if packed is None:
                return
            state += packed.delta
            if body.of(state) in seen:
                return
            seen.add(body.of(state))
        raise UnsupportedModel(
            f"each duplicate of {type(envelope.message).__name__} changes {self.pid} again"
        )

    def _as_edges(
        self, state: int, needs: int, packed_edges: Iterable[PackedEdge]
    ) -> Iterator[Edge]:
        """Convert the edges of `Space`. A step interrupted by a crash counts as having sent
        everything if it leaves the same state as a crash after the step, since the rest may be lost
        anyway.

        For example, a node that broadcasts and crashes after its first send gets an edge with all
        the messages, if it ends in the same state either way. An edge's last action is its event,
        and a `Crash` before that is a crash point.
        """
        wholes = dict[Action, PackedEdge]()  # the uninterrupted ones precede their crash points
        for packed in packed_edges:
            after = state + packed.delta
            sent = packed.sent
            event = packed.actions[-1]
            is_interrupted = any(isinstance(action, Crash) for action in packed.actions[:-1])
            if not is_interrupted:
                wholes[event] = packed
            elif (whole := wholes.get(event)) and self._crashes_to(state, whole, after):
                sent += whole.sent
            yield Edge(needs, after, self._messages.bits(sent), packed.traced)

    def _crashes_to(self, state: int, whole: PackedEdge, after: int) -> bool:
        """Return whether the uninterrupted edge `whole`, followed by a crash, leads to `after`."""
        done = state + whole.delta
        return any(done + crash.delta == after for crash in self._space.crash_edges(self.i, done))
