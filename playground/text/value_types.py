"""Inspects the type annotations of a protocol's fields, and describes them for users."""

from __future__ import annotations

from collections.abc import Iterator
from enum import Enum
from fractions import Fraction
from types import NoneType, UnionType
from typing import Annotated, Any, Literal, NewType, Union, get_args, get_origin

from playground.protocol import Event, Layers, Map, Signed
from playground.protocol import Record as AnyRecord
from playground.protocol.typed_values import fields_of
from playground.values import names_of

TYPE_NAMES = {
    int: "an integer",
    str: "a string",
    bool: "true or false",
    float: "a number",
    Fraction: "a number, such as 10, 0.5 or 1/3",
    Layers: "the name of a protocol",
    Signed: "a signed value, as in Signed(A, p1)",
    AnyRecord: "a record",
}
"""The descriptions of the types that have a fixed one."""


def has_fields(kind: Any) -> bool:
    """Check whether `kind` is an event class, another record class or a frozen dataclass."""
    return isinstance(kind, type) and names_of(kind) is not None


def list_alternatives(kind: Any) -> list[Any]:
    """Return the members of a union, or else the type itself, without annotations and aliases."""
    origin = get_origin(kind)
    if origin is Annotated:
        return list_alternatives(get_args(kind)[0])
    if isinstance(kind, NewType):
        return list_alternatives(kind.__supertype__)
    if origin in (Union, UnionType):
        return [each for member in get_args(kind) for each in list_alternatives(member)]
    return [NoneType if kind is None else kind]


def can_be_equal(one: Any, other: Any) -> bool:
    """Return whether two types have a value in common, other than a None that both allow."""
    ones = list_alternatives(one)
    others = list_alternatives(other)
    if NoneType in (one, other):
        return not {NoneType, Any}.isdisjoint(others if one is NoneType else ones)
    pairs = ((a, b) for a in ones for b in others if NoneType not in (a, b))
    return any(_overlap(a, b) for a, b in pairs)


def _overlap(one: Any, other: Any) -> bool:
    """Like `can_be_equal`, for types that are no unions. Empty collections do not count."""
    if Any in (one, other) or one == other:
        return True
    if get_origin(one) is Literal and get_origin(other) is Literal:
        return not set(get_args(one)).isdisjoint(get_args(other))
    first = _find_base(one)
    second = _find_base(other)
    if not (issubclass(first, second) or issubclass(second, first)):
        return False
    args = get_args(one), get_args(other)
    if first not in (tuple, frozenset, Map) or not all(args):
        return True
    if any(Ellipsis in each for each in args):
        return can_be_equal(args[0][0], args[1][0])
    return len(args[0]) == len(args[1]) and all(map(can_be_equal, *args))


def _find_base(kind: Any) -> type:
    """Return the class of a type's values, with one class for all numbers."""
    base = type(get_args(kind)[0]) if get_origin(kind) is Literal else get_origin(kind) or kind
    if not isinstance(base, type):
        return object
    return float if base is not bool and issubclass(base, int | float | Fraction) else base


def classes_in(*kinds: Any) -> dict[str, type[Any]]:
    """Return the record classes that may appear in values of these types, at any depth."""
    return {kind.__name__: kind for kind in types_in(*kinds) if has_fields(kind)}


def types_in(*kinds: Any) -> Iterator[Any]:
    """Yield these types and all types nested in them, each once."""
    found = list(kinds)
    for kind in found:  # the list grows during the loop
        yield kind
        nested = [*get_args(kind)]
        if has_fields(kind):
            nested += fields_of(kind).values()
        found += [part for part in nested if part not in found]


def describe_type(kind: Any) -> str:
    """Describe a type for users, as in "an integer" or "(an integer, a string)"."""
    origin = get_origin(kind)
    args = get_args(kind)
    if origin is Signed:
        return f"a signed value, as in Signed({describe_type(args[0])}(...), p1)"
    if kind in (NoneType, None):
        return "-"
    if kind in TYPE_NAMES:
        return TYPE_NAMES[kind]
    if kind is Any:
        return "any value"
    if origin is Annotated:
        return "a node" if "pid" in args[1:] else describe_type(args[0])
    if origin is Literal:
        return " or ".join(map(str, args))
    if origin in (Union, UnionType):
        return " or ".join(describe_type(a) for a in args)
    if origin in (tuple, frozenset, Map):
        return _describe_collection(origin, args)
    if isinstance(kind, type) and issubclass(kind, Enum):
        return " or ".join(member.name for member in kind)
    if has_fields(kind) and not issubclass(kind, Event):
        return f"{kind.__name__}({', '.join(fields_of(kind))})"
    return getattr(kind, "__name__", str(kind))


def _describe_collection(origin: type, args: tuple[Any, ...]) -> str:
    if origin is Map:
        return f"a map {{{describe_type(args[0])}: {describe_type(args[1])}}}"
    if origin is frozenset:
        return f"a set {{...}} whose every entry is {describe_type(args[0])}"
    if args[-1:] == (Ellipsis,):
        return f"a tuple (...) whose every entry is {describe_type(args[0])}"
    return f"({', '.join(map(describe_type, args))})"
