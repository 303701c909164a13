"""The zoomed-out view of a long run: many steps per diagram row, and the whole run as a bar.

It needs no replay, because the history records each step's action and node.
"""

from __future__ import annotations

from bisect import bisect_left
from collections import Counter
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from playground.core import Corrupt, Forge
from playground.protocol import Pid
from playground.session.branch import ALL_NODES, Branch
from playground.session.session import Session
from playground.session.state import State
from playground.session.transitions import VERBS
from playground.text.property_names import quote_title
from playground.text.styled_text import Cell, Line, line, merge_cells
from playground.values import Record, naturally, replace
from playground.views.canvas import Canvas, Lanes
from playground.views.diagram import ORDER_SYMBOLS

ZOOM_LEVELS = (1, 10, 100, 1_000, 10_000)
"""The number of steps per row at each zoom level."""

MAX_CACHED_SPANS = 5_000
"""The maximum number of cached rows."""


class Landmark(NamedTuple):
    """A notable step in a long run. Where two coincide, the one with more weight is shown."""

    step: int
    sign: str
    tag: str
    what: str
    weight: int = 0
    pid: Pid | None = None


class Span(Record):
    """A summary of consecutive steps.

    ran     the number of steps that each node took
    marks   the landmarks, in order
    down    the nodes that were down throughout
    cut     whether any link was cut before the steps, and after them
    counts  the number of steps of each kind, "delivered" first
    """

    first: int
    last: int
    ran: tuple[int, ...]
    marks: tuple[Landmark, ...]
    down: frozenset[Pid]
    cut: tuple[bool, bool]
    counts: tuple[tuple[str, int], ...]


