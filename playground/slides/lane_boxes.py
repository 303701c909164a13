"""Fills the boxes in the overview of a comparison with their nodes and their clients' answers.

A node is drawn as a `ValuePill`, a rounded outline with a word in it. A flag such as "down" may
stand below it. An answer is a line of text, such as "read → A".

A box has its nodes at the left and the answers at the right or, if it is narrow, below. Whatever
does not fit is broken, cut or left out, and each of these adds to the *loss* of a layout. Every
choice takes the least loss: first between the two arrangements of a box, and then between the font
sizes, of which all boxes share one. Without any loss, the largest size wins.
"""

from collections.abc import Iterator, Sequence
from itertools import groupby
from typing import NamedTuple

from playground.slides.geometry import trace_box, trace_circle, trace_line
from playground.slides.prose import LINE_SPACING, abridge, measure, shorten
from playground.slides.slide import MIN_SIZE, Element, Figure, Shape, Text
from playground.teaching.compare.overview.pills import ValuePill
from playground.teaching.compare.overview.rows import SideBox
from playground.text.styled_text import Line, line
from playground.views.grouping import group_by

SIZES = (44, 40, 36, 34, 32, MIN_SIZE)

PADDING = 18
PILL_GAP = 8

FLAG_HEIGHT = 38
"""The room for a flag below its nodes."""

FLAG_DESCENT = 3
"""The part of that room below the flag's baseline."""

PILL_HEIGHT = 1.7
PILL_PADDING = 0.8
"""In units of the font size. The padding is that of both sides."""

BASELINE_DROP = 0.35
"""How far the baseline of a pill's text is below its middle, in units of the font size."""

BRACE_TOP = -2
BRACE_BOTTOM = 7
"""From the lower edge of some pills: the two ends of the brace that joins them above their flag."""

AWKWARD_LOSS = 1
OMISSION_LOSS = 2
"""A broken line, or a row that is too high, is less bad than what is cut or left out."""


class BoxArea(NamedTuple):
    x: float
    y: float
    width: float
    height: float


class PlacedBox(NamedTuple):
    box: SideBox
    area: BoxArea


class _Layout(NamedTuple):
    """The rows of a box's nodes and of its answers, which begin at `indent`."""

    pills: Sequence[Sequence[ValuePill]]
    lines: Sequence[Line]
    indent: float
    is_stacked: bool
    loss: int


def draw_boxes(placed: Sequence[PlacedBox]) -> Figure:
    layouts = {size: _lay_out_all(placed, size) for size in SIZES}
    losses = {size: sum(layout.loss for layout in layouts[size]) for size in SIZES}
    size = min(SIZES, key=losses.__getitem__)
    elements: list[Element] = []
    for (box, area), layout in zip(placed, layouts[size], strict=True):
        elements += _draw_box(box, area, layout, size)
    return Figure(elements, ["some values or earlier answers are left out"] if losses[size] else [])


# ---- layout


def _lay_out_all(placed: Sequence[PlacedBox], size: int) -> list[_Layout]:
    """Lay out all boxes. Where there is room, the answers of a column begin at the same place."""
    layouts = [_lay_out(box, area, size) for box, area in placed]
    beside = (n for n, layout in enumerate(layouts) if layout.lines and not layout.is_stacked)
    columns = group_by(lambda n: (placed[n].area.x, placed[n].area.width), beside)
    for (_, width), indexes in columns.items():
        indent = max(layouts[n].indent for n in indexes)
        widest = max(measure(cells, size) for n in indexes for cells in layouts[n].lines)
        if indent + widest <= width - 2 * PADDING:
            for n in indexes:
                layouts[n] = layouts[n]._replace(indent=indent)
    return layouts


def _lay_out(box: SideBox, area: BoxArea, size: int) -> _Layout:
    room = area.width - 2 * PADDING
    height = area.height - PILL_GAP
    beside = _lay_out_beside(box, size, room, height)
    stacked = _lay_out_stacked(box, size, room, height)
    return stacked if stacked.loss < beside.loss else beside


def _lay_out_beside(box: SideBox, size: int, room: float, height: float) -> _Layout:
    """The nodes get the width that the answers leave, and at least a third."""
    for_lines = max((measure(cells, size) + 2 * PADDING for cells in box.lines), default=0)
    pills, pill_loss = _wrap_pills(box.pills, size, max(room - for_lines, room / 3), height)
    indent = max((_measure_row_width(row, size) + PADDING for row in pills), default=0)
    lines, line_loss = _wrap_lines(box.lines, size, room - indent, height)
    return _Layout(pills, lines, indent, is_stacked=False, loss=pill_loss + line_loss)


def _lay_out_stacked(box: SideBox, size: int, room: float, height: float) -> _Layout:
    pills, pill_loss = _wrap_pills(box.pills, size, room, height)
    lines, line_loss = _wrap_lines(
        box.lines, size, room, height - _measure_total_height(pills, size)
    )
    return _Layout(pills, lines, indent=0, is_stacked=True, loss=pill_loss + line_loss)


