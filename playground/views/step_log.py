"""The steps of a session with the context that diagrams need, replayed and cached on demand.

A history stores only actions and some states, so a step's record takes a replay. One replay covers
the neighbouring steps too, since a diagram scrolls. The cache is keyed by the branch that owns a
step, so branches share their common past, and an undo invalidates nothing.

A step's cause is the step from which the arrow of its message is drawn. That is the handler step,
in which the sender's handler ran, unless the sender crashed in it. Such a crash is a step of its
own (`CrashInStep`), which repeats the handler step up to the crash:

    step 4   tick               p1 and p2 send their messages of a new round
    step 5   crash p1 after=1   step 4 again, but p1 sends only its first message

The state now dates all these messages to step 5. The cause of p1's message is step 5, and that of
p2's messages is step 4. The handler step of all of them is step 4.
"""

from bisect import bisect_left
from collections.abc import Iterator
from typing import NamedTuple

from playground.core import Fire, Forge, World
from playground.core.network import Link
from playground.protocol import Output, Pid
from playground.session.branch import Branch
from playground.session.causality import Order, Vector, VectorClocks, causal_orders
from playground.session.session import Session
from playground.session.state import InFlightMessage, State
from playground.session.step_record import StepRecord, make_step_record
from playground.session.transitions import (
    CrashInStep,
    EditInFlight,
    MessageAction,
    ReplayMessage,
    SessionAction,
    list_outputs,
)
from playground.session.verbs import StepVerb
from playground.views.message_labels import Payload

LOOKBACK_STEPS = 40
"""The number of steps to scan for a message that has overtaken another."""

CHUNK_STEPS = 48
"""The number of steps to replay on either side of a requested one."""

MAX_CLOCKED_STEPS = 5_000
"""The last step that gets a vector clock. Clocks are costly: they are computed from step 1."""

MAX_CACHED_STEPS = 20_000
"""The maximum number of cached steps."""

ON_FLIGHT = MessageAction, EditInFlight
"""The actions that name a message in flight."""


class Tampering(NamedTuple):
    """A forgery or an edit. `original` is the message that the sender sent, if it sent one."""

    original: Payload | None = None


class DiagramStep(NamedTuple):
    """A step with the context that the diagram needs.

    down       the nodes that were down after the step
    cause      the cause of its message, if it has one; 0 for messages sent at startup
    cuts       the links that were cut after the step
    traitors   the nodes that were Byzantine after the step
    round      the round after the step
    payload    the step's message, if any
    flight     the message in flight on which it acted, as that was before
    late       whether a later message to its receiver overtook this one, or its round had ended
    tampering  how its message was tampered with, in this step or before
    kept       for a crash in the previous step, the outputs of that step that still happened
    is_quiet   a delivery, a timeout or the passing of time, without a change, an output or a fault
    is_idle    see `is_idle_timeout`
    """

    record: StepRecord
    down: frozenset[Pid]
    cause: int | None = None
    cuts: frozenset[Link] = frozenset()
    traitors: frozenset[Pid] = frozenset()
    round: int = 0
    payload: Payload | None = None
    flight: InFlightMessage | None = None
    late: bool = False
    tampering: Tampering | None = None
    kept: list[tuple[Pid, Output]] | None = None
    is_quiet: bool = False
    is_idle: bool = False


