"""Finds the submissions that arguments name: files, folders and patterns."""

import glob
import os
import re
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from pathlib import Path
from typing import NamedTuple

from playground.teaching.grading.students import (
    BLACKBOARD_ATTEMPT,
    Student,
    find_student,
    find_students,
    is_ambiguous,
    is_toml,
)
from playground.text.errors import BadInput

CLUTTER_PATTERN = re.compile(
    r"\._.*|\.(?!.*toml$).*|__MACOSX|__pycache__|Thumbs\.db|desktop\.ini"
    rf"|index\.html|.*{BLACKBOARD_ATTEMPT}\.txt",
    re.IGNORECASE,
)
"""Matches the files that operating systems, archivers and learning platforms add to a download."""


class Submission(NamedTuple):
    """A file to grade; it is `explicit` if an argument names it directly."""

    file: str
    explicit: bool
    student: Student | None = None

    @property
    def may_be_challenge(self) -> bool:
        """Whether the file may serve as a challenge: an argument that is not clearly handed in."""
        return self.explicit and (self.student is None or is_ambiguous(Path(self.file)))


def collect(
    arguments: Sequence[str], ignore: Callable[[Path], bool]
) -> tuple[list[Submission], list[Path]]:
    """Return the submissions, each once, and the attachments in folders that name no student.

    Raises BadInput for a folder or pattern without any file.
    """
    found: dict[Path, Submission] = {}
    skipped: list[Path] = []
    for argument in arguments:
        matches = _expand_argument(argument)
        if matches is None:
            found[Path(argument).absolute()] = Submission(argument, True)
            continue
        paths = [
            path for match in matches for path in _collect_files(match, skipped) if not ignore(path)
        ]
        if not paths:
            raise BadInput(f"there are no submissions in {argument}")
        for path in paths:
            found.setdefault(path.absolute(), Submission(str(path), False))
    students = find_students([Path(each.file) for each in found.values()])
    pairs = zip(found.values(), students, strict=True)
    return [each._replace(student=student) for each, student in pairs], skipped


def _expand_argument(argument: str) -> list[Path] | None:
    """Expand a folder or pattern, which Windows shells pass on as typed; None for a plain name."""
    if os.path.lexists(argument):
        return _list_folder(Path(argument))
    if glob.escape(argument) == argument:
        return None
    # Brackets are more often part of a name, as in "lab [week 1]/*", than a character class.
    for pattern in (argument.replace("[", "[[]"), argument):
        if names := glob.glob(pattern, recursive=True):  # noqa: PTH207 - it may be absolute
            return _drop_clutter({_stop_at_link(Path(name), Path(argument)) for name in names})
    return []


def _stop_at_link(match: Path, pattern: Path) -> Path:
    """Return the first link that a wildcard has led through, or else the match.

    `glob` follows links to folders, and a student's link may lead to a classmate's solution.
    """
    # A folder was typed if the pattern begins with it. A student may also call a link "*".
    typed = {folder for folder in pattern.parents if not re.search(r"[*?]", str(folder))}
    found = (folder for folder in reversed(match.parents) if folder not in typed)
    return next(filter(os.path.islink, found), match)


def _collect_files(entry: Path, skipped: list[Path]) -> list[Path]:
    """Return the files to grade at or below `entry`, and add the others to `skipped`.

    Where paths name no student, a folder with exactly one TOML file is taken for one student's,
    and its other files for attachments. All other files are graded, so that nobody is missing.
    """
    files = sorted(_walk_files(entry)) or [entry]
    unlabeled = [file for file in files if find_student(file) is None]
    solutions = Counter(file.parent for file in unlabeled if is_toml(file))
    attachments = {file for file in unlabeled if not is_toml(file) and solutions[file.parent] == 1}
    skipped += sorted(attachments)
    return [file for file in files if file not in attachments]


def _walk_files(top: Path) -> Iterator[Path]:
    pending = [top]
    while pending:
        path = pending.pop()
        entries = None if os.path.islink(path) else _list_folder(path)  # noqa: PTH114 - never raises
        if entries is None or (not entries and find_student(Path(path.name))):
            yield path  # a file, or an empty submission
        else:
            pending += entries


def _list_folder(folder: Path) -> list[Path] | None:
    """List a folder; None for a file or a folder that can't be read."""
    try:
        return _drop_clutter(folder.iterdir())
    except OSError:
        return None


def _drop_clutter(paths: Iterable[Path]) -> list[Path]:
    return sorted(path for path in paths if not CLUTTER_PATTERN.fullmatch(path.name))
