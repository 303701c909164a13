"""Measures and wraps proportional text.

SVG does not wrap text, so lines are broken here with the metrics that Arial, Helvetica and
Liberation Sans share. Other scripts get generous estimates.
"""

import re
import unicodedata
from collections.abc import Iterable, Iterator, Sequence
from functools import lru_cache
from typing import NamedTuple

from playground.slides.page import CHOICE_NUMBER_TAG, RIGHT_CHOICE_TAG
from playground.slides.slide import TEXT_WIDTH, Text
from playground.text.blocks import BULLET, Paragraph, as_paragraph, split_tag
from playground.text.elision import elide_line
from playground.text.styled_text import (
    HUES,
    Cell,
    Line,
    clip_line,
    line,
    line_width,
    make_visible,
    merge_cells,
    plain_text,
    slice_line,
    split_characters,
    width,
)

BOLD_TAGS = frozenset(
    {*HUES, "title", "name", "key", "now", "strong", "bad", CHOICE_NUMBER_TAG, RIGHT_CHOICE_TAG}
)

REGULAR_WIDTHS = {
    222: "'ijl’", 278: " !,./:;I[\\]ft|·", 333: "()-`r{}", 389: '"*•', 401: "₀₁₂₃₄₅₆₇₈₉",
    500: "Jcksvxyz^▸",
    556: "#$0123456789?L_abdeghnopqu–", 584: "+<=>~×", 611: "FTZ", 667: "&ABEKPSVXY",
    722: "CDHNRUw", 778: "GOQ", 833: "Mm✓✗", 944: "%W",
}  # fmt: skip
BOLD_WIDTHS = {
    278: " ',./I\\ijl|’·", 333: "!()-:;[]`ft", 389: "*r{}•", 438: "₀₁₂₃₄₅₆₇₈₉", 500: '"z▸',
    556: "#$0123456789J_aceksvxy–", 584: "+<=>^~×", 611: "?FLTZbdghnopqu", 667: "EPSVXY",
    722: "&ABCDHKNRU", 778: "GOQw", 833: "M✓✗", 889: "%m", 944: "W",
}  # fmt: skip
"""The characters of each advance width, in thousandths of the font size."""

MONOSPACE_WIDTH = 0.6

LINE_SPACING = 1.3
PARAGRAPH_SPACING = 0.35

LIST_INDENT = 1.4
"""The indent of each level of a list, in units of the font size. It is that of "1." and its gap."""

MAX_LIST_DEPTH = 6
"""Deeper items are indented no further, so that their text keeps its room."""

SLIDE_BULLETS = "•–"
"""The bullets of a list's levels, in turn."""

_WORD = re.compile(r"\s*(?:[\u2e80-\u9fff][、。\uff0c]?|[^\s\u2e80-\u9fff]+(?: [-=+<>≤≥] [!-~]+)*)")
"""A unit of wrapping, which may be a formula. Chinese and Japanese break after any character."""


class TextRow(NamedTuple):
    """A wrapped line, with the space before it and its font size. A `mark` hangs in its indent."""

    cells: Line
    size: int
    indent: int = 0
    gap: int = 0
    mark: Line = ()

    @property
    def height(self) -> int:
        return self.gap + round(self.size * LINE_SPACING)


@lru_cache(maxsize=4096)
def _measure_char(char: str, tag: str) -> float:
    """Return a character's width in units of the font size."""
    if not width(char):
        return 0
    if tag == "code" and char.isascii():
        return MONOSPACE_WIDTH * width(char)
    base = unicodedata.normalize("NFD", char)[0]  # without its accents
    for advance, chars in (BOLD_WIDTHS if tag in BOLD_TAGS else REGULAR_WIDTHS).items():
        if base in chars:
            return advance / 1000
    return _estimate_char(char)


def _estimate_char(char: str) -> float:
    """Guess the width of a character without metrics. Too wide is safer than too narrow."""
    if width(char) > 1:
        return 1 if char.isalpha() else 1.25  # an emoji is wider than an ideograph
    if char.isalnum() and not char.isupper():
        return 0.65
    return 0.9 if char.isalpha() else 1  # a capital, or a symbol


def measure(cells: Iterable[Cell], size: int) -> float:
    """Return the width of a line in pixels."""
    return size * sum(map(_measure_cell, cells))


@lru_cache(maxsize=4096)
def _measure_cell(cell: Cell) -> float:
    return sum(_list_advances([cell]))


def _list_advances(cells: Iterable[Cell]) -> Iterator[float]:
    """Yield the width of each code point. An emoji's first one has all of it."""
    for text, tag in cells:
        style, _ = split_tag(tag)
        for char in split_characters(text):
            yield 0 if char == "\xad" else _measure_char(char, style)
            yield from [0] * (len(char) - 1)


def shorten(cells: Line, size: int, room: float) -> Line:
    """Fit a line into `room` pixels. If it is longer, it ends with an ellipsis."""
    whole = short = tuple((make_visible(text), tag) for text, tag in cells)
    # Eliding counts columns, so these are cut in proportion until the pixels fit: 40 columns of 500
    # pixels become 21 for a room of 250. Each pass takes at least one, so that the loop ends.
    columns = line_width(whole)
    while (length := measure(short, size)) > room and columns > 1:
        columns = min(columns - 1, int(columns * room / length) + 1)
        short = elide_line(whole, columns)
        if 2 * line_width(short) < columns:  # it would lose a long word altogether
            short = clip_line(whole, columns)
    return short


def space_out(parts: Iterable[Line], spaces: int) -> Line:
    """Join lines with a gap between them."""
    return tuple(cell for part in parts for cell in (*part, (" " * spaces, "")))[:-1]