def _wrap_lines(
    lines: Sequence[Line], size: int, room: float, height: float
) -> tuple[list[Line], int]:
    """Return the rows of the last lines that fit, and the loss.

    A line takes at most two rows. One that is cut after them counts only as broken.
    """
    most = int(height // (size * LINE_SPACING))
    rows: list[Line] = []
    loss = 0
    for index in reversed(range(len(lines))):
        wrapped = [row.cells for row in abridge(lines[index], size, 2, round(room))]
        if len(rows) + len(wrapped) > most:
            if rows:
                rows[0] = shorten(line(("… ", "dim"), *rows[0]), size, room)
            left_out = index + 1
            return rows, loss + OMISSION_LOSS * left_out
        loss += AWKWARD_LOSS * (len(wrapped) - 1)
        rows = wrapped + rows
    return rows, loss


def _wrap_pills(
    pills: Sequence[ValuePill], size: int, room: float, height: float
) -> tuple[list[list[ValuePill]], int]:
    """Return the first rows of nodes that fit, and the loss."""
    rows: list[list[ValuePill]] = []
    loss = 0
    for pill in pills:
        if _measure_pill_width(pill, size) > room:
            pill = pill._replace(cells=shorten(pill.cells, size, room - size))
            loss += OMISSION_LOSS
        if rows and _measure_row_width([*rows[-1], pill], size) <= room:
            rows[-1].append(pill)
        else:
            rows.append([pill])
    while len(rows) > 1 and _measure_total_height(rows, size) > height:
        loss += OMISSION_LOSS * len(rows.pop())
        rows[-1][-1] = ValuePill(line(("…", "dim")))  # the last pill gives way to the ellipsis
    if _measure_total_height(rows, size) > height:
        loss += AWKWARD_LOSS
    return rows, loss


def _measure_pill_width(pill: ValuePill, size: int) -> float:
    return max(measure(pill.cells, size) + size * PILL_PADDING, size * PILL_HEIGHT)


def _measure_group_width(pills: Sequence[ValuePill], size: int) -> float:
    """Return the width of neighbours that share a flag, with the gap after them."""
    own = sum(_measure_pill_width(pill, size) + PILL_GAP for pill in pills)
    return max(own, measure(pills[0].flag, MIN_SIZE) + 2 * PILL_GAP)


def _group_by_flag(pills: Sequence[ValuePill]) -> list[list[ValuePill]]:
    return [[*group] for _, group in groupby(pills, lambda pill: pill.flag)]


def _measure_row_width(pills: Sequence[ValuePill], size: int) -> float:
    return sum(_measure_group_width(group, size) for group in _group_by_flag(pills))


def _measure_row_height(pills: Sequence[ValuePill], size: int) -> float:
    flag = FLAG_HEIGHT if any(pill.flag for pill in pills) else 0
    return size * PILL_HEIGHT + PILL_GAP + flag


def _measure_total_height(rows: Sequence[Sequence[ValuePill]], size: int) -> float:
    return sum(_measure_row_height(row, size) for row in rows)


# ---- drawing


def _draw_box(box: SideBox, area: BoxArea, layout: _Layout, size: int) -> Iterator[Element]:
    yield Shape("side", trace_box(*area, radius=16), fill=box.fill)
    pills_height = _measure_total_height(layout.pills, size)
    lines_height = len(layout.lines) * size * LINE_SPACING
    below = lines_height if layout.is_stacked else 0
    # Centre the pills with any lines below them. The gap after their last row does not count.
    y = area.y + (area.height - pills_height - below + PILL_GAP) / 2
    for row in layout.pills:
        yield from _draw_pills(row, area.x + PADDING, y, size)
        y += _measure_row_height(row, size)
    if not layout.is_stacked:
        y = area.y + (area.height - lines_height) / 2
    for cells in layout.lines:
        yield Text(round(area.x + PADDING + layout.indent), round(y + size), size, cells)
        y += size * LINE_SPACING


def _draw_pills(pills: Sequence[ValuePill], x: float, y: float, size: int) -> Iterator[Element]:
    """Draw a row of nodes. Neighbours with equal flags share one, and are centred above it."""
    diameter = size * PILL_HEIGHT
    for group in _group_by_flag(pills):
        # A group is wider than its pills if it has a long flag.
        group_width = _measure_group_width(group, size) - PILL_GAP
        pills_width = sum(_measure_pill_width(pill, size) + PILL_GAP for pill in group) - PILL_GAP
        left = x + (group_width - pills_width) / 2
        if flag := group[0].flag:
            yield from _draw_flag(flag, left, pills_width, y + diameter, len(group) > 1)
        for pill in group:
            yield from _draw_pill(
                pill, BoxArea(left, y, _measure_pill_width(pill, size), diameter), size
            )
            left += _measure_pill_width(pill, size) + PILL_GAP
        x += group_width + PILL_GAP


def _draw_pill(pill: ValuePill, area: BoxArea, size: int) -> Iterator[Element]:
    """Draw a node. Its outline is thick if its value is new, and dashed if it is down."""
    radius = round(area.height / 2)
    is_round = area.width <= area.height
    circle = trace_circle(area.x + radius, area.y + radius, radius)
    outline = circle if is_round else trace_box(*area, radius=radius)
    if pill.is_down:
        yield Shape("down", outline, "wire", width=2, dashes="6 6")
    elif pill.is_changed:
        yield Shape("node", outline, "ink", "paper", width=4)
    else:
        yield Shape("node", outline, "wire", "paper", width=2)
    if pill.cells:
        x = area.x + (area.width - measure(pill.cells, size)) / 2
        baseline = area.y + area.height / 2 + size * BASELINE_DROP
        yield Text(round(x), round(baseline), size, pill.cells, centred=True)


def _draw_flag(flag: Line, x: float, width: float, y: float, is_shared: bool) -> Iterator[Element]:
    if is_shared:
        top = y + BRACE_TOP
        bottom = y + BRACE_BOTTOM
        brace = trace_line((x, top), (x, bottom), (x + width, bottom), (x + width, top))
        yield Shape("flag", brace, "wire", width=2)
    left = x + (width - measure(flag, MIN_SIZE)) / 2
    yield Text(round(left), round(y + FLAG_HEIGHT - FLAG_DESCENT), MIN_SIZE, flag, centred=True)
