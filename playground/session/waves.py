"""Groups consecutive steps into waves, which a viewer can take in at once."""

from collections.abc import Iterable, Iterator
from itertools import islice

from playground.core import CannotStep
from playground.notation.commands import RunCommand
from playground.session.live import SettlingSchedule
from playground.session.schedule import find_oldest_deliverable
from playground.session.session import Session
from playground.session.state import State
from playground.session.step_record import StepRecord, make_step_record
from playground.session.transitions import advance
from playground.session.verbs import StepVerb

MAX_SETTLING_STEPS = 300
"""The most steps that are played at once in a run that does not settle."""


def split_waves(records: Iterable[StepRecord]) -> list[int]:
    """Return the last step of each wave."""
    return [*_find_ends(records)]


def can_progress(session: Session) -> bool:
    """Check whether a message can arrive, or a live run would do more than repeat its timers."""
    now = session.state
    if find_oldest_deliverable(now) is not None:
        return True
    try:
        for record, state in _preview_live_run(session):
            ahead = record.number - now.step
            if state.world.nodes != now.world.nodes or ahead == MAX_SETTLING_STEPS:
                return True
    except CannotStep:  # a handler fails, which taking that step reports
        return True
    return False


def plan_wave(session: Session, settles: bool = False) -> RunCommand | None:
    """Return the command that plays the next wave of a live run, or None if nothing can happen.

    One that `settles` plays all waves, until the nodes no longer change.
    """
    records = (record for record, _ in _preview_live_run(session))
    try:
        if settles:
            end = max((each.number for each in islice(records, MAX_SETTLING_STEPS)), default=None)
        else:
            end = next(_find_ends(records), None)
    except CannotStep:  # single steps lead to the one that fails, which then reports it
        return RunCommand("live", 1)
    return None if end is None else RunCommand("live", end - session.state.step)


def _preview_live_run(session: Session) -> Iterator[tuple[StepRecord, State]]:
    """Yield the steps that a live run would take until it settles, each with the state after it."""
    schedule = SettlingSchedule(session.properties, lambda _: False, session.seed, by_rank=True)
    state = session.state
    while (action := schedule.next(state)) is not None:
        result = advance(state, action, session.monitor)
        yield make_step_record(state, action, result), result.state
        state = result.state


def _find_ends(records: Iterable[StepRecord]) -> Iterator[int]:
    """Yield the last step of each wave, as soon as the next one begins.

    A wave is a run of steps with the same verb. It ends before a message that was sent within it,
    before a second action that is local to one node, and after a step that violates a property.
    """
    last: int | None = None
    verb: StepVerb | None = None  # that of the current wave; None if it has ended
    used: set[str | None] = set()  # the messages and nodes that it has sent or acted on
    for record in records:
        subject = record.id or record.pid  # None for a step of all nodes, such as a tick
        if last is not None and (record.verb != verb or subject in used):
            yield last
            used.clear()
        last = record.number
        used |= {subject, *(flight.name for flight in record.sent)}
        verb = None if record.broken else record.verb
    if last is not None:
        yield last
