"""Continues a replay under a fair schedule, to see whether it reaches a goal.

A *fair continuation* goes on from the end of a run by delivering every message and firing every
timer in turn. It is the lookahead that decides a goal's verdict in `session.verdicts`, so `why` and
the verdicts agree. Here its steps are also recorded, and count against the replays' budget.
"""

from collections.abc import Callable
from typing import NamedTuple

from playground.protocol import Property
from playground.session.budget import LOOKAHEAD_WORK, WorkBudget
from playground.session.long_run import Slices
from playground.session.state import State
from playground.session.transitions import SessionAction, Transition
from playground.session.verdicts import Computation, has_livelock, look_ahead_with_owed_inputs
from playground.why.run import ReplayedStep

CYCLE_STEPS = 100
"""How many of its last steps are searched for a cycle, if a continuation was given up."""


class Continuation(NamedTuple):
    """The steps of a fair continuation, and its last state.

    repeats       it has come back to a state, and so would go on forever
    is_undecided  it was given up, and so does not show that anything never happens
    """

    steps: list[ReplayedStep]
    last: State
    repeats: bool
    is_undecided: bool


def continue_fairly(
    state: State, goal: Property, index: int, spend: Callable[[], int], work: int = LOOKAHEAD_WORK
) -> Slices[Continuation]:
    """Run until the goal is reached or out of reach, or the `work` is spent.

    index  the place in the recorded run that the new steps are given, which is its end
    spend  counts one step against the budget of replays, and returns the total
    """
    # By step number, because the lookahead may start over with a second schedule.
    recorded: dict[int, ReplayedStep] = {}

    def record(before: State, action: SessionAction, result: Transition) -> None:
        recorded[before.step] = ReplayedStep(index, before, action, result)

    budget = WorkBudget(work)
    future = yield from _count(look_ahead_with_owed_inputs(state, (goal,), record, budget), spend)
    # A schedule that was given up may have recorded steps beyond the last one.
    steps = [taken for step, taken in recorded.items() if step < future.state.step]
    is_undecided = future.is_undecided(goal.name)
    if is_undecided and steps:
        # The verdict on such a run is "livelock" if it has completed a cycle, such as one of
        # messages alone, which the fair run does not notice. So the same holds for a replay.
        recent = steps[-CYCLE_STEPS:]
        results = ((taken.action, taken.result.state) for taken in recent)
        look_back = has_livelock(recent[0].before, results, goal.name, budget.is_spent)
        if (yield from _count(look_back, spend)):
            return Continuation(steps, future.state, repeats=True, is_undecided=False)
    return Continuation(steps, future.state, bool(future.period), is_undecided)


def _count[T](computation: Computation[T], spend: Callable[[], int]) -> Slices[T]:
    """Run a computation, and count each of its steps against the budget of replays."""
    while True:
        try:
            next(computation)
        except StopIteration as stop:
            result: T = stop.value
            return result
        yield spend()
