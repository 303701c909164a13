"""Continues a replay under a fair schedule, to see whether it reaches a goal.

This is the lookahead that decides a goal's verdict in `playground.session.verdicts`, so `why` and
the verdicts agree. Here its steps are also recorded, and count against the budget of replays.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple

from playground.core import Fire
from playground.core.client_programs import required_inputs
from playground.protocol import Property
from playground.session import verdicts
from playground.session.long_run import Slices
from playground.session.state import State
from playground.session.transitions import SessionAction, Transition
from playground.why.run import ReplayedStep

MAX_TIMEOUTS = 150
"""The most timeouts in a continuation that has a limit. They cost more than other steps, because
the state, which may keep growing, is compared with earlier ones at a timeout.
"""


class Continuation(NamedTuple):
    """The steps of a fair continuation, and whether it would go on forever."""

    steps: list[ReplayedStep]
    last: State
    repeats: bool


def continue_fairly(
    state: State, goal: Property, move: int, spend: Callable[[], int], limit: int | None = None
) -> Slices[Continuation]:
    """Run until the goal is reached or out of reach, or for `limit` steps.

    A run that is stopped at the limit is assumed to go on forever.

    move   the place in the recorded run that the new steps are given, which is its end
    spend  counts one step against the budget, and returns the total
    """
    # By step number, because the lookahead may start over with a second schedule.
    recorded: dict[int, ReplayedStep] = {}
    timeouts = 0

    def record(before: State, action: SessionAction, result: Transition) -> None:
        nonlocal timeouts
        if isinstance(action, Fire):
            timeouts += 1
        recorded[before.step] = ReplayedStep(move, before, action, result)

    lookahead = _look_ahead_with_owed_inputs(state, goal, record)
    while limit is None or (len(recorded) < limit and timeouts < MAX_TIMEOUTS):
        try:
            next(lookahead)
        except StopIteration as stop:
            period, last = stop.value  # the period is 0 if nothing can happen any more
            # A schedule that was given up may have recorded steps beyond the last one.
            steps = [taken for step, taken in recorded.items() if step < last.step]
            return Continuation(steps, last, repeats=period != 0)
        yield spend()
    last = recorded[max(recorded)].result.state
    return Continuation([*recorded.values()], last, repeats=True)


def _look_ahead_with_owed_inputs(
    state: State, goal: Property, watch: verdicts.Watcher
) -> verdicts.Computation[verdicts.Continuation]:
    """Continue fairly. Whenever the run stalls, supply the inputs that users must eventually give,
    such as the release of a lock, as the goal's verdict does.
    """
    future = yield from verdicts.look_ahead(state, (goal,), watch)
    last_step = future.state.step + verdicts.FAIR_STEPS
    while goal.name not in future.goals and future.state.step < last_step:
        owed = required_inputs(future.state.world)
        further = yield from verdicts.look_past_inputs(future.state, owed, (goal,), watch)
        if further is None:
            break
        future = further
    return future
