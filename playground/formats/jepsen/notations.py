"""Detects the format of a recorded history from its contents, and parses it."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from typing import Literal, NamedTuple

from playground.formats.jepsen.entries import EXAMPLE, Entry, clipped
from playground.formats.jepsen.logs import from_log, is_log, without_colours
from playground.formats.jepsen.maps import from_edn, from_json
from playground.formats.jepsen.places import Source
from playground.text.errors import BadInput

Notation = Literal["EDN", "JSON", "log"]
READERS: dict[Notation, Callable[[Source, list[int]], Iterator[Entry]]] = {
    "EDN": from_edn,
    "JSON": from_json,
    "log": from_log,
}


class ParsedHistory(NamedTuple):
    """The client entries in file order, and the numbers of the lines that were skipped."""

    notation: Notation
    entries: list[Entry]
    skipped: tuple[int, ...]


def contents(source: Source) -> ParsedHistory:
    """Parse a history in any supported format. Raises BadInput with the position."""
    plain = without_colours(source.text)
    notation = _notation(plain)
    if notation == "log":
        source = Source(plain, source.file)
    skipped: list[int] = []
    found = list(READERS[notation](source, skipped))
    if not found and skipped:
        line = source.text[skipped[0] :].partition("\n")[0]
        raise source.bad(
            f"expected an operation such as {EXAMPLE}, not {clipped(line)}", skipped[0]
        )
    if not found:
        raise BadInput(f"{source.file} contains no operations")
    return ParsedHistory(notation, found, tuple(dict.fromkeys(map(source.line, skipped))))


def _notation(string: str) -> Notation:
    if is_log(string):
        return "log"
    return "JSON" if re.search(r'(?m)^\s*\[?\s*\{\s*"', string) else "EDN"
