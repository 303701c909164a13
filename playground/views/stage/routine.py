"""Finds the *routines* of a run, such as its idle heartbeats, which the stage folds into one row.

Among consecutive quiet steps (see `DiagramStep`), an event recurs if it happens twice, with the
same content and nodes. A routine is a series of recurring events and idle timers. So a single
refusal keeps its row, and the first round of heartbeats is drawn until the second has repeated it.
What is known at each step follows from the one before, so a live run never scans its routine again.
"""

from collections.abc import Callable, Hashable, Iterator, Mapping
from typing import NamedTuple

from playground.views.step_log import MAX_CACHED_STEPS, DiagramStep, StepLog

MIN_ROUTINE_STEPS = 3
"""Fewer steps take hardly more room than the row that would stand for them."""

MAX_TRACED_STEPS = 300
"""The most steps to replay for routines after a jump. It bounds the work for one key."""

MAX_FOLDED_STEPS = 10_000
"""The most steps in view, since each is checked for a citation: half an hour of a live run."""

MAX_DISTINCT_EVENTS = 200
"""A round of heartbeats among 100 nodes. It bounds the memory for events that never recur."""


class RowSpan(NamedTuple):
    """A routine, or a single step. Unless it `is_whole`, the routine may have begun earlier."""

    steps: range
    is_whole: bool = True


class _Trace(NamedTuple):
    """Quiet steps since `first`. `events` has the step of each event, or 0 if that has recurred."""

    first: int
    is_whole: bool
    events: Mapping[Hashable, int]


class Routines:
    def __init__(self, log: StepLog) -> None:
        self._log = log
        self._traces: dict[int, tuple[DiagramStep, _Trace]] = {}

    def list_spans(self, last: int, is_cited: Callable[[int], object]) -> Iterator[RowSpan]:
        """Yield the steps from `last` backwards, each routine as one span. Citations split it."""
        oldest = max(last - MAX_FOLDED_STEPS, 0) + 1
        step = last
        while step >= oldest:
            trace = self._find_trace(step, floor=last - MAX_TRACED_STEPS)
            start = max(oldest, trace.first, max(trace.events.values(), default=0) + 1)
            cited = next(filter(is_cited, range(step, start - 1, -1)), 0)
            steps = range(max(start, cited + 1), step + 1)
            has_event = any(self._log[n].record.event for n in steps[:MAX_DISTINCT_EVENTS])
            if len(steps) < MIN_ROUTINE_STEPS or not has_event:  # time alone has a better row
                steps = range(step, step + 1)
            elif steps.start == oldest > 1 or (steps.start == trace.first and not trace.is_whole):
                yield RowSpan(steps, is_whole=False)
                return
            yield RowSpan(steps)
            step = steps.start - 1

    def list_kinds(self, steps: range) -> list[str]:
        """Return the names of the messages and timers with which a routine begins and ends."""
        ends = *steps[:MAX_DISTINCT_EVENTS], *steps[-MAX_DISTINCT_EVENTS:]
        active = (logged for step in ends if not (logged := self._log[step]).is_idle)
        return [*dict.fromkeys(each.record.kind for each in active if each.record.kind)]

    def _find_trace(self, step: int, floor: int) -> _Trace:
        """Return a step's trace. Steps up to `floor` count only if theirs is already known."""
        if len(self._traces) > MAX_CACHED_STEPS:
            self._traces.clear()
        untraced: list[DiagramStep] = []
        while step and self._log[step].is_quiet:
            known = self._traces.get(step)
            if known and known[0] is self._log[step]:  # another branch replaces the step
                trace = known[1]
                break
            if step <= floor:
                trace = _Trace(step + 1, is_whole=False, events={})
                break
            untraced.append(self._log[step])
            step -= 1
        else:
            trace = _Trace(step + 1, is_whole=True, events={})
        for logged in reversed(untraced):
            trace = _extend(trace, logged)
            self._traces[logged.record.number] = logged, trace
        return trace


def _extend(trace: _Trace, logged: DiagramStep) -> _Trace:
    record = logged.record
    event = record.src, record.pid, record.event
    if logged.is_idle or record.event is None or trace.events.get(event) == 0:
        return trace
    if event in trace.events:
        return trace._replace(events={**trace.events, event: 0})
    if len(trace.events) >= MAX_DISTINCT_EVENTS:
        return _Trace(record.number, is_whole=True, events={event: record.number})
    return trace._replace(events={**trace.events, event: record.number})
