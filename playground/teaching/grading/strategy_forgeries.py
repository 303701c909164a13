"""Counts the messages that a Byzantine strategy sends but the honest code would not.

A strategy may falsify its state now and send it later through an unchanged handler. So an honest
copy of the node receives the same events from the moment of corruption, and the sends are compared.
"""

from collections import Counter

from playground.core import CannotStep, Corrupt
from playground.core.step import perform
from playground.protocol import Pid, Role
from playground.protocol.execution import reset_volatile
from playground.session.history import History
from playground.session.transitions import CrashInStep
from playground.values import Map, replace


def count_forgeries(history: History, first: int, last: int) -> int:
    """Count the messages forged after step `first` by Byzantine strategies assigned since then."""
    honest_copies: dict[Pid, Role] = {}
    forged_in_step: dict[int, int] = {}
    world = history.at(first).world
    honest_world = world  # before the step, with the honest copies in place of the traitors
    for step, result in history.walk(first + 1, last):
        action = result.action
        if isinstance(history.action(step), CrashInStep):  # repeats the previous step, cut short
            forged_in_step.pop(step - 1, None)
        else:
            honest_world = replace(world, nodes=world.nodes | honest_copies, crash_points=Map())
        world = result.state.world
        if isinstance(action, Corrupt):
            if action.strategy is not None:
                honest_copies.setdefault(action.pid, honest_world.nodes[action.pid])
        elif honest_copies and action is not None:
            sent = Counter(each for each in result.step.sent if each.src in honest_copies)
            try:
                expected = perform(honest_world, action)
            except CannotStep:  # the honest code has no such step
                forged_in_step[step] = sent.total()
                continue
            forged_in_step[step] = (sent - Counter(expected.sent)).total()
            for pid in honest_copies:
                node = expected.world.nodes[pid]
                honest_copies[pid] = reset_volatile(node) if pid in world.down else node
    return sum(forged_in_step.values())
