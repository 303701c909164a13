"""A bare event loop, whose speed stands for that of the machine.

It keeps no history, ids or costs, and checks no properties.
"""

import time
from collections.abc import Callable
from heapq import heappop, heappush

EVENTS = 200_000


class Gossip:
    """A node that updates a map and a logical clock, and forwards each message."""

    def __init__(self, peers: list[int]) -> None:
        self.peers = peers
        self.clock = 0
        self.heard: dict[int, int] = {}

    def hear(self, send: Callable[[int, tuple[int, int]], None], src: int, clock: int) -> None:
        self.heard[src] = clock
        self.clock = max(self.clock, clock) + 1
        send(self.peers[self.clock % len(self.peers)], (src, self.clock))


def measure_event_rate(events: int = EVENTS) -> float:
    """Return the events per CPU second of a heap-based event loop without history."""
    nodes = [Gossip([peer for peer in range(5) if peer != i]) for i in range(5)]
    heap: list[tuple[int, int, int, tuple[int, int]]] = []
    now = number = 0

    def send(dst: int, message: tuple[int, int]) -> None:
        nonlocal number
        number += 1
        heappush(heap, (now + 1 + number % 7, number, dst, message))

    for i in range(10):
        send(i % 5, (i % 5, 0))
    began = time.process_time()
    for _ in range(events):
        now, _, dst, (src, clock) = heappop(heap)
        nodes[dst].hear(send, src, clock)
    return events / (time.process_time() - began)
