"""The fields of a packed world other than its messages."""

from typing import Any

from playground.checking.model_checker.packed.networks import BitAllocator, Interned

Facts = tuple[frozenset[Any], ...]
"""Observed facts: one set per observation, and a final set of signatures."""

SIGNATURES = -1
"""The index in `Facts` of the signatures that have been sent."""


class BitField:
    """A number in a packed world, whose lowest bit is at the position `at`."""

    def __init__(self, bits: BitAllocator, width: int) -> None:
        self.at = bits.field(width)
        self.mask = ((1 << width) - 1) << self.at

    def of(self, world: int) -> int:
        return (world & self.mask) >> self.at


class FactTable(Interned[Facts]):
    """The sets of facts observed at one node."""

    def add_facts(self, number: int, facts: Facts) -> int:
        """Return the index of the union of the set `number` and these facts."""
        old = self.values[number]
        return self.number(tuple(a | b for a, b in zip(old, facts, strict=True)))
