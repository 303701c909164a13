"""Continues a replay under a fair schedule, to see whether it reaches a goal."""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple

from playground.protocol import Property
from playground.session.long_run import Slices
from playground.session.state import State
from playground.session.transitions import SessionAction, Transition
from playground.session.verdicts import look_ahead
from playground.why.run import Taken


class Continuation(NamedTuple):
    """The steps of a fair continuation, and whether it would go on forever."""

    steps: list[Taken]
    last: State
    repeats: bool


def continue_fairly(
    state: State, goal: Property, move: int, spend: Callable[[], int]
) -> Slices[Continuation]:
    """Run until the goal is reached or out of reach. The steps get `move` as their index."""
    more: dict[int, Taken] = {}  # by step, because a second schedule may replace the first

    def record(before: State, action: SessionAction, result: Transition) -> None:
        more[before.step] = Taken(move, before, action, result)

    looking = look_ahead(state, (goal,), record)
    while True:
        try:
            next(looking)
        except StopIteration as stop:
            period, last = stop.value
            break
        yield spend()
    steps = [taken for step, taken in more.items() if step < last.step]
    return Continuation(steps, last, period != 0)
