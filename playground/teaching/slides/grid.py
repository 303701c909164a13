"""Expands a grid of characters into shapes and placed words, which every writer can draw.

Each word is placed at its own column, so that columns line up whatever monospace font the viewer
has.
"""

from __future__ import annotations

from collections.abc import Iterator
from itertools import groupby
from typing import NamedTuple

from playground.teaching.slides.geometry import trace_box
from playground.teaching.slides.slide import Grid, Shape
from playground.teaching.slides.strokes import Point, draw_strokes, is_drawn
from playground.text.styled_text import FILL_SEPARATOR, HUES, Line, split_characters, width

FILL_TAGS = frozenset({"card", "head", "chip", "leader", "isolated", "traitor"})
"""The screen's backgrounds that a slide shows."""

STROKE_TAGS = frozenset({*HUES, "key", "arrow", "now", "good", "warn", "bad", "wire", "faint"})
"""The tags in whose colour a line is drawn."""


class Word(NamedTuple):
    """Monospace text by the start of its baseline, and the `width` of its cells."""

    x: int
    y: int
    size: int
    width: int
    text: str
    tag: str


def expand_grid(grid: Grid) -> Iterator[Shape | Word]:
    """Yield a grid's backgrounds, strokes and words, from back to front, placed on the slide."""
    font = grid.font
    drawn: dict[Point, tuple[str, str]] = {}
    words = []
    for row, cells in enumerate(grid.rows):
        y = grid.y + round((row + 0.5) * font.cell_height + 0.35 * font.size)
        for column, text, tag in _split_words(cells):
            if is_drawn(text):
                drawn[column, row] = text, _choose_colour(tag)
            else:
                x = grid.x + column * font.cell_width
                words.append(Word(x, y, font.size, width(text) * font.cell_width, text, tag))
    yield from _draw_fills(grid)
    yield from draw_strokes(drawn, grid)
    yield from words


def _choose_colour(tag: str) -> str:
    if tag == "dim":
        return "wire"
    return tag if tag in STROKE_TAGS else "ink"


def _split_words(cells: Line) -> Iterator[tuple[int, str, str]]:
    """Yield each word with its column and tag. A symbol or a wide character is a word by itself."""
    column = 0
    for text, tag in cells:
        words: list[str] = []
        for char in split_characters(text):
            joins = words and (not width(char) or (_is_plain(char) and _is_plain(words[-1][0])))
            if joins:
                words[-1] += char
            else:
                words.append(char)
        for word in words:
            if word.strip():
                yield column, word, tag.partition(FILL_SEPARATOR)[0]
            column += width(word)


def _is_plain(char: str) -> bool:
    is_letter = (char.isalpha() and width(char) == 1) or char == "\xad"  # a soft hyphen
    return char != " " and (char.isascii() or is_letter)


def _draw_fills(grid: Grid) -> Iterator[Shape]:
    """Yield a rectangle for each background. Equal ones in consecutive rows become one."""
    boxes: dict[tuple[int, int, str, int], int] = {}  # the first row, by columns, fill and last row
    for row, cells in enumerate(grid.rows):
        column = 0
        for fill, run in groupby(cells, lambda cell: cell[1].partition(FILL_SEPARATOR)[2]):
            columns = sum(width(text) for text, _ in run)
            if fill in FILL_TAGS:
                boxes[column, columns, fill, row] = boxes.pop((column, columns, fill, row - 1), row)
            column += columns
    font = grid.font
    for (column, columns, fill, last), first in boxes.items():
        x = grid.x + column * font.cell_width
        y = grid.y + first * font.cell_height + 1
        height = (last - first + 1) * font.cell_height - 2
        yield Shape("fill", trace_box(x, y, columns * font.cell_width, height, 4), fill=fill)
