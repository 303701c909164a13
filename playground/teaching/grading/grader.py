"""Matches each submission to its challenge, and turns every outcome into a gradebook row."""

from __future__ import annotations

import os
from collections import Counter
from collections.abc import Sequence
from contextlib import closing
from functools import partial
from pathlib import Path, PureWindowsPath

from playground.catalog import scenarios
from playground.teaching.grading import jobs
from playground.teaching.grading.jobs import Challenge, Contents
from playground.teaching.grading.rows import Row
from playground.teaching.grading.submissions import Submission
from playground.teaching.grading.worker import UNLIMITED, Limits, Worker
from playground.text.encodings import try_read_text
from playground.text.english import format_count
from playground.text.errors import BadInput, shorten

PROOF_FACTOR = 3
"""The factor on the time and memory limits when searching for a challenge's shortest solution."""

MAX_REASON_LENGTH = 400
"""The maximum length of a reason, which may quote a submission's lines of any length."""


def grade(submissions: Sequence[Submission], challenge: str, limits: Limits) -> list[Row]:
    """Return a gradebook row for each submission.

    Without submissions, verify the par of `challenge`: the stated length of its shortest solution.
    Raises BadInput only for a mistake in `challenge`.
    """
    with closing(Worker()) as worker:
        grader = _Grader(worker, limits)
        if not challenge:
            return grader.grade_each(submissions)
        chosen = Challenge(challenge, scenarios.find(challenge), trusted=True)
        worker.run(partial(jobs.prepare, chosen), UNLIMITED)
        if not submissions:
            return [grader.prove(chosen)]
        return [grader.grade_submission(each, chosen) for each in submissions]


def warnings(rows: Sequence[Row]) -> list[str]:
    """Return a warning for each challenge file among the arguments that was used for grading.

    A shell pattern may have matched a student's edited copy of the challenge.
    """
    given = {
        row.file for row in rows if row.kind == "challenge"
    } - scenarios.installed_files().keys()
    judged = Counter(row.judged_by for row in rows if row.kind == "solution")
    return [
        f"{name} set the goal for {format_count(count, 'solution')}; "
        "if a student may have edited it, pass your own copy with --challenge"
        for name, count in judged.items()
        if name in given
    ]


class _Grader:
    def __init__(self, worker: Worker, limits: Limits) -> None:
        self._worker = worker
        self._limits = limits
        self._installed = scenarios.installed_files()
        self._given: list[Challenge] = []

    def grade_each(self, submissions: Sequence[Submission]) -> list[Row]:
        """Grade each submission against the challenge that it names.

        Challenge files among the arguments are verified first, so that solutions can refer to them.
        """
        proofs = {each: self._as_challenge(each) for each in submissions if each.may_be_challenge}
        return [proofs.get(each) or self.grade_submission(each, None) for each in submissions]

    def _as_challenge(self, submission: Submission) -> Row | None:
        try:
            if not self._read(submission).is_challenge:
                return None
        except BadInput as error:
            return _error_row(submission.file, None, error)
        path = _submission_path(submission)
        challenge = Challenge(submission.file, path, path.absolute() in self._installed.values())
        self._given.append(challenge)
        return self.prove(challenge)

    def prove(self, challenge: Challenge) -> Row:
        seconds, steps, memory = self._limits
        limits = Limits(seconds * PROOF_FACTOR, steps, memory * PROOF_FACTOR)
        try:
            self._prepare(challenge)
            job = partial(jobs.prove, challenge)
            outcome = self._worker.run(job, UNLIMITED if challenge.trusted else limits)
        except BadInput as error:
            return _error_row(challenge.name, challenge, error)
        if not challenge.trusted:
            self._worker.close()  # the search's memory must not count against the next file
        return _make_row(challenge.name, challenge, outcome)._replace(kind="challenge")

    def grade_submission(self, submission: Submission, challenge: Challenge | None) -> Row:
        try:
            contents = self._read(submission)
            if challenge is None and contents.is_challenge:
                why = "this is a challenge, not a solution; name your own with --challenge"
                return Row(submission.file, why=why)
            challenge = challenge or self._find_challenge(submission.file, contents.solves)
            self._prepare(challenge)
            job = partial(jobs.replay, challenge, contents, self._limits.steps)
            return _make_row(submission.file, challenge, self._worker.run(job, self._limits))
        except BadInput as error:
            return _error_row(submission.file, challenge, error)

    def _read(self, submission: Submission) -> Contents:
        job = partial(jobs.read, _submission_path(submission), follow_links=submission.explicit)
        return self._worker.run(job, self._limits)

    def _prepare(self, challenge: Challenge) -> None:
        limits = UNLIMITED if challenge.trusted else self._limits
        self._worker.run(partial(jobs.prepare, challenge), limits)

    def _find_challenge(self, file: str, solves: str) -> Challenge:
        """Return the installed or given challenge that a submission's `solves` key names.

        The name is untrusted, so it is never opened as a path. Raises BadInput.
        """
        if not solves:
            raise BadInput(f"{file} does not name a challenge; give one with --challenge")
        for name, path in self._installed.items():
            if solves in (name, path.stem, str(path)):
                return Challenge(name, path, trusted=True)
        name = PureWindowsPath(solves).name  # splits at either kind of slash
        found = [each for each in self._given if each.path.name == name]
        if not found:
            raise BadInput(f"pass your copy of the challenge with --challenge; {file} names {name}")
        if len({try_read_text(each.path) for each in found}) > 1:
            raise BadInput(f"different challenges are called {name}; choose with --challenge")
        return found[0]


def _submission_path(submission: Submission) -> Path:
    name = submission.file
    on_disk = not submission.explicit or os.path.lexists(name)
    return Path(name) if on_disk else scenarios.find(name)


def _make_row(file: str, challenge: Challenge, outcome: jobs.Outcome) -> Row:
    moves, par, why = outcome
    short = challenge.path.stem
    return Row(
        file, short, not why, moves, par, shorten(why, MAX_REASON_LENGTH), judged_by=challenge.name
    )


def _error_row(file: str, challenge: Challenge | None, error: BadInput) -> Row:
    short, name = (challenge.path.stem, challenge.name) if challenge else ("", "")
    return Row(
        file, short, why=shorten(str(error), MAX_REASON_LENGTH), kind="unreadable", judged_by=name
    )
