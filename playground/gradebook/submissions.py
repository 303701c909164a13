"""Finds the submissions that arguments name: files, folders and patterns."""

from __future__ import annotations

import glob
import os
import re
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import NamedTuple

from playground.text.errors import BadInput

_ATTEMPT = r"_attempt_\d{4}(?:-\d\d){5}"

CLUTTER = re.compile(
    r"\._.*|\.(?!.*toml$).*|__MACOSX|__pycache__|Thumbs\.db|desktop\.ini"
    rf"|index\.html|.*{_ATTEMPT}\.txt",
    re.IGNORECASE,
)
"""What operating systems, archivers and learning platforms add to a download."""

STUDENT = (
    re.compile(r"(.+)_\d+_assignsubmission_"),  # Moodle
    re.compile(rf".*_([^_]+){_ATTEMPT}"),  # Blackboard
    re.compile(r"\d+-\d+ - (.+?) ?- "),  # Brightspace
    re.compile(r"(.+?)_(?:LATE_|late_)?\d{3,}_\d{3,}_"),  # Canvas
)


class Submission(NamedTuple):
    """A file to grade. Only one that an argument names directly (`explicit`) may be a challenge."""

    file: str
    explicit: bool


def collect(
    arguments: Sequence[str], ignore: Callable[[Path], bool]
) -> tuple[list[Submission], list[Path]]:
    """Return the submissions, each once, and the other files in students' folders.

    Raises BadInput for a folder or pattern without any file.
    """
    found: dict[Path, Submission] = {}
    skipped: list[Path] = []
    for argument in arguments:
        matches = _matches(argument)
        if matches is None:
            found[Path(argument).absolute()] = Submission(argument, True)
            continue
        paths = [
            path for match in matches for path in _handed_in(match, skipped) if not ignore(path)
        ]
        if not paths:
            raise BadInput(f"there are no submissions in {argument}")
        for path in paths:
            found.setdefault(path.absolute(), Submission(str(path), False))
    return list(found.values()), skipped


def student(file: str) -> str:
    """Return the student's name that a learning platform put into a path, or ""."""
    matches = (pattern.match(part) for part in Path(file).parts for pattern in STUDENT)
    return next((match[1] for match in matches if match), "")


def _matches(argument: str) -> list[Path] | None:
    """Expand a folder or pattern, which Windows shells pass on as typed; None for a plain name."""
    if os.path.lexists(argument):
        return _entries(Path(argument))
    if glob.escape(argument) == argument:
        return None
    # Brackets are more often part of a name, as in "lab [week 1]/*", than a character class.
    for pattern in (argument.replace("[", "[[]"), argument):
        if names := glob.glob(pattern, recursive=True):  # noqa: PTH207 - it may be absolute
            return [path for path in sorted(map(Path, names)) if not CLUTTER.fullmatch(path.name)]
    return []


def _handed_in(entry: Path, skipped: list[Path]) -> list[Path]:
    """Return the TOML files of a student's folder. Without one, return whatever was handed in, so
    that nobody is missing from the gradebook."""
    files = sorted(_below(entry)) or [entry]
    if not any(map(_is_toml, files)):
        return files
    skipped += [file for file in files if not _is_toml(file)]
    return [file for file in files if _is_toml(file)]


def _is_toml(path: Path) -> bool:
    return ".toml" in path.name.lower()  # browsers and editors append ".txt" or " (1)"


def _below(top: Path) -> Iterator[Path]:
    pending = [top]
    while pending:
        path = pending.pop()
        entries = None if os.path.islink(path) else _entries(path)  # noqa: PTH114 - never raises
        if entries is None:
            yield path
        else:
            pending += entries


def _entries(folder: Path) -> list[Path] | None:
    """List a folder; None for a file or a folder that can't be read."""
    try:
        return sorted(path for path in folder.iterdir() if not CLUTTER.fullmatch(path.name))
    except OSError:
        return None
