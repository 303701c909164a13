"""Chooses the rows of a gradebook: usually one for each student and challenge.

Of a student's files for one challenge, the best counts. A file that counts for no challenge, such
as an attachment, has a row only if the student has no other, so that nobody is missing. A file
without a student, or one that Ctrl-C has kept from being graded, always has a row. So has a
solution whose student is doubtful, since leaving it out might cost another student the grade.

A label of Canvas may always be a naming convention, as in "lab_1_1001_ann.toml". So answers whose
names end differently after such a label do not replace each other.
"""

import re
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

from playground.teaching.grading.rows import GradeRow
from playground.teaching.grading.students import Student, find_ending, is_toml
from playground.text.english import join_words

_COPY_NUMBER_PATTERN = re.compile(r"(?:-\d+|_\d| ?\(\d+\))$")
"""Matches what Canvas, the key for saving and browsers add to a name that is used again."""


def choose_rows(
    rows: Sequence[GradeRow], first_versions: Mapping[str, str]
) -> tuple[list[GradeRow], list[str]]:
    """Return the rows that count, in their order, and a warning for each of the others. It names
    the challenges for which the student has no row. A student with several rows for one challenge
    gets a warning too. `first_versions` maps each chosen challenge to the one that it counts as.
    """
    by_student: dict[Student, list[GradeRow]] = defaultdict(list)
    merged = [
        row._replace(judged_by=first_versions.get(row.judged_by, row.judged_by)) for row in rows
    ]
    for row in merged:
        if row.student:
            by_student[row.student].append(row)
    warnings: dict[str, str] = {}
    for own_rows in by_student.values():
        warnings |= _find_omissions(own_rows, [*dict.fromkeys(first_versions.values())])
    repeats = _explain_repeats([row for row in merged if row.file not in warnings])
    return [row for row in rows if row.file not in warnings], [*repeats, *warnings.values()]


def _explain_repeats(rows: Sequence[GradeRow]) -> Iterator[str]:
    """Say how the names were read, for each student with several rows for one challenge."""
    answers: dict[tuple[Student, str], list[str]] = defaultdict(list)
    for row in filter(_is_answer, rows):
        if row.student:
            answers[row.student, row.judged_by].append(row.file)
    for (student, challenge), files in answers.items():
        if len(files) > 1:
            yield (
                f"{len(files)} answers to {challenge}, such as {files[0]} and {files[1]}, are "
                f"named like Canvas's files of one student, {student.name!r}; each has a row, "
                "so count only one if they are by one student"
            )


def _name_answers(rows: Sequence[GradeRow]) -> dict[GradeRow, tuple[str, str]]:
    """Return each answer's challenge and ending. That of a copy is the ending of its original."""
    endings = {row: find_ending(Path(row.file)) for row in rows if _is_answer(row)}
    used = {*endings.values()}
    names = {}
    for row, ending in endings.items():
        original = _COPY_NUMBER_PATTERN.sub("", ending)
        names[row] = row.judged_by, original if original in used else ending
    return names


def _find_omissions(rows: Sequence[GradeRow], challenges: Sequence[str]) -> dict[str, str]:
    """Return those of one student's files that do not count, each with its warning."""
    # The sort is stable, so the last of equals counts: platforms number uploads in ascending order.
    ranked = sorted(rows, key=rank)
    answers = _name_answers(rows)
    best_attempts = {answers[row]: row for row in ranked if row in answers}
    omissions = {}
    for row in rows:
        counted = best_attempts[answers[row]] if row in answers else ranked[-1]
        if row != counted and not _always_has_row(row):
            omissions[row] = _explain_omission(row, counted)
    covered = {row.judged_by for row in rows if row not in omissions}
    lacking = [name for name in challenges if name not in covered]
    remark = f", but none for the challenge {join_words(lacking, 'or')}" if lacking else ""
    return {row.file: warning + remark for row, warning in omissions.items()}


def _always_has_row(row: GradeRow) -> bool:
    is_doubtful = row.student is not None and row.student.is_doubtful
    return row.is_skipped or (is_doubtful and is_toml(Path(row.file)))


def _is_attempt(row: GradeRow) -> bool:
    """Check whether the file was read and matched to a challenge."""
    return row.kind != "unreadable" and bool(row.judged_by)


def _is_answer(row: GradeRow) -> bool:
    """Check for an attempt, or for a damaged one whose name may be that of another student."""
    file = Path(row.file)
    return _is_attempt(row) or bool(row.judged_by and is_toml(file) and find_ending(file))


def rank(row: GradeRow) -> tuple[bool, bool, bool, bool, int, bool]:
    """Return a key by which a better file is greater. An ungraded one may yet be right."""
    return (
        row.solved,
        row.kind == "ungraded",
        _is_attempt(row),
        row.kind != "unreadable",
        -(row.moves or 0),
        is_toml(Path(row.file)),
    )


def _explain_omission(row: GradeRow, counted: GradeRow) -> str:
    result = f"{row.verdict}: {row.why}" if row.why else row.verdict
    return f"left out {row.file} ({result}); its student has a row for {counted.file}"
