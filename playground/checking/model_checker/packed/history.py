"""Ordered traces in packed worlds, for properties that check a whole history.

The *history* is the tuple of all traces. Each distinct history gets a number, which a packed world
holds in a bit field. So appending events adds the difference of two such numbers to the world.
"""

from collections.abc import Iterable, Sequence
from operator import add
from typing import Any

from playground.checking.model_checker.packed.networks import (
    BitAllocator,
    PackedBag,
    PackedEdge,
    ParentMap,
    PlainNetwork,
    SequenceField,
    Table,
    Traces,
)
from playground.protocol.observations import Trace


class HistoryNetwork:
    """A packed network that also appends each step's events to the history, which has one sequence
    per observed trace.

    A step is a pair: the step of the network `below`, and the cache of what appending its events
    adds to a world, or None if it has none.
    """

    def __init__(
        self, below: PlainNetwork, bits: BitAllocator, width: int, traces: Sequence[Trace[Any]]
    ) -> None:
        def extend(history: Traces, news: Traces) -> Traces:
            each = zip(traces, history, news, strict=True)
            return tuple(trace.longer(old, new) for trace, old, new in each)

        nothing: Traces = tuple(trace.none for trace in traces)
        self.history = SequenceField("history", bits, width, nothing, extend)
        self.below = below
        # These do not concern the history.
        self.inbox = below.inbox
        self.sent_by = below.sent_by
        self.heads = below.heads
        self.take = below.take
        self.put = below.put
        self.contents = below.contents
        self.has_equal_messages = below.has_equal_messages

    @property
    def guard(self) -> int:
        return self.below.guard

    def compile(self, edge: PackedEdge) -> Any:
        network_step = self.below.compile(edge)
        append = self.history.append(edge.traced) if edge.traced else None
        return network_step, append

    def after(self, world: int, step: Any) -> int:
        network_step, append = step
        after = self.below.after(world, network_step)
        return after if append is None else after + append[world & self.history.mask]

    def advance(self, worlds: Iterable[int], table: Table, seen: ParentMap, new: list[int]) -> int:
        """Expand these worlds as `PackedBag.advance` does, and extend their histories."""
        count = 0
        history = self.history.mask
        apply = add if type(self.below) is PackedBag else self.below.after  # `add` is faster
        for world in worlds:
            for mask, cache in table:
                steps = cache[world & mask]
                count += len(steps)
                for step, append in steps:
                    after = apply(world, step)
                    if append is not None:
                        after += append[world & history]
                    if after not in seen:
                        seen[after] = world
                        new.append(after)
        return count
