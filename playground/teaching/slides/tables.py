"""Draws a table in proportional text."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from itertools import accumulate

from playground.teaching.slides.geometry import trace_box
from playground.teaching.slides.prose import LINE_SPACING
from playground.teaching.slides.slide import Element, Shape, Text
from playground.text.styled_text import Line, plain_text

TableRow = Sequence[Sequence[Line]]
"""The lines of each cell."""


def measure_padding(size: int) -> int:
    """Return the space between a cell's text and its sides. That above and below is half of it."""
    return size // 2


def measure_row(row: TableRow, size: int) -> int:
    return max(1, *map(len, row)) * round(size * LINE_SPACING) + measure_padding(size)


def draw_table(
    rows: Sequence[TableRow],
    widths: Sequence[int],
    size: int,
    x: int,
    y: int,
    changed: Collection[tuple[int, int]] = (),
) -> Iterator[Element]:
    """Draw a heading and rows, each of which begins with its name.

    The cells in `changed`, given by row and column, get a frame.
    """
    padding = measure_padding(size)
    lefts = [*accumulate(widths, initial=x)]
    for number, row in enumerate(rows):
        height = measure_row(row, size)
        for column, (left, lines) in enumerate(zip(lefts, row, strict=False)):
            box = trace_box(left + 2, y + 2, widths[column] - 4, height - 4)
            if column and not any(plain_text(cells).strip() for cells in lines):
                yield Shape("cell", box, "faint", width=1.5)
            elif column:
                bad = any(tag == "bad" for _, tag in lines[0][:1])
                yield Shape("cell", box, fill="alarm" if bad else "card" if number else "head")
            if (number, column) in changed:
                yield Shape("changed", box, "now")
            for n, cells in enumerate(lines):
                baseline = y + padding // 2 + n * round(size * LINE_SPACING) + size
                yield from [Text(left + padding, baseline, size, cells)] if cells else []
        y += height
