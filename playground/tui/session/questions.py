"""The state of a script's questions: the votes, and whether each answer has been revealed."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections import Counter

from playground.catalog.scenario import Question
from playground.teaching.lecture.place import LecturePlace, Wave
from playground.text.styled_text import Line


class Questions(ABC):
    """Tracks a script's questions. A step shows its question, and the next `next` reveals the
    answer.
    """

    def __init__(self) -> None:
        self._answered: set[int] = set()
        self._picked: dict[int, int] = {}
        self._votes: dict[int, Counter[int]] = {}
        self.lectured = False
        """Whether lecture mode has been used, after which audience screens keep following."""
        self.wave: Wave | None = None
        """The wave that is shown before the step's result. Its question waits until then."""

    def add_wave(self, place: str) -> str:
        """Add the wave that is shown, if any, to a position in the script."""
        return f"{place} · {self.wave}" if self.wave else place

    @abstractmethod
    def _question(self) -> tuple[Question | None, int]:
        """Return the current step's question, if any, and the step's number."""

    @property
    @abstractmethod
    def withheld(self) -> Line:
        """The reason why the narration and the question no longer apply to the run, or ""."""

    @property
    @abstractmethod
    def conclusion(self) -> list[Line]:
        """The lesson's point once its last step is told, and until then []."""

    def pick(self, choice: int) -> bool:
        """Answer the open question with a choice, counted from 1. Return False if there is none."""
        question, number = self._question()
        if question is None or self.answered or not 1 <= choice <= len(question.choices):
            return False
        self._picked[number] = choice
        return self.reveal()

    @property
    def picked(self) -> int | None:
        """The choice that the user answered with."""
        return self._picked.get(self._question()[1])

    def reveal(self) -> bool:
        """Reveal the answer to the open question. Return False if there is none."""
        question, number = self._question()
        if question is None or number in self._answered:
            return False
        self._answered.add(number)
        return True

    def adopt(self, here: LecturePlace) -> None:
        """Copy the wave and the state of the current question from the lecturer's screen."""
        self.wave = here.wave
        self.reset_question(self._question()[1])
        self.votes = Counter(dict(here.votes))
        if here.told:
            self.reveal()

    def reset_question(self, number: int) -> None:
        """Reset the question of a step that has just been executed."""
        self._answered.discard(number)
        self._picked.pop(number, None)
        self._votes.pop(number, None)

    @property
    def question(self) -> Question | None:
        """The current step's question, if any."""
        return self._question()[0]

    @property
    def votes(self) -> Counter[int]:
        """The number of votes for each choice, numbered from 1."""
        return self._votes.setdefault(self._question()[1], Counter())

    @votes.setter
    def votes(self, votes: Counter[int]) -> None:
        self._votes[self._question()[1]] = votes

    @property
    def answered(self) -> bool:
        """Whether the answer has been revealed."""
        return self._question()[1] in self._answered

    @property
    def open(self) -> bool:
        """Whether there is a question whose answer has not been revealed."""
        return self.question is not None and not self.answered
