"""The text of a message's chip: its name, and as much of its content as tells it from others."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from playground.session.schedule import why_not_deliverable
from playground.session.state import InFlightMessage
from playground.text.styled_text import Line, clip, dim, line, line_width, width
from playground.values import naturally
from playground.views.message_labels import Label, Payload
from playground.views.partitions import node_list
from playground.views.selection import is_blocked
from playground.views.stage.scene import Scene, identify_pile
from playground.views.stage.surface import Chip
from playground.views.view import group_by, is_refusal

PADDING = 2
"""The columns that a chip has besides its text."""


class ChipMaker:
    """Makes the chips of one drawing."""

    def __init__(self, scene: Scene) -> None:
        self._scene = scene

    def is_shortened(self, flight: InFlightMessage, columns: int) -> bool:
        """Check whether a chip of one line leaves out any content."""
        label = self._find_label(flight)
        return bool(label.whole) and width(f"{label.name} {label.whole}") + PADDING > columns

    def is_incomplete(self, flights: Sequence[InFlightMessage], columns: int) -> bool:
        """Check whether a chip of one line leaves out content that a label must keep."""
        head = self._draw_prefix(flights[0], flights, columns, sender=False)
        return not self._find_label(flights[0]).fits(columns - PADDING - line_width(head))

    def _find_label(self, flight: InFlightMessage) -> Label:
        return self._scene.labels[Payload.of(flight.envelope, self._scene.state.world)]

    def make(
        self, flights: Sequence[InFlightMessage], columns: int, sender: bool, tall: bool = False
    ) -> Chip:
        """Make a chip for equal messages, at most `columns` wide. A tall one has two lines."""
        scene = self._scene
        current = scene.current is not None and any(f.key == scene.current.key for f in flights)
        flight = scene.current if current and scene.current else flights[0]
        message = flight.envelope.message
        head = self._draw_prefix(flight, flights, columns, sender)
        label = self._find_label(flight)
        room = columns - PADDING - line_width(head)
        if tall:
            name = clip(label.name, room)
            content = label.fit_content(columns - PADDING)
        else:
            name, content = label.fit(room)
        head += line((name, "refusal" if is_refusal(message) else "strong"))
        rest = scene.hues.paint(line(content))
        rows = [head, rest] if tall else [line(*head, " " if rest else "", *rest)]
        waiting = why_not_deliverable(scene.state, flight) is not None
        if waiting and not current:
            rows = [dim(row) for row in rows]
        keys = (flight.key, *(each.key for each in flights if each is not flight))
        return self._frame(rows, keys, current, "card" if waiting else "chip")

    def make_count(self, keys: Sequence[int], text: str) -> Chip:
        """Make a chip that only counts messages."""
        key = self._scene.current.key if self._scene.current else None
        current = key in keys
        shown = key if current and key is not None else keys[0]
        return self._frame(
            [line((text, "strong" if current else "dim"))], (shown,), current, "card"
        )

    def _frame(self, rows: list[Line], keys: tuple[int, ...], current: bool, fill: str) -> Chip:
        scene = self._scene
        widest = max(map(line_width, rows))
        left, right = ("[]" if not current else "▶◀") if scene.look.plain else "  "
        lines = (line(left, *row, " " * (widest - line_width(row)), right) for row in rows)
        fill = fill if not current else "pick" if scene.traced else "target"
        return Chip(0, 0, tuple(lines), fill, keys)

    def _draw_prefix(
        self,
        flight: InFlightMessage,
        flights: Sequence[InFlightMessage],
        columns: int,
        sender: bool,
    ) -> Line:
        """Draw the signs before the name, with the senders or the number of messages."""
        scene = self._scene
        envelope = flight.envelope
        sources = naturally({each.envelope.src for each in flights})
        senders = node_list(sources)
        room = columns // 3
        one_each = len(sources) == len(flights)
        named = sender and (not sources[1:] or (one_each and len(senders) <= room))
        signs = line(
            ("*" if flight.key in scene.selection.marks else "", "now"),
            ("☠" if flight.made and scene.find_tampering(flight) else "", "bad"),
            ("‶" if flight.made in ("copy", "replay") else "", "warn"),
            ("‖" if flight.held else "⊘" if is_blocked(scene.state, flight) else "", "warn"),
            ("↺" if envelope.src == envelope.dst and not sender else "", "dim"),
        )
        count = f"{len(flights)}× " if flights[1:] and not (named and one_each) else ""
        who = f"{clip(senders, room)}: " if named else ""
        return line(*signs, " " if signs else "", (who, "dim"), (count, "strong"))


def merge_equal(flights: Iterable[InFlightMessage]) -> list[list[InFlightMessage]]:
    """Group the messages whose chips would differ only in the sender."""
    groups = group_by(lambda f: (f.envelope.message, f.envelope.path, f.made, f.held), flights)
    return [*groups.values()]


def stack_messages(inbox: Sequence[InFlightMessage], room: int) -> list[list[InFlightMessage]]:
    """Give repeats one chip and, if that leaves more than `room`, equal messages of all senders."""
    piles = [*group_by(identify_pile, inbox).values()]
    return piles if len(piles) <= room else merge_equal(inbox)
