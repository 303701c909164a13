"""Proposes the file for a saved run, and protects the files that a person has written."""

import os
import re
from contextlib import suppress
from itertools import chain, count
from pathlib import Path

from playground.catalog import scenario
from playground.files.encodings import try_read_text
from playground.files.writing import has_content
from playground.player import host
from playground.player.open_session import OpenSession
from playground.text.errors import BadInput

MAX_STEM_LENGTH = 60
"""The maximum length of a proposed file name; file systems allow 255 bytes."""


def propose_name(opened: OpenSession) -> str:
    stem = re.sub(r"\W+", "_", opened.title.lower())[:MAX_STEM_LENGTH].strip("_") or "scenario"
    if opened.attempt:
        stem += "_solution" if opened.attempt.is_answer else "_attempt"
    names = chain([f"{stem}.toml"], (f"{stem}_{n}.toml" for n in count(2)))
    return next(name for name in names if not os.path.lexists(name))


def needs_consent(path: Path, written: str | None) -> bool:
    """Check whether the user must confirm that a file is replaced. `written` is what this session
    has saved there.

    Raises BadInput if it may hold the only copy of an author's work. A saved run has no
    comments, and few of a lesson's keys.
    """
    if not has_content(path):
        return False
    source = try_read_text(path)
    if written == source:
        return False
    is_copy = host.current.files() is not None  # a visitor has uploaded or downloaded each file
    with suppress(BadInput):
        existing = scenario.parse(source, path).scenario
        if existing.challenge is None and (existing.solves or is_copy):
            return True
    raise BadInput(f"{path} exists and may hold your edits; choose another name")


def warn_if_unsolved(opened: OpenSession, path: Path) -> str:
    """Say why `grade` would reject the saved run, or return ""."""
    attempt = opened.attempt
    if attempt and (why := attempt.find_fault(scenario.load(path).scenario)):
        return f"saved {path.name}, but it does not solve the challenge: {why}"
    return ""
