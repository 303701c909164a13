"""Lists the journals of earlier sessions without importing the engine, to keep the menu fast."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from playground.catalog.settings import format_settings
from playground.folders import data_folder
from playground.text.locks import try_lock
from playground.values import Record

SCRIPT_PREFIX = "# script "
"""The prefix of a line with the number of executed script steps, and the session step after which
the last of them began.
"""

JOIN_PREFIX = "# join "
"""The prefix of a line that joins all steps after the given one into one user command."""

DAMAGED_BYTES = re.compile("[\udc80-\udcff]")
"""Matches the surrogates that stand for bytes that are not valid UTF-8."""


def folder() -> Path:
    return data_folder() / "journals"


class LastSession(Record):
    """A summary of an earlier session's journal."""

    path: Path
    title: str
    steps: int
    setup: str = ""


def find_latest(where: Path | None = None) -> LastSession | None:
    """Return the newest journal of an earlier session, or None."""
    return next(find_all(where), None)


def find_all(where: Path | None = None) -> Iterator[LastSession]:
    """Yield the journals of earlier sessions, newest first."""
    for path in sorted((where or folder()).glob("*.journal"), reverse=True):
        try:
            about, lines = read(path)
            steps = sum(1 for line in lines if not line.startswith((SCRIPT_PREFIX, JOIN_PREFIX)))
            title = about["title"]
            settings = {} if about.get("scenario") else about.get("setup", {})
            setup = ", ".join(format_settings(settings))
        except (OSError, ValueError, KeyError, AttributeError):
            continue
        if steps and not is_alive(path):
            yield LastSession(path, title, steps, setup)


def read(path: Path) -> tuple[dict[str, Any], list[str]]:
    """Return a journal's header and complete lines. Invalid bytes match `DAMAGED_BYTES`. Raises
    OSError or ValueError.
    """
    text = path.read_bytes().decode("utf-8-sig", "surrogateescape")
    whole, _, _torn = text.rpartition("\n")
    if not whole.strip():
        raise ValueError("it has no complete line" if text.strip() else "it is empty")
    header, *lines = filter(None, (line.strip(" \t\r") for line in whole.split("\n")))
    about = json.loads(header)
    if not isinstance(about, dict):
        raise ValueError("its first line is not a journal header")
    return about, lines


def is_alive(path: Path) -> bool:
    """Check whether the session that writes this journal is still running and holds its lock."""
    try:
        with path.open("rb") as file:
            return not try_lock(file.fileno(), shared=True)
    except OSError:  # the file was deleted
        return False
