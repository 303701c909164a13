"""The baseline for a step: the same handlers, run in place from a heap of messages.

It keeps no history, ids or costs, and checks no properties.
"""

from __future__ import annotations

from collections.abc import Callable
from heapq import heappop, heappush
from random import Random
from typing import Any

from playground.protocol import Nodes
from playground.protocol.roles import awake

Delay = Callable[[], float]


def fifo() -> Delay:
    """Return a constant delay, so that messages arrive in the order sent."""
    return lambda: 0


def random(in_flight: int) -> Delay:
    """Return a random delay of up to `in_flight` steps, which reorders the whole queue."""
    draw = Random(1).random
    return lambda: draw() * in_flight


class Baseline:
    """A run without history or undo."""

    def __init__(self, nodes: Nodes, delay: Delay) -> None:
        self.nodes: dict[str, Any] = {node.pid: awake(node) for node in nodes}
        self._heap: list[tuple[float, int, str, str, Any]] = []
        self._number = 0
        self._delay = delay
        for pid, (node, effects) in self.nodes.items():
            node.start()
            for send in effects:
                heappush(self._heap, (delay(), self._number, pid, send.to, send.message))
                self._number += 1
            effects.clear()

    def run(self, steps: int) -> None:
        heap, nodes, number, delay = self._heap, self.nodes, self._number, self._delay
        for _ in range(steps):
            _, _, src, dst, message = heappop(heap)
            node, effects = nodes[dst]
            getattr(node, node.handlers[type(message)])(src, *message)
            for send in effects:
                heappush(heap, (number + delay(), number, dst, send.to, send.message))
                number += 1
            effects.clear()
        self._number = number
