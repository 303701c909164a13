"""Large letters drawn with quarter blocks, for reading from the back of a lecture hall.

A terminal has only one font size. These letters are 3 or 4 rows high and 2 or 3 columns wide, so
the narration can be enlarged while the diagram and the panes keep their size.

A letter is a bitmap of *dots*. A paragraph is wrapped and painted on one grid of dots, and each
square of two by two dots then becomes one character of the terminal.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import cache, lru_cache
from itertools import groupby
from pathlib import Path
from typing import NamedTuple

from playground.text.styled_text import Line
from playground.tui.widgets.accents import LOOKALIKES, Picture, compose_bitmap


class Font(NamedTuple):
    """A bitmap font: its file name, its height in dots, and the width of a space in dots."""

    name: str
    height: int
    blank: int

    @property
    def rows(self) -> int:
        """The terminal rows that one line of letters takes."""
        return self.height // 2


LARGE_FONT = Font("large", 8, 4)
MEDIUM_FONT = Font("medium", 6, 3)
FONTS = LARGE_FONT, MEDIUM_FONT

LETTER_GAP = 1
"""The gap in dots between two letters, and between two lines."""

FIXED_SPACE = "\N{NO-BREAK SPACE}"

QUARTER_BLOCKS = " ▘▝▀▖▌▞▛▗▚▐▜▄▙▟█"
"""The quarter blocks, indexed by bits: 1 upper left, 2 upper right, 4 lower left, 8 lower right."""

Dots = list[list[str | None]]
"""Rows of dots. Each dot holds the tag of its letter, or None if it is not set."""

Letter = tuple[str, str]


@cache
def load_bitmaps(font: Font = LARGE_FONT) -> dict[str, Picture]:
    """Read a font's file. After its heading, each block has a row of characters, and below each
    character its bitmap.
    """
    source = Path(__file__).with_name(f"{font.name}.txt").read_text(encoding="utf-8")
    found = {}
    for block in source.strip().split("\n\n")[1:]:
        names, *rows = block.splitlines()
        places = [i for i, char in enumerate(names) if char != " "]
        for start, end in zip(places, [*places[1:], None], strict=True):
            found[names[start]] = tuple(row[start:end].strip() for row in rows)
    space = ("." * (font.blank - LETTER_GAP),) * font.height
    return found | {" ": space, FIXED_SPACE: space}


@cache
def bitmap_of(char: str, font: Font = LARGE_FONT) -> Picture:
    """Return the bitmap of a character, or () if it cannot be drawn large."""
    if font is MEDIUM_FONT:  # this font is too small for accents
        return load_bitmaps(font).get(char.translate(LOOKALIKES), ())
    return load_bitmaps().get(char) or compose_bitmap(char, load_bitmaps())


@lru_cache(maxsize=64)  # a lecture sets the same text at every frame of a step
def draw_large(cells: Line, columns: int, font: Font = LARGE_FONT) -> list[Line] | None:
    """Draw a paragraph in large letters, wrapped to `columns`.

    Return None if a character has no bitmap or a word is too long.
    """
    words = list(_split_words(cells))
    if not all(bitmap_of(char, font) for word in words for char, _ in word):
        return None
    broken = _wrap_words(words, 2 * columns, font)
    return _draw_lines(broken, font) if broken is not None else None


def _split_words(cells: Line) -> Iterator[list[Letter]]:
    letters = ((char, tag) for text, tag in cells for char in text)
    runs = groupby(letters, key=lambda letter: letter[0] == " ")
    return ([*word] for is_space, word in runs if not is_space)


def _width_in_dots(letters: Sequence[Letter], font: Font) -> int:
    return sum(len(bitmap_of(char, font)[0]) + LETTER_GAP for char, _ in letters)


def _wrap_words(words: list[list[Letter]], breadth: int, font: Font) -> list[list[Letter]] | None:
    """Wrap words into lines of at most `breadth` dots; return None if a word is too long."""
    lines: list[list[Letter]] = []
    for word in words:
        if _width_in_dots(word, font) > breadth:
            return None
        if lines and _width_in_dots([*lines[-1], (" ", ""), *word], font) <= breadth:
            lines[-1] += [(" ", ""), *word]
        else:
            lines.append([*word])
    return lines


def _draw_lines(lines: list[list[Letter]], font: Font) -> list[Line]:
    breadth = max((_width_in_dots(letters, font) for letters in lines), default=0)
    pitch = font.height + LETTER_GAP
    rows = pitch * len(lines) - LETTER_GAP
    # Both sides of the grid are rounded up to whole characters.
    dots: Dots = [[None] * (breadth + breadth % 2) for _ in range(rows + rows % 2)]
    for number, letters in enumerate(lines):
        _draw_letters(dots, pitch * number, letters, font)
    return [_to_blocks(dots[y], dots[y + 1]) for y in range(0, rows, 2)]


def _draw_letters(dots: Dots, top: int, letters: list[Letter], font: Font) -> None:
    left = 0
    for char, tag in letters:
        for y, row in enumerate(bitmap_of(char, font)):
            for x, dot in enumerate(row):
                if dot == "#":
                    dots[top + y][left + x] = tag
        left += _width_in_dots([(char, tag)], font)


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
