"""The rows of a gradebook, and their form as CSV."""

from __future__ import annotations

import csv
import io
import re
from collections.abc import Iterable
from typing import Literal, NamedTuple

from playground.teaching.grading.submissions import student_name
from playground.text.styled_text import make_visible

_MONTH = "(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*"
_NON_TEXT_PATTERN = re.compile(
    r"\s*(?:[=+\-@\uff1d\uff0b\uff0d\uff20].*|true|false"
    rf"|(?=.*\d)(?:[\d\s.,:/%$()e+-])*(?:{_MONTH}[\d\s.,/-]*)?)",
    re.IGNORECASE,
)
"""Matches cells that a spreadsheet would read as a formula, a truth value, a number or a date."""


class Row(NamedTuple):
    """The result for one file; `why` is "" on success.

    `challenge` is the short name, and `judged_by` the path or installed name, of its challenge.
    """

    file: str
    challenge: str = ""
    solved: bool = False
    moves: int | None = None
    par: int | None = None
    why: str = ""
    kind: Literal["solution", "challenge", "unreadable", "ungraded"] = "solution"
    judged_by: str = ""

    @property
    def verdict(self) -> str:
        if self.kind in ("unreadable", "ungraded"):
            return self.kind
        if self.kind == "challenge":
            return "par proven" if self.solved else "par not proven"
        return "solved" if self.solved else "not solved"


def as_csv(rows: Iterable[Row]) -> bytes:
    """Return a gradebook in UTF-8, with a byte order mark where Excel needs one."""
    out = io.StringIO()
    writer = csv.writer(out)
    writer.writerow(("file", "student", "challenge", "verdict", "solved", "moves", "par", "why"))
    for row in rows:
        names = map(_escape_cell, (row.file, student_name(row.file), row.judged_by))
        point = None if row.kind == "ungraded" else int(row.solved and row.kind == "solution")
        writer.writerow((*names, row.verdict, point, row.moves, row.par, _escape_cell(row.why)))
    text = out.getvalue()
    return text.encode("utf-8" if text.isascii() else "utf-8-sig")


def _escape_cell(cell: str) -> str:
    # In many locales, a spreadsheet also begins a new cell after a semicolon.
    cell = re.sub(r';(?=[\s"]*[=+\-@])', ";'", make_visible(cell))
    return f"'{cell}" if _NON_TEXT_PATTERN.fullmatch(cell) else cell
