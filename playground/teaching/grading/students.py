"""Reads whose a file is from the label that a learning platform puts into its path.

A platform writes its label first, and the student chooses the rest of the path, which may look like
a classmate's label. So the outermost label counts, and within it the first number.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

BLACKBOARD_ATTEMPT = r"_attempt_\d{4}(?:-\d\d){5}"

_MOODLE_PATTERN = re.compile(r"(?P<name>(?:(?!_\d+_).)+?)(?:_(?P<id>\d+))?_assignsubmission_")
"""Matches "Sam Doe_123_assignsubmission_file". The default group has no number."""

_BLACKBOARD_PATTERN = re.compile(rf"(?P<account>.*?_(?P<name>[^_]+)){BLACKBOARD_ATTEMPT}")
"""Matches "Lab 1_sdoe_attempt_2026-01-31-09-30-00". A user name may itself have an underscore, so
all that precedes the attempt tells students apart.
"""

_BRIGHTSPACE_PATTERN = re.compile(
    r"(?!20\d\d-(?:20)?\d\d )(?P<account>\d+-\d+) - (?P<name>.+?) ?- (?=.+ - |\D*\d+\D+\d)"
)
"""Matches "123-456 - Sam Doe - Jan 31, 2026". The date, or a file's name after it, tells the label
from a course's folder, such as "15-440 - Systems - Lab 1". An academic year begins no label.
"""

_CANVAS_FILE = r"_(?:(?P<file>\d+)_|(?:text|link)\.html$)"
"""Matches what Canvas writes after the student: an upload's ID, or the page for a text or a URL."""

_CANVAS_PATTERNS = (
    # Anonymous grading has a code of five characters in place of the name and the user's ID.
    re.compile(rf"(?:LATE_)?(?P<name>anon_[0-9A-Za-z]{{5}}){_CANVAS_FILE}"),
    # A quiz joins the name and the user's ID without a separator, so they can't be told apart.
    re.compile(rf"(?P<name>(?:(?!_\d+_\d+_).)+?)_question_\d+{_CANVAS_FILE}"),
    re.compile(rf"(?P<name>.+?)_(?:LATE_|late_)?(?P<id>\d+){_CANVAS_FILE}"),
)
"""These match file names such as "doesam_LATE_1234_56789_a.toml". Canvas makes no folders."""

_EVERYDAY_NUMBER_PATTERN = re.compile(r"\d\d?|20\d\d")
"""Matches the numbers that people put into names too: those of labs, days and years."""


class Student(NamedTuple):
    """A student or a group. Files belong to the same one if all fields are equal.

    id       Moodle's participant identifier or Canvas's user ID, or ""
    account  what tells namesakes apart on the other platforms
    """

    name: str
    id: str = ""
    account: str = ""


def find_student(file: Path) -> Student | None:
    """Return the student whom a path names, if any."""
    label = _match_label(file)
    if label is None:
        return None
    fields = label.groupdict("")
    return Student(fields["name"], fields.get("id", ""), fields.get("account", ""))


def is_ambiguous(file: Path) -> bool:
    """Check whether a person may have chosen what looks like a label, as in "lab_1_2026_a.toml"."""
    label = _match_label(file)
    fields = label.groupdict("") if label else {}
    if not (fields.get("id") and fields.get("file")):
        return False
    return any(_EVERYDAY_NUMBER_PATTERN.fullmatch(fields[key]) for key in ("id", "file"))


def find_students(files: Sequence[Path]) -> list[Student | None]:
    """Return the student of each file of a class.

    An ambiguous label may be a naming convention, whose files are by different students. Taking
    them for one student's would leave the others without a grade.
    """
    solutions: dict[Path, list[Path]] = defaultdict(list)
    for file in filter(is_toml, files):
        solutions[file.parent].append(file)
    conventions = {folder: _find_conventions(own) for folder, own in solutions.items()}

    def follows_convention(file: Path) -> bool:
        return is_ambiguous(file) and _read_name(file) in conventions.get(file.parent, ())

    return [None if follows_convention(file) else find_student(file) for file in files]


def _find_conventions(solutions: Sequence[Path]) -> set[str]:
    """Return the names in a folder's labels that Canvas would not have written.

    Its download has an ID for each upload, and the solutions of more than one student.
    """
    names = {_read_name(file) for file in solutions}
    if len(solutions) > 1 and len(names) == 1:
        return names
    labels = [label for label in map(_match_label, solutions) if label]
    uses = Counter(label[0] for label in labels)
    return {label["name"] for label in labels if uses[label[0]] > 1}


def is_toml(file: Path) -> bool:
    return ".toml" in file.name.lower()  # browsers and editors append ".txt" or " (1)"


def _read_name(file: Path) -> str:
    label = _match_label(file)
    return label["name"] if label else ""


def _match_label(file: Path) -> re.Match[str] | None:
    anywhere = (_MOODLE_PATTERN, _BLACKBOARD_PATTERN, _BRIGHTSPACE_PATTERN)
    matches = [pattern.match(part) for part in file.parts for pattern in anywhere]
    matches += [pattern.match(file.name) for pattern in _CANVAS_PATTERNS]
    return next(filter(None, matches), None)
