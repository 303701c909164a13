"""The end of a round in packed worlds."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from playground.core import Drop, Tick
from playground.model_checker.packed.networks import Move

if TYPE_CHECKING:
    from playground.model_checker.packed.space import Space


def round_moves(space: Space, world: int) -> Iterator[Move]:
    """Yield the drops of crashed nodes' messages, and the moves that end the round."""
    network = space.network
    down = {pid for i, pid in enumerate(space.pids) if space.body(i, world).down}
    heads = [e for i in range(len(space.pids)) for e in network.heads(i, world)]
    # Such a loss cannot wait for the head of a FIFO link: by then the sender may have recovered.
    for e in dict.fromkeys(network.contents(world)) if space.fifo else heads:
        if e.src in down:
            yield Move((Drop(e),), network.take(e, world))
    arriving = any(e.dst not in down and (e.src, e.dst) not in space.start.cuts for e in heads)
    if arriving or space.is_choosing(world):
        return
    rest = world
    for e in list(network.contents(world)):
        if e.dst in down:
            rest += network.take(e, rest)
    # All nodes take the tick in one step.  Each sees the crash budget that the earlier ones left.
    ticks = [Move((Tick(),), rest - world)]
    for i, pid in enumerate(space.pids):
        if pid not in down:
            ticks = [
                _join_moves(t, part) for t in ticks for part in space.tick_moves(i, world + t.delta)
            ]
    yield from ticks


def _join_moves(tick: Move, part: Move) -> Move:
    traced = tick.traced or part.traced
    if tick.traced and part.traced:
        traced = tuple(a + b for a, b in zip(tick.traced, part.traced, strict=True))
    actions = (*tick.actions[:-1], *part.actions)
    return Move(actions, tick.delta + part.delta, tick.sent + part.sent, traced)
