"""Shrinks the schedule of a failed timed run. Each attempt is a new run, and may pass by chance."""

from __future__ import annotations

from bisect import bisect
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing
from dataclasses import replace
from itertools import chain, islice

from playground.core import Ask
from playground.fuzz.programs.pool import TrialPool
from playground.maelstrom.process import SECOND
from playground.maelstrom.timed.schedule import Partition, Schedule, TimedInput
from playground.maelstrom.timed.trial import TrialResult

SHORT_GAP = SECOND // 50
SHORT_TAIL = SECOND // 10
"""The time between two events of a hurried schedule, and after its last one."""

MAX_LONE_REQUESTS = 8


def shrink_schedule(
    failed: TrialResult, pool: TrialPool, poll: Callable[[], None]
) -> Iterator[TrialResult]:
    """Yield ever simpler runs that violate the same property.

    A failure that only shows at the end takes ten seconds in real time. So the boldest attempts
    come first, and as many as the pool allows run at once.
    """
    assert failed.violation is not None
    broken = failed.violation.property
    tried = set[tuple[tuple[TimedInput, ...], int]]()

    def is_new(schedule: Schedule) -> bool:
        key = schedule.events, schedule.end
        is_simpler = _measure(schedule) < _measure(failed.schedule) and key not in tried
        tried.add(key)
        return is_simpler

    candidates = filter(is_new, _list_candidates(failed))
    while batch := list(islice(candidates, pool.width)):
        with closing(pool.run(batch, poll)) as outcomes:
            again = [o for o in outcomes if o.violation and o.violation.property is broken]
        if again:
            failed = min(again, key=lambda outcome: _measure(outcome.schedule))
            candidates = filter(is_new, _list_candidates(failed))
            yield failed


def _measure(schedule: Schedule) -> tuple[int, int]:
    return len(schedule.events), schedule.end


def _list_candidates(failed: TrialResult) -> Iterator[Schedule]:
    assert failed.violation is not None
    schedule = replace(failed.schedule, is_full=False)
    at = failed.violation.at
    if at is not None:
        events = tuple(event for event in schedule.events if event.at <= at)
        schedule = replace(schedule, events=events, end=min(schedule.end, at + SHORT_TAIL))
    events = schedule.events
    requests = [index for index, event in enumerate(events) if isinstance(event.what, Ask)]
    faults = [index for index, event in enumerate(events) if not isinstance(event.what, Ask)]

    def keep(*indices: Sequence[int]) -> Schedule:
        return replace(schedule, events=tuple(events[i] for i in sorted(chain(*indices))))

    # A single request often fails by itself, under the fault that came last before it.
    lone = [(faults[: bisect(faults, i)][-1:], [i]) for i in requests]
    lone.sort(key=lambda each: not any(events[i].what != Partition() for i in each[0]))
    yield from (_hurry(keep(*each)) for each in lone[:MAX_LONE_REQUESTS])
    yield from (_hurry(schedule), schedule, keep(requests))
    size = len(requests)
    while size > 1:
        size = (size + 1) // 2
        for first in range(0, len(requests), size):
            yield keep(faults, requests[:first], requests[first + size :])
    yield from (keep(requests, faults[:i], faults[i + 1 :]) for i in range(len(faults)))


def _hurry(schedule: Schedule) -> Schedule:
    """Remove the long pauses."""
    events = []
    at = 0
    previous = 0
    for event in schedule.events:
        at, previous = at + min(event.at - previous, SHORT_GAP), event.at
        events.append(TimedInput(at, event.what))
    return replace(schedule, events=tuple(events), end=min(at + SHORT_TAIL, schedule.end))
