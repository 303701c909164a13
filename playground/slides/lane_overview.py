"""Draws the overview of a comparison: a row for each lane, and in it a box for each side.

All rows have one height, and begin with the lane's name and marks. The sides of its partition share
the rest of a row evenly, with a wall between them. `lane_boxes` fills the boxes.

                a1 a2          a3            labels, only where they differ from the row above
    1 Paxos     [ box ]   ⌇   [ box ]
    2 ABD       [ box ]   ⌇   [ box ]
"""

import re
from collections.abc import Iterator, Sequence

from playground.slides.geometry import trace_zigzag
from playground.slides.lane_boxes import PADDING, BoxArea, PlacedBox, draw_boxes
from playground.slides.prose import TextRow, abridge, measure, shorten
from playground.slides.slide import (
    MARGIN,
    MIN_SIZE,
    TEXT_WIDTH,
    Element,
    Figure,
    Shape,
    Text,
)
from playground.teaching.compare.overview.rows import LaneRow
from playground.text.styled_text import Line, line, make_visible, plain_text
from playground.views.grouping import group_by

MAX_LANES = 5
"""The most rows on a slide, which leaves each three lines of the smallest text."""

NAME_SIZE = 36

NAME_SPACING = 1.2
NAME_ASCENT = 0.95
"""The height of a row of a lane's name and marks, and its baseline, in units of the font size."""

MIN_NAME_WIDTH = 300
MAX_NAME_WIDTH = 500

NUMBER_WIDTH = 40
"""Narration may refer to a lane by the number before its name."""

MAX_ROW_HEIGHT = 300

LABEL_HEIGHT = 44
"""The room for the name of a side above its box."""

LABEL_RISE = 12
"""How far the baseline of that name is above the box."""

ROW_GAP = 10
WALL_WIDTH = 44


def draw_overview(rows: Sequence[LaneRow], caption: str, top: int, bottom: int) -> Figure:
    name_width = _choose_name_width(rows)
    labelled = _find_labelled(rows)
    room = bottom - top - LABEL_HEIGHT * len(labelled)
    pitch = min(room / len(rows), MAX_ROW_HEIGHT)
    y = top + (room - pitch * len(rows)) / 3  # a little above the middle
    elements: list[Element] = []
    if caption:
        elements.append(Text(MARGIN, round(y + MIN_SIZE), MIN_SIZE, line((caption, "dim"))))
    placed: list[PlacedBox] = []
    for index, row in enumerate(rows):
        if index in labelled:
            y += LABEL_HEIGHT
        areas = _divide_row(len(row.boxes), name_width, y, pitch - ROW_GAP)
        elements += _draw_name(row, BoxArea(MARGIN, y, name_width - PADDING, pitch - ROW_GAP))
        if index in labelled:
            elements += _draw_labels(row, areas)
        placed += map(PlacedBox, row.boxes, areas)
        y += pitch
    elements += _draw_walls(placed)
    boxes = draw_boxes(placed)
    return boxes._replace(elements=[*elements, *boxes.elements])


def _find_labelled(rows: Sequence[LaneRow]) -> set[int]:
    """Return the indexes of the rows whose sides differ from those above, and so need labels."""
    labelled = set()
    above = [""]  # a first row without a partition needs none
    for index, row in enumerate(rows):
        labels = [box.label for box in row.boxes]
        if labels != above:
            labelled.add(index)
        above = labels
    return labelled


def _split_name(name: str) -> list[Line]:
    """Return a name, and below it what follows in brackets: "ABD" and "CP"."""
    name = make_visible(name)
    if found := re.fullmatch(r"(.+) \(([^()]+)\)", name):
        return [line((found[1], "title")), line((found[2], "dim"))]
    return [line((name, "title"))]


def _measure_wrapped_width(cells: Line) -> float:
    """Return the width of a name on one line or, if that is too wide, on two.

    Of all places to break it, the one is taken at which the longer half is shortest.
    """
    whole = measure(cells, NAME_SIZE)
    if NUMBER_WIDTH + whole + PADDING <= MAX_NAME_WIDTH:
        return whole
    words = plain_text(cells).split()
    breaks = ((words[:n], words[n:]) for n in range(1, len(words)))
    widths = (
        max(measure(line((" ".join(half), "title")), NAME_SIZE) for half in halves)
        for halves in breaks
    )
    return min(widths, default=whole)


