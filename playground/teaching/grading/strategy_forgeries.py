"""Counts the messages that a Byzantine strategy sends but the honest code would not.

A strategy may falsify its state now and send it later through an unchanged handler. So an honest
copy of the node receives the same events from the moment of corruption, and the sends are compared.
"""

from __future__ import annotations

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
    honest: dict[Pid, Role] = {}
    forged: dict[int, int] = {}
    world = history.at(first).world
    before = world
    for step, result in history.walk(first + 1, last):
        action = result.action
        if isinstance(history.action(step), CrashInStep):  # repeats the previous step, cut short
            forged.pop(step - 1, None)
        else:
            before = replace(world, nodes=world.nodes | honest, crash_points=Map())
        world = result.state.world
        if isinstance(action, Corrupt):
            if action.strategy is not None:
                honest.setdefault(action.pid, before.nodes[action.pid])
        elif honest and action is not None:
            sent = Counter(envelope for envelope in result.step.sent if envelope.src in honest)
            try:
                expected = perform(before, action)
            except CannotStep:  # the honest code has no such step
                forged[step] = sent.total()
                continue
            forged[step] = (sent - Counter(expected.sent)).total()
            for pid in honest:
                node = expected.world.nodes[pid]
                honest[pid] = reset_volatile(node) if pid in world.down else node
    return sum(forged.values())
