"""Incremental redrawing leaves the terminal in the same state as a full redraw."""

from random import Random
from typing import Any

import pyte
import pytest

from playground.tui.app import Playground
from tests.tui.driver import on_screen, playing

KEYS = ("s", "s", "s", "space", "enter", "x", "d", "h", "u", "U", "ctrl+r", "G", "*", "1", "2", "3",
        "4", "up", "down", "right", "left", "V", "[", "]", "l")  # fmt: skip
"""Keys for steps, undo and redo, moving between and within panes, and view options."""


class Terminal(pyte.Screen):
    """An emulated terminal, with the colours of each cell."""

    def show(self, frames: list[str]) -> None:
        pyte.Stream(self).feed("".join(frames))
        frames.clear()

    def cells(self) -> list[list[pyte.screens.Char]]:
        return [[self.buffer[y][x] for x in range(self.columns)] for y in range(self.lines)]


@pytest.mark.usefixtures("every_frame")
@pytest.mark.parametrize(("seed", "columns", "rows"), [(0, 80, 24), (1, 120, 40)])
@on_screen
async def test_after_any_keys_the_screen_equals_a_full_redraw(
    seed: int, columns: int, rows: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    frames: list[str] = []

    def record(app: Playground, _screen: Any, update: Any) -> None:
        if update is not None and not app._batch_count:
            frames.append(update.render_segments(app.console))

    monkeypatch.setattr(Playground, "_display", record)
    updated, redrawn = Terminal(columns, rows), Terminal(columns, rows)
    async with playing(size=(columns, rows)) as d:
        await d.press(*Random(seed).choices(KEYS, k=15))
        await d.pilot.pause(0.2)  # for the verdicts that are computed in idle time
        await d.pilot.pause()
        updated.show(frames)
        for widget in d.app.screen.walk_children(with_self=True):
            widget.refresh()
        await d.pilot.pause()
        redrawn.show(frames)
    assert updated.display == redrawn.display
    assert updated.cells() == redrawn.cells()
