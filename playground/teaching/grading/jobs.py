"""The jobs of the grading worker: parse a file, replay a solution, or verify a challenge.

The engine is imported inside the functions, so that the parent process can refer to them without
loading it.

Some challenges ask whether the goal is possible at all. A file then makes a claim: a run claims
"possible", and `impossible = true` the opposite.
"""

from __future__ import annotations

import stat
from collections.abc import Collection
from contextlib import AbstractContextManager, nullcontext
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING, Any, Literal, NamedTuple

from playground.files.encodings import read_text
from playground.shell import quote
from playground.text.english import format_count, join_words
from playground.text.errors import BadInput
from playground.values import Map

if TYPE_CHECKING:
    from playground.catalog.scenario import Answer, ScenarioFile
    from playground.teaching.grading.challenge import Grade, Task

MAX_BYTES = 4_000_000
"""The largest submission. A bigger file is refused before it is parsed."""

CLAIM_HINT = "to claim that it is impossible, make impossible = true the file's first line"

SIGNATURES = {
    b"PK\x03\x04": "a ZIP archive or an office document",
    b"%PDF": "a PDF document",
    b"{\\rtf": "a rich text document",
    b"<": "an HTML or XML document",
    b"\x89PNG": "an image",
    b"\xff\xd8\xff": "an image",
}
"""The first bytes of the other files that students hand in by mistake."""


class GradedParts(NamedTuple):
    """The only parts of a submission that grading uses, and a remark on its unknown keys."""

    lines: list[str]
    solves: str
    is_challenge: bool
    title: str = ""
    claims_impossible: bool = False
    remark: str = ""


class ChallengeRef(NamedTuple):
    """A challenge to grade against. Only a `trusted` one may load Python files."""

    name: str
    path: Path
    trusted: bool


class JobResult(NamedTuple):
    """The result of a job. `why` is "" for a valid solution or a verified challenge.

    claim  if the challenge asks whether its goal is possible, the file's or the search's answer
    note   what else there is to say about a success
    is_proven  the search for a par or an answer has tried every move of a student
    """

    moves: int | None
    par: int | None
    why: str
    claim: Answer | Literal["unknown"] = ""
    note: str = ""
    is_proven: bool = False


class TaskFacts(NamedTuple):
    """What the grader needs to know about a challenge to judge a claim and show a par."""

    title: str
    asks_if_possible: bool
    lacks_par: bool


def read(path: Path, follow_links: bool) -> GradedParts:
    """Parse a file without loading its protocol. Raises BadInput."""
    from playground.catalog.scenario import Scenario, ScenarioFile
    from playground.files.toml_reader import convert, parse_table

    try:
        _check_file(path, follow_links)
    except OSError as error:
        raise BadInput(f"{path} can't be read: {error.strerror}") from None
    source = read_text(path)
    table = parse_table(source, path)
    remark = _remove_unknown_keys(table, Scenario.__struct_fields__)
    try:
        scenario = convert(table, source, path, Scenario)
    except BadInput as error:  # a missing key may only be misspelt
        raise BadInput("; ".join(filter(None, (error.sentence, remark))), error.place) from None
    _refuse_misplaced_claim(ScenarioFile(path, source, scenario))
    lines = [line for step in scenario.step for line in step.do]
    is_challenge = scenario.challenge is not None
    return GradedParts(
        lines, scenario.solves, is_challenge, scenario.title, scenario.impossible, remark
    )


def _remove_unknown_keys(table: dict[str, Any], known: Collection[str]) -> str:
    """Remove what a student has added, such as a name, and return a remark that lists it."""
    added = {key: table.pop(key) for key in [*table] if key not in known}
    for inner in added.values():
        # A table such as [student] at the top of a file takes in the file's own keys below it.
        if isinstance(inner, dict) and "protocol" in inner and "protocol" not in table:
            table |= {key: value for key, value in inner.items() if key in known}
    keys = join_words(map(repr, added))
    return f"ignored {format_count(len(added), 'unknown key')}, {keys}" if added else ""


def _refuse_misplaced_claim(file: ScenarioFile) -> None:
    """Raise BadInput for a claim that was typed below a table's heading, which hides it."""
    if file.scenario.end.get("impossible") is True:
        where = file.place("end", "impossible")
        raise BadInput(f"this line belongs to [end]; {CLAIM_HINT}", where)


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


def prepare(challenge: ChallengeRef) -> TaskFacts:
    """Load a challenge. Raises BadInput if it is invalid."""
    task = _load_task(challenge)
    scenario = task.file.scenario
    return TaskFacts(scenario.title, scenario.asks_if_possible, task.challenge.lacks_par)


