"""Runs on after a forgery, in a copy of the state, exactly as the user would.

After the sheet has closed, `enter` delivers one message, and a live run does the rest. That message
is the forgery, unless it must wait for its turn, as on a FIFO link: then it is the oldest one that
can arrive. Both choices depend on the state alone, so what happens here happens on the screen.

The user may also go on with `enter` alone, which delivers the oldest message whenever one can
arrive. A live run departs from that order, for example to give a client its next input at once.

All limits are numbers of events and not times, so that every machine predicts the same.
"""

from collections.abc import Iterator
from contextlib import suppress
from itertools import islice
from typing import NamedTuple

from playground.core import CannotStep
from playground.session.demo import demo_of
from playground.session.live import LiveSchedule, SteadyStateDetector
from playground.session.long_run import Slices
from playground.session.schedule import find_next_delivery, find_oldest_deliverable
from playground.session.session import Session
from playground.session.state import State
from playground.session.transitions import MessageAction, SessionAction, advance

MAX_WAIT = 60
"""The most events for which a forgery is followed while it waits for its turn."""

EVENTS_PER_SLICE = 10


class Sequel(NamedTuple):
    """Where a run leads.

    has_settled  no node would change any more
    departs      it has taken a step that `enter` would not have taken
    """

    end: State
    has_settled: bool
    departs: bool


def is_foreseeable(session: Session) -> bool:
    """Check whether a live run on the screen is the live schedule alone. A protocol's demo may add
    delays and inputs to it.
    """
    demo = demo_of(session.protocol)
    return not (demo.delays or demo.recurring)


def find_turn(session: Session, state: State, key: int) -> State | None:
    """Return the state in which a message that was just forged is delivered, or None if that does
    not happen soon.
    """
    first = find_next_delivery(state, key)
    steps = _follow(session, state, first)
    with suppress(CannotStep):
        for before, action in islice(steps, MAX_WAIT):
            if action == MessageAction("deliver", key):
                return before
    return None


def run_on(
    session: Session, state: State, limit: int, known: frozenset[str], by_enter: bool = False
) -> Slices[Sequel]:
    """Run for at most `limit` events, or until a property that is not `known` is violated."""
    end = state
    departs = False
    with suppress(CannotStep):  # a run on the screen stops there too
        for events, (end, action) in enumerate(_follow(session, state, None, by_enter)):
            if action is None:
                return Sequel(end, has_settled=True, departs=departs)
            if events == limit or any(each.property not in known for each in end.list_alarms()):
                break
            departs = departs or _deliver_oldest(end) not in (None, action)
            if events % EVENTS_PER_SLICE == 0:
                yield events
    return Sequel(end, has_settled=False, departs=departs)


def _deliver_oldest(state: State) -> MessageAction | None:
    key = find_oldest_deliverable(state)
    return None if key is None else MessageAction("deliver", key)


def _follow(
    session: Session, state: State, first: int | None, by_enter: bool = False
) -> Iterator[tuple[State, SessionAction | None]]:
    """Deliver the message `first`, if any, and then run live or `by_enter`. Yield each state with
    the action that is taken in it, which is None in the last. Raises CannotStep.
    """
    schedule = LiveSchedule(session.properties, session.seed, SteadyStateDetector())

    def choose(state: State) -> SessionAction | None:
        delivery = _deliver_oldest(state) if by_enter else None
        return delivery or schedule.next(state)

    action = choose(state) if first is None else MessageAction("deliver", first)
    while action is not None:
        yield state, action
        state = advance(state, action, session.monitor).state
        action = choose(state)
    yield state, None
