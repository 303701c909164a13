"""The queue of messages in flight, with the reason why any of them cannot be delivered."""

from typing import ClassVar, NamedTuple

from playground.text.elision import elide, elide_line
from playground.text.styled_text import (
    Cell,
    Line,
    justify,
    line,
    line_width,
    make_visible,
    pad,
    width,
)
from playground.tui.widgets.lines import CursorLines
from playground.views.event_text import spell_envelope
from playground.views.queue_rows import QueueRow, queue_row
from playground.views.selection import Selection

LINK_HEADING = "src > dst"

AGE_COLUMNS = 5

FAULT_SYMBOLS = {"forged": "!", "edited": "~", "bad tag": "✗"}
FLAG_SYMBOLS = {"held": "‖", "copy": "‶", "replay": "‶", **FAULT_SYMBOLS}


class FittedRow(NamedTuple):
    """A row without its age, and whether it shows the whole message."""

    cells: Line
    is_whole: bool


class Queue(CursorLines):
    """A selection's messages as a table: oldest first, and those that are blocked at the end."""

    HEADED: ClassVar[bool] = True

    def __init__(self, selection: Selection) -> None:
        super().__init__(id="queue", title="in flight")
        self.selection = selection
        pid_columns = max(width(pid) for pid in selection.state.world.rules.pids)
        self._link = max(2 * pid_columns + len(" > "), len(LINK_HEADING))

    def show_selection(self) -> None:
        self.place(self.selection.index)
        self.set_title("in flight", self.selection.describe())
        self.sync()
        self.reveal(self.cursor)

    def watch_cursor(self, old: int, new: int) -> None:
        if new != old:  # Textual also calls this on mounting, which is no choice of the user's
            self.selection.move(new - self.selection.index)
        super().watch_cursor(old, new)

    def truncated_text(self, columns: int) -> str:
        """Return the current message in full if a row of `columns` truncates it, or else ""."""
        flight = self.selection.flight
        if flight is None or self._fit(self.selection.index, columns).is_whole:
            return ""
        return make_visible(spell_envelope(flight.envelope))

    def count(self) -> int:
        return len(self.selection.keys)

    def line(self, index: int) -> Line:
        state = self.selection.state
        age = state.step - state.flights[self.selection.keys[index]].step
        return (*self._fit(index, self.columns).cells, (f"{age:>{AGE_COLUMNS}}", "dim"))

    def _fit(self, index: int, columns: int) -> FittedRow:
        selection = self.selection
        state = self.selection.state
        flight = state.flights[selection.keys[index]]
        alike = selection.kind_counts[selection.kind_of(flight.key)] if selection.folded else 1
        mark = "▸" if self.is_highlighted(index) else " "
        mark += "*" if flight.key in selection.marks else " "
        row = queue_row(state, flight)
        return fit_row(row, self._widths(), columns - AGE_COLUMNS, mark, alike)

    def head(self) -> Line:
        ids, link = self._widths()
        left = f"  {pad('id', ids)} {pad(LINK_HEADING, link)} message"
        return justify(line((left, "dim")), line(("age", "dim")), self.columns)

    def _widths(self) -> tuple[int, int]:
        """Return the widths of the id and link columns."""
        # The longest id has the highest number so far, and the prime of a duplicate.
        return len(f"m{self.selection.state.numbers}'"), self._link


def fit_row(
    row: QueueRow, widths: tuple[int, int], columns: int, mark: str, alike: int
) -> FittedRow:
    """Fit the message on the left and its flags on the right into exactly `columns`.

        ▸ m9  p1 > a1  2a Accept (1,p1) A   ‶ copy of m7

    If they are too wide, first the flags become brief, then the message's name in the paper is
    left out, and then its fields are shortened. `mark` holds the cursor and the asterisk of a
    marked row, and `alike` is the number of messages that a folded row stands for.
    """
    id_columns, link_columns = widths
    is_stuck = bool(row.why) or any(flag.kind == "held" for flag in row.flags)
    dimmed = "dim" if is_stuck else ""
    route = (pad(f"{row.src} > {row.dst}", link_columns), dimmed or "name")
    head = line((mark, "now"), (pad(row.id, id_columns), dimmed), " ", route, " ")
    alias = f"{row.label} " if row.label else ""
    count = (f" ×{alike}" if alike > 1 else "", "now")
    right = line(*_draw_flags(row, row.why), count)
    if line_width(head + right) + width(alias + row.what) > columns:
        right = line(*_draw_flags(row, row.brief, brief=True), count)
    room = columns - line_width(head + right)
    if width(alias + row.what) > room:
        alias = ""
    kind, _, fields = row.what.partition(" ")  # a label begins with the name of its class
    shown = elide(fields, room - width(alias + kind) - 1)
    kind_tag = "refusal" if row.refusal else "kind"
    left = line(*head, (alias, "dim"), (kind, dimmed or kind_tag), (f" {shown}".rstrip(), dimmed))
    is_whole = shown == fields and line_width(left) <= columns
    return FittedRow(_join_ends(left, right, columns), is_whole)


def _join_ends(left: Line, right: Line, columns: int) -> Line:
    """Align both ends within exactly `columns`, shortening the right one first."""
    right = elide_line(right, columns - line_width(left))
    gap = " " * (columns - line_width(left + right))
    cells = elide_line(line(*left, gap, *right), columns)
    return line(*cells, " " * (columns - line_width(cells)))


def _draw_flags(row: QueueRow, why: str, brief: bool = False) -> list[Cell]:
    """Render a row's flags. If `brief`, "copy of m7" becomes "‶ m7"."""
    flags: list[Cell] = []
    for kind, text, subject, _ in row.flags:
        if kind == "layer":
            flags.append((f" {subject}", "dim"))
            continue
        tag = "bad" if kind in FAULT_SYMBOLS else "warn"
        flags.append((f" {FLAG_SYMBOLS[kind]} {subject if brief and subject else text}", tag))
    if why:
        flags.append((f" ✖ {why}", "bad"))
    return flags
