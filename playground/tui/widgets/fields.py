"""Formats a node's fields as the lines of its pane."""

from __future__ import annotations

from collections.abc import Sequence
from textwrap import wrap

from playground.text.elision import elide, fit_listing
from playground.text.styled_text import Line, line, line_width, make_visible, pad, width, wrap_value
from playground.views.node_rows import VariableRow

MARGIN = 3
"""Columns for a row's two marks and the space after its name; also the indent of a second line."""

MIN_VALUE_COLUMNS = 6
"""Columns that a long name must leave to its value."""


def headline_lines(rows: Sequence[VariableRow], columns: int, height: int, up: bool) -> list[Line]:
    """Return the first rows, one line each. Spare lines go to values that do not fit."""
    shown = rows[: max(height, 0)]
    names = [_shorten_name(row, columns) for row in shown]
    aligned = min(max(map(width, names), default=0), columns // 2)
    spare = height - len(shown)
    lines: list[Line] = []
    for row, name in zip(shown, names, strict=True):
        value = _fit_value(row, columns - MARGIN - width(name))
        if spare and not _is_sufficient(row, value):
            below = _value_lines(row, columns - MARGIN, spare)
            if below != [value]:
                lines.append(_row_head(row, name))
                lines += [line(" " * MARGIN, (part, _value_tag(row, up))) for part in below]
                spare -= len(below)
                continue
        padded = pad(name, max(min(aligned, columns - MARGIN - width(value)), width(name)))
        cells = line(*_row_head(row, padded), (value, _value_tag(row, up)))
        with_old = cells + _old_value(row)
        lines.append(with_old if value == row.now and line_width(with_old) <= columns else cells)
    return lines


def headlines_in_line(rows: Sequence[VariableRow], columns: int, up: bool) -> Line:
    """Return as many of the first rows as fit on one line, and a count of the others."""
    cells: Line = ()
    for index, row in enumerate(rows):
        later = len(rows) - index - 1
        head = line(" ", *(cell for cell in _row_head(row, row.name)[:-1] if cell[0] != " "), " ")
        room = columns - line_width(cells + head) - 1 - (len(f" {later} more") if later else 0)
        if room < min(width(row.now), 2 * MIN_VALUE_COLUMNS):
            more = line(*cells, (f" {later + 1} more", "dim"))
            return more if line_width(more) <= columns else cells
        share = min(room, max(columns // len(rows), 3 * MIN_VALUE_COLUMNS)) if row.listing else room
        cells += line(*head, (_fit_value(row, share), _value_tag(row, up)), " ")
    return cells


def full_lines(rows: Sequence[VariableRow], columns: int, up: bool) -> list[list[Line]]:
    """Return each row's full value, wrapped over as many lines as it needs."""
    aligned = min(max((width(row.name) for row in rows), default=0), columns // 2)
    found = []
    for row in rows:
        head = _row_head(row, row.name.ljust(aligned))
        first, *rest = wrap_value(row.now, max(columns - line_width(head), MIN_VALUE_COLUMNS))
        lines = [line(*head, (first, _value_tag(row, up)))]
        lines += [line(" " * line_width(head), (part, _value_tag(row, up))) for part in rest]
        if line_width(lines[-1] + _old_value(row)) <= columns:
            lines[-1] += _old_value(row)
        found.append(lines)
    return found


def _is_sufficient(row: VariableRow, value: str) -> bool:
    """Whether the text shows the whole value or, of a log, at least its newest entry."""
    if row.listing is None or not row.listing.items:
        return value == row.now
    if row.listing.keep_end:
        return value.endswith(make_visible(row.listing.items[-1]) + row.listing.brackets[1:])
    return width(value) >= width(row.now)


def _value_lines(row: VariableRow, columns: int, height: int) -> list[str]:
    """Return the whole value wrapped at spaces if that fits, or else one shortened line."""
    lines = wrap(row.now, max(columns, 1), break_long_words=False, break_on_hyphens=False)
    fits = len(lines) <= height and all(width(part) <= columns for part in lines)
    return lines if fits else [_fit_value(row, columns)]


def _shorten_name(row: VariableRow, columns: int) -> str:
    """Shorten a variable's name to leave space for its value: drop layer prefixes, then words."""
    name, room = row.name, columns - MARGIN
    while "." in name and width(name) + width(row.now) > room:
        name = name.partition(".")[2]
    while "_" in name.strip("_…") and width(name) + min(width(row.now), MIN_VALUE_COLUMNS) > room:
        name = name.rstrip("_…").rpartition("_")[0] + "_…"
    return name


def _fit_value(row: VariableRow, columns: int) -> str:
    return fit_listing(row.listing, columns) if row.listing else elide(row.now, columns)


def _row_head(row: VariableRow, name: str) -> Line:
    """Return the disk mark, the change mark and the name."""
    changed = row.was is not None
    marks = ("■" if row.stable else " ", "dim"), ("▸" if changed else " ", "now")
    return line(*marks, (name, "now" if changed else "dim"), " ")


def _old_value(row: VariableRow) -> Line:
    if row.news:
        return line((f" {row.news}", "old"))
    return () if row.was in (None, row.now) else line((f" ← {row.was}", "old"))


def _value_tag(row: VariableRow, up: bool) -> str:
    return "now" if row.was is not None else "" if up else "dim"
