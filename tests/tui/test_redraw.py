"""Incremental redrawing leaves the terminal in the same state as a full redraw."""

from __future__ import annotations

from random import Random
from time import monotonic

import pexpect
import pyte
import pytest

from tests.tui.test_ending import start

QUIET = 0.1
"""Seconds without a byte after which a screen has settled."""

PATIENCE = 60

HELP = "─ help ─"

KEYS = ("s", "s", "s", "space", "enter", "x", "d", "h", "u", "U", "\x12", "G", "*", "1", "2", "3",
        "4", "\x1b[A", "\x1b[B", "\x1b[C", "\x1b[D", "V", "[", "]", "l")  # fmt: skip
"""Keys for steps, undo and redo, moving between and within panes, and view options."""


class Terminal:
    """An emulated terminal, with the colours of each cell."""

    def __init__(self, child: pexpect.spawn[str], columns: int, rows: int) -> None:
        self._child = child
        self._screen = pyte.Screen(columns, rows)
        self._stream = pyte.Stream(self._screen)

    def settle(self, leaving: tuple[str, ...] = (), coming: str = "") -> None:
        """Wait until the output is quiet, `leaving` is gone, and `coming` is shown."""
        until = monotonic() + PATIENCE
        while True:
            assert monotonic() < until, self.text()
            try:
                self._stream.feed(self._child.read_nonblocking(1 << 16, timeout=QUIET))
            except pexpect.TIMEOUT:
                text = self.text()
                if coming in text and not any(each in text for each in leaving):
                    return

    def press(self, *keys: str) -> None:
        for key in keys:
            self._child.send(" " if key == "space" else "\r" if key == "enter" else key)
            self.settle()

    def ask_and_leave(self) -> None:
        """Open and close the help, which flushes earlier keys, background work and notices."""
        self._child.send("?")
        self.settle(coming=HELP)
        self._child.send("\x1b")
        self.settle(leaving=(HELP, "valence …", "▌"))

    def text(self) -> str:
        return "\n".join(self._screen.display)

    def cells(self) -> list[list[pyte.screens.Char]]:
        columns, rows = range(self._screen.columns), range(self._screen.lines)
        return [[self._screen.buffer[y][x] for x in columns] for y in rows]


@pytest.mark.parametrize(("seed", "columns", "rows"), [(0, 80, 24), (1, 120, 40)])
@pytest.mark.sampled
def test_after_any_keys_the_screen_equals_a_full_redraw(seed: int, columns: int, rows: int) -> None:
    child = start()
    child.expect_exact("narration")
    child.setwinsize(rows, columns)
    terminal = Terminal(child, columns, rows)
    terminal.settle()
    terminal.press(*Random(seed).choices(KEYS, k=15))
    terminal.ask_and_leave()
    before = terminal.text(), terminal.cells()
    terminal.ask_and_leave()
    assert terminal.text() == before[0]
    assert terminal.cells() == before[1]
    child.close(force=True)
