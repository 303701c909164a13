"""Matches each submission to its challenge, and turns every outcome into a row.

A submission is a run, or the claim that a goal is impossible. A run is replayed on each challenge
that it may be meant for, until it solves one. A claim is compared with the challenge's search for a
shortest solution (its proof), which runs at most once and also supplies a missing par.

All parsing, replaying and searching happens in a `Worker`. Only the loading and the search of a
trusted challenge have no limits. So whatever a student's file contains, it costs only its own row.
This process reads the text of given challenges itself, to compare those that have the same name.

A submission names its challenge in the key `solves`. A challenge is chosen if the teacher names it
with `--challenge`, installed if it is in the catalog, and given if it is a file among the
submissions. The first two are trusted. A submission's candidates are the challenges that it may be
meant for. Chosen challenges with the same file name and title count as versions of one challenge.
"""

import os
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing, suppress
from functools import partial
from pathlib import Path, PureWindowsPath

from playground import consent
from playground.catalog import comparisons, courses, resolver, scenarios
from playground.catalog.scenarios import CONTINUED_SUFFIX
from playground.catalog.skimming import find_text
from playground.files.encodings import try_read_text
from playground.teaching.grading import jobs
from playground.teaching.grading.gradebook import rank
from playground.teaching.grading.jobs import ChallengeRef, GradedParts
from playground.teaching.grading.rows import GradeRow
from playground.teaching.grading.submissions import Submission
from playground.teaching.grading.worker import UNLIMITED, JobLimits, Worker
from playground.text.english import format_count
from playground.text.errors import BadInput, shorten

PROOF_FACTOR = 3
"""The factor on the time and memory limits when searching for a challenge's shortest solution."""

MAX_REASON_LENGTH = 400
"""The maximum length of a reason, which may quote a submission's lines of any length."""


def grade(
    submissions: Sequence[Submission],
    names: Sequence[str],
    limits: JobLimits,
    warn: Callable[[str], None],
) -> list[GradeRow]:
    """Return a row for each submission, graded against one of the named challenges.

    Without submissions, verify each challenge's par or answer. After Ctrl-C, the remaining rows
    are "ungraded", as are claims that no search has decided. Raises BadInput only for a mistake
    in a named challenge. `warn` gets the reason for each par that can't be computed, and the
    unknown keys of the submissions.
    """
    chosen = find_chosen(names)
    files = [each.file for each in submissions] or [each.name for each in chosen]
    rows = {file: GradeRow(file, why="grading was interrupted", kind="ungraded") for file in files}
    with suppress(KeyboardInterrupt), closing(Worker()) as worker:
        grader = _Grader(worker, limits, chosen)
        for challenge in chosen:  # a mistake in one must raise now, and not fail each submission
            _trust_protocol(challenge.path)
            worker.run(partial(jobs.prepare, challenge), UNLIMITED)
        graded = grader.grade_each(submissions) if submissions else map(grader.prove, chosen)
        for row in graded:
            rows[row.file] = row
        for name, why in grader.unknown_pars.items():
            warn(f"{name}: {why}")
        for remark, (first, *others) in grader.remarks.items():
            more = f" and {format_count(len(others), 'other file')}" if others else ""
            warn(f"{first}{more}: {remark}")
    for each in submissions:
        if rows[each.file].kind != "challenge":
            rows[each.file] = rows[each.file]._replace(student=each.student)
    return list(rows.values())


def _trust_protocol(challenge: Path) -> None:
    """Remember the teacher's own Python file, because the solutions name it too.

    A sibling that has come since may be a student's. Raises NotAllowed.
    """
    file = challenge.parent / find_text(try_read_text(challenge), "protocol")
    if file.suffix.lower() == ".py" and file.is_file():
        consent.trust_file_once(file)


def find_chosen(names: Sequence[str]) -> list[ChallengeRef]:
    """Return the named challenges, each file once. Raises BadInput."""
    found: dict[Path, ChallengeRef] = {}
    for name in names:
        resolver.check_path(name, ["scenario"])
        _refuse_other_kinds(name)
        path = scenarios.find(name)
        found.setdefault(path.resolve(), ChallengeRef(name, path, trusted=True))
    return list(found.values())


def match_versions(chosen: Sequence[ChallengeRef]) -> dict[str, str]:
    """Map the name of each challenge to that of its first version."""
    first: dict[tuple[str, str], str] = {}
    return {
        each.name: first.setdefault((each.path.name, scenarios.read_title(each.path)), each.name)
        for each in chosen
    }


def _refuse_other_kinds(name: str) -> None:
    """Raise BadInput if a challenge's name is that of a course or a comparison."""
    if scenarios.exists(name) and not scenarios.is_path(name):
        return
    for kind, scripts in (("course", courses.KIND), ("comparison", comparisons.KIND)):
        if scripts.exists(name):
            raise BadInput(f"{name} is a {kind}; give each challenge by its own name or path")


