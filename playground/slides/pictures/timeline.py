"""Draws a picture that is a timeline. The ends of bars are in order, but not to scale.

All starts and ends are sorted by their time. From left to right, each is put just after the one
before, or further if the label of a bar that ends there needs it. So bars overlap exactly if their
times do, given that each lasts at least MIN_DURATION, and every label fits its bar. This is done in
units of the font size, which is then chosen so that the whole fits. If even the smallest is too
large, labels wrap, and then bars are left out.
"""

from collections.abc import Collection, Iterator, Sequence
from itertools import groupby
from math import inf
from typing import NamedTuple

from playground.protocol.pictures import Bar, Cell, Timeline
from playground.slides.geometry import trace_box, trace_line
from playground.slides.pictures.values import ELLIPSIS, paint_value
from playground.slides.prose import LINE_SPACING, abridge, measure, shorten
from playground.slides.slide import (
    MIN_SIZE,
    TEXT_WIDTH,
    WIDTH,
    Element,
    Figure,
    Shape,
    Text,
)
from playground.text.english import format_count
from playground.text.styled_text import Line, line
from playground.views.hues import Hues
from playground.views.marks import add_symbol

MAX_SIZE = 50

MIN_WIDTH = 1400
"""The width in pixels to which a short timeline is stretched, so that its order is plain."""

MAX_NAME_WIDTH = 300

LABEL_WIDTHS = (1200, 260)
"""The widths at which labels wrap, at the smallest size. The second is for a crowded timeline."""

MAX_LABEL_ROWS = 3

MIN_ADVANCE = 0.6
"""The least distance between two ends of bars, in units of the font size."""

PADDING = 0.4
AXIS_HEIGHT = 1.6
"""The space around a label, and the height of the time axis, in units of the font size."""

MIN_DURATION = 0.5
"""In the timeline's own time, so that a bar that ends as it starts still has two ends."""

BASELINE_DROP = 0.35
"""How far the baseline of a row is below its middle, in units of the font size."""

TIP_LENGTH = 24
"""In pixels. The tip of an ongoing bar may reach into the margin."""

AXIS_HEAD_LENGTH = 18
AXIS_HEAD_HALF_WIDTH = 8
"""The arrowhead of the time axis, in pixels."""

FILLS = {"bad": "alarm", "warn": "step"}

Place = tuple[int, int]
"""A row, and the index of a bar in it."""


class LabelledBar(NamedTuple):
    """A bar with its label, or without a `bar` an ellipsis for some."""

    start: float
    end: float
    label: Sequence[Line]
    bar: Bar | None = None
    is_new: bool = False


class BarRow(NamedTuple):
    name: Line
    spans: list[LabelledBar]


class TimelineLayout(NamedTuple):
    """Rows of spans that do not overlap, and the position of each of their ends."""

    rows: list[BarRow]
    xs: dict[float, float]  # by time
    row_height: float

    @property
    def width(self) -> float:
        return max(self.xs.values())

    @property
    def height(self) -> float:
        return len(self.rows) * self.row_height + AXIS_HEIGHT

    def choose_size(self, height: int) -> int:
        return int(min(MAX_SIZE, TEXT_WIDTH / self.width, height / self.height))


def draw_timeline(now: Timeline, then: Timeline, hues: Hues, top: int, bottom: int) -> Figure:
    """Draw a timeline that has bars. One that has not ended points to the right."""
    for room in LABEL_WIDTHS:
        rows = _read_rows(now, then, hues, room)
        layout = _lay_out(rows)
        if layout.choose_size(bottom - top) >= MIN_SIZE:
            return Figure([*_draw(layout, top, bottom)])
    kept = _select(rows, bottom - top)
    left_out = sum(len(row.spans) for row in rows) - len(kept)
    layout = _lay_out(_mark_gaps(rows, kept))
    return Figure([*_draw(layout, top, bottom)], [f"without {format_count(left_out, 'bar')}"])


def _read_rows(now: Timeline, then: Timeline, hues: Hues, room: int) -> list[BarRow]:
    earlier = dict(then.lanes)
    rows = []
    for name, bars in now.lanes:
        known = {*earlier.get(name, ())}
        spans = []
        for bar in sorted(bars, key=lambda each: each.start):
            cells = paint_value(Cell(add_symbol(bar.text, bar.mark), bar.mark), hues)
            label = [each.cells for each in abridge(cells, MIN_SIZE, MAX_LABEL_ROWS, room)]
            end = inf if bar.end is None else max(bar.end, bar.start + MIN_DURATION)
            spans.append(LabelledBar(bar.start, end, label, bar, bar not in known))
        if spans:
            rows.append(BarRow(shorten(line((name, "title")), MIN_SIZE, MAX_NAME_WIDTH), spans))
    return rows


def _select(rows: Sequence[BarRow], height: int) -> set[Place]:
    """Take the marked, the new and the latest bars, in that order, until one does not fit. The
    first is always taken.
    """

    def rank(place: Place) -> tuple[bool, bool, float, float]:
        row_index, n = place
        span = rows[row_index].spans[n]
        is_marked = bool(span.bar and span.bar.mark in FILLS)
        return is_marked, span.is_new, span.end, span.start

    places = [(row_index, n) for row_index, row in enumerate(rows) for n in range(len(row.spans))]
    kept: set[Place] = set()
    for place in sorted(places, key=rank, reverse=True):
        if kept and _lay_out(_mark_gaps(rows, kept | {place})).choose_size(height) < MIN_SIZE:
            break
        kept.add(place)
    return kept


