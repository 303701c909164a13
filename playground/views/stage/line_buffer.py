"""One line of the history, which knows where there is still room for text."""

from collections.abc import Sequence
from typing import NamedTuple

from playground.text.styled_text import Line, line_width
from playground.views.stage.surface import Surface

LEFT, RIGHT = -1, 1


class FreeSpace(NamedTuple):
    """A number of free `columns`, which begin at column `edge` and run LEFT or RIGHT."""

    edge: int
    direction: int
    columns: int


def choose_space(spaces: Sequence[FreeSpace], columns: int) -> FreeSpace:
    """Return the first space that has this many columns, or else the widest."""
    return max(spaces, key=lambda space: min(space.columns, columns))


class LineBuffer:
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

    def fill(self, space: FreeSpace, cells: Line) -> None:
        """Write text at the edge of a space."""
        start = space.edge if space.direction == RIGHT else space.edge + 1 - line_width(cells)
        self.write(start, cells)

    def reserve(self, start: int, end: int) -> None:
        for x in range(max(start, 0), min(end, len(self._taken))):
            self._taken[x] = True

    def measure_space(self, x: int, direction: int) -> FreeSpace:
        """Return the room from column `x` on, which is empty if that column is taken."""
        end = x
        while 0 <= end < len(self._taken) and not self._taken[end]:
            end += direction
        return FreeSpace(x, direction, abs(end - x))

    def find_space(self, x: int, direction: int) -> FreeSpace:
        """Return the nearest room from column `x` on."""
        while 0 <= x < len(self._taken) and self._taken[x]:
            x += direction
        return self.measure_space(x, direction)

    def finish(self) -> Line:
        return self._surface.lines()[0]
