"""The frames of a wave: delivered chips slide away, then new ones leave their senders.

A chip has the `keys` of its messages, and moves between the `ports` of the drawing's nodes.

A delivered chip slides to its row of the history (`past`), which appears as it arrives. Without a
history, it slides into its receiver's card.
"""

from collections.abc import Sequence

from playground.session.step_record import StepRecord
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

    def __init__(self, old: StageDrawing, new: StageDrawing, *records: StepRecord) -> None:
        self._new = new
        self._leaving = [path for record in records if (path := _find_leaving(old, new, record))]
        """The chips that are delivered or lost, each with where it goes."""
        self._covers = _cover_history(new, first=records[0].number if records else 0)
        """Bare lifelines that hide the wave's rows of the history until its chips arrive."""
        self._starts = _find_starts(new, records)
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


def _cover_history(new: StageDrawing, first: int) -> list[Chip]:
    """Return a cover for each row of the history from step `first` on.

    A cover shows the row without its steps. It is a chip without messages, because chips are what
    can be drawn over the stage without changing it.
    """
    rows = (row for row in new.past if row.steps.start >= first)
    return [Chip(x=0, y=row.y, lines=(row.empty,), fill="", keys=()) for row in rows]


def _find_starts(new: StageDrawing, records: Sequence[StepRecord]) -> dict[tuple[int, ...], int]:
    """Return, by the keys of each new chip, the column that centres it on its sender's port."""
    senders = {flight.key: flight.envelope.src for record in records for flight in record.sent}
    starts = {}
    for chip in new.chips:
        if senders.keys() >= set(chip.keys):  # these steps have sent all of its messages
            sender = senders[chip.keys[0]]
            port_x, _ = new.ports[sender]
            starts[chip.keys] = port_x - chip.columns // 2
    return starts


def _find_leaving(
    old: StageDrawing, new: StageDrawing, record: StepRecord
) -> tuple[Chip, Point] | None:
    """Return the chip that a step delivers or drops, and where it goes."""
    if not isinstance(record.action, MessageAction) or record.dst not in new.ports:
        return None
    chip = next((chip for chip in old.chips if record.action.key in chip.keys), None)
    if chip is None:
        return None
    if record.verb is StepVerb.DELIVER:
        x, y = new.ports[record.dst]
        if row := next((line for line in new.past if record.number in line.steps), None):
            x, y = new.lifelines[record.dst], row.y
        # The chip ends centred on that point, with its last line in that row.
        return chip, (x - chip.columns // 2, y + 1 - len(chip.lines))
    if record.verb is StepVerb.DROP:
        lost = tuple(tuple((text, "bad") for text, _ in row) for row in chip.lines)
        return chip._replace(lines=lost, fill=""), (chip.x, chip.y + FALL_ROWS)
    return None


def _move(chip: Chip, start: Point, end: Point, progress: float) -> Chip:
    eased = 1 - (1 - min(progress, 1)) ** 2  # it slows down as it arrives
    x, y = (round(a + (b - a) * eased) for a, b in zip(start, end, strict=True))
    return chip._replace(x=x, y=y)
