"""What a script asks the audience: the votes, and whether the answer has been shown."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections import Counter

from playground.catalog.scenario import Question
from playground.text.styled_text import Line


class Questions(ABC):
    """A question is asked first, and answered at the next `next`."""

    def __init__(self) -> None:
        self._answered: set[int] = set()
        self._picked: dict[int, int] = {}
        self._votes: dict[int, Counter[int]] = {}
        self.lectured = False
        """Whether it has been shown as a lecture, whose audience then stays with it."""

    @abstractmethod
    def _question(self) -> tuple[Question | None, int]:
        """What the present step of the script asks, if anything, and its number."""

    @property
    @abstractmethod
    def withheld(self) -> Line:
        """Why the script's narration and question are hidden; empty if they still hold."""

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
        """Answer the question that is open; False if there is none."""
        question, number = self._question()
        if question is None or number in self._answered:
            return False
        self._answered.add(number)
        return True

    def adopt(self, answered: bool, votes: Counter[int]) -> None:
        """Put the present question into the state that it has on the lecturer's screen."""
        self.ask_anew(self._question()[1])
        self.votes = votes
        if answered:
            self.reveal()

    def ask_anew(self, number: int) -> None:
        """The step of this number has just been done."""
        self._answered.discard(number)
        self._picked.pop(number, None)
        self._votes.pop(number, None)

    @property
    def question(self) -> Question | None:
        """What the present step of the script asks."""
        return self._question()[0]

    @property
    def votes(self) -> Counter[int]:
        """How many of the audience are for each choice, by its number from 1."""
        return self._votes.setdefault(self._question()[1], Counter())

    @votes.setter
    def votes(self, votes: Counter[int]) -> None:
        self._votes[self._question()[1]] = votes

    @property
    def answered(self) -> bool:
        """Has the answer been shown?"""
        return self._question()[1] in self._answered

    @property
    def open(self) -> bool:
        """Is there a question whose answer has not been shown?"""
        return self.question is not None and not self.answered
