"""Parses histories whose entries are EDN or JSON maps.

    {:process 0, :type :invoke, :f :read, :value nil}
    {"process": 0, "type": "invoke", "f": "read"}

The maps may be in a vector or list, or simply follow each other. Nemesis entries, titles and other
text between the entries are skipped.
"""

from __future__ import annotations

import json
import re
from collections.abc import Hashable, Iterator
from typing import Any

from playground.formats.jepsen.edn import Symbol, TaggedValue, read
from playground.formats.jepsen.entries import EXAMPLE, TYPES, Entry, clipped, name
from playground.formats.jepsen.places import Source
from playground.text.errors import nearest, unknown
from playground.values import Map

_REMARK = re.compile(r"[^\S\n]*[^\s\[\](){}#;:,\"][^\[\](){}\"\n]*(?:\n|\Z)|[^\S\n]*\n")
"""A line that is empty or cannot be part of an operation."""


def from_edn(source: Source, skipped: list[int]) -> Iterator[Entry]:
    """Yield the entries of an EDN history, and append the offsets of other forms to `skipped`."""
    forms = read(source, _after_remarks(source, 0, skipped))
    if len(forms) == 1 and forms[0].parts is not None:
        forms = list(forms[0].parts)
    for form in forms:
        value = form.value.value if isinstance(form.value, TaggedValue) else form.value  # a record
        if isinstance(value, (Symbol, str, int)):
            skipped.append(form.at)
        else:
            yield from _from_map(source, value, form.at)


def from_json(source: Source, skipped: list[int]) -> Iterator[Entry]:
    for value, at in _json_values(source, skipped):
        yield from _from_map(source, value, at)


def _after_remarks(source: Source, at: int, skipped: list[int]) -> int:
    """Skip titles, code fences and other prose, and return the offset after them."""
    while at < len(source.text) and (line := _REMARK.match(source.text, at)):
        if line.group().strip():
            skipped.append(at)
        at = line.end()
    return at


def _json_values(source: Source, skipped: list[int]) -> Iterator[tuple[Hashable, int]]:
    """Yield the elements of a JSON array, or of a sequence of JSON values, with their offsets."""
    string = source.text
    at = opening = _next(string, _after_remarks(source, 0, skipped))
    array = string.startswith("[", at)
    at = _next(string, at + array)
    while at < len(string) and not (array and string[at] == "]"):
        value, end = _json_value(source, at)
        yield frozen(value), at
        at = _next(string, end)
        if array and string.startswith(",", at):
            at = _next(string, at + 1)
        elif array and at < len(string) and string[at] != "]":
            raise source.bad("this is not valid JSON: expecting ',' or ']'", at)
        elif not array:
            at = _next(string, _after_remarks(source, at, skipped))
    if array and at == len(string):
        raise source.bad("the array that begins here is never closed", opening)
    end = _next(string, _after_remarks(source, _next(string, at + 1), skipped))
    if array and end < len(string):
        raise source.bad("unexpected text after the end of the array", end)


def _json_value(source: Source, at: int) -> tuple[Any, int]:
    try:
        return _DECODER.raw_decode(source.text, at)
    except json.JSONDecodeError as bad:
        raise source.bad(
            f"this is not valid JSON: {bad.msg[:1].lower()}{bad.msg[1:]}", bad.pos
        ) from None
    except RecursionError:
        raise source.bad("this value is nested too deep", at) from None
    except ValueError:  # Python refuses to read thousands of digits
        raise source.bad("a number here is too long", at) from None


_DECODER = json.JSONDecoder()


def _next(string: str, at: int) -> int:
    while at < len(string) and string[at].isspace():
        at += 1
    return at


def frozen(value: Any) -> Hashable:
    """Convert a JSON value to its EDN equivalent, which is immutable, with true unequal to 1."""
    match value:
        case bool():
            return Symbol("true" if value else "false")
        case list():
            return tuple(map(frozen, value))
        case dict():
            return Map((key, frozen(held)) for key, held in value.items())
    return value  # type: ignore[no-any-return]


def _from_map(source: Source, value: Hashable, at: int) -> Iterator[Entry]:
    if not isinstance(value, Map):
        raise source.bad(f"expected an operation such as {EXAMPLE}, not {clipped(value)}", at)
    fields = {name(key).strip().casefold(): held for key, held in value.items()}
    for wanted in ("process", "type", "f"):
        if fields.get(wanted) is None:
            near = nearest(wanted, [f for f in fields if f not in ("process", "type", "f")])
            hint = f"; it has {near!r}, did you mean that?" if near else f", as {EXAMPLE} has"
            raise source.bad(f"this operation has no {wanted!r}{hint}", at)
    if name(fields["process"]) == "nemesis":
        return
    kind = name(fields["type"]).strip().casefold()
    if kind not in TYPES:
        raise source.bad(unknown("type", kind, TYPES), at)
    process = fields["process"]
    yield Entry(
        process if isinstance(process, int) else name(process),
        kind,
        name(fields["f"]).strip(),
        fields.get("value"),
        fields.get("key"),
        at,
        fields.get("time"),
        fields.get("index"),
        fields.get("error") is not None,
    )
