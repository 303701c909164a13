"""Bounds on faults, where each node counts only its own."""

from __future__ import annotations

from collections.abc import Iterable
from functools import cache
from operator import add, le, sub

from playground.search.packed.space import Space

Spent = tuple[int, ...]
"""Crashes, timers and so on: a number for each budget of the search."""


class Budgets:
    """The state of a node holds what would be left if no other node had any fault.

    mask  the bits that hold it
    """

    def __init__(self, space: Space) -> None:
        self._fields = tuple(space.budgets.values())
        self.mask = sum(field.mask for field in self._fields)
        self.total = tuple(field.of(space.first) for field in self._fields)
        self.nothing = (0,) * len(self.total)
        self.spent = cache(self._spent)
        self._least = cache(self._least_of)
        self.within = cache(self._within)
        self.refunds = cache(self._refunds)
        self.shares = cache(self._shares)
        self.together = cache(self._together)

    def least(self, states: Iterable[int]) -> Spent:
        """What a node has spent at least, if it is in one of these states."""
        return self._least(frozenset(map(self.mask.__and__, states)))

    def _least_of(self, lefts: frozenset[int]) -> Spent:
        return tuple(map(min, zip(*map(self.spent, lefts), strict=True)))

    def _spent(self, left: int) -> Spent:
        return tuple(map(sub, self.total, (field.of(left) for field in self._fields)))

    def _within(self, left: int, share: Spent) -> bool:
        return all(map(le, self.spent(left), share))

    def _refunds(self, left: int) -> list[int]:
        """What is added to a state to make the same one with one fault fewer."""
        return [1 << f.at for f, n in zip(self._fields, self.spent(left), strict=True) if n]

    def _shares(self, least: tuple[Spent, ...]) -> list[Spent]:
        """What each node may spend: all that the others have not spent for certain."""
        left = tuple(map(sub, self.total, map(sum, zip(*least, strict=True))))
        return [tuple(map(add, left, own)) for own in least]

    def _together(self, one: Spent, other: Spent) -> Spent | None:
        """None if that is too much."""
        both = tuple(map(add, one, other))
        return both if all(map(le, both, self.total)) else None
