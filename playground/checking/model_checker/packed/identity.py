"""Identity of values, which is stricter than `==`.

Python equates named tuples of different classes, and 1 with True.  A handler can tell them apart,
so a search that merged them would miss states.
"""

from collections.abc import Iterable
from fractions import Fraction
from typing import Any

from msgspec import Struct
from msgspec.structs import astuple

from playground.checking.model_checker.errors import SearchError
from playground.values import FROZENDICT, NO_FROZENDICT, FixedSet

_EQUIVALENT_TYPES = ({int, Fraction}, {frozenset, FixedSet})


def find_difference(a: Any, b: Any) -> tuple[Any, Any] | None:
    """Return the first distinguishable parts of two equal values, or None if there are none."""
    kind = type(a)
    if kind is not type(b):
        if {kind, type(b)} not in _EQUIVALENT_TYPES:
            return a, b
    elif kind is str or kind is int:
        return None
    pairs: Iterable[tuple[Any, Any]]
    if isinstance(a, tuple):
        pairs = zip(a, b, strict=False)
    elif isinstance(a, Struct):
        pairs = zip(astuple(a), astuple(b), strict=True)
    elif isinstance(a, frozenset):
        # Iterating over a FixedSet would sort it.
        members = {member: member for member in frozenset.__iter__(b)}
        pairs = [(member, members[member]) for member in frozenset.__iter__(a)]
    elif kind is FROZENDICT and [*a] != [*b]:
        return a, b
    elif isinstance(a, (dict, FROZENDICT)):
        pairs = zip((*a, *a.values()), (*b, *b.values()), strict=True)
    elif names := getattr(kind, "__dataclass_fields__", None):
        pairs = [(getattr(a, name, None), getattr(b, name, None)) for name in names]
    else:
        return None
    for x, y in pairs:
        if x is y:
            continue
        # Parts of equal values differ if a field is declared with compare=False.
        if found := (find_difference(x, y) if x == y else (x, y)):
            return found
    return None


class Interner:
    """Numbers values consecutively; only indistinguishable values share a number.

    A dictionary finds the first equal value. Further equal ones form a linked list behind it.
    """

    def __init__(self) -> None:
        self.values: list[Any] = []
        self._first: dict[Any, int] = {}
        self._next_equal: dict[int, int] = {}

    def number(self, value: Any) -> int:
        new = len(self.values)
        found = self._first.setdefault(value, new)
        while found != new and find_difference(self.values[found], value):
            found = self._next_equal.setdefault(found, new)
        if found == new:
            self.values.append(value)
        return found


class Collisions:
    """Detects equal but distinguishable messages, inputs and observed facts.

    The core keeps these in sets, so the search cannot separate them as it does node states.

    merged  the collisions that were tolerated, such as "1 and True"
    """

    def __init__(self) -> None:
        self.merged: set[str] = set()
        self._first: dict[Any, Any] = {}

    def check(self, values: Iterable[Any]) -> None:
        """Raise SearchError if two classes of the protocol collide."""
        for value in values:
            first = self._first.setdefault(value, value)
            if first is value or (parts := find_difference(first, value)) is None:
                continue
            if type(parts[0]) is FROZENDICT:
                raise SearchError(f"an event {NO_FROZENDICT}")
            both = " and ".join(sorted(map(repr, parts)))
            if all(type(part).__module__ != "builtins" for part in parts):
                raise SearchError(
                    f"{both} compare equal, so events that carry them can't be told apart; "
                    "derive their classes from Record or Enum"
                )
            self.merged.add(both)
