"""A grid of styled characters, and a finished drawing of the stage.

The grid has one string for each column of the terminal. A wide character is in its first column,
and its second holds "". Writing text leaves no half of one behind, so every row keeps its width.
"""

from collections.abc import Iterable, Sequence
from functools import lru_cache
from itertools import groupby
from typing import NamedTuple

from playground.core import Fire
from playground.protocol import Pid
from playground.text.styled_text import FILL_SEPARATOR, Line, line_width, split_characters, width
from playground.views.selection import Target

Point = tuple[int, int]

INVERTED_FILLS = frozenset({"pick", "leader", "isolated", "traitor"})
"""The fills that become inverse video on a terminal without colours. The others are left out."""


class Surface:
    """Rows of characters with their tags. Later text covers earlier text."""

    def __init__(self, columns: int, rows: int, plain: bool = False) -> None:
        self.columns = columns
        self.rows = rows
        self.plain = plain
        self._chars = [[" "] * columns for _ in range(rows)]
        self._tags = [[""] * columns for _ in range(rows)]

    def put(self, x: int, y: int, cells: Line, fill: str = "") -> None:
        """Write a line from column `x`, on the background `fill`."""
        if not 0 <= y < self.rows:
            return
        if self.plain:
            fill = "inverse" if fill in INVERTED_FILLS else ""
        chars, tags = _spread_line(cells, fill)
        if x < 0 or x + len(chars) > self.columns:
            visible = slice(max(-x, 0), max(self.columns - x, 0))
            chars = chars[visible]
            tags = tags[visible]
            x = max(x, 0)
        if chars:
            self._write(y, x, chars)
            self._tags[y][x : x + len(chars)] = tags

    def _write(self, y: int, start: int, chars: Sequence[str]) -> None:
        """Overwrite columns, and blank the other half of any wide character that this splits."""
        row = self._chars[y]
        end = start + len(chars)
        if start and not row[start]:
            row[start - 1] = " "
        if end < self.columns and not row[end]:
            row[end] = " "
        row[start:end] = chars
        # The new text itself may have been clipped in the middle of a wide character, at either
        # end.
        row[start] = row[start] or " "
        if width(row[end - 1]) > 1:
            row[end - 1] = " "

    def text(self, x: int, y: int, text: str, tag: str) -> None:
        self.put(x, y, ((text, tag),))

    def centre(self, x: int, y: int, cells: Line) -> None:
        size = line_width(cells)
        self.put(max(min(x - size // 2, self.columns - size), 0), y, cells)

    def column(self, x: int, rows: range, char: str, tag: str) -> None:
        """Draw a vertical line. Unlike `put`, it does not blank a wide character that it splits."""
        for y in rows:
            if 0 <= y < self.rows and 0 <= x < self.columns:
                self._chars[y][x] = char
                self._tags[y][x] = tag

    def is_blank(self, y: int, ignored: str = " ") -> bool:
        return y < self.rows and not "".join(self._chars[y]).strip(ignored)

    def lines(self, chips: Iterable[Chip] = ()) -> list[Line]:
        """Return the rows with `chips` on top, leaving the surface unchanged."""
        copy = Surface(self.columns, 0, self.plain)
        copy.rows = self.rows
        copy._chars = [*map(list, self._chars)]
        copy._tags = [*map(list, self._tags)]
        for chip in chips:
            for y, cells in enumerate(chip.lines, chip.y):
                copy.put(chip.x, y, cells, chip.fill)
        return [*map(_join_runs, map(tuple, copy._chars), map(tuple, copy._tags))]


@lru_cache(maxsize=2048)
def _spread_line(cells: Line, fill: str) -> tuple[list[str], list[str]]:
    """Return the character and the tag of each column."""
    chars: list[str] = []
    tags: list[str] = []
    for text, tag in cells:
        chars += _split_columns(text)
        foreground = "" if fill == "inverse" else tag
        style = f"{foreground}{FILL_SEPARATOR}{fill}" if fill else tag
        tags += [style] * (len(chars) - len(tags))
    return chars, tags


def _split_columns(text: str) -> Sequence[str]:
    """Return a string for each column: "" is the second half of a wide character."""
    if text.isascii():
        return text
    columns: list[str] = []
    for char in split_characters(text):
        if size := width(char):
            columns += [char, *[""] * (size - 1)]
        elif columns:  # a combining mark joins the character before it
            follows_wide = not columns[-1]
            columns[-2 if follows_wide else -1] += char
    return columns


@lru_cache(maxsize=256)  # a step changes few rows, and moves those of the history
def _join_runs(chars: tuple[str, ...], tags: tuple[str, ...]) -> Line:
    cells = []
    start = 0
    for tag, run in groupby(tags):
        end = start + len([*run])
        cells.append(("".join(chars[start:end]), tag))
        start = end
    return tuple(cells)


class Chip(NamedTuple):
    """The label of a message, or of several equal ones, at its place."""

    x: int
    y: int
    lines: tuple[Line, ...]
    fill: str
    keys: tuple[int, ...]

    @property
    def columns(self) -> int:
        return line_width(self.lines[0])


class Spot(NamedTuple):
    """An area that selects `target` when it is clicked."""

    columns: range
    rows: range
    target: Target


class PastLine(NamedTuple):
    """A line of the history: its row, its steps, and how it looks without them."""

    y: int
    steps: range
    empty: Line


class _Stop(NamedTuple):
    """A target of the arrow keys, with its column and its row in the grid."""

    x: int
    y: int
    target: Target

    @property
    def is_message(self) -> bool:
        return isinstance(self.target, int)


class StageDrawing:
    """The stage at one size. The chips are kept off the surface, so that they can move.

    ports      for each node, where its messages leave and arrive
    grid       the rows of targets that the arrow keys move through, each target with its column;
               it includes messages that did not fit
    past       the lines of the history, oldest first
    lifelines  the column of each node in the history
    """

    def __init__(self, surface: Surface) -> None:
        self.surface = surface
        self.chips: list[Chip] = []
        self.spots: list[Spot] = []
        self.ports: dict[Pid, Point] = {}
        self.grid: list[list[tuple[int, Target]]] = []
        self.past: list[PastLine] = []
        self.lifelines: dict[Pid, int] = {}

    def add_chip(self, chip: Chip) -> None:
        self.chips.append(chip)
        rows = range(chip.y, chip.y + len(chip.lines))
        self.spots.append(Spot(range(chip.x, chip.x + chip.columns), rows, chip.keys[0]))

    def lines(self) -> list[Line]:
        return self.surface.lines(self.chips)

    def count_used_rows(self) -> int:
        """Return the height without the last rows that have only lifelines and walls."""
        rows = range(self.surface.rows)
        ends = (y + 1 for y in rows if not self.surface.is_blank(y, ignored=" │┊║"))
        return max([*ends, *(spot.rows.stop for spot in self.spots)], default=0)

    def find_target(self, x: int, y: int) -> Target | None:
        """Return the topmost target at a position."""
        return next((s.target for s in self.spots[::-1] if x in s.columns and y in s.rows), None)

    def find_steps(self, y: int) -> range | None:
        """Return the steps in a row of the history."""
        return next((line.steps for line in self.past if line.y == y), None)

    def find_neighbour(self, target: Target | None, right: int, down: int) -> Target | None:
        """Return where an arrow key leads from `target`. `right` and `down` are -1, 0 or 1.

        Left and right follow the reading order, but from a message at the end of a row they skip
        to the next message. Up and down take the nearest target in the next row that has one, but
        never another node's timer; with no such row, they move by one in the reading order. They
        stay among the messages, or among the cards, as long as there are more in that direction.
        """
        stops = [_Stop(x, y, each) for y, row in enumerate(self.grid) for x, each in row]
        at = next((n for n, stop in enumerate(stops) if stop.target == target), None)
        if at is None:
            return stops[0].target if stops else None
        if down and (found := self._find_in_next_row(stops[at], down)):
            return found.target
        # The slice has this stop and those beyond it, in the direction of the key.
        if right and (found := _find_message_after_row(stops[at::right])):
            return found.target
        return stops[max(min(at + (right or down), len(stops) - 1), 0)].target

    def _find_in_next_row(self, start: _Stop, down: int) -> _Stop | None:
        rows = range(len(self.grid))[start.y :: down][1:]  # those below, or above
        stops = (_Stop(x, y, each) for y in rows for x, each in self.grid[y])
        # A timer in another column belongs to another node.
        allowed = [s for s in stops if s.x == start.x or not isinstance(s.target, Fire)]
        alike = [stop for stop in allowed if stop.is_message == start.is_message]
        return min(alike or allowed, key=lambda s: (s.y * down, abs(s.x - start.x)), default=None)


def _find_message_after_row(stops: Sequence[_Stop]) -> _Stop | None:
    """If the first stop is a message that ends its row, return the next message among the others.

    So left and right go from message to message, past the nodes that begin each row.
    """
    start, *ahead = stops
    row_goes_on = bool(ahead) and ahead[0].y == start.y
    if row_goes_on or not start.is_message:
        return None
    return next((stop for stop in ahead if stop.is_message), None)
