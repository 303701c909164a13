"""Finds the submissions that arguments name: files, folders and patterns."""

from __future__ import annotations

import glob
import os
import re
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from pathlib import Path
from typing import NamedTuple

from playground.text.errors import BadInput

_ATTEMPT_PATTERN = r"_attempt_\d{4}(?:-\d\d){5}"

CLUTTER_PATTERN = re.compile(
    r"\._.*|\.(?!.*toml$).*|__MACOSX|__pycache__|Thumbs\.db|desktop\.ini"
    rf"|index\.html|.*{_ATTEMPT_PATTERN}\.txt",
    re.IGNORECASE,
)
"""Matches the files that operating systems, archivers and learning platforms add to a download."""

# In each pattern, group 1 is the student's name. The student chooses the rest of a file's name,
# which may look like a classmate's, so the first number counts. They match, in this order,
# "Ada Byron_123_assignsubmission_file", "Lab 1_abyron_attempt_2026-01-31-09-30-00_a.toml" and
# "123-456 - Ada Byron - Jan 31".
STUDENT_PATTERNS = (
    re.compile(r"(.+?)_(?P<id>\d+)_assignsubmission_"),  # Moodle
    re.compile(rf".*_([^_]+){_ATTEMPT_PATTERN}"),  # Blackboard
    re.compile(r"(?!20\d\d-(?:20)?\d\d )\d+-\d+ - (.+?) ?- "),  # Brightspace; not an academic year
)
CANVAS_PATTERN = re.compile(r"(.+?)_(?:LATE_|late_)?(?P<id>\d{3,})_(?!20\d\d_)(?=\d{3,}_)")
"""Matches the student's name and IDs at the start of a file name from the Canvas platform, as in
"byronada_LATE_1234_56789_a.toml". The first number is the user's ID.

A year is not accepted as an ID, because course names such as cs_451_2026_fall look similar.
"""

CANVAS_ANONYMOUS_NAMES = ("anon", "LATE_anon")
"""What anonymous grading puts in place of a name. A random code follows, and not the user ID."""

CANVAS_QUIZ_MARK = "_question"
"""What follows the name in a file that answers a quiz. The number after it is the question's."""


class Submission(NamedTuple):
    """A file to grade; it is `explicit` if an argument names it directly."""

    file: str
    explicit: bool

    @property
    def may_be_challenge(self) -> bool:
        """Whether the file may serve as a challenge: an argument whose path names no student."""
        return self.explicit and not student_name(self.file)


def collect(
    arguments: Sequence[str], ignore: Callable[[Path], bool]
) -> tuple[list[Submission], list[Path]]:
    """Return the submissions, each once, and the other files in students' folders.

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
    return list(found.values()), skipped


def student_name(file: str) -> str:
    """Return the student's name that a learning platform put into a path, or ""."""
    label = _match_student(Path(file))
    return label[1] if label else ""


def find_student_id(file: str) -> str:
    """Return Moodle's participant identifier or Canvas's user ID from a path, or ""."""
    label = _match_student(Path(file))
    if label is None or label[1] in CANVAS_ANONYMOUS_NAMES:
        return ""
    if label[1].endswith(CANVAS_QUIZ_MARK):
        return ""
    # A Moodle name that ends like Canvas's name and IDs leaves it open which number is meant.
    fits_both_platforms = CANVAS_PATTERN.match(f"{label[1]}_")
    return "" if fits_both_platforms else label.groupdict().get("id", "")


def _match_student(file: Path) -> re.Match[str] | None:
    matches = (pattern.match(part) for part in file.parts for pattern in STUDENT_PATTERNS)
    return next(filter(None, matches), None) or CANVAS_PATTERN.match(file.name)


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

    If a student has exactly one TOML file, that student's other files are skipped as attachments.
    Otherwise all are kept, so that no student is missing from the gradebook.
    """
    files = sorted(_walk_files(entry)) or [entry]
    solutions = Counter(_owner(file) for file in files if _is_toml(file))
    attachments = {file for file in files if not _is_toml(file) and solutions[_owner(file)] == 1}
    skipped += sorted(attachments)
    return [file for file in files if file not in attachments]


def _owner(file: Path) -> str | Path:
    """Return a key for the student who submitted a file.

    It is the name and ID that the learning platform put into the path, or else the file's folder.
    """
    label = _match_student(file)
    return label[0] if label else file.parent


def _is_toml(path: Path) -> bool:
    return ".toml" in path.name.lower()  # browsers and editors append ".txt" or " (1)"


def _walk_files(top: Path) -> Iterator[Path]:
    pending = [top]
    while pending:
        path = pending.pop()
        entries = None if os.path.islink(path) else _list_folder(path)  # noqa: PTH114 - never raises
        if entries is None or (not entries and _match_student(Path(path.name))):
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
