"""Large letters drawn with quarter blocks, for reading from the back of a lecture hall.

A terminal has only one font size. These letters are 4 rows high and 3 or 4 columns wide, so
the narration can be enlarged while the diagram and the panes keep their size.

A letter is a bitmap of *dots*. A paragraph is wrapped and painted on one grid of dots, and each
square of two by two dots then becomes one character of the terminal.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from functools import cache, lru_cache
from itertools import groupby
from pathlib import Path
from typing import NamedTuple

from playground.text.styled_text import Line, plain_text
from playground.tui.widgets.accents import Picture, compose_bitmap


class Font(NamedTuple):
    """A bitmap font: its height and the width of a space, in dots."""

    height: int
    blank: int

    @property
    def rows(self) -> int:
        """The terminal rows that one line of letters takes."""
        return self.height // 2


LARGE_FONT = Font(8, 4)

LETTER_GAP = 1
"""The gap in dots between two letters, and between two lines."""

FIXED_SPACE = "\N{NO-BREAK SPACE}"

WORD = re.compile(r"(?:\([^()]{1,12}\)|[^ ])+")
"""A unit of wrapping: text up to a space, except one in a short bracket such as "(2, p1)"."""

MAX_SHORT_WORD = 6
"""The length up to which a word does not stand alone on a paragraph's last line."""

QUARTER_BLOCKS = " ▘▝▀▖▌▞▛▗▚▐▜▄▙▟█"
"""The quarter blocks, indexed by bits: 1 upper left, 2 upper right, 4 lower left, 8 lower right."""

Dots = list[list[str | None]]
"""Rows of dots. Each dot holds the tag of its letter, or None if it is not set."""

Letter = tuple[str, str]


@cache
def load_bitmaps() -> dict[str, Picture]:
    """Read the font's file. After its heading, each block has a row of characters, and below each
    character its bitmap.
    """
    source = Path(__file__).with_name("large.txt").read_text(encoding="utf-8")
    found = {}
    for block in source.strip().split("\n\n")[1:]:
        names, *rows = block.splitlines()
        places = [i for i, char in enumerate(names) if char != " "]
        for start, end in zip(places, [*places[1:], None], strict=True):
            found[names[start]] = tuple(row[start:end].strip() for row in rows)
    space = ("." * (LARGE_FONT.blank - LETTER_GAP),) * LARGE_FONT.height
    return found | {" ": space, FIXED_SPACE: space}


@cache
def bitmap_of(char: str) -> Picture:
    """Return the bitmap of a character, or () if it cannot be drawn large."""
    return load_bitmaps().get(char) or compose_bitmap(char, load_bitmaps())


@lru_cache(maxsize=64)  # a lecture sets the same text at every frame of a step
def draw_large(cells: Line, columns: int) -> list[Line] | None:
    """Draw a paragraph in large letters, wrapped to `columns`.

    Return None if a character has no bitmap or a word is too long.
    """
    words = list(_split_words(cells))
    if not all(bitmap_of(char) for word in words for char, _ in word):
        return None
    broken = _wrap_words(words, 2 * columns)
    return _draw_lines(broken) if broken is not None else None


def _split_words(cells: Line) -> Iterator[list[Letter]]:
    letters = [(char, tag) for text, tag in cells for char in text]
    return (letters[word.start() : word.end()] for word in WORD.finditer(plain_text(cells)))


def _bind_last_word(words: list[list[Letter]], breadth: int) -> list[list[Letter]]:
    """Join a short last word to the one before it, if the two fit on a line."""
    if len(words) < 2 or len(words[-1]) > MAX_SHORT_WORD:
        return words
    pair = [*words[-2], (" ", ""), *words[-1]]
    return [*words[:-2], pair] if _width_in_dots(pair) <= breadth else words


def _width_in_dots(letters: Sequence[Letter]) -> int:
    return sum(len(bitmap_of(char)[0]) + LETTER_GAP for char, _ in letters)


def _wrap_words(words: list[list[Letter]], breadth: int) -> list[list[Letter]] | None:
    """Wrap words into lines of at most `breadth` dots; return None if a word is too long."""
    lines: list[list[Letter]] = []
    for word in _bind_last_word(words, breadth):
        if _width_in_dots(word) > breadth:
            return None
        if lines and _width_in_dots([*lines[-1], (" ", ""), *word]) <= breadth:
            lines[-1] += [(" ", ""), *word]
        else:
            lines.append([*word])
    return lines


def _draw_lines(lines: list[list[Letter]]) -> list[Line]:
    breadth = max((_width_in_dots(letters) for letters in lines), default=0)
    pitch = LARGE_FONT.height + LETTER_GAP
    rows = pitch * len(lines) - LETTER_GAP
    # Both sides of the grid are rounded up to whole characters.
    dots: Dots = [[None] * (breadth + breadth % 2) for _ in range(rows + rows % 2)]
    for number, letters in enumerate(lines):
        _draw_letters(dots, pitch * number, letters)
    return [_to_blocks(dots[y], dots[y + 1]) for y in range(0, rows, 2)]


def _draw_letters(dots: Dots, top: int, letters: list[Letter]) -> None:
    left = 0
    for char, tag in letters:
        for y, row in enumerate(bitmap_of(char)):
            for x, dot in enumerate(row):
                if dot == "#":
                    dots[top + y][left + x] = tag
        left += _width_in_dots([(char, tag)])


def _to_blocks(upper: list[str | None], lower: list[str | None]) -> Line:
    """Convert two rows of dots into one row of quarter blocks."""
    cells: list[Letter] = []
    for x in range(0, len(upper), 2):
        four = (upper[x], upper[x + 1], lower[x], lower[x + 1])
        tags = [tag for tag in four if tag is not None]
        bits = sum(1 << n for n, tag in enumerate(four) if tag is not None)
        cells.append((QUARTER_BLOCKS[bits], tags[0] if tags else ""))
    grouped = groupby(cells, key=lambda cell: cell[1])
    row = [("".join(char for char, _ in group), tag) for tag, group in grouped]
    while row and not row[-1][0].strip():
        row.pop()
    return tuple(row)