class Overview:
    """Summarizes the current branch of a session."""

    def __init__(self, session: Session) -> None:
        self._session = session
        self._spans: dict[tuple[Branch, int, int, int], Span] = {}
        self._noted: dict[Branch, tuple[int, list[Landmark]]] = {}
        self._tip: tuple[Branch, int, State] | None = None
        self._known: object = None
        self._taken_back = session.history.taken_back
        self._landmarks: list[Landmark] = []

    def __len__(self) -> int:
        return self._session.history.branch.tip

    def span(self, first: int, last: int) -> Span:
        """Summarize steps `first` to `last`, which must not exceed the end of the branch."""
        self._drop_stale_caches()
        key = self._session.history.branch, first, last, len(self._session.history.pids)
        if key not in self._spans:
            if len(self._spans) >= MAX_CACHED_SPANS:
                self._spans.clear()
            self._spans[key] = self._summarize(first, last)
        marks = self.landmarks()
        begin, end = (bisect_left(marks, step, key=lambda m: m.step) for step in (first, last + 1))
        return replace(self._spans[key], marks=tuple(marks[begin:end]))

    def _drop_stale_caches(self) -> None:
        """Clear the caches if a failed command has rolled the history back."""
        if self._taken_back != self._session.history.taken_back:
            self._taken_back = self._session.history.taken_back
            self._spans.clear()
            self._noted.clear()
            self._tip = self._known = None

    def _summarize(self, first: int, last: int) -> Span:
        history = self._session.history
        pids = self._session.history.pids
        ran = Counter(history.ran(first - 1, last))
        downs = []
        for since, down in history.branch.downs_until(last):
            downs.append(down)
            if since < first:
                break
        return Span(
            first,
            last,
            tuple(ran[i] + ran[ALL_NODES] for i in range(len(pids))),
            (),
            frozenset.intersection(*downs),
            (history.branch.cut(first - 1), history.branch.cut(last)),
            tuple(self._count_actions(first, last)),
        )

    def _count_actions(self, first: int, last: int) -> Iterator[tuple[str, int]]:
        history = self._session.history
        verbs = len(VERBS)
        codes = Counter(c % verbs if c >= 0 else c for c in history.codes(first - 1, last))
        counts: Counter[str] = Counter()
        for code, times in codes.items():
            action = VERBS[code] if code >= 0 else type(history.decode(code)).__name__
            counts[_ACTION_LABELS.get(action, "")] += times
        for sort in dict.fromkeys(_ACTION_LABELS.values()):
            if counts[sort]:
                yield sort, counts[sort]

    # ---- landmarks

    def landmarks(self) -> list[Landmark]:
        """Return the crashes, partitions, forgeries, violations, bookmarks and forks, in order."""
        self._drop_stale_caches()
        history = self._session.history
        known = history.branch, len(self), len(history.branches), list(history.bookmarks.items())
        if self._known != known:
            self._known, self._landmarks = known, self._find_landmarks()
        return self._landmarks

    def _find_landmarks(self) -> list[Landmark]:
        history = self._session.history
        chain = dict(history.branch.chain(len(self)))
        found = [
            m for b, last in chain.items() for m in self._branch_landmarks(b) if m.step <= last
        ]
        found += [
            Landmark(b.fork, "┴", "dim", f"{b.name} forks")
            for b in history.branches
            if b.parent in chain and b.fork <= chain[b.parent]
        ]
        found += [
            Landmark(step, "⚑", "good", f"bookmark {name}", 4)
            for name, (b, step) in history.bookmarks.items()
            if step <= chain.get(b, -1)
        ]
        found += [
            Landmark(broken.step, "✗", "bad", f"violates {quote_title(broken.caption)}", 5)
            for broken in self._last_state().list_alarms()
        ]
        return sorted(found, key=lambda m: (m.step, m.weight))

    def _last_state(self) -> State:
        """Return the last state of the branch, even if its step has been undone."""
        history = self._session.history
        branch = history.branch
        tip = len(self)
        if history.step == tip:
            return history.state
        if self._tip is None or self._tip[:2] != (branch, tip):
            self._tip = branch, tip, history.at(tip)
        return self._tip[2]

    def _branch_landmarks(self, branch: Branch) -> Iterator[Landmark]:
        """Yield the landmarks among a branch's own steps."""
        down = next(branch.parent.downs_until(branch.fork))[1] if branch.parent else frozenset()
        for step, now in branch.downs.items():
            for pid in naturally(now - down):
                yield Landmark(step, "✖", "bad", f"{pid} crashes", 3, pid)
            for pid in naturally(down - now):
                yield Landmark(step, "▲", "good", f"{pid} recovers", 2, pid)
            down = now
        for step, cut in branch.cuts.items():
            what = "links are cut" if cut else "all links are healed"
            yield Landmark(step, "═" if cut else "─", "warn", what, 1)
        yield from self._byzantine_landmarks(branch)

    def _byzantine_landmarks(self, branch: Branch) -> list[Landmark]:
        """Return the corruptions and forgeries on a branch, scanning only new steps."""
        known, marks = self._noted.get(branch, (0, []))
        if known < len(branch.codes):
            fresh = enumerate(branch.codes[known:], branch.fork + known + 1)
            for step, action in ((n, self._session.history.decode(c)) for n, c in fresh if c < 0):
                if isinstance(action, Corrupt):
                    pid = action.pid
                    marks.append(Landmark(step, "☠", "bad", f"{pid} corrupted", 3, pid))
                elif isinstance(action, Forge):
                    src = action.envelope.src
                    marks.append(Landmark(step, "!", "bad", f"forged from {src}", 2, src))
            self._noted[branch] = len(branch.codes), marks
        return marks


_ACTION_LABELS = {
    "deliver": "delivered",
    "drop": "lost",
    "duplicate": "duplicated",
    "EditInFlight": "edited",
    "Forge": "forged",
    "ReplayMessage": "replayed",
    "Ask": "asked",
    "Fire": "fired",
    "Crash": "crashed",
    "CrashInStep": "crashed",
    "Recover": "recovered",
    "Corrupt": "corrupted",
    "Cut": "cut",
    "Heal": "healed",
    "Tick": "ticked",
    "Elapse": "advanced",
    "SetClock": "set clocks",
}
"""The category of each action. Actions that are not listed are not counted."""


