"""The record of the user's answers to the questions of lessons.

Each line of the file is one answer, in JSON, and the latest answer to a question counts. A question
is recognized by its wording, wherever it has moved in its lesson. After a change of wording it is
recognized by its step, whose number a released lesson keeps. The order of choices never matters.
"""

from __future__ import annotations

import json
from collections.abc import Sequence
from contextlib import suppress
from datetime import UTC, datetime
from difflib import SequenceMatcher
from functools import lru_cache
from pathlib import Path
from typing import TYPE_CHECKING, NamedTuple

import msgspec

from playground.catalog.course import load_script
from playground.catalog.parts import Numbering
from playground.catalog.stored_names import locate_script
from playground.folders import data_folder
from playground.player.first_lessons import record_name
from playground.session.journal.line_file import append_line, read_lines
from playground.text.errors import BadInput

if TYPE_CHECKING:
    from playground.catalog.comparison import ComparisonStep
    from playground.catalog.scenario import Question, ScenarioStep

ANSWERS_FILE = "answers.txt"

MIN_SIMILARITY = 0.5
"""The share of its words that a question must keep if its answer is also reworded."""


class StoredAnswer(msgspec.Struct):
    """A line of the record.

    time  keeps equal answers apart when a browser merges its tabs
    done  the question's `position`, which tells equal ones in the parts of one step apart
    """

    lesson: str
    step: int
    question: str
    answer: str
    chosen: str
    time: str = ""
    done: int = 0


class LessonQuestion(NamedTuple):
    """A question, and where it is asked: in step `step`, at `position` of the script.

    A position counts the `[[step]]` tables of the file, several of which may be parts of one step.

    right  whether the latest answer was right; None if there is none
    """

    script: Path
    step: int
    position: int
    question: Question
    right: bool | None = None

    @property
    def is_missed(self) -> bool:
        return self.right is False


def record_answer(
    script: Path, step: int, question: Question, chosen: str, position: int = 0
) -> None:
    """Add an answer to the record. Raises OSError."""
    now = datetime.now(UTC).isoformat()
    answer = StoredAnswer(
        record_name(script), step, question.question, question.answer, chosen, now, position
    )
    append_line(data_folder() / ANSWERS_FILE, json.dumps(msgspec.to_builtins(answer)))


class AnswerRecord:
    """The answers that were on record when this object was created."""

    def __init__(self) -> None:
        self._answers: dict[str, list[StoredAnswer]] = {}
        for line in read_lines(data_folder() / ANSWERS_FILE):
            with suppress(ValueError, msgspec.ValidationError):  # a torn line
                answer = msgspec.convert(json.loads(line), StoredAnswer)
                if "\0" not in answer.lesson:  # no file has such a name
                    self._answers.setdefault(answer.lesson, []).append(answer)

    def __bool__(self) -> bool:
        return bool(self._answers)

    def has_answers(self, script: Path) -> bool:
        return record_name(script) in self._answers

    def grade(self, script: Path) -> list[LessonQuestion]:
        """Return a lesson's present questions with their results; none if it can't be read."""
        questions = list_questions(script)
        same: dict[int, bool] = {}
        reworded: dict[int, bool] = {}
        for answer in self._answers.get(record_name(script), ()):
            if asked := _find_same(answer, questions):
                same[asked.position] = answer.chosen == answer.answer
            elif asked := _find_reworded(answer, questions):
                reworded[asked.position] = answer.chosen == answer.answer
        # Both map a question's position to whether its latest answer was right.
        results = reworded | same  # an answer to the present wording wins
        return [asked._replace(right=results.get(asked.position)) for asked in questions]

    def list_missed(self) -> list[LessonQuestion]:
        """Return the missed questions of all lessons, in the order in which these were begun."""
        once_missed = (
            locate_script(lesson)
            for lesson, answers in self._answers.items()
            if any(answer.chosen != answer.answer for answer in answers)
        )
        return [asked for script in once_missed for asked in self.grade(script) if asked.is_missed]


def list_questions(script: Path) -> tuple[LessonQuestion, ...]:
    """Return the questions of a lesson without its tail, or none if it can't be read."""
    try:
        status = script.stat()
        return _read_questions(script.resolve(), status.st_mtime_ns, status.st_size)
    except OSError, ValueError, BadInput:  # opening it reports the error
        return ()


@lru_cache(maxsize=512)
def _read_questions(script: Path, *_version: int) -> tuple[LessonQuestion, ...]:
    """Read a lesson's questions. `_version` only keeps an edited file from hitting the cache."""
    tables: Sequence[ScenarioStep | ComparisonStep] = load_script(script).step
    numbering = Numbering(tables)
    return tuple(
        LessonQuestion(script, numbering.number(position), position, table.ask)
        for position, table in enumerate(tables[: numbering.last], 1)
        if table.ask
    )


def _find_same(answer: StoredAnswer, questions: Sequence[LessonQuestion]) -> LessonQuestion | None:
    """Return the question with the stored wording. Of several, take the nearest."""

    def measure_distance(asked: LessonQuestion) -> tuple[int, bool, int]:
        has_other_answer = asked.question.answer != answer.answer
        return abs(asked.step - answer.step), has_other_answer, abs(asked.position - answer.done)

    wording = answer.question.split()
    same = (asked for asked in questions if asked.question.question.split() == wording)
    return min(same, key=measure_distance, default=None)


def _find_reworded(
    answer: StoredAnswer, questions: Sequence[LessonQuestion]
) -> LessonQuestion | None:
    """Return the most similar question of the stored step, unless it asks something else."""

    def measure_similarity(asked: LessonQuestion) -> float:
        old, new = (text.lower().split() for text in (answer.question, asked.question.question))
        return SequenceMatcher(None, old, new).ratio()

    alike = (
        asked
        for asked in questions
        if asked.step == answer.step
        and (asked.question.answer == answer.answer or measure_similarity(asked) >= MIN_SIMILARITY)
    )
    return max(alike, key=measure_similarity, default=None)
