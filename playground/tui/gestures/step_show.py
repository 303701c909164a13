"""Animates the steps of one command, so that the user can see each of them happen."""

from __future__ import annotations

from collections.abc import Callable

from textual.screen import Screen
from textual.timer import Timer

from playground.session.session import Session

MAX_TOTAL_SECONDS, MAX_STEP_SECONDS = 1.5, 0.3
"""The maximum duration in seconds of the whole animation, and of one step."""

MAX_STEPS = 40
"""The most steps to animate; more would only flicker."""


class StepAnimation:
    """Animates the display while the session is already in its final state.

    Any key ends the animation, and TEXTUAL_ANIMATIONS=none disables it.
    """

    def __init__(
        self, screen: Screen[None], session: Session, show: Callable[[int, int | None], None]
    ) -> None:
        """`show(since, until)` shows the state after step `until`, or else the current state."""
        self._screen = screen
        self._session = session
        self._show = show
        self._timers: list[Timer] = []
        self._first = self._shown = 0

    def begin(self, first: int) -> None:
        """Show the steps after `first`."""
        self.stop()
        steps = self._session.state.step - first
        if not 1 < steps <= MAX_STEPS or self._screen.app.animation_level == "none":
            self._show(first, None)
            return
        self._first = self._shown = first
        self._timers = [
            self._screen.set_interval(
                min(MAX_TOTAL_SECONDS / steps, MAX_STEP_SECONDS), self._show_next
            ),
            self._screen.set_timer(MAX_TOTAL_SECONDS, self.end),  # a slow terminal falls behind
        ]
        self._show_next()

    def _show_next(self) -> None:
        self._shown += 1
        if self._shown < self._session.state.step:
            self._show(self._first, self._shown)
        else:
            self.end()

    def end(self) -> None:
        """End the animation and show the current state."""
        if self.stop():
            self._show(self._first, None)

    def stop(self) -> bool:
        """Stop the animation and return whether it was running."""
        timers, self._timers = self._timers, []
        for timer in timers:
            timer.stop()
        return bool(timers)
