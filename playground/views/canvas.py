"""The lanes of the space-time diagram, and a row on which symbols and arrows are drawn."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple, assert_never

from playground.core import (
    Ask,
    Corrupt,
    Crash,
    Cut,
    Elapse,
    Fire,
    Forge,
    Heal,
    Recover,
    SetClock,
    Tick,
)
from playground.protocol import Pid
from playground.protocol.detector import Oracle
from playground.session.events import StepRecord
from playground.session.transitions import CrashInStep, EditInFlight, MessageAction, ReplayMessage
from playground.text.elision import elide
from playground.text.styled_text import Cell, Line, clip, line, merge_cells, pad, width
from playground.values import Record
from playground.views.message_labels import Label
from playground.views.view import event_text


class Lanes(Record):
    """The positions of the lanes: `pitch` columns apart, to the right of the step numbers.

    Notes start in a fixed column or, if the layout is `tight`, right after a row's last symbol.
    Arrows carry the labels of messages. With `ids`, the notes also give their ids.
    """

    pids: tuple[Pid, ...]
    pitch: int
    digits: int = 4
    tight: bool = False
    ids: bool = True

    @classmethod
    def fit(cls, pids: Sequence[Pid], columns: int, last: int = 0, ids: bool = True) -> Lanes:
        """Choose a readable pitch for a diagram whose last step is `last`.

        With `ids`, notes get at least a third of the width, unless there are very many nodes.
        Without, the lanes come first, so that the names fit on their arrows.
        """
        digits = max(len(str(last)), 4)
        room = columns - digits - 3
        pitch = min(max((room * 2 // 3) // max(len(pids), 1), PREFERRED_PITCH), 14)
        if pitch * len(pids) + MIN_NOTE_COLUMNS > room:
            pitch = min(pitch, max((room - MIN_NOTE_COLUMNS) // len(pids), MIN_PITCH))
        if not ids:
            pitch = max(
                pitch, min((room - LAST_LANE_COLUMNS) // max(len(pids) - 1, 1), NAMED_PITCH)
            )
            pitch = max(pitch, min((room - PREFERRED_NOTE_COLUMNS) // len(pids), VALUED_PITCH))
        tight = room - pitch * len(pids) < PREFERRED_NOTE_COLUMNS
        return cls(tuple(pids), pitch, digits, tight, ids)

    @property
    def left(self) -> int:
        """The number of columns before the first lane."""
        return self.digits + 3

    def x(self, pid: Pid) -> int:
        return self.pids.index(pid) * self.pitch + 1

    @property
    def columns(self) -> int:
        return len(self.pids) * self.pitch

    @property
    def narrow(self) -> bool:
        """Whether the lanes are too close for words to fit between them."""
        return self.pitch < 10

    def can_fit(self, word: str) -> bool:
        """Return whether a word fits beside a lane or on an arrow."""
        return width(word) <= self.pitch - 3

    def head(self) -> Line:
        """Return the header row, with each node's name above its lane."""
        names = "".join(pad(pad(pid, self.pitch - 1), self.pitch) for pid in self.pids)
        return line(" " * self.left, (names.rstrip(), "name"))


MIN_PITCH = 4
PREFERRED_PITCH = 6
"""The minimum distance between lanes, and the distance at which a message id fits."""

NAMED_PITCH = 17
LAST_LANE_COLUMNS = 4
"""The distance at which a name such as AppendEntries fits on an arrow, and the least that the last
lane needs.
"""

VALUED_PITCH = 26
"""The distance at which a value fits beside such a name."""

MIN_NOTE_COLUMNS = 24
PREFERRED_NOTE_COLUMNS = 32
"""The minimum width of the notes, and a width that is enough for most notes."""


class ArrowLabel(NamedTuple):
    """The label of an arrow. That of a forged or edited message begins with a skull."""

    label: Label
    tampered: bool = False

    @property
    def _sign(self) -> str:
        return "☠ " if self.tampered else ""

    @property
    def least_columns(self) -> int:
        return len(self._sign) + self.label.least_columns

    def fit(self, columns: int) -> str:
        """Return what fits. A row has one column for each character."""
        name, content = self.label.fit(columns - len(self._sign))
        content = content if width(content) == len(content) else "…"
        text = f"{name} {content}".rstrip()
        return f"{self._sign}{text if columns > MIN_PITCH or '…' not in text else ''}".rstrip()


