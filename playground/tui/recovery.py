"""Keeps the app open after an internal error, with a one-line notice and a crash report."""

from typing import Any

from textual import events
from textual.dom import DOMNode
from textual.screen import Screen

from playground.player import host
from playground.text.styled_text import make_visible
from playground.tui.crash_report import CrashReport
from playground.tui.notices import Notices
from playground.tui.textual_internals import unhandled_exception

NOTICE_SECONDS = 10.0

REPAINT_DELAY = 0.05
"""The delay in seconds between the first key after an error and a repaint of the whole screen.

Widgets redraw only what has changed, so what the error left blank would otherwise stay blank.
"""

NOTICE_SEVERITY = "internal"
"""Textual makes it a class of the notification, which the style sheet keeps to one line."""


class RecoveringApp(Notices):
    """After an error, a screen's `recover` method, if it has one, lets its keys act again.

    Recovering and the notice both redraw, which may raise again. A screen therefore recovers only
    once until the next key or click.
    """

    recovers_headless = False
    """Whether an app without a terminal goes on too. Nobody would see its notice, so by default it
    ends, and the test or generator that runs it fails.
    """

    def __init__(self) -> None:
        super().__init__()
        self.report = CrashReport()
        self._notice = ""
        self._recovered: set[Screen[Any]] = set()  # since the last key or click

    @property
    def broken(self) -> bool:
        """Whether an exception ended the app."""
        return unhandled_exception(self) is not None

    def report_crash(self, error: Exception) -> None:
        self.report.add(error)

    async def on_event(self, event: events.Event) -> None:
        if self._recovered and isinstance(event, events.Key | events.MouseDown | events.Paste):
            self._recovered.clear()
            self.set_timer(REPAINT_DELAY, self.refresh)
        await super().on_event(event)

    def handle_error(self, error: Exception, source: DOMNode) -> None:
        if self.is_headless and not self.recovers_headless:
            self.crash_with(error)
            return
        if self.report.add(error):
            self._notice = self._describe_report()
            self.call_later(self._show_notice)
        for screen in self._find_affected(source):
            if screen not in self._recovered:
                self._recovered.add(screen)
                screen.call_later(self._recover, screen)  # by then, a new dialog is mounted

    def _find_affected(self, source: DOMNode) -> list[Screen[Any]]:
        """Return the screen of `source` and those below it, from the top.

        The app runs the key bindings of the top screen. A dialog above a failing screen stays,
        since it may be the way to another state.
        """
        stack = self.screen_stack
        parents = source.ancestors_with_self
        for index, screen in enumerate(stack):
            if screen in parents:
                return stack[index::-1]
        return stack[::-1] if source is self else []

    def _recover(self, screen: Screen[Any]) -> None:
        with self.guard(screen):
            if hasattr(screen, "recover"):
                screen.recover()
        self._show_notice()

    def _describe_report(self) -> str:
        path = self.report.path
        where = host.current.announce_report(path) if path else "no report could be written"
        return make_visible(f"internal error; {where}")

    def _show_notice(self) -> None:
        self.notify(self._notice, severity=NOTICE_SEVERITY, timeout=NOTICE_SECONDS, markup=False)
