"""Reads whose a file is from the label that a learning platform puts into its path.

A platform writes its label first, and the student chooses the rest of the path, which may look like
a classmate's label. So the outermost label counts, and within it the first number.
"""

import re
from collections import Counter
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

_DATE = r"(?:\w+[.,]? ){0,2}\d\d?\W\D*(?:\d\d?[./-])?20\d\d|20\d\d\D\d\d?\D\d\d?"
_BRIGHTSPACE_PATTERN = re.compile(
    r"(?!20\d\d-(?:20)?\d\d )(?P<account>\d+-\d+) - (?P<name>.+?) ?- "
    rf"(?=(?:{_DATE})\D{{1,4}}\d\d?\D{{0,3}}\d\d\b|.*\d.* - .+\.[A-Za-z]+$)"
)
"""Matches "123-456 - Sam Doe - Jan 31, 2026 930 AM". The time or a file's name after the date tells
it from a course's folder, such as "15-440 - Systems - Lab 1". An academic year begins no label.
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

    id           Moodle's participant identifier or Canvas's user ID, or ""
    account      what tells namesakes apart on the other platforms
    is_doubtful  whether the label may be a naming convention, which several students follow
    """

    name: str
    id: str = ""
    account: str = ""
    is_doubtful: bool = False


def find_student(file: Path) -> Student | None:
    """Return the student whom a path names, if any."""
    label = _match_label(file)
    if label is None:
        return None
    fields = label.groupdict("")
    return Student(fields["name"], fields.get("id", ""), fields.get("account", ""))


def find_ending(file: Path) -> str:
    """Return what follows a label of Canvas in a file's name, up to the suffix, or ""."""
    label = _match_label(file)
    if label is None or label.re not in _CANVAS_PATTERNS:
        return ""
    return file.name[label.end() :].lower().partition(".toml")[0]


def is_ambiguous(file: Path) -> bool:
    """Check whether a person may have chosen what looks like a label, as in "lab_1_2026_a.toml"."""
    label = _match_label(file)
    fields = label.groupdict("") if label else {}
    if not (fields.get("id") and fields.get("file")):
        return False
    return any(_EVERYDAY_NUMBER_PATTERN.fullmatch(fields[key]) for key in ("id", "file"))


def find_students(files: Sequence[Path]) -> list[Student | None]:
    """Return the student of each file of a class.

    A prescribed name such as "hw_3_1001_a.toml" looks like Canvas's label, although its files are
    by different students. So a label is doubtful if the class is unlike a download from Canvas,
    which has an ID for each upload, and more than one name.
    """
    files = _strip_course_folder(files)
    repeated = _find_repeated_names(files)
    doubtful = repeated | _find_only_name(files)

    def judge(file: Path) -> Student | None:
        student = find_student(file)
        if student is None or student.name.lower() not in doubtful:
            return student
        if student.name.lower() in repeated and is_ambiguous(file):
            return None
        return student._replace(is_doubtful=True)

    return [judge(file) for file in files]


def _strip_course_folder(files: Sequence[Path]) -> Sequence[Path]:
    """Remove a folder that looks like Brightspace's label, if it holds the whole class."""
    shared = set.intersection(*({*file.parent.parts} for file in files)) if files else set()
    courses = set(filter(_BRIGHTSPACE_PATTERN.match, shared))
    inner = [Path(*(part for part in file.parts if part not in courses)) for file in files]
    students = set(map(find_student, inner)) - {None}
    return inner if len(students) > 1 else files


def _find_repeated_names(files: Sequence[Path]) -> set[str]:
    """Return the names in labels of uploads that several solutions share, in lower case."""
    labels = filter(None, map(_match_label, filter(is_toml, files)))
    uploads = [label for label in labels if label.groupdict().get("file")]
    uses = Counter(label[0].lower() for label in uploads)
    return {label["name"].lower() for label in uploads if uses[label[0].lower()] > 1}


def _find_only_name(files: Sequence[Path]) -> set[str]:
    """Return the name that all labels have, in lower case, if a person may have chosen it."""
    names = {student.name.lower() for student in map(find_student, files) if student}
    return names if len(names) == 1 and any(map(is_ambiguous, files)) else set()


def is_toml(file: Path) -> bool:
    return ".toml" in file.name.lower()  # browsers and editors append ".txt" or " (1)"


def _match_label(file: Path) -> re.Match[str] | None:
    anywhere = (_MOODLE_PATTERN, _BLACKBOARD_PATTERN, _BRIGHTSPACE_PATTERN)
    matches = [pattern.match(part) for part in file.parts for pattern in anywhere]
    matches += [pattern.match(file.name) for pattern in _CANVAS_PATTERNS]
    return next(filter(None, matches), None)
