"""Finds the file and line of an error in a runtime's report of it."""

import re
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple
from urllib.parse import unquote


class StackFrame(NamedTuple):
    file: str
    line: str


_PYTHON_FRAME = re.compile(r'^[ |]+File "(.+?)", line (\d+)', re.MULTILINE)

_FRAME = re.compile(
    r"^(?P<header>(?:file://)?/.+?):(\d+)$"  # Node, above the line of source
    # Node: "    at handle (/app/main.js:3:9)"
    r"|^ +at (?:.*? \(|async )?(?P<node>(?:file://)?/.+?):(\d+):\d+\)?(?: \{)?$"
    # Ruby: "\tfrom main.rb:3:in 'handle'"
    r"|^(?:\tfrom )?(?P<ruby>[^\s:][^:\n]*):(\d+):(?:in [`']| syntax error)"
    # Go: "\t/app/main.go:3 +0x1d"
    r"|^\t(?P<go>.+\.go):(\d+)(?: \+0x\w+)?$"
    # Java: "\tat Main.handle(Main.java:3)"
    r"|^\tat (?!java\.|jdk\.).*\((?P<java>\w+\.\w+):(\d+)\)$",
    re.MULTILINE,
)
"""The frames of the runtimes that print the innermost one first. Each has two groups, the file and
the line."""

_MISSING_IMPORT = re.compile(r"Cannot find \w+ '(?:.*/)?(.+?)' imported from (/.+)")
"""Node names the importing file, but no line."""

_LIBRARY = re.compile(
    r"^<|/maelstrom/shims/|/lib(?:64)?/(?:python3|ruby/)|/node_modules/|/gems/|/pkg/mod/"
    r"|/src/(?:runtime|internal|sync|log|os|time|reflect|encoding)/"
)
"""The files of runtimes, installed packages and shims, in which a user cannot fix anything."""


def find_error_place(report: str) -> str:
    """Return the innermost place in the program's own code, such as "helper.py:3", or else the
    innermost one in a library. Return "" if the report has no frames.
    """
    frames = list(_list_frames(report))
    own = [frame for frame in frames if not _LIBRARY.search(frame.file)]
    if not frames:
        return ""
    file, line = (own or frames)[0]
    path = Path(unquote(file.removeprefix("file://")) if file.startswith("file://") else file)
    with suppress(ValueError, OSError):  # it is outside the working directory
        path = path.relative_to(Path.cwd())
    return f"{path}:{line}"


def _list_frames(report: str) -> Iterator[StackFrame]:
    """Yield the frames, innermost first."""
    if missing := _MISSING_IMPORT.search(report):
        yield from _find_import(file=missing[2], name=missing[1])
    yield from map(StackFrame._make, reversed(_PYTHON_FRAME.findall(report)))
    for found in _FRAME.finditer(report):
        yield StackFrame._make(filter(None, found.groups()))


def _find_import(file: str, name: str) -> Iterator[StackFrame]:
    with suppress(OSError, ValueError):
        for number, line in enumerate(Path(file).read_text().splitlines(), 1):
            if re.search(rf"""(from|import)[ (]*["'][^"']*{re.escape(name)}["'/]""", line):
                yield StackFrame(file, str(number))
