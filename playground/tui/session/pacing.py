"""Auto-advance, which shows each step for as long as an audience needs to read it."""

from __future__ import annotations

from abc import abstractmethod

from textual.screen import Screen
from textual.timer import Timer

PACES = (0.5, 0.7, 1.0, 1.4, 2.0)
"""The reading speeds, as multiples of the default."""

SECONDS_PER_WORD, MIN_SECONDS = 0.4, 4.0
"""The reading time per word and the minimum time per step, in seconds."""


class PacedScreen(Screen[None]):
    """A screen that can advance automatically."""

    def __init__(self) -> None:
        super().__init__()
        self._pace = PACES.index(1.0)
        self._auto: Timer | None = None

    @property
    @abstractmethod
    def read(self) -> str:
        """The text that the audience has to read."""

    @property
    @abstractmethod
    def ahead(self) -> bool:
        """Whether there is a next step."""

    @property
    @abstractmethod
    def looked_at(self) -> bool:
        """Whether the step's result is visible, which auto-advance waits for."""

    @abstractmethod
    def redraw(self) -> None:
        """Show the narration and the auto-advance indicator."""

    @abstractmethod
    def action_forward(self) -> None:
        """Advance by one step."""

    def action_auto(self) -> None:
        if self._auto is None:
            self._start_timer()
        else:
            self._stop_timer()
        self.redraw()

    def action_pace(self, by: int) -> None:
        self._pace = max(0, min(len(PACES) - 1, self._pace + by))
        self._restart_timer()
        self.notify(f"auto-advance at {PACES[self._pace]:g} times the normal speed", markup=False)

    @property
    def seconds(self) -> float:
        """The time for which auto-advance shows the current step."""
        return max(MIN_SECONDS, SECONDS_PER_WORD * len(self.read.split())) / PACES[self._pace]

    def _start_timer(self) -> None:
        self._stop_timer()
        self._auto = self.set_timer(self.seconds, self._advance)

    def _restart_timer(self) -> None:
        """Restart the timer after any step, manual or automatic. Stop at the last step."""
        if self._auto is None:
            return
        if self.ahead:
            self._start_timer()
        else:
            self._stop_timer()
            self.redraw()

    def _advance(self) -> None:
        if self.looked_at:
            self.action_forward()
        else:
            self._start_timer()

    def _stop_timer(self) -> None:
        if self._auto is not None:
            self._auto.stop()
            self._auto = None
