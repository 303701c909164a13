"""Detects the format of a recorded history from its contents, and parses it."""

import re
from collections.abc import Callable, Iterator
from typing import Literal, NamedTuple

from playground.formats.jepsen.entries import EXAMPLE, HistoryEntry, format_briefly
from playground.formats.jepsen.logs import is_log, read_log, strip_colours
from playground.formats.jepsen.maps import read_edn, read_json
from playground.formats.jepsen.places import SourceText
from playground.text.errors import BadInput

Notation = Literal["EDN", "JSON", "log"]
READERS: dict[Notation, Callable[[SourceText, list[int]], Iterator[HistoryEntry]]] = {
    "EDN": read_edn,
    "JSON": read_json,
    "log": read_log,
}


class ParsedHistory(NamedTuple):
    """The client entries in file order, and the numbers of the lines that were skipped."""

    notation: Notation
    entries: list[HistoryEntry]
    skipped: tuple[int, ...]


def parse_history(source: SourceText) -> ParsedHistory:
    """Parse a history in any supported format. Raises BadInput with the position."""
    plain = strip_colours(source.text)
    notation = _detect_notation(plain)
    if notation == "log":
        source = SourceText(plain, source.file)
    skipped: list[int] = []
    found = list(READERS[notation](source, skipped))
    if not found and skipped:
        line = source.text[skipped[0] :].partition("\n")[0]
        raise source.error_at(
            f"expected an operation such as {EXAMPLE}, not {format_briefly(line)}", skipped[0]
        )
    if not found:
        raise BadInput(f"{source.file} contains no operations")
    return ParsedHistory(notation, found, tuple(dict.fromkeys(map(source.line, skipped))))


def _detect_notation(string: str) -> Notation:
    if is_log(string):
        return "log"
    return "JSON" if re.search(r'(?m)^\s*\[?\s*\{\s*"', string) else "EDN"
