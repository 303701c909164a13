"""Runs on after a forgery, in a copy of the state, exactly as the user would.

After the sheet has closed, `enter` delivers one message, and a live run does the rest. That message
is the forgery, unless it must wait for its turn, as on a FIFO link: then it is the oldest one that
can arrive. Both choices depend on the state alone, so what happens here happens on the screen.

All limits are numbers of events and not times, so that every machine predicts the same.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from itertools import islice
from typing import NamedTuple

from playground.core import CannotStep
from playground.session.demo import demo_of
from playground.session.live import LiveSchedule, SteadyStateDetector
from playground.session.long_run import Slices
from playground.session.schedule import find_next_delivery
from playground.session.session import Session
from playground.session.state import State
from playground.session.transitions import MessageAction, SessionAction, advance

MAX_WAIT = 60
"""The most events for which a forgery is followed while it waits for its turn."""

EVENTS_PER_SLICE = 10


class Sequel(NamedTuple):
    """Where a live run leads. It `has_settled` if no node would change any more."""

    end: State
    has_settled: bool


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
    moves = _follow(session, state, first)
    with suppress(CannotStep):
        for before, action in islice(moves, MAX_WAIT):
            if action == MessageAction("deliver", key):
                return before
    return None


def run_on(session: Session, state: State, limit: int, known: frozenset[str]) -> Slices[Sequel]:
    """Run live for at most `limit` events, or until a property that is not `known` is violated."""
    end = state
    with suppress(CannotStep):  # a run on the screen stops there too
        for events, (end, action) in enumerate(_follow(session, state, None)):
            if action is None:
                return Sequel(end, has_settled=True)
            if events == limit or any(each.property not in known for each in end.list_alarms()):
                break
            if events % EVENTS_PER_SLICE == 0:
                yield events
    return Sequel(end, has_settled=False)


def _follow(
    session: Session, state: State, first: int | None
) -> Iterator[tuple[State, SessionAction | None]]:
    """Deliver the message `first`, if any, and then run live. Yield each state with the action that
    is taken in it, which is None in the last. Raises CannotStep.
    """
    schedule = LiveSchedule(session.properties, session.seed, SteadyStateDetector())
    action = schedule.next(state) if first is None else MessageAction("deliver", first)
    while action is not None:
        yield state, action
        state = advance(state, action, session.monitor).state
        action = schedule.next(state)
    yield state, None
