"""The end of a round in packed worlds.

A round ends once every message that can arrive has arrived. All nodes then handle the tick in one
step, so its edges are all combinations of what each node may do: complete the tick, or crash in it.

`network.take` returns the delta that removes a message, and `network.heads` the messages that may
arrive next at a node.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from playground.checking.model_checker.packed.networks import PackedEdge
from playground.core import Drop, Tick
from playground.protocol import Pid

if TYPE_CHECKING:
    from playground.checking.model_checker.packed.edges import EdgeGenerator


def round_edges(space: EdgeGenerator, world: int) -> Iterator[PackedEdge]:
    """Yield the drops of crashed nodes' messages, and the edges that end the round."""
    network = space.network
    down = {pid for i, pid in enumerate(space.pids) if space.body(i, world).down}
    heads = [e for i in range(len(space.pids)) for e in network.heads(i, world)]
    # On a FIFO link, any message of a crashed sender may be lost, and not only the next one: by the
    # time a later one is next, the sender may have recovered.
    losable = dict.fromkeys(network.contents(world)) if space.fifo else heads
    for e in losable:
        if e.src in down:
            yield PackedEdge((Drop(e),), network.take(e, world))
    may_arrive = any(e.dst not in down and (e.src, e.dst) not in space.start.cuts for e in heads)
    if not (may_arrive or space.is_choosing(world)):
        yield from _list_ticks(space, world, down)


def _list_ticks(space: EdgeGenerator, world: int, down: set[Pid]) -> list[PackedEdge]:
    cleared = world  # without the messages to crashed nodes, which end with the round
    for e in list(space.network.contents(world)):
        if e.dst in down:
            cleared += space.network.take(e, cleared)
    ticks = [PackedEdge((Tick(),), cleared - world)]
    for i, pid in enumerate(space.pids):
        if pid not in down:
            # Each node sees the crash budget that the earlier ones have left.
            ticks = [
                _join_edges(tick, part)
                for tick in ticks
                for part in space.tick_edges(i, world + tick.delta)
            ]
    return ticks


def _join_edges(tick: PackedEdge, part: PackedEdge) -> PackedEdge:
    """Add one node's part to a tick. Both end with the action `Tick`, which is kept once."""
    traced = tick.traced or part.traced
    if tick.traced and part.traced:
        traced = tuple(a + b for a, b in zip(tick.traced, part.traced, strict=True))
    actions = (*tick.actions[:-1], *part.actions)
    return PackedEdge(actions, tick.delta + part.delta, tick.sent + part.sent, traced)