class Canvas:
    """One row of characters, each with a tag."""

    def __init__(self, lanes: Lanes, down: frozenset[Pid]) -> None:
        self.lanes = lanes
        self._down = down
        self.chars = [" "] * lanes.columns
        self.tags = [""] * lanes.columns
        for pid in lanes.pids:
            self.put(lanes.x(pid), "┊" if pid in down else "│", "dim")

    def draw(
        self, event: StepRecord, tag: str, shaft: str = "─", label: ArrowLabel | None = None
    ) -> None:
        """Draw a step. A message's arrow has the `label`, and the character `shaft`."""
        src = event.src or ""
        dst = event.dst or ""
        what = event.what
        match event.done:
            case MessageAction("deliver") if label:
                head = self._step_symbol(dst, "○" if event.unheard else "●")
                how = "bad" if event.rejected or event.discarded else tag
                self._draw_arrow(src, dst, label, head, how, shaft)
            case MessageAction("drop") if label:
                self._draw_arrow(src, dst, label, "×", "bad")
            case MessageAction("hold" | "release"):
                self._draw_mark(src, "", event.action, "dim")
            case MessageAction() | Forge() | ReplayMessage() | EditInFlight():
                sign = {"forge": "!", "replay": "‶", "duplicate": "‶", "edit": "~"}[event.action]
                self._draw_mark(src, sign, event.kind or "", "warn")
            case Ask(pid, Oracle()) | SetClock(pid):
                self._draw_mark(pid, "◌", event.action, "warn")
            case Ask(pid) | Fire(pid):
                assert what is not None
                self._draw_mark(pid, self._step_symbol(pid, "●"), event_text(what), tag)
            case Crash(pid) | CrashInStep(pid):  # a node that is up crashes in its next step
                self._draw_mark(pid, self._step_symbol(pid, "✂"), "crash", "bad")
            case Corrupt(pid):
                self._draw_mark(pid, "☠", "corrupt", "bad")
            case Recover(pid):
                self._draw_mark(pid, "▲", "recover", "good")
            case Cut() | Heal():
                char = "═" if isinstance(event.done, Cut) else "─"
                if src:
                    self._draw_link(src, dst, char)
                else:
                    self._draw_band(char, "warn")
            case Tick() | Elapse():
                self._draw_band("┄", tag)
            case _:
                assert_never(event.done)

    def _step_symbol(self, pid: Pid, sign: str) -> str:
        """Return `sign` for a node that took a step, or the crash symbol if it crashed in it."""
        return "✖" if pid in self._down else sign

    @property
    def drawn(self) -> int:
        """The width up to the last symbol, plus one space."""
        return len("".join(self.chars).rstrip()) + 1

    def cells(self, future: bool, columns: int | None = None) -> list[Cell]:
        """Return the first `columns` columns of the row (by default, all of them)."""
        tags = ["dim"] * len(self.tags) if future else self.tags
        return merge_cells([*zip(self.chars, tags, strict=True)][:columns])

    def put(self, x: int, text: str, tag: str) -> None:
        for i, char in enumerate(text):
            if 0 <= x + i < len(self.chars):
                self.chars[x + i] = char
                self.tags[x + i] = tag

    def _draw_mark(self, pid: Pid, sign: str, text: str, tag: str) -> None:
        """Draw a symbol on a lane, with `text` beside it if that fits before the next lane."""
        x = self.lanes.x(pid)
        self.put(x, sign, tag)
        if not self.lanes.narrow or self.lanes.can_fit(text):
            room = self.lanes.pitch - 3
            text = elide(text, room).removesuffix("…").rstrip() or clip(text, room)
            self.put(x + 2, text if width(text) == len(text) else "…", tag)

    def _draw_arrow(
        self, src: Pid, dst: Pid, label: ArrowLabel, head: str, tag: str, shaft: str = "─"
    ) -> None:
        """Draw an arrow between two lanes. The arrow of a lost message stops short."""
        a = self.lanes.x(src)
        b = self.lanes.x(dst)
        if a == b:
            self._draw_mark(dst, head, label.fit(self.lanes.pitch - 3), tag)
            return
        right = a < b
        lane = self.chars[b]
        lost = head == "×"
        low, high = (a, b) if right else (b, a)
        for x in range(low, high + 1):
            self.put(x, "┼" if self.chars[x] in "│┊" else shaft, tag)
        self.put(a, "├" if right else "┤", tag)
        if lost:
            step = 1 if right else -1
            end = b - 2 * step
            self.put(end, "×", tag)
            self.put(end + step, " ", "")
            self.put(b, lane, "dim")
        else:
            self.put(b, head, tag)
            self.put(b - 1 if right else b + 1, "▶" if right else "◀", tag)
        room = high - low - 3 - lost
        if label.least_columns <= room or not self._write_beside(label, low, high, tag):
            text = label.fit(room)
            gap = 2 + lost + (len(text) < room - 1)
            self.put(b - gap - len(text) if right else b + gap, text, tag)

    def _write_beside(self, label: ArrowLabel, low: int, high: int, tag: str) -> bool:
        """Write a label after or before its arrow. Return False if it fits on neither side."""
        after = self.lanes.x(self.lanes.pids[-1]) - high - 1
        if label.least_columns <= after:
            self.put(high + 1, f" {label.fit(label.least_columns)} ", tag)
        elif label.least_columns < low:
            text = f" {label.fit(label.least_columns)} "
            self.put(low - len(text), text, tag)
        else:
            return False
        return True

    def _draw_link(self, src: Pid, dst: Pid, char: str) -> None:
        """Draw a directed link as a band with an arrowhead."""
        a = self.lanes.x(src)
        b = self.lanes.x(dst)
        for x in range(min(a, b) + 1, max(a, b)):
            crossing = "╪" if char == "═" else "┼"
            self.put(x, crossing if self.chars[x] in "│┊" else char, "warn")
        self.put(*((b - 1, "▶") if a < b else (b + 1, "◀")), "warn")

    def _draw_band(self, char: str, tag: str) -> None:
        for x in range(len(self.chars) - self.lanes.pitch + 2):
            self.put(x, "╪" if self.chars[x] in "│┊" and char == "═" else char, tag)
