"""Shrinks the schedule of a failed timed run. Each attempt is a new run, and may pass by chance.

A schedule is simpler if it has fewer events, or as many and an earlier end. The search is greedy:
it tries candidates from the boldest cut to the most modest, and starts again from the first that
violates the same property. Only simpler candidates are tried, and none twice, so it ends.
"""

from bisect import bisect
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing
from dataclasses import replace
from itertools import chain, islice

from playground.checking.fuzz.programs.pool import TrialPool
from playground.core import Ask
from playground.maelstrom.process import SECOND
from playground.maelstrom.timed.schedule import TimedInput, TimedPartition, TimedSchedule
from playground.maelstrom.timed.trial import TrialResult

SHORT_GAP = SECOND // 50
SHORT_TAIL = SECOND // 10
"""The time between two events of a hurried schedule, and after its last one."""

MAX_LONE_REQUESTS = 8
"""The requests that are tried alone. A long run has too many to give each a run of its own."""

HEALING = TimedPartition()
"""The event that ends a partition."""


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

    def is_new(schedule: TimedSchedule) -> bool:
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


def _measure(schedule: TimedSchedule) -> tuple[int, int]:
    return len(schedule.events), schedule.end


def _list_candidates(failed: TrialResult) -> Iterator[TimedSchedule]:
    """Yield parts of a failed run's schedule, the boldest cuts first."""
    schedule = _cut_after_violation(failed)
    events = schedule.events
    requests = [index for index, event in enumerate(events) if isinstance(event.what, Ask)]
    faults = [index for index, event in enumerate(events) if not isinstance(event.what, Ask)]

    def keep(*indices: Sequence[int]) -> TimedSchedule:
        return replace(schedule, events=tuple(events[i] for i in sorted(chain(*indices))))

    def find_last_fault(request: int) -> list[int]:
        earlier = faults[: bisect(faults, request)]
        return earlier[-1:]

    def is_undisturbed(request: int) -> bool:
        return all(events[fault].what == HEALING for fault in find_last_fault(request))

    # A single request often fails by itself, under the fault that came last before it. Requests
    # that met a fault are tried first.
    for request in sorted(requests, key=is_undisturbed)[:MAX_LONE_REQUESTS]:
        yield _hurry(keep(find_last_fault(request), [request]))
    yield _hurry(schedule)
    yield schedule
    yield keep(requests)
    chunk = len(requests)
    while chunk > 1:  # leave out a half of the requests, then a quarter, and so on
        chunk = (chunk + 1) // 2
        for first in range(0, len(requests), chunk):
            yield keep(faults, requests[:first], requests[first + chunk :])
    for left_out in range(len(faults)):
        yield keep(requests, faults[:left_out], faults[left_out + 1 :])


def _cut_after_violation(failed: TrialResult) -> TimedSchedule:
    assert failed.violation is not None
    schedule = replace(failed.schedule, is_full=False)
    at = failed.violation.at
    if at is None:  # it came after the end
        return schedule
    events = tuple(event for event in schedule.events if event.at <= at)
    return replace(schedule, events=events, end=min(schedule.end, at + SHORT_TAIL))


def _hurry(schedule: TimedSchedule) -> TimedSchedule:
    """Remove the long pauses."""
    events = []
    at = 0
    previous = 0
    for event in schedule.events:
        at += min(event.at - previous, SHORT_GAP)
        previous = event.at
        events.append(TimedInput(at, event.what))
    return replace(schedule, events=tuple(events), end=min(at + SHORT_TAIL, schedule.end))
