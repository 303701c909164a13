"""A player's attempt at a challenge: whether it is solved, and whether solvers may help.

A *solver* is a search or a ready-made attack. A *claim* is the player's answer that no run reaches
the goal. A grade's `wrong` says why a run is no solution, and is "" if it is one.
"""

from collections.abc import Iterable
from contextlib import suppress
from functools import cached_property
from pathlib import Path

from playground.catalog import protocol_index, scenario, scenarios
from playground.catalog.given_settings import flatten_setup
from playground.catalog.program_names import is_program
from playground.catalog.scenario import Scenario, ScenarioFile
from playground.core.enabled import next_inputs
from playground.notation.commands import Command, RunCommand
from playground.notation.grammar import parse
from playground.session.branch import Branch
from playground.session.journal.journal import list_played
from playground.session.session import Session
from playground.teaching.grading.challenge import Task
from playground.text.errors import BadInput
from playground.values import replace

MAX_WATCHED_STEPS = 200
"""The steps of each branch in which a solution is noticed. Grading more would delay the keys."""

MAX_SAVED_STEPS = 5_000
"""The steps of a saved run in which a solution is looked for, as `grade` does by default."""

CLAIM_BOOKMARK = "impossible"
"""The bookmark that records a claim, so that journals and reloads keep it like any command."""


