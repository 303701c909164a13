"""Continues a replay under a fair schedule, to see whether it reaches a goal."""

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
from playground.why.run import Taken

MAX_TIMEOUTS = 150


class Continuation(NamedTuple):
    """The steps of a fair continuation, and whether it would go on forever."""

    steps: list[Taken]
    last: State
    repeats: bool


def continue_fairly(
    state: State, goal: Property, move: int, spend: Callable[[], int], limit: int | None = None
) -> Slices[Continuation]:
    """Run until the goal is reached or out of reach, or for `limit` steps. The steps get `move` as
    their index.

    A limit also bounds the timeouts, because a state that keeps growing is compared after each.
    """
    more: dict[int, Taken] = {}  # by step, because a second schedule may replace the first

    timeouts = 0

    def record(before: State, action: SessionAction, result: Transition) -> None:
        nonlocal timeouts
        timeouts += isinstance(action, Fire)
        more[before.step] = Taken(move, before, action, result)

    looking = _look_ahead_with_owed_inputs(state, goal, record)
    while limit is None or (len(more) < limit and timeouts < MAX_TIMEOUTS):
        try:
            next(looking)
        except StopIteration as stop:
            period, last = stop.value
            steps = [taken for step, taken in more.items() if step < last.step]
            return Continuation(steps, last, period != 0)
        yield spend()
    return Continuation([*more.values()], more[max(more)].result.state, repeats=True)


def _look_ahead_with_owed_inputs(
    state: State, goal: Property, watch: verdicts.Watcher
) -> verdicts.Computation[verdicts.Continuation]:
    """Whenever the run stalls, supply the inputs that users owe, as the goal's verdict does."""
    future = yield from verdicts.look_ahead(state, (goal,), watch)
    last_step = future.state.step + verdicts.FAIR_STEPS
    while goal.name not in future.goals and future.state.step < last_step:
        owed = required_inputs(future.state.world)
        further = yield from verdicts.look_past_inputs(future.state, owed, (goal,), watch)
        if further is None:
            break
        future = further
    return future
