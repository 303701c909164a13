"""The text of a message's chip: its name, and as much of its content as tells it from others."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from functools import lru_cache

from playground.protocol import Message
from playground.protocol.labels import SEPARATOR
from playground.session.schedule import why_not_deliverable
from playground.session.state import InFlightMessage
from playground.text.elision import elide
from playground.text.styled_text import HUES, Line, clip, dim, line, line_width, width
from playground.values import naturally
from playground.views.partitions import node_list
from playground.views.selection import is_blocked
from playground.views.stage.scene import Scene, group_by
from playground.views.stage.surface import Chip
from playground.views.view import event_text, is_refusal

ORIGIN_SIGNS = {"forged": "☠", "edited": "☠", "copy": "‶", "replay": "‶"}
"""The sign of a message that no node sent, by the first word of its origin."""

MIN_NAME_COLUMNS = 6
"""The width to which a message's name may shrink for the content that sets the message apart."""


@lru_cache(maxsize=1024)
def split_label(message: Message) -> tuple[str, tuple[str, ...]]:
    """Return a message's name and the parts of its label."""
    name, _, rest = event_text(message).partition(" ")
    return name, tuple(rest.split(SEPARATOR)) if rest else ()


class ChipMaker:
    """Makes the chips of one drawing."""

    def __init__(self, scene: Scene) -> None:
        self._scene = scene
        flights = (flight for send in scene.traffic.sends for flight in send)
        labels = {split_label(flight.envelope.message) for flight in flights}
        self._labels = group_by(lambda label: label[0], labels)

    def make(
        self, flights: Sequence[InFlightMessage], columns: int, sender: bool, tall: bool = False
    ) -> Chip:
        """Make a chip for equal messages, at most `columns` wide. A tall one has two lines."""
        scene = self._scene
        current = scene.current is not None and any(f.key == scene.current.key for f in flights)
        flight = scene.current if current and scene.current else flights[0]
        message = flight.envelope.message
        head = self._draw_prefix(flight, flights, columns, sender)
        name, parts = split_label(message)
        room = columns - 2 - line_width(head)
        if tall:
            name, content = clip(name, room), self._fit_content(name, parts, columns - 2)[0]
        else:
            content, distinct = self._fit_content(name, parts, room - width(name) - 1)
            if not distinct:
                brief, distinct = self._fit_content(name, parts, room - MIN_NAME_COLUMNS - 1)
                content = brief if distinct else content
            name = clip(name, room - (width(content) + 1 if content else 0))
        head += line((name, "refusal" if is_refusal(message) else "strong"))
        rest = scene.hues.paint(line(content))
        rows = [head, rest] if tall else [line(*head, " " * bool(rest), *rest)]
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
        scene, widest = self._scene, max(map(line_width, rows))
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
        scene, envelope = self._scene, flight.envelope
        sources = naturally({each.envelope.src for each in flights})
        senders, room = node_list(sources), columns // 3
        named = sender and (
            not flights[1:] or (len(sources) == len(flights) and len(senders) <= room)
        )
        origin = ORIGIN_SIGNS.get(flight.origin.partition(" ")[0], "")
        signs = line(
            ("*" if flight.key in scene.selection.marks else "", "now"),
            (origin, "bad" if origin == "☠" else "warn"),
            ("‖" if flight.held else "⊘" if is_blocked(scene.state, flight) else "", "warn"),
            ("↺" if envelope.src == envelope.dst and not sender else "", "dim"),
        )
        count = f"{len(flights)}× " if flights[1:] and not named else ""
        who = f"{clip(senders, room)}: " if named else ""
        return line(*signs, " " * bool(signs), (who, "dim"), (count, "strong"))

    def _fit_content(self, name: str, parts: tuple[str, ...], columns: int) -> tuple[str, bool]:
        """Shorten a label, and return whether it still differs from those of the same name.

        One that does not ends with an ellipsis.
        """
        whole = SEPARATOR.join(parts)
        if width(whole) <= columns:
            return whole, True
        others = [other for _, other in self._labels.get(name, ()) if other != parts]
        values = [text for text, tag in self._scene.hues.paint(line(whole)) if tag in HUES]

        def rate(text: str) -> tuple[bool, bool]:
            words = {*text.split()} - {"·"}
            distinct = all(words - {*" ".join(other).split()} for other in others)
            return any(value in text for value in values), distinct

        fitting = [text for text in _shorten(parts, others, values) if 0 < width(text) <= columns]
        if not fitting and columns > MIN_NAME_COLUMNS:
            return elide(whole, columns), not others
        best = max(fitting, key=rate, default="")
        distinct = rate(best)[1]
        return best if distinct or width(best) >= columns else f"{best}…", distinct


def _shorten(
    parts: tuple[str, ...], others: list[tuple[str, ...]], values: list[str]
) -> Iterator[str]:
    """Yield ever shorter labels. Values and what differs from `others` are the last to go."""
    differing = [part for part in parts if any(part not in other for other in others)]
    valued = [part for part in parts if any(value in part for value in values)]
    for kept in ([*parts[:1], *differing, *valued], [*differing, *valued], differing):
        chosen = [part for part in parts if part in kept]
        yield from (SEPARATOR.join(chosen), " ".join(chosen))
    yield from (*differing, *valued)
    words = [word for part in differing for word in part.split()]
    unique = [w for w in words if any(w not in " ".join(other).split() for other in others)]
    yield " ".join(dict.fromkeys([*values[-1:], *unique]))
    yield from (" ".join(unique), *values[::-1], *unique, *parts[:1])


def merge_equal(flights: Iterable[InFlightMessage]) -> list[list[InFlightMessage]]:
    """Group the messages whose chips would differ only in the sender."""
    groups = group_by(lambda f: (split_label(f.envelope.message), f.origin[:4], f.held), flights)
    return [*groups.values()]
