"""Deterministic accounting of work, so that search and proof alternate reproducibly."""

from __future__ import annotations

from collections.abc import Callable

# Costs, in transitions of the breadth-first search.
CALL = 200
REGION = 50
STATE = 4

POLL_WORK = 50_000
"""The work between two checks of the bounds."""


class Pause(Exception):
    """The prover's turn is over. Its results so far stay cached."""


class Effort:
    """The work done, and how much is allowed so far."""

    def __init__(self) -> None:
        self.done = 0
        self.allowed = 0
        self.must_stop: Callable[[], bool] = lambda: False
        self._next_look = 0

    def spend(self, work: int) -> None:
        """Count work, and raise Pause if the turn is over."""
        self.done += work
        if self.done >= self._next_look:
            self._next_look = self.done + POLL_WORK
            if self.must_stop() or self.done >= self.allowed:
                raise Pause
