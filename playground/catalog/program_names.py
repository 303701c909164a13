"""A Maelstrom program with a workload has a protocol name: node:WORKLOAD:PATH [-- ARGUMENTS]."""

import re
import shlex
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from playground import consent
from playground.text.errors import BadInput

PREFIX = "node:"

SUFFIXES = (".py", ".js", ".cjs", ".mjs", ".rb", ".go", ".wasm", ".ts", ".rs")

_SEPARATOR = " -- "

_SIGNS_OF_PROTOCOL = rb"\bplayground\b|\bdef setup\(|import \*"
_SIGNS_OF_PROGRAM = rb"(?i)stdin|maelstrom|init_ok"


def is_program(name: str) -> bool:
    return name.startswith(PREFIX)


def restore_setup(name: str, saved: Mapping[str, Any]) -> dict[str, Any]:
    """Return the set-up that repeats a saved run.

    `shims` is the version of the random values and clocks that a program sees. A run that does not
    name one was saved with version 1.
    """
    return {"shims": 1, **saved} if is_program(name) else dict(saved)


def program_name(workload: str, path: str | Path, arguments: Sequence[str] = ()) -> str:
    name = f"{PREFIX}{workload}:{path}"
    return name + _SEPARATOR + " ".join(map(_quote, arguments)) if arguments else name


def _quote(argument: str) -> str:
    """Quote as a shell would, and so that the name does not end like that of a scenario file."""
    quoted = shlex.quote(argument)
    return f"'{quoted}'" if quoted.lower().endswith(".toml") else quoted


def split_name(name: str, folder: Path = Path()) -> tuple[str, str, tuple[str, ...]]:
    """Return the workload, the path from `folder`, and the arguments.  Raises BadInput."""
    workload, _, rest = name.removeprefix(PREFIX).partition(":")
    # The separator may also be part of the path, so the longest path that exists is taken.
    ends = [*(found.start() for found in re.finditer(_SEPARATOR, rest)), len(rest)]
    end = next((end for end in reversed(ends) if _exists(folder / rest[:end])), ends[0])
    try:
        arguments = shlex.split(rest[end + len(_SEPARATOR) :])
    except ValueError as error:
        raise BadInput(f"the program's arguments cannot be read: {str(error).lower()}") from None
    if any("\0" in argument for argument in arguments):
        raise BadInput("the program's arguments contain a null character")
    return workload, rest[:end], tuple(arguments)


def _exists(path: Path) -> bool:
    try:
        return path.exists()
    except OSError:  # too long for a file name
        return False


def refuse_bare_program(path: Path) -> None:
    """Raise BadInput for a program that was named as a protocol.  Importing it would hang."""
    try:
        source = path.read_bytes() if path.suffix in SUFFIXES else None
    except OSError, ValueError:
        return
    if source is None or re.search(_SIGNS_OF_PROTOCOL, source):
        return
    if path.suffix != ".py" or re.search(_SIGNS_OF_PROGRAM, source):
        raise BadInput(
            f"{path.name} looks like a Maelstrom program and not a protocol; "
            "use playground node or playground fuzz with --workload"
        )


def allow(name: str, folder: Path = Path()) -> None:
    """Permit the program in a node:WORKLOAD:PATH name to start.

    Call this only for names that the user typed, not for names read from a file.
    """
    if is_program(name):
        _, path, arguments = split_name(name, folder)
        consent.allow(folder / path, arguments)