def replay(challenge: ChallengeRef, contents: GradedParts, max_steps: int) -> JobResult:
    """Grade a submission's commands. A copy of the challenge itself is no solution."""
    task = _load_task(challenge)
    opening = [line for step in task.file.scenario.step for line in step.do]
    if contents.is_challenge and contents.lines == opening:
        why = "this is a copy of the challenge, not a solution"
        if task.challenge.asks_if_possible:
            return JobResult(None, None, f"{why}; {CLAIM_HINT}")
        return JobResult(None, task.challenge.par, why)
    with _permissions(challenge):
        grade = task.grade(contents.lines, max_steps)
    if task.challenge.asks_if_possible:
        return _report_run(task, grade)
    return JobResult(None if grade.wrong else grade.moves, grade.par, grade.wrong)


def _report_run(task: Task, grade: Grade) -> JobResult:
    """Report a run that answers "possible". A valid one counts, whatever its author expected."""
    if grade.wrong:  # without the par, which would tell the answer
        if grade.unfinished and not grade.moves:
            return JobResult(None, None, f"{grade.wrong}; {CLAIM_HINT}")
        return JobResult(None, None, grade.wrong, "possible")
    note = ""
    if task.challenge.stated_answer == "impossible":
        note = "this run refutes the challenge's answer; correct it to impossible = false"
    return JobResult(grade.moves, grade.par, "", "possible", note)


def prove(challenge: ChallengeRef) -> JobResult:
    """Search for a shortest solution and compare the result with the stated par and answer."""
    task = _load_task(challenge)
    with _permissions(challenge):
        if task.challenge.asks_if_possible:
            return check_answer(task)
        if task.challenge.lacks_par:
            return _supply_par(task)
        return _check_par(task)


def _check_par(task: Task) -> JobResult:
    from playground.teaching.grading.par import explain_lack_of_solution

    result, grade = task.search(Map())
    par = task.challenge.par
    if grade is None:
        return JobResult(None, par, explain_lack_of_solution(task, result))
    is_proven = task.proves_par(result)
    found = "a shortest solution" if is_proven else "the search's shortest solution"
    differs = "" if grade.moves == par else f"{found} takes {format_count(grade.moves, 'move')}"
    return JobResult(grade.moves, par, grade.wrong or differs, is_proven=is_proven)


def _supply_par(task: Task) -> JobResult:
    """Compute the par, the moves of a shortest solution, for a challenge that states none."""
    from playground.teaching.grading.par import search_par

    try:
        result, par = search_par(task)
    except BadInput as error:
        return JobResult(None, None, error.sentence)
    return JobResult(par, par, "", is_proven=task.proves_par(result))


def check_answer(task: Task) -> JobResult:
    """Decide whether a challenge's goal is possible, and compare that with its author's answer."""
    from playground.session.given import NO_OLD_MESSAGES

    stated = task.challenge.stated_answer
    par = task.challenge.par
    try:
        grade = task.prove()
    except BadInput as error:
        return JobResult(None, par, error.sentence, "unknown")
    if grade is None:
        proof = "a complete search finds no run within the rules"
        why = f"{proof}; correct the answer to impossible = true" if stated == "possible" else ""
        if task.start.world.rules.given:
            proof = f"{proof}. {NO_OLD_MESSAGES}"
            why = why and f"{why}. {NO_OLD_MESSAGES}"
        return JobResult(None, par, why, "impossible", proof, is_proven=True)
    if grade.wrong:
        why = f"the answer is unknown: the search's run does not count, as {grade.wrong}"
        return JobResult(None, par, why, "unknown")
    proof = f"a shortest solution takes {format_count(grade.moves, 'move')}"
    why = "" if par in (None, grade.moves) else proof
    if stated == "impossible":
        why = f"{proof}; correct the answer to impossible = false"
    return JobResult(grade.moves, par, why, "possible", proof, is_proven=True)


@cache
def _load_task(challenge: ChallengeRef) -> Task:
    from playground.catalog.scenario import load
    from playground.teaching.grading.challenge import Task

    with _permissions(challenge):
        return Task(load(challenge.path))


def _permissions(challenge: ChallengeRef) -> AbstractContextManager[None]:
    """Return a context in which an untrusted challenge can load no Python file."""
    from playground.catalog.modules import refuse_files

    advice = f"if this challenge is your own, pass --challenge {quote(challenge.name)}"
    return nullcontext() if challenge.trusted else refuse_files(advice)