class Attempt:
    """A session of a challenge, or of a saved run that names one in `solves`."""

    def __init__(self, file: ScenarioFile, session: Session, others: Iterable[Path] = ()) -> None:
        """A saved run's challenge is installed, nearby, among the `others`, or has a journal."""
        self._file = file
        self._session = session
        self._others = tuple(others)
        self._solution: tuple[Branch, int] | None = None
        self._graded: set[tuple[Branch, int]] = set()

    @cached_property
    def task(self) -> Task | None:
        """The challenge, or None if a saved run names one that is not at hand."""
        if self._file.scenario.challenge is not None:
            return Task(self._file)
        installed = scenarios.installed_files().get(self._file.solves)
        for path in [installed] if installed else self._list_namesakes():
            with suppress(BadInput):
                found = scenario.load(path)
                if installed or self._runs_same_code(found):
                    return Task(found)
        return None

    def _list_namesakes(self) -> list[Path]:
        """Return the paths named like the saved run's challenge, first those with its title."""
        name = Path(self._file.solves).name
        title = self._file.scenario.title.removesuffix(scenarios.CONTINUED_SUFFIX)
        paths = self._file.path.parent / name, Path(name), *self._others, *list_played(title)
        namesakes = [path for path in paths if path.name == name]
        return sorted(namesakes, key=lambda path: scenarios.read_title(path) != title)

    def _runs_same_code(self, challenge: ScenarioFile) -> bool:
        """Check that opening a challenge runs no Python file that this session does not run."""
        name = challenge.scenario.protocol
        session = self._session
        own = str((challenge.path.parent / name).resolve()) == session.protocol.place
        setup = flatten_setup(session.protocol, challenge.scenario.setup)
        return (own or protocol_index.is_known(name)) and setup == session.setup

    def find_correction(self) -> ScenarioFile | None:
        """Return the challenge's file if it has changed since this session read it."""
        with suppress(BadInput):
            now = scenario.load(self._file.path)
            is_same = scenario.omit_notes(now.scenario) == scenario.omit_notes(self._file.scenario)
            if now.scenario.challenge is not None and not is_same:
                return now
        return None

    @property
    def may_claim(self) -> bool:
        """Whether the challenge asks if its goal is possible, or is not at hand to tell."""
        return self.task is None or self.task.challenge.asks_if_possible

    @property
    def claims_impossible(self) -> bool:
        """Whether the player has claimed so, and no branch has refuted it.

        Unless the challenge has `feedback`, only `grade` says whether the claim is true.
        """
        claimed = (
            self._file.scenario.impossible or CLAIM_BOOKMARK in self._session.history.bookmarks
        )
        return claimed and self.may_claim and not self.is_solved

    @property
    def is_claim_right(self) -> bool | None:
        """Whether the player's claim is true. None without a claim, or without `feedback`."""
        task = self.task
        if task is None or not task.challenge.feedback or not self.claims_impossible:
            return None
        return task.challenge.stated_answer == "impossible"

    @property
    def has_just_claimed(self) -> bool:
        """Whether the session is at the event at which the player made the claim."""
        history = self._session.history
        return history.bookmarks.get(CLAIM_BOOKMARK) == (history.branch, history.step)

    @property
    def has_begun(self) -> bool:
        """Whether the player has made a claim, or a move on any branch."""
        last = max(branch.tip for branch in self._session.history.branches)
        return self.claims_impossible or (self.task is not None and last > self.task.start.step)

    @property
    def is_solved(self) -> bool:
        """Whether any branch of the session has solved the challenge."""
        return self.find_solution() is not None

    @property
    def is_answer(self) -> bool:
        """Whether the current run solves the challenge, or has a claim that may be right."""
        if self.claims_impossible:
            return self.is_claim_right is not False
        return self.task is not None and not self.task.grade_session(self._session).wrong

    def find_solution(self) -> tuple[Branch, int] | None:
        """Return a branch and a step by which it has solved the challenge, if there are any."""
        task = self.task
        if task is not None and self._solution is None:
            history = self._session.history
            ends = [(history.branch, history.step)]
            ends += [(branch, branch.tip) for branch in reversed(history.branches)]
            limit = task.start.step + MAX_WATCHED_STEPS
            watched = ((branch, min(step, limit)) for branch, step in ends)
            self._solution = next((end for end in watched if self._solves(task, *end)), None)
        return self._solution

    @property
    def solvers_allowed(self) -> bool:
        """Whether the challenge allows solvers, or the player knows that it is solved."""
        if self.task is None:
            return False
        return self.task.challenge.solvers or self.is_solved or bool(self.is_claim_right)

    def allows_request(self) -> bool | None:
        """Check whether the rules allow an input now. None if they are unknown, or are lifted."""
        if self.task is None or self.is_solved:
            return None
        return bool(self.task.input_rules or next_inputs(self._session.world))

    def find_objection(self, typed: str) -> str:
        """Return the rule that these commands would break next, or "". They are tried on a copy."""
        task = self.task
        session = self._session
        if task is None or not typed or is_program(session.protocol.name):  # too slow to try
            return ""
        if not 0 <= session.state.step - task.start.step <= MAX_WATCHED_STEPS:
            return ""
        if not task.grade_session(session).unfinished:  # it is solved, or has broken a rule
            return ""
        trial = session.fork()
        try:
            for command in map(parse, typed.splitlines()):
                trial.do(_limit_run(command))
        except BadInput:  # executing them reports this
            return ""
        if trial.state.step <= session.state.step:
            return ""
        grade = task.grade_session(trial)
        return grade.wrong if grade.breaks_rule else ""

    def _solves(self, task: Task, branch: Branch, step: int) -> bool:
        """Grade the run that ends at this step of a branch, unless it has failed before."""
        if step <= task.start.step:
            return False
        end = branch.owner(step), step  # branches that share the step share its grade
        if end in self._graded:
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
        task = self.task
        if corrected := self.find_correction():
            with suppress(BadInput):
                task = Task(corrected)
        if task is None or (saved.impossible and task.challenge.asks_if_possible):
            return ""
        lines = [line for step in saved.step for line in step.do]
        try:
            return task.grade(lines, MAX_SAVED_STEPS).wrong
        except BadInput:
            return f"the goal is not reached within {MAX_SAVED_STEPS:,} events"


def _limit_run(command: Command) -> Command:
    """Return a command with its length capped if it is `run`, so that trying it stays quick."""
    if isinstance(command, RunCommand):
        return replace(command, steps=min(command.steps, MAX_WATCHED_STEPS))
    return command
