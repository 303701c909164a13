"""Draws a row of the past without shortening anything, for text that is printed.

The screen has few lines, and the selection's details supply what a row leaves out. Printed text is
the other way round. So a label, a caption or an output that does not fit whole goes on a further
line, after a sign on its node's lifeline, and is wrapped if it is too long even for that:

    30  │         p2───────▶●──────────●
        │         ╰ Accept (1,p2) B    │
        │         │         ★ Decided B
"""

import sys
from collections.abc import Callable

from playground.protocol import Pid
from playground.text.styled_text import Line, line, line_width, wrap
from playground.views.message_labels import Labels
from playground.views.stage.history import RowPainter
from playground.views.stage.lifelines import Lifelines
from playground.views.stage.line_buffer import LEFT, RIGHT, FreeSpace, LineBuffer, choose_space
from playground.views.stage.outputs import find_adjacent_space, try_beside
from playground.views.stage.past import HistoryRow, RowOutput

UNLIMITED_COLUMNS = sys.maxsize

PADDING = 2
"""The spaces on both sides of a text."""


def draw_whole_row(
    row: HistoryRow, lifelines: Lifelines, labels: Labels, spell: Callable[[str], str] = str
) -> tuple[Line, ...]:
    """Return the lines of a row. `spell` rewrites each text before it is measured."""
    return _WholeRowPainter(row, lifelines, labels, spell).draw()


class _WholeRowPainter(RowPainter):
    """Draws the screen's shapes, and differs only in where it puts their texts."""

    def __init__(
        self, row: HistoryRow, lifelines: Lifelines, labels: Labels, spell: Callable[[str], str]
    ) -> None:
        payload = row.content.pattern.payload
        super().__init__(row, lifelines, labels[payload] if payload else None)
        self._spell = spell

    def draw(self) -> tuple[Line, ...]:
        self._draw_number()
        self._draw_steps([])
        # A node's outputs keep their order: each goes below the line of the one before it.
        next_line: dict[Pid, int] = {}
        for output in sorted(self._content.outputs, key=lambda output: self._x[output.pid]):
            next_line[output.pid] = self._write_output(output, next_line.get(output.pid, 0)) + 1
        return tuple(buffer.finish() for buffer in self._buffers)

    def _write_output(self, output: RowOutput, first_line: int) -> int:
        """Write an output on the first line that has room, and return the last line it takes."""
        x = self._x[output.pid]
        output = output._replace(text=self._spell(output.text))
        has_symbol = first_line == 0 and self._pattern.shape != "rule" and not output.is_wrong
        if has_symbol and try_beside(self._buffer, self._lifelines, self._content, output):
            return 0
        sign = line(("✗" if output.is_wrong else "★", output.tag))
        cells = line((output.text, output.tag))
        for index in range(max(first_line, 1), len(self._buffers)):
            buffer = self._buffers[index]
            is_free = buffer.measure_space(x, RIGHT).columns > 0
            if is_free and (space := find_adjacent_space(buffer, x, line_width(cells) + PADDING)):
                buffer.write(x, sign)
                _fill(buffer, space, cells)
                return index
        self._write_below(x, cells, sign, sign)
        return len(self._buffers) - 1

    def _write_rule_caption(self) -> None:
        cells = line(
            (self._spell(self._content.caption), "dim" if self._tag == "wire" else self._tag)
        )
        columns = sorted(self._x.values())
        spaces = [self._buffer.find_space(x, RIGHT) for x in (columns[-1] + 1, columns[0] + 2)]
        self._write_whole(cells, spaces, columns[0])

    def _compose_text(self) -> Line:
        """Return the text of a mark or an arrow, without the spaces around it."""
        (_, *before), after = self._affixes
        remark = self._format_remark(), "bad" if self._pattern.tag == "bad" else "dim"
        cells = line(*before, *self._fit_label(UNLIMITED_COLUMNS), *after, remark)
        return tuple((self._spell(text), tag) for text, tag in cells)

    def _measure_text(self) -> int:
        return line_width(self._compose_text()) + PADDING

    def _write_text(self, spaces: list[FreeSpace]) -> None:
        self._write_whole(self._compose_text(), spaces, self._x[self._content.senders[0]])

    def _write_whole(self, cells: Line, spaces: list[FreeSpace], x: int) -> None:
        """Write a text into the first space that holds it, or else below, from a hook at `x`."""
        columns = line_width(cells) + PADDING
        space = choose_space(spaces, columns)
        if space.columns >= columns:
            _fill(self._buffer, space, cells)
        else:
            self._write_below(x, cells, line(("╰", self._tag)), line(("╯", self._tag)))

    def _write_below(self, x: int, cells: Line, sign_before: Line, sign_after: Line) -> None:
        """Add lines for a text: after a sign at column `x`, or before one if that has more room."""
        buffer = self._add_line()
        sides = buffer.measure_space(x + 1, RIGHT), buffer.measure_space(x - 1, LEFT)
        space = choose_space(sides, line_width(cells) + PADDING)
        buffer.write(x, sign_before if space.direction == RIGHT else sign_after)
        first, *rest = wrap(cells, space.columns - PADDING)
        _fill(buffer, space, first)
        for part in rest:
            buffer = self._add_line()
            buffer.reserve(0, self._lifelines.columns)  # nothing else may seem to continue the text
            _fill(buffer, space, part)


def _fill(buffer: LineBuffer, space: FreeSpace, cells: Line) -> None:
    buffer.fill(space, line(" ", *cells, " "))
