"""Fault budgets in a proof, where each node counts only its own faults.

A region does not record which states of different nodes occur together, so it can't know the exact
budget that is left. Each node gets a *share* instead: the total, minus the least that the other
nodes have spent in any state of their sets. With one crash allowed, every node may crash until
some node has crashed in all its states. A share is never less than what a real run leaves.

A state is an integer with a bit field for what remains of each budget; `left` stands for these
bits. Amounts are tuples with one number per budget, and are added and compared item by item.
"""

from collections.abc import Iterable
from functools import cache
from operator import add, le, sub

from playground.checking.model_checker.packed.space import Space

SpentBudgets = tuple[int, ...]
"""A count for each fault budget of the search, such as crashes and timeouts."""


class Budgets:
    """Arithmetic on the fault budgets that are stored in node states. Each state holds the budgets
    that would remain if no other node failed.

    mask     the bits of the budgets
    total    the amount that a run may spend
    nothing  the amount of a run without faults
    """

    def __init__(self, space: Space) -> None:
        self._fields = tuple(space.budgets.values())
        self.mask = sum(field.mask for field in self._fields)
        self.total = tuple(field.of(space.first) for field in self._fields)
        self.nothing = (0,) * len(self.total)
        # There are few distinct amounts, so all arithmetic on them is cached.
        self.spent = cache(self._spent)
        self._least = cache(self._min_spent)
        self.within = cache(self._is_within)
        self.refunds = cache(self._refunds)
        self.shares = cache(self._shares)
        self.together = cache(self._add_spent)

    def min_spending(self, states: Iterable[int]) -> SpentBudgets:
        """Return the minimum of each budget that a node in one of these states has spent."""
        return self._least(frozenset(map(self.mask.__and__, states)))

    def _min_spent(self, lefts: frozenset[int]) -> SpentBudgets:
        per_budget = zip(*map(self.spent, lefts), strict=True)
        return tuple(map(min, per_budget))

    def _spent(self, left: int) -> SpentBudgets:
        """Return the amount that has been spent in a state."""
        return tuple(map(sub, self.total, (field.of(left) for field in self._fields)))

    def _is_within(self, left: int, share: SpentBudgets) -> bool:
        return all(map(le, self.spent(left), share))

    def _refunds(self, left: int) -> list[int]:
        """Return the deltas that turn a state into the same state with one fault fewer."""
        return [1 << f.at for f, n in zip(self._fields, self.spent(left), strict=True) if n]

    def _shares(self, least: tuple[SpentBudgets, ...]) -> list[SpentBudgets]:
        """Return what each node may spend: the total minus the others' minimum.

        `least` has the minimum of each node. With a total of 2 crashes and the minima 1, 0 and 0,
        the shares are 2, 1 and 1.
        """
        spent_by_all = map(sum, zip(*least, strict=True))
        unspent = tuple(map(sub, self.total, spent_by_all))
        return [tuple(map(add, unspent, own)) for own in least]

    def _add_spent(self, one: SpentBudgets, other: SpentBudgets) -> SpentBudgets | None:
        """Return the sum of two amounts, or None if it exceeds the budgets."""
        both = tuple(map(add, one, other))
        return both if all(map(le, both, self.total)) else None
