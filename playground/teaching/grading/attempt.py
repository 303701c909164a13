"""A player's attempt at a challenge: whether it is solved, and whether solvers may help."""

from __future__ import annotations

from functools import cached_property
from pathlib import Path

from playground.catalog import scenario, scenarios
from playground.catalog.scenario import Scenario, ScenarioFile
from playground.session.branch import Branch
from playground.session.session import Session
from playground.teaching.grading.challenge import Task
from playground.text.errors import BadInput

MAX_WATCHED_STEPS = 200
"""The steps of each branch in which a solution is noticed. Grading more would delay the keys."""

MAX_SAVED_STEPS = 5_000
"""The steps of a saved run in which a solution is looked for, as `grade` does by default."""


class Attempt:
    """A session of a challenge, or of a saved run that names one in `solves`."""

    def __init__(self, file: ScenarioFile, session: Session) -> None:
        self._file, self._session = file, session
        self._solved = False
        self._graded: set[tuple[Branch, int]] = set()

    @cached_property
    def _task(self) -> Task | None:
        """The challenge, or None if a saved run names one that is not at hand."""
        if self._file.scenario.challenge is not None:
            return Task(self._file)
        name = self._file.solves
        path = scenarios.installed_files().get(name) or self._file.path.parent / Path(name).name
        try:
            found = scenario.load(path)
            # The file beside a saved run must not bring in code that the run does not use itself.
            same = (found.scenario.protocol, found.scenario.setup) == self._code
            return Task(found) if same or name in scenarios.installed_files() else None
        except BadInput:
            return None

    @property
    def _code(self) -> tuple[str, object]:
        return self._file.scenario.protocol, self._file.scenario.setup

    @property
    def solvers_allowed(self) -> bool:
        """Whether the challenge allows solvers, or any branch of the session has solved it."""
        task = self._task
        if task is None:
            return False
        if not (task.challenge.solvers or self._solved):
            history = self._session.history
            ends = [(history.branch, history.step), *((b, b.tip) for b in history.branches)]
            self._solved = any(self._solves(task, branch, step) for branch, step in ends)
        return task.challenge.solvers or self._solved

    def _solves(self, task: Task, branch: Branch, step: int) -> bool:
        """Grade the run that ends at this step of a branch, unless it has failed before."""
        step = min(step, task.start.step + MAX_WATCHED_STEPS)
        if step <= task.start.step or (end := (branch.owner(step), step)) in self._graded:
            return False
        self._graded.add(end)
        history = self._session.history
        here = history.step, history.branch
        history.go(step, branch)
        try:
            return not task.grade_session(self._session).wrong
        finally:
            history.go(*here)

    def find_fault(self, saved: Scenario) -> str:
        """Return why grading would reject a saved run, or "" if it would not or nobody can tell."""
        if self._task is None:
            return ""
        lines = [line for step in saved.step for line in step.do]
        try:
            return self._task.grade(lines, MAX_SAVED_STEPS).wrong
        except BadInput:
            return f"the goal is not reached within {MAX_SAVED_STEPS:,} steps"
