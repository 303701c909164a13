"""Typesets a lecture's narration, with as much of it in large letters as fits.

A *layout* is a list of blocks, one for each paragraph, question or group of choices. The typesetter
proposes layouts in order of preference, beginning with everything in the largest font. The first
that fits with blank lines between its blocks is taken, or else the last that fits without them. If
none fits, all is set in normal letters, and only that result may be taller than the limit.

To *set* is to typeset, and *small* letters are the terminal's normal ones.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from itertools import pairwise, product
from typing import TYPE_CHECKING, NamedTuple

from playground.text.blocks import BULLET, LEVEL_COLUMNS, Paragraph, Table, split_tag
from playground.text.styled_text import Line, line, line_width, plain_text, slice_line, wrap
from playground.tui.lazy import lazy_import
from playground.tui.widgets.large import FIXED_SPACE, FONTS, MEDIUM_FONT, Font, draw_large
from playground.tui.widgets.prose import measure_hanging_indent

if TYPE_CHECKING:
    from playground.text.pages import terminal
else:
    terminal = lazy_import("playground.text.pages.terminal")

TEXT_COLUMNS = 68
WIDE_TEXT_COLUMNS = 92
"""A comfortable line width, and a wider one that saves rows for large letters."""

MIN_MARGIN = 2

COLUMNS_PER_MARGIN = 25
"""Beside large letters, each margin has one column for this many of the screen."""

CHOICE_INDENT = 5
"""The width of a choice's number with its spaces. Continuation lines begin below its text."""

MIN_HEADLINE_WORDS = 3
"""The minimum number of words for setting the start of a paragraph in large letters."""

LARGE_LEVEL_COLUMNS = 6
"""The indent of each level of a list in large letters."""

CHOICE_GAP = f"{FIXED_SPACE * 3} "
"""The gap between choices on one line."""

VOTE_BLOCK = "▇"
MAX_BAR_LENGTH = 6
"""The character of a vote bar, and the bar's maximum length."""


def vote_bar(votes: int, most: int) -> str:
    """Return a bar with one block per vote, scaled down if the highest count, `most`, is large."""
    length = votes if most <= MAX_BAR_LENGTH else max(round(votes * MAX_BAR_LENGTH / most), 1)
    return VOTE_BLOCK * length


class NarrationText(NamedTuple):
    """A step's paragraphs, its question (`asked`) and the question's choices.

    On a course's `page`, the only paragraph is its title. `barless_choices` are the choices without
    the bars of their votes, which are left out where that lets them share a line.
    """

    paragraphs: Sequence[Line]
    asked: Line = ()
    choices: Sequence[Line] = ()
    page: Sequence[Paragraph | Table] = ()
    barless_choices: Sequence[Line] = ()


class Block(NamedTuple):
    """Lines, and the rows and columns of each choice among them. One that `clings` has no blank
    line before it.
    """

    lines: list[Line]
    choices: Sequence[tuple[range, range]] = ()
    clings: bool = False


BLANK_BLOCK = Block([()])


def arrange(content: NarrationText, columns: int, most: int, enlarge: bool) -> Block:
    """Return the largest layout within `most` rows, or else one in normal letters."""
    if enlarge and most >= MEDIUM_FONT.rows and (large := _arrange_large(content, columns, most)):
        return large
    roomy = _stack_with_gaps(_set_all_small(content, columns, TEXT_COLUMNS))
    if len(roomy.lines) <= most:
        return roomy
    return _stack(_set_all_small(content, columns, WIDE_TEXT_COLUMNS))


