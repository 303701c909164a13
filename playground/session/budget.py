"""A limit on the work of looking ahead, which is the same on every machine."""

from __future__ import annotations

from playground.session.state import State

LOOKAHEAD_WORK = 150_000
STEP_WORK = 100
"""The limit of one lookahead, in messages in flight summed over its steps, and a step's own cost.

Behind a partition, retransmissions can pile up without end, and each step then costs more.
"""


class Budget:
    """The work that is left for one or more lookaheads."""

    def __init__(self, work: int = LOOKAHEAD_WORK) -> None:
        self._left = work

    @property
    def is_spent(self) -> bool:
        return self._left <= 0

    def spend(self, state: State) -> None:
        """Count a step from this state."""
        self._left -= STEP_WORK + len(state.flights)
