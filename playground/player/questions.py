"""The state of a script's questions: the votes, and whether each answer has been revealed."""

from abc import ABC, abstractmethod
from collections import Counter
from pathlib import Path
from typing import NamedTuple

from playground.catalog.parts import Numbering
from playground.catalog.scenario import Question
from playground.player.answers import record_answer
from playground.teaching.lecture.place import LecturePlace, Wave
from playground.text.styled_text import Line
from playground.views.feedback import give_feedback


class Polls(NamedTuple):
    """The questions whose answers are shown, and the votes on each, by their numbers."""

    answered: set[int]
    votes: dict[int, Counter[int]]


class Questions(ABC):
    """Tracks a script's questions, each under its `number`: the position in the script of its step.

    A step shows its question, which is open until the user picks a choice or continues. That
    reveals the answer. The conclusion comes one key press after the last step, so that it takes no
    rows from that step's picture. So a lesson whose narration is not withheld ends like this:

        on the screen            _is_over  finished  has_more  concluded
        a wave of the last step  yes       no        yes       no
        its open question        yes       no        yes       no
        its answer               yes       yes       yes       no
        the conclusion           yes       yes       no        yes
    """

    def __init__(self) -> None:
        self.polls = Polls(set(), {})
        self._revealed: set[int] = set()  # unlike `polls`, kept when a step is repeated
        self._picked: dict[int, int] = {}
        self._concluded = False
        self.origin: tuple[Path, Numbering] | None = None
        """The script's file and the numbers of its steps, under which answers are recorded."""
        self.record_error = ""
        """Why the last answer could not be recorded; empty if it was."""
        self.lectured = False
        """Whether lecture mode has been used, after which audience screens keep following."""
        self.wave: Wave | None = None
        """The wave that is shown before the step's result. Its question waits until then."""

    def add_wave(self, place: str) -> str:
        """Add the wave that is shown, if any, to a position in the script."""
        return f"{place} · {self.wave}" if self.wave else place

    @abstractmethod
    def _find_question(self) -> tuple[Question | None, int]:
        """Return the current step's question and position, or (None, 0) if its text is withheld."""

    def _question(self) -> tuple[Question | None, int]:
        """A question is about the step's result, so it waits while a wave is shown."""
        return (None, 0) if self.wave else self._find_question()

    @property
    def _question_key(self) -> int:
        """The number under which the current question's answer and votes are kept."""
        _, number = self._question()
        return number

    @property
    @abstractmethod
    def withheld(self) -> Line:
        """The reason why the narration and the question no longer apply to the run, or ()."""

    @property
    @abstractmethod
    def _is_over(self) -> bool:
        """Whether the lesson's last step has been executed."""

    @property
    @abstractmethod
    def _lesson(self) -> str:
        """The conclusion that follows the last step, or ""."""

    @property
    def finished(self) -> bool:
        """Whether the lesson's last step has been told, with its answer."""
        return self._is_over and not (self.open or self.wave or self.withheld)

    @property
    def concluded(self) -> bool:
        """Whether the conclusion has replaced the last step's narration and question."""
        return self._concluded and self._is_over and not (self.wave or self.withheld)

    @property
    def concludes_next(self) -> bool:
        return self.finished and not self._concluded and bool(self._lesson.strip())

    @property
    def has_more(self) -> bool:
        """Whether the current step still has a wave, an answer or the conclusion to show."""
        return bool(self.wave) or self.open or self.concludes_next

    def tell_more(self) -> bool:
        """Reveal the answer, or else the conclusion. Return False if neither is due."""
        if not self.concludes_next:
            return self.reveal()
        self._concluded = True
        return True

    def tell_all(self) -> None:
        while self.tell_more():
            pass

    def tell_less(self) -> bool:
        """Hide the conclusion, or else the answer. Return False if neither is shown."""
        if self.concluded:
            self._concluded = False
        elif self.question is not None and self.answered:
            self.polls.answered.remove(self._question_key)
        else:
            return False
        return True

    def pick(self, choice: int) -> bool:
        """Answer the open question with a choice, counted from 1. Return False if there is none."""
        question, number = self._question()
        if question is None or self.answered or not 1 <= choice <= len(question.choices):
            return False
        self._picked[number] = choice
        self.record_error = ""
        if number not in self._revealed:  # else the user has just seen the answer
            self._record_choice(question, number, question.choices[choice - 1])
        return self.reveal()

    def _record_choice(self, question: Question, number: int, chosen: str) -> None:
        if self.origin is None:
            return
        script, numbering = self.origin
        try:
            record_answer(script, numbering.number(number), question, chosen, number)
        except OSError as error:
            self.record_error = f"your answer can't be recorded ({error.strerror}); play continues"

    @property
    def picked(self) -> int | None:
        """The choice that the user answered with."""
        return self._picked.get(self._question_key)

    @property
    def feedback(self) -> list[Line]:
        """The verdict on the user's choice and the explanation, once the answer is revealed."""
        question = self.question
        if question is None or not self.answered:
            return []
        chosen = None if self.picked is None else question.choices[self.picked - 1]
        return give_feedback(question, chosen)

    def reveal(self) -> bool:
        """Reveal the answer to the open question. Return False if there is none."""
        question, number = self._question()
        if question is None or number in self.polls.answered:
            return False
        self.polls.answered.add(number)
        self._revealed.add(number)
        return True

    def adopt(self, here: LecturePlace) -> None:
        """Copy the wave and the state of the current question from the lecturer's screen."""
        self.wave = here.wave
        self.reset_question(self._question_key)
        self.votes = Counter(dict(here.votes))
        if here.told:
            self.reveal()
        self._concluded = here.concluded

    def reset_question(self, number: int) -> None:
        """Reset the question of a step that has just been executed. An open one keeps its votes."""
        self._concluded = False
        if number in self.polls.answered:
            self.polls.votes.pop(number, None)
        self.polls.answered.discard(number)
        self._picked.pop(number, None)

    @property
    def question(self) -> Question | None:
        question, _ = self._question()
        return None if self.concluded else question

    @property
    def votes(self) -> Counter[int]:
        """The number of votes for each choice, numbered from 1."""
        return self.polls.votes.setdefault(self._question_key, Counter())

    @votes.setter
    def votes(self, votes: Counter[int]) -> None:
        self.polls.votes[self._question_key] = votes

    @property
    def answered(self) -> bool:
        """Whether the answer has been revealed."""
        return self._question_key in self.polls.answered

    @property
    def open(self) -> bool:
        """Whether there is a question whose answer has not been revealed."""
        return self.question is not None and not self.answered

    @property
    def guards_answer(self) -> bool:
        """Whether a question is open, or waits for waves or rules (see `views.open_question`)."""
        question, number = self._find_question()
        return question is not None and number not in self.polls.answered
