"""Parses histories whose entries are EDN or JSON maps.

    {:process 0, :type :invoke, :f :read, :value nil}
    {"process": 0, "type": "invoke", "f": "read"}

The maps may be in a vector or list, or simply follow each other. Nemesis entries, titles and other
text between the entries are skipped.
"""

import json
import re
from collections.abc import Hashable, Iterator
from typing import Any

from playground.formats.jepsen.edn import Symbol, TaggedValue, read
from playground.formats.jepsen.entries import (
    EXAMPLE,
    TYPES,
    HistoryEntry,
    bare_name,
    format_briefly,
)
from playground.formats.jepsen.places import SourceText
from playground.text.errors import describe_unknown, nearest_name
from playground.values import Map

_REMARK = re.compile(r"[^\S\n]*[^\s\[\](){}#;:,\"][^\[\](){}\"\n]*(?:\n|\Z)|[^\S\n]*\n")
"""A line that is empty or cannot be part of an operation, such as "History 1". It has no brackets
or double quotes, and does not begin with one of `#;:,`.
"""


def read_edn(source: SourceText, skipped: list[int]) -> Iterator[HistoryEntry]:
    """Yield the entries of an EDN history, and append the offsets of other forms to `skipped`."""
    forms = read(source, _skip_remarks(source, 0, skipped))
    if len(forms) == 1 and forms[0].parts is not None:  # one vector or list holds all entries
        forms = list(forms[0].parts)
    for form in forms:
        # A Clojure record is a map with a tag, as in `#jepsen.history.Op {...}`.
        value = form.value.value if isinstance(form.value, TaggedValue) else form.value
        if isinstance(value, (Symbol, str, int)):
            skipped.append(form.at)
        else:
            yield from _parse_map(source, value, form.at)


def read_json(source: SourceText, skipped: list[int]) -> Iterator[HistoryEntry]:
    for value, at in _read_json_values(source, skipped):
        yield from _parse_map(source, value, at)


def _skip_remarks(source: SourceText, at: int, skipped: list[int]) -> int:
    """Skip titles, code fences and other prose, and return the offset after them."""
    while at < len(source.text) and (line := _REMARK.match(source.text, at)):
        if line.group().strip():
            skipped.append(at)
        at = line.end()
    return at


def _read_json_values(source: SourceText, skipped: list[int]) -> Iterator[tuple[Hashable, int]]:
    """Yield the elements of a JSON array, or of a sequence of JSON values, with their offsets."""
    at = _skip_to_value(source, 0, skipped)
    if source.text.startswith("[", at):
        yield from _read_json_array(source, at, skipped)
        return
    while at < len(source.text):
        value, end = _read_json_value(source, at)
        yield freeze(value), at
        at = _skip_to_value(source, _skip_spaces(source.text, end), skipped)


def _read_json_array(
    source: SourceText, opening: int, skipped: list[int]
) -> Iterator[tuple[Hashable, int]]:
    """Read an array element by element, because `json` would not give their offsets."""
    string = source.text
    at = _skip_spaces(string, opening + 1)
    while at < len(string) and string[at] != "]":
        value, end = _read_json_value(source, at)
        yield freeze(value), at
        at = _skip_spaces(string, end)
        if string.startswith(",", at):
            at = _skip_spaces(string, at + 1)
        elif at < len(string) and string[at] != "]":
            raise source.error_at("this is not valid JSON: expecting ',' or ']'", at)
    if at == len(string):
        raise source.error_at("the array that begins here is never closed", opening)
    end = _skip_to_value(source, _skip_spaces(string, at + 1), skipped)
    if end < len(string):
        raise source.error_at("unexpected text after the end of the array", end)


def _skip_to_value(source: SourceText, at: int, skipped: list[int]) -> int:
    return _skip_spaces(source.text, _skip_remarks(source, at, skipped))


def _read_json_value(source: SourceText, at: int) -> tuple[Any, int]:
    try:
        return _DECODER.raw_decode(source.text, at)
    except json.JSONDecodeError as bad:
        raise source.error_at(
            f"this is not valid JSON: {bad.msg[:1].lower()}{bad.msg[1:]}", bad.pos
        ) from None
    except RecursionError:
        raise source.error_at("this value is nested too deep", at) from None
    except ValueError:  # Python refuses to read thousands of digits
        raise source.error_at("a number here is too long", at) from None


_DECODER = json.JSONDecoder()


def _skip_spaces(string: str, at: int) -> int:
    while at < len(string) and string[at].isspace():
        at += 1
    return at


def freeze(value: Any) -> Hashable:
    """Convert a JSON value to its EDN equivalent, which is immutable, with true unequal to 1."""
    match value:
        case bool():
            return Symbol("true" if value else "false")
        case list():
            return tuple(map(freeze, value))
        case dict():
            return Map((key, freeze(held)) for key, held in value.items())
    scalar: Hashable = value
    return scalar


def _parse_map(source: SourceText, value: Hashable, at: int) -> Iterator[HistoryEntry]:
    if not isinstance(value, Map):
        raise source.error_at(
            f"expected an operation such as {EXAMPLE}, not {format_briefly(value)}", at
        )
    fields = {bare_name(key).strip().casefold(): held for key, held in value.items()}
    for wanted in ("process", "type", "f"):
        if fields.get(wanted) is None:
            near = nearest_name(wanted, [f for f in fields if f not in ("process", "type", "f")])
            hint = f"; it has {near!r}, did you mean that?" if near else f", as {EXAMPLE} has"
            raise source.error_at(f"this operation has no {wanted!r}{hint}", at)
    if bare_name(fields["process"]) == "nemesis":
        return
    kind = bare_name(fields["type"]).strip().casefold()
    if kind not in TYPES:
        raise source.error_at(describe_unknown("type", kind, TYPES), at)
    process = fields["process"]
    yield HistoryEntry(
        process if isinstance(process, int) else bare_name(process),
        kind,
        bare_name(fields["f"]).strip(),
        fields.get("value"),
        fields.get("key"),
        at,
        fields.get("time"),
        fields.get("index"),
        error=fields.get("error") is not None,
    )