# ---- rendering

BAR_BLOCKS = " ▏▎▍▌▋▊▉█"


def overview_line(lanes: Lanes, span: Span, size: int, now: int, chosen: bool = False) -> Line:
    """Return the row for a span of at most `size` steps.

    The bar on each lane shows how many steps the node took. It is full at twice the node's even
    share.
    """
    here = span.first <= now <= span.last
    future = span.first > now
    was, cut = span.cut
    count = sum(m.sign == "═" for m in span.marks)
    gutter = ("╬" if count else "║") if was and cut else "╔" if cut else "╚" if was else " "
    gutter = "╬" if count and gutter == " " else gutter
    head = line(
        (f"{'▸' if here else ' '}{span.first:>{lanes.digits}}", "now" if here else "dim"),
        ORDER_SYMBOLS["self" if chosen else "none"],
        (gutter, "warn"),
    )
    canvas = Canvas(lanes, span.down)
    full = min(2 * size / max(len(lanes.pids), 1), size)
    for pid, ran in zip(lanes.pids, span.ran, strict=True):
        room = lanes.pitch - 2
        number = f" {ran}" if lanes.pitch >= 10 and ran else ""
        eighths = min(round(ran * 8 * (room - len(number)) / full), 8 * (room - len(number)))
        eighths = max(eighths, 1) if ran else 0
        bar = BAR_BLOCKS[8] * (eighths // 8) + BAR_BLOCKS[eighths % 8].strip()
        canvas.put(lanes.x(pid) + 1, bar, "arrow")
        canvas.put(lanes.x(pid) + 1 + len(bar), number, "")
    for mark in span.marks:
        if mark.pid in lanes.pids:
            canvas.put(lanes.x(mark.pid), mark.sign, mark.tag)
    alarms: list[Cell] = []
    for mark in sorted(span.marks, key=lambda m: -m.weight)[:MAX_LISTED_LANDMARKS]:
        alarms += [(f"{mark.sign} {mark.what}", mark.tag), (" · ", "dim")]
    note = " · ".join(f"{n} {sort}" for sort, n in span.counts)
    here_is: list[Cell] = [("  ◀ now", "now")] if here else []
    return line(
        *head, *canvas.cells(future), " ", *alarms, (note, "dim" if future else ""), *here_is
    )


MAX_LISTED_LANDMARKS = 4
"""The maximum number of landmarks named beside a row."""


def span_lines(span: Span, pids: Sequence[Pid]) -> list[Line]:
    """Describe a span: its landmarks, its actions, and the steps per node."""
    lines = [line((f"{m.sign} ", m.tag), f"event {m.step}: {m.what}") for m in span.marks]
    lines += [line((", ".join(f"{n} {sort}" for sort, n in span.counts), "strong"))]
    busy = sorted(zip(span.ran, pids, strict=True), key=lambda ran: -ran[0])
    lines += [
        line(("events per node ", "dim"), ", ".join(f"{pid}: {ran}" for ran, pid in busy if ran))
    ]
    return lines


def time_bar(overview: Overview, now: int, chosen: int, columns: int) -> Line:
    """Draw the whole branch as a bar, with the current and the selected step and the landmarks."""
    tip = len(overview)
    if not tip or columns < 8:
        return line(("─" * columns, "frame"))

    def x(step: int) -> int:
        return round(step * (columns - 1) / tip)

    cells: list[Cell] = [("━", "arrow")] * (x(now) + 1) + [("─", "frame")] * (columns - x(now) - 1)
    for mark in sorted(overview.landmarks(), key=lambda m: m.weight):
        cells[x(mark.step)] = mark.sign, mark.tag
    if chosen != now:
        cells[x(chosen)] = "◇", "focus"
    cells[x(now)] = "●", "now"
    return tuple(merge_cells(cells))


def step_at(column: int, tip: int, columns: int) -> int:
    """Return the step that a column of a `time_bar` represents."""
    return max(0, min(tip, round(column * tip / max(columns - 1, 1))))
