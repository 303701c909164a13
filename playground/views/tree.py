"""Shows a long value as a tree, such as a log's slots or a certificate's signatures."""

from collections.abc import Iterator
from typing import Any

from playground.protocol import Signed
from playground.text.signatures import format_compact
from playground.values import Map, naturally, parts_of

MAX_SHORT_LENGTH = 56
"""The length up to which a value stays on one line."""


def tree_lines(value: Any, before: Any) -> Iterator[tuple[str, bool]]:
    """Yield a line for each part of a long value, and whether that part is new since `before`."""
    parts = _named_parts(value)
    old = _named_parts(before, whole=True)
    for number, (name, part) in enumerate(parts, start=1):
        fork, stem = ("└ ", "  ") if number == len(parts) else ("├ ", "│ ")
        new = value is not before and (name, part) not in old
        below = [text for text, _ in tree_lines(part, part)]
        yield f"{fork}{name}{summary(part) if below else format_named(part)}", new
        yield from ((stem + text, new) for text in below)


def format_named(value: Any) -> str:
    """Format a value compactly, with the names of its records' fields: "Item(name=A, count=3)"."""
    fields = None if isinstance(value, Signed) else parts_of(value)
    if fields is not None and len(fields) > 1:
        named = (f"{name}={format_named(part)}" for name, part in fields.items())
        return f"{type(value).__name__}({', '.join(named)})"
    if isinstance(value, Map) and value:
        pairs = (f"{format_compact(key)}:{format_named(part)}" for key, part in value.items())
        return f"{{{','.join(pairs)}}}"
    if isinstance(value, frozenset) and any(map(parts_of, value)):
        return f"{{{','.join(map(format_named, naturally(value)))}}}"
    if type(value) is tuple and any(map(parts_of, value)):
        return f"({','.join(map(format_named, value))})"
    return format_compact(value)


def summary(value: Any) -> str:
    """Return the heading above a value's parts."""
    if isinstance(value, Signed):
        return format_compact(value)
    if parts_of(value) is not None:
        return type(value).__name__
    return "1 entry" if len(value) == 1 else f"{len(value)} entries"


def _named_parts(value: Any, whole: bool = False) -> list[tuple[str, Any]]:
    """Return the named parts of a value.

    A short value has none, unless `whole` is set or it contains nested signatures, which its brief
    form omits.
    """
    if not (whole or len(format_named(value)) > MAX_SHORT_LENGTH or _has_nested_signature(value)):
        return []
    if isinstance(value, Signed):
        return _named_parts(value.body, whole=True)
    if (fields := parts_of(value)) is not None:
        return [(f"{name}: ", part) for name, part in fields.items()]
    match value:
        case Map():
            return [(f"{format_compact(key)}: ", part) for key, part in value.items()]
        case frozenset():
            return [("", part) for part in naturally(value)]
        case tuple():
            return [("", part) for part in value]
    return []


def _has_nested_signature(value: Any, signed: bool = False) -> bool:
    """Check for a signature within a signature. `signed` says that the value is within one."""
    here = isinstance(value, Signed)
    inside = (part for _, part in _named_parts(value, whole=True))
    return (here and signed) or any(_has_nested_signature(part, signed or here) for part in inside)
