"""Sets, counters and queues in recorded histories."""

from collections import Counter as Counted
from collections.abc import Hashable
from functools import cached_property
from typing import Any

from playground.formats.jepsen.entries import HistoryEntry
from playground.formats.jepsen.model import HistoryModel
from playground.protocol.consistency.containers import (
    Counter,
    FifoQueue,
    GrowingSet,
    UnorderedQueue,
)
from playground.protocol.consistency.history import UNKNOWN, Operation
from playground.text.errors import BadInput
from playground.values import Map, text


class SetModel(HistoryModel):
    """A set: `:add 3`, and `:read`, which returns all elements as a set or a list."""

    name = "set"
    calls = ("add", "read")

    def start(self, init: Hashable) -> GrowingSet:
        return self._empty.holding(_parse_elements(init))

    @cached_property
    def _empty(self) -> GrowingSet:
        """The empty set, shared so that all sets of a history use the same bit encoding."""
        return GrowingSet()

    def result(self, entry: HistoryEntry, op: Operation) -> Any:
        return _parse_elements(entry.value) if entry.f == "read" else UNKNOWN


def _parse_elements(value: Hashable) -> frozenset[Hashable]:
    if value is None:
        return frozenset()
    if not isinstance(value, (tuple, frozenset)):
        raise BadInput(
            f"a set holds a list of elements, as in #{{1 2}} or [1 2], not {text(value)}"
        )
    return frozenset(value)


class CounterModel(HistoryModel):
    """A counter: `:add 3`, and `:read`, which returns the sum."""

    name = "counter"
    calls = ("add", "read")

    def start(self, init: Hashable) -> Counter:
        return Counter(0 if init is None else _require_integer(init))

    def argument(self, entry: HistoryEntry) -> Hashable:
        return None if entry.f == "read" or entry.value is None else _require_integer(entry.value)

    def result(self, entry: HistoryEntry, op: Operation) -> Any:
        if entry.f != "read":
            return UNKNOWN
        return 0 if entry.value is None else _require_integer(entry.value)


def _require_integer(value: Hashable) -> int:
    if not isinstance(value, int):
        raise BadInput(f"a counter needs an integer, not {text(value)}")
    return value


class QueueModel(HistoryModel):
    """A FIFO queue: `:enqueue 3`, and `:dequeue`, which returns an element or nil."""

    name = "queue"
    calls = ("enqueue", "dequeue")

    def start(self, init: Hashable) -> FifoQueue:
        return FifoQueue(_parse_list(init))

    def result(self, entry: HistoryEntry, op: Operation) -> Any:
        return entry.value if entry.f == "dequeue" else UNKNOWN


def _parse_list(init: Hashable) -> tuple[Hashable, ...]:
    if init is not None and not isinstance(init, tuple):
        raise BadInput(f"a queue holds a list of elements, as in [1 2], not {text(init)}")
    return init or ()


class UnorderedQueueModel(HistoryModel):
    """An unordered queue. A dequeue of nil has found it empty.

    Its specification takes the dequeued element as the argument, and returns whether that was
    present. So the argument comes from the `:ok` entry, and every result is True.
    """

    name = "unordered-queue"
    calls = ("enqueue", "dequeue")

    def start(self, init: Hashable) -> UnorderedQueue:
        return UnorderedQueue(Map(Counted(_parse_list(init))))

    def argument(self, entry: HistoryEntry) -> Hashable:
        return None if entry.f == "dequeue" and entry.type != "ok" else entry.value

    def result(self, entry: HistoryEntry, op: Operation) -> Any:
        return True
