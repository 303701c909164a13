"""Draws the overview of a comparison: a row for each lane, and in it a box for each side.

A box has its nodes at the left and its clients' answers at the right or, if it is narrow, below.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from itertools import groupby
from typing import NamedTuple

from playground.teaching.compare.partition_status import BETWEEN_SIDES
from playground.teaching.slides.geometry import trace_box, trace_circle, trace_line, trace_zigzag
from playground.teaching.slides.lane_chips import Chip
from playground.teaching.slides.lane_rows import LaneRow, SideBox
from playground.teaching.slides.prose import LINE_SPACING, abridge, measure, shorten
from playground.teaching.slides.slide import (
    MARGIN,
    MIN_SIZE,
    TEXT_WIDTH,
    Element,
    Figure,
    Shape,
    Text,
)
from playground.text.styled_text import Line, line, make_visible, plain_text
from playground.views.view import group_by

MAX_LANES = 5
"""The most rows on a slide, which leaves each three lines of the smallest text."""

SIZES = (44, 40, 36, 34, 32, MIN_SIZE)

NAME_SIZE = 36

MIN_NAME_WIDTH = 300
MAX_NAME_WIDTH = 500

NUMBER_WIDTH = 40
"""Narration may refer to a lane by the number before its name."""

MAX_ROW_HEIGHT = 300

LABEL_HEIGHT = 44
FLAG_HEIGHT = 38
"""The room for the name of a side above its box, and for a flag below its nodes."""

ROW_GAP = 10
WALL_WIDTH = 44
PADDING = 18
CHIP_GAP = 8


class _Area(NamedTuple):
    x: float
    y: float
    width: float
    height: float


class _Layout(NamedTuple):
    """The contents of a box, with the nodes' width, and the number of things that do not fit."""

    chips: Sequence[Sequence[Chip]]
    lines: Sequence[Line]
    indent: float
    is_stacked: bool
    lost: int


def draw_overview(rows: Sequence[LaneRow], caption: str, top: int, bottom: int) -> Figure:
    """Draw the rows in the largest text at which the least is left out."""
    name_width = _measure_names(rows)
    labels = [[box.label for box in row.boxes] for row in rows]
    is_labelled = [own != above for own, above in zip(labels, [[""], *labels], strict=False)]
    room = bottom - top - LABEL_HEIGHT * sum(is_labelled)
    pitch = min(room / len(rows), MAX_ROW_HEIGHT)
    y = top + (room - pitch * len(rows)) / 3
    elements: list[Element] = []
    if caption:
        elements.append(Text(MARGIN, round(y + MIN_SIZE), MIN_SIZE, line((caption, "dim"))))
    placed: list[tuple[SideBox, _Area]] = []
    for row, has_labels in zip(rows, is_labelled, strict=True):
        y += LABEL_HEIGHT if has_labels else 0
        areas = _divide_row(len(row.boxes), name_width, y, pitch - ROW_GAP)
        elements += _draw_name(row, _Area(MARGIN, y, name_width - PADDING, pitch - ROW_GAP))
        elements += _draw_labels(row, areas) if has_labels else ()
        placed += zip(row.boxes, areas, strict=True)
        y += pitch
    elements += _draw_walls(placed)
    attempts = ((size, _lay_out_all(placed, size)) for size in SIZES)
    size, layouts = min(attempts, key=lambda each: sum(layout.lost for layout in each[1]))
    for (box, area), layout in zip(placed, layouts, strict=True):
        elements += _draw_box(box, area, layout, size)
    is_whole = not any(layout.lost for layout in layouts)
    return Figure(elements, [] if is_whole else ["some values or earlier answers are left out"])


# ---- names and walls


def _split_name(name: str) -> list[Line]:
    """Return a name, and below it what follows in brackets: "ABD" and "CP"."""
    name = make_visible(name)
    if found := re.fullmatch(r"(.+) \(([^()]+)\)", name):
        return [line((found[1], "title")), line((found[2], "dim"))]
    return [line((name, "title"))]


def _measure_name(cells: Line) -> float:
    """A name that needs two lines anyway gets only the room for two even ones."""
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


def _measure_names(rows: Sequence[LaneRow]) -> int:
    widths = [_measure_name(cells) for row in rows for cells in _split_name(row.name)]
    widths += [measure(mark, MIN_SIZE) for row in rows for mark in row.marks]
    return round(min(max(NUMBER_WIDTH + max(widths) + PADDING + 2, MIN_NAME_WIDTH), MAX_NAME_WIDTH))


