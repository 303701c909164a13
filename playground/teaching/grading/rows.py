"""The rows of a gradebook, and their forms as JSON and CSV."""

import csv
import io
import re
from collections.abc import Sequence
from typing import Literal, NamedTuple

from playground.teaching.grading.students import Student
from playground.text.styled_text import make_visible

_MONTH = "(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*"
_NON_TEXT_PATTERN = re.compile(
    # A formula such as =A1, also with a full-width sign, or a truth value:
    r"\s*(?:[=+\-@\uff1d\uff0b\uff0d\uff20].*|true|false"
    # Anything with a digit that has only the signs of numbers, and perhaps a month: 1e5, 3/4, 2 May
    rf"|(?=.*\d)(?:[\d\s.,:/%$()e+-])*(?:{_MONTH}[\d\s.,/-]*)?)",
    re.IGNORECASE,
)
"""Matches cells that a spreadsheet would read as a formula, a truth value, a number or a date."""

_INTACT_NUMBER_PATTERN = re.compile(r"[1-9][0-9]{0,10}")
"""Matches the numbers that a spreadsheet shows as they are: it drops leading zeros, and writes
twelve digits with an exponent.
"""

_NOBODY = Student("")


class GradeRow(NamedTuple):
    """The result for one file. On success, `why` is "" unless it supports a `claim`.

    `challenge` is the short name, and `judged_by` the path or installed name, of its challenge.
    `claim` says whether the goal is possible: according to a solution or, for a challenge that asks
    this, to the search. A challenge that passes is `proven` if no student can beat or refute it.
    """

    file: str
    challenge: str = ""
    solved: bool = False
    moves: int | None = None
    par: int | None = None
    why: str = ""
    kind: Literal["solution", "challenge", "unreadable", "ungraded"] = "solution"
    judged_by: str = ""
    claim: str = ""
    student: Student | None = None
    proven: bool = False

    @property
    def is_skipped(self) -> bool:
        """Whether grading was interrupted before this file.

        A row is also "ungraded" if the search could not decide its `claim`.
        """
        return self.kind == "ungraded" and not self.claim

    @property
    def verdict(self) -> str:
        if self.kind in ("unreadable", "ungraded"):
            return self.kind
        if self.kind == "challenge":
            subject = "answer" if self.claim else "par"
            if not self.solved:
                return f"{subject} not proven"
            return f"{subject} proven" if self.proven else f"{subject} found"
        return "solved" if self.solved else "not solved"


def as_json(row: GradeRow) -> dict[str, object]:
    student = row.student or _NOBODY
    return row._asdict() | {"student": student.name, "student_id": student.id}


def as_csv(rows: Sequence[GradeRow]) -> bytes:
    """Return a gradebook in UTF-8, with a byte order mark where Excel needs one."""
    out = io.StringIO()
    writer = csv.writer(out)
    has_claims = any(row.claim for row in rows)
    columns = ["file", "student", "challenge", "verdict", "solved", "moves", "par", "why"]
    if has_claims:
        columns.append("claim")
    writer.writerow([*columns, "student_id"])  # last, since users' sheets count the columns
    for row in rows:
        student = row.student or _NOBODY
        # The column "challenge" has `judged_by`, the full name, and not the short `row.challenge`.
        names = map(_escape_cell, (row.file, student.name, row.judged_by))
        cells = [*names, row.verdict, _award_point(row), row.moves, row.par, _escape_cell(row.why)]
        if has_claims:
            cells.append(row.claim)
        writer.writerow([*cells, _escape_id(student.id)])
    text = out.getvalue()
    return text.encode("utf-8" if text.isascii() else "utf-8-sig")


def _award_point(row: GradeRow) -> int | None:
    """Return 1 for a valid solution, else 0. An ungraded file gets an empty cell."""
    if row.kind == "ungraded":
        return None
    return 1 if row.solved and row.kind == "solution" else 0


def _escape_id(digits: str) -> str:
    """Escape a student's id only if a spreadsheet would alter it, as it would "007".

    Other ids stay bare, since a platform that imports the file would not match an escaped one.
    """
    return digits if _INTACT_NUMBER_PATTERN.fullmatch(digits) else _escape_cell(digits)


def _escape_cell(cell: str) -> str:
    """Add an apostrophe wherever a spreadsheet would not show a student's text as text."""
    # In many locales, a spreadsheet also begins a new cell after a semicolon.
    cell = re.sub(r';(?=[\s"]*[=+\-@])', ";'", make_visible(cell))
    return f"'{cell}" if _NON_TEXT_PATTERN.fullmatch(cell) else cell
