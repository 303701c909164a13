"""The nodes of a cluster side by side, with walls at partitions and arrows for messages."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import pairwise
from typing import NamedTuple

from playground.protocol import Pid
from playground.protocol.labels import SEPARATOR
from playground.text.elision import elide
from playground.text.styled_text import Cell, Line, line, merge_cells, pad, width
from playground.views.partitions import CUT_OFF_LABEL
from playground.views.view import NodeView

PARTITION_WALL: Cell = ("┃", "bad")
BOX = ("╭─╮", "│ │", "│ │", "│ │", "╰─╯")

MIN_COLUMN_WIDTH = 8
"""The minimum width of a node on the map."""

BOXED_ROWS = 15
"""The minimum height at which each node gets a box."""


class Row(NamedTuple):
    """A line of the cluster map, with the node or message key of each clickable range."""

    cells: Line
    targets: Sequence[tuple[range, Pid | int]] = ()


class Badge(NamedTuple):
    """A node's symbol, status words and colour on the map, such as "★" and ("LEADER", "term 7")."""

    sign: str
    words: tuple[str, ...]
    tag: str


class Multicast(NamedTuple):
    """Travelling messages of one kind from one node, with a message key for each receiver."""

    src: Pid
    kind: str
    keys: Mapping[Pid, int]
    tag: str


def node_badge(view: NodeView) -> Badge:
    if not view.up:
        return Badge("✖", ("crashed",), "bad")
    words = tuple((view.status or view.role.partition(",")[0]).split(SEPARATOR))
    if view.corrupt:
        return Badge("☠", words, "bad")
    if view.leads:
        return Badge("★", words, "warn" if view.cut == CUT_OFF_LABEL else "good")
    return Badge("●", words, "")


class ClusterMap:
    """The layout of the cluster map: a column for each node, grouped by side of the partition."""

    def __init__(
        self, sides: Sequence[Sequence[Pid]], badges: Mapping[Pid, Badge], columns: int
    ) -> None:
        self._sides, self._badges, self._columns = sides, badges, columns
        room = columns - len(sides) + 1
        needs = {pid: _column_width(pid, badges[pid]) for side in sides for pid in side}
        self.fits = sum(needs.values()) <= room
        even = room // len(needs)
        spare = (room - sum(needs.values())) // len(needs)
        # Equal columns keep the nodes in place when a status changes.
        equal = max(needs.values()) <= even
        self._boxes_fit = max(needs.values()) + 2 <= even
        self._spans: dict[Pid, range] = {}
        x = 0
        for side in sides:
            for pid in side:
                self._spans[pid] = range(x, x + (even if equal else needs[pid] + spare))
                x = self._spans[pid].stop
            x += 1
        self._walls = [self._spans[side[-1]].stop for side in sides[:-1]]

    def draw_nodes(self, rows: int, moved: Iterable[Pid]) -> list[Row]:
        """Draw the names and statuses of the nodes for a view that is `rows` high."""
        boxed = rows >= BOXED_ROWS and self._boxes_fit
        grid = [self._blank_cells() for _ in range(3 + 2 * boxed)]
        for pid, span in self._spans.items():
            sign, words, tag = self._badges[pid]
            inner = len(span) - 1 - 2 * boxed
            if boxed:
                for cells, edge in zip(grid, BOX, strict=True):
                    _write_text(
                        cells, span.start, edge[0] + edge[1] * inner + edge[2], tag or "frame"
                    )
                _write_text(grid[-1], self._x(pid), "┬", tag or "frame")
            detail = SEPARATOR.join(words[1:])
            texts = f"{sign} {pid}", words[0], detail if width(detail) <= inner else words[1]
            tags = tag or ("now" if pid in moved else "name"), tag, tag or "dim"
            for cells, text, look in zip(grid[boxed:], texts, tags, strict=False):
                centred = " " * ((inner - width(text)) // 2) + text
                _write_text(
                    cells, span.start + boxed, pad(centred, inner), f"on {look}" if tag else look
                )
        targets = [(span, pid) for pid, span in self._spans.items()]
        return [Row(line(*merge_cells(cells)), targets) for cells in grid]

    def draw_network(self, labels: Sequence[str]) -> Row:
        """Draw the line that joins the nodes of each side, with the side's label."""
        cells = self._blank_cells()
        for side, label in zip(self._sides, labels, strict=True):
            start, stop = self._spans[side[0]].start, self._spans[side[-1]].stop - 1
            _write_text(cells, start, "─" * (stop - start), "bad" if label else "frame")
            for pid in side:
                _write_text(cells, self._x(pid), "┴", "bad" if label else "frame")
            text = f" {label} " if label and len(label) + 2 <= stop - start else label
            _write_text(cells, start + (stop - start - len(text)) // 2, text, "bad")
        return Row(line(*merge_cells(cells)))

    def draw_arrows(self, multicasts: Iterable[Multicast]) -> Iterator[Row]:
        for src, kind, keys, tag in multicasts:
            cells, origin = self._blank_cells(), self._x(src)
            stops = sorted([origin, *map(self._x, keys)])
            left, right = stops[0], stops[-1]
            _write_text(cells, left, "─" * (right - left), tag)
            for x in stops:
                _write_text(cells, x, "○" if x == origin else "▶" if x > origin else "◀", tag)
            self._draw_label(cells, kind, stops, "kind" if tag == "arrow" else tag)
            targets = [(self._spans[dst], key) for dst, key in keys.items()]
            yield Row(line(*merge_cells(cells)), [*targets, (range(self._columns), targets[0][1])])

    def empty_row(self) -> Row:
        return Row(line(*merge_cells(self._blank_cells())))

    def _draw_label(self, cells: list[Cell], text: str, stops: list[int], tag: str) -> None:
        """Write a label on an arrow: in a wide enough gap, else beside it, else centred."""
        size, left, right = width(text), stops[0], stops[-1]
        places = [(a + b + 1 - size) // 2 for a, b in pairwise(stops) if b - a > size]
        for x in (*places, right + 2, left - 1 - size):
            if (
                0 <= x <= self._columns - size
                and PARTITION_WALL not in cells[max(x - 2, 0) : x + size + 2]
            ):
                _write_text(cells, x, text, tag)
                return
        text = elide(text, right - left - 1)
        _write_text(cells, (left + right + 1 - width(text)) // 2, text, tag)

    def _x(self, pid: Pid) -> int:
        span = self._spans[pid]
        return span.start + (len(span) - 2) // 2

    def _blank_cells(self) -> list[Cell]:
        cells = [(" ", "")] * self._columns
        for x in self._walls:
            cells[x] = PARTITION_WALL
        return cells


def _column_width(pid: Pid, shown: Badge) -> int:
    return max(MIN_COLUMN_WIDTH, width(pid) + 3, *(width(word) + 1 for word in shown.words[:2]))


def _write_text(cells: list[Cell], x: int, text: str, tag: str) -> None:
    """Overwrite a row with text from column `x`. The row has one cell per terminal column."""
    size = width(text)
    chars = text if size == len(text) else [text, *[""] * (size - 1)]
    cells[x : x + size] = [(char, tag) for char in chars]
