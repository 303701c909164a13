"""Answers a timeline: its verdict, the results of each `?`, and what else would change them.

A drawing leaves two things open, the order of ends that touch and the initial values. The answer
follows a stated rule for each, and is computed again under the other reading.

A `?` stands for a result that the user asks for. An *outcome* has a result for each `?`, and some
order of the operations explains them together.
"""

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, field, replace
from time import monotonic
from typing import Any

from playground.formats.timeline.conflicts import Conflict, find_conflict
from playground.formats.timeline.guarantees import check_as_recorded, require_times
from playground.formats.timeline.initial import find_seen_value
from playground.formats.timeline.orders import LimitReached, OrderSearch, Outcomes, Precedence
from playground.formats.timeline.timeline import Bar, Initial, Timeline
from playground.protocol.consistency.guarantees import GUARANTEES

PRECEDENCES: dict[str, Precedence] = {
    "linearizable": Bar.precedes,
    "sequential": lambda one, other: one.client == other.client and one.precedes(other),
}
"""The guarantees that ask for one order of all operations, with what that order must respect."""

EXPLANATION_SECONDS = 5.0
"""The time limit for all that follows the verdict."""

MIN_SECONDS = 0.001
"""What a checker gets once the deadline has passed, so that its limit is still positive."""


@dataclass(frozen=True)
class TimelineVerdict:
    """Whether a timeline has a guarantee; None if that is unknown.

    outcomes  complete if the verdict is known and the guarantee is in `PRECEDENCES`
    reason    why it is unknown, or the sentence of another checker
    steps     that checker's argument for its sentence
    """

    holds: bool | None
    outcomes: Outcomes = field(default_factory=dict)
    reason: str = ""
    states: int = 0
    steps: tuple[str, ...] = ()

    def differs(self, other: TimelineVerdict) -> bool | None:
        if self.holds is None or other.holds is None:
            return None
        return self.holds != other.holds or self.outcomes.keys() != other.outcomes.keys()

    def list_results(self, index: int) -> list[Any]:
        """Return the results that one `?` has in any outcome."""
        return sorted({results[index] for results in self.outcomes}, key=rank_value)


@dataclass(frozen=True)
class Answer:
    """A verdict with its explanation.

    conflict       None unless no order exists, and the reason was found within the limits
    if_ordered     the verdict if a bar that ends in a column precedes those that start there;
                   None if no ends touch, or the guarantee ignores time
    other_initial  initial values that the file might have meant, and that flip the verdict
    """

    verdict: TimelineVerdict
    conflict: Conflict | None = None
    if_ordered: TimelineVerdict | None = None
    other_initial: Initial | None = None


def answer_timeline(timeline: Timeline, guarantee: str, seconds: float) -> Answer:
    """Return the verdict with its reasons. Raises BadInput if the guarantee does not apply."""
    require_times(timeline, guarantee)
    deadline = monotonic() + seconds
    verdict = _check(timeline, guarantee, deadline)
    if verdict.holds is None:
        return Answer(verdict)
    deadline = min(deadline, monotonic() + EXPLANATION_SECONDS)
    if_ordered = None
    if timeline.touching and GUARANTEES[guarantee].is_timed:
        if_ordered = _check(_separate_ends(timeline), guarantee, deadline)
    conflict = None
    if not verdict.holds and guarantee in PRECEDENCES:
        with suppress(LimitReached):
            conflict = find_conflict(timeline, OrderSearch(PRECEDENCES[guarantee], deadline))
    for initial in _list_other_initials(timeline, verdict.holds):
        other = _check(replace(timeline, initial=initial), guarantee, deadline)
        if other.holds == (not verdict.holds):
            return Answer(verdict, conflict, if_ordered, initial)
    return Answer(verdict, conflict, if_ordered)


def _check(timeline: Timeline, guarantee: str, deadline: float) -> TimelineVerdict:
    if guarantee not in PRECEDENCES:
        result = check_as_recorded(timeline, guarantee, max(deadline - monotonic(), MIN_SECONDS))
        advice = "; allow more with --time S" if result.exhausted else ""
        return TimelineVerdict(result.holds, reason=result.clash + advice, steps=result.steps)
    search = OrderSearch(PRECEDENCES[guarantee], deadline)
    try:
        outcomes = search.find_outcomes(timeline)
    except LimitReached as limit:
        return TimelineVerdict(None, reason=str(limit), states=search.states)
    ranked = sorted(outcomes, key=lambda results: list(map(rank_value, results)))
    outcomes = {results: outcomes[results] for results in ranked}
    return TimelineVerdict(bool(outcomes), outcomes, states=search.states)


def _separate_ends(timeline: Timeline) -> Timeline:
    """Return the timeline in which every bar starts half a column later."""
    bars = (
        replace(bar, start=2 * bar.start + 1, end=None if bar.end is None else 2 * bar.end)
        for bar in timeline.bars
    )
    return replace(timeline, bars=tuple(bars))


def _list_other_initials(timeline: Timeline, holds: bool) -> Iterator[Initial]:
    """Yield alternatives to assumed initial values: nothing instead of 0, or the first seen."""
    if timeline.initial.source != "default":
        return
    if timeline.initial.default:
        yield Initial("file")  # as if the file had said that every key starts with nothing
    if holds or timeline.model == "queue":
        return
    written = {(bar.call.key, bar.call.value) for bar in timeline.bars}
    first_seen: dict[str | None, str] = {}
    for bar in sorted(timeline.bars, key=lambda bar: bar.start):
        value = find_seen_value(bar.call)
        # A value that nobody writes can only be the initial one, and 0 is a likely one anyway.
        if value is not None and (value == "0" or (bar.call.key, value) not in written):
            first_seen.setdefault(bar.call.key, value)
    yield replace(timeline.initial, by_key=first_seen)


def rank_value(value: Any) -> tuple[int, str]:
    """Sort nothing first, then short values before long ones, which orders numbers too."""
    return len(str(value)), str(value)
