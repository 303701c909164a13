"""Typesets a lecture's narration, with as much of it in large letters as fits."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from itertools import product
from typing import NamedTuple

from playground.text.blocks import BULLET
from playground.text.styled_text import Line, line, line_width, plain_text, slice_line, wrap
from playground.tui.widgets.large import FIXED_SPACE, FONTS, MEDIUM_FONT, Font, draw_large
from playground.tui.widgets.prose import measure_hanging_indent

TEXT_COLUMNS, WIDE_TEXT_COLUMNS = 68, 92
"""A comfortable line width, and a wider one that saves rows for large letters."""

MIN_HEADLINE_WORDS = 3
"""The minimum number of words for setting the start of a paragraph in large letters."""

CHOICE_GAP = f"{FIXED_SPACE * 3} "
"""The gap between choices on one line."""

VOTE_BLOCK, MAX_BAR_LENGTH = "▇", 6
"""The character of a vote bar, and the bar's maximum length."""


def vote_bar(votes: int, most: int) -> str:
    """Return a bar with one block per vote, scaled down if the highest count, `most`, is large."""
    length = votes if most <= MAX_BAR_LENGTH else max(round(votes * MAX_BAR_LENGTH / most), 1)
    return VOTE_BLOCK * length


class NarrationText(NamedTuple):
    """A step's paragraphs, its question (`asked`) and the question's choices."""

    paragraphs: Sequence[Line]
    asked: Line = ()
    choices: Sequence[Line] = ()


class Block(NamedTuple):
    """Lines, and the rows and columns of each choice among them."""

    lines: list[Line]
    choices: Sequence[tuple[range, range]] = ()


BLANK_BLOCK = Block([()])


def arrange(content: NarrationText, columns: int, most: int, enlarge: bool) -> Block:
    """Return the largest layout within `most` rows, or else one in normal letters."""
    setter = _Typesetter(columns, max(columns // 25, 2), WIDE_TEXT_COLUMNS)
    settings = (
        setter.question_layouts(content)
        if content.choices
        else setter.statement_layouts(content.paragraphs)
    )
    tight = None  # without blank lines: the last resort before plain letters
    for blocks in settings if enlarge and most >= MEDIUM_FONT.rows else ():
        drawn = [block for block in blocks if block is not None]
        if len(drawn) < len(blocks):
            continue
        if len((whole := _stack_with_gaps(drawn)).lines) <= most:
            return whole
        if len((whole := _stack(drawn)).lines) <= most:
            tight = whole
    if tight is not None:
        return tight
    roomy = _stack_with_gaps(_plain_layouts(content, columns, TEXT_COLUMNS))
    if len(roomy.lines) <= most:
        return roomy
    return _stack(_plain_layouts(content, columns, WIDE_TEXT_COLUMNS))


def _plain_layouts(content: NarrationText, columns: int, measure: int) -> list[Block]:
    setter = _Typesetter(columns, max((columns - measure) // 2, 2), measure)
    asked = [_stack([setter.set_small(content.asked), setter.list_choices(content.choices)])]
    return [*map(setter.set_small, content.paragraphs), *(asked if content.choices else ())]


class _Typesetter(NamedTuple):
    """Typesets text between two margins.  A block is None if its font can't draw it."""

    columns: int
    margin: int
    measure: int

    def statement_layouts(self, paragraphs: Sequence[Line]) -> Iterator[Sequence[Block | None]]:
        """Yield layouts that enlarge everything, the first paragraph, or its first sentences."""
        for font in FONTS:
            yield [self.set_large(each, font) for each in paragraphs]
        others = [*map(self.set_small, paragraphs[1:])]
        for font in FONTS if others else ():
            yield [self.set_large(paragraphs[0], font), *others]
        for head, tail in _split_headlines(paragraphs[0] if paragraphs else ()):
            yield [self.set_large(head, MEDIUM_FONT), self.set_small(tail), *others]

    def question_layouts(self, content: NarrationText) -> Iterator[Sequence[Block | None]]:
        """Yield layouts that enlarge the question and choices first, since they are voted on."""
        paragraphs = [*map(self.set_small, content.paragraphs)]
        for font in FONTS:
            asked = [self.set_large(content.asked, font), self.set_choices(content.choices, font)]
            yield [*(self.set_large(each, font) for each in content.paragraphs), *asked]
            yield [*paragraphs, *asked]
        for font in FONTS:
            question = self.set_large(content.asked, font)
            yield [*paragraphs, question, self.list_choices(content.choices)]

    def set_choices(self, choices: Sequence[Line], font: Font) -> Block | None:
        """Set the choices side by side, without their vote bars if necessary, or else stacked."""
        bare = [tuple(cell for cell in each if VOTE_BLOCK not in cell[0]) for each in choices]
        for row, letters in product((choices, bare), (font, MEDIUM_FONT)):
            begun = [self.set_large(_join_choices(row[: n + 1]), letters) for n in range(len(row))]
            if begun and (whole := begun[-1]) and len(whole.lines) <= letters.rows:
                ends = [max(map(line_width, each.lines)) for each in begun if each]
                spans = map(range, [0, *ends], ends)
                return Block(whole.lines, [(range(letters.rows), span) for span in spans])
        blocks = [
            self._mark_as_choice(block) for each in choices if (block := self.set_large(each, font))
        ]
        return _stack(blocks) if len(blocks) == len(choices) else None

    def list_choices(self, choices: Sequence[Line]) -> Block:
        return _stack([self._mark_as_choice(self.set_small(each, indent=5)) for each in choices])

    def _mark_as_choice(self, block: Block) -> Block:
        return Block(block.lines, [(range(len(block.lines)), range(self.columns))])

    def set_large(self, paragraph: Line, font: Font) -> Block | None:
        emphatic = tuple((text, "now" if tag == "strong" else tag) for text, tag in paragraph)
        lines = draw_large(emphatic, self.columns - 2 * self.margin, font)
        return None if lines is None else self._indent(lines)

    def set_small(self, paragraph: Line, indent: int = 0) -> Block:
        """Set a paragraph in normal letters, but bold."""
        brighter = {"": "strong", "strong": "now", "code": "kind"}
        bold = tuple((text, brighter.get(tag, tag)) for text, tag in paragraph)
        indent = indent or (2 if plain_text(paragraph).startswith(BULLET) else 0)
        indent = indent or measure_hanging_indent(paragraph)
        return self._indent(wrap(bold, min(self.measure, self.columns - 2 * self.margin), indent))

    def _indent(self, lines: Sequence[Line]) -> Block:
        return Block([line(" " * self.margin, *each) for each in lines])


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
    return _stack([BLANK_BLOCK, *(each for block in blocks for each in (block, BLANK_BLOCK))])


def _stack(blocks: Sequence[Block]) -> Block:
    lines: list[Line] = []
    choices: list[tuple[range, range]] = []
    for block in blocks:
        top = len(lines)
        choices += [(range(top + ys.start, top + ys.stop), xs) for ys, xs in block.choices]
        lines += block.lines
    return Block(lines, choices)