def _arrange_large(content: NarrationText, columns: int, most: int) -> Block | None:
    margin = max(columns // COLUMNS_PER_MARGIN, MIN_MARGIN)
    setter = _Typesetter(columns, margin, WIDE_TEXT_COLUMNS)
    propose = setter.question_layouts if content.choices else setter.statement_layouts
    last_tight = None
    for layout in propose(content):
        blocks = [block for block in layout if block is not None]
        if len(blocks) < len(layout):  # the font cannot draw a part of it
            continue
        spaced = _stack_with_gaps(blocks)
        if len(spaced.lines) <= most:
            return spaced
        tight = _stack(blocks)
        if len(tight.lines) <= most:
            last_tight = tight
    return last_tight


def _set_all_small(content: NarrationText, columns: int, measure: int) -> list[Block]:
    setter = _Typesetter(columns, max((columns - measure) // 2, MIN_MARGIN), measure)
    blocks = [*map(setter.set_small, content.paragraphs), *setter.set_small_page(content.page)]
    if content.choices:
        question = setter.set_small(content.asked)
        blocks.append(_stack([question, setter.list_choices(content.choices)]))
    return blocks


class _Typesetter(NamedTuple):
    """Typesets text between two margins.  A block is None if its font can't draw it.

    measure  the greatest width of a line in normal letters
    """

    columns: int
    margin: int
    measure: int

    def statement_layouts(self, content: NarrationText) -> Iterator[Sequence[Block | None]]:
        """Yield layouts that enlarge everything, the first paragraph, or its first sentences."""
        paragraphs = content.paragraphs
        for font in FONTS:
            page = [self._set_large_block(block, font) for block in content.page]
            yield [*(self.set_large(each, font) for each in paragraphs), *page]
        others = [*map(self.set_small, paragraphs[1:]), *self.set_small_page(content.page)]
        if others:
            for font in FONTS:
                yield [self.set_large(paragraphs[0], font), *others]
        for head, tail in _split_headlines(paragraphs[0] if paragraphs else ()):
            yield [self.set_large(head, MEDIUM_FONT), self.set_small(tail), *others]

    def question_layouts(self, content: NarrationText) -> Iterator[Sequence[Block | None]]:
        """Yield layouts that enlarge the question and choices first, since they are voted on."""
        paragraphs = [*map(self.set_small, content.paragraphs)]
        for font in FONTS:
            asked = [self.set_large(content.asked, font), self.set_choices(content, font)]
            yield [*(self.set_large(each, font) for each in content.paragraphs), *asked]
            yield [*paragraphs, *asked]
        for font in FONTS:
            question = self.set_large(content.asked, font)
            yield [*paragraphs, question, self.list_choices(content.choices)]

    def set_choices(self, content: NarrationText, font: Font) -> Block | None:
        """Set the choices side by side, or else stacked.

        To fit one line, they first give up this font for the medium one, and then their vote bars.
        """
        for choices, letters in product(
            (content.choices, content.barless_choices), (font, MEDIUM_FONT)
        ):
            if row := self._set_side_by_side(choices, letters):
                return row
        blocks = []
        for choice in content.choices:
            block = self.set_large(choice, font)
            if block is None:
                return None
            blocks.append(self._mark_as_choice(block))
        return _stack(blocks)

    def _set_side_by_side(self, choices: Sequence[Line], font: Font) -> Block | None:
        """Set the choices on one line of large letters, if they fit."""
        whole = self.set_large(_join_choices(choices), font) if choices else None
        if whole is None or len(whole.lines) > font.rows:
            return None
        # A choice ends where the line would end without the later ones.
        prefixes = (_join_choices(choices[: n + 1]) for n in range(len(choices)))
        blocks = (self.set_large(prefix, font) for prefix in prefixes)
        ends = [max(map(line_width, block.lines)) for block in blocks if block]
        places = [(range(font.rows), range(start, end)) for start, end in pairwise([0, *ends])]
        return Block(whole.lines, places)

    def list_choices(self, choices: Sequence[Line]) -> Block:
        return _stack(
            [self._mark_as_choice(self.set_small(each, CHOICE_INDENT)) for each in choices]
        )

    def _mark_as_choice(self, block: Block) -> Block:
        return Block(block.lines, [(range(len(block.lines)), range(self.columns))])

    def set_large(self, paragraph: Line, font: Font) -> Block | None:
        emphatic = tuple((text, "now" if tag == "strong" else tag) for text, tag in paragraph)
        lines = draw_large(emphatic, self.columns - 2 * self.margin, font)
        return None if lines is None else self._indent(lines)

    def set_small(self, paragraph: Line, indent: int = 0) -> Block:
        """Set a paragraph in normal letters, but bold."""
        bold = _brighten(paragraph)
        if not indent:
            is_list_item = plain_text(paragraph).startswith(BULLET)
            indent = 2 if is_list_item else measure_hanging_indent(paragraph)
        return self._indent(wrap(bold, min(self.measure, self.columns - 2 * self.margin), indent))

    def _set_large_block(self, block: Paragraph | Table, font: Font) -> Block | None:
        if isinstance(block, Table):
            return None
        cells = tuple((text, split_tag(tag)[0]) for text, tag in block.marked_cells)
        return self._narrow(LARGE_LEVEL_COLUMNS * block.depth).set_large(cells, font)

    def set_small_page(self, page: Sequence[Paragraph | Table]) -> Iterator[Block]:
        """Set a page in normal letters. A table may be wider than the text."""
        room = self.columns - self.margin - MIN_MARGIN
        for block in terminal.replace_wide_tables(page, room) if page else ():
            if isinstance(block, Table):
                yield self._indent([*map(_brighten, terminal.format_table(block, room))])
            else:
                setter = self._narrow(LEVEL_COLUMNS * block.depth)
                hang = len(block.mark) + 1 if block.mark else 0
                yield setter.set_small(block.marked_cells, hang)._replace(clings=block.depth > 0)

    def _narrow(self, indent: int) -> _Typesetter:
        """Return a typesetter whose left margin is wider, and whose right edge stays.

        The text ends at `columns - margin`, so `columns` grows with the margin: with an indent of
        6, text from 4 to 96 of 100 columns becomes text from 10 to 96 of 106.
        """
        return _Typesetter(self.columns + indent, self.margin + indent, self.measure - indent)

    def _indent(self, lines: Sequence[Line]) -> Block:
        return Block([line(" " * self.margin, *each) for each in lines])


def _brighten(cells: Line) -> Line:
    """Raise each style by one level: plain text becomes bold, and bold text gets the accent."""
    brighter = {"": "strong", "strong": "now", "code": "kind"}
    return tuple((text, brighter.get(tag, tag)) for text, tag in cells)


def _split_headlines(paragraph: Line) -> Iterator[tuple[Line, Line]]:
    """Yield splits of a paragraph after a sentence, then after a colon, longest head first."""
    text = plain_text(paragraph)
    for mark in (r'[.!?]"?(?=\s)', r"[:;](?=\s)"):
        for end in reversed([found.end() for found in re.finditer(mark, text)]):
            if len(text[:end].split()) >= MIN_HEADLINE_WORDS:
                yield slice_line(paragraph, 0, end), slice_line(paragraph, end + 1, len(text))


def _join_choices(choices: Sequence[Line]) -> Line:
    return line(*(cell for each in choices for cell in (*each, (CHOICE_GAP, ""))))


def _stack_with_gaps(blocks: Sequence[Block]) -> Block:
    """Stack the blocks with blank lines around and between them."""
    spaced = []
    for block in blocks:
        spaced += [block] if block.clings else [BLANK_BLOCK, block]
    return _stack([*spaced, BLANK_BLOCK])


def _stack(blocks: Sequence[Block]) -> Block:
    lines: list[Line] = []
    choices: list[tuple[range, range]] = []
    for block in blocks:
        top = len(lines)
        choices += [(range(top + ys.start, top + ys.stop), xs) for ys, xs in block.choices]
        lines += block.lines
    return Block(lines, choices)
