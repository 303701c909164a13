"""Deterministic accounting of work, so that search and proof alternate reproducibly."""

from collections.abc import Callable

# Rough costs, in transitions of the breadth-first search. They only divide the time between the
# search and the proof, and never decide whether a proof is valid.
CALL_COST = 200  # running a handler or a property
REGION_COST = 50  # checking a region whose verdicts are cached
STATE_COST = 4  # visiting one state of a node

POLL_WORK = 50_000
"""The units of work between two checks of whether the prover must pause."""


class SliceExpired(Exception):
    """The prover has used up its time slice. Its results stay cached for the next one."""


class ProofEffort:
    """A counter of the prover's work, with the limit for the current time slice."""

    def __init__(self) -> None:
        self.done = 0
        self.allowed = 0
        self.must_stop: Callable[[], bool] = lambda: False
        self._next_look = 0

    def spend(self, work: int) -> None:
        """Add to the work done, and raise SliceExpired if the limit is reached or the search must
        stop."""
        self.done += work
        if self.done >= self._next_look:
            self._next_look = self.done + POLL_WORK
            if self.must_stop() or self.done >= self.allowed:
                raise SliceExpired
