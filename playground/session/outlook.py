"""Whom a stuck goal affects: the requests that stay unanswered if the run goes on as it is.

A goal is about the whole system, so one node that is cut off blocks it while all clients are
served. The verdict also ignores failure detectors, which report in a live run. So the screen looks
ahead once more, with the live schedule, before it calls a run stuck.

A `Computation` is a generator that pauses for other work; `yield from` gives its result.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from functools import partial
from typing import NamedTuple, TypeVar

from playground.core import Ask, CannotStep, World
from playground.core.client_programs import required_inputs
from playground.core.monitor import Monitor
from playground.protocol import Pid, Property
from playground.protocol.detector import Oracle
from playground.session.live import SettlingSchedule
from playground.session.requests import ClientRequest
from playground.session.state import State
from playground.session.transitions import SessionAction, Transition
from playground.session.verdicts import (
    FAIR_STEPS,
    LIVE_STEPS,
    Computation,
    FairRun,
    Status,
    Watcher,
    look_ahead,
    quick_verdicts,
    release_held,
    run_schedule,
)
from playground.values import replace

T = TypeVar("T")

STUCK: frozenset[Status] = frozenset({"blocked", "livelock"})

MAX_WORK = 150_000
STEP_WORK = 100
"""The limit of one lookahead, in messages in flight summed over its steps, and a step's own cost.

Behind a partition, retransmissions can pile up without end, and each step then costs more.
"""


class Outlook(NamedTuple):
    """The verdicts on a state, and what a live run would make of it.

    words       the verdict of each property, by its name
    unanswered  the pending requests that it would never answer
    detected    the stuck goals that it would reach after reports of a failure detector
    partial     those that it would reach if the nodes that are cut off did not count
    """

    words: Mapping[str, Status]
    unanswered: tuple[ClientRequest, ...] = ()
    detected: frozenset[str] = frozenset()
    partial: frozenset[str] = frozenset()


def foresee(
    state: State,
    properties: tuple[Property, ...],
    cut_off: Collection[Pid],
    words: Mapping[str, Status] | None = None,
) -> Computation[Outlook]:
    """Compute the outlook from the verdicts `words`, or else from the state alone."""
    if words is None:
        words = yield from _predict_verdicts(state, properties)
    stuck = {name for name, word in words.items() if word in STUCK}
    if not (stuck or has_requests_at_risk(state)):
        return Outlook(words)
    monitor = Monitor([p for p in properties if p.name in stuck], state.world.rules.observed)
    has_reported = False

    def watch(_: State, action: SessionAction, __: Transition) -> None:
        nonlocal has_reported
        if isinstance(action, Ask) and isinstance(action.input, Oracle):
            has_reported = True

    end = yield from _settle(state, properties, stuck, monitor, watch)
    if end is None:
        return Outlook(words)
    return Outlook(
        words,
        unanswered=_list_still_pending(state, end),
        detected=frozenset(stuck.intersection(end.goals) if has_reported else ()),
        partial=frozenset(_list_reached_without(cut_off, end.world, monitor) if cut_off else ()),
    )


def _settle(
    state: State,
    properties: tuple[Property, ...],
    stuck: set[str],
    monitor: Monitor,
    watch: Watcher,
) -> Computation[State | None]:
    """Run live until the stuck goals are reached and all requests answered, or nothing changes any
    more. Return the last state, or None if that takes too long.
    """

    def is_settled(now: State) -> bool:
        return stuck <= set(now.goals) and not any(each.pending for each in now.requests)

    live = SettlingSchedule(properties, is_settled, by_rank=True)
    end = yield from run_schedule(live, release_held(state, monitor), monitor, LIVE_STEPS, watch)
    if end.step - state.step < LIVE_STEPS:
        return end
    # A live run with clocks never counts as steady, but a state that recurs settles it too.
    fair = FairRun(is_settled)
    last = yield from _limit_work(partial(run_schedule, fair, end, monitor, FAIR_STEPS))
    return None if fair.period is None else last  # without a period, it neither ended nor recurred


def _list_still_pending(state: State, end: State) -> tuple[ClientRequest, ...]:
    waiting = [(each.pid, each.input) for each in end.requests if each.pending]
    return tuple(r for r in state.requests if r.pending and (r.pid, r.input) in waiting)


def has_requests_at_risk(state: State) -> bool:
    """Check whether a request is pending while a node is down or a link is cut."""
    return bool(state.world.down or state.world.cuts) and any(r.pending for r in state.requests)


def _list_reached_without(pids: Collection[Pid], world: World, monitor: Monitor) -> list[str]:
    """Return the goals that would hold if these nodes were down."""
    try:
        verdicts = monitor.first(replace(world, down=world.down.union(pids)))
    except CannotStep:  # no run leads to this world, so a goal need not be defined in it
        return []
    return [goal.name for goal, holds in verdicts if holds]


def _predict_verdicts(
    state: State, properties: tuple[Property, ...]
) -> Computation[dict[str, Status]]:
    """Return the verdicts that need no history, which a live run changes meanwhile."""
    words = quick_verdicts(state, properties)
    if "open" not in words.values():
        return words
    future = yield from _limit_work(partial(look_ahead, state, properties))
    if future and not required_inputs(future.state.world):  # else it only waits for the user
        open_goals = (p for p in properties if words[p.name] == "open")
        words |= {p.name: future.goal_status(p, cycle=False) for p in open_goals}
    return words


def _limit_work(start: Callable[[Watcher], Computation[T]]) -> Computation[T | None]:
    """Run a lookahead, and return its result, or None once it exceeds MAX_WORK."""
    work = 0

    def count(before: State, _: SessionAction, __: Transition) -> None:
        nonlocal work
        work += STEP_WORK + len(before.flights)

    running = start(count)
    while work < MAX_WORK:
        try:
            yield next(running)
        except StopIteration as stop:
            found: T = stop.value
            return found
    return None
