"""Draws a `Timeline` in character cells.

If it is too wide, an ellipsis replaces the oldest bars. Bars marked "bad" or "warn" are dropped
last, so that a violation and the operation it contradicts stay visible.

The axis is not to scale: it keeps only the order of the bars' ends. They are placed from left to
right, each in the first column that is after the previous end and leaves room for its bar's label.
So bars overlap on the screen if they overlap in the run.
"""

from bisect import bisect_left
from collections.abc import Iterator, Sequence
from math import inf
from typing import NamedTuple

from playground.protocol.pictures import Bar, Timeline
from playground.text.styled_text import Cell, clip, clip_line, line_width, pad, width
from playground.views.marks import FigureRow, add_symbol

Point = tuple[float, int]
"""An event index and a tie-breaker, so that one bar ends before the next begins."""

ENDS, BEGINS, ENDS_AT_ONCE = range(3)
"""The tie-breakers. The last is for the end of a bar that began at the same event."""

START_POINT: Point = (-inf, 0)
END_POINT: Point = (inf, 0)

SHORT_LABEL_LENGTH = 12
"""The width to which labels are clipped before a marked bar is dropped."""

BAR_FRAME = len("├  ")
"""The columns from a bar's start to its end that are not its label."""


class PlacedBar(NamedTuple):
    """A bar with its clipped label, or an ellipsis if `bar` is None."""

    start: Point
    end: Point
    text: str = ""
    bar: Bar | None = None
    is_clipped: bool = False


Lanes = Sequence[Sequence[Bar]]


def timeline_lines(now: Timeline, then: Timeline, columns: int) -> Iterator[FigureRow]:
    """Yield the rows of all lanes. Bars that are not in `then` are marked as new."""
    names = max(width(name) for name, _ in now.lanes)
    lanes = [sorted(bars, key=lambda bar: bar.start) for _, bars in now.lanes]
    shown = _select_bars(lanes, columns - names - 1)
    places = _assign_columns(shown)
    known = dict(then.lanes)
    for (name, _), spans in zip(now.lanes, shown, strict=True):
        old = known.get(name, ())
        for row in _assign_rows(spans):
            yield _draw_row(pad(name, names), row, old, places, columns)


def _select_bars(lanes: Lanes, columns: int) -> list[list[PlacedBar]]:
    """Return all bars if they fit with whole labels, and otherwise the most important that fit.

    More bars and longer labels never need less room, so both are found by bisection: first the
    length at which the one or two marked bars fit, and then the number of bars at that length.
    """
    # A bar is known by its lane `y` and its index `n` there.
    ranked = [(y, n) for y, lane in enumerate(lanes) for n in range(len(lane))]
    ranked.sort(key=lambda at: _bar_priority(lanes[at[0]][at[1]]), reverse=True)

    def place(count: int, longest: int) -> list[list[PlacedBar]]:
        """Return each lane's spans for the first `count` bars, with labels up to `longest`."""
        kept: list[list[int]] = [[] for _ in lanes]
        for y, n in sorted(ranked[:count]):
            kept[y].append(n)
        return [[*_lane_spans(*each, longest)] for each in zip(lanes, kept, strict=True)]

    def is_too_wide(count: int, longest: int) -> bool:
        return max(_assign_columns(place(count, longest)).values(), default=0) >= columns

    most = min(len(ranked), max(columns, 1) * len(lanes))  # no more are worth trying
    if not is_too_wide(most, columns):
        return place(most, columns)
    marked = [(y, n) for y, n in ranked[:2] if lanes[y][n].mark in ("bad", "warn")]
    essential = max(len(marked), 1)
    lengths = range(SHORT_LABEL_LENGTH + 1, columns)
    # `bisect_left(values, True, key=...)` counts the leading values that are not too wide.
    spare_length = bisect_left(lengths, True, key=lambda each: is_too_wide(essential, each))
    longest = SHORT_LABEL_LENGTH + spare_length
    counts = range(2, most + 1)  # one bar is shown even if it does not fit
    further_bars = bisect_left(counts, True, key=lambda each: is_too_wide(each, longest))
    return place(1 + further_bars, longest)


def _bar_priority(bar: Bar) -> tuple[bool, bool, float, int]:
    """Rank marked bars highest, and then the bars that end latest."""
    return bar.mark == "bad", bar.mark == "warn", inf if bar.end is None else bar.end, bar.start


def _lane_spans(lane: Sequence[Bar], kept: Sequence[int], longest: int) -> Iterator[PlacedBar]:
    """Yield the bars at the `kept` indices, and an ellipsis for each run of omitted ones."""
    following = 0  # the index after the last kept bar
    for n in (*kept, len(lane)):  # the extra index finds the run at the end
        if n > following:
            # The ellipsis stands where the first omitted bar begins, or at the far left.
            gap = (lane[following].start, BEGINS) if following else START_POINT
            yield PlacedBar(gap, gap)
        if n < len(lane):
            bar = lane[n]
            # A bar that ends at the event at which it begins must still end after its start.
            end = END_POINT if bar.end is None else max((bar.end, ENDS), (bar.start, ENDS_AT_ONCE))
            label = add_symbol(bar.text, bar.mark)
            is_clipped = width(label) > longest
            yield PlacedBar((bar.start, BEGINS), end, clip(label, longest), bar, is_clipped)
        following = n + 1


def _assign_columns(lanes: Sequence[Sequence[PlacedBar]]) -> dict[Point, int]:
    """Return the column of each point, so that every label fits in its bar."""
    ending: dict[Point, list[PlacedBar]] = {}  # every point, with the bars that end there
    for spans in lanes:
        for span in spans:
            ending.setdefault(span.start, [])
            if span.bar:
                ending.setdefault(span.end, []).append(span)
    places: dict[Point, int] = {}
    previous: Point | None = None
    for point in sorted(ending):
        if previous is None:
            earliest = 0
        else:
            is_same_event = point[0] == previous[0]
            earliest = places[previous] + (1 if is_same_event else 2)
        label_ends = (places[span.start] + width(span.text) + BAR_FRAME for span in ending[point])
        places[point] = max((earliest, *label_ends))
        previous = point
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
    name: str, row: Sequence[PlacedBar], old: Sequence[Bar], places: dict[Point, int], columns: int
) -> FigureRow:
    """Draw a lane's name and one row of its bars. `old` are the lane's earlier bars."""
    bars = [span.bar for span in row if span.bar]
    is_new = any(bar not in old for bar in bars)
    cells: list[Cell] = [(f"{name} ", "now" if is_new else "name")]
    bar_indices = set()
    column = 0
    for span in row:
        if gap := " " * (places[span.start] - column):
            cells.append((gap, ""))
        if span.bar:
            bar_indices.add(len(cells))
        cells.append(_draw_span(span, old, places))
        column = places[span.end] + 1
    whole = tuple(cells)
    return FigureRow(
        clip_line(whole, columns),
        is_bad=any(bar.mark in ("bad", "warn") for bar in bars),
        is_new=is_new,
        has_content=bool(bars),
        is_cut=any(span.is_clipped for span in row) or line_width(whole) > columns,
        bars=frozenset(bar_indices),
        name=name,
    )


def _draw_span(span: PlacedBar, old: Sequence[Bar], places: dict[Point, int]) -> Cell:
    bar = span.bar
    if bar is None:
        return "…", "dim"
    rule = "─" * (places[span.end] - places[span.start] - width(span.text) - BAR_FRAME)
    ending = "…" if bar.end is None else "┤"
    tag = "now" if bar.mark in ("", "dim") and bar not in old else bar.mark
    return f"├ {span.text} {rule}{ending}", tag
