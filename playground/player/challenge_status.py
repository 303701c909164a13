"""Grades a student's attempt at a challenge while it is played, and says how it stands."""

from __future__ import annotations

from functools import cached_property
from typing import TYPE_CHECKING

from playground.catalog.scenario import ScenarioFile
from playground.lazy import lazy_import
from playground.player.challenge_text import (
    claim_line,
    compare_to_par,
    goal_line,
    par_line,
    setback_line,
    success_line,
    verdict_lines,
)
from playground.player.narration_text import conclusion_lines
from playground.player.open_session import OpenSession
from playground.protocol.typed_values import fields_of
from playground.text.english import format_count
from playground.text.styled_text import Line, line, make_visible
from playground.values import text

if TYPE_CHECKING:
    from playground.session.state import State
    from playground.teaching.grading import challenge as grading
    from playground.teaching.grading import standstill
    from playground.teaching.grading.challenge import Grade, Task
else:
    grading = lazy_import("playground.teaching.grading.challenge")
    standstill = lazy_import("playground.teaching.grading.standstill")

MAX_GRADED_STEPS = 200
"""The length in steps up to which a challenge attempt is graded after every step."""


class Par:
    """The par of an open script. `moves` is None while it `is_pending`, or if there is none."""

    def __init__(self, file: ScenarioFile | None) -> None:
        challenge = file.scenario.challenge if file else None
        self.file = file
        self.moves = challenge.par if challenge else None
        self.is_pending = challenge is not None and challenge.lacks_par


class ChallengeStatus:
    """The challenge of an open session. Any other session has no `task`, and nothing to say.

    A student answers by reaching the goal, or with the claim that no run reaches it.
    """

    def __init__(self, opened: OpenSession) -> None:
        self._opened = opened
        self.par = Par(opened.playback.file if opened.playback else None)
        self._has_hint_since_claim = False
        self._graded: State | None = None  # the state to which `_last_grade` belongs
        self._last_grade: Grade | None = None

    @cached_property
    def task(self) -> Task | None:
        script = self._opened.playback
        if script is None or script.scenario.challenge is None:
            return None
        return grading.Task(script.file)

    @property
    def grade(self) -> Grade | None:
        """The grade, once the goal has been reached or a rule has been broken."""
        session = self._opened.session
        task = self.task
        if task is None:
            return None
        state = session.state
        if state.step > task.start.step + MAX_GRADED_STEPS:
            # Grading would delay the keys, but a violation that was graded still stands.
            graded = _identify_first_violation(self._graded) if self._graded else None
            if graded is None or graded != _identify_first_violation(state):
                return None
        elif self._graded is not state:
            self._graded = state
            self._last_grade = task.grade_session(session)
        grade = self._last_grade
        has_moved = state.step > task.start.step
        return grade if grade and (grade.reached or (has_moved and grade.breaks_rule)) else None

    @property
    def solved(self) -> bool:
        if self.task and self._opened.is_claim_right:
            return True
        grade = self.grade
        return grade is not None and not grade.wrong

    @property
    def has_unjudged_claim(self) -> bool:
        """Whether there is a claim on which the challenge gives no feedback."""
        return self._opened.claims_impossible and self._opened.is_claim_right is None

    def record_step(self) -> None:
        """Note that the script has taken a step. After a claim, that is a hint."""
        self._has_hint_since_claim = self._opened.claims_impossible

    def state_goal(self) -> Line:
        assert self.task is not None, "only a challenge has a goal"
        return goal_line(self.task.goal)

    def describe_task(self) -> list[Line]:
        """Return the goal with what the attempt still lacks of it, and the allowed moves."""
        if (task := self.task) is None:
            return []
        goal = goal_line(task.goal, self._find_missing(task))
        allowed = line(("allowed ", "dim"), task.means)
        stalled = self._describe_standstill(task)
        if task.challenge.asks_if_possible:
            claim = claim_line(self._opened.claims_impossible, self._opened.is_claim_right)
            return [*stalled, goal, allowed, claim]
        return [*stalled, goal, line(*allowed, *par_line(self.par.moves, self.par.is_pending))]

    def _describe_standstill(self, task: Task) -> list[Line]:
        session = self._opened.session
        is_graded = 0 < session.state.step - task.start.step <= MAX_GRADED_STEPS
        if not is_graded or self.grade is not None:
            return []
        sentence = standstill.describe_standstill(task, session)
        return [setback_line(sentence)] if sentence else []

    def _find_missing(self, task: Task) -> str:
        """Return what an attempt that keeps to the rules still lacks."""
        session = self._opened.session
        is_under_way = session.state.step >= task.start.step and self.grade is None
        return task.find_missing(session) if is_under_way else ""

    def judge_claim(self) -> list[Line]:
        """Return the feedback on a claim, if any. After a wrong one, a move or a hint ends it."""
        if self.task is None:
            return []
        attempt = self._opened.attempt
        is_right = self._opened.is_claim_right
        if attempt is None or is_right is None:
            return []
        if not is_right and (self._has_hint_since_claim or not attempt.has_just_claimed):
            return []
        return verdict_lines(is_right, self._conclusion)

    def describe_result(self, grade: Grade, hint: list[Line]) -> list[Line]:
        """Return the text that replaces the task once there is a grade. It keeps the `hint` that is
        showing, unless the challenge is solved.
        """
        if grade.wrong:
            wrong = line((f"✗ This does not count: {make_visible(grade.wrong)}.", "bad"))
            return [wrong, setback_line(), *hint, *self.describe_task()]
        solved = (f"✓ Solved in {format_count(grade.moves, 'move')}. ", "good")
        verdict = line(solved, self._comment_on_solution(grade))
        return [verdict, self.state_goal(), *conclusion_lines(self._conclusion), success_line()]

    def _comment_on_solution(self, grade: Grade) -> str:
        assert self.task is not None, "only a challenge has a grade"
        if self.par.moves is not None:
            return compare_to_par(grade.moves, self.par.moves)
        return "So the goal is possible." if self.task.challenge.asks_if_possible else ""

    @property
    def _conclusion(self) -> str:
        return self._opened.playback.conclusion if self._opened.playback else ""

    def suggest_request(self) -> dict[str, str]:
        """Return an allowed request as the values of the request form, or none."""
        ask = self.task.suggest_input(self._opened.session) if self.task else None
        if ask is None:
            return {}
        fields = {f"field.{n}": text(getattr(ask.input, n)) for n in fields_of(type(ask.input))}
        return {"pid": ask.pid, "input": type(ask.input).__name__, **fields}


def _identify_first_violation(state: State) -> tuple[int, str, str] | None:
    """Return the parts of the first violation's record that no later step adds to."""
    return next(((each.step, each.property, each.why) for each in state.broken), None)
