"""Draws a table in proportional text."""

from collections.abc import Collection, Iterator, Sequence
from itertools import accumulate

from playground.slides.geometry import Rectangle, trace_box
from playground.slides.prose import LINE_SPACING
from playground.slides.slide import Element, Shape, Text
from playground.text.styled_text import Line, plain_text

TableRow = Sequence[Sequence[Line]]
"""The lines of each cell."""

CellPlace = tuple[int, int]
"""A row and a column."""

INSET = 2
"""A cell's box is so much smaller on each side, which leaves gaps between the boxes."""


def measure_padding(size: int) -> int:
    """Return the space between a cell's text and its sides. That above and below is half of it."""
    return size // 2


def measure_row(row: TableRow, size: int) -> int:
    return max(1, *map(len, row)) * round(size * LINE_SPACING) + measure_padding(size)


def draw_table(
    rows: Sequence[TableRow],
    widths: Sequence[int],
    size: int,
    corner: tuple[int, int],
    *,
    changed: Collection[CellPlace],
    failed: Collection[CellPlace],
) -> Iterator[Element]:
    """Draw a heading and rows, each of which begins with its name, from the top left `corner`.

    The `changed` cells get a frame, and the `failed` ones the colour of an alarm.
    """
    x, y = corner
    lefts = [*accumulate(widths, initial=x)]
    for number, row in enumerate(rows):
        height = measure_row(row, size)
        for column, (left, lines) in enumerate(zip(lefts, row, strict=False)):
            box = trace_box(left + INSET, y + INSET, widths[column] - 2 * INSET, height - 2 * INSET)
            if column:  # a row's name has no box
                yield _draw_cell(box, lines, number == 0, (number, column) in failed)
            if (number, column) in changed:
                yield Shape("changed", box, "now")
            yield from _draw_lines(lines, size, left, y)
        y += height


def _draw_cell(box: Rectangle, lines: Sequence[Line], is_heading: bool, has_failed: bool) -> Shape:
    if not any(plain_text(cells).strip() for cells in lines):
        return Shape("cell", box, "faint", width=1.5)
    if has_failed:
        return Shape("cell", box, fill="alarm")
    return Shape("cell", box, fill="head" if is_heading else "card")


def _draw_lines(lines: Sequence[Line], size: int, left: int, top: int) -> Iterator[Text]:
    padding = measure_padding(size)
    for n, cells in enumerate(lines):
        if cells:
            baseline = top + padding // 2 + n * round(size * LINE_SPACING) + size
            yield Text(left + padding, baseline, size, cells)
