"""A table that fills its area, in the largest letters that fit."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from itertools import zip_longest

from playground.teaching.compare.verdict_table import VerdictTable
from playground.text.elision import elide_line
from playground.text.styled_text import Line, clip_line, line, line_width, make_visible, width, wrap
from playground.tui.widgets.large import LARGE_FONT, draw_large
from playground.tui.widgets.large_pictures import draw_large_pictures
from playground.tui.widgets.lines import Lines
from playground.views.hues import Hues
from playground.views.pictures import Drawings


class Board(Lines, can_focus=False):
    """Verdicts in a column for each lane."""

    def __init__(self, id: str = "board") -> None:
        super().__init__(id=id)

    def set_content(self, lanes: Sequence[str], table: VerdictTable, room: tuple[int, int]) -> None:
        """Show a verdict table within `room` (columns, rows)."""
        columns, rows = room
        names = [make_visible(name) for name, _, _ in table.rows]
        label = max(map(width, names), default=0) + 4
        each = max((columns - label) // max(len(lanes), 1), 8)
        titles = [wrap(line((make_visible(name), "strong")), each - 2) for name in lanes]
        head = [_draw_row((), cells, label, each) for cells in zip_longest(*titles, fillvalue=())]
        if table.about:
            head.append(_draw_row((), [line((table.about, "dim"))] * len(lanes), label, each))
        full = [(name, row[1]) for name, row in zip(names, table.rows, strict=True)]
        signs = [(name, row[2]) for name, row in zip(names, table.rows, strict=True)]
        for variant in (full, signs):
            drawn = [_draw_large_row(name, cells, label, each) for name, cells in variant]
            if len(variant) * LARGE_FONT.rows + len(head) <= rows and all(drawn):
                self.show(_centre_vertically([head, *drawn], rows))
                return
        small = [[_draw_row(line((name, "strong")), cells, label, each)] for name, cells in full]
        self.show(_centre_vertically([head, *small], rows))

    def list_messages(self, lanes: Mapping[str, Sequence[Line]], columns: int) -> None:
        """Show a column of lines below the name of each lane."""
        each = (columns - 2) // len(lanes)
        named = ([line((make_visible(name), "strong")), *lines] for name, lines in lanes.items())
        rows = zip_longest(*named, fillvalue=())
        self.show([_draw_row((), [elide_line(c, each - 1) for c in row], 2, each) for row in rows])

    def draw(self, lanes: Mapping[str, Drawings], room: tuple[int, int], hues: Hues) -> None:
        """Show the pictures of the lanes instead, each below its name."""
        columns, rows = room
        each = (columns - 2) // len(lanes)
        names = [line((make_visible(name).center(each - 2), "strong")) for name in lanes]
        enlarged = [
            draw_large_pictures(pictures, each - 2, rows - 2, hues) for pictures in lanes.values()
        ]
        below = [_draw_row((), cells, 2, each) for cells in zip_longest(*enlarged, fillvalue=())]
        self.show(_centre_vertically([[_draw_row((), names, 2, each)], below], rows))


def _draw_row(name: Line, cells: Sequence[Line], label: int, each: int) -> Line:
    return line(
        "  ", *_pad_line(name, label - 2), *(c for cell in cells for c in _pad_line(cell, each))
    )


def _pad_line(cells: Line, columns: int) -> Line:
    cut = clip_line(cells, columns - 1)
    return line(*cut, " " * (columns - line_width(cut)))


def _draw_large_row(name: str, cells: Sequence[Line], label: int, each: int) -> list[Line]:
    """Draw a row's cells in large letters; return no lines if any does not fit."""
    drawn = [draw_large(cell, each - 2) for cell in cells]
    if any(part is None or len(part) > LARGE_FONT.rows for part in drawn):
        return []
    rows = [
        [part[y] if part and y < len(part) else () for part in drawn]
        for y in range(LARGE_FONT.rows)
    ]
    middle = LARGE_FONT.rows // 2
    return [
        _draw_row(line((name if y == middle else "", "strong")), row, label, each)
        for y, row in enumerate(rows)
    ]


def _centre_vertically(parts: Sequence[list[Line]], rows: int) -> list[Line]:
    """Centre the parts vertically, with up to two blank rows between them."""
    used = sum(map(len, parts))
    between = max(0, min(2, (rows - used) // (len(parts) + 1)))
    above = max(0, (rows - used - between * (len(parts) - 1)) // 2)
    lines: list[Line] = [()] * above
    for part in parts:
        lines += [*part, *[()] * between]
    return lines
