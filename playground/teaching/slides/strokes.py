"""Draws box-drawing characters, arrowheads and bars as shapes.

A font's glyphs join only at that font's own line height, and many fonts lack some of them. Shapes
join in every viewer.
"""

from __future__ import annotations

import unicodedata
from collections import defaultdict
from collections.abc import Iterator, Mapping
from functools import cache
from typing import NamedTuple

from playground.teaching.slides.slide import GridFont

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


def draw_strokes(cells: Mapping[Point, tuple[str, str]], font: GridFont) -> Iterator[str]:
    """Yield the SVG elements for characters and their colours, given by column and row."""
    w, h = font.cell_width, font.cell_height
    paths: dict[Pen, list[str]] = defaultdict(list)
    halves: dict[tuple[Pen, bool, float], set[int]] = defaultdict(set)
    shapes = []

    def add_arm(column: int, row: int, arm: Point, pen: Pen) -> None:
        """Record the half of a cell that a line covers, so that neighbours can be merged."""
        across = (row + 0.5) * h if arm[0] else (column + 0.5) * w
        half = 2 * (column if arm[0] else row) + (sum(arm) > 0)
        for offset in (-w / 6, w / 6) if pen.weight == "DOUBLE" else (0,):
            halves[pen, bool(arm[0]), across + offset].add(half)

    for (column, row), (char, colour) in cells.items():
        x, y, name = (column + 0.5) * w, (row + 0.5) * h, unicodedata.name(char)
        arms = read_arms(char)
        if " ARC " in name:
            dx, dy = map(sum, zip(*arms, strict=True))
            paths[Pen(colour, "LIGHT", False)].append(
                f"M{x + dx * w / 2:g} {y:g}Q{x:g} {y:g} {x:g} {y + dy * w / 2:g}V{y + dy * h / 2:g}"
            )
            continue
        if not arms:
            shapes.append(_draw_shape(char, x, y, font, colour))
        for arm, weight in arms.items():
            pen = Pen(colour, weight, "DASH" in name)
            add_arm(column, row, arm, pen)
            beside = column + arm[0], row + arm[1]
            if cells.get(beside, "  ")[0] in "▲▼▶◀●○":  # the line runs on into that symbol
                add_arm(*beside, (-arm[0], -arm[1]), pen)
    for (pen, horizontal, across), covered in halves.items():
        for start, end in _find_runs(covered):
            paths[pen].append(
                f"M{start * w / 2:g} {across:g}H{end * w / 2:g}"
                if horizontal
                else f"M{across:g} {start * h / 2:g}V{end * h / 2:g}"
            )
    for pen, parts in paths.items():
        thickness = font.size / (6 if pen.weight == "HEAVY" else 12)
        dashes = f' stroke-dasharray="{w / 4:g} {w / 2:g}"' if pen.dashed else ""
        yield (
            f'<path d="{"".join(parts)}" fill="none" stroke="{pen.colour}" '
            f'stroke-width="{thickness:.1f}" stroke-linecap="square"{dashes}/>'
        )
    yield from shapes


def _find_runs(numbers: set[int]) -> Iterator[tuple[int, int]]:
    """Yield the start and the exclusive end of each run of consecutive numbers."""
    starts = sorted(n for n in numbers if n - 1 not in numbers)
    ends = sorted(n + 1 for n in numbers if n + 1 not in numbers)
    return zip(starts, ends, strict=True)


def _draw_shape(char: str, x: float, y: float, font: GridFont, colour: str) -> str:
    """Draw an arrowhead, a dot or a piece of a bar around the centre of its cell."""
    r = font.cell_width / 2
    if char in ARROWHEADS:
        dx, dy = (each * r * (0.6 if char in "▸◂▾" else 1) for each in ARROWHEADS[char])
        corners = (x + dx, y + dy), (x - dx - dy, y - dy - dx), (x - dx + dy, y - dy + dx)
        points = " ".join(f"{a:g},{b:g}" for a, b in corners)
        return f'<polygon points="{points}" fill="{colour}"/>'
    paint = f'fill="{"#fff" if char in "○▱" else colour}" stroke="{colour}" stroke-width="1.5"'
    if char in "●○":
        return f'<circle cx="{x:g}" cy="{y:g}" r="{r - 1:g}" {paint}/>'
    if char in BLOCKS:
        left, wide, tall = x - r, r * (BLOCKS.index(char) + 1) / 4, font.size
    else:
        left, wide, tall = x - r + 2, 2 * r - 4, font.size // 4
    return f'<rect x="{left:g}" y="{y - tall / 2:g}" width="{wide:g}" height="{tall}" {paint}/>'
