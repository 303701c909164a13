"""A Maelstrom program with a workload has a protocol name: node:WORKLOAD:PATH."""

from __future__ import annotations

from pathlib import Path

from playground import consent

PREFIX = "node:"


def is_program(name: str) -> bool:
    return name.startswith(PREFIX)


def program_name(workload: str, path: str | Path) -> str:
    return f"{PREFIX}{workload}:{path}"


def split(name: str) -> tuple[str, str]:
    """Return the workload and the path."""
    workload, _, path = name.removeprefix(PREFIX).partition(":")
    return workload, path


def allow(name: str, folder: Path = Path()) -> None:
    """Consent to the program of a name that comes from the user and not from a file."""
    if is_program(name):
        consent.allow(folder / split(name)[1])
