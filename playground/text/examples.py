"""Sample values of types, in the notation."""

from __future__ import annotations

from collections.abc import Sequence
from enum import Enum
from types import NoneType, UnionType
from typing import Annotated, Any, Literal, Union, get_args, get_origin

from playground.protocol import Instant, Map, Pid, Signed
from playground.text.notation import fields_of
from playground.text.value_types import has_fields
from playground.values import text


def list_choices(kind: Any, pids: Sequence[Pid]) -> tuple[str, ...]:
    """Return all values of a type that has few, or () for any other type."""
    if get_origin(kind) is Annotated:
        inner, *marks = get_args(kind)
        return tuple(pids) if "pid" in marks else list_choices(inner, pids)
    if get_origin(kind) is Literal:
        return tuple(map(str, get_args(kind)))
    if isinstance(kind, type) and issubclass(kind, Enum):
        return tuple(map(text, kind))
    return ("true", "false") if kind is bool else ()


def example_value(kind: Any, pids: Sequence[Pid]) -> str:
    """Return a sample value of a type, as the default when there is none to copy."""
    origin = get_origin(kind)
    args = get_args(kind)
    if choices := list_choices(kind, pids):
        return choices[0]
    if origin is Annotated:
        return example_value(args[0], pids)
    if origin in (Union, UnionType):
        return "-" if NoneType in args else example_value(args[0], pids)
    if origin is tuple:
        if Ellipsis in args:  # of any length: one entry shows how to write it
            return f"({example_value(args[0], pids)},)"
        return "(" + ", ".join(example_value(part, pids) for part in args) + ")"
    if (origin or kind) in (frozenset, Map):
        return "{}"
    if kind is Signed:
        return f"Signed(A, {pids[0]})"
    if origin is Signed:
        return f"Signed({example_value(args[0], pids)}, {pids[0]})"
    if has_fields(kind):
        values = ", ".join(example_value(k, pids) for k in fields_of(kind).values())
        return f"{kind.__name__}({values})"
    return {int: "1", float: "1.0", Instant: "1", str: "A"}.get(kind, "-")