def measure_longest_word(cells: Line, size: int) -> float:
    """Return the least width at which a line wraps without breaking a word."""
    advances = [*_list_advances(cells)]
    widths = [0.0]
    for word in _WORD.finditer(plain_text(cells)):
        start = word.end() - len(word[0].lstrip())
        widths.append(sum(advances[start : word.end()]))
    return size * max(widths)


def measure_indent(paragraph: Paragraph, size: int) -> int:
    """Return the space before a paragraph, or before its mark."""
    return round(min(paragraph.depth, MAX_LIST_DEPTH) * LIST_INDENT * size)


def format_mark(paragraph: Paragraph) -> str:
    """Return the bullet or number that a slide shows before a list item, or ""."""
    if paragraph.mark == BULLET:
        return SLIDE_BULLETS[paragraph.depth % len(SLIDE_BULLETS)]
    return paragraph.mark


def _style_mark(paragraph: Paragraph) -> Line:
    return line((f"{format_mark(paragraph)}  ", "key")) if paragraph.mark else ()


def wrap_paragraphs(
    paragraphs: Iterable[Paragraph | Line], size: int, room: int = TEXT_WIDTH
) -> list[TextRow]:
    """Wrap paragraphs to `room` pixels. List items get a hanging indent."""
    return [row for each in paragraphs for row in _wrap_paragraph(as_paragraph(each), size, room)]


def _wrap_paragraph(paragraph: Paragraph, size: int, room: int) -> list[TextRow]:
    mark = _style_mark(paragraph)
    cells = (*mark, *_clean(paragraph.cells))
    indent = measure_indent(paragraph, size)
    hang = round(measure(mark, size))
    gap = 0 if paragraph.form == "code" else round(size * PARAGRAPH_SPACING)
    breaks = _find_breaks(cells, size, room - indent, hang)
    first, *rest = (slice_line(cells, start, end) for start, end in breaks)
    return [
        TextRow(first, size, indent, gap),
        *(TextRow(each, size, indent + hang) for each in rest),
    ]


def _clean(cells: Line) -> Line:
    return tuple(merge_cells((make_visible(text), tag) for text, tag in cells))


def _find_breaks(cells: Line, size: int, room: int, indent: int) -> Iterator[tuple[int, int]]:
    """Yield the start and the end of each row, as indexes of the text.

    Each row takes as many words as fit. All rows but the first are indented.
    """
    whole = plain_text(cells)
    advances = [size * advance for advance in _list_advances(cells)]
    start = 0
    used = 0.0
    for word in _WORD.finditer(whole):  # with the spaces before it
        at = word.start()
        needed = sum(advances[word.start() : word.end()])
        overflows = used + needed > room
        fits_next_row = needed <= room - indent  # if not, it is broken anyway, so it starts here
        if at > start and overflows and fits_next_row:
            yield start, at
            start = at = word.end() - len(word[0].lstrip())
            used = indent
        for index in range(at, word.end()):  # only a word longer than a line breaks here
            if used + advances[index] > room + 0.01:  # beyond any error of rounding
                yield start, index
                start = index
                used = indent
            used += advances[index]
    yield start, len(whole.rstrip())


def abridge(paragraph: Line, size: int, most: int, room: int = TEXT_WIDTH) -> list[TextRow]:
    """Wrap a paragraph to at most `most` rows. If it is longer, they end with an ellipsis."""
    rows = wrap_paragraphs([paragraph], size, room)
    if len(rows) > most:
        rows = wrap_paragraphs([paragraph], size, room - 2 * size)[:most]  # room for the ellipsis
        rows[-1] = rows[-1]._replace(cells=line(*rows[-1].cells, (" …", "dim")))
    return rows


def measure_height(rows: Sequence[TextRow]) -> int:
    """Return the height of rows, without the gap before the first."""
    return sum(row.height for row in rows) - (rows[0].gap if rows else 0)


def split_paragraph(paragraph: Paragraph, size: int, room: int, height: int) -> list[Paragraph]:
    """Return a paragraph in parts that each fit a box. Only the first has an item's mark."""
    most = max(height // TextRow((), size).height, 1)
    if len(_wrap_paragraph(paragraph, size, room)) <= most:
        return [paragraph]
    cells = _clean(paragraph.cells)
    rest = paragraph
    if paragraph.mark:  # one more level of indent takes the place of the mark
        rest = paragraph._replace(depth=paragraph.depth + 1, mark="", number=None)
    first_indent = measure_indent(paragraph, size) + round(measure(_style_mark(paragraph), size))
    room -= max(first_indent, measure_indent(rest, size)) + 1  # one pixel for errors of rounding
    row_starts = [start for start, _ in _find_breaks(cells, size, room, 0)]
    starts = row_starts[::most]  # each part has `most` rows
    ends = [*starts[1:], len(plain_text(cells))]
    first, *others = (slice_line(cells, *span) for span in zip(starts, ends, strict=True))
    return [paragraph._replace(cells=first), *(rest._replace(cells=each) for each in others)]


def place_rows(rows: Sequence[TextRow], x: int, top: int) -> Iterator[Text]:
    """Yield the rows as text that begins at `top`."""
    y = top - (rows[0].gap if rows else 0)
    for row in rows:
        if row.mark:
            left = x + row.indent - row.size * 2 // 3 - round(measure(row.mark, row.size))
            yield Text(left, y + row.gap + row.size, row.size, row.mark)
        yield Text(x + row.indent, y + row.gap + row.size, row.size, row.cells)
        y += row.height
