"""Draws a `Table` in character cells, with its changes marked.

Every row is one line, so a table that is too wide must lose something. In this order, it drops the
columns that its protocol calls extras, drops other columns if not even their least widths fit, and
narrows the widest. The heading then counts the columns that the second step has left out.

The first column names the rows, and always stays. In most tables the last is the result, and stays
too. A table whose headings are numbered, such as a log, keeps its most notable slots instead.

Columns are the table's. Widths are in characters, and `room` is the width available.
"""

from collections.abc import Collection, Iterable, Iterator, Sequence
from itertools import accumulate, chain, repeat, zip_longest
from typing import Any, NamedTuple

from playground.protocol.pictures import DOWN, LEADS, Table
from playground.text.styled_text import line, pad, width
from playground.values import replace
from playground.views.marks import CROSS, NEW_MARKER, FigureRow, tag_of, text_of

GAP_WIDTH = 1
MARKER_WIDTH = 1
"""The space after each column, and the place for the marker of a change in all but the first."""

MIN_CELL_WIDTH = 4
"""The minimum width of a table column."""

MIN_SLOT_WIDTH = 24
"""The minimum width of a log slot, which must show the symbol at its end."""

COUNT_WIDTH = 11
"""The width of the count of omitted columns, such as "… 380 more", with the space before it."""


class _TableCell(NamedTuple):
    """A cell as it is drawn. If it `is_marked`, its text begins with the marker of a change."""

    text: str
    tag: str
    is_marked: bool = False


_Column = Sequence[_TableCell]
"""A heading, and the cells below it."""

_Widths = dict[int, int]
"""The width of each visible column by its index, from left to right."""


def measure_columns(tables: Iterable[Table]) -> list[int]:
    """Return the greatest width of each column in any of these tables, from left to right."""
    rows = (row for table in tables for row in (table.head, *table.rows))
    columns = zip_longest(*rows, fillvalue="")
    return [max(width(text_of(cell)) for cell in column) for column in columns]


def widen_columns(table: Table, widths: Sequence[int]) -> Table:
    """Pad the headings, so that the first columns have at least these widths."""
    pairs = zip(table.head, chain(widths, repeat(0)), strict=False)
    return replace(table, head=[pad(name, max(least, width(name))) for name, least in pairs])


def split_table(table: Table, room: int) -> list[Table]:
    """Split a table into parts that fit. Each repeats the first column; the last has the note.

    A part has at least one further column, even if that is too wide.
    """
    grid = [table.head, *table.rows]
    text_widths = [max(width(text_of(c)) for c in column) for column in zip(*grid, strict=True)]
    names_width, *other_widths = text_widths
    starts = [1]  # the first column of each part, after the names
    used = names_width + GAP_WIDTH
    for x, text_width in enumerate(other_widths, 1):
        needed = MARKER_WIDTH + text_width + GAP_WIDTH
        if used + needed > room and x > 1:
            starts.append(x)
            used = names_width + GAP_WIDTH
        used += needed
    parts = []
    for start, end in zip_longest(starts, starts[1:]):
        head, *rows = ([row[0], *row[start:end]] for row in grid)
        parts.append(Table(head, rows, "" if end else table.note))
    return parts


def table_lines(now: Table, then: Table, room: int) -> Iterator[FigureRow]:
    """Yield the heading and the rows of a table, with its changes since `then` marked."""
    grid = _list_cells(now, then)
    extras = [now.head.index(name) for name in now.extras if name in now.head[1:]]
    widths, omitted = _fit_columns([*zip(*grid, strict=True)], room, extras)
    for y, row in enumerate(grid):
        cells = [(f"{pad(row[x].text, size)} ", row[x].tag) for x, size in widths.items()]
        if omitted and y == 0:
            last_heading, _ = cells[-1]
            cells[-1] = f"{last_heading.rstrip()}  … {omitted} more", "label"
        shown = [row[x] for x in widths]
        name, *values = shown
        yield FigureRow(
            line(*cells),
            # The mark "bad" would not do, because refusals have it too. Only the cross that a
            # protocol writes into a cell says that a property is violated.
            is_bad=any(CROSS in text for text, _ in cells),
            is_new=any(cell.is_marked or cell.tag == "now" for cell in shown),
            has_content=sum(1 for cell in shown if cell.text.strip()) > 1,
            is_cut=omitted > 0 or any(width(row[x].text) > size for x, size in widths.items()),
            name=name.text,
            content=(*name.text.split()[1:], *(cell.text[MARKER_WIDTH:] for cell in values)),
        )