class StepLog:
    """The steps of a session's current branch, computed on demand.

    A cached step stays valid unless the history is rolled back.
    """

    def __init__(self, session: Session) -> None:
        self._session = session
        self._cache: dict[tuple[Branch, int], DiagramStep] = {}
        self._rows: dict[int, tuple[DiagramStep, DiagramStep]] = {}
        """By number, a cached step and what `row` has made of it."""
        self._states: dict[tuple[Branch, int], State] = {}
        """The states around the step that `state` has last replayed."""
        self._taken_back = session.history.taken_back
        """The history's count of rollbacks when the caches were last cleared."""
        self._clocks: VectorClocks | None = None
        self._clocks_for: tuple[Branch, tuple[Pid, ...]] | None = None
        """The branch and the nodes for which `_clocks` were computed."""

    def __len__(self) -> int:
        """Return the number of the branch's last step, even if it has been undone."""
        return self._session.history.branch.tip

    def __getitem__(self, step: int) -> DiagramStep:
        """Return a step by its number, counted from 1."""
        self._drop_stale_caches()
        branch = self._session.history.branch
        key = branch.owner(step), step
        if key not in self._cache:
            self._replay(branch, step)
        return self._cache[key]

    def row(self, step: int) -> DiagramStep:
        """Return a step with `late` and `tampering`, which depend on the preceding steps."""
        entry = self[step]
        known = self._rows.get(step)
        if known is None or known[0] is not entry:
            late = self._is_late(step, entry)
            row = entry._replace(late=late, tampering=self._trace_tampering(entry))
            known = self._rows[step] = entry, row
        return known[1]

    def find_tampering(self, flight: InFlightMessage) -> Tampering | None:
        """Return how a message in flight, or the one that it is a copy of, was tampered with."""
        return self.row(flight.step).tampering if flight.made else None

    def _trace_tampering(self, entry: DiagramStep) -> Tampering | None:
        """Follow a step's message back through its edits and copies to where it came from.

        Of several edits the earliest counts, since it has replaced what the sender really sent.
        """
        found = None
        # Each pass looks at one step, and then goes to its cause.
        while entry.payload is not None:
            action = entry.record.action
            flight = entry.flight
            is_redirected = isinstance(action, ReplayMessage) and action.to is not None
            if isinstance(action, Forge) or is_redirected:
                return Tampering()
            if isinstance(action, EditInFlight) and flight:
                found = Tampering(entry.payload._replace(message=flight.envelope.message))
            is_from_node = flight is not None and not flight.made  # no copy, edit or forgery
            if not entry.cause or is_from_node:
                break
            entry = self[entry.cause]
            # A replay has no flight, so it leads here even if a node sent the original. If that
            # node was handling a delivery, the payload of this step is another message.
            if entry.record.verb is StepVerb.DELIVER:
                break
        return found

    def state(self, step: int) -> State:
        """Return the state after a step.

        If that needs a replay, cache the states of the nearby steps too.
        """
        self._drop_stale_caches()
        history = self._session.history
        if not step or history.find_cached(step) is not None:
            return history.at(step)
        owner = history.branch.owner
        if (owner(step), step) not in self._states:
            near = history.walk(max(step - CHUNK_STEPS, 1), min(step + CHUNK_STEPS, len(self)))
            self._states = {(owner(n), n): result.state for n, result in near}
        return self._states[owner(step), step]

    def _is_late(self, step: int, entry: DiagramStep) -> bool:
        """Check whether a round ended, or a newer message overtook this one, while it travelled."""
        cause = entry.cause
        dst = entry.record.dst
        if cause is None or entry.record.verb is not StepVerb.DELIVER:
            return False
        between = (self[n] for n in range(max(cause, step - LOOKBACK_STEPS) + 1, step))
        for other in between:
            if other.record.verb is StepVerb.TICK:
                return True
            # `cause` needs no such correction: no handler step lies between it and its own.
            if other.record.dst == dst and self._find_handler_step(other) > cause:
                return True
        return False

    def _find_handler_step(self, entry: DiagramStep) -> int:
        """Return the handler step of a step's message, or 0 if there is none."""
        cause = entry.cause or 0
        return cause - 1 if cause and self[cause].record.verb is StepVerb.CRASH else cause

    def _drop_stale_caches(self) -> None:
        """Clear the caches if a failed command has rolled the history back."""
        if self._taken_back != self._session.history.taken_back:
            self._taken_back = self._session.history.taken_back
            self._cache.clear()
            self._states.clear()
            self._clocks = None

    def _replay(self, branch: Branch, step: int) -> None:
        """Cache a step with a chunk of later ones, and the uncached ones just before it."""
        if len(self._cache) > MAX_CACHED_STEPS:
            self._cache.clear()
            self._rows.clear()
        first = step
        earliest = max(1, step - CHUNK_STEPS)
        while first > earliest and (branch.owner(first - 1), first - 1) not in self._cache:
            first -= 1
        for entry in self._walk(first, max(step, min(branch.tip, step + CHUNK_STEPS))):
            n = entry.record.number
            self._cache[branch.owner(n), n] = entry

    def _walk(self, first: int, last: int) -> Iterator[DiagramStep]:
        """Replay and yield the steps from `first` to `last`, without `late` and `tampering`."""
        history = self._session.history
        before = history.at(first - 1)
        for n, result in history.walk_ignoring_goals(first, last):
            action = history.action(n)
            world = result.state.world
            record = make_step_record(before, action, result)
            cause = self._find_cause(before, action)
            flight = before.flights.get(action.key) if isinstance(action, ON_FLIGHT) else None
            kept = list_outputs(result.step.node_steps) if isinstance(action, CrashInStep) else None
            yield DiagramStep(
                record,
                world.down,
                cause,
                world.cuts,
                world.corrupt,
                result.state.ticks,
                _find_payload(record, flight, before.world),
                flight,
                kept=kept,
                is_quiet=_is_quiet(record, before, result.state) and not (flight and flight.made),
                is_idle=is_idle_timeout(record, before, result.state),
            )
            before = result.state

    def _find_cause(self, before: State, action: SessionAction) -> int | None:
        """Return the cause of the message on which an action operates, if there is one."""
        match action:
            case MessageAction(_, key) | EditInFlight(key):
                flight = before.flights.get(key)
                return self._find_cause_of_flight(flight) if flight else None
            case ReplayMessage(number):
                # The original, such as m7, is no longer in flight. `State.numbers` counts the
                # messages so far, so its cause is the first step after which that is at least 7.
                history = self._session.history
                return bisect_left(range(before.step), number, key=lambda n: history.at(n).numbers)
        return None

    def _find_cause_of_flight(self, flight: InFlightMessage) -> int:
        """Return the step to which the state dates a message, unless another node crashed there."""
        action = self._session.history.action(flight.step) if flight.step else None
        other_has_crashed = isinstance(action, CrashInStep) and action.pid != flight.envelope.src
        return flight.step - 1 if other_has_crashed else flight.step

    def orders(self, here: int, steps: range) -> dict[int, Order]:
        """Return the causal order of each of `steps` relative to step `here`."""
        first, last = min(here, steps[0]), max(here, steps[-1])
        events = {n: (self[n].record, self[n].cause) for n in range(first, last + 1)}
        return causal_orders(events, here, self._session.history.pids)

    def other_end(self, step: int, by: int) -> int | None:
        """Return the step at the other end of an arrow, or None.

        With `by` = -1, that is the step that sent this step's message. With 1, it is the first step
        that acts on a message sent by this step.
        """
        if by < 0:
            return self[step].cause or None
        history = self._session.history
        before, after = history.at(step - 1), history.at(step)
        # Counters in the state give each message a key, by which actions name it while it is in
        # flight, and the number of its name, such as m7, by which a replay names it later.
        sent_keys = range(before.keys, after.keys)
        sent_numbers = range(before.numbers + 1, after.numbers + 1)
        # The rest of the run may be long, so this reads the history's actions undecoded.
        for n, code in enumerate(history.codes(step, len(self)), step + 1):
            if code >= 0:  # a `MessageAction`, the usual case, which needs no decoding
                if history.key(code) in sent_keys:
                    return n
                continue
            match history.decode(code):
                case EditInFlight(key) if key in sent_keys:
                    return n
                case ReplayMessage(number) if number in sent_numbers:
                    return n
        return None

    def clock(self, step: int) -> Vector | None:
        """Return the vector clock of a step, or None beyond the first MAX_CLOCKED_STEPS steps."""
        if step > MAX_CLOCKED_STEPS:
            return None
        self._drop_stale_caches()
        key = self._session.history.branch, self._session.history.pids
        if self._clocks is None or self._clocks_for != key:
            self._clocks = VectorClocks(self._session.history.pids)
            self._clocks_for = key
        vectors = self._clocks
        if len(vectors) < step:
            for entry in self._walk(len(vectors) + 1, step):
                vectors.add(entry.record, entry.cause)
        return vectors[step]


def _is_quiet(record: StepRecord, before: State, after: State) -> bool:
    if record.verb not in (StepVerb.DELIVER, StepVerb.FIRE, StepVerb.ADVANCE):
        return False
    is_news = record.outputs or record.broken or record.outside
    has_fault = record.mishap not in (None, "ignored") or record.src in before.world.corrupt
    return not (is_news or has_fault) and before.world.nodes == after.world.nodes


def is_idle_timeout(record: StepRecord, before: State, after: State) -> bool:
    """Check whether a timer has only set itself again, like the election timer of a leader."""
    action = record.action
    if not isinstance(action, Fire) or record.sent or before.world.timers != after.world.timers:
        return False
    others = before.world.timers - {(action.pid, action.timer)}
    are_kept = all(before.clock.running.get(key) == after.clock.running.get(key) for key in others)
    return are_kept and _is_quiet(record, before, after)


def _find_payload(
    record: StepRecord, acted: InFlightMessage | None, world: World
) -> Payload | None:
    """Return the message that a step delivered, lost or held, or else the one that it made."""
    if record.envelope is None:
        return None
    flight = acted or next(iter(record.sent), None)
    layer = Payload.of(flight.envelope, world).layer if flight else ""
    return Payload(record.envelope.message, layer)
