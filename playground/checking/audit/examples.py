"""The values that a trial has produced, by the place where each was found.

A *place* stands for all values that play the same part: a role's variable, a field of a record, or
the items of the collections at another place. The examples of a place show its type, without any
annotation.
"""

from collections.abc import Hashable
from typing import Any

from playground.values import Map, fixed, parts_of

Place = Hashable | type | tuple[type, str]  # mypy confuses a class's hash with its instances'


class Examples:
    def __init__(self) -> None:
        self._known: dict[Place, set[Any]] = {}
        self._ordered: dict[Place, list[Any]] = {}

    def at(self, place: Place) -> list[Any]:
        """Return the values of a place. A type is the place of all its values."""
        return self._ordered.get(place, [])

    def has_instance(self, kind: type) -> bool:
        types = (place for place in self._ordered if isinstance(place, type))
        return any(issubclass(each, kind) for each in types)

    def learn(self, place: Place, value: Any) -> None:
        """Add a value, and all its parts."""
        if not self._add(place, value):
            return
        self._add(type(value), value)
        if is_collection(value):
            for item in list_items(value):
                self.learn(place_items(place), item)
        else:
            for part_place, part in list_fields(place, value):
                self.learn(part_place, part)

    def _add(self, place: Place, value: Any) -> bool:
        known = self._known.setdefault(place, set())
        if value in known:
            return False
        known.add(value)
        self._ordered.setdefault(place, []).append(value)
        return True


class KeyedPair(tuple[Any, ...]):
    """A pair in a collection, such as a key and its value, or a node and its fact. Its parts have
    different places even if both are texts.
    """

    __slots__ = ()


def is_collection(value: Any) -> bool:
    """A plain tuple counts as a collection if its items have one type, and else as a record."""
    if type(value) is tuple:
        return len({_name_family(item) for item in value}) <= 1
    return isinstance(value, frozenset | Map)


def _name_family(value: Any) -> type:
    """Return a value's type, or one type for all records, since a log may mix them."""
    return object if parts_of(value) is not None else type(value)


def place_items(place: Place) -> Place:
    return place, "item"


def list_items(collection: Any) -> list[Any]:
    items = collection.items() if isinstance(collection, Map) else fixed(collection)
    return [KeyedPair(item) if type(item) is tuple and len(item) == 2 else item for item in items]


def with_items(collection: Any, items: list[Any]) -> Any:
    """Return a collection of the same type with other items."""
    if isinstance(collection, Map):
        return Map(items)
    plain = [tuple(item) if type(item) is KeyedPair else item for item in items]
    return fixed(frozenset(plain) if isinstance(collection, frozenset) else tuple(plain))


def list_fields(place: Place, value: Any) -> list[tuple[Place, Any]]:
    """Return the parts of a record or tuple, each with its place. Other values have none."""
    if isinstance(value, tuple):
        return [((place, index), part) for index, part in enumerate(value)]
    return [((type(value), name), part) for name, part in (parts_of(value) or {}).items()]


def with_field(value: Any, index: int, part: Any) -> Any:
    """Return a copy of a record or tuple, with one of the parts of `list_fields` replaced."""
    if isinstance(value, tuple):
        parts = (*value[:index], part, *value[index + 1 :])
        return getattr(value, "_make", type(value))(parts)  # a named tuple has `_make`
    fields = parts_of(value) or {}
    name = list(fields)[index]
    return type(value)(**{**fields, name: part})
