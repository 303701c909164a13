"""The queue of messages in flight, with the reason why any of them cannot be delivered."""

from __future__ import annotations

from typing import ClassVar

from playground.session.state import InFlightMessage, State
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
from playground.tui.widgets.message_filter import MessageFilter
from playground.views.view import QueueRow, event_text, queue_row, shorten_reason, spell_envelope

HEADINGS = ("id", "src > dst", "message", "age")

AGE_COLUMNS = 5
"""The width of the age column."""

MAX_SORTED_MESSAGES = 500
"""The queue length up to which sorting is as fast as an incremental update."""


class Queue(CursorLines):
    """Lists messages oldest first, with those blocked by a crash or a partition at the end.

    Message actions apply to the highlighted one.
    """

    HEADED: ClassVar[bool] = True

    def __init__(self, state: State) -> None:
        super().__init__(id="queue", title="in flight")
        self.state = state
        self._all: list[int] = sorted(state.flights)
        self.keys = _move_blocked_last(self._all, state)
        self._filter = MessageFilter(state.world.rules.pids)
        self.folded = False
        self._marked: set[int] = set()
        self._alike: dict[str, int] = {}
        self._ids = len(f"m{state.numbers}'")
        pids = max(width(pid) for pid in state.world.rules.pids)
        self._link = max(2 * pids + 3, len(HEADINGS[1]))

    def show_state(self, state: State) -> None:
        """Show a new state, keeping the highlight on its message or, if that is gone, at its
        position.

        If all messages were blocked, the highlight moves to the first deliverable one.
        """
        here = self.key
        if here is not None and not self.cursor and _is_blocked(self.state, here):
            here = None
        self._all = _update_keys(self._all, self.state, state)
        self.state = state
        self._marked = {key for key in self._marked if key in state.flights}
        self.keys = self._visible_keys()
        self._ids = len(f"m{state.numbers}'")
        self._stay_at(here)

    def _stay_at(self, here: int | None) -> None:
        """Highlight the message with the key `here` or, if the filter hides it, the next one."""
        if here is not None and here in self.state.flights:
            later = (index for index, key in enumerate(self.keys) if key > here)
            shown = here in self.keys
            self.place(self.keys.index(here) if shown else next(later, len(self.keys) - 1))
        self.sync()
        self.reveal(self.cursor)

    # ---- filtering and marking

    def set_filter(self, words: str | None = None, fold: bool | None = None) -> None:
        """Show only messages matching all `words`; with `fold`, only the oldest of each kind."""
        here = self.key
        if words is not None:
            self._filter.set_words(words)
        self.folded = self.folded if fold is None else fold
        self.keys = self._visible_keys()
        self._stay_at(here)

    def _visible_keys(self) -> list[int]:
        keys = _move_blocked_last(self._matching_keys(), self.state)
        if self.folded:
            oldest: list[int] = []
            alike: dict[str, int] = {}
            for key in keys:
                kind = self._kind(key)
                if kind not in alike:
                    oldest.append(key)
                alike[kind] = alike.get(kind, 0) + 1
            keys, self._alike = oldest, alike
        return keys

    def _matching_keys(self) -> list[int]:
        """Return the keys that match the filter, including folded ones."""
        return self._filter.filter_keys(self._all, self.state) if self._filter.words else self._all

    def _kind(self, key: int) -> str:
        return type(self.state.flights[key].envelope.message).__name__

    def mark(self) -> None:
        """Toggle the mark of the highlighted message and of those folded into its row."""
        if (here := self.key) is not None:
            kind = self._kind(here)
            row = (
                {k for k in self._matching_keys() if self._kind(k) == kind}
                if self.folded
                else {here}
            )
            self._marked = self._marked - row if here in self._marked else self._marked | row
            self.sync()

    def mark_all(self) -> None:
        """Mark all matching messages, or unmark them if all are already marked."""
        shown = set(self._matching_keys())
        self._marked = self._marked - shown if shown <= self._marked else self._marked | shown
        self.sync()

    def unmark(self) -> None:
        self._marked = set()
        self.sync()

    def marked(self) -> list[InFlightMessage]:
        """Return the marked messages, oldest first."""
        return [self.state.flights[key] for key in sorted(self._marked)]

    def remark(self) -> str:
        """Return the text below the queue: the filter, the position and the number of marks."""
        place = f"{self.cursor + 1} of {len(self.keys)}" if self.keys else "none"
        left = f" shown of {len(self._all)}" if len(self.keys) < len(self._all) else ""
        words = f"/{' '.join(self._filter.words)} · " if self._filter.words else ""
        marks = f" · {len(self._marked)} marked" if self._marked else ""
        return f"{words}{place}{left}{marks}"

    @property
    def key(self) -> int | None:
        return self.keys[self.cursor] if self.cursor < len(self.keys) else None

    @property
    def flight(self) -> InFlightMessage | None:
        """The highlighted message."""
        return self.state.flights.get(self.key) if self.key is not None else None

    def truncated_text(self) -> str:
        """Return the highlighted message in full if its row truncates it, or else ""."""
        flight = self.flight
        if flight is None or event_text(flight.envelope.message) in plain_text(
            self.line(self.cursor)
        ):
            return ""
        return make_visible(spell_envelope(flight.envelope))

    def choose(self, key: int) -> None:
        if key in self.keys:
            self.cursor = self.keys.index(key)

    def count(self) -> int:
        return len(self.keys)

    def line(self, index: int) -> Line:
        flight = self.state.flights[self.keys[index]]
        alike = self._alike[self._kind(flight.key)] if self.folded else 1
        mark = "▸" if self.is_highlighted(index) else " "
        mark += "*" if flight.key in self._marked else " "
        row = queue_row(self.state, flight)
        drawn = queue_line(row, self._widths(), self.columns - AGE_COLUMNS, mark, alike)
        return (*drawn, (f"{self.state.step - flight.step:>{AGE_COLUMNS}}", "dim"))

    def head(self) -> Line:
        """Return the column headings."""
        ids, link = self._widths()
        left = f"  {pad(HEADINGS[0], ids)} {pad(HEADINGS[1], link)} {HEADINGS[2]}"
        return justify(line((left, "dim")), line((HEADINGS[3], "dim")), self.columns)

    def _widths(self) -> tuple[int, int]:
        """Return the widths of the id and link columns."""
        return self._ids, self._link


