"""The lanes of the space-time diagram, and a row on which symbols and arrows are drawn.

A row has the step's number, a lane for each node, and a note. The lanes are one *pitch* apart, and
compete with the note for the width: `Lanes.fit` settles that once, so that all rows line up.

A `Canvas` is the lanes' part of one row. It starts with the bare lanes, and later characters cover
earlier ones. Each character takes one column, so text with wide characters becomes an ellipsis.

    ├──Prepare──▶●      a delivery
    ├─Prepare──× │      a loss, which stops short of the receiver
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple, assert_never

from playground.protocol import Pid
from playground.protocol.detector import Oracle
from playground.session.events import StepRecord
from playground.session.verbs import StepVerb
from playground.text.elision import elide_or_clip
from playground.text.styled_text import Cell, Line, line, merge_cells, pad, width
from playground.values import Record
from playground.views.event_text import event_text
from playground.views.message_labels import Label

MIN_DIGITS = 4
"""The columns that step numbers get from the start, so that the lanes seldom move."""

MARGIN_SIGNS = 3
"""The columns around a step's number: the cursor, the causal order and the partition's gutter."""

LANE_FRAME = 3
"""The columns from one lane to the next that hold no text: the lane, and one beside each lane."""

MIN_PITCH = 4
PREFERRED_PITCH = 6
"""The minimum distance between lanes, and the distance at which a message id fits."""

WORD_PITCH = 10
"""The distance below which most words would be cut, so a mark has its text only if that fits."""

MAX_PITCH_WITH_IDS = 14
"""The widest pitch if the notes name the messages. Beyond it, columns serve the notes better."""

LAST_LANE_COLUMNS = 4
"""The least that the last lane needs. No arrow runs to its right, so it needs no whole pitch."""

NAMED_PITCH = 17
"""The distance at which a name such as AppendEntries fits on an arrow."""

VALUED_PITCH = 26
"""The distance at which a value fits beside such a name."""

MIN_NOTE_COLUMNS = 24
PREFERRED_NOTE_COLUMNS = 32
"""The minimum width of the notes, and a width that is enough for most notes."""


class Lanes(Record):
    """The positions of the lanes: `pitch` columns apart, to the right of the step numbers.

    Notes start in a fixed column or, if the layout is `tight`, right after a row's last symbol.
    Arrows carry the labels of messages. With `ids`, the notes also give their ids.
    """

    pids: tuple[Pid, ...]
    pitch: int
    digits: int = MIN_DIGITS
    tight: bool = False
    ids: bool = True

    @classmethod
    def fit(cls, pids: Sequence[Pid], columns: int, last: int = 0, ids: bool = True) -> Lanes:
        """Choose a readable pitch for a diagram whose last step is `last`.

        With `ids`, the lanes get up to two thirds of the room beside the step numbers, or more if
        they would be too close. Without, only the arrows name the messages, so the lanes may take
        the notes' room too. For example, 100 columns give these pitches:

        nodes  with ids                          without
            3  14, the maximum                   20, all that the notes can spare
            5  12, two thirds of the room        17, enough for a name
           13   5, to leave the notes their 24    7, all the room
        """
        count = len(pids)
        digits = max(len(str(last)), MIN_DIGITS)
        room = columns - digits - MARGIN_SIGNS
        in_two_thirds = (room * 2 // 3) // max(count, 1)
        pitch = min(max(in_two_thirds, PREFERRED_PITCH), MAX_PITCH_WITH_IDS)
        if pitch * count + MIN_NOTE_COLUMNS > room:
            beside_least_notes = (room - MIN_NOTE_COLUMNS) // count
            pitch = min(pitch, max(beside_least_notes, MIN_PITCH))
        if not ids:
            # Names may take the notes' columns, but values only those that the notes can spare.
            without_notes = (room - LAST_LANE_COLUMNS) // max(count - 1, 1)
            beside_full_notes = (room - PREFERRED_NOTE_COLUMNS) // count
            for_names = min(without_notes, NAMED_PITCH)
            for_values = min(beside_full_notes, VALUED_PITCH)
            pitch = max(pitch, for_names, for_values)
        tight = room - pitch * count < PREFERRED_NOTE_COLUMNS
        return cls(tuple(pids), pitch, digits, tight, ids)

    @property
    def left(self) -> int:
        """The number of columns before the first lane."""
        return self.digits + MARGIN_SIGNS

    def x(self, pid: Pid) -> int:
        return self.pids.index(pid) * self.pitch + 1

    @property
    def columns(self) -> int:
        return len(self.pids) * self.pitch

    @property
    def narrow(self) -> bool:
        """Whether the lanes are too close for words to fit between them."""
        return self.pitch < WORD_PITCH

    @property
    def text_columns(self) -> int:
        """The room for text between two neighbouring lanes."""
        return self.pitch - LANE_FRAME

    def can_fit(self, word: str) -> bool:
        """Return whether a word fits beside a lane or on an arrow."""
        return width(word) <= self.text_columns

    def head(self) -> Line:
        """Return the header row, with each node's name above its lane."""
        # A name is cut one column short of the pitch, so that a space follows it.
        names = "".join(pad(pad(pid, self.pitch - 1), self.pitch) for pid in self.pids)
        return line(" " * self.left, (names.rstrip(), "name"))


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
        text = f"{name} {_replace_if_wide(content)}".rstrip()
        if columns <= MIN_PITCH and "…" in text:  # so short a stump says nothing
            text = ""
        return f"{self._sign}{text}".rstrip()


