"""Immutable, hashable values: what the fields of a node and of a message may hold."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import fields
from enum import Enum, Flag
from fractions import Fraction
from functools import lru_cache
from typing import Any, NoReturn, TypeVar, dataclass_transform, overload
from unicodedata import category

import msgspec
from msgspec.structs import replace as replace  # replace(record, field=value)

K = TypeVar("K")
V = TypeVar("V")


Instant = Fraction
"""A time, or a span of time, by some clock; exact, so that runs repeat to the last digit."""


@dataclass_transform(frozen_default=True)
class Record(msgspec.Struct, frozen=True, gc=False):
    """A record that cannot change, compared by type and fields.

    Worlds, messages and actions are made by the million.  msgspec makes a record in a third of the
    time of a NamedTuple, and in an eighth of that of a frozen dataclass.  The garbage collector
    need not know of them: who never changes is part of no cycle.
    """


def names_of(kind: type[Any]) -> tuple[str, ...] | None:
    """The names of the fields of a record, or of a frozen dataclass, in their order; None if values
    of this type are none.  A dataclass with `repr=False` prints as it likes, and is none."""
    known: Any = kind  # mypy takes the hash of a value for that of its class
    return _names_of(known)


@lru_cache(maxsize=1024)
def _names_of(kind: Any) -> tuple[str, ...] | None:
    if issubclass(kind, Record):
        names: tuple[str, ...] = kind.__struct_fields__
        return names
    options: Any = getattr(kind, "__dataclass_params__", None)
    if options is None or not (options.frozen and options.repr):
        return None
    return tuple(field.name for field in fields(kind) if field.init)


def parts_of(value: Any) -> dict[str, Any] | None:
    """What a record holds, by the names of its fields; None if the value is no record."""
    names = names_of(type(value))
    return None if names is None else {name: getattr(value, name) for name in names}


class Map(dict[K, V]):
    """A dict that cannot change: `m |= {k: v}` rebinds `m` to a new Map.

    It iterates in the order of its keys, so equal maps behave equally whatever their history.
    """

    __slots__ = ("_hash",)

    _hash: int

    @overload
    def __init__(self, items: Mapping[K, V]) -> None: ...
    @overload
    def __init__(self, items: Iterable[tuple[K, V]] = ()) -> None: ...
    def __init__(self, items: Mapping[K, V] | Iterable[tuple[K, V]] = ()) -> None:
        super().__init__(_ordered(dict(items)))

    def _refuse(self, *_: object, **__: object) -> NoReturn:
        raise TypeError("a Map cannot change; `m |= {k: v}` rebinds m to a new one")

    __setitem__ = __delitem__ = clear = pop = popitem = setdefault = update = _refuse

    def __or__(self, other: Mapping[K, V]) -> Map[K, V]:  # type: ignore[override]
        items = {**self, **{key: fixed(value) for key, value in other.items()}}
        return _map(items if len(items) == len(self) else _ordered(items))

    __ior__ = __or__  # type: ignore[assignment]

    def without(self, *keys: K) -> Map[K, V]:
        """The same map but for `keys`; keys that are not there do not matter."""
        return _map({k: v for k, v in self.items() if k not in keys})

    def __hash__(self) -> int:  # type: ignore[override]
        try:
            return self._hash
        except AttributeError:
            self._hash = hash(frozenset(self.items()))
            return self._hash

    def __reduce__(self) -> tuple[Any, ...]:
        return Map, (dict(self),)

    def __repr__(self) -> str:
        return text(self)


def _map(items: dict[K, V]) -> Map[K, V]:
    """A Map of items that are in order already."""
    result: Map[K, V] = Map.__new__(Map)
    dict.update(result, items)
    return result


def _ordered(items: dict[K, V]) -> dict[K, V]:
    return {key: fixed(items[key]) for key in _in_order(items)}


def _in_order(items: Collection[V]) -> list[V]:
    by_text = any(map(_holds_sets, items))
    try:
        return sorted(items, key=text if by_text else None)  # type: ignore[type-var, arg-type]
    except (TypeError, AttributeError):  # items of several types have no order of their own
        return sorted(items, key=_sort_key)


_sort_keys = dict[int, tuple[object, str]]()


def _sort_key(item: object) -> str:
    """Its text.  A set that grows is sorted again and again, so the texts of its members are kept:
    by identity, since 1 and True are equal and print differently."""
    known = _sort_keys.get(id(item))
    if known is None:
        if len(_sort_keys) > 10_000:
            _sort_keys.clear()
        known = _sort_keys[id(item)] = item, text(item)  # the item keeps its id from being reused
    return known[1]


def _holds_sets(key: object) -> bool:
    """For sets `<` means something else, so that sorting them would not put them in order."""
    return isinstance(key, frozenset) or (isinstance(key, tuple) and any(map(_holds_sets, key)))


class FixedSet(frozenset[V]):
    """A set that iterates in the order of its members, as a Map does in that of its keys.  Others
    iterate in an order that differs from one run of Python to the next."""

    __slots__ = ("_members",)

    _members: list[V]

    def __iter__(self) -> Iterator[V]:
        try:
            return iter(self._members)
        except AttributeError:
            self._members = _in_order(frozenset(self))
            return iter(self._members)

    def __reduce__(self) -> tuple[Any, ...]:
        return FixedSet, (frozenset(self),)


def _as_fixed(name: str) -> Callable[..., Any]:
    operation = getattr(frozenset, name)

    def fixed_operation(*sets: Any) -> Any:
        result = operation(*sets)
        return result if result is NotImplemented else FixedSet(result)

    return fixed_operation


for _name in (
    "__or__", "__and__", "__sub__", "__xor__", "__ror__", "__rand__", "__rsub__", "__rxor__",
    "union", "intersection", "difference", "symmetric_difference",
):  # fmt: skip
    setattr(FixedSet, _name, _as_fixed(_name))


def fixed(value: Any) -> Any:
    """An equal value that iterates in the same order in every run of Python."""
    kind = type(value)
    if kind is frozenset:
        return FixedSet(value)
    if kind is tuple and frozenset in map(type, value):
        return tuple(map(fixed, value))
    return value


_BARE = re.compile(r"[A-Za-z_][A-Za-z0-9_.?!]*")
_RESERVED = {"true", "false", "None"}


def text(value: Any) -> str:
    """A value in the notation: what is printed can be typed, and equal values print equally."""
    match value:
        case None:
            return "-"
        case bool():
            return "true" if value else "false"
        case str():
            value = str.__str__(value)  # a plain str, also for a subclass or a StrEnum
            return value if _BARE.fullmatch(value) and value not in _RESERVED else quoted(value)
        case Fraction():
            return _decimal(value)
        case tuple():
            inner = ", ".join(map(text, value))
            return f"({inner},)" if len(value) == 1 else f"({inner})"
        case frozenset():
            return "{" + ", ".join(sorted(map(text, value), key=_natural)) + "}"
        case Map():
            pairs = sorted(((text(k), text(v)) for k, v in value.items()), key=_by_key)
            return "{" + ", ".join(f"{k}: {v}" for k, v in pairs) + "}"
        case Flag():
            return text(value.name or 0)  # a combination is "A|B"; the empty flag has no name
        case Enum():
            return value.name
        case int():
            return int.__repr__(value)  # a subclass's own repr could not be read back
        case float():
            return float.__repr__(value)
        case _ if not isinstance(value, Record) and (parts := parts_of(value)) is not None:
            return f"{type(value).__name__}({', '.join(map(text, parts.values()))})"
        case _:
            return repr(value)


def quoted(words: str) -> str:
    """A text in quotes, in which only what nobody could see is escaped."""
    line = json.dumps(words, ensure_ascii=False)
    if line.isprintable():
        return line
    return "".join(c if is_legible(line, at) else json.dumps(c)[1:-1] for at, c in enumerate(line))


def is_legible(line: str, at: int) -> bool:
    """The joiners between letters belong to the spelling of Persian, Hindi and other languages."""
    if line[at] not in "\u200c\u200d":
        return line[at].isprintable()
    beside = line[at - 1 : at] + line[at + 1 : at + 2]
    return len(beside) == 2 and all(category(c)[0] in "LM" and not c.isascii() for c in beside)


def _by_key(pair: tuple[str, str]) -> list[tuple[int, int, str]]:
    return _natural(pair[0])


def _decimal(number: Fraction) -> str:
    """3, 2.5, or 10/3 where no decimal is exact."""
    if number.denominator == 1 or abs(number) > 2**53:  # beyond that, floats have no fraction
        return str(number)
    exact = Fraction(f"{float(number):.9f}")
    if number != exact:
        return str(number)
    return f"{float(number):.9f}".rstrip("0").rstrip(".")


def naturally(values: Iterable[V]) -> list[V]:
    """In the order in which a person looks for them: a2 comes before a10."""
    return sorted(values, key=lambda value: _natural(repr(value)))


def _natural(word: str) -> list[tuple[int, int, str]]:
    """A key under which a2 comes before a10, and (c,) before (c, a2)."""
    parts = re.split(r"(\d+)", word.rstrip(",)"))
    return [(1, int(p), "") if p.isdecimal() else (0, 0, p) for p in parts]
