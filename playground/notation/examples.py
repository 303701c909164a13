"""Sample values of types, in the notation."""

from collections.abc import Sequence
from enum import Enum
from types import NoneType
from typing import Any

from playground.notation.value_types import has_fields, is_composite
from playground.protocol import Instant, Map, Pid, Signed
from playground.protocol.typed_values import (
    arguments_of,
    choices_of,
    class_of,
    fields_of,
    list_members,
)
from playground.values import text


def list_choices(kind: Any, pids: Sequence[Pid]) -> tuple[str, ...]:
    """Return all values of a type that has few, or () for any other type."""
    cls = class_of(kind)
    if kind == Pid:
        return tuple(pids)
    if choices := choices_of(kind):
        return tuple(map(str, choices))
    if issubclass(cls, Enum):
        return tuple(map(text, cls))
    return ("true", "false") if cls is bool else ()


def example_value(kind: Any, pids: Sequence[Pid]) -> str:
    """Return a sample value of a type, as the default when there is none to copy."""
    cls = class_of(kind)
    args = arguments_of(kind)
    if choices := list_choices(kind, pids):
        return choices[0]
    if len(members := list_members(kind)) > 1:
        return "-" if NoneType in members else example_value(members[0], pids)
    if Ellipsis in args:  # a tuple of any length: one entry shows how to write it
        return f"({example_value(args[0], pids)},)"
    if cls is Signed:
        return f"Signed({example_value(args[0] if args else str, pids)}, {pids[0]})"
    if cls is tuple or is_composite(kind):
        name = cls.__name__ if has_fields(cls) else ""
        parts = args if cls is tuple else fields_of(kind).values()
        return f"{name}({', '.join(example_value(part, pids) for part in parts)})"
    examples = {int: "1", float: "1.0", Instant: "1", str: "A", frozenset: "{}", Map: "{}"}
    return examples.get(cls, "-")
