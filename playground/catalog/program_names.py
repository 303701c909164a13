"""A Maelstrom program with a workload has a protocol name: node:WORKLOAD:PATH."""

from __future__ import annotations

import re
from pathlib import Path

from playground import consent
from playground.text.errors import BadInput

PREFIX = "node:"

SUFFIXES = (".py", ".js", ".cjs", ".mjs", ".rb", ".go", ".wasm")


def is_program(name: str) -> bool:
    return name.startswith(PREFIX)


def program_name(workload: str, path: str | Path) -> str:
    return f"{PREFIX}{workload}:{path}"


def split_name(name: str) -> tuple[str, str]:
    """Return the workload and the path."""
    workload, _, path = name.removeprefix(PREFIX).partition(":")
    return workload, path


def refuse_bare_program(path: Path) -> None:
    """Raise BadInput for a program that was named as a protocol.  Importing it would hang."""
    try:
        source = path.read_bytes() if path.suffix in SUFFIXES else None
    except (OSError, ValueError):
        return
    if source is None or re.search(rb"\bplayground\b|\bdef setup\(|import \*", source):
        return
    if path.suffix != ".py" or re.search(rb"(?i)stdin|maelstrom|init_ok", source):
        raise BadInput(
            f"{path.name} looks like a Maelstrom program and not a protocol; "
            "use playground node or playground fuzz with --workload"
        )


def allow(name: str, folder: Path = Path()) -> None:
    """Permit the program in a node:WORKLOAD:PATH name to start.

    Call this only for names that the user typed, not for names read from a file.
    """
    if is_program(name):
        consent.allow(folder / split_name(name)[1])
