"""A page as a terminal shows it.

An image is its description and the name of its file. A link is underlined, and its address follows
the page. A table for which there are too few columns is a list.
"""

from collections.abc import Iterator, Sequence
from itertools import zip_longest
from urllib.parse import unquote

from playground.text.blocks import (
    LEVEL_COLUMNS,
    Alignment,
    Paragraph,
    Table,
    convert_to_list,
    group_by_link,
    split_tag,
)
from playground.text.columns import share_width
from playground.text.pages.inline import ImageReference
from playground.text.pages.reader import read_page
from playground.text.styled_text import (
    LINK_PREFIX,
    Line,
    line,
    line_width,
    make_visible,
    plain_text,
    width,
    wrap,
)

COLUMN_GAP = 2

MAX_UNBROKEN_WORD = 16
"""A longer word, such as an address or a sentence in Chinese, may break within its cell."""


def read_for_terminal(text: str) -> list[Paragraph | Table]:
    """Return a page's blocks, with only the tags that the screen knows."""
    blocks: list[Paragraph | Table] = []
    linking: list[Line] = []  # the texts with their links' addresses, which underlining removes
    for block in read_page(text).blocks:
        match block:
            case ImageReference():
                blocks.append(Paragraph(block.stand_in))
            case Paragraph():
                linking.append(block.cells)
                blocks.append(block._replace(cells=_underline_links(block.cells)))
            case Table():
                linking += [cell for row in block.rows for cell in row]
                rows = [[*map(_underline_links, row)] for row in block.rows]
                blocks.append(block._replace(rows=rows))
    addresses = dict.fromkeys(address for cells in linking for address in _list_addresses(cells))
    return [*blocks, *(Paragraph(line((address, "dim"))) for address in addresses)]


def _underline_links(cells: Line) -> Line:
    underlined = []
    for text, tag in cells:
        _, target = split_tag(tag)
        underlined.append((text, f"{LINK_PREFIX}key" if target else tag))
    return tuple(underlined)


def _list_addresses(cells: Line) -> Iterator[str]:
    """Yield the text and the address of each link, unless they are the same."""
    for target, link in group_by_link(cells):
        text = plain_text(link)
        if target and make_visible(unquote(target)).removeprefix("mailto:") != text:
            yield f"{text}: {target}"


def replace_wide_tables(
    blocks: Sequence[Paragraph | Table], columns: int
) -> Iterator[Paragraph | Table]:
    """Yield the blocks, with a list in place of each table that needs more columns."""
    for block in blocks:
        if isinstance(block, Table) and _fit_columns(block, columns) is None:
            yield from convert_to_list(block)
        else:
            yield block


def format_page(text: str, columns: int) -> list[Line]:
    """Return a page's paragraphs, which are not wrapped, and the rows of its tables."""
    lines: list[Line] = []
    for block in replace_wide_tables(read_for_terminal(text), columns):
        if isinstance(block, Table):
            lines += format_table(block, columns)
        else:
            lines.append(line(" " * (LEVEL_COLUMNS * block.depth), *block.marked_cells))
    return lines


def _fit_columns(table: Table, columns: int) -> list[int] | None:
    """Return the width of each column, or None if not even their longest words fit."""
    least = []
    wanted = []
    for column in zip(*table.rows, strict=True):
        words = (word for cell in column for word in plain_text(cell).split())
        least.append(min(max(map(width, words), default=1), MAX_UNBROKEN_WORD))
        wanted.append(max(*map(line_width, column), 1))
    return share_width(least, wanted, columns - COLUMN_GAP * (len(least) - 1))


def format_table(table: Table, columns: int) -> list[Line]:
    """Return the rows of a table that `replace_wide_tables` has kept."""
    widths = _fit_columns(table, columns)
    assert widths is not None, "a table that is too wide has become a list"
    heading, *body = ([*_format_row(row, widths, table.alignments)] for row in table.rows)
    rule = line(((" " * COLUMN_GAP).join("─" * each for each in widths), "dim"))
    is_wrapped = any(len(row) > 1 for row in body)
    rows = [*heading, rule]
    for number, row in enumerate(body):
        if number and is_wrapped:  # a blank line tells the rows apart
            rows.append(())
        rows += row
    return rows


def _format_row(
    row: Sequence[Line], widths: Sequence[int], alignments: Sequence[Alignment]
) -> Iterator[Line]:
    """Yield the lines of one row of a table: as many as its tallest cell has when wrapped."""
    wrapped = map(wrap, row, widths)
    for parts in zip_longest(*wrapped, fillvalue=()):
        cells: Line = ()
        left = 0  # where the current column begins
        for part, room, alignment in zip(parts, widths, alignments, strict=True):
            spare = room - line_width(part)
            start = left + {"left": 0, "center": spare // 2, "right": spare}[alignment]
            if part:
                cells = line(*cells, " " * (start - line_width(cells)), *part)
            left += room + COLUMN_GAP
        yield cells
