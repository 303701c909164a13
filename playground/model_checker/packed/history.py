"""Ordered traces in packed worlds, for properties that check a whole history."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from functools import partial
from operator import add
from typing import Any

from playground.core import Envelope
from playground.model_checker.packed.networks import (
    BitAllocator,
    Memo,
    MonotonicBag,
    Move,
    Overflow,
    PackedBag,
    PackedFifo,
    ParentMap,
    Table,
    Traces,
)
from playground.protocol import Pid
from playground.protocol.observations import Trace


class Histories:
    """Interned histories, each with one sequence per observed trace."""

    def __init__(self, bits: BitAllocator, width: int, traces: Sequence[Trace[Any]]) -> None:
        nothing = tuple(trace.none for trace in traces)
        self.at = bits.field(width)
        self.mask = (1 << width) - 1 << self.at
        self.traced: list[Traces] = [nothing]
        self._traces = traces
        self._width = width
        self._numbers = {nothing: 0}
        self._appends: dict[Traces, Memo] = {}

    def number(self, traced: Traces) -> int:
        found = self._numbers.get(traced)
        if found is None:
            found = self._numbers[traced] = len(self.traced)
            self.traced.append(traced)
            if found >> self._width:
                raise Overflow("history")
        return found

    def of(self, world: int) -> Traces:
        return self.traced[(world & self.mask) >> self.at]

    def extend_history(self, world: int, news: Traces) -> int:
        """Return the world with these events appended to its history."""
        return world + self.append(news)[world & self.mask]

    def append(self, news: Traces) -> Memo:
        """Return a cache that maps a world's history field to the number that must be added to the
        world to append the events `news`.
        """
        found = self._appends.get(news)
        if found is None:
            found = self._appends[news] = Memo(partial(self._delta, news))
        return found

    def _delta(self, news: Traces, field: int) -> int:
        each = zip(self._traces, self.traced[field >> self.at], news, strict=True)
        traced = tuple(trace.longer(a, b) for trace, a, b in each)
        return (self.number(traced) << self.at) - field


class HistoryNetwork:
    """A packed network that also appends each step's events to the history."""

    def __init__(self, network: PackedBag | MonotonicBag | PackedFifo, history: Histories) -> None:
        self.history = history
        self.below = network

    @property
    def guard(self) -> int:
        return self.below.guard

    @property
    def inbox(self) -> list[int]:
        return self.below.inbox

    def sent_by(self, pid: Pid) -> int:
        return self.below.sent_by(pid)

    def heads(self, i: int, world: int) -> Iterator[Envelope]:
        return self.below.heads(i, world)

    def take(self, envelope: Envelope, world: int) -> int:
        return self.below.take(envelope, world)

    def put(self, world: int, sent: Iterable[Envelope]) -> int:
        return self.below.put(world, sent)

    def compile(self, move: Move) -> Any:
        return self.below.compile(move), self.history.append(move.traced) if move.traced else None

    def after(self, world: int, step: Any) -> int:
        after = self.below.after(world, step[0])
        return after if step[1] is None else after + step[1][world & self.history.mask]

    def contents(self, world: int) -> Iterator[Envelope]:
        return self.below.contents(world)

    def has_equal_messages(self, world: int) -> bool:
        return self.below.has_equal_messages(world)

    def advance(self, worlds: Iterable[int], table: Table, seen: ParentMap, new: list[int]) -> int:
        count, history = 0, self.history.mask
        apply = add if type(self.below) is PackedBag else self.below.after
        for world in worlds:
            for mask, situations in table:
                steps = situations[world & mask]
                count += len(steps)
                for step, append in steps:
                    after = apply(world, step)
                    if append is not None:
                        after += append[world & history]
                    if after not in seen:
                        seen[after] = world
                        new.append(after)
        return count