def _list_cells(now: Table, then: Table) -> list[list[_TableCell]]:
    earlier = {name_row(row): dict(zip(then.head, row, strict=False)) for row in then.rows}
    head = [_TableCell(f" {name}" if x else name, "label") for x, name in enumerate(now.head)]
    return [head, *(_draw_row(now.head, row, earlier.get(name_row(row), {})) for row in now.rows)]


def name_row(row: Sequence[Any]) -> str:
    """Return a row's name without the suffix that a picture gives a leader or a crashed node."""
    return text_of(row[0]).removesuffix(LEADS).removesuffix(DOWN)


def _draw_row(head: Sequence[str], row: Sequence[Any], old: dict[str, Any]) -> list[_TableCell]:
    cells = []
    for x, (name, cell) in enumerate(zip(head, row, strict=True)):
        text = text_of(cell)
        heading = name.rstrip()  # without the padding of `widen_columns`
        is_new = heading not in old or old[heading] != cell
        tag = tag_of(cell, is_new)
        if x == 0:
            cells.append(_TableCell(text, tag))
        elif is_new and text:
            cells.append(_TableCell(NEW_MARKER + text, tag, is_marked=True))
        else:
            cells.append(_TableCell(f" {text}", tag))
    return cells


def _fit_columns(table: Sequence[_Column], room: int, extras: Iterable[int]) -> tuple[_Widths, int]:
    """Return the widths of the visible columns, and the number of omitted ones besides extras."""
    widths = {x: max(width(cell.text) for cell in column) for x, column in enumerate(table)}
    for x in extras:
        if _add_up(widths.values()) > room:
            widths.pop(x, None)
    count_without_extras = len(widths)
    essential = 0, max(widths)  # the names and the result
    least = MIN_SLOT_WIDTH if _is_numbered(table) else MIN_CELL_WIDTH
    if _add_up(min(size, least) for size in widths.values()) > room:
        widths, room = _drop_columns(table, widths, room, essential)
    _narrow_columns(widths, room, essential)
    return widths, count_without_extras - len(widths)


def _drop_columns(
    table: Sequence[_Column], widths: _Widths, room: int, essential: Collection[int]
) -> tuple[_Widths, int]:
    """Keep the most important columns that fit whole, but at least two.

    Also return the room that is left for them beside the count of the others.
    """
    if _is_numbered(table):
        ranked = sorted(widths, key=lambda x: _rank_slot(table[x], x), reverse=True)
        # A heading such as "7" is much shorter than its slot, and the count begins right after it.
        # Any slot may turn out to be the last, so only the least such padding is certain.
        padding = min((widths[x] - width(table[x][0].text) for x in ranked[1:]), default=0)
        for_count = max(COUNT_WIDTH - padding, 0)
    else:
        ranked = sorted(widths, key=lambda x: x not in essential)  # those first, then in order
        for_count = COUNT_WIDTH
    totals = accumulate(widths[x] + GAP_WIDTH for x in ranked)  # of the best one, two, three, ...
    fitting = sum(1 for total in totals if total <= room - for_count)
    kept = sorted(ranked[: max(fitting, 2)])
    room_left = room - for_count if len(kept) < len(ranked) else room
    return {x: widths[x] for x in kept}, room_left


def _rank_slot(column: _Column, x: int) -> tuple[int, ...]:
    """Rank the names highest, then slots that are bad, changed or suspicious, then later ones."""
    tags = {cell.tag for cell in column}
    has_changed = any(cell.is_marked for cell in column)
    return x == 0, "bad" in tags, has_changed, "warn" in tags, x


def _narrow_columns(widths: _Widths, room: int, essential: Collection[int]) -> None:
    """Narrow the widest column until all fit, or none is wider than `MIN_CELL_WIDTH`.

    An essential column counts as half its width, so it may stay twice as wide as the others.
    """
    while _add_up(widths.values()) > room and max(widths.values()) > MIN_CELL_WIDTH:
        shrinkable = (x for x in widths if widths[x] > MIN_CELL_WIDTH)
        widest = max(shrinkable, key=lambda x: widths[x] / (2 if x in essential else 1))
        widths[widest] -= 1


def _is_numbered(table: Sequence[_Column]) -> bool:
    """Check whether the headings are numbered, as in "1", "2" or "view 1", "view 2"."""
    headings = [column[0].text for column in table[1:]]
    return bool(headings) and all(name.rpartition(" ")[2].isdecimal() for name in headings)


def _add_up(widths: Iterable[int]) -> int:
    """Return the width of these columns, each with the gap after it."""
    return sum(size + GAP_WIDTH for size in widths)
