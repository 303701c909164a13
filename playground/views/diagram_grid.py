"""The horizontal layout of the space-time diagram: where each lifeline and the notes are.

A row has the step's number, a lifeline for each node, and a note. The lifelines are `pitch` columns
apart, and compete with the note for the width: `DiagramGrid.fit` settles that once, so that all
rows line up.
"""

from collections.abc import Sequence
from math import ceil

from playground.protocol import Pid
from playground.text.styled_text import Line, line, pad, width
from playground.values import Record
from playground.views.stage.lifelines import Lifelines

MIN_DIGITS = 4
"""The columns that step numbers get from the start, so that the lifelines seldom move."""

MARGIN_SIGNS = 3
"""The columns around a step's number: the cursor, the causal order and the partition's gutter."""

MIN_PITCH = 4
PREFERRED_PITCH = 6
"""The minimum distance between lifelines, and the distance at which a message id fits."""

MAX_PITCH_WITH_IDS = 14
"""The widest pitch if the notes name the messages. Beyond it, columns serve the notes better."""

LAST_LIFELINE_COLUMNS = 4
"""The least room of the last lifeline. No arrow runs to its right, so it needs no whole pitch."""

NAMED_PITCH = 17
"""The distance at which a name such as AppendEntries fits on an arrow."""

VALUED_PITCH = 26
"""The distance at which a value fits beside such a name."""

MIN_NOTE_COLUMNS = 24
PREFERRED_NOTE_COLUMNS = 32
"""The minimum width of the notes, and a width that is enough for most notes."""


class DiagramGrid(Record):
    """The positions of the lifelines: `pitch` columns apart, to the right of the step numbers.

    The first lifeline is indented, so that a name can be centred on it. If the layout is `tight`,
    the notes start right after the last node's name, and not a whole pitch later. Arrows carry the
    labels of messages. With `ids`, the notes also give their ids.
    """

    pids: tuple[Pid, ...]
    pitch: int
    indent: int
    digits: int
    tight: bool
    ids: bool

    @classmethod
    def fit(cls, pids: Sequence[Pid], columns: int, last: int = 0, ids: bool = True) -> DiagramGrid:
        """Choose a readable pitch for a diagram whose last step is `last`.

        With `ids`, the lifelines get up to two thirds of the room beside the step numbers, or more
        if they would be too close. Without, only the arrows name the messages, so the lifelines may
        take the notes' room too. For example, 100 columns give these pitches:

        nodes  with ids                          without
            3  14, the maximum                   20, all that the notes can spare
            5  12, two thirds of the room        17, enough for a name
           13   5, to leave the notes their 24    7, all the room
        """
        count = len(pids)
        longest_name = max(map(width, pids))
        digits = max(len(str(last)), MIN_DIGITS)
        room = columns - digits - MARGIN_SIGNS
        in_two_thirds = (room * 2 // 3) // max(count, 1)
        pitch = min(max(in_two_thirds, PREFERRED_PITCH), MAX_PITCH_WITH_IDS)
        if pitch * count + MIN_NOTE_COLUMNS > room:
            beside_least_notes = (room - MIN_NOTE_COLUMNS) // count
            pitch = min(pitch, max(beside_least_notes, MIN_PITCH))
        if not ids:
            # Names may take the notes' columns, but values only those that the notes can spare.
            last_room = max(min(longest_name, room // count), LAST_LIFELINE_COLUMNS)
            without_notes = (room - last_room) // max(count - 1, 1)
            beside_full_notes = (room - PREFERRED_NOTE_COLUMNS) // count
            for_names = min(without_notes, NAMED_PITCH)
            for_values = min(beside_full_notes, VALUED_PITCH)
            pitch = max(pitch, for_names, for_values)
        tight = room - pitch * count < PREFERRED_NOTE_COLUMNS
        indent = max(min(longest_name, pitch - 1) // 2, 1)
        return cls(tuple(pids), pitch, indent, digits, tight, ids)

    @property
    def left(self) -> int:
        """The number of columns that a step's number and its signs take."""
        return self.digits + MARGIN_SIGNS

    def x(self, pid: Pid) -> int:
        return self.pids.index(pid) * self.pitch + self.indent

    @property
    def columns(self) -> int:
        return len(self.pids) * self.pitch

    @property
    def end(self) -> int:
        """The column after the last node's name."""
        last = self.pids[-1]
        return self.x(last) + ceil(min(width(last), self.pitch - 1) / 2)

    def can_fit(self, text: str) -> bool:
        """Check whether a text fits between two lifelines, and so is never shortened."""
        return len(self.pids) > 1 and width(f" {text} ") < self.pitch

    def place_lifelines(self, columns: int) -> Lifelines:
        """Return the lifelines in a picture of this width, which excludes the step numbers."""
        places = tuple((pid, self.x(pid)) for pid in self.pids)
        # A name is cut one column short of the pitch, so that a space follows it.
        return Lifelines(places, columns, margin=0, names=self.pitch - 1)

    def head(self) -> Line:
        """Return the header row, with each node's name above its lifeline."""
        lifelines = self.place_lifelines(self.end)
        names = ""
        for pid, x in lifelines.places:
            name = lifelines.fit_name(pid, x)
            names = pad(names, x - width(name) // 2) + name
        return line(" " * self.left, (names, "name"))
