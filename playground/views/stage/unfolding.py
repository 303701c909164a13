"""Spreads a value over the spare rows of a card: records as a table, anything else wrapped.

A field is folded if its own row hides a part of its value. Unfolded, the value follows a heading
below all fields, so that these keep their rows. The last field's own row serves as its heading. If
even the spare rows are too few, a line "… 5 more" stands for the entries that are left out: the
oldest of a log or a table, and otherwise the last.

A field gets the same number of rows on the cards of all peers (see `cards`).

A `VariableRow` has its value as text in `now`. A collection also has its entries in `listing`, and
a collection of records has a `table`, whose first row names their fields.
"""

from collections.abc import Sequence
from functools import lru_cache

from playground.protocol.labels import SEPARATOR, Listing
from playground.text.elision import elide, elide_line
from playground.text.styled_text import Line, line, make_visible, pad, width, wrap
from playground.values import replace
from playground.views.node_rows import SHORT_VALUE_COLUMNS, VariableRow

INDENT = " "
GAP = "  "


def share_spare_rows(fields: Sequence[Sequence[VariableRow]], columns: int, rows: int) -> list[int]:
    """Return how many of the spare `rows` each field unfolds into, given its row at every peer.

    Each long field gets an equal share. What those leave goes to the first that can use it. So
    of 7 rows, two fields that need 2 and 10 first get 2 and 3, and in the end 2 and 5.
    """
    heights = [0] * len(fields)
    if rows < 1:
        return heights
    long = [n for n, field in enumerate(fields) if any(_is_folded(row, columns) for row in field)]
    headed = [index for index in long if index < len(fields) - 1]
    equal_share = rows // max(len(long), 1)
    for share in (equal_share, rows):  # the second pass hands out what the first has left
        for index in long:
            used_by_others = sum(heights) - heights[index]
            headings = sum(1 for other in headed if heights[other] or other == index)
            most = max(min(share, rows - used_by_others - headings), 0)
            heights[index] = max(len(unfold_field(row, columns, most)) for row in fields[index])
    return heights


def _is_folded(row: VariableRow, columns: int) -> bool:
    """Return whether one row of `columns` would hide part of a value."""
    if row.table:
        return True
    # A short value is always whole, because its name gives way to it.
    is_long = width(row.whole) > max(row.least_width, SHORT_VALUE_COLUMNS)
    return is_long and width(f"{row.title} {row.whole}") > columns


def make_heading(row: VariableRow) -> VariableRow:
    """Return what stays beside an unfolded field's name: its size, or a label's first part."""
    first, separator, _ = row.now.partition(SEPARATOR)
    head = first if separator else ""
    if row.listing:
        head = row.listing.shortened(0)
    # It is still marked as changed, but has no room for the old value.
    return replace(row, now=head, listing=None, was=None if row.was is None else "")


def _list_entries(row: VariableRow) -> Listing:
    """Return a collection's entries, or the parts of another value that follow its heading."""
    parts = tuple(row.now.split(SEPARATOR)[1:]) or (row.now,)
    return row.listing or Listing(parts, len(parts), separator=SEPARATOR)


@lru_cache(maxsize=512)
def unfold_field(row: VariableRow, columns: int, rows: int) -> tuple[Line, ...]:
    """Return at most `rows` lines to put below a field's name, or () if they would show no more."""
    if not _is_folded(row, columns):
        return ()
    listing = _list_entries(row)
    room = columns - len(INDENT)
    if row.table:  # a heading, and a line for each record
        head, *body = _align(row.table, room)
        kept = _keep_rows(body, [1] * len(body), listing.total, rows - 1, keep_end=True)
        return _indent([line((head, "label")), *kept], columns) if kept else ()
    groups = _wrap_entries(listing.items, listing.separator, room)
    texts = [make_visible(listing.separator.join(group)) for group in groups]
    whole = [part for text in texts for part in wrap(line(text), room, len(INDENT))]
    if len(whole) <= rows and len(listing.items) == listing.total:
        return _indent(whole, columns)
    # Not all of it fits, so each group is cut to one line, and some are only counted.
    body = [elide(text, room) for text in texts]
    kept = _keep_rows(body, [*map(len, groups)], listing.total, rows, listing.keep_end)
    # One line and a count show little more than the field's own row. So it takes three rows, or
    # two for a value that has only two lines.
    shows_more = len(kept) > 2 or len(kept) == len(body) == 2
    return _indent(kept, columns) if shows_more else ()


def _keep_rows(
    body: Sequence[str], counts: Sequence[int], total: int, rows: int, keep_end: bool
) -> list[Line]:
    """Return the lines of `body` that fit into `rows`, with a line "… 5 more" for what is left.

    `counts` has the number of entries in each line, and `total` that of the whole value. With
    `keep_end`, the last lines are kept, and the count comes first. So for four lines of two entries
    each, three rows show "… 4 more" and the last two lines.
    """
    is_whole = len(body) <= rows and sum(counts) == total
    fit = rows if is_whole else rows - 1
    if fit < 1:
        return []
    kept = slice(-fit, None) if keep_end else slice(fit)
    lines = [line(text) for text in body[kept]]
    more = [] if is_whole else [line((f"… {total - sum(counts[kept])} more", "dim"))]
    return [*more, *lines] if keep_end else [*lines, *more]


def _indent(lines: Sequence[Line], columns: int) -> tuple[Line, ...]:
    return tuple(elide_line(line(INDENT, *cells), columns) for cells in lines)


def _align(table: Sequence[Sequence[str]], columns: int) -> list[str]:
    """Align a table's columns. If it is too wide, narrow the gaps and then drop the last ones."""
    widths = [max(map(width, column)) for column in zip(*table, strict=True)]
    gap = GAP if sum(widths) + len(GAP) * (len(widths) - 1) <= columns else " "
    count = len(widths)
    ellipsis = list[str]()  # a last column, once any is dropped
    room = columns
    while count > 1 and sum(widths[:count]) + (count - 1) > room:  # with gaps of one column
        count -= 1
        ellipsis = ["…"]
        room = columns - len(" …")
    rows = ([*map(pad, row[:count], widths), *ellipsis] for row in table)
    return [elide(gap.join(row).rstrip(), columns) for row in rows]


def _wrap_entries(items: Sequence[str], separator: str, columns: int) -> list[list[str]]:
    """Group entries into lines of `columns`. One that is wider has a line to itself."""
    groups: list[list[str]] = [[]]
    for item in items:
        if groups[-1] and width(separator.join([*groups[-1], item])) > columns:
            groups.append([])
        groups[-1].append(item)
    return groups
