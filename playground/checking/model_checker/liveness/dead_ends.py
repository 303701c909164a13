"""Decides whether one world is a dead end for a goal. `judge` says whether that is a bug.

`find_prospect` searches all orders of messages and timers from the world. Only a complete search
proves a dead end, so one that runs into its limit leaves the question open.
"""

from dataclasses import replace
from functools import reduce
from math import ceil

from playground import values
from playground.checking.model_checker.errors import Raised
from playground.checking.model_checker.exhaustive.breadth_first import Search
from playground.checking.model_checker.faults import Faults
from playground.checking.model_checker.liveness.goal_space import GoalSpace
from playground.checking.model_checker.liveness.ruling import Prospect
from playground.checking.model_checker.liveness.time_shifts import TimeShiftDetector
from playground.checking.model_checker.packed.behaviour import Behaviour
from playground.checking.model_checker.packed.networks import Overflow, Widths
from playground.checking.model_checker.properties.checks import PackedViolation
from playground.checking.model_checker.result import Bounds
from playground.checking.model_checker.start import narrow_observations
from playground.checking.model_checker.timekeeping import read_clock
from playground.core import (
    Ask,
    World,
)
from playground.core.network import Bag
from playground.core.world import in_flight_indices
from playground.protocol import Property
from playground.protocol.role import has_read_clock

PROOF_STATES = 3_000
PROOF_MESSAGES = 100
"""The states that a proof may visit, and the number of messages in flight above which it gets
fewer. The time for a state grows with about the square of that number."""


def is_dead_end(world: World, goal: Property, recoveries: int = 0) -> bool:
    """Check by exhaustive search that no order of messages and timers reaches the goal."""
    return find_prospect(world, goal, recoveries) == "dead_end"


def find_prospect(
    world: World, goal: Property, recoveries: int = 0, asks: tuple[Ask, ...] = ()
) -> Prospect:
    """Search for an order of messages and timers that reaches the goal.

    Up to `recoveries` crashed nodes may recover on the way, and each of `asks` may come once, at
    any time. Timers that retransmit would make the search endless, so it first tries a relaxed
    world, which has all runs of the real one and more. A dead end there is a real one; any other
    result says nothing.
    """
    world = narrow_observations(world, (goal,))
    faults = Faults(recoveries=recoveries, extra=asks)
    model = world.rules.model
    counts_messages = model.capacity or in_flight_indices(goal.sees)
    may_pile_up = model.timing != "rounds" and model.delay is None
    if world.timers and may_pile_up and not counts_messages:
        # Links that duplicate and reorder only add runs, and they make retransmissions finite.
        # Dropping "fifo" from `links`, with a `Bag` as the network, reorders; `copies` duplicates.
        rules = values.replace(world.rules, model=replace(model, links=()))
        relaxed = values.replace(world, rules=rules, network=reduce(Bag.put, world.network, Bag()))
        try:
            if _search_goal(relaxed, goal, faults, copies=True) == "dead_end":
                return "dead_end"
        except Raised:  # in a run that the model may exclude
            pass
    return _search_goal(world, goal, faults, copies=False)


def _search_goal(world: World, goal: Property, faults: Faults, copies: bool) -> Prospect:
    """Run one bounded search. With `copies`, a message may arrive any number of times.

    The search starts again with a wider field whenever a field of the packed world overflows, and
    without merging worlds that differ only in the time if that has proved unsound.
    """
    behaviour = Behaviour(world)
    widths = Widths()
    # Up to 100 messages in flight leave all 3,000 states; 200 leave a quarter of them.
    crowding = max(len(world.network) / PROOF_MESSAGES, 1) ** 2
    bounds = Bounds(states=ceil(PROOF_STATES / crowding))
    merges_times = world.time is not None
    has_read_clock.set(False)
    while True:
        try:
            space = GoalSpace(behaviour, faults, copies, widths, len(world.nodes))
            search = _SearchForGoal(space, (goal,), bounds, lambda _: None, read_clock(), None)
            search.shifts = TimeShiftDetector(space) if merges_times else None
            search.explore()
            if search.checks.reached:
                return "reachable"
            if not (search.shifts and search.shifts.has_dropped and has_read_clock.get()):
                return "unproved" if search.stopped else "dead_end"
            merges_times = False
        except Overflow as overflow:
            widths = widths.widen(overflow.field)


class _SearchForGoal(Search):
    """A search that stops as soon as the goal holds."""

    shifts: TimeShiftDetector | None = None

    def _expand(self, level: list[int]) -> int:
        if self.shifts and not has_read_clock.get():
            level = self.shifts.drop_repeats(level)
        return super()._expand(level)

    def check(self, expanded: list[int], new: list[int]) -> PackedViolation | None:
        super().check(expanded, new)
        if self.checks.reached:
            self.stopped = "proof"  # any reason ends the loop; the caller reads `checks.reached`
        return None
