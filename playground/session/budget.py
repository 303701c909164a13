"""A limit on the work of looking ahead, which is the same on every machine.

A run that never ends and never repeats itself is usually one in which something grows: a log, a
queue of retries, or the messages behind a partition. Each step then costs more than the last, so a
number of steps does not bound the wait, and a number of seconds would make a verdict depend on the
machine. So *work* is estimated from the state alone. Its weights are fitted to the included
protocols, so that a unit takes about a microsecond on a server's core.
"""

from collections.abc import Sized

from playground.core.marks import survey
from playground.session.state import State

LOOKAHEAD_WORK = 600_000
"""The work for one verdict: about 2,500 steps of a small system."""

STEP_WORK = 200
TIMED_STEP_WORK = 330
"""The work of a step in an empty world, without and with clocks or rounds. Clocks compute with
fractions, which are slow, and the end of a round is an event at every node.
"""

ITEMS_PER_UNIT = 4
"""How many parts of nodes, messages in flight or observed entries add one unit to a step."""

STEPS_PER_ESTIMATE = 16
"""Measuring a state costs about as much as a step, so an estimate serves for several."""


def estimate_step(state: State) -> int:
    """Return the work of a step from this state, with its share of the search for a cycle."""
    world = state.world
    parts = sum(survey(node).size for node in world.nodes.values())
    observed = sum(len(each) for each in world.ghosts if isinstance(each, Sized))
    base = STEP_WORK if world.rules.model.timing == "async" else TIMED_STEP_WORK
    return base + (parts + observed + len(state.flights)) // ITEMS_PER_UNIT


class WorkBudget:
    """The work that is left for one or more lookaheads."""

    def __init__(self, work: int = LOOKAHEAD_WORK) -> None:
        self._left = work
        self._whole: WorkBudget | None = None
        self._steps = 0
        self._step_work = 0

    @property
    def is_spent(self) -> bool:
        return self._left <= 0

    def share(self, fraction: float) -> WorkBudget:
        """Return a part of the work that is left. What it spends is also spent here."""
        part = WorkBudget(int(self._left * fraction))
        part._whole = self
        return part

    def spend(self, state: State) -> None:
        """Count a step from this state."""
        if self._steps % STEPS_PER_ESTIMATE == 0:
            self._step_work = estimate_step(state)
        self._steps += 1
        self._deduct(self._step_work)

    def _deduct(self, work: int) -> None:
        self._left -= work
        if self._whole:
            self._whole._deduct(work)