def _mark_gaps(rows: Sequence[BarRow], kept: Collection[Place]) -> list[BarRow]:
    """Replace each run of bars that are not `kept` by an ellipsis. Rows that keep no bar give way
    to a single last row, whose name is an ellipsis.
    """
    shown = []
    for row_index in sorted({row_index for row_index, _ in kept}):
        spans = []
        flagged = (((row_index, n) in kept, span) for n, span in enumerate(rows[row_index].spans))
        for is_kept, pairs in groupby(flagged, lambda pair: pair[0]):
            run = [span for _, span in pairs]
            spans += (
                run
                if is_kept
                else [LabelledBar(run[0].start, run[0].start + MIN_DURATION, [ELLIPSIS])]
            )
        shown.append(BarRow(rows[row_index].name, spans))
    return shown if len(shown) == len(rows) else [*shown, BarRow(ELLIPSIS, [])]


def _lay_out(rows: Sequence[BarRow]) -> TimelineLayout:
    """Place each end of a bar right of the one before, and far enough for the bar's label.

    Say that the names end at x = 2, a bar from time 0 to 5 needs the width 4, and one from 1 to 3
    the width 1:

        time  0    1    3              5
        x     2.6  3.2  4.2 (3.2 + 1)  6.6 (2.6 + 4)
    """
    spans = [span for row in rows for span in row.spans]
    # Each time at which a span starts or ends, with the spans that end then.
    ending: dict[float, list[LabelledBar]] = {span.start: [] for span in spans}
    for span in spans:
        ending.setdefault(span.end, []).append(span)
    xs: dict[float, float] = {}
    x = max(measure(row.name, 1) for row in rows)
    for at in sorted(ending):
        needed = (xs[span.start] + _measure_label(span) for span in ending[at])
        x = max([x + MIN_ADVANCE, *needed])
        xs[at] = x
    row_height = max(len(span.label) for span in spans) * LINE_SPACING + 2 * PADDING
    return TimelineLayout([part for row in rows for part in _stack(row)], xs, row_height)


def _measure_label(span: LabelledBar) -> float:
    return max(measure(cells, 1) for cells in span.label) + 2 * PADDING


def _stack(row: BarRow) -> list[BarRow]:
    """Give overlapping bars rows of their own."""
    parts: list[list[LabelledBar]] = [[]]
    for span in row.spans:
        free = next((part for part in parts if not part or part[-1].end <= span.start), None)
        if free is None:
            parts.append([span])
        else:
            free.append(span)
    return [BarRow(row.name, part) for part in parts]


def _draw(layout: TimelineLayout, top: int, bottom: int) -> Iterator[Element]:
    size = max(layout.choose_size(bottom - top), MIN_SIZE)
    width = max(layout.width * size, MIN_WIDTH)
    left = (WIDTH - width) / 2
    # The names keep their width, and the axis after them is stretched over the rest.
    origin = min(layout.xs.values())
    axis_start = left + origin * size
    axis_end = left + width
    scale = (axis_end - axis_start) / (layout.width - origin)
    xs = {at: axis_start + (x - origin) * scale for at, x in layout.xs.items()}
    height = layout.row_height * size
    spare = bottom - top - layout.height * size
    y = top + spare * 0.4 + height / 2  # the first row's middle; the whole is a little high
    is_all_new = all(span.is_new for row in layout.rows for span in row.spans if span.bar)
    for row in layout.rows:
        yield Text(round(left), round(y + BASELINE_DROP * size), size, row.name)
        yield Shape("lane", trace_line((axis_start, y), (axis_end, y)), "faint", width=2)
        bar_top = y - height / 2 + size / 5
        bar_bottom = y + height / 2 - size / 5
        for span in row.spans:
            is_framed = span.is_new and not is_all_new
            yield _draw_bar(span, (xs[span.start], bar_top, xs[span.end], bar_bottom), is_framed)
            yield from _draw_label(span.label, xs[span.start], y, size)
        y += height
    yield from _draw_axis(axis_start, axis_end, y - height / 2 + size / 4)


def _draw_bar(span: LabelledBar, box: tuple[float, float, float, float], is_framed: bool) -> Shape:
    left, top, right, bottom = box
    if span.bar is None:
        return Shape("gap", trace_box(left, top, right - left, bottom - top), fill="paper")
    corners = [(right, top), (left, top), (left, bottom), (right, bottom)]
    if span.bar.end is None:
        corners.append((right + TIP_LENGTH, (top + bottom) / 2))
    outline = trace_line(*corners, closed=True)
    fill = FILLS.get(span.bar.mark, "card")
    if is_framed:
        return Shape("bar", outline, "now", fill, width=4)
    return Shape("bar", outline, "wire", fill, width=2)


def _draw_label(label: Sequence[Line], x: float, y: float, size: int) -> Iterator[Text]:
    for n, cells in enumerate(label):
        rows_below_middle = n - (len(label) - 1) / 2  # -1, 0 and 1 for three rows
        baseline = y + size * (BASELINE_DROP + rows_below_middle * LINE_SPACING)
        yield Text(round(x + PADDING * size), round(baseline), size, cells)


def _draw_axis(left: float, right: float, y: float) -> Iterator[Element]:
    name = line(("time", "dim"))
    base = right - AXIS_HEAD_LENGTH
    barbs = (base, y - AXIS_HEAD_HALF_WIDTH), (base, y + AXIS_HEAD_HALF_WIDTH)
    head = trace_line((right, y), *barbs, closed=True)
    yield Shape("axis", trace_line((left, y), (base, y)), "wire", width=2)
    yield Shape("axis", head, fill="wire")
    yield Text(round(right - measure(name, MIN_SIZE)), round(y + MIN_SIZE + 4), MIN_SIZE, name)