def _draw_name(row: LaneRow, area: _Area) -> Iterator[Text]:
    name, *rest = _split_name(row.name)
    width = round(area.width) - NUMBER_WIDTH
    rows = abridge(name, NAME_SIZE, 2, width)
    rows += [each for cells in (*rest, *row.marks) for each in abridge(cells, MIN_SIZE, 2, width)]
    while len(rows) > 1 and sum(each.size * 1.2 for each in rows) > area.height + ROW_GAP:
        rows[-2:] = [rows[-2]._replace(cells=line(*rows[-2].cells, (" …", "dim")))]
    y = area.y + (area.height - sum(each.size * 1.2 for each in rows)) / 2
    number = line((str(row.number), "dim"))
    yield Text(round(area.x), round(y + NAME_SIZE * 0.95), MIN_SIZE, number)
    for each in rows:
        cells = shorten(each.cells, each.size, width)
        yield Text(round(area.x) + NUMBER_WIDTH, round(y + each.size * 0.95), each.size, cells)
        y += each.size * 1.2


def _divide_row(count: int, name_width: int, y: float, height: float) -> list[_Area]:
    pitch = (TEXT_WIDTH - name_width + WALL_WIDTH) / count
    lefts = (MARGIN + name_width + n * pitch for n in range(count))
    return [_Area(left, y, pitch - WALL_WIDTH, height) for left in lefts]


def _draw_labels(row: LaneRow, areas: Sequence[_Area]) -> Iterator[Text]:
    for box, area in zip(row.boxes, areas, strict=True):
        cells = shorten(line((box.label or "no partition", "dim")), MIN_SIZE, area.width)
        yield Text(round(area.x + PADDING), round(area.y - 12), MIN_SIZE, cells)


def _draw_walls(placed: Sequence[tuple[SideBox, _Area]]) -> Iterator[Shape]:
    """Draw a zigzag between each two sides. It goes on through rows that are divided alike."""
    first = min(area.x for _, area in placed)
    walled = (area for box, area in placed if area.x > first and box.label != BETWEEN_SIDES)
    for x, areas in group_by(lambda area: area.x - WALL_WIDTH / 2, walled).items():
        spans: list[tuple[float, float]] = []
        for area in areas:
            goes_on = spans and area.y - spans[-1][1] < LABEL_HEIGHT
            start = spans.pop()[0] if goes_on else area.y
            spans.append((start, area.y + area.height))
        for start, end in spans:
            yield Shape("partition", trace_zigzag((x, start), (x, end), tooth=28), "bad", width=4)


# ---- the contents of boxes


def _lay_out_all(placed: Sequence[tuple[SideBox, _Area]], size: int) -> list[_Layout]:
    """Lay out all boxes. Where there is room, the answers of a column begin at the same place."""
    layouts = [_lay_out(box, area, size) for box, area in placed]
    columns = group_by(lambda n: (placed[n][1].x, placed[n][1].width), range(len(placed)))
    for (_, width), numbers in columns.items():
        beside = [n for n in numbers if layouts[n].lines and not layouts[n].is_stacked]
        indent = max((layouts[n].indent for n in beside), default=0)
        needed = max((measure(each, size) for n in beside for each in layouts[n].lines), default=0)
        for n in beside if indent + needed <= width - 2 * PADDING else ():
            layouts[n] = layouts[n]._replace(indent=indent)
    return layouts


def _lay_out(box: SideBox, area: _Area, size: int) -> _Layout:
    """Put the answers beside the nodes, or below them if less is lost that way."""
    room = area.width - 2 * PADDING
    height = area.height - CHIP_GAP
    needed = max((measure(cells, size) + 2 * PADDING for cells in box.lines), default=0)
    chips, lost_chips = _wrap_chips(box.chips, size, max(room - needed, room / 3), height)
    indent = max((_measure_chips(row, size) + PADDING for row in chips), default=0)
    lines, lost_lines = _wrap_lines(box.lines, size, room - indent, height)
    beside = _Layout(chips, lines, indent, False, lost_chips + lost_lines)
    chips, lost_chips = _wrap_chips(box.chips, size, room, height)
    height -= sum(_measure_chip_height(row, size) for row in chips)
    lines, lost_lines = _wrap_lines(box.lines, size, room, height)
    stacked = _Layout(chips, lines, 0, True, lost_chips + lost_lines)
    return stacked if stacked.lost < beside.lost else beside


