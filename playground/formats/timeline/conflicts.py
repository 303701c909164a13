"""Finds the first result of a timeline that no order explains, and the results that rule it out.

A result that is not checked allows any order, so checking more results only removes orders. The
results are checked one more at a time, as they return, until no order is left: the last is the
culprit. Then each earlier one is unchecked in turn, and stays so if there is still no order. Those
that remain are a minimal set that contradicts the culprit.
"""

from collections.abc import Collection
from dataclasses import dataclass, replace
from typing import Any

from playground.formats.timeline.orders import Order, OrderSearch
from playground.formats.timeline.timeline import Bar, Timeline
from playground.protocol.consistency.history import UNKNOWN


@dataclass(frozen=True)
class Conflict:
    """Why no order explains a timeline.

    bar       the first operation to return whose result cannot be explained with the earlier ones
    given     earlier results that rule it out; with any of them unchecked, the rest would not
    possible  what it could have returned after all earlier results, each with an order
    """

    bar: Bar
    given: tuple[Bar, ...]
    possible: dict[Any, Order]


def find_conflict(timeline: Timeline, search: OrderSearch) -> Conflict:
    """Explain a timeline that has no outcome. Raises LimitReached."""

    def is_explained(checked: Collection[Bar]) -> bool:
        return bool(search.find_outcomes(_keep_results(timeline, checked)))

    answered = [bar for bar in timeline.bars if bar.call.result is not UNKNOWN]
    answered.sort(key=lambda bar: bar.end or 0)
    count = next(n for n in range(len(answered)) if not is_explained(answered[: n + 1]))
    culprit = answered[count]
    given = answered[:count]
    for bar in answered[:count]:
        others = [other for other in given if other is not bar]
        if not is_explained([*others, culprit]):
            given = others
    outcomes = search.find_outcomes(_keep_results(timeline, answered[:count], asked=culprit))
    return Conflict(culprit, tuple(given), {result: order for (result,), order in outcomes.items()})


def _keep_results(
    timeline: Timeline, checked: Collection[Bar], asked: Bar | None = None
) -> Timeline:
    """Return the timeline in which the other operations may return anything."""
    bars = []
    for bar in timeline.bars:
        result = bar.call.result if bar in checked else UNKNOWN
        bars.append(replace(bar, call=replace(bar.call, result=result, asked=bar is asked)))
    return replace(timeline, bars=tuple(bars))
