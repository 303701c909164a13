"""A session's steps in a form that can be replayed with deviations.

The code refers to a `RecordedStep` by its index in `RecordedRun.steps`, from 0. Users see its
`number`, from 1. The two orders differ in one case: a session records a crash in the middle of a
step after that step, whereas a run sets the crash point before it, so that all steps can be applied
one after the other.

A replay may send other messages than the run, which shifts all later ids. So a message is
identified by its `Lineage`: the step that sent it, its *route*, which is its sender, receiver, kind
and layer, and its place on that route.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from playground.core import CannotStep, Crash, Deliver, Envelope, World
from playground.core.assumptions import Breach
from playground.core.monitor import Monitor
from playground.protocol import Pid
from playground.protocol.events import Path
from playground.session.long_run import Slices
from playground.session.schedule import FairSchedule
from playground.session.session import Session
from playground.session.state import InFlightMessage, State
from playground.session.transitions import (
    CrashInStep,
    EditInFlight,
    MessageAction,
    SessionAction,
    Transition,
    advance,
)

START = -1
"""The index that stands for the initial state, in which nodes may already have sent messages."""

UNWATCHED = Monitor((), ())
"""A monitor that checks no property."""


class Route(NamedTuple):
    """What stays the same about a message when its contents change. `path` names its layer."""

    src: Pid
    dst: Pid
    kind: str
    path: Path

    @property
    def link(self) -> tuple[Pid, Pid]:
        return self.src, self.dst


class Lineage(NamedTuple):
    """Identifies a message across replays, in which its id and contents may differ.

    sent_at  the index of the step that sent it
    ordinal  its place among that step's messages on the same route
    """

    sent_at: int
    route: Route
    ordinal: int


class RecordedStep(NamedTuple):
    """A step of the run, with its `number` in the session, and the `message` that it acts on."""

    number: int
    action: SessionAction
    message: Lineage | None
    before: State
    result: Transition

    @property
    def after(self) -> State:
        return self.result.state

    @property
    def breaches(self) -> list[Breach]:
        """The violations of the model's assumptions that this step adds."""
        return [each.breach for each in self.after.outside[len(self.before.outside) :]]

    @property
    def delivered(self) -> Envelope | None:
        return self.result.action.envelope if isinstance(self.result.action, Deliver) else None

    @property
    def flight(self) -> InFlightMessage | None:
        """The message in flight that this step acts on, if any."""
        if isinstance(self.action, MessageAction | EditInFlight):
            return self.before.flights[self.action.key]
        return None


class ReplayedStep(NamedTuple):
    """A step of a replay.

    step_index  the index of the step at or after which it was taken
    repeats     the index of the step that it repeats, if any
    """

    step_index: int
    before: State
    action: SessionAction
    result: Transition
    repeats: int | None = None

    @property
    def delivered(self) -> Envelope | None:
        return self.result.action.envelope if isinstance(self.result.action, Deliver) else None


class RecordedRun(NamedTuple):
    """A session's steps up to some point, and the lineage of every message by its key."""

    first: State
    steps: list[RecordedStep]
    lineages: dict[int, Lineage]

    @property
    def last(self) -> State:
        return self.steps[-1].after if self.steps else self.first

    def worlds(self) -> Iterator[tuple[int, World, World]]:
        """Yield each step's number, with the worlds before and after it."""
        return ((step.number, step.before.world, step.after.world) for step in self.steps)

    def find_world(self, number: int) -> World:
        """Return the world after a step of the session. Step 0 gives the first."""
        return next((step.after for step in self.steps if step.number == number), self.first).world


def route_of(envelope: Envelope) -> Route:
    return Route(envelope.src, envelope.dst, type(envelope.message).__name__, envelope.path)


def list_lineages(sent_at: int, first_key: int, state: State) -> Iterator[tuple[int, Lineage]]:
    """Yield the key and lineage of each message that a step has put in flight.

    A state numbers its messages with consecutive keys, so they are those from `first_key` on.
    """
    seen: Counter[Route] = Counter()
    for key in range(first_key, state.keys):
        if key in state.flights:
            route = route_of(state.flights[key].envelope)
            seen[route] += 1
            yield key, Lineage(sent_at, route, seen[route])


def trace_causes(steps: Sequence[RecordedStep | ReplayedStep]) -> list[int]:
    """Return for each step the index of the one that began its chain of messages.

    For example, the delivery of a reply leads back to the input or timeout that sent the request.
    """
    causes: list[int] = []
    cause_by_key: dict[int, int] = {}
    for index, step in enumerate(steps):
        cause = index
        if isinstance(step.action, MessageAction):
            cause = cause_by_key.get(step.action.key, index)
        causes.append(cause)
        sent_keys = range(step.before.keys, step.result.state.keys)
        cause_by_key |= dict.fromkeys(sent_keys, cause)
    return causes


def read_run(session: Session, last: int) -> Slices[RecordedRun]:
    """Record the session's run up to step `last`."""
    state = session.history.at(0)
    run = RecordedRun(state, [], dict(list_lineages(START, 0, state)))
    for number, action in _order_actions(session, last):
        yield 0  # a pause, in which the screen can respond
        _append(run, number, action)
    return run


def add_deliveries(run: RecordedRun, most: int) -> RecordedRun:
    """Return a longer run, in which the messages arrive in a fair order while no timer fires."""
    longer = RecordedRun(run.first, [*run.steps], {**run.lineages})
    schedule = FairSchedule()
    for _ in range(most):
        action = schedule.pending(longer.last)
        if not isinstance(action, MessageAction):
            break
        try:
            _append(longer, longer.last.step + 1, action)
        except CannotStep:
            break
    return longer


def _append(run: RecordedRun, number: int, action: SessionAction) -> None:
    state = run.last
    message = None
    result = advance(state, action, UNWATCHED)
    if isinstance(action, MessageAction | EditInFlight):
        message = run.lineages[action.key]
    run.lineages.update(list_lineages(len(run.steps), state.keys, result.state))
    run.steps.append(RecordedStep(number, action, message, state, result))


def _order_actions(session: Session, last: int) -> list[tuple[int, SessionAction]]:
    """Return the numbered actions, with each crash point before the step that it interrupts."""
    actions: list[tuple[int, SessionAction]] = []
    for number in range(1, last + 1):
        action = session.history.action(number)
        if isinstance(action, CrashInStep):
            actions.insert(-1, (number, Crash(action.pid, action.after)))
        else:
            actions.append((number, action))
    return actions
