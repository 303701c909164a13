"""Draws box-drawing characters, arrowheads and bars as shapes.

A font's glyphs join only at that font's own line height, and many fonts lack some of them. Shapes
join in every viewer.
"""

from __future__ import annotations

import unicodedata
from collections import defaultdict
from collections.abc import Iterator, Mapping
from functools import cache
from itertools import product
from typing import NamedTuple

from playground.teaching.slides.geometry import Outline, trace_box, trace_circle, trace_line
from playground.teaching.slides.slide import Grid, GridFont, Shape

Point = tuple[int, int]

DIRECTIONS: dict[str, tuple[Point, ...]] = {
    "LEFT": ((-1, 0),),
    "RIGHT": ((1, 0),),
    "UP": ((0, -1),),
    "DOWN": ((0, 1),),
    "HORIZONTAL": ((-1, 0), (1, 0)),
    "VERTICAL": ((0, -1), (0, 1)),
}

ARROWHEADS = {
    "▲": (0, -1), "▼": (0, 1), "▶": (1, 0), "◀": (-1, 0), "▸": (1, 0), "◂": (-1, 0), "▾": (0, 1),
}  # fmt: skip

BLOCKS = "▏▎▍▌▋▊▉█"
"""The blocks that fill one to eight eighths of a cell."""

SHAPES = frozenset((*ARROWHEADS, *BLOCKS, *"●○▰▱"))


class Pen(NamedTuple):
    colour: str
    weight: str
    dashed: bool


@cache
def read_arms(char: str) -> dict[Point, str]:
    """Return the weight of each line from a box-drawing character's centre, by its direction.

    Unicode names spell these out, as in "BOX DRAWINGS VERTICAL SINGLE AND HORIZONTAL DOUBLE".
    """
    name = unicodedata.name(char, "") if len(char) == 1 else ""
    if not name.startswith("BOX DRAWINGS") or "DIAGONAL" in name:
        return {}
    arms: dict[Point, str] = {}
    weight = "LIGHT"
    for clause in name.replace("DOUBLE DASH", "DASH").split(" AND "):
        words = clause.split()
        weight = next((w for w in words if w in ("LIGHT", "SINGLE", "HEAVY", "DOUBLE")), weight)
        arms |= {arm: weight for word in words for arm in DIRECTIONS.get(word, ())}
    return arms


def is_drawn(char: str) -> bool:
    """Check whether a character is drawn as a shape rather than written as text."""
    return char in SHAPES or bool(read_arms(char))


def draw_strokes(cells: Mapping[Point, tuple[str, str]], grid: Grid) -> Iterator[Shape]:
    """Yield the shapes for characters and the tags of their colours, given by column and row."""
    yield from _draw_lines(cells, grid)
    for (column, row), (char, colour) in cells.items():
        x = grid.x + (column + 0.5) * grid.font.cell_width
        y = grid.y + (row + 0.5) * grid.font.cell_height
        if not read_arms(char):
            yield _draw_symbol(char, x, y, grid.font, colour)


def _draw_lines(cells: Mapping[Point, tuple[str, str]], grid: Grid) -> Iterator[Shape]:
    """Draw box-drawing characters. The arms of neighbouring cells merge into one line."""
    half_width = grid.font.cell_width / 2
    half_height = grid.font.cell_height / 2
    halves: dict[tuple[Pen, bool, int], set[int]] = defaultdict(set)
    for (column, row), (dx, dy), pen in _list_arms(cells):
        along, across = (column, row) if dx else (row, column)
        halves[pen, bool(dx), across].add(2 * along + (dx + dy > 0))
    for (pen, is_horizontal, across), covered in halves.items():
        width = round(grid.font.size / (6 if pen.weight == "HEAVY" else 12), 1)
        dashes = f"{half_width / 2:g} {half_width:g}" if pen.dashed else ""
        offsets = (-half_width / 3, half_width / 3) if pen.weight == "DOUBLE" else (0,)
        for (start, end), offset in product(_find_runs(covered), offsets):
            if is_horizontal:
                y = grid.y + (2 * across + 1) * half_height + offset
                ends = [(grid.x + half * half_width, y) for half in (start, end)]
            else:
                x = grid.x + (2 * across + 1) * half_width + offset
                ends = [(x, grid.y + half * half_height) for half in (start, end)]
            yield Shape("stroke", trace_line(*ends), pen.colour, width=width, dashes=dashes)


def _list_arms(cells: Mapping[Point, tuple[str, str]]) -> Iterator[tuple[Point, Point, Pen]]:
    """Yield each half of a cell that a line covers, as the cell and a direction."""
    for (column, row), (char, colour) in cells.items():
        for (dx, dy), weight in read_arms(char).items():
            pen = Pen(colour, weight, "DASH" in unicodedata.name(char))
            yield (column, row), (dx, dy), pen
            beside = column + dx, row + dy
            if cells.get(beside, "  ")[0] in "▲▼▶◀●○":  # the line runs on into that symbol
                yield beside, (-dx, -dy), pen


def _find_runs(numbers: set[int]) -> Iterator[tuple[int, int]]:
    """Yield the start and the exclusive end of each run of consecutive numbers."""
    starts = sorted(n for n in numbers if n - 1 not in numbers)
    ends = sorted(n + 1 for n in numbers if n + 1 not in numbers)
    return zip(starts, ends, strict=True)


def _draw_symbol(char: str, x: float, y: float, font: GridFont, colour: str) -> Shape:
    """Draw an arrowhead, a dot or a piece of a bar around the centre of its cell."""
    r = font.cell_width / 2
    if char in ARROWHEADS:
        dx, dy = (each * r * (0.6 if char in "▸◂▾" else 1) for each in ARROWHEADS[char])
        corners = (x + dx, y + dy), (x - dx - dy, y - dy - dx), (x - dx + dy, y - dy + dx)
        return Shape("symbol", trace_line(*corners, closed=True), fill=colour)
    outline: Outline
    if char in "●○":
        outline = trace_circle(x, y, round(r - 1))
    elif char in BLOCKS:
        wide = r * (BLOCKS.index(char) + 1) / 4
        outline = trace_box(x - r, y - font.size / 2, wide, font.size, radius=0)
    else:
        outline = trace_box(x - r + 2, y - font.size / 8, 2 * r - 4, font.size / 4, radius=0)
    return Shape("symbol", outline, colour, "paper" if char in "○▱" else colour, 1.5)
