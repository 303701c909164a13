"""Drives the real app: keys and clicks go in, the text of the screen comes out."""

import asyncio
import functools
import re
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager
from pathlib import Path
from time import monotonic
from typing import Any

from textual._context import visible_screen_stack
from textual.pilot import Pilot
from textual.widgets import Input

from playground.catalog.course import CoursePlace, load
from playground.player.open_session import OpenSession
from playground.session.session import Session
from playground.tui.app import Playground
from playground.tui.screens.course import ContentsScreen
from playground.tui.screens.play import Play
from tests.tui.clock import clock, run_ready_tasks

DUEL = "consensus/px_duel"

PATIENCE = 150
"""The seconds after which a wait counts as a hang."""


def on_screen[**P](test: Callable[P, Awaitable[None]]) -> Callable[P, None]:
    """Run an async test in its own event loop."""

    @functools.wraps(test)
    def run(*args: P.args, **kwargs: P.kwargs) -> None:
        async def whole() -> None:
            await test(*args, **kwargs)

        asyncio.run(whole())

    return run


class Driver:
    """The screen from the user's point of view."""

    def __init__(self, app: Playground, pilot: Pilot[int]) -> None:
        self.app = app
        self.pilot = pilot

    @property
    def play(self) -> Play:
        screen = self.app.screen_stack[0]
        assert isinstance(screen, Play)
        return screen

    @property
    def where(self) -> str:
        """The name of the screen's class."""
        return type(self.app.screen).__name__

    @property
    def session(self) -> Session:
        return self.play.opened.session

    @property
    def step(self) -> int:
        return self.session.state.step

    @property
    def highlighted(self) -> str:
        """The id of the current message."""
        flight = self.play.selection.flight
        return flight.name if flight else ""

    @property
    def listed(self) -> list[str]:
        """The ids of the messages that the filter lets through, in the queue's order."""
        selection = self.play.selection
        return [selection.state.flights[key].name for key in selection.keys]

    @property
    def focus(self) -> str:
        """The id of the focused widget."""
        return (self.app.focused and self.app.focused.id) or ""

    async def press(self, *keys: str) -> None:
        await self.pilot.press(*keys)
        await self.pilot.pause()

    async def click(self, words: str, nth: int = 0, **how: Any) -> None:
        """Click on text, with the button, `times` or modifiers of `Pilot.click`."""
        await self.click_at(*self.find(words, nth), **how)

    async def click_at(self, x: int, y: int, **how: Any) -> None:
        """Click the widget at a screen position."""
        widget, region = self.app.screen.get_widget_at(x, y)
        await self.pilot.click(widget, offset=(x - region.x, y - region.y), **how)
        await self.pilot.pause()

    def find(self, words: str, nth: int = 0) -> tuple[int, int]:
        """Return the screen position of the `nth` occurrence of some text, in reading order."""
        rows = enumerate(self.text().splitlines())
        found = [(at.start(), y) for y, row in rows for at in re.finditer(re.escape(words), row)]
        assert len(found) > nth, f"{words!r} is not on the screen:\n{self.text()}"
        return found[nth]

    async def begin(self, key: str) -> None:
        """Press a key that starts a long task, and wait only until its progress dialog appears."""
        self.app.simulate_key(key)
        await self.until(lambda: self.where == "LongRunScreen" and " of " in self.text())

    async def type(self, text: str) -> None:
        """Set the focused input's text at once, which is faster than pressing keys."""
        focused = self.app.focused
        assert isinstance(focused, Input)
        focused.value = text
        focused.cursor_position = len(text)
        await self.pilot.pause()

    async def command(self, line: str) -> None:
        """Execute a command through the command line."""
        await self.press("colon")
        await self.type(line)
        await self.press("enter")

    async def until(self, so: Callable[[], object]) -> None:
        """Wait for a condition, such as a result from another process."""
        end, pause = monotonic() + PATIENCE, 0.02
        while not so():
            assert monotonic() < end, self.text()
            await asyncio.sleep(pause)
            pause = min(1.3 * pause, 0.2)  # a condition may render the screen
        await self.pilot.pause()

    async def run_until(self, so: Callable[[], object]) -> None:
        """Let a live run go on until a condition holds, for at most a simulated minute."""
        end = clock.now + 60
        while not so():
            assert clock.now < end, self.text()
            for _ in range(5):
                clock.now += 0.05
                await run_ready_tasks()
        await self.pilot.pause()

    async def pass_time(self, seconds: float) -> None:
        """Advance the simulated clock, in parts so that a timer can set another."""
        for _ in range(10):
            clock.now += seconds / 10
            await self.pilot.pause()

    def text(self) -> str:
        """Return the text on the screen."""
        visible_screen_stack.set(self.app._background_screens)  # they show through a dialog
        return "\n".join(s.text for s in self.app.screen._compositor.render_strips())

    def pane(self, name: str) -> str:
        """Return the text of a pane by its id, or "" if the pane is not on the screen."""
        x, y, columns, rows = self.app.screen.query_one(f"#{name}").region
        strips = self.app.screen._compositor.render_strips()[y : y + rows]
        return "\n".join(strip.crop(x, x + columns).text for strip in strips)

    def prose(self, name: str) -> str:
        """Return the words in a pane as one line, without its frame."""
        return " ".join(re.sub("[│▎]", " ", self.pane(name)).split())

    def notices(self) -> str:
        """Return the text of all visible notifications."""
        return "\n".join(n.message for n in self.app._notifications)

    def log(self) -> list[str]:
        """Return the commands in the log."""
        from playground.text.styled_text import plain_text
        from playground.tui.widgets.prose import Log

        lines = [plain_text(cells) for cells in self.play.query_one(Log)._entries]
        return [text.removeprefix("> ") for text in lines if text.startswith("> ")]


@asynccontextmanager
async def playing(
    name: str = DUEL,
    size: tuple[int, int] = (120, 40),
    until: int | None = 0,
    details: bool = False,
) -> AsyncIterator[Driver]:
    """Open a scenario or protocol on the screen, by default at its start and on the stage."""
    async with starting(Playground(opened=OpenSession.open(name, until)), size) as driver:
        if details and not driver.play.panes.details:
            await driver.press("tab")
        yield driver


def contents(path: Path) -> Playground:
    """Return an app that shows a course's table of contents."""
    return Playground(first=lambda: ContentsScreen(CoursePlace(load(path))))


@asynccontextmanager
async def starting(app: Playground, size: tuple[int, int] = (120, 40)) -> AsyncIterator[Driver]:
    app.animation_level = "none"
    async with app.run_test(size=size, notifications=True) as pilot:
        await pilot.pause()
        yield Driver(app, pilot)
    if app.opened is not None:
        app.opened.close()
