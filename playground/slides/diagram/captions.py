"""A caption that a space-time diagram could have, and the rank that says how much it is needed.

A figure has room for only some captions. So all are listed first, and `layout` keeps them by rank.
"""

from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from enum import IntEnum
from functools import cached_property
from typing import Literal

from playground.session.verbs import StepVerb
from playground.slides.diagram.events import NodeEvent, RunStep, Transfer
from playground.slides.diagram.wording import measure_label
from playground.text.styled_text import Line, plain_text

FLAT_GAP = 85
"""If lifelines are closer than so many pixels, a caption's rows are joined into one."""

Subject = NodeEvent | Transfer | RunStep

Place = Literal["above", "below", "output", "arrows", "moment"]
"""Above or below an event's dot, tied to it as an output, on arrows, or at a vertical line."""


class Rank(IntEnum):
    """How much a figure needs a caption. The first is needed most."""

    ESSENTIAL = 0  # violations, forgeries, faults and cited events
    STORY = 1  # inputs, outputs, losses, rounds, and the messages that the narration names
    KIND = 2  # the first message of each kind, timers and elections
    FAN = 3  # any other message of a figure with few arrows, unless it is routine
    OPENING = 4  # a message with new values that begins an exchange
    VALUE = 5  # any other message with new values
    TRANSIENT = 6  # a value that a field has only for a while
    REPEAT = 7  # what another caption has said already, and routine messages


@dataclass(eq=False)
class Caption:
    """Rows of text for an event, for a step that concerns all nodes, or for equal messages.

    The first `least` rows are needed. Of equal messages, the `favoured` ones should carry it.
    """

    rank: Rank
    place: Place
    subjects: Sequence[Subject]
    rows: Sequence[Line]
    least: int = 1
    favoured: Collection[Transfer] = ()

    @cached_property
    def width(self) -> float:
        return measure_label(self.rows)

    def list_versions(self) -> list[Caption]:
        """Return this caption and, for an important message, a fallback with only its first row."""
        is_important_message = self.place == "arrows" and self.rank <= Rank.KIND
        if not is_important_message or len(self.rows) == 1:
            return [self]
        return [self, replace(self, rows=self.rows[:1])]

    @cached_property
    def words(self) -> int:
        return sum(len(plain_text(row).split()) for row in self.rows)


def list_global_steps(steps: Sequence[RunStep]) -> list[RunStep]:
    """Return the steps that get a vertical line: those that concern all nodes.

    If time passes in several steps in a row, only the last gets one, and any in which a node acts.
    """
    global_steps = []
    next_verbs = [*(step.verb for step in steps[1:]), None]
    for step, next_verb in zip(steps, next_verbs, strict=True):
        goes_on = step.verb is StepVerb.ADVANCE and next_verb is StepVerb.ADVANCE
        is_eventful = any(event.is_visible for event in step.events.values())
        if step.is_global and (is_eventful or not goes_on):
            global_steps.append(step)
    return global_steps