def warnings(rows: Sequence[GradeRow]) -> list[str]:
    """Return a warning for each challenge file among the arguments that was used for grading.

    A shell pattern may have matched a student's edited copy of the challenge.
    """
    # A challenge whose own search has failed is "unreadable", but has set the goal all the same.
    given = {row.file for row in rows if row.kind == "challenge" or row.file == row.judged_by}
    given -= scenarios.installed_files().keys()
    judged = Counter(row.judged_by for row in rows if row.kind == "solution")
    return [
        f"{name} set the goal for {format_count(count, 'solution')}; "
        "if a student may have edited it, pass your own copy with --challenge"
        for name, count in judged.items()
        if name in given
    ]


class _Grader:
    def __init__(self, worker: Worker, limits: JobLimits, chosen: Sequence[ChallengeRef]) -> None:
        self._chosen = chosen
        self._first_versions = match_versions(chosen)
        self._worker = worker
        self._limits = limits
        self._installed = scenarios.installed_files()
        self._given: list[ChallengeRef] = []
        self._proofs: dict[ChallengeRef, GradeRow] = {}
        self.unknown_pars: dict[str, str] = {}
        """Why solutions have no par, by the name of their challenge."""
        self.remarks: dict[str, list[str]] = defaultdict(list)
        """The files for each remark on unknown keys. A whole class may have added the same key."""

    def grade_each(self, submissions: Sequence[Submission]) -> Iterator[GradeRow]:
        """Yield a row for each submission, in any order.

        If no challenge is chosen, challenge files among the arguments are verified first, so that
        solutions can refer to them.
        """
        solutions = []
        for each in submissions:
            proof = (
                self._verify_if_challenge(each)
                if each.may_be_challenge and not self._chosen
                else None
            )
            if proof:
                yield proof
            else:
                solutions.append(each)
        yield from map(self._grade_submission, solutions)

    def _verify_if_challenge(self, submission: Submission) -> GradeRow | None:
        """Verify a file that is a challenge, and let solutions name it. None for another file."""
        try:
            if not self._read(submission).is_challenge:
                return None
        except BadInput as error:
            return _error_row(submission.file, None, error)
        path = _submission_path(submission)
        is_installed = path.absolute() in self._installed.values()
        challenge = ChallengeRef(submission.file, path, trusted=is_installed)
        self._given.append(challenge)
        return self.prove(challenge)

    def prove(self, challenge: ChallengeRef) -> GradeRow:
        """Return the row of a challenge. All its claims and computed pars share one search."""
        if challenge not in self._proofs:
            self._proofs[challenge] = self._search(challenge)
        return self._proofs[challenge]

    def _search(self, challenge: ChallengeRef) -> GradeRow:
        """Run the search behind `prove`, without its cache."""
        seconds, steps, memory = self._limits
        limits = JobLimits(seconds * PROOF_FACTOR, steps, memory * PROOF_FACTOR)
        try:
            summary = self._prepare(challenge)
            job = partial(jobs.prove, challenge)
            outcome = self._worker.run(job, UNLIMITED if challenge.trusted else limits)
        except BadInput as error:
            return _error_row(challenge.name, challenge, error)
        if summary.lacks_par or not challenge.trusted:
            # Submissions follow both searches: a missing par is computed between their replays, and
            # a given challenge is verified before them. The next job gets a new process, so that
            # the search's memory does not count against its limit.
            self._worker.close()
        return _make_row(challenge.name, challenge, outcome)._replace(kind="challenge")

    def _grade_submission(self, submission: Submission) -> GradeRow:
        file = submission.file
        try:
            contents = self._read(submission)
            if contents.remark:
                self.remarks[shorten(contents.remark, MAX_REASON_LENGTH)].append(file)
            if not self._chosen and contents.is_challenge:
                why = "this is a challenge, not a solution; name your own with --challenge"
                return GradeRow(file, why=why)
            candidates = self._list_candidates(file, contents.solves)
        except BadInput as error:
            return _error_row(file, self._chosen[0] if self._are_one(self._chosen) else None, error)
        row = self._grade_run(file, contents, candidates)
        if row.solved or not contents.claims_impossible:  # a valid run refutes its own claim
            return row
        try:
            versions = self._find_subject_of_claim(contents, candidates)
            return max((self._grade_claim(file, each) for each in versions), key=rank)
        except BadInput as error:
            return _error_row(file, None, error)._replace(claim="impossible")

    def _are_one(self, challenges: Sequence[ChallengeRef]) -> bool:
        """Check whether these are versions of exactly one challenge."""
        return len({self._first_versions.get(each.name) for each in challenges}) == 1

    def _find_subject_of_claim(
        self, contents: GradedParts, candidates: Sequence[ChallengeRef]
    ) -> Sequence[ChallengeRef]:
        """Return the versions of the challenge that a claim is about. Raises BadInput.

        Unlike a run, a claim would fit every impossible challenge, so it can't be tried on each.
        """
        named = [each for each in candidates if _is_named(each, contents.solves)]
        # A single candidate will do, unless the file says that it solves something else.
        if self._are_one(candidates) and (named or not contents.solves):
            return candidates
        title = contents.title.removesuffix(CONTINUED_SUFFIX)
        titled = [each for each in candidates if self._prepare(each).title == title]
        if self._are_one(titled):
            return titled
        names = ", ".join(each.name for each in candidates)
        raise BadInput(
            f"it claims impossible, but not clearly about {names}; "
            "its solves must be the name of one challenge, or its title that challenge's title"
        )

    def _grade_claim(self, file: str, challenge: ChallengeRef) -> GradeRow:
        """Judge the claim "impossible" by the search, never by the author's answer alone."""
        row = GradeRow(file, challenge.path.stem, judged_by=challenge.name, claim="impossible")
        if not self._prepare(challenge).asks_if_possible:
            return row._replace(why="it claims impossible, but this challenge asks for a run")
        proof = self.prove(challenge)
        if proof.claim == "impossible":
            return row._replace(solved=True, why=proof.why)
        if proof.claim == "possible":
            return row._replace(why=f"the goal is possible: {proof.why}")
        return row._replace(why=proof.why, kind="ungraded")

    def _grade_run(
        self, file: str, contents: GradedParts, candidates: Sequence[ChallengeRef]
    ) -> GradeRow:
        rows = []
        for challenge in candidates:
            rows.append(self._replay(file, contents, challenge))
            if rows[-1].solved or len(candidates) == 1:
                return rows[-1]
        reasons = "; ".join(f"{row.judged_by}: {row.why}" for row in rows)
        why = shorten(f"it solves none of the challenges ({reasons})", MAX_REASON_LENGTH)
        unreadable = any(row.kind == "unreadable" for row in rows)
        row = rows[0] if self._are_one(candidates) else GradeRow(file)
        return row._replace(why=why, kind="unreadable" if unreadable else "solution")

    def _replay(self, file: str, contents: GradedParts, challenge: ChallengeRef) -> GradeRow:
        try:
            summary = self._prepare(challenge)
            job = partial(jobs.replay, challenge, contents, self._limits.steps)
            row = _make_row(file, challenge, self._worker.run(job, self._limits))
        except BadInput as error:
            return _error_row(file, challenge, error)
        return row._replace(par=self._compute_par(challenge)) if summary.lacks_par else row

    def _compute_par(self, challenge: ChallengeRef) -> int | None:
        proof = self.prove(challenge)
        if proof.par is None:
            self.unknown_pars[challenge.name] = proof.why
        return proof.par

    def _list_candidates(self, file: str, solves: str) -> Sequence[ChallengeRef]:
        """Return the challenges that a submission may be meant for. Raises BadInput.

        Students rename files, so if `solves` names no chosen challenge, it may be any of them.
        """
        if not self._chosen:
            return [self._look_up_challenge(file, solves)]
        return [each for each in self._chosen if _is_named(each, solves)] or self._chosen

    def _read(self, submission: Submission) -> GradedParts:
        job = partial(jobs.read, _submission_path(submission), follow_links=submission.explicit)
        return self._worker.run(job, self._limits)

    def _prepare(self, challenge: ChallengeRef) -> jobs.TaskFacts:
        limits = UNLIMITED if challenge.trusted else self._limits
        return self._worker.run(partial(jobs.prepare, challenge), limits)

    def _look_up_challenge(self, file: str, solves: str) -> ChallengeRef:
        """Return the installed or given challenge that a submission's `solves` key names.

        The name is untrusted, so it is never opened as a path. Raises BadInput.
        """
        if not solves:
            raise BadInput(f"{file} does not name a challenge; give one with --challenge")
        for name, path in self._installed.items():
            if solves in (name, path.stem, str(path)):
                return ChallengeRef(name, path, trusted=True)
        name = PureWindowsPath(solves).name  # splits at either kind of slash
        found = [each for each in self._given if each.path.name == name]
        if not found:
            raise BadInput(f"pass your copy of the challenge with --challenge; {file} names {name}")
        if len({try_read_text(each.path) for each in found}) > 1:
            raise BadInput(f"different challenges are called {name}; choose with --challenge")
        return found[0]


def _is_named(challenge: ChallengeRef, solves: str) -> bool:
    return PureWindowsPath(solves).name in (challenge.path.name, challenge.path.stem)


def _submission_path(submission: Submission) -> Path:
    """Return a submission's file. An argument that is no file may name an installed scenario."""
    name = submission.file
    on_disk = not submission.explicit or os.path.lexists(name)
    return Path(name) if on_disk else scenarios.find(name)


def _make_row(file: str, challenge: ChallengeRef, outcome: jobs.JobResult) -> GradeRow:
    return GradeRow(
        file,
        challenge.path.stem,
        solved=not outcome.why,
        moves=outcome.moves,
        par=outcome.par,
        why=shorten(outcome.why or outcome.note, MAX_REASON_LENGTH),
        judged_by=challenge.name,
        claim=outcome.claim,
        proven=outcome.is_proven and not outcome.why,
    )


def _error_row(file: str, challenge: ChallengeRef | None, error: BadInput) -> GradeRow:
    row = GradeRow(file, why=shorten(str(error), MAX_REASON_LENGTH), kind="unreadable")
    if challenge is None:
        return row
    return row._replace(challenge=challenge.path.stem, judged_by=challenge.name)
