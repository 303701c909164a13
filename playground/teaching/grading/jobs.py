"""The jobs of the grading worker: parse a file, replay a solution, or verify a challenge's par.

The engine is imported inside the functions, so that the parent process can refer to them without
loading it.
"""

from __future__ import annotations

import stat
from contextlib import AbstractContextManager, nullcontext
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

from playground.text.errors import BadInput

if TYPE_CHECKING:
    from playground.teaching.grading.challenge import Task

MAX_BYTES = 4_000_000

SIGNATURES = {
    b"PK\x03\x04": "a ZIP archive or an office document",
    b"%PDF": "a PDF document",
    b"{\\rtf": "a rich text document",
    b"\x89PNG": "an image",
    b"\xff\xd8\xff": "an image",
}


class Contents(NamedTuple):
    """The only parts of a submission that grading uses."""

    lines: list[str]
    solves: str
    is_challenge: bool


class ChallengeRef(NamedTuple):
    """A challenge to grade against. Only a `trusted` one may load Python files."""

    name: str
    path: Path
    trusted: bool


class JobResult(NamedTuple):
    """The result of a job. `why` is "" for a valid solution or a verified par."""

    moves: int | None
    par: int
    why: str


def read(path: Path, follow_links: bool) -> Contents:
    """Parse a file without loading its protocol. Raises BadInput."""
    from playground.catalog.scenario import load

    try:
        _check_file(path, follow_links)
    except OSError as error:
        raise BadInput(f"{path} can't be read: {error.strerror}") from None
    scenario = load(path).scenario
    lines = [line for step in scenario.step for line in step.do]
    return Contents(lines, scenario.solves, scenario.challenge is not None)


def _check_file(path: Path, follow_links: bool) -> None:
    status = path.stat(follow_symlinks=follow_links)
    if stat.S_ISDIR(status.st_mode):
        raise BadInput("this folder has no readable file")
    if not stat.S_ISREG(status.st_mode):  # a link could point at a classmate's solution
        raise BadInput("this is a link or a device, not a regular file")
    if not status.st_size:
        raise BadInput("the file is empty")
    if status.st_size > MAX_BYTES:
        raise BadInput(f"over the size limit of {MAX_BYTES / 1e6:g} MB")
    with path.open("rb") as file:
        head = file.read(8)
    for signature, kind in SIGNATURES.items():
        if head.startswith(signature):
            raise BadInput(f"this is {kind}, not a saved solution (.toml)")


def prepare(challenge: ChallengeRef) -> None:
    """Load a challenge. Raises BadInput if it is invalid."""
    _load_task(challenge)


def replay(challenge: ChallengeRef, contents: Contents, max_steps: int) -> JobResult:
    task = _load_task(challenge)
    opening = [line for step in task.file.scenario.step for line in step.do]
    if contents.is_challenge and contents.lines == opening:
        return JobResult(
            None, task.challenge.par, "this is a copy of the challenge, not a solution"
        )
    with _permissions(challenge):
        grade = task.grade(contents.lines, max_steps)
    return JobResult(None if grade.wrong else grade.moves, grade.par, grade.wrong)


def prove(challenge: ChallengeRef) -> JobResult:
    """Search for a shortest solution and compare its length with the stated par."""
    task = _load_task(challenge)
    with _permissions(challenge):
        grade, par = task.prove(), task.challenge.par
    if grade is None:
        return JobResult(None, par, "the search finds no solution")
    differs = "" if grade.moves == par else f"a shortest solution takes {grade.moves} moves"
    return JobResult(grade.moves, par, grade.wrong or differs)


@cache
def _load_task(challenge: ChallengeRef) -> Task:
    from playground.catalog.scenario import load
    from playground.teaching.grading.challenge import Task

    with _permissions(challenge):
        return Task(load(challenge.path))


def _permissions(challenge: ChallengeRef) -> AbstractContextManager[None]:
    from playground.catalog.modules import refuse_files

    advice = f"if this challenge is your own, pass --challenge {challenge.name}"
    return nullcontext() if challenge.trusted else refuse_files(advice)
