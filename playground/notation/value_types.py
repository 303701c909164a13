"""Compares the types of a protocol's fields, and describes them for users."""

from collections.abc import Iterator
from enum import Enum
from fractions import Fraction
from types import NoneType
from typing import Any

from playground.protocol import Event, Layers, Map, Pid, Signed
from playground.protocol import Record as AnyRecord
from playground.protocol.typed_values import (
    arguments_of,
    choices_of,
    class_of,
    fields_of,
    list_members,
    strip_marks,
)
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


def is_composite(kind: Any) -> bool:
    """Check whether `kind` is a record or a named tuple. It may have arguments: `Signed[Vote]`."""
    cls = class_of(kind)
    return has_fields(cls) or hasattr(cls, "_fields")


def list_alternatives(kind: Any) -> list[Any]:
    """Return the members of a union, or else the type itself, without marks."""
    return [strip_marks(member) for member in list_members(kind)]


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
    if choices_of(one) and choices_of(other):
        return not set(choices_of(one)).isdisjoint(choices_of(other))
    first = _find_base(one)
    second = _find_base(other)
    if not (issubclass(first, second) or issubclass(second, first)):
        return False
    args = arguments_of(one), arguments_of(other)
    if first not in (tuple, frozenset, Map) or not all(args):
        return True
    if any(Ellipsis in each for each in args):
        return can_be_equal(args[0][0], args[1][0])
    return len(args[0]) == len(args[1]) and all(map(can_be_equal, *args))


def _find_base(kind: Any) -> type:
    """Return the class of a type's values, with one class for all numbers."""
    base = class_of(kind)
    return float if base is not bool and issubclass(base, int | float | Fraction) else base


def classes_in(*kinds: Any) -> dict[str, type[Any]]:
    """Return the record classes that may appear in values of these types, at any depth."""
    return {kind.__name__: kind for kind in types_in(*kinds) if has_fields(kind)}


def types_in(*kinds: Any) -> Iterator[Any]:
    """Yield these types and all types nested in them, each once."""
    found = list(kinds)
    seen = {*kinds, Ellipsis}
    for kind in found:  # the list grows during the loop
        yield kind
        nested = [*list_members(kind), strip_marks(kind), *arguments_of(kind)]
        if is_composite(kind):
            nested += [class_of(kind), *fields_of(class_of(kind)).values()]
        found += [part for part in dict.fromkeys(nested) if part not in seen]
        seen.update(nested)


def describe_type(kind: Any) -> str:
    """Describe a type for users, as in "an integer" or "(an integer, a string)"."""
    cls = class_of(kind)
    args = arguments_of(kind)
    if len(members := list_members(kind)) > 1:
        return " or ".join(map(describe_type, members))
    if choices := choices_of(kind):
        return " or ".join(map(str, choices))
    if kind == Pid:
        return "a node"
    if cls is Signed and args:
        return f"a signed value, as in Signed({describe_type(args[0])}(...), p1)"
    if cls in TYPE_NAMES:
        return TYPE_NAMES[cls]
    if cls in (tuple, frozenset, Map):
        return _describe_collection(cls, args)
    if issubclass(cls, Enum):
        return " or ".join(member.name for member in cls)
    if has_fields(cls) and not issubclass(cls, Event):
        return f"{cls.__name__}({', '.join(fields_of(cls))})"
    return {NoneType: "-", object: "any value"}.get(cls, cls.__name__)


def _describe_collection(origin: type, args: tuple[Any, ...]) -> str:
    if origin is Map:
        return f"a map {{{describe_type(args[0])}: {describe_type(args[1])}}}"
    if origin is frozenset:
        return f"a set {{...}} whose every entry is {describe_type(args[0])}"
    if args[-1:] == (Ellipsis,):
        return f"a tuple (...) whose every entry is {describe_type(args[0])}"
    return f"({', '.join(map(describe_type, args))})"
