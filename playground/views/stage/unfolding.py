"""Spreads a collection over the spare rows of a card: records as a table, other entries wrapped."""

from __future__ import annotations

from collections.abc import Sequence

from playground.protocol.labels import SEPARATOR, Listing
from playground.text.elision import elide, elide_line
from playground.text.styled_text import Line, line, make_visible, pad, width
from playground.views.node_rows import VariableRow

INDENT, GAP = " ", "  "


def is_folded(row: VariableRow, columns: int) -> bool:
    """Return whether one row of `columns` would hide part of a collection or a record."""
    if not _list_entries(row).total:
        return False
    whole = row.listing.shortened(row.listing.total) if row.listing else row.now
    return bool(row.table) or width(f"{row.name} {whole}") >= columns


def _list_entries(row: VariableRow) -> Listing:
    """Return a collection's entries, or a record's fields after the first, which stays in place."""
    parts = tuple(row.now.split(SEPARATOR)[1:])
    return row.listing or Listing(parts, len(parts), separator=SEPARATOR)


def unfold_field(row: VariableRow, columns: int, rows: int) -> list[Line]:
    """Return at most `rows` lines to put below a field's name, or [] if they would show no more."""
    if not is_folded(row, columns):
        return []
    listing, columns = _list_entries(row), columns - len(INDENT)
    if row.table:
        head, *body = _align(row.table, columns)
        heads, counts = [line(INDENT, (head, "dim"))], [1] * len(body)
    else:
        groups = _wrap_entries(listing.items, listing.separator, columns)
        heads, counts = [], [len(group) for group in groups]
        body = [elide(make_visible(listing.separator.join(each)), columns) for each in groups]
    fit = rows - len(heads)
    fit -= fit < len(body) or sum(counts) < listing.total
    if fit < min(len(body), 1 if row.table else 2):
        return []
    keep_end = bool(row.table) or listing.keep_end
    kept = slice(-fit, None) if keep_end else slice(fit)
    lines = [elide_line(line(INDENT, text), columns + len(INDENT)) for text in body[kept]]
    hidden = listing.total - sum(counts[kept])
    more = [line(INDENT, (f"+{hidden}", "dim"))] if hidden else []
    return [*heads, *more, *lines] if keep_end else [*lines, *more]


def _align(table: Sequence[Sequence[str]], columns: int) -> list[str]:
    """Align a table's columns. If it is too wide, narrow the gaps and then drop the last ones."""
    widths = [max(map(width, column)) for column in zip(*table, strict=True)]
    gap = GAP if sum(widths) + len(GAP) * (len(widths) - 1) <= columns else " "
    count, more = len(widths), list[str]()
    while count > 1 and sum(widths[:count]) + count - 1 + 2 * len(more) > columns:
        count, more = count - 1, ["…"]
    rows = ([*map(pad, row[:count], widths), *more] for row in table)
    return [elide(gap.join(row).rstrip(), columns) for row in rows]


def _wrap_entries(items: Sequence[str], separator: str, columns: int) -> list[list[str]]:
    groups: list[list[str]] = [[]]
    for item in items:
        if groups[-1] and width(separator.join([*groups[-1], item])) > columns:
            groups.append([])
        groups[-1].append(item)
    return groups
