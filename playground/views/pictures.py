"""Renders a protocol's pictures as lines of text, marking what changed since an earlier state."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from itertools import accumulate, zip_longest
from math import inf
from typing import Any

from playground.core import World
from playground.protocol.accidents.calls import supervise_display
from playground.protocol.containment import EndlessLoop, bounded, in_plain_words
from playground.protocol.pictures import DOWN, LEADS, Drawing, Network, Picture, Table, Timeline
from playground.protocol.pictures import Cell as Marked
from playground.session.session import Session
from playground.session.state import State
from playground.text.styled_text import Cell, Line, line, pad, plain_text, width, wrap
from playground.values import replace
from playground.views.marks import add_symbol, mark_of, tag_of, text_of

MIN_CELL_COLUMNS = 4
"""The minimum width of a table column."""

MIN_SLOT_COLUMNS = 24
"""The minimum width of a log slot, which must show the symbol at its end."""

MIN_SHARED_ROWS = 3
"""The fewest rows to which a picture shrinks to make room for another."""

NEW_MARKER = "▸"
"""The prefix of a changed cell, as in a node's pane. The cell's colour may already have a meaning.
"""

ENDING_COLUMNS = 11
"""The width of "… 380 more"."""


Drawings = Sequence[tuple[Drawing, Drawing]]
"""The current and the earlier drawing of each picture."""


def drawings(session: Session, before: State, state: State) -> Drawings:
    return [(draw_state(p, state), draw_state(p, before)) for p in session.protocol.pictures]


def draw_state(picture: Picture, state: State) -> Drawing:
    """Draw a picture of a state. If every violation is waived, a timeline marks no failure."""
    drawing = drawing_of(picture, state.world)
    if not isinstance(drawing, Timeline) or not state.broken or state.list_alarms():
        return drawing
    lanes = [
        (name, [replace(bar, mark="warn") if bar.mark == "bad" else bar for bar in bars])
        for name, bars in drawing.lanes
    ]
    note = text_of(drawing.note) if mark_of(drawing.note) == "bad" else drawing.note
    return Timeline(lanes, note)


def drawing_of(picture: Picture, world: World) -> Drawing:
    """Draw a protocol's picture of a world.

    Forged or edited data may make the picture's code fail. In that case, return an error note.
    """
    try:
        if world.tampered:
            return bounded(lambda: picture.draw(world))
        return supervise_display(picture.draw, world)
    except Exception as error:
        if not world.tampered:
            if isinstance(error, EndlessLoop):
                return Table((), (), Marked(f"{picture.name} cannot be drawn: {error}", "warn"))
            raise
        note = f"{picture.name} cannot be drawn after tampering: {in_plain_words(error)}"
        return Table((), (), Marked(note, "warn"))


def stack_pictures(pictures: Drawings, columns: int) -> list[Line]:
    """Draw the pictures one below the other."""
    return [row for now, then in pictures for row in ((), *draw_picture(now, then, columns))][1:]


def is_truncated(lines: Iterable[Line]) -> bool:
    """Return whether words or columns were omitted. A pending operation's ellipsis is ignored."""
    return any(re.search(r"\w…|… \d", plain_text(row)) for row in lines)


def split_wide_tables(pictures: Drawings, columns: int) -> Drawings:
    """Split each table that is too wide into several, so that every column is shown."""
    return [(part, then) for now, then in pictures for part in _split_table(now, columns)]


def _split_table(drawing: Drawing, columns: int) -> list[Drawing]:
    if not (isinstance(drawing, Table) and drawing.rows):
        return [drawing]
    table = [drawing.head, *drawing.rows]
    names, *slots = (max(width(text_of(c)) for c in each) + 2 for each in zip(*table, strict=True))
    starts = [1]
    used = names - 1
    for x, needed in enumerate(slots, 1):
        if used + needed > columns and x > 1:
            starts.append(x)
            used = names - 1
        used += needed
    parts: list[Drawing] = []
    for start, end in zip_longest(starts, starts[1:]):
        head, *rows = ([row[0], *row[start:end]] for row in table)
        parts.append(Table(head, rows, "" if end else drawing.note))
    return parts


