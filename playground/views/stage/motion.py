"""The frames of a wave: delivered chips slide away, then new ones leave their senders.

A chip slides to its row of the history, which appears as it arrives. Without a history, it slides
into its card.
"""

from __future__ import annotations

from playground.session.events import StepRecord
from playground.session.transitions import MessageAction
from playground.session.verbs import StepVerb
from playground.text.styled_text import Line
from playground.views.stage.surface import Chip, Point, StageDrawing

ARRIVAL_SHARE = 0.4
"""The part of the time that a delivery takes, if it causes messages."""

FALL_ROWS = 2
"""How far a dropped chip falls."""


class Motion:
    """The movement of one wave of steps. The cards already show its result."""

    def __init__(self, old: StageDrawing, new: StageDrawing, *steps: StepRecord) -> None:
        self._new = new
        self._leaving = [move for step in steps if (move := _find_leaving(old, new, step))]
        """The chips that are delivered or lost, each with where it goes."""
        first = steps[0].n if steps else 0
        self._covers = [
            Chip(0, line.y, (line.empty,), "", ()) for line in new.past if line.steps.start >= first
        ]
        """Bare lifelines that hide the wave's rows of the history until its chips arrive."""
        senders = {flight.key: flight.envelope.src for step in steps for flight in step.sent}
        self._starts = {
            chip.keys: new.doors[senders[chip.keys[0]]][0] - chip.columns // 2
            for chip in new.chips
            if senders.keys() >= set(chip.keys)
        }
        """For the keys of each new chip, the column at its sender from which it slides."""

    def __bool__(self) -> bool:
        return bool(self._leaving or self._starts)

    @property
    def _arrival_share(self) -> float:
        """The part of the time in which old chips leave. New ones move in the rest."""
        if not self._leaving:
            return 0
        return ARRIVAL_SHARE if self._starts else 1

    def draw(self, progress: float) -> list[Line]:
        """Draw the frame at `progress`, from 0 to 1."""
        share = self._arrival_share
        chips = [chip for chip in self._new.chips if chip.keys not in self._starts]
        if self._leaving and progress < share:
            chips += self._covers
            chips += [_move(c, (c.x, c.y), end, progress / share) for c, end in self._leaving]
        elif share < 1:
            travelled = (progress - share) / (1 - share)
            chips += [
                _move(chip, (self._starts[chip.keys], chip.y), (chip.x, chip.y), travelled)
                for chip in self._new.chips
                if chip.keys in self._starts
            ]
        return self._new.surface.lines(chips)


def _find_leaving(
    old: StageDrawing, new: StageDrawing, step: StepRecord
) -> tuple[Chip, Point] | None:
    """Return the chip that a step delivers or drops, and where it goes."""
    if not isinstance(step.done, MessageAction) or step.dst not in new.doors:
        return None
    chip = next((chip for chip in old.chips if step.done.key in chip.keys), None)
    if chip and step.action is StepVerb.DELIVER:
        x, y = new.doors[step.dst]
        if row := next((line for line in new.past if step.n in line.steps), None):
            x, y = new.lifelines[step.dst], row.y
        return chip, (x - chip.columns // 2, y + 1 - len(chip.lines))
    if chip and step.action is StepVerb.DROP:
        lost = tuple(tuple((text, "bad") for text, _ in row) for row in chip.lines)
        return chip._replace(lines=lost, fill=""), (chip.x, chip.y + FALL_ROWS)
    return None


def _move(chip: Chip, start: Point, end: Point, progress: float) -> Chip:
    eased = 1 - (1 - min(progress, 1)) ** 2  # it slows down as it arrives
    x, y = (round(a + (b - a) * eased) for a, b in zip(start, end, strict=True))
    return chip._replace(x=x, y=y)
