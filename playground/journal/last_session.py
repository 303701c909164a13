"""The journals that earlier sessions left, for a menu that does not wait until one can be read."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from playground.catalog.settings import assignments
from playground.folders import data_folder
from playground.journal.locks import try_lock
from playground.values import Record

SCRIPT = "# script "
"""Begins a line that says how many steps of the scenario's script were done by then, and after
which step of the session the last of them began."""

JOIN = "# join "
"""Begins a line that says that all steps after the given one belong to one user command."""

DAMAGED = re.compile("[\udc80-\udcff]")
"""What stands for a byte that is no text."""


def folder() -> Path:
    """Where journals are kept: the user's data folder of the system."""
    return data_folder() / "journals"


class LastSession(Record):
    """A journal that is left from an earlier session."""

    path: Path
    title: str
    steps: int
    setup: str = ""


def left(where: Path | None = None) -> LastSession | None:
    """The newest journal that an earlier session left, unless there is none."""
    return next(all_left(where), None)


def all_left(where: Path | None = None) -> Iterator[LastSession]:
    """The journals that earlier sessions left, newest first."""
    for path in sorted((where or folder()).glob("*.journal"), reverse=True):
        try:
            about, lines = read(path)
            steps = len([line for line in lines if not line.startswith((SCRIPT, JOIN))])
            title = about["title"]
            setup = "" if about.get("scenario") else ", ".join(assignments(about.get("setup", {})))
        except (OSError, ValueError, KeyError, AttributeError):
            continue
        if steps and not alive(path):
            yield LastSession(path, title, steps, setup)


def read(path: Path) -> tuple[dict[str, Any], list[str]]:
    """What a journal is about, and its whole lines: one that a crash cut short has no end, and
    bytes that are no text are `DAMAGED`.  Raises OSError or ValueError."""
    text = path.read_bytes().decode("utf-8-sig", "surrogateescape")
    whole, _, _torn = text.rpartition("\n")
    if not whole.strip():
        raise ValueError("it has no complete line" if text.strip() else "it is empty")
    header, *lines = filter(None, (line.strip(" \t\r") for line in whole.split("\n")))
    about = json.loads(header)
    if not isinstance(about, dict):
        raise ValueError("its first line is not a journal header")
    return about, lines


def alive(path: Path) -> bool:
    """Check whether the session that writes this journal is still running and holds its lock."""
    try:
        with path.open("rb") as file:
            return not try_lock(file.fileno(), shared=True)
    except OSError:  # it is gone
        return False
