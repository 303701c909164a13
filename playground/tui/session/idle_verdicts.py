"""Computes the verdicts that need lookahead in idle time, so that they never delay a key press."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from time import perf_counter

from textual.screen import Screen
from textual.timer import Timer

from playground.session.state import State
from playground.session.verdicts import Computation, Status
from playground.tui.session.open_session import OpenSession

IDLE_SECONDS = 0.15
"""The idle time in seconds before slow verdicts are computed."""

SLICE_SECONDS, PAUSE_SECONDS = 0.005, 0.002
"""The length in seconds of one slice of work, and of the pause for keys and drawing after it."""


class IdleVerdicts:
    """Computes the verdicts for a screen's current state and passes them to `show`."""

    def __init__(
        self, screen: Screen[None], opened: OpenSession, show: Callable[[dict[str, Status]], None]
    ) -> None:
        self._screen = screen
        self._opened = opened
        self._show = show
        self._timer: Timer | None = None

    def schedule(self) -> None:
        """Schedule the verdicts for the next idle period."""
        self.cancel()
        session = self._opened.session
        goals = {p.name for p in session.properties if p.kind == "eventually"}
        broken = {b.property for b in session.state.broken}
        if goals - set(session.state.goals) - broken:
            slowly = partial(self._compute, session.state, session.judging())
            self._timer = self._screen.set_timer(IDLE_SECONDS, slowly)

    def cancel(self) -> None:
        if self._timer is not None:
            self._timer.stop()
            self._timer = None

    def _compute(self, state: State, slowly: Computation[dict[str, Status]]) -> None:
        """Compute for one time slice, and schedule the next unless the state has changed."""
        self._timer = None
        until = perf_counter() + SLICE_SECONDS
        while self._opened.session.state is state:
            try:
                next(slowly)
            except StopIteration as stop:
                self._show(stop.value)
                return
            if perf_counter() > until:
                self._timer = self._screen.set_timer(
                    PAUSE_SECONDS, partial(self._compute, state, slowly)
                )
                return