def _choose_name_width(rows: Sequence[LaneRow]) -> int:
    """Return the width of the column with the lanes' numbers, names and marks."""
    widths = [_measure_wrapped_width(cells) for row in rows for cells in _split_name(row.name)]
    widths += [measure(mark, MIN_SIZE) for row in rows for mark in row.marks]
    needed = NUMBER_WIDTH + max(widths) + PADDING + 2  # two pixels for errors of rounding
    return round(min(max(needed, MIN_NAME_WIDTH), MAX_NAME_WIDTH))


def _draw_name(row: LaneRow, area: BoxArea) -> Iterator[Text]:
    """Draw a lane's number, name and marks. An ellipsis replaces the last if they are too high."""
    name, *rest = _split_name(row.name)
    width = round(area.width) - NUMBER_WIDTH
    rows = abridge(name, NAME_SIZE, 2, width)
    rows += [each for cells in (*rest, *row.marks) for each in abridge(cells, MIN_SIZE, 2, width)]
    while len(rows) > 1 and _measure_height(rows) > area.height + ROW_GAP:
        rows.pop()
        rows[-1] = rows[-1]._replace(cells=line(*rows[-1].cells, (" …", "dim")))
    y = area.y + (area.height - _measure_height(rows)) / 2
    number = line((str(row.number), "dim"))
    yield Text(round(area.x), round(y + NAME_SIZE * NAME_ASCENT), MIN_SIZE, number)
    for each in rows:
        cells = shorten(each.cells, each.size, width)
        yield Text(
            round(area.x) + NUMBER_WIDTH, round(y + each.size * NAME_ASCENT), each.size, cells
        )
        y += each.size * NAME_SPACING


def _measure_height(rows: Sequence[TextRow]) -> float:
    return sum(row.size * NAME_SPACING for row in rows)


def _divide_row(count: int, name_width: int, y: float, height: float) -> list[BoxArea]:
    """Return `count` equal areas to the right of the names, with a wall's width between them."""
    # The pitch is an area and its wall. The last area has no wall, so one is added to the room.
    pitch = (TEXT_WIDTH - name_width + WALL_WIDTH) / count
    lefts = (MARGIN + name_width + n * pitch for n in range(count))
    return [BoxArea(left, y, pitch - WALL_WIDTH, height) for left in lefts]


def _draw_labels(row: LaneRow, areas: Sequence[BoxArea]) -> Iterator[Text]:
    for box, area in zip(row.boxes, areas, strict=True):
        cells = shorten(line((box.label or "no partition", "dim")), MIN_SIZE, area.width)
        yield Text(round(area.x + PADDING), round(area.y - LABEL_RISE), MIN_SIZE, cells)


def _draw_walls(placed: Sequence[PlacedBox]) -> Iterator[Shape]:
    """Draw a zigzag between each two sides. It goes on through rows that are divided alike."""
    # A wall stands to the left of each box but the first of its row. The box of the nodes that
    # reach several sides (`is_between`) is not cut off, so it gets none.
    leftmost = min(area.x for _, area in placed)
    walled = (area for box, area in placed if area.x > leftmost and not box.is_between)
    for x, areas in group_by(lambda area: area.x - WALL_WIDTH / 2, walled).items():
        for start, end in _join_vertically(areas):
            yield Shape("partition", trace_zigzag((x, start), (x, end), tooth=28), "bad", width=4)


def _join_vertically(areas: Sequence[BoxArea]) -> list[tuple[float, float]]:
    """Return the top and bottom of each run of areas that no labels or other rows interrupt."""
    spans: list[tuple[float, float]] = []
    for area in areas:
        top = area.y
        if spans:
            previous_top, previous_bottom = spans[-1]
            if area.y - previous_bottom < LABEL_HEIGHT:
                spans.pop()
                top = previous_top
        spans.append((top, area.y + area.height))
    return spans
