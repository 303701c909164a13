"""The zoomed-out view of a long run: many steps per diagram row, and the whole run as a bar.

It needs no replay, because the history records each step's action and node. A `StepSpan` summarises
one row's steps. A *landmark* is a step worth finding again, such as a crash or a bookmark.
"""

from bisect import bisect_left
from collections import Counter
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from playground.core import Corrupt, Envelope, Forge
from playground.notation.property_names import quote_title
from playground.protocol import Pid
from playground.session.branch import ALL_NODES, Branch
from playground.session.session import Session
from playground.session.state import State
from playground.session.transitions import VERBS
from playground.session.verbs import StepVerb, find_verb, inflect
from playground.text.styled_text import Cell, Line, dim, line, merge_cells
from playground.values import Record, naturally, replace
from playground.views.diagram import NOW_MARKER, ORDER_SYMBOLS
from playground.views.diagram_grid import DiagramGrid
from playground.views.stage.line_buffer import LineBuffer

ZOOM_LEVELS = (1, 10, 100, 1_000, 10_000)
"""The number of steps per row at each zoom level."""

MAX_CACHED_SPANS = 5_000
"""The maximum number of cached rows."""


MAX_LISTED_LANDMARKS = 4
"""The maximum number of landmarks named beside a row."""

MIN_BAR_COLUMNS = 8
"""The width below which the time bar is a plain line."""

NUMBERED_PITCH = 10
"""The distance between lifelines from which a bar has room for its number."""

UNCOUNTED_VERBS = (StepVerb.HOLD, StepVerb.RELEASE)
"""The steps that change nothing for the protocol."""


class LandmarkKind(NamedTuple):
    """How a landmark is drawn. Where two coincide, the one with more weight is shown."""

    sign: str
    tag: str
    weight: int


FORK = LandmarkKind("┴", "dim", weight=0)
CUT = LandmarkKind("═", "warn", weight=1)
HEAL = LandmarkKind("─", "warn", weight=1)
RECOVERY = LandmarkKind("▲", "good", weight=2)
FORGERY = LandmarkKind("!", "bad", weight=2)
CRASH = LandmarkKind("✖", "bad", weight=3)
CORRUPTION = LandmarkKind("☠", "bad", weight=3)
BOOKMARK = LandmarkKind("⚑", "good", weight=4)
VIOLATION = LandmarkKind("✗", "bad", weight=5)


class Landmark(NamedTuple):
    """A notable step in a long run. `pid` is the node on whose lifeline it is drawn, if any."""

    step: int
    kind: LandmarkKind
    what: str
    pid: Pid | None = None


