"""The numbers of a script's steps and of their parts.

Links, courses and `--until` name steps by number, so a long step is split without renumbering the
later ones: a `[[step]]` table with `continues = true` is a further part of the step before it, as
in 5a and 5b. A table with `stop = true` ends the lesson. The tables after it are the tail, which
is played only for those who ask for its steps, and to check the expectations.

Code that plays a script counts tables, and calls the number of played ones its position. Whatever
users read or write goes through `Numbering`. For four tables, of which the third is a further part:

    position  0  1  2   3   4
    label     0  1  2a  2b  3
"""

import re
from bisect import bisect_right
from collections.abc import Callable, Sequence
from string import ascii_lowercase
from typing import Protocol

from playground.text.english import format_count
from playground.text.errors import BadInput, Place

Until = int | str
"""A step, such as 5, or a part of one, such as "5a"."""


class StepPart(Protocol):
    continues: bool
    stop: bool


class Numbering:
    """Converts between the number of played tables and the step numbers that users see."""

    def __init__(self, parts: Sequence[StepPart]) -> None:
        self._starts = [i for i, part in enumerate(parts) if i == 0 or not part.continues]
        """For each step, the number of tables before it."""
        self._total = len(parts)
        self.steps = len(self._starts)
        self.last = next((i for i, part in enumerate(parts, 1) if part.stop), len(parts))
        """The number of tables in the lesson, without its tail."""

    def count(self, until: Until | None) -> int:
        """Return the number of tables up to the end of a step or part, or of the whole script.

        Raises BadInput for a part that its step does not have.
        """
        if until is None:
            return self._total
        number, letter = _split(until)
        end = self._starts[number] if number < self.steps else self._total
        if not letter:
            return end
        step_exists = 0 < number <= self.steps
        start = self._starts[number - 1] if step_exists else end
        position = start + ascii_lowercase.index(letter) + 1
        if position > end:
            raise BadInput(f"the script has no part {until}; name a step, such as {self.steps}")
        return position

    def exceeds(self, until: Until | None) -> bool:
        """Check whether the script ends before this step."""
        return until is not None and _split(until)[0] > self.steps

    def check(self, until: Until | None, name: str) -> None:
        """Raise BadInput if the script called `name` ends before this step."""
        if self.exceeds(until):
            steps = format_count(self.steps, "step")
            raise BadInput(f"{name} has only {steps}, so there is no step {until}")

    def number(self, position: int) -> int:
        """Return the step to which the last played table belongs; 0 before the first."""
        return bisect_right(self._starts, position - 1)

    def is_within_step(self, position: int) -> bool:
        """Check whether the step of the last played table has a further part."""
        return self.count(self.number(position)) != position

    def label(self, position: int) -> str:
        """Return "5b" for a part, or "5" for a step that the lesson tells in one piece."""
        number = self.number(position)
        if not number:
            return "0"
        end = self.count(number)
        if position <= self.last:  # parts in the tail do not count
            end = min(end, self.last)
        has_parts = end - self._starts[number - 1] > 1
        return self._name_part(position) if has_parts else str(number)

    def until(self, position: int) -> Until:
        """Return the value of `until` that plays this many tables."""
        return self._name_part(position) if self.is_within_step(position) else self.number(position)

    def _name_part(self, position: int) -> str:
        """Return the step and the letter of the last played table, as in "5b"."""
        number = self.number(position)
        return f"{number}{ascii_lowercase[position - self._starts[number - 1] - 1]}"

    def place(self, position: int) -> str:
        """Return a position such as "5b of 6". The tail is counted only from within it."""
        total = self.number(self.last) if position <= self.last else self.steps
        return f"{self.label(position)} of {total}"


def check_parts(parts: Sequence[StepPart], place: Callable[..., Place]) -> None:
    """Raise BadInput if the tables can't be numbered. `place` locates a key path in the file."""
    in_step = 0
    for i, part in enumerate(parts):
        in_step = in_step + 1 if part.continues else 1
        if part.continues and i == 0:
            problem = "the first step has no step to continue; remove continues"
        elif in_step > len(ascii_lowercase):
            problem = f"a step has at most {len(ascii_lowercase)} parts; remove continues"
        else:
            continue
        raise BadInput(problem, place("step", i, "continues"))


def parse_until(typed: str) -> Until:
    """Read a step or a part. Raises ValueError."""
    number, letter = _split(typed.strip().lower())
    return f"{number}{letter}" if letter else number


def _split(until: Until) -> tuple[int, str]:
    if isinstance(until, int):
        return until, ""
    if match := re.fullmatch(r"\+?([0-9]{1,99})([a-z]?)", until):
        return int(match[1]), match[2]
    raise ValueError(f"{until!r} is not a step; write a number such as 5, or a part such as 5a")
