"""Notices a handler that gives different results for the same state and event.

Such a handler breaks undo, saving and seeds. The steps of a script are replayed once, and if that
ends in the same world, all is well. Only otherwise are two replays compared handler by handler.
"""

from contextlib import suppress

from playground.core import CannotStep
from playground.protocol.observations import NodeStep
from playground.session.history import History

MAX_RECHECKED_STEPS = 500
"""The most steps that are replayed. Longer runs go unchecked, rather than take twice the time."""


def find_nondeterministic_handler(history: History, steps: range) -> NodeStep | None:
    """Return the first call of a handler that replays differently, or None if none is found.

    `steps` lead to the current state.
    """
    if not 0 < len(steps) <= MAX_RECHECKED_STEPS:
        return None
    with suppress(CannotStep):  # such as a message that was not sent this time
        replayed = [result for _, result in history.walk_ignoring_goals(steps[0], steps[-1])]
        if replayed[-1].state.world == history.state.world:
            return None
    first_replay = history.walk(steps[0], steps[-1])
    second_replay = history.walk(steps[0], steps[-1])
    for (_, first), (_, second) in zip(first_replay, second_replay, strict=True):
        for one, other in zip(first.step.node_steps, second.step.node_steps, strict=False):
            if (one.after, list(one.effects)) != (other.after, list(other.effects)):
                return one
    return None
