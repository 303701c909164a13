"""Finds the late timers that a failure needs. Without a bound on delays, they are no faults."""

from typing import NamedTuple

from playground.core import Elapse, Fire
from playground.core.faults import time_of
from playground.core.monitor import Monitor
from playground.protocol import Instant
from playground.session.long_run import Slices
from playground.session.state import State
from playground.session.transitions import SessionAction, Transition, advance
from playground.why.deviation import Deviation
from playground.why.replay import Replayer
from playground.why.subsets import shrink


class Timeout(NamedTuple):
    """A timer, and the real time at which it is due."""

    due: Instant
    fire: Fire


def find_late_timers(replayer: Replayer) -> Slices[dict[Timeout, int]]:
    """Return a minimal set of timeouts that must be late, each with the step that makes it so."""
    steps = replayer.run.steps
    if replayer.run.first.world.rules.model.delay is not None:  # a late timer is then a fault
        return {}
    waits = {index: step for index, step in enumerate(steps) if isinstance(step.action, Elapse)}
    numbers: dict[Timeout, int] = {}
    for step in waits.values():
        for timeout in _list_due(step.before, time_of(step.after.world).now):
            numbers.setdefault(timeout, step.number)
    late = list(numbers)

    def suffices(indices: list[int]) -> Slices[bool]:
        excused = {late[index] for index in indices}

        def wait(state: State, action: SessionAction, monitor: Monitor) -> Transition:
            """Let time pass, and fire all other timers at their deadlines."""
            assert isinstance(action, Elapse)
            end = time_of(state.world).now + action.by
            while first := next((t for t in _list_due(state, end) if t not in excused), None):
                replayer.spend()
                left = first.due - time_of(state.world).now
                state = advance(state, Elapse(left) if left > 0 else first.fire, monitor).state
            return advance(state, Elapse(end - time_of(state.world).now), monitor)

        deviation = Deviation(step_functions=dict.fromkeys(waits, wait))
        return (yield from replayer.replay(deviation)).fails

    return {late[index]: numbers[late[index]] for index in (yield from shrink(len(late), suffices))}


def _list_due(state: State, end: Instant) -> list[Timeout]:
    """Return the timeouts that are due before the real time `end`, the earliest first."""
    time = time_of(state.world)
    timers = ((time.when(timer), Fire(*timer)) for timer in time.due)
    due = (Timeout(when, fire) for when, fire in timers if when is not None and when < end)
    return sorted(due, key=lambda timeout: (timeout.due, repr(timeout.fire)))
