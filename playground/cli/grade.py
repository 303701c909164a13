"""playground grade: replay solutions of challenges and report the verdicts."""

from __future__ import annotations

import os
import sys
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from playground.cli import names
from playground.cli.interrupts import PartialResult
from playground.cli.options import JSON, argument, option
from playground.cli.out import (
    EXIT_BAD_INPUT,
    EXIT_FAILED,
    EXIT_OK,
    print_error,
    print_json,
    print_table,
    print_warning,
    result_stream,
)
from playground.text.english import format_count
from playground.text.errors import BadInput

if TYPE_CHECKING:
    from playground.teaching.grading.rows import GradeRow
    from playground.teaching.grading.submissions import Submission

Files = Annotated[
    list[str] | None,
    argument(
        "FILE...",
        "Saved solutions: files, folders or patterns. A challenge file is verified.",
        names.complete_file,
    ),
]
Challenges = Annotated[
    list[str] | None,
    option(
        "--challenge NAME",
        "Grade against this challenge, which may load Python. Without files, verify it. "
        "Repeatable.",
        names.complete_challenge,
    ),
]
CSV = Annotated[bool, typer.Option("--csv", help="Print a gradebook as CSV.")]
Seconds = Annotated[float, option("--time S", "CPU seconds per file.", min=0.1)]
Steps = Annotated[int, option("--steps N", "Maximum events per solution.", min=1)]
Memory = Annotated[int, option("--memory MB", "Memory limit per file.", min=100, max=10**9)]


def command(
    file: Files = None,
    challenge: Challenges = None,
    as_json: JSON = False,
    as_csv: CSV = False,
    time: Seconds = 10,
    steps: Steps = 5_000,
    memory: Memory = 500,
) -> int:
    """Grade saved solutions of challenges by replaying them. For a class, pass --challenge.

    Exits with 0 if all are solved, with 1 if any is not, and with 2 on bad input or if a claim
    stays undecided.
    """
    from playground.teaching.grading import grader
    from playground.teaching.grading.submissions import collect
    from playground.teaching.grading.worker import JobLimits

    _check_options(as_json, as_csv)
    challenges = [name for name in challenge or () if name]
    if not (file or challenges):
        raise BadInput("missing argument 'FILE...'; try playground grade --help")

    submissions, skipped = collect(file or [], ignore=_is_output)
    limits = JobLimits(time, steps, memory * 1e6)
    warnings: list[str] = []
    rows = grader.grade(submissions, challenges, limits, warnings.append)
    if not (as_csv or warnings) and _is_one_unreadable_file(rows, submissions):
        print_error(rows[0].why)
        if not as_json:
            return EXIT_BAD_INPUT
    if not challenges:
        warnings += grader.warnings(rows)
    if skipped:
        others = format_count(len(skipped), "other file")
        warnings.append(f"skipped {others} next to the solutions, such as {skipped[0]}")
    first_versions = grader.match_versions(grader.find_chosen(challenges))
    return _print_report(rows, first_versions, warnings, as_json, as_csv)


def _check_options(as_json: bool, as_csv: bool) -> None:
    if as_json and as_csv:
        raise BadInput("--json and --csv can't be combined; choose one")


def _is_one_unreadable_file(rows: list[GradeRow], submissions: Sequence[Submission]) -> bool:
    """Check whether the only file, named by the user, is unreadable. That needs no table."""
    if len(rows) != 1 or rows[0].kind != "unreadable":
        return False
    return all(submission.explicit for submission in submissions)


def _print_report(
    all_rows: list[GradeRow],
    first_versions: dict[str, str],
    warnings: list[str],
    as_json: bool,
    as_csv: bool,
) -> int:
    """Print the gradebook and return the exit status. Raises PartialResult after Ctrl-C."""
    from playground.teaching.grading import rows as row_formats
    from playground.teaching.grading.gradebook import choose_rows

    rows, omissions = choose_rows(all_rows, first_versions)
    warnings = [*omissions, *warnings]
    if as_csv:
        sys.stdout.buffer.write(row_formats.as_csv(rows))
    elif not as_json:
        _print_rows(rows)
    for warning in warnings:
        print_warning(warning)
    report = {
        "verdict": "pass" if all(row.solved or row.is_skipped for row in rows) else "fail",
        "results": [row_formats.as_json(row) for row in rows],
        "warnings": warnings,
    }
    graded = [row for row in all_rows if not row.is_skipped]
    if len(graded) < len(all_rows):
        files = format_count(len(all_rows), "file")
        raise PartialResult(f"Interrupted after {len(graded)} of {files}.", report)
    if as_json:
        print_json(report)
    return _choose_status(rows)


def _choose_status(rows: list[GradeRow]) -> int:
    if any(row.kind in ("unreadable", "ungraded") for row in rows):
        return EXIT_BAD_INPUT
    return EXIT_OK if all(row.solved for row in rows) else EXIT_FAILED


def _is_output(path: Path) -> bool:
    """Check whether stdout is redirected to this file, which may be in the graded folder."""
    with suppress(OSError, ValueError):
        return os.path.samestat(path.lstat(), os.fstat(result_stream().fileno()))
    return False


def _print_rows(rows: list[GradeRow]) -> None:
    has_claims = any(row.claim for row in rows)
    claim = ["claim"] if has_claims else []
    heads = ("file", "challenge", *claim, "verdict", "moves", "par", "")
    print_table(heads, (_format_cells(row, has_claims) for row in rows))


def _format_cells(row: GradeRow, has_claims: bool) -> list[str]:
    challenge = row.challenge if row.kind == "challenge" else row.judged_by
    claim = [row.claim or None] if has_claims else []
    cells = (row.file, challenge or None, *claim, row.verdict, row.moves, row.par, row.why)
    return ["-" if cell is None else str(cell) for cell in cells]
