"""Draws a picture that is a table.

Most empty rows and columns are left out. If the table is still too large at the smallest size, it
keeps its most important columns, and then its most important rows. Both are chosen by `_select`,
which gets the columns as the rows of the transposed table. The headings, the rows' names and one
further row and column always stay, even if they do not fit.
"""

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from itertools import groupby
from typing import NamedTuple

from playground.protocol.pictures import Table
from playground.slides.pictures.values import ELLIPSIS, paint_value
from playground.slides.prose import abridge, measure
from playground.slides.slide import MIN_SIZE, TEXT_WIDTH, WIDTH, Figure
from playground.slides.tables import (
    CellPlace,
    TableRow,
    draw_table,
    measure_padding,
    measure_row,
)
from playground.text.english import format_count
from playground.text.styled_text import Line, line, make_visible, plain_text
from playground.views.hues import Hues
from playground.views.marks import mark_of, text_of
from playground.views.tables import name_row

SIZES = (60, 54, 46, 40, 36, 32, MIN_SIZE)

MAX_CELL_WIDTHS = (TEXT_WIDTH * 2 // 3, 600, 400)
"""The widths at which cells wrap. The next is tried only if a table is too wide."""

MAX_CELL_ROWS = 3


class TableCell(NamedTuple):
    """A cell of the table: its styled text, whether the step changed it, and its "bad" mark."""

    cells: Line
    is_new: bool = False
    is_bad: bool = False


Entries = list[list[TableCell]]
"""The heading and the rows of a table."""

GAP = TableCell(ELLIPSIS)


class TableLayout(NamedTuple):
    rows: list[TableRow]
    widths: list[int]
    size: int

    @property
    def height(self) -> int:
        return sum(measure_row(row, self.size) for row in self.rows)


def draw_table_picture(
    now: Table, then: Table, hues: Hues, pids: Collection[str], top: int, bottom: int
) -> Figure:
    """Draw a table, with a frame around each cell that differs from the earlier table."""
    whole = _drop_empty(_read_entries(now, then, hues), now, pids)
    entries, columns_left_out = _fit_columns(whole, now.extras)
    entries, rows_left_out = _fit_rows(entries, bottom - top)
    layout = _choose_layout(entries, bottom - top)
    x = (WIDTH - sum(layout.widths)) // 2
    y = top + (bottom - top - layout.height) * 2 // 5  # a little above the middle
    body = _index_body(entries)
    failed = {place for place, entry in body.items() if entry.is_bad}
    elements = draw_table(
        layout.rows, layout.widths, layout.size, (x, y), changed=_list_changed(body), failed=failed
    )
    counts = {"column": columns_left_out, "row": rows_left_out}
    remarks = [f"without {format_count(n, noun)}" for noun, n in counts.items() if n]
    return Figure([*elements], remarks)


def _read_entries(now: Table, then: Table, hues: Hues) -> Entries:
    earlier = {name_row(row): dict(zip(then.head, row, strict=False)) for row in then.rows}
    entries = [[TableCell(line((make_visible(name), "dim"))) for name in now.head]]
    for row in now.rows:
        old = earlier.get(name_row(row), {})
        name = tuple((text, tag or "title") for text, tag in paint_value(row[0], hues))
        entries.append([TableCell(name)])
        for heading, value in zip(now.head[1:], row[1:], strict=True):
            is_new = text_of(old.get(heading, "")) != text_of(value)
            entries[-1].append(TableCell(paint_value(value, hues), is_new, mark_of(value) == "bad"))
    return entries


def _drop_empty(entries: Entries, table: Table, pids: Collection[str]) -> Entries:
    """Leave out empty rows and columns, unless their emptiness is the news.

    It is for a node, as in a replica without entries, for a hole between numbered slots, and where
    the step has just emptied a cell.
    """
    heading, *body = entries
    if not any(entry.cells for row in body for entry in row[1:]):
        return entries
    named_rows = zip(map(name_row, table.rows), body, strict=True)
    rows = [row for name, row in named_rows if _is_needed(name, row[1:], pids)]
    columns = _list_needed_columns(table.head, body, pids)
    return [[row[x] for x in columns] for row in (heading, *rows)]


def _list_needed_columns(head: Sequence[str], body: Entries, pids: Collection[str]) -> list[int]:
    columns = _transpose(body)
    needed = [x for x, name in enumerate(head) if _is_needed(name, columns[x], pids)]
    earlier_slots = [x for x, name in enumerate(head) if name.isdecimal() and x < needed[-1]]
    return sorted({0, *needed, *earlier_slots})


def _is_needed(name: str, entries: Iterable[TableCell], pids: Collection[str]) -> bool:
    is_of_node = name.rpartition(" ")[2] in pids  # its last word is a node's name
    return is_of_node or any(entry.cells or entry.is_new for entry in entries)


def _fit_columns(entries: Entries, extras: Sequence[str]) -> tuple[Entries, int]:
    """Keep the most important columns that fit. Also return the number of the others."""

    def fits(columns: Entries) -> bool:
        narrowest = _lay_out(_transpose(columns), MIN_SIZE, MAX_CELL_WIDTHS[-1])
        return sum(narrowest.widths) <= TEXT_WIDTH

    columns = _transpose(entries)
    optional = [x for x, (head, *_) in enumerate(columns) if plain_text(head.cells) in extras]
    kept, left_out = _select(columns, fits, optional)
    return _transpose(kept), left_out


def _fit_rows(entries: Entries, height: int) -> tuple[Entries, int]:
    return _select(entries, lambda rows: _wrap_to_fit(rows, MIN_SIZE).height <= height)


def _select(
    lines: Entries, fits: Callable[[Entries], bool], optional: Collection[int] = ()
) -> tuple[Entries, int]:
    """Keep the first row or column, and of the others the new, the bad and the last, in that order.

    Ballots and logs grow at their end, and a result is usually the last column. Those whose indexes
    are `optional` come after all others. Also return how many are left out.
    """

    def rank(index: int) -> tuple[bool, bool, bool, int]:
        is_new = any(entry.is_new for entry in lines[index])
        is_bad = any(entry.is_bad for entry in lines[index])
        return index not in optional, is_new, is_bad, index

    if fits(lines):
        return lines, 0
    kept = {0}
    for index in sorted(range(1, len(lines)), key=rank, reverse=True):
        if len(kept) > 1 and not fits(_mark_gaps(lines, kept | {index})):
            break
        kept.add(index)
    return _mark_gaps(lines, kept), len(lines) - len(kept)


def _mark_gaps(lines: Entries, kept: Collection[int]) -> Entries:
    """Replace each run of the other rows or columns by one of ellipses."""
    shown: Entries = []
    for is_kept, run in groupby(range(len(lines)), kept.__contains__):
        shown += [lines[index] for index in run] if is_kept else [[GAP] * len(lines[0])]
    return shown


def _transpose(entries: Entries) -> Entries:
    return [[*column] for column in zip(*entries, strict=True)]


def _choose_layout(entries: Entries, height: int) -> TableLayout:
    """Return the largest layout that fits without wrapping a cell, or else the smallest.

    The larger ones must also leave a margin as high as their font size.
    """
    for size in SIZES[:-1]:
        layout = _lay_out(entries, size, TEXT_WIDTH)
        is_unwrapped = all(len(cell) < 2 for row in layout.rows for cell in row)
        if is_unwrapped and sum(layout.widths) <= TEXT_WIDTH and layout.height + size <= height:
            return layout
    return _wrap_to_fit(entries, MIN_SIZE)


def _wrap_to_fit(entries: Entries, size: int) -> TableLayout:
    """Wrap cells at ever smaller widths until the table is narrow enough, or none is left."""
    for max_width in MAX_CELL_WIDTHS:
        layout = _lay_out(entries, size, max_width)
        if sum(layout.widths) <= TEXT_WIDTH:
            break
    return layout


def _lay_out(entries: Entries, size: int, max_width: int) -> TableLayout:
    rows: list[TableRow] = [
        [_wrap_cell(entry.cells, size, max_width) for entry in row] for row in entries
    ]
    widths = []
    for column in zip(*rows, strict=True):
        widest = max(measure(cells, size) for cell in column for cells in cell)
        widths.append(max(round(widest), size) + 2 * measure_padding(size))
    return TableLayout(rows, widths, size)


def _wrap_cell(cells: Line, size: int, max_width: int) -> list[Line]:
    if measure(cells, size) <= max_width:
        return [cells]
    return [row.cells for row in abridge(cells, size, MAX_CELL_ROWS, max_width)]


def _index_body(entries: Entries) -> dict[CellPlace, TableCell]:
    """Return the entries other than the headings and the rows' names."""
    return {
        (y, x): entry for y, row in enumerate(entries[1:], 1) for x, entry in enumerate(row[1:], 1)
    }


def _list_changed(body: Mapping[CellPlace, TableCell]) -> set[CellPlace]:
    """Return the cells to frame. If everything is new, frames would single out nothing."""
    if all(entry.is_new for entry in body.values() if entry.cells and entry is not GAP):
        return set()
    return {place for place, entry in body.items() if entry.is_new}