def _replace_if_wide(text: str) -> str:
    """Return an ellipsis for text whose characters do not take one column each."""
    return text if width(text) == len(text) else "…"


class Canvas:
    """One row of characters, each with a tag."""

    def __init__(self, lanes: Lanes, down: frozenset[Pid]) -> None:
        self.lanes = lanes
        self._down = down
        self.chars = [" "] * lanes.columns
        self.tags = [""] * lanes.columns
        self._lane_columns = range(1, lanes.columns, lanes.pitch)
        for pid in lanes.pids:
            self.put(lanes.x(pid), "┊" if pid in down else "│", "dim")

    def draw(
        self, event: StepRecord, tag: str, shaft: str = "─", label: ArrowLabel | None = None
    ) -> None:
        """Draw a step in the style `tag`. An arrow has the `label`, and a line of `shaft`s."""
        verb = event.action
        pid = event.pid or ""
        src = event.src or ""
        match verb:
            case StepVerb.DELIVER | StepVerb.DROP:
                assert label is not None
                self._draw_message(event, label, tag, shaft)
            case StepVerb.HOLD | StepVerb.RELEASE:
                self._draw_mark(src, "", verb, "dim")
            case StepVerb.DUPLICATE | StepVerb.REPLAY:
                self._draw_mark(src, "‶", event.kind or "", "warn")
            case StepVerb.FORGE:
                self._draw_mark(src, "!", event.kind or "", "warn")
            case StepVerb.EDIT:
                self._draw_mark(src, "~", event.kind or "", "warn")
            case StepVerb.ASK | StepVerb.FIRE | StepVerb.CHOOSE:
                self._draw_local_event(pid, event, tag)
            case StepVerb.SUSPECT | StepVerb.TRUST | StepVerb.LEADER | StepVerb.CLOCK:
                self._draw_mark(pid, "◌", verb, "warn")
            case StepVerb.CRASH:  # a node that is still up crashes in its next step
                self._draw_mark(pid, self._step_symbol(pid, "✂"), verb, "bad")
            case StepVerb.CORRUPT:
                self._draw_mark(pid, "☠", verb, "bad")
            case StepVerb.RECOVER:
                self._draw_mark(pid, "▲", verb, "good")
            case StepVerb.CUT | StepVerb.HEAL:
                self._draw_network_change(event)
            case StepVerb.TICK | StepVerb.ADVANCE:
                self._draw_band("┄", "┄", tag)
            case _:
                assert_never(verb)

    def _draw_local_event(self, pid: Pid, event: StepRecord, tag: str) -> None:
        """Draw an input, a timeout or a choice."""
        assert event.what is not None
        if isinstance(event.what, Oracle):  # a protocol's own kind of report
            self._draw_mark(pid, "◌", event.action, "warn")
        else:
            self._draw_mark(pid, self._step_symbol(pid, "●"), event_text(event.what), tag)

    def _draw_network_change(self, event: StepRecord) -> None:
        """Draw a cut or a heal: along its link if it has only one, or else across all lanes."""
        is_cut = event.action is StepVerb.CUT
        if event.src and event.dst:
            stroke, crossing = ("═", "╪") if is_cut else ("─", "┼")
            self._draw_link(event.src, event.dst, stroke, crossing)
        elif is_cut:
            self._draw_band("═", "╪", "warn")
        else:
            self._draw_band("─", "─", "warn")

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
        """Draw a symbol on a lane, and `text` between it and the next lane.

        A text that is too long is shortened, by whole words if possible. Between `narrow` lanes it
        is left out instead.
        """
        x = self.lanes.x(pid)
        self.put(x, sign, tag)
        if not self.lanes.narrow or self.lanes.can_fit(text):
            shown = elide_or_clip(text, self.lanes.text_columns).removesuffix(" …")
            self.put(x + 2, _replace_if_wide(shown), tag)

    def _draw_message(self, event: StepRecord, label: ArrowLabel, tag: str, shaft: str) -> None:
        """Draw a delivery or a loss as an arrow, or as a mark if a node has sent it to itself."""
        src = event.src or ""
        dst = event.dst or ""
        is_lost = event.action is StepVerb.DROP
        if is_lost or event.rejected or event.discarded:
            tag = "bad"
        # A message is `unheard` if it arrives but is not handled.
        head = "×" if is_lost else self._step_symbol(dst, "○" if event.unheard else "●")
        if src == dst:
            self._draw_mark(dst, head, label.fit(self.lanes.text_columns), tag)
            return
        start = self.lanes.x(src)
        end = self.lanes.x(dst)
        direction, tail, tip = (1, "├", "▶") if start < end else (-1, "┤", "◀")
        self.put(start, tail, tag)
        if is_lost:
            cross = end - 2 * direction
            self._draw_line(range(start + direction, cross, direction), "─", "┼", tag)
            self.put(cross, head, tag)
            self._write_label(label, start, end, tag, head_columns=len("× │"))
        else:
            self._draw_line(range(start + direction, end, direction), shaft, "┼", tag)
            self.put(end - direction, tip, tag)
            self.put(end, head, tag)
            self._write_label(label, start, end, tag, head_columns=len("▶●"))

    def _write_label(
        self, label: ArrowLabel, start: int, end: int, tag: str, head_columns: int
    ) -> None:
        """Write a label on its arrow, next to the head, which takes `head_columns` up to `end`.

        A label that would have to be cut there goes beside the arrow if it can.

        ├───Ack─▶●      with room to spare, a piece of the shaft sets it off from the head
        ├Promise▶●      without
        ├──▶● Promise   beside the arrow
        """
        low, high = sorted((start, end))
        room = high - low - head_columns - 1  # the shaft, less one column
        if label.least_columns > room and self._write_beside(label, low, high, tag):
            return
        text = label.fit(room)
        has_spare_columns = len(text) < room - 1
        distance = head_columns + 1 if has_spare_columns else head_columns
        points_right = start < end
        self.put(end - distance - len(text) if points_right else end + distance, text, tag)

    def _write_beside(self, label: ArrowLabel, low: int, high: int, tag: str) -> bool:
        """Write a label to the right of the arrow from column `low` to `high`, or else to its left.
        Return False if neither side has room.
        """
        room_after = self.lanes.x(self.lanes.pids[-1]) - high - 1
        if label.least_columns <= room_after:
            self.put(high + 1, f" {label.fit(label.least_columns)} ", tag)
        elif label.least_columns < low:
            text = f" {label.fit(label.least_columns)} "
            self.put(low - len(text), text, tag)
        else:
            return False
        return True

    def _draw_link(self, src: Pid, dst: Pid, stroke: str, crossing: str) -> None:
        """Draw a directed link as a line with an arrowhead."""
        start = self.lanes.x(src)
        end = self.lanes.x(dst)
        self._draw_line(range(min(start, end) + 1, max(start, end)), stroke, crossing, "warn")
        if start < end:
            self.put(end - 1, "▶", "warn")
        else:
            self.put(end + 1, "◀", "warn")

    def _draw_band(self, stroke: str, crossing: str, tag: str) -> None:
        """Draw a line from the left edge to the last lane."""
        self._draw_line(range(self._lane_columns[-1] + 1), stroke, crossing, tag)

    def _draw_line(self, columns: range, stroke: str, crossing: str, tag: str) -> None:
        for x in columns:
            self.put(x, crossing if x in self._lane_columns else stroke, tag)
