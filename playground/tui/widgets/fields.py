"""The variables of a node as lines of its pane: what has just changed is the last to be cut."""

from __future__ import annotations

from collections.abc import Sequence

from playground.text.styled_text import (
    Cell,
    Line,
    clip,
    clip_line,
    length,
    line,
    pad,
    plain,
    width,
    wrap_value,
)
from playground.views.view import VariableRow

LEGIBLE = 4
"""Columns by which a name is still known."""

EMPTY = ("-", "{}", "()", "0", '""', "false", "idle")
"""Values that say little."""

MARGIN = 3
"""Columns before a value that begins below its name."""


def field_lines(
    rows: Sequence[VariableRow],
    columns: int,
    room: int,
    up: bool,
    constants: Sequence[VariableRow] = (),
) -> list[Line]:
    """At most `room` lines: one for each variable at least, as far as they go.  What has changed is
    the first to get those that are left over."""
    shown = _most_important(rows, room, columns)
    names = _name_width((*shown, *constants), columns)
    spare = room - len(shown)
    lines: dict[str, list[Line]] = {}
    for row in sorted(shown, key=lambda r: r.was is None):
        lines[row.name] = _fitted(row, names, columns, 1 + spare, up)
        spare -= len(lines[row.name]) - 1
    body = [cells for row in shown for cells in lines[row.name]]
    for row in constants:
        body += _row(row, names, columns, up=False)[: max(room - len(body), 0)]
    return body


def fields_in_line(rows: Sequence[VariableRow], columns: int, up: bool) -> Line:
    """As many of the most important variables as fit, and how many others there are."""
    cells: list[str | Cell] = []
    for count in range(len(rows), 0, -1):
        cells = []
        for row in _most_important(rows, count, columns):
            tag = "now" if row.was is not None else "" if up else "dim"
            marks = [mark for mark in _marks(row) if mark[0] != " "]
            value = row.news or _brief(row.now)
            cells += [" ", *marks, (f"{row.name} ", tag or "dim"), (value, tag), " "]
        cells += [(f" {len(rows) - count} more", "dim")] * (count < len(rows))
        if length(line(*cells)) <= columns:
            break
    return line(*cells)


def telling(rows: Sequence[VariableRow], columns: int, room: int) -> Sequence[VariableRow]:
    """Empty variables, the last ones first, make room for what has just come to a collection."""
    news = sum(
        len(wrap_value(row.news, max(columns - MARGIN, LEGIBLE))) for row in rows if row.news
    )
    lacking = len(rows) + news - room
    if not news or lacking <= 0:
        return rows
    idle = [row for row in rows if row.was is None and row.now in EMPTY][-lacking:]
    return [row for row in rows if row not in idle]


def whole_fields(rows: Sequence[VariableRow], columns: int, up: bool) -> list[Line]:
    """All lines that there would be if there were room for them."""
    names = _name_width(rows, columns)
    return [cells for row in rows for cells in _row(row, names, columns, up)]


def _fitted(row: VariableRow, names: int, columns: int, most: int, up: bool) -> list[Line]:
    """At most so many lines of one variable; what is missing is told."""
    whole = _row(row, names, columns, up)
    kept = whole[:most]
    if len(kept) < len(whole):
        value = row.was is None or bool(row.news) or len(whole) - len(kept) > 1
        more = whole[len(kept)][1:] if value else ()
        at_blank = bool(more) and not plain(kept[-1]).endswith((",", " "))
        short = _short_name(row, columns, up) if value and len(kept) == 1 else None
        cells = line(*kept[-1], " " * at_blank, *more)
        kept[-1] = short or _cut_short(cells, columns, value)
    return kept