def _is_numbered(head: Sequence[str]) -> bool:
    """Check whether column headings are numbered, as in "1", "2" or "view 1", "view 2"."""
    return len(head) > 1 and all(name.rpartition(" ")[2].isdecimal() for name in head[1:])


def fit_pictures(pictures: Drawings, columns: int, rows: int) -> tuple[list[Line], int]:
    """Stack the pictures within `rows`. Return the lines and the number of omitted rows.

    The last pictures are left out if the others would otherwise be too small to read.
    """
    parts = [draw_picture(now, then, columns) for now, then in pictures]
    omitted = 0
    while len(parts) > 1 and sum(min(len(p), MIN_SHARED_ROWS) + 1 for p in parts) > rows + 1:
        omitted += len(parts.pop())
    room = rows - len(parts) + 1
    for done, n in enumerate(sorted(range(len(parts)), key=lambda n: len(parts[n]))):
        share = max(room // (len(parts) - done), 0)
        if len(parts[n]) > share:
            parts[n], more = _fit_drawing(*pictures[n], columns, share)
            omitted += more
        room -= len(parts[n])
    return [row for part in parts if part for row in ((), *part)][1:], omitted


def _fit_drawing(now: Drawing, then: Drawing, columns: int, rows: int) -> tuple[list[Line], int]:
    """Fit a drawing into `rows`, and return its lines and the number of omitted ones.

    The note below the drawing is shown only if it is highlighted and fits in a third of the rows.
    """
    below = note_lines(now, columns) if mark_of(now.note) else []
    if 3 * len(below) > rows:
        below = []
    lines = draw_figure(now, then, columns, rows - len(below))
    kept = _abridge(lines, rows - len(below), headed=isinstance(now, Table))
    return [*kept, *below], len(lines) - len(kept)


def _abridge(lines: Sequence[Line], rows: int, headed: bool) -> list[Line]:
    """Keep the most important rows: the header, bad rows, new rows, then the last non-empty ones.

    The last rows come before the first because ballots and rounds grow at the end.
    """

    def weight(index: int) -> tuple[int, ...]:
        tags = [tag for text, tag in lines[index] if text.strip(" …")]
        wrong = "✗" in plain_text(lines[index]) or ("warn" in tags and not headed)
        new = "now" in tags or NEW_MARKER in plain_text(lines[index])
        return headed and index == 0, wrong, new, len(tags) > 1, index

    kept = sorted(range(len(lines)), key=weight, reverse=True)[:rows]
    return [lines[index] for index in sorted(kept)]


def draw_picture(now: Drawing, then: Drawing, columns: int) -> list[Line]:
    """Render a drawing with its note, marking differences from the earlier drawing."""
    return [*draw_figure(now, then, columns), *note_lines(now, columns)]


def note_lines(drawing: Drawing, columns: int) -> list[Line]:
    mark = mark_of(drawing.note)
    text = add_symbol(text_of(drawing.note), mark)
    return wrap(line((text, mark or "dim")), columns, indent=2) if text else []


def draw_figure(
    now: Drawing, then: Drawing, columns: int, rows: float = inf, large: bool = False
) -> list[Line]:
    """Render a drawing without its note. A graph shrinks to fit `rows`, and grows if `large`."""
    if isinstance(now, Table) and now.rows:
        return [*_draw_table(now, then if isinstance(then, Table) else Table((), ()), columns)]
    if isinstance(now, Timeline) and now.lanes:
        from playground.views.timeline import timeline_lines  # rarely needed at startup

        return [*timeline_lines(now, then if isinstance(then, Timeline) else Timeline(()), columns)]
    if isinstance(now, Network) and (now.nodes or now.arrows):
        from playground.views.network import network_lines  # likewise

        earlier = then if isinstance(then, Network) else Network({}, ())
        return network_lines(now, earlier, columns, rows, large)
    return [line(("nothing so far", "dim"))]


# ---- tables


def list_cells(now: Table, then: Table) -> list[list[Cell]]:
    """Return the heading and the rows of a table, with its changes marked."""
    known = {_row_name(row): dict(zip(then.head, row, strict=False)) for row in then.rows}
    grid = [[(f" {name}" if x else name, "dim") for x, name in enumerate(now.head)]]
    return grid + [_draw_row(now.head, row, known.get(_row_name(row), {})) for row in now.rows]


def _draw_table(now: Table, then: Table, columns: int) -> Iterator[Line]:
    grid = list_cells(now, then)
    table = [*zip(*grid, strict=True)]
    extras = [now.head.index(name) for name in now.extras if name in now.head[1:]]
    widths, left_out = _fit_columns(table, columns, extras)
    for y, row in enumerate(grid):
        cells = [(f"{pad(row[x][0], w)} ", row[x][1]) for x, w in widths.items()]
        if left_out and not y:
            cells[-1] = f"{cells[-1][0].rstrip()}  … {left_out} more", "dim"
        yield line(*cells)


def _row_name(row: Sequence[Any]) -> str:
    """Return a row's name without its leader or crash marker, so that it identifies the row."""
    return text_of(row[0]).removesuffix(LEADS).removesuffix(DOWN)


def _draw_row(head: Sequence[str], row: Sequence[Any], old: dict[str, Any]) -> list[Cell]:
    cells: list[Cell] = []
    for name, cell in zip(head, row, strict=True):
        text = text_of(cell)
        new = name not in old or old[name] != cell
        sign = NEW_MARKER if new and text else " "
        cells.append((sign + text if cells else text, tag_of(cell, new)))
    return cells


def _fit_columns(
    table: Sequence[Sequence[Cell]], columns: int, extras: Iterable[int]
) -> tuple[dict[int, int], int]:
    """Return the width of each visible column and the number of omitted ones.

    Extra columns are dropped first, then the widest shrink. The names and the last column, usually
    the result, always stay. A log instead shows fewer slots, preferring bad, new and last ones.
    """
    widths = {x: max(width(text) for text, _ in column) for x, column in enumerate(table)}
    for x in extras:
        if _total_width(widths.values()) > columns:
            widths.pop(x, None)
    order = [*widths]
    result = order[-1]
    numbered = _is_numbered([column[0][0] for column in table])
    least = MIN_SLOT_COLUMNS if numbered else MIN_CELL_COLUMNS
    if _total_width(min(w, least) for w in widths.values()) > columns:
        if numbered:
            order.sort(key=lambda x: (x == 0, *_column_priority(table[x]), x), reverse=True)
        else:
            order.sort(key=lambda x: x not in (0, result))
        # The count of omitted columns begins in the padding of the last heading.
        padding = min((widths[x] - width(table[x][0][0]) for x in order[1:]), default=0)
        ending = max(ENDING_COLUMNS - padding, 0) if numbered else ENDING_COLUMNS
        ends = accumulate(widths[x] + 1 for x in order)
        count = max(min(2, len(order)), sum(end <= columns - ending for end in ends))
        columns -= ending if count < len(order) else 0
        widths = {x: widths[x] for x in sorted(order[:count])}
    while _total_width(widths.values()) > columns and max(widths.values()) > MIN_CELL_COLUMNS:
        wide = (x for x in widths if widths[x] > MIN_CELL_COLUMNS)
        widths[max(wide, key=lambda x: widths[x] / (2 if x in (0, result) else 1))] -= 1
    return widths, len(order) - len(widths)


def _total_width(widths: Iterable[int]) -> int:
    return sum(w + 1 for w in widths)


def _column_priority(column: Sequence[Cell]) -> tuple[bool, ...]:
    tags = {tag for _, tag in column}
    return "bad" in tags, NEW_MARKER in plain_text(column), "warn" in tags