def _is_blocked(state: State, key: int) -> bool:
    envelope, world = state.flights[key].envelope, state.world
    return envelope.dst in world.down or (envelope.src, envelope.dst) in world.cuts


def _move_blocked_last(keys: list[int], state: State) -> list[int]:
    """Move blocked messages to the end, except in a very long queue, where that would be slow."""
    if len(keys) > MAX_SORTED_MESSAGES or not (state.world.down or state.world.cuts):
        return keys
    return sorted(keys, key=lambda key: _is_blocked(state, key))


def _update_keys(keys: list[int], before: State, now: State) -> list[int]:
    """Update the sorted keys of the messages in flight incrementally, from an adjacent state."""
    flights = now.flights
    if len(flights) < MAX_SORTED_MESSAGES or not 0 <= now.keys - before.keys <= len(flights) // 4:
        return sorted(flights)
    new = [key for key in range(before.keys, now.keys) if key in flights]
    if keys and keys[0] not in flights and len(keys) - 1 + len(new) == len(flights):
        return keys[1:] + new  # the oldest has arrived, and nothing else has gone
    kept = [key for key in keys if key in flights] + new
    return kept if len(kept) == len(flights) else sorted(flights)


def queue_line(
    row: QueueRow, widths: tuple[int, int], columns: int, mark: str = "  ", alike: int = 1
) -> Line:
    """Return a row without its age: "▸ m9  p1 > a1  2a Accept (1,p1) A   ‶ copy of m7"."""
    ids, link = widths
    stuck = "dim" if row.why or "held" in row.flags else ""
    route = (pad(f"{row.src} > {row.dst}", link), stuck or "name")
    head = line((mark, "now"), (pad(row.id, ids), stuck), " ", route, " ")
    alias = f"{row.label} " if row.label else ""
    count = (f" ×{alike}" if alike > 1 else "", "now")
    right = line(*_draw_flags(row, row.why), count)
    if line_width(head + right) + width(alias + row.what) > columns:
        right = line(*_draw_flags(row, shorten_reason(row.why), brief=True), count)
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


FLAG_SYMBOLS = {"held": "‖", "copy": "‶", "replay": "‶", "forged": "!", "edited": "~", "bad": "✗"}
"""The symbol for each flag, by its first word."""


def _draw_flags(row: QueueRow, why: str, brief: bool = False) -> list[Cell]:
    """Render a row's flags. If `brief`, "copy of m7" becomes "‶ m7"."""
    flags: list[Cell] = []
    for flag in row.flags:
        what, *rest = flag.split()
        if what == "for":
            flags.append((f" {' '.join(rest)}", "dim"))
            continue
        text = rest[-1] if brief and len(rest) > 1 else flag
        tag = "bad" if what in ("forged", "edited", "bad") else "warn"
        flags.append((f" {FLAG_SYMBOLS[what]} {text}", tag))
    if why:
        flags.append((f" ✖ {why}", "bad"))
    return flags
