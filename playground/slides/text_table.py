"""Lays out the table of a page of text. Its cells wrap, and a rule follows each row."""

from collections.abc import Iterator, Sequence
from math import ceil

from playground.slides.geometry import trace_box, trace_line
from playground.slides.prose import (
    TextRow,
    measure,
    measure_height,
    measure_longest_word,
    place_rows,
    wrap_paragraphs,
)
from playground.slides.slide import Element, Shape
from playground.text.blocks import Alignment, Table
from playground.text.columns import share_width
from playground.text.styled_text import Line

CELL_PADDING_X = 20
CELL_PADDING_Y = 10

MAX_UNBROKEN_WORD = 12
"""In units of the font size. A longer word, such as an address, may break within its cell."""

_SPACE_BEFORE: dict[Alignment, float] = {"left": 0, "center": 0.5, "right": 1}


def fit_columns(table: Table, size: int, room: int) -> Table | None:
    """Return the table with the widths of its columns, or None if their words need more room."""
    least = []
    wanted = []
    for column in zip(*table.rows, strict=True):
        longest_word = max(measure_longest_word(cell, size) for cell in column)
        longest_cell = max(measure(cell, size) for cell in column)
        least.append(_add_padding(min(longest_word, MAX_UNBROKEN_WORD * size)))
        wanted.append(_add_padding(longest_cell))
    widths = share_width(least, wanted, room)
    return table._replace(widths=widths) if widths else None


def _add_padding(width: float) -> int:
    return ceil(width) + 1 + 2 * CELL_PADDING_X  # one pixel for errors of rounding


def measure_rows(table: Table, size: int) -> list[int]:
    """Return the height of each row."""
    return [_measure_row(_wrap_cells(row, table, size)) for row in table.rows]


def _wrap_cells(row: Sequence[Line], table: Table, size: int) -> list[list[TextRow]]:
    return [
        wrap_paragraphs([cell], size, width - 2 * CELL_PADDING_X)
        for cell, width in zip(row, table.widths, strict=True)
    ]


def _measure_row(cells: Sequence[Sequence[TextRow]]) -> int:
    return max(map(measure_height, cells)) + 2 * CELL_PADDING_Y


def split_table(table: Table, size: int, first_room: int, room: int) -> list[Table]:
    """Return parts that each begin with the heading. The first is at most `first_room` pixels
    high, unless no row fits there, and the others at most `room`.
    """
    heading, *body = table.rows
    heading_height, *heights = measure_rows(table, size)
    parts = [[heading]]
    free = first_room - heading_height
    for row, height in zip(body, heights, strict=True):
        if height > free:
            free = room - heading_height
            if len(parts[-1]) > 1:
                parts.append([heading])
        parts[-1].append(row)
        free -= height
    return [table._replace(rows=rows) for rows in parts]


def draw_table(table: Table, size: int, left: int, top: int) -> Iterator[Element]:
    width = sum(table.widths)
    for number, row in enumerate(table.rows):
        cells = _wrap_cells(row, table, size)
        height = _measure_row(cells)
        if number == 0:
            yield Shape("table-heading", trace_box(left, top, width, height, 0), fill="head")
        yield from _draw_cells(cells, table, left, top)
        top += height
        yield Shape("table-rule", trace_line((left, top), (left + width, top)), "faint", width=2)


def _draw_cells(
    cells: Sequence[list[TextRow]], table: Table, left: int, top: int
) -> Iterator[Element]:
    for rows, width, alignment in zip(cells, table.widths, table.alignments, strict=True):
        for text in place_rows(rows, left + CELL_PADDING_X, top + CELL_PADDING_Y):
            spare = width - 2 * CELL_PADDING_X - measure(text.cells, text.size)
            if text.cells:
                yield text._replace(x=text.x + round(spare * _SPACE_BEFORE[alignment]))
        left += width
