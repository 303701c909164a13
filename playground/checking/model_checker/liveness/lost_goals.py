"""Finds a step that undoes a lasting goal, which a session reports as a violation."""

from collections.abc import Sequence
from dataclasses import replace

from playground.checking.model_checker.exhaustive.breadth_first import Search
from playground.checking.model_checker.faults import Faults
from playground.checking.model_checker.packed.behaviour import Behaviour
from playground.checking.model_checker.packed.detector_space import DetectorSpace
from playground.checking.model_checker.packed.networks import Overflow, Widths
from playground.checking.model_checker.properties.checks import PackedViolation
from playground.checking.model_checker.result import LOST_GOAL_VERDICT, Bounds, Result, Violation
from playground.checking.model_checker.start import narrow_observations
from playground.checking.model_checker.timekeeping import read_clock
from playground.checking.model_checker.traces.trace import find_edge
from playground.core import World
from playground.protocol import Property


def find_lost_goal(
    start: World, goals: Sequence[Property], faults: Faults, bounds: Bounds, copies: bool
) -> Result:
    """Search for a shortest run in which one of the goals holds, and then no longer does."""
    behaviour = Behaviour(narrow_observations(start, tuple(goals)), trusting=True)
    widths = Widths(body=16, ghost=16)
    clock = read_clock()
    while True:
        try:
            space = DetectorSpace(behaviour, faults, copies=copies, widths=widths)
            return _Search(space, tuple(goals), bounds, lambda _: None, clock, None).run()
        except Overflow as overflow:  # a bit field is too narrow, so start again
            widths = widths.widen(overflow.field)


class _Search(Search):
    """A search for a step from a world in which a goal holds to one in which it does not."""

    def check(self, expanded: list[int], new: list[int]) -> PackedViolation | None:
        space = self.space
        holds = self.checks.holds
        table = space.table()
        for goal in self.properties:
            for world in expanded:
                if not holds(goal, world):
                    continue
                # Each cache has the steps of some nodes, by the bits of the world that they read.
                steps = (step for mask, cache in table for step in cache[world & mask])
                for step in steps:
                    after = space.network.after(world, step)
                    if not holds(goal, after):
                        return PackedViolation(
                            goal, LOST_GOAL_VERDICT, world, find_edge(space, world, after)
                        )
        return None

    def _build_violation(self, broken: PackedViolation) -> Violation:
        # The trace is reordered for reading, so the replay must confirm more than its last state.
        goal = broken.property
        kept = Property(goal.name, "between", lambda a, b: not goal(a) or goal(b), sees=goal.sees)
        found = super()._build_violation(broken._replace(property=kept))
        return replace(found, property=goal, verdict=LOST_GOAL_VERDICT)
