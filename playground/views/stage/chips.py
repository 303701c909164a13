"""The text of a message's chip: its name, and as much of its content as tells it from others.

Equal messages share a chip. It reads "‖ p1: 2× Prepare 7": signs for its state, its senders, its
count, and its label. The senders are a part of the route, so they give way to the value (see
`message_labels`).
"""

import re
from collections.abc import Iterable, Sequence

from playground.session.schedule import why_not_deliverable
from playground.session.state import InFlightMessage
from playground.text.styled_text import Cell, Line, clip, dim, line, line_width, plain_text, width
from playground.values import naturally
from playground.views.event_text import is_refusal
from playground.views.grouping import group_by
from playground.views.message_labels import NUMBER, Label, Payload
from playground.views.partitions import node_list
from playground.views.selection import is_blocked
from playground.views.stage.scene import Scene, identify_pile
from playground.views.stage.surface import Chip

PADDING = 2
"""The columns that a chip has besides its text."""


class ChipMaker:
    """Makes the chips of one drawing."""

    def __init__(self, scene: Scene, on_wires: bool = False) -> None:
        self._scene = scene
        self._on_wires = on_wires

    def is_shortened(self, flight: InFlightMessage, columns: int) -> bool:
        """Check whether a chip of one line leaves out any content."""
        label = self._find_label(flight)
        return bool(label.whole) and width(f"{label.name} {label.whole}") + PADDING > columns

    def is_incomplete(self, flights: Sequence[InFlightMessage], columns: int) -> bool:
        """Check whether a chip of one line leaves out content that a label must keep."""
        head = self._draw_prefix(flights[0], flights, columns, sender=False)
        return not self._find_label(flights[0]).fits(columns - PADDING - line_width(head))

    def _find_label(self, flight: InFlightMessage) -> Label:
        payload = Payload.of(flight.envelope, self._scene.state.world)
        return self._scene.labels.find(payload, flight.envelope.src if self._on_wires else "")

    def measure_value(self, flights: Iterable[InFlightMessage]) -> int:
        return max(width(self._find_label(flight).value) for flight in flights)

    def list_essentials(
        self, flights: Sequence[InFlightMessage], columns: int, tall: bool
    ) -> list[str]:
        """Return the numbers and ellipses of a chip. While they stay, it loses only plain words."""
        prefix = self._draw_prefix(flights[0], flights, columns, sender=False)
        rows = self._draw_text(flights[0], prefix, columns - PADDING, tall)
        return re.findall(f"{NUMBER.pattern}|…", " ".join(map(plain_text, rows)))

    def make(
        self, flights: Sequence[InFlightMessage], columns: int, sender: bool, tall: bool = False
    ) -> Chip:
        """Make a chip for equal messages, at most `columns` wide. A `tall` one has two lines.

        With `sender`, it says whom they are from, because it has no wire that shows that.
        """
        scene = self._scene
        flight = flights[0]  # the one that the chip shows, and that a click selects
        is_current = False
        if scene.current and any(each.key == scene.current.key for each in flights):
            flight = scene.current
            is_current = True
        prefix = self._draw_prefix(flight, flights, columns, sender)
        if sender:
            prefix = self._make_room_for_value(flight, flights, prefix, columns)
        rows = self._draw_text(flight, prefix, columns - PADDING, tall)
        must_wait = why_not_deliverable(scene.state, flight) is not None
        if must_wait and not is_current:
            rows = [dim(row) for row in rows]
        keys = (flight.key, *(each.key for each in flights if each is not flight))
        return self._frame(rows, keys, is_current, "card" if must_wait else "chip")

    def _make_room_for_value(
        self,
        flight: InFlightMessage,
        flights: Sequence[InFlightMessage],
        prefix: Line,
        columns: int,
    ) -> Line:
        """Return the prefix without its senders, if these would cost the label its core."""
        label = self._find_label(flight)
        room = columns - PADDING - label.core_columns
        if line_width(prefix) <= room:
            return prefix
        short = self._draw_prefix(flight, flights, columns, sender=False)
        return short if label.value or line_width(short) <= room else prefix

    def _draw_text(
        self, flight: InFlightMessage, prefix: Line, columns: int, tall: bool
    ) -> list[Line]:
        """Draw a label after its prefix. If `tall`, its content has a line of its own."""
        label = self._find_label(flight)
        room = columns - line_width(prefix)
        if tall:
            name = clip(label.name, room)
            content = label.fit_content(columns)
        else:
            name, content = label.fit(room)
        head = line(*prefix, (name, "refusal" if is_refusal(flight.envelope.message) else "strong"))
        rest = self._scene.hues.paint(line(content))
        if tall:
            return [head, rest]
        return [line(*head, " ", *rest) if rest else head]

    def make_count(self, keys: Sequence[int], text: str) -> Chip:
        """Make a chip that only counts messages."""
        current = self._scene.current
        if current and current.key in keys:
            return self._frame([line((text, "strong"))], (current.key,), True, "card")
        return self._frame([line((text, "dim"))], (keys[0],), False, "card")

    def _frame(self, rows: list[Line], keys: tuple[int, ...], is_current: bool, fill: str) -> Chip:
        """Pad the rows to one width. Without colours, brackets stand for the background."""
        scene = self._scene
        left = right = " "
        if scene.look.plain:
            left, right = ("▶", "◀") if is_current else ("[", "]")
        if is_current:
            fill = "pick" if scene.traced else "target"
        widest = max(map(line_width, rows))
        lines = (line(left, *row, " " * (widest - line_width(row)), right) for row in rows)
        return Chip(0, 0, tuple(lines), fill, keys)

    def _draw_prefix(
        self,
        flight: InFlightMessage,
        flights: Sequence[InFlightMessage],
        columns: int,
        sender: bool,
    ) -> Line:
        """Draw the signs before the name, with the senders or the number of messages.

        the messages                    with `sender`   without
        one from p1                     p1:
        three from p1                   p1: 3×          3×
        one each from p1 and p2         p1,p2:          2×
        from several, with repeats,
        or too many senders to list     5×              5×
        """
        sources = naturally({each.envelope.src for each in flights})
        senders = node_list(sources)
        room = columns // 3  # the rest is for the label
        is_one_each = len(sources) == len(flights)
        lists_all = is_one_each and len(senders) <= room
        is_named = sender and (len(sources) == 1 or lists_all)
        is_counted = len(flights) > 1 and not (is_named and is_one_each)
        signs = self._list_signs(flight, sender)
        return line(
            *signs,
            " " if signs else "",
            (f"{clip(senders, room)}: " if is_named else "", "dim"),
            (f"{len(flights)}× " if is_counted else "", "strong"),
        )

    def _list_signs(self, flight: InFlightMessage, sender: bool) -> list[Cell]:
        """Return the signs for marked, tampered, copied, held or blocked, and sent to itself."""
        scene = self._scene
        signs: list[Cell] = []
        if flight.key in scene.selection.marks:
            signs.append(("*", "now"))
        if flight.made and scene.find_tampering(flight):
            signs.append(("☠", "bad"))
        if flight.made in ("copy", "replay"):
            signs.append(("‶", "warn"))
        if flight.held:
            signs.append(("‖", "warn"))
        elif is_blocked(scene.state, flight):
            signs.append(("⊘", "warn"))
        if flight.envelope.src == flight.envelope.dst and not sender:
            signs.append(("↺", "dim"))
        return signs


def merge_equal(flights: Iterable[InFlightMessage]) -> list[list[InFlightMessage]]:
    """Group the messages whose chips would differ only in the sender."""
    groups = group_by(lambda f: (f.envelope.message, f.envelope.path, f.made, f.held), flights)
    return [*groups.values()]


def stack_messages(inbox: Sequence[InFlightMessage], room: int) -> list[list[InFlightMessage]]:
    """Group an inbox into chips: one for each message with its repeats or, if those are more than
    `room`, one for the equal messages of all senders.
    """
    piles = [*group_by(identify_pile, inbox).values()]
    return piles if len(piles) <= room else merge_equal(inbox)


def scroll_stack(
    stack: list[list[InFlightMessage]], current: InFlightMessage | None, count: int
) -> list[list[InFlightMessage]]:
    """Return the first `count` chips of an inbox, or those that end with the `current` message."""
    at = next((n for n, equal in enumerate(stack) if current in equal), 0)
    first = max(at - count + 1, 0)
    return stack[first : first + count]
