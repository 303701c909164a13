"""Typesets a lecture's narration, with as much of it in large letters as fits."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from itertools import product
from typing import NamedTuple

from playground.text.markdown import BULLET
from playground.text.styled_text import Line, between, length, line, plain, wrap
from playground.tui.widgets.large import FIXED, FONTS, MEDIUM, Font, large

MEASURE, WIDE_MEASURE = 68, 92
"""A comfortable line width, and a wider one that saves rows for large letters."""

HEADLINE = 3
"""The minimum number of words for setting the start of a paragraph in large letters."""

APART = f"{FIXED * 3} "
"""The gap between choices on one line."""

BLOCK, LONGEST = "▇", 6
"""The character of a vote bar, and the bar's maximum length."""


def bar(votes: int, most: int) -> str:
    """Return a bar with one block per vote, scaled down if the highest count, `most`, is large."""
    return BLOCK * (votes if most <= LONGEST else max(round(votes * LONGEST / most), 1))


class NarrationText(NamedTuple):
    """A step's paragraphs, its question (`asked`) and the question's choices."""

    paragraphs: Sequence[Line]
    asked: Line = ()
    choices: Sequence[Line] = ()


class Block(NamedTuple):
    """Lines, and the rows and columns of each choice among them."""

    lines: list[Line]
    choices: Sequence[tuple[range, range]] = ()


BLANK = Block([()])


def arranged(content: NarrationText, columns: int, most: int, enlarge: bool) -> Block:
    """Return the largest layout within `most` rows, or else one in normal letters."""
    setter = _Setter(columns, max(columns // 25, 2), WIDE_MEASURE)
    settings = (
        setter.questions(content) if content.choices else setter.statements(content.paragraphs)
    )
    tight = None  # without blank lines: the last resort before plain letters
    for blocks in settings if enlarge and most >= MEDIUM.rows else ():
        drawn = [block for block in blocks if block is not None]
        if len(drawn) < len(blocks):
            continue
        if len((whole := _spaced(drawn)).lines) <= most:
            return whole
        if len((whole := _stacked(drawn)).lines) <= most:
            tight = whole
    if tight is not None:
        return tight
    roomy = _spaced(_plain(content, columns, MEASURE))
    return roomy if len(roomy.lines) <= most else _stacked(_plain(content, columns, WIDE_MEASURE))


def _plain(content: NarrationText, columns: int, measure: int) -> list[Block]:
    setter = _Setter(columns, max((columns - measure) // 2, 2), measure)
    asked = [_stacked([setter.small(content.asked), setter.listed(content.choices)])]
    return [*map(setter.small, content.paragraphs), *(asked if content.choices else ())]


class _Setter(NamedTuple):
    """Typesets text between two margins.  A block is None if its font can't draw it."""

    columns: int
    margin: int
    measure: int

    def statements(self, paragraphs: Sequence[Line]) -> Iterator[Sequence[Block | None]]:
        """Yield layouts that enlarge everything, the first paragraph, or its first sentences."""
        for font in FONTS:
            yield [self.large(each, font) for each in paragraphs]
        others = [*map(self.small, paragraphs[1:])]
        for font in FONTS if others else ():
            yield [self.large(paragraphs[0], font), *others]
        for head, tail in _headlines(paragraphs[0] if paragraphs else ()):
            yield [self.large(head, MEDIUM), self.small(tail), *others]

    def questions(self, content: NarrationText) -> Iterator[Sequence[Block | None]]:
        """Yield layouts that enlarge the question and choices first, since they are voted on."""
        paragraphs = [*map(self.small, content.paragraphs)]
        for font in FONTS:
            asked = [self.large(content.asked, font), self.choices(content.choices, font)]
            yield [*(self.large(each, font) for each in content.paragraphs), *asked]
            yield [*paragraphs, *asked]
        for font in FONTS:
            yield [*paragraphs, self.large(content.asked, font), self.listed(content.choices)]

    def choices(self, choices: Sequence[Line], font: Font) -> Block | None:
        """Set the choices side by side, without their vote bars if necessary, or else stacked."""
        bare = [tuple(cell for cell in each if BLOCK not in cell[0]) for each in choices]
        for row, letters in product((choices, bare), (font, MEDIUM)):
            begun = [self.large(_beside(row[: n + 1]), letters) for n in range(len(row))]
            if begun and (whole := begun[-1]) and len(whole.lines) <= letters.rows:
                ends = [max(map(length, each.lines)) for each in begun if each]
                spans = map(range, [0, *ends], ends)
                return Block(whole.lines, [(range(letters.rows), span) for span in spans])
        blocks = [self._choice(block) for each in choices if (block := self.large(each, font))]
        return _stacked(blocks) if len(blocks) == len(choices) else None

    def listed(self, choices: Sequence[Line]) -> Block:
        return _stacked([self._choice(self.small(each, indent=5)) for each in choices])

    def _choice(self, block: Block) -> Block:
        return Block(block.lines, [(range(len(block.lines)), range(self.columns))])

    def large(self, paragraph: Line, font: Font) -> Block | None:
        emphatic = tuple((text, "now" if tag == "strong" else tag) for text, tag in paragraph)
        lines = large(emphatic, self.columns - 2 * self.margin, font)
        return None if lines is None else self._indented(lines)

    def small(self, paragraph: Line, indent: int = 0) -> Block:
        """Set a paragraph in normal letters, but bold."""
        brighter = {"": "strong", "strong": "now", "code": "kind"}
        bold = tuple((text, brighter.get(tag, tag)) for text, tag in paragraph)
        indent = indent or 2 * plain(paragraph).startswith(BULLET)
        return self._indented(wrap(bold, min(self.measure, self.columns - 2 * self.margin), indent))

    def _indented(self, lines: Sequence[Line]) -> Block:
        return Block([line(" " * self.margin, *each) for each in lines])


def _headlines(paragraph: Line) -> Iterator[tuple[Line, Line]]:
    """Yield splits of a paragraph after a sentence, then after a colon, longest head first."""
    text = plain(paragraph)
    for mark in (r'[.!?]"?(?=\s)', r"[:;](?=\s)"):
        for end in reversed([found.end() for found in re.finditer(mark, text)]):
            if len(text[:end].split()) >= HEADLINE:
                yield between(paragraph, 0, end), between(paragraph, end + 1, len(text))


def _beside(choices: Sequence[Line]) -> Line:
    return line(*(cell for each in choices for cell in (*each, (APART, ""))))


def _spaced(blocks: Sequence[Block]) -> Block:
    """Stack the blocks with blank lines around and between them."""
    return _stacked([BLANK, *(each for block in blocks for each in (block, BLANK))])


def _stacked(blocks: Sequence[Block]) -> Block:
    lines: list[Line] = []
    choices: list[tuple[range, range]] = []
    for block in blocks:
        top = len(lines)
        choices += [(range(top + ys.start, top + ys.stop), xs) for ys, xs in block.choices]
        lines += block.lines
    return Block(lines, choices)
