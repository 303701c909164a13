"""The queue of messages in flight, with the reason why any of them cannot be delivered."""

from __future__ import annotations

from typing import ClassVar

from playground.text.elision import elide, elide_line
from playground.text.styled_text import (
    Cell,
    Line,
    justify,
    line,
    line_width,
    make_visible,
    pad,
    plain_text,
    width,
)
from playground.tui.widgets.lines import CursorLines
from playground.views.selection import Selection
from playground.views.view import QueueRow, event_text, queue_row, spell_envelope

HEADINGS = ("id", "src > dst", "message", "age")

AGE_COLUMNS = 5


class Queue(CursorLines):
    """A selection's messages as a table: oldest first, and those that are blocked at the end."""

    HEADED: ClassVar[bool] = True

    def __init__(self, selection: Selection) -> None:
        super().__init__(id="queue", title="in flight")
        self.selection = selection
        pids = max(width(pid) for pid in selection.state.world.rules.pids)
        self._link = max(2 * pids + 3, len(HEADINGS[1]))

    def show_selection(self) -> None:
        self.place(self.selection.index)
        self.set_title("in flight", self.selection.describe())
        self.sync()
        self.reveal(self.cursor)

    def watch_cursor(self, old: int, new: int) -> None:
        self.selection.move(new - self.selection.index)
        super().watch_cursor(old, new)

    def truncated_text(self, columns: int) -> str:
        """Return the current message in full if a row of `columns` truncates it, or else ""."""
        flight = self.selection.flight
        row = plain_text(self._draw_row(self.selection.index, columns)) if flight else ""
        if flight is None or event_text(flight.envelope.message) in row:
            return ""
        return make_visible(spell_envelope(flight.envelope))

    def count(self) -> int:
        return len(self.selection.keys)

    def line(self, index: int) -> Line:
        return self._draw_row(index, self.columns)

    def _draw_row(self, index: int, columns: int) -> Line:
        selection = self.selection
        state = self.selection.state
        flight = state.flights[selection.keys[index]]
        alike = selection.kind_counts[selection.kind_of(flight.key)] if selection.folded else 1
        mark = "▸" if self.is_highlighted(index) else " "
        mark += "*" if flight.key in selection.marks else " "
        row = queue_row(state, flight)
        drawn = queue_line(row, self._widths(), columns - AGE_COLUMNS, mark, alike)
        return (*drawn, (f"{state.step - flight.step:>{AGE_COLUMNS}}", "dim"))

    def head(self) -> Line:
        ids, link = self._widths()
        left = f"  {pad(HEADINGS[0], ids)} {pad(HEADINGS[1], link)} {HEADINGS[2]}"
        return justify(line((left, "dim")), line((HEADINGS[3], "dim")), self.columns)

    def _widths(self) -> tuple[int, int]:
        """Return the widths of the id and link columns."""
        return len(f"m{self.selection.state.numbers}'"), self._link


def queue_line(
    row: QueueRow, widths: tuple[int, int], columns: int, mark: str = "  ", alike: int = 1
) -> Line:
    """Return a row without its age: "▸ m9  p1 > a1  2a Accept (1,p1) A   ‶ copy of m7"."""
    ids, link = widths
    stuck = "dim" if row.why or any(flag.kind == "held" for flag in row.flags) else ""
    route = (pad(f"{row.src} > {row.dst}", link), stuck or "name")
    head = line((mark, "now"), (pad(row.id, ids), stuck), " ", route, " ")
    alias = f"{row.label} " if row.label else ""
    count = (f" ×{alike}" if alike > 1 else "", "now")
    right = line(*_draw_flags(row, row.why), count)
    if line_width(head + right) + width(alias + row.what) > columns:
        right = line(*_draw_flags(row, row.brief, brief=True), count)
    room = columns - line_width(head + right)
    if width(alias + row.what) > room:
        alias = ""  # the fields matter more than the message's name in the paper
    kind = row.what.partition(" ")[0]
    rest = elide(row.what[len(kind) + 1 :], room - width(alias + kind) - 1)
    left = line(
        *head,
        (alias, "dim"),
        (kind, stuck or ("refusal" if row.refusal else "kind")),
        (f" {rest}".rstrip(), stuck),
    )
    right = elide_line(right, columns - line_width(left))
    cells = elide_line(line(*left, " " * (columns - line_width(left + right)), *right), columns)
    return line(*cells, " " * (columns - line_width(cells)))


FAULT_SYMBOLS = {"forged": "!", "edited": "~", "bad tag": "✗"}
FLAG_SYMBOLS = {"held": "‖", "copy": "‶", "replay": "‶", **FAULT_SYMBOLS}


def _draw_flags(row: QueueRow, why: str, brief: bool = False) -> list[Cell]:
    """Render a row's flags. If `brief`, "copy of m7" becomes "‶ m7"."""
    flags: list[Cell] = []
    for kind, text, subject in row.flags:
        if kind == "layer":
            flags.append((f" {subject}", "dim"))
            continue
        tag = "bad" if kind in FAULT_SYMBOLS else "warn"
        flags.append((f" {FLAG_SYMBOLS[kind]} {subject if brief and subject else text}", tag))
    if why:
        flags.append((f" ✖ {why}", "bad"))
    return flags
