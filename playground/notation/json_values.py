"""Converts values to plain JSON types, for other programs."""

from collections.abc import Mapping
from fractions import Fraction
from types import FunctionType
from typing import Any

from playground.protocol import Event
from playground.values import text


def to_json(value: Any) -> Any:
    """Convert a value to JSON types.

    Tuples and sets become arrays (sets sorted), maps become objects with string keys, times become
    numbers, and a nested message becomes an object whose first key is its kind.
    """
    match value:
        case None | bool() | int() | float() | str():
            return value
        case Fraction():
            return int(value) if value.denominator == 1 else float(value)
        case tuple() | list():
            return [to_json(v) for v in value]
        case frozenset():
            return [to_json(v) for v in sorted(value, key=_sort_key)]
        case Mapping():
            return {k if isinstance(k, str) else text(k): to_json(v) for k, v in value.items()}
        case FunctionType():  # its repr has a memory address
            return value.__name__
        case Event():
            return {"kind": type(value).__name__, **json_fields(value)}
        case _:
            return text(value)


def json_fields(event: Event) -> dict[str, Any]:
    return {name: to_json(getattr(event, name)) for name in event.names()}


def _sort_key(value: Any) -> tuple[str, Any]:
    """Return a deterministic sort key for any set: numbers by value, the rest by text."""
    if isinstance(value, int | float | Fraction):
        return "", (value, "")
    return type(value).__name__, (0, text(value))