class StepSpan(Record):
    """A summary of consecutive steps.

    ran     the number of steps that each node took, in the order of the nodes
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


class RunOverview:
    """Summarizes the current branch of a session."""

    def __init__(self, session: Session) -> None:
        self._session = session
        self._spans: dict[tuple[Branch, int, int, int], StepSpan] = {}
        """By branch, first step, last step and number of nodes."""
        self._scanned: dict[Branch, tuple[int, list[Landmark]]] = {}
        """For each branch, how many of its steps were scanned for Byzantine faults, and those."""
        self._tip: tuple[Branch, int, State] | None = None
        """The cache of `_last_state`: a branch, its last step, and the state after that."""
        self._landmarks_for: object = None
        """What `_landmarks` were computed from."""
        self._taken_back = session.history.taken_back
        self._landmarks: list[Landmark] = []

    def __len__(self) -> int:
        return self._session.history.branch.tip

    def span(self, first: int, last: int) -> StepSpan:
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
            self._scanned.clear()
            self._tip = None
            self._landmarks_for = None

    def _summarize(self, first: int, last: int) -> StepSpan:
        history = self._session.history
        pids = self._session.history.pids
        # The steps by the index of their node. Those in which several nodes ran count for all.
        ran = Counter(history.ran(first - 1, last))
        # Each set of crashed nodes that held during the steps, back to the one before them.
        downs = []
        for since, down in history.branch.downs_until(last):  # newest first
            downs.append(down)
            if since < first:
                break
        return StepSpan(
            first,
            last,
            ran=tuple(ran[i] + ran[ALL_NODES] for i in range(len(pids))),
            marks=(),  # `span` adds them, since bookmarks and forks come later
            down=frozenset.intersection(*downs),
            cut=(history.branch.cut(first - 1), history.branch.cut(last)),
            counts=self._count_actions(first, last),
        )

    def _count_actions(self, first: int, last: int) -> tuple[tuple[str, int], ...]:
        history = self._session.history
        # An action on a message has the code key * len(VERBS) + the index of its verb, and any
        # other has a negative one. Dropping the keys leaves few distinct codes to decode.
        verbs = len(VERBS)
        codes = Counter(c % verbs if c >= 0 else c for c in history.codes(first - 1, last))
        counts = {inflect(verb).label: 0 for verb in StepVerb}
        for code, times in codes.items():
            verb = find_verb(history.decode(code))
            if verb not in UNCOUNTED_VERBS:
                counts[inflect(verb).label] += times
        return tuple((label, count) for label, count in counts.items() if count)

    # ---- landmarks

    def landmarks(self) -> list[Landmark]:
        """Return the crashes, partitions, forgeries, violations, bookmarks and forks, in order."""
        self._drop_stale_caches()
        history = self._session.history
        inputs = history.branch, len(self), len(history.branches), list(history.bookmarks.items())
        if self._landmarks_for != inputs:
            self._landmarks = self._find_landmarks()
            self._landmarks_for = inputs
        return self._landmarks

    def _find_landmarks(self) -> list[Landmark]:
        history = self._session.history
        # The current branch and its ancestors, each with the last of its steps that the run has.
        chain = dict(history.branch.chain(len(self)))
        found = []
        for branch, last in chain.items():
            found += [mark for mark in self._branch_landmarks(branch) if mark.step <= last]
        for branch in history.branches:
            if branch.parent in chain and branch.fork <= chain[branch.parent]:
                found.append(Landmark(branch.fork, FORK, f"{branch.name} forks"))
        for name, (branch, step) in history.bookmarks.items():
            if step <= chain.get(branch, -1):
                found.append(Landmark(step, BOOKMARK, f"bookmark {name}"))
        for broken in self._last_state().list_alarms():
            what = f"violates {quote_title(broken.caption)}"
            found.append(Landmark(broken.step, VIOLATION, what))
        return sorted(found, key=lambda mark: (mark.step, mark.kind.weight))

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
        was_down: frozenset[Pid] = frozenset()
        if branch.parent:
            _, was_down = next(branch.parent.downs_until(branch.fork))
        for step, down in branch.downs.items():
            for pid in naturally(down - was_down):
                yield Landmark(step, CRASH, f"{pid} crashes", pid)
            for pid in naturally(was_down - down):
                yield Landmark(step, RECOVERY, f"{pid} recovers", pid)
            was_down = down
        for step, is_cut in branch.cuts.items():
            if is_cut:
                yield Landmark(step, CUT, "links are cut")
            else:
                yield Landmark(step, HEAL, "all links are healed")
        yield from self._byzantine_landmarks(branch)

    def _byzantine_landmarks(self, branch: Branch) -> list[Landmark]:
        """Return the corruptions and forgeries on a branch, scanning only new steps."""
        scanned, marks = self._scanned.get(branch, (0, []))
        for step, code in enumerate(branch.codes[scanned:], branch.fork + scanned + 1):
            if code >= 0:  # an action on a message in flight
                continue
            match self._session.history.decode(code):
                case Corrupt(pid):
                    marks.append(Landmark(step, CORRUPTION, f"{pid} corrupted", pid))
                case Forge(Envelope(src=src)):
                    marks.append(Landmark(step, FORGERY, f"forged from {src}", src))
        self._scanned[branch] = len(branch.codes), marks
        return marks


# ---- rendering

BAR_BLOCKS = " ▏▎▍▌▋▊▉█"
"""A column that is filled by 0 to 8 eighths."""


def overview_line(
    grid: DiagramGrid, span: StepSpan, size: int, now: int, chosen: bool = False
) -> Line:
    """Return the row for a span of at most `size` steps."""
    is_now = span.first <= now <= span.last
    is_future = span.first > now
    number = f"{span.first:>{grid.digits}}"
    drawn = _draw_lifelines(grid, span, size)
    named: list[Cell] = []
    for mark in sorted(span.marks, key=lambda mark: -mark.kind.weight)[:MAX_LISTED_LANDMARKS]:
        named += [(f"{mark.kind.sign} {mark.what}", mark.kind.tag), (" · ", "dim")]
    counts = " · ".join(f"{count} {label}" for label, count in span.counts)
    return line(
        (f"▸{number}", "now") if is_now else (f" {number}", "dim"),
        ORDER_SYMBOLS["self" if chosen else "none"],
        (_draw_gutter(span), "warn"),
        *(dim(drawn) if is_future else drawn),
        " ",
        *named,
        (counts, "dim" if is_future else ""),
        NOW_MARKER if is_now else "",
    )


def _draw_gutter(span: StepSpan) -> str:
    """Return a row's piece of the vertical line in the margin that shows a partition's duration."""
    was_cut, is_cut = span.cut
    if was_cut != is_cut:
        return "╔" if is_cut else "╚"
    if any(mark.kind is CUT for mark in span.marks):  # it has changed, and changed back
        return "╬"
    return "║" if is_cut else " "


def _draw_lifelines(grid: DiagramGrid, span: StepSpan, size: int) -> Line:
    """Draw each lifeline with its landmarks, and a bar for the steps that its node took.

    A bar is full at twice a node's even share, so that a busy leader stands out: in a row of 100
    steps with 5 nodes, at 40 steps. It ends before its number and the next lifeline.
    """
    buffer = LineBuffer(grid.x(grid.pids[-1]) + grid.pitch - 1)
    even_share = size / max(len(grid.pids), 1)
    full = min(2 * even_share, size)
    for pid, steps in zip(grid.pids, span.ran, strict=True):
        buffer.write(grid.x(pid), line(("┊" if pid in span.down else "│", "dim")))
        if not steps:
            continue
        number = "" if grid.pitch < NUMBERED_PITCH else f" {steps}"
        room = 8 * (grid.pitch - 2 - len(number))  # in eighths of a column
        length = round(steps * room / full)
        eighths = max(min(length, room), 1)  # even one step shows
        bar = BAR_BLOCKS[8] * (eighths // 8) + BAR_BLOCKS[eighths % 8].strip()
        buffer.write(grid.x(pid) + 1, line((bar, "arrow"), number))
    for mark in span.marks:
        if mark.pid in grid.pids:
            buffer.write(grid.x(mark.pid), line((mark.kind.sign, mark.kind.tag)))
    return buffer.finish()


def span_lines(span: StepSpan, pids: Sequence[Pid]) -> list[Line]:
    """Describe a span: its landmarks, its actions, and the steps per node."""
    marks = [line((f"{m.kind.sign} ", m.kind.tag), f"event {m.step}: {m.what}") for m in span.marks]
    counts = ", ".join(f"{count} {label}" for label, count in span.counts)
    busiest = Counter(dict(zip(pids, span.ran, strict=True))).most_common()
    per_node = ", ".join(f"{pid}: {steps}" for pid, steps in busiest if steps)
    return [*marks, line((counts, "strong")), line(("events per node ", "dim"), per_node)]


def time_bar(overview: RunOverview, now: int, chosen: int, columns: int) -> Line:
    """Draw the whole branch as a bar, with the current and the selected step and the landmarks."""
    tip = len(overview)
    if not tip or columns < MIN_BAR_COLUMNS:
        return line(("─" * columns, "frame"))

    def x(step: int) -> int:
        return round(step * (columns - 1) / tip)

    cells: list[Cell] = [("━", "arrow")] * (x(now) + 1) + [("─", "frame")] * (columns - x(now) - 1)
    for mark in sorted(overview.landmarks(), key=lambda mark: mark.kind.weight):
        cells[x(mark.step)] = mark.kind.sign, mark.kind.tag
    if chosen != now:
        cells[x(chosen)] = "◇", "focus"
    cells[x(now)] = "●", "now"
    return tuple(merge_cells(cells))


def step_at(column: int, tip: int, columns: int) -> int:
    """Return the step that a column of a `time_bar` represents."""
    return max(0, min(tip, round(column * tip / max(columns - 1, 1))))
