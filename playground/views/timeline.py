"""Draws a `Timeline` in character cells.

If it is too wide, an ellipsis replaces the oldest bars. Bars marked "bad" or "warn" are dropped
last, so that a violation and the operation it contradicts stay visible.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterator, Sequence
from math import inf
from typing import NamedTuple

from playground.protocol.pictures import Bar, Timeline
from playground.text.styled_text import Cell, Line, clip, clip_line, line, pad, width
from playground.views.marks import add_symbol

Point = tuple[float, int]
"""An event index and a tie-breaker, so that one bar ends before the next begins."""

START_POINT: Point = (-inf, 0)
END_POINT: Point = (inf, 0)

SHORT_LABEL_LENGTH = 12
"""The width to which labels are clipped before a marked bar is dropped."""


class PlacedBar(NamedTuple):
    """A bar with its clipped label, or an ellipsis if `bar` is None."""

    start: Point
    end: Point
    text: str = ""
    bar: Bar | None = None


Lanes = Sequence[Sequence[Bar]]


def timeline_lines(now: Timeline, then: Timeline, columns: int) -> Iterator[Line]:
    names = max(width(name) for name, _ in now.lanes)
    lanes = [sorted(bars, key=lambda bar: bar.start) for _, bars in now.lanes]
    shown = _select_bars(lanes, columns - names - 1)
    places = _assign_columns(shown)
    known = dict(then.lanes)
    for (name, _), spans in zip(now.lanes, shown, strict=True):
        old = known.get(name, ())
        for row in _assign_rows(spans):
            new = any(span.bar and span.bar not in old for span in row)
            label = f"{pad(name, names)} ", "now" if new else "name"
            yield clip_line(line(label, *_draw_row(row, old, places)), columns)


def _select_bars(lanes: Lanes, columns: int) -> list[list[PlacedBar]]:
    """Return as many of the most important bars as fit."""
    bars = [(y, n) for y, lane in enumerate(lanes) for n in range(len(lane))]
    bars.sort(key=lambda at: _bar_priority(lanes[at[0]][at[1]]), reverse=True)

    def spans(count: int, longest: int) -> list[list[PlacedBar]]:
        kept: list[list[int]] = [[] for _ in lanes]
        for y, n in sorted(bars[:count]):
            kept[y].append(n)
        return [[*_lane_spans(*each, longest)] for each in zip(lanes, kept, strict=True)]

    def too_wide(count: int, longest: int) -> bool:
        return max(_assign_columns(spans(count, longest)).values(), default=0) >= columns

    most = min(len(bars), max(columns, 1) * len(lanes))
    if not too_wide(most, columns):
        return spans(most, columns)
    marked = max(sum(lanes[y][n].mark in ("bad", "warn") for y, n in bars[:2]), 1)
    lengths = range(SHORT_LABEL_LENGTH + 1, columns)
    longest = SHORT_LABEL_LENGTH + bisect_left(
        lengths, True, key=lambda each: too_wide(marked, each)
    )
    count = 1 + bisect_left(range(2, most), True, key=lambda each: too_wide(each, longest))
    return spans(count, longest)


def _bar_priority(bar: Bar) -> tuple[bool, bool, float, int]:
    return bar.mark == "bad", bar.mark == "warn", inf if bar.end is None else bar.end, bar.start


def _lane_spans(lane: Sequence[Bar], kept: Sequence[int], longest: int) -> Iterator[PlacedBar]:
    """Yield the kept bars, and an ellipsis for each run of omitted ones."""
    following = 0
    for n in (*kept, len(lane)):
        if n > following:
            gap = (lane[following].start, 1) if following else START_POINT
            yield PlacedBar(gap, gap)
        if n < len(lane):
            bar = lane[n]
            end = END_POINT if bar.end is None else max((bar.end, 0), (bar.start, 2))
            yield PlacedBar((bar.start, 1), end, clip(add_symbol(bar.text, bar.mark), longest), bar)
        following = n + 1


def _assign_columns(lanes: Sequence[Sequence[PlacedBar]]) -> dict[Point, int]:
    """Return the column of each point, so that every label fits in its bar."""
    ending: dict[Point, list[PlacedBar]] = {}
    for spans in lanes:
        for span in spans:
            ending.setdefault(span.start, [])
            if span.bar:
                ending.setdefault(span.end, []).append(span)
    places: dict[Point, int] = {}
    x = -2
    event = None
    for point in sorted(ending):
        needed = (places[span.start] + width(span.text) + 3 for span in ending[point])
        x = places[point] = max((x + (1 if point[0] == event else 2), *needed))
        event = point[0]
    return places


def _assign_rows(spans: Sequence[PlacedBar]) -> list[list[PlacedBar]]:
    """Distribute a lane's bars over rows, so that none overlap."""
    rows: list[list[PlacedBar]] = [[]]
    for span in spans:
        free = next((row for row in rows if not row or row[-1].end < span.start), None)
        if free is None:
            rows.append([span])
        else:
            free.append(span)
    return rows


def _draw_row(
    row: Sequence[PlacedBar], old: Sequence[Bar], places: dict[Point, int]
) -> Iterator[Cell]:
    column = 0
    for start, end, text, bar in row:
        yield " " * (places[start] - column), ""
        column = places[end] + 1
        if bar is None:
            yield "…", "dim"
        else:
            rest = "─" * (places[end] - places[start] - width(text) - 3)
            tag = "now" if bar.mark in ("", "dim") and bar not in old else bar.mark
            yield f"├ {text} {rest}{'…' if bar.end is None else '┤'}", tag