def _wrap_lines(
    lines: Sequence[Line], size: int, room: float, height: float
) -> tuple[list[Line], int]:
    """Return the last lines that fit, and the number of those that are left out or broken."""
    most = int(height // (size * LINE_SPACING))
    rows: list[Line] = []
    lost = 0
    for number in reversed(range(len(lines))):
        wrapped = [row.cells for row in abridge(lines[number], size, 2, round(room))]
        if len(rows) + len(wrapped) > most:
            ellipsis = [line(("… ", "dim"), *rows[0])] if rows else []
            rows[:1] = [shorten(cells, size, room) for cells in ellipsis]
            return rows, lost + 2 * (number + 1)  # worse than a line that is only broken
        lost += len(wrapped) - 1
        rows[:0] = wrapped
    return rows, lost


def _wrap_chips(
    chips: Sequence[Chip], size: int, room: float, height: float
) -> tuple[list[list[Chip]], int]:
    """Return the rows of nodes that fit, and the number of nodes that are left out or cut."""
    rows: list[list[Chip]] = []
    lost = 0
    for chip in chips:
        if _measure_chip(chip, size) > room:
            chip = chip._replace(cells=shorten(chip.cells, size, room - size))
            lost += 2
        if rows and _measure_chips([*rows[-1], chip], size) <= room:
            rows[-1].append(chip)
        else:
            rows.append([chip])
    while len(rows) > 1 and sum(_measure_chip_height(row, size) for row in rows) > height:
        lost += 2 * len(rows.pop())
        rows[-1][-1] = Chip(line(("…", "dim")))
    is_tall = sum(_measure_chip_height(row, size) for row in rows) > height
    return rows, lost + is_tall


def _measure_chip(chip: Chip, size: int) -> float:
    return max(measure(chip.cells, size) + size * 0.8, _measure_diameter(size))


def _measure_diameter(size: int) -> float:
    return size * 1.7


def _measure_flagged(chips: Sequence[Chip], size: int) -> float:
    """Return the width of neighbours that share a flag, with the gap after them."""
    own = sum(_measure_chip(chip, size) + CHIP_GAP for chip in chips)
    return max(own, measure(chips[0].flag, MIN_SIZE) + 2 * CHIP_GAP)


def _group_by_flag(chips: Sequence[Chip]) -> list[list[Chip]]:
    return [[*group] for _, group in groupby(chips, lambda chip: chip.flag)]


def _measure_chips(chips: Sequence[Chip], size: int) -> float:
    return sum(_measure_flagged(group, size) for group in _group_by_flag(chips))


def _measure_chip_height(chips: Sequence[Chip], size: int) -> float:
    flag = FLAG_HEIGHT if any(chip.flag for chip in chips) else 0
    return _measure_diameter(size) + CHIP_GAP + flag


def _draw_box(box: SideBox, area: _Area, layout: _Layout, size: int) -> Iterator[Element]:
    yield Shape("side", trace_box(*area, radius=16), fill=box.fill)
    chips_height = sum(_measure_chip_height(row, size) for row in layout.chips)
    lines_height = len(layout.lines) * size * LINE_SPACING
    below = lines_height if layout.is_stacked else 0
    y = area.y + (area.height - chips_height - below + CHIP_GAP) / 2
    for row in layout.chips:
        yield from _draw_chips(row, area.x + PADDING, y, size)
        y += _measure_chip_height(row, size)
    if not layout.is_stacked:
        y = area.y + (area.height - lines_height) / 2
    for cells in layout.lines:
        yield Text(round(area.x + PADDING + layout.indent), round(y + size), size, cells)
        y += size * LINE_SPACING


def _draw_chips(chips: Sequence[Chip], x: float, y: float, size: int) -> Iterator[Element]:
    diameter = _measure_diameter(size)
    for group in _group_by_flag(chips):
        whole = _measure_flagged(group, size) - CHIP_GAP
        own = sum(_measure_chip(chip, size) + CHIP_GAP for chip in group) - CHIP_GAP
        left = x + (whole - own) / 2
        if flag := group[0].flag:
            yield from _draw_flag(flag, left, own, y + diameter, len(group) > 1)
        for chip in group:
            yield from _draw_chip(chip, _Area(left, y, _measure_chip(chip, size), diameter), size)
            left += _measure_chip(chip, size) + CHIP_GAP
        x += whole + CHIP_GAP


def _draw_chip(chip: Chip, area: _Area, size: int) -> Iterator[Element]:
    """Draw a node. Its outline is thick if its value is new, and dashed if it is down."""
    radius = round(area.height / 2)
    is_round = area.width <= area.height
    circle = trace_circle(area.x + radius, area.y + radius, radius)
    outline = circle if is_round else trace_box(*area, radius=radius)
    if chip.is_down:
        yield Shape("down", outline, "wire", width=2, dashes="6 6")
    elif chip.is_changed:
        yield Shape("node", outline, "ink", "paper", width=4)
    else:
        yield Shape("node", outline, "wire", "paper", width=2)
    if chip.cells:
        x = area.x + (area.width - measure(chip.cells, size)) / 2
        baseline = area.y + area.height / 2 + size * 0.35
        yield Text(round(x), round(baseline), size, chip.cells, centred=True)


def _draw_flag(flag: Line, x: float, width: float, y: float, is_shared: bool) -> Iterator[Element]:
    if is_shared:
        brace = trace_line((x, y - 2), (x, y + 7), (x + width, y + 7), (x + width, y - 2))
        yield Shape("flag", brace, "wire", width=2)
    left = x + (width - measure(flag, MIN_SIZE)) / 2
    yield Text(round(left), round(y + FLAG_HEIGHT - 3), MIN_SIZE, flag, centred=True)
