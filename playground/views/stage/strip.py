"""One line of the history, which knows where there is still room for text."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from playground.text.styled_text import Line, line_width
from playground.views.stage.surface import Surface

LEFT, RIGHT = -1, 1


class Slot(NamedTuple):
    """A free stretch of `columns`, which begins at column `edge` and runs LEFT or RIGHT."""

    edge: int
    direction: int
    columns: int


def choose_slot(slots: Sequence[Slot], columns: int) -> Slot:
    """Return the first slot that has this many columns, or else the widest."""
    return max(slots, key=lambda slot: min(slot.columns, columns))


class Strip:
    """A line of characters. Text takes its columns, while a drawn line leaves them free."""

    def __init__(self, columns: int) -> None:
        self._surface = Surface(columns, 1)
        self._taken = [False] * columns

    def draw_line(self, start: int, end: int, char: str, tag: str) -> None:
        """Draw a line, which later text may cover."""
        self._surface.text(start, 0, char * (end - start), tag)

    def write(self, x: int, cells: Line) -> None:
        self._surface.put(x, 0, cells)
        self.reserve(x, x + line_width(cells))

    def fill(self, slot: Slot, cells: Line) -> None:
        """Write text at the edge of a slot."""
        start = slot.edge if slot.direction == RIGHT else slot.edge + 1 - line_width(cells)
        self.write(start, cells)

    def reserve(self, start: int, end: int) -> None:
        for x in range(max(start, 0), min(end, len(self._taken))):
            self._taken[x] = True

    def measure_slot(self, x: int, direction: int) -> Slot:
        """Return the room from column `x` on, which is empty if that column is taken."""
        end = x
        while 0 <= end < len(self._taken) and not self._taken[end]:
            end += direction
        return Slot(x, direction, abs(end - x))

    def find_slot(self, x: int, direction: int) -> Slot:
        """Return the nearest room from column `x` on."""
        while 0 <= x < len(self._taken) and self._taken[x]:
            x += direction
        return self.measure_slot(x, direction)

    def finish(self) -> Line:
        return self._surface.lines()[0]
