"""The session runs by itself, step after step."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from textual.app import App
from textual.timer import Timer

from playground.session.state import State
from playground.text import commands as c
from playground.tui.gestures.part import Part

if TYPE_CHECKING:
    from playground.tui.screens.play import Play

SPEEDS = (1, 2, 5, 10, 20, 50, 100, 200)
"""Steps in a second."""

FRAMES = 20
"""How often in a second the screen is drawn while it runs, at most."""

WAITING = 3
"""Writes that may wait for the terminal before another frame: about a frame."""


def unsent(app: App[Any]) -> int:
    """How many writes wait for the terminal to take them.  Textual keeps them to itself."""
    writer = getattr(app._driver, "_writer_thread", None)
    waiting = getattr(writer, "_queue", None)
    return waiting.qsize() if waiting is not None else 0


class AutoRun(Part):
    """A run that goes on until a key ends it."""

    def __init__(self, play: Play) -> None:
        super().__init__(play)
        self._ticking: Timer | None = None
        self._speed = 1
        self._reached: State | None = None  # by the last tick of this run

    @property
    def running(self) -> str:
        """ "▶ 5 steps/s" while it runs."""
        return f"▶ {SPEEDS[self._speed]} steps/s" if self._ticking else ""

    def run_or_pause(self) -> None:
        if self._ticking is None:
            self._reached = None
            self._start()
        else:
            self.pause()
        self.play.sync()

    def pause(self) -> None:
        if self._ticking is not None:
            self._ticking.stop()
            self._ticking = None

    def change_speed(self, by: int) -> None:
        self._speed = max(0, min(len(SPEEDS) - 1, self._speed + by))
        if self._ticking is not None:
            self.pause()
            self._start()
            self.play.sync()
        else:
            self.play.notice(f"speed: {SPEEDS[self._speed]} steps in a second", wrong=False)

    def _start(self) -> None:
        rate = min(SPEEDS[self._speed], FRAMES)
        self._ticking = self.play.set_interval(1 / rate, self._tick)

    def _tick(self) -> None:
        """One frame; at a high speed several steps of it.  None while the terminal, at the end of a
        slow line, has not even taken those before it: they would go on after a key that ends it."""
        if unsent(self.play.app) > WAITING:
            return
        broken = len(self.play.game.session.state.broken)
        steps = max(1, SPEEDS[self._speed] // FRAMES)
        command = c.StepCommand() if steps == 1 else c.RunCommand("fifo", steps)
        wrong = self.play.commands.do(command, self.play.game.session.state is self._reached)
        self._reached = self.play.game.session.state
        if wrong or len(self.play.game.session.state.broken) > broken:
            self.pause()
            self.play.notice(wrong or "paused: a property is violated")
            self.play.sync()

    def action_run(self) -> None:
        self.run_or_pause()

    def action_faster(self) -> None:
        self.change_speed(1)

    def action_slower(self) -> None:
        self.change_speed(-1)
