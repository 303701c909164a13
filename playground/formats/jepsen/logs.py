"""Parses Jepsen's logs: `history.txt`, `jepsen.log` and its terminal output.

    0 :invoke :write 1
    2026-01-02 03:04:05,678{GMT} INFO [jepsen worker 0] jepsen.print: 0 :info :write 1 timed out

Text before the process and after the value is ignored, except that a timestamp counts as `:time`.
All other lines are skipped and counted.

Source  jepsen.print and jepsen.store, which write these lines.
"""

import re
from collections.abc import Hashable, Iterator

from playground.formats.jepsen.edn import read_first_form
from playground.formats.jepsen.entries import TYPES, HistoryEntry, format_briefly
from playground.formats.jepsen.places import SourceText
from playground.text.errors import BadInput, describe_unknown, nearest_name

# In these patterns, [^\S\n] is any white space within a line.
_PROCESS = r"(?<![^\s\])])(?!:type\b)([^\s{}()\[\]\"]+)[^\S\n]+"
"""A word at the start, or after a space or a closing bracket, that is not a map's key `:type`."""

_OPERATION = re.compile(
    rf"{_PROCESS}:({'|'.join(TYPES)})[^\S\n]+:([^\s:,{{}}()\[\]\"]+)(?!\S)", re.I
)
"""The start of an entry, as in `0 :invoke :write`. The groups are its process, type and name."""

_NEAR_MISS_PATTERN = re.compile(r"(?:^[^\S\n]*|(?<!\S))(\d+|:nemesis)[^\S\n]+:([\w-]+)(?!\S)")
"""A process and any keyword, as in `0 :invok`: probably an entry with a mistake."""

_MAP_START = r"[\[({#]"
_LOG_LINE = re.compile(rf"(?mi)^(?![^\S\n]*{_MAP_START}).*?{_OPERATION.pattern}")
"""A line with an entry that does not begin like EDN or JSON."""

_BRACKETED_LINE = re.compile(rf"(?mi)^[^\S\n]*\[[^\[\]{{}}\n]*\].*?{_OPERATION.pattern}")
"""A line with an entry after a logger's prefix, such as `[main]`."""

_FIRST_MAP = re.compile(
    r"(?mi)^[^\S\n]*[\[(]?\s*(?:#[\w.]+[^\S\n]*)?\{"
    rf"(?=[^{{}}]*?[:\"]type[\s:\"]+(?:{'|'.join(TYPES)})\b)"
)
"""A line that opens a map, perhaps in a list or with a tag, which has the type of an entry."""

_CALL_AS_MAP = re.compile(r'\{.*[:"]type[\s:"]+invoke\b.*\}\s*$')
_TIMESTAMP = re.compile(r"\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z|[+-]\d\d:?\d\d)?")
_COLOUR = re.compile(r"\x1b\[[\d;]*m")

MAX_PROCESS_DIGITS = 19
"""The digits of a 64-bit number. A longer process stays text, since `int` refuses huge input."""


def strip_colours(string: str) -> str:
    """Replace terminal colour codes with spaces, so that offsets stay the same."""
    return _COLOUR.sub(lambda code: " " * len(code[0]), string)


def is_log(string: str) -> bool:
    """Return whether the text is a Jepsen log: a logged operation comes before the first EDN map.

    A later map does not count, because logs also print the test's configuration as a map.
    """
    logged = (
        _LOG_LINE.search(string)
        or _BRACKETED_LINE.search(string)
        or _NEAR_MISS_PATTERN.match(string)
    )
    first_map = _FIRST_MAP.search(string)
    return logged is not None and (first_map is None or logged.start() < first_map.start())


def read_log(source: SourceText, skipped: list[int]) -> Iterator[HistoryEntry]:
    """Yield the entries of a log, and append the offsets of other lines to `skipped`."""
    at = 0
    for line in source.text.split("\n"):
        found = _OPERATION.search(line)
        if found is not None:
            if found[1] not in (":nemesis", "nemesis"):
                yield _parse_entry(source, found, at)
        elif line.strip():
            _reject_malformed(source, line, at)
            skipped.append(at)
        at += len(line) + 1


def _parse_entry(source: SourceText, found: re.Match[str], at: int) -> HistoryEntry:
    """Parse the line that starts at offset `at`, given the match of `_OPERATION` in it."""
    process = found[1]
    kind = found[2].lower()
    f = found[3]
    line_end = at + len(found.string)
    value, value_end = _parse_value(source, kind, at + found.end(), line_end)
    stamp = _TIMESTAMP.search(found.string, 0, found.start())
    return HistoryEntry(
        int(process) if process.isdecimal() and len(process) <= MAX_PROCESS_DIGITS else process,
        kind,
        f,
        value,
        None,
        at,
        time=stamp[0] if stamp else None,
        error=bool(source.text[value_end:line_end].strip()),  # such as "timed out"
    )


def _parse_value(source: SourceText, kind: str, at: int, end: int) -> tuple[Hashable, int]:
    """Return the value and its end offset. After `:fail` or `:info` it may be free text."""
    try:
        return read_first_form(source, at, end)
    except BadInput:
        if kind in ("invoke", "ok"):
            raise
        return None, at


def _reject_malformed(source: SourceText, line: str, at: int) -> None:
    """Raise BadInput if the line looks like a malformed operation."""
    if _CALL_AS_MAP.match(line):
        raise source.error_at(
            "this operation is a map, but others are log lines; use one notation", at
        )
    found = _NEAR_MISS_PATTERN.search(line)
    if found is None:
        return
    kind = found[2].lower()
    if kind in TYPES:
        raise source.error_at(
            f"expected an operation such as `0 :{kind} :read nil`, "
            f"not {format_briefly(line.strip())}",
            at + found.start(1),
        )
    # Within a line, a number and a keyword may be any log text, unless the keyword is a near miss.
    if found.start() == 0 or nearest_name(kind, TYPES):
        raise source.error_at(describe_unknown("type", kind, TYPES), at + found.start(2))
