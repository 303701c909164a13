"""Which steps of a script are shown together, by one press of `space` or on one slide.

A step without narration is joined to the next narrated one, so a lecturer who narrates three steps
of a saved run gets three presses. Steps that no narrated one follows are shown one by one. Joining
changes no numbers: as in `parts`, a position counts the played `[[step]]` tables.

If only steps 1 and 4 of six have words, the screen passes 2 and 3, and stops at 1, 4, 5 and 6.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING, NamedTuple

from playground.catalog.parts import Numbering
from playground.catalog.scenario import Scenario, ScenarioStep
from playground.text.english import list_words

if TYPE_CHECKING:
    from playground.catalog.comparison import Comparison, ComparisonStep


def _has_words(step: ScenarioStep | ComparisonStep) -> bool:
    return bool(step.say.strip() or step.ask)


def list_narrated(
    steps: Sequence[ScenarioStep | ComparisonStep],
    has_words: Callable[[ScenarioStep | ComparisonStep], bool] = _has_words,
) -> list[int]:
    """Return the numbers of the steps with words and, if there are any, of those with a figure.

    Slides have their own `has_words`, because they omit instructions to press a key.
    """
    if not any(map(has_words, steps)):
        return []
    return [position for position, step in enumerate(steps, 1) if has_words(step) or step.figure]


class NarratedStep(NamedTuple):
    """The script's latest step with events, together with the steps that are joined to it.

    since  the event after which it began
    words  those of its narration
    shown  the last event that was on the screen before the current step, which may have no events
    """

    since: int
    words: frozenset[str]
    shown: int


class Joining:
    """The positions in a script that the screen passes without stopping."""

    def __init__(self, script: Scenario | Comparison) -> None:
        numbering = Numbering(script.step)
        self._steps: Sequence[ScenarioStep | ComparisonStep] = script.step
        end = numbering.last
        if isinstance(script, Scenario) and script.challenge is not None:
            # Its hints follow the last commands, and are shown only on request.
            with_commands = [n for n, step in enumerate(script.step[:end], 1) if step.do]
            end = max(with_commands, default=0)
        narrated = list_narrated(self._steps[:end])
        # The screen also stops where the protocol's rules are due.
        stops = {*narrated, numbering.count(script.rules_after)}
        self._joined = set(range(1, max(narrated, default=0))) - stops

    def is_joined(self, position: int) -> bool:
        """Check whether the last played step is shown together with the next."""
        return position in self._joined

    def find_next(self, position: int) -> int:
        """Return the next position at which the screen stops."""
        position += 1
        while self.is_joined(position):
            position += 1
        return position

    def find_previous(self, position: int) -> int:
        """Return the last earlier position at which the screen stops, or 0."""
        position = max(position - 1, 0)
        while self.is_joined(position):
            position -= 1
        return position

    def list_shown(self, position: int) -> Sequence[ScenarioStep | ComparisonStep]:
        """Return the last played step, after those that are joined to it."""
        return self._steps[self.find_previous(position) : position]

    def find_narrated(self, position: int, find_end: Callable[[int], int]) -> NarratedStep | None:
        """Return the latest step with events, if any. `find_end` gives a position's last event."""
        shown = find_end(self.find_previous(position))
        while position:
            since = find_end(self.find_previous(position))
            if since < find_end(position):
                return NarratedStep(since, list_words(self._steps[position - 1].say), shown)
            position = self.find_previous(position)
        return None

    def collect_notes(self, position: int) -> str:
        """Return the private notes of the steps that are shown together."""
        return "\n\n".join(step.notes for step in self.list_shown(position) if step.notes)