def _name_width(rows: Sequence[VariableRow], columns: int) -> int:
    """How many of so many columns the names get."""
    return min(max((width(r.name) for r in rows), default=0), max(columns // 2, 8))


def _most_important(rows: Sequence[VariableRow], room: int, columns: int) -> list[VariableRow]:
    """What has just changed, then what says something, and more than how often something was done,
    and can be read to its end; then what is on disk."""
    if len(rows) <= room:
        return list(rows)

    def rank(row: VariableRow) -> tuple[bool, ...]:
        idle, counts = row.now in EMPTY, row.now.isdigit()
        cut = width(row.name) + width(_brief(row.now)) > columns - 3
        return row.was is None, idle, counts and not idle, cut, not row.stable

    ranked = sorted(rows, key=rank)
    return [row for row in rows if row in ranked[: max(room, 0)]]


def _row(row: VariableRow, names: int, columns: int, up: bool) -> list[Line]:
    """ "■▸promised (1,p2) ← (1,p1)": on disk, just changed, its value, and the value before; of a
    long collection first what came to it."""
    changed = row.was is not None
    tag = "now" if changed else "" if up else "dim"
    now = _brief(row.now)
    room = columns - 3 - width(now)
    whole = width(row.name) <= room
    name = row.name if whole else _tail(row.name, names)
    if whole:
        names = min(max(names, width(name)), room)
    head = line(*_marks(row), (pad(name, names), tag if changed else "dim"), " ")
    if row.news:
        return _valued(head, [(row.news, tag), (now, "")], columns)
    lines = _valued(head, [(now, tag)], columns)
    if not changed:
        return lines
    before = _brief(row.was or "")
    was = line((f" ← {before}", "old"))
    if length(lines[-1]) + length(was) <= columns:
        return [*lines[:-1], lines[-1] + was]
    for arrow in (" ← ", "←"):
        cells = line(*head[:2], (f"{row.name} {now}", tag), (f"{arrow}{before}", "old"))
        if length(cells) <= columns:
            return [cells]
    return [*lines, line(" " * MARGIN, *clip_line(was, columns - MARGIN))]


def _valued(head: Line, values: Sequence[Cell], columns: int) -> list[Line]:
    """The values beside the name; or below it, if they take fewer lines there or stay whole."""
    margin = length(head)
    beside = _wrapped(values, max(columns - margin, 4))
    below = _wrapped(values, columns - MARGIN)
    if len(below) + 1 < len(beside) or len(below) == len(values) < len(beside):
        return [head, *(line(" " * MARGIN, part) for part in below)]
    return [head + line(beside[0]), *(line(" " * margin, part) for part in beside[1:])]


def _wrapped(values: Sequence[Cell], columns: int) -> list[Cell]:
    return [(part, tag) for value, tag in values for part in wrap_value(value, columns)]


def _short_name(row: VariableRow, columns: int, up: bool) -> Line | None:
    """The whole value in one line, as its name gives way; None if too little is left of that."""
    value = row.news or _brief(row.now)
    room = columns - 3 - width(value)
    if not LEGIBLE <= room < width(row.name):
        return None
    name = clip(_tail(row.name, room), room)
    tag = "now" if row.was is not None else "" if up else "dim"
    return (*_marks(row), (f"{name} ", tag if row.was is not None else "dim"), (value, tag))


def _marks(row: VariableRow) -> Line:
    """Is it on disk, and has it just changed?"""
    changed = "▸" if row.was is not None else " "
    return ("■" if row.stable else " ", "dim"), (changed, "now")


def _tail(name: str, columns: int) -> str:
    """The name of a field of an inner layer by its end, if it is too long: that says more."""
    if "." not in name or width(name) <= columns:
        return name
    return "…" + name[len(name) - columns + 1 :]


def _brief(value: str) -> str:
    """A map that holds nothing but "-" is shown as the set of its keys."""
    entries = value[1:-1].split(",")
    empty = value.startswith("{") and all(entry.endswith(":-") for entry in entries)
    return value.replace(":-", "") if empty else value


def _cut_short(cells: Line, columns: int, value: bool) -> Line:
    """The line with a mark at its end: there is more of the `value`; or, if there is room to say
    so, an old one."""
    for mark in ("…",) if value else (" ←…", "…"):
        if length(cells) + width(mark) <= columns:
            return (*cells, (mark, "dim"))
    return clip_line((*cells, ("… ", "")), columns) if value else cells
