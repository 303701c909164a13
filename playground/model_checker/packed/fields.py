"""The fields of a packed world other than its messages."""

from __future__ import annotations

from typing import Any

from playground.model_checker.packed.networks import BitAllocator, Overflow

Facts = tuple[frozenset[Any], ...]
"""Observed facts: one set per observation, and a final set of signatures."""


class Field:
    """A bit field of a packed world."""

    def __init__(self, bits: BitAllocator, width: int) -> None:
        self.at = bits.field(width)
        self.limit = 1 << width
        self.mask = self.limit - 1 << self.at

    def of(self, world: int) -> int:
        return (world & self.mask) >> self.at


class FactTable:
    """The interned sets of facts observed at one node."""

    def __init__(self, limit: int, nothing: Facts) -> None:
        self.facts: list[Facts] = [nothing]
        self._limit = limit
        self._ids: dict[Facts, int] = {nothing: 0}

    def number(self, facts: Facts) -> int:
        found = self._ids.get(facts)
        if found is None:
            found = self._ids[facts] = len(self.facts)
            self.facts.append(facts)
            if found >= self._limit:
                raise Overflow("ghost")
        return found

    def add_facts(self, number: int, facts: Facts) -> int:
        """Return the index of the union of the set `number` and these facts."""
        old = self.facts[number]
        return self.number(tuple(a | b for a, b in zip(old, facts, strict=True)))
