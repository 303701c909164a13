"""The space-time diagram: a lifeline per node, a row per step.

Zoomed out, a row sums up `size_of_row` steps. The cursor is on a row, so `_exact` remembers which
of that row's steps is selected. The rows after the step that the screen shows have been undone.
Only the visible rows are ever drawn.
"""

from collections.abc import Callable
from math import ceil
from typing import ClassVar, NamedTuple

from textual import events
from textual.binding import Binding, BindingType
from textual.message import Message

from playground.session.causality import Order
from playground.session.session import Session
from playground.text.elision import elide_line
from playground.text.styled_text import Cell, Line, clip_line, line, width
from playground.tui.widgets.lines import CursorLines
from playground.views.diagram import diagram_line, list_payloads
from playground.views.diagram_grid import DiagramGrid
from playground.views.message_labels import Labels
from playground.views.overview import (
    ZOOM_LEVELS,
    Landmark,
    RunOverview,
    StepSpan,
    overview_line,
    span_lines,
    step_at,
    time_bar,
)
from playground.views.preview import past_lines
from playground.views.step_log import DiagramStep, StepLog

MAX_CACHED_ROWS = 1_000

MIN_RULE_COLUMNS = 2
"""The length of the upper edge's line that must remain between the title and a hint."""

BAR_LEFT = 2
"""The column at which the bar begins, after the frame's corner."""


class _DrawnRow(NamedTuple):
    """A cached row, with the step and the settings that it was drawn from."""

    moment: DiagramStep
    settings: object
    cells: Line


class SpaceTime(CursorLines):
    """Shows every step of the current branch, including undone ones.

    While it has focus, the selected step's causes and effects are marked, and `enter` goes to it.
    Zoomed out, a row stands for many steps. The lower edge is a bar of the whole run.
    """

    HEADED: ClassVar[bool] = True
    BINDINGS: ClassVar[list[BindingType]] = [
        Binding("enter", "travel", "go to this event", show=False),
        Binding("left", "slide(-1)", "back in time", show=False),
        Binding("right", "slide(1)", "forward in time", show=False),
        Binding("ctrl+left,shift+left", "scroll_left", "lanes to the left", show=False),
        Binding("ctrl+right,shift+right", "scroll_right", "lanes to the right", show=False),
    ]

    class Travel(Message):
        """Asks the screen to go to a step."""

        def __init__(self, step: int) -> None:
            super().__init__()
            self.step = step

    class Zoomed(Message):
        """The zoom level has changed."""

    def __init__(self, session: Session, step_log: StepLog) -> None:
        super().__init__(id="diagram", title="space-time")
        self._session = session
        self.step_log = step_log
        self.overview = RunOverview(session)
        self.clocks = False  # whether each step shows its vector clock
        self.ids = False
        self.size_of_row = 1
        self.find_mark: Callable[[int], Cell | None] = lambda _: None
        """Returns a step's part in the explanation of a failure."""
        self._exact = 0  # the selected step within a zoomed-out row
        self._orders: dict[int, Order] = {}  # each visible step's causal order to the selected one
        self._labels: Labels | None = None
        self._until: int | None = None  # the last step to show, if not all
        self._pointing = False  # whether a step is marked without the focus
        self._sliding = False  # whether the mouse is dragging along the bar
        self._fitted = (0, 0, False, 0)  # the key for which `grid` has fitted `_grid`
        self._grid = DiagramGrid.fit(session.history.pids, 80)  # replaced on first use
        self._cache: dict[int, _DrawnRow] = {}

    @property
    def _present(self) -> int:
        return self._session.state.step if self._until is None else self._until

    @property
    def annotated(self) -> bool:
        """Whether the notes matter: they hold vector clocks, or sum up steps."""
        return self.clocks or self.size_of_row > 1

    @property
    def grid(self) -> DiagramGrid:
        columns = self.columns
        last = len(self.step_log)
        ids = self.ids or self.annotated
        pids = self._session.history.pids
        key = columns, len(str(last)), ids, len(pids)  # all that the grid depends on
        if self._fitted != key:
            self._fitted = key
            self._grid = DiagramGrid.fit(pids, columns, last, ids)
        return self._grid

    @property
    def step(self) -> int:
        """The selected step, or 0. In a zoomed-out row it defaults to the last."""
        if not self.count():
            return 0
        first = self.cursor * self.size_of_row + 1
        last = min(first + self.size_of_row - 1, len(self.step_log))
        return self._exact if first <= self._exact <= last else last

    def choose(self, step: int) -> None:
        """Move the cursor to this step, as if the user had moved it there."""
        self._exact = step
        self.cursor = max((step - 1) // self.size_of_row, 0)

    def follow(self, until: int | None = None) -> None:
        """Show the current step, or only the steps up to `until`. Call this after the session
        moves.
        """
        self._pointing = False
        self._until = until
        self._place_cursor(self._present)
        self.sync()
        self.reveal(self.cursor)

    def mark_step(self, step: int) -> None:
        """Mark a step with its causes and effects until the session moves."""
        self._pointing = True
        self._place_cursor(step)
        self.reveal(self.cursor)
        self.sync()

    def _place_cursor(self, step: int) -> None:
        """Highlight a step's row without posting a message."""
        self._exact = step
        self.place((step - 1) // self.size_of_row)

    @property
    def _selecting(self) -> bool:
        """Whether the selected step and its causal relations are marked."""
        return self.has_focus or self._pointing

    def zoom(self, by: int) -> bool:
        """Zoom out (1) or in (-1). Return False at the limit."""
        index = ZOOM_LEVELS.index(self.size_of_row) + by
        if not 0 <= index < len(ZOOM_LEVELS):
            return False
        if index and ZOOM_LEVELS[index - 1] >= len(self.step_log):
            # At the next finer level, one row already holds the whole run.
            return False
        step = self.step
        self.size_of_row = ZOOM_LEVELS[index]
        self._place_cursor(step)
        self.sync()
        self.jump(self.cursor - self.rows // 2)
        self.post_message(self.Zoomed())
        return True

    def describe(self, columns: int) -> tuple[str, list[Line]]:
        """Return a title and a description of the highlighted row."""
        if self.size_of_row == 1:
            record = self.step_log[self.step].record
            before = self.step_log.state(self.step - 1)
            return f"event {self.step}", past_lines(record, before, columns)
        span = self._span(self.cursor)
        return f"events {span.first} to {span.last}", span_lines(span, self.grid.pids)

    def _span(self, index: int) -> StepSpan:
        first = index * self.size_of_row + 1
        return self.overview.span(first, min(first + self.size_of_row - 1, len(self.step_log)))

    def head(self) -> Line:
        """Return the nodes' names. Zoomed out, the scale stands above the step numbers."""
        head = clip_line(self.grid.head(), self.columns + self.scroll_offset.x)
        if self.size_of_row == 1:
            return head
        scale = f"×{self.size_of_row}".rjust(self.grid.digits + 1).ljust(self.grid.left)
        return line((scale, "now"), *head[1:])

    def count(self) -> int:
        last = len(self.step_log) if self._until is None else self._until
        return ceil(last / self.size_of_row)

    def line(self, index: int) -> Line:
        """Draw a row. That of a single step is cached, along with all that it depends on."""
        now = self._present
        if self.size_of_row > 1:
            chosen = self.is_highlighted(index)
            row = overview_line(self.grid, self._span(index), self.size_of_row, now, chosen)
            return elide_line(row, self.measure())
        step = index + 1
        clock = self.step_log.clock(step) if self.clocks else None
        order = self._orders.get(step, "none")
        moment = self.step_log.row(step)
        room = self.columns + self.scroll_offset.x
        mark = self.find_mark(step)
        labels = self._find_labels()
        label = labels[moment.payload] if moment.payload else None
        side = step < now, step > now  # all that the row needs to know about the present
        settings = self.grid, self.measure(), side, order, clock, room, mark, label
        known = self._cache.get(step)
        if known is None or known.moment is not moment or known.settings != settings:
            row = diagram_line(self.grid, moment, now, order, clock, room, mark, labels)
            row = elide_line(row, self.measure())
            if len(self._cache) >= MAX_CACHED_ROWS:
                self._cache.clear()
            known = self._cache[step] = _DrawnRow(moment, settings, row)
        return known.cells

    def _find_labels(self) -> Labels:
        """Return the labels of the rows in view."""
        if self._labels is None:
            first = self.scroll_offset.y + 1
            steps = range(first, min(first + self.rows, self.count() + 1))
            self._labels = Labels(list_payloads(map(self.step_log.row, steps)))
        return self._labels

    def _mark_causality(self) -> None:
        """Compute the causal order of the visible steps relative to the selected one."""
        self._orders = {}
        self._labels = None  # these, too, depend on the rows in view
        if self._selecting and self.step and self.size_of_row == 1:
            first = self.scroll_offset.y + 1
            last = min(self.scroll_offset.y + self.rows, self.count())
            if first <= self.step <= last:
                self._orders = self.step_log.orders(self.step, range(first, last + 1))

    # The next four are hooks of the base classes, after which the marks may have to change.
    def sync(self) -> None:
        self._mark_causality()
        super().sync()

    def handle_highlight(self) -> None:
        self._mark_causality()
        super().handle_highlight()

    def handle_scroll(self) -> None:
        self._mark_causality()
        # The base class has cached the lines, whose marks and labels depend on the rows in view.
        self._known.clear()
        super().handle_scroll()

    def watch_has_focus(self, has_focus: bool) -> None:
        super().watch_has_focus(has_focus)
        self.sync()

    def follow_arrow(self, by: int) -> bool:
        """Follow the selected step's arrow to its sender or receiver. Return False if there is
        none.
        """
        other = self.step_log.other_end(self.step, by) if self.step else None
        if other is not None:
            self.choose(other)
        return other is not None

    def go_to_landmark(self, by: int) -> Landmark | None:
        """Select and return the next or previous landmark, if there is one."""
        marks = self.overview.landmarks()
        if by > 0:
            found = next((mark for mark in marks if mark.step > self.step), None)
        else:
            found = next((mark for mark in reversed(marks) if 0 < mark.step < self.step), None)
        if found is not None:
            self.choose(found.step)
        return found

    @property
    def still(self) -> int:
        """The width of the step numbers, which do not scroll horizontally."""
        return self.grid.left

    @property
    def below(self) -> int:
        """Spare rows at the end, so that a growing run scrolls occasionally instead of at each
        step.
        """
        return self.rows // 4

    def measure(self) -> int:
        """Return the width that can be scrolled through, which grows by whole pitches.

        It holds the lifelines, and a third of the visible width for the notes. With 90 visible
        columns and five lifelines 16 apart, 80 + 30 - 90 are missing, which two more pitches cover:
        122.
        """
        grid = self.grid
        notes = self.columns // 3
        missing = grid.columns + notes - self.columns
        return self.columns + max(ceil(missing / grid.pitch), 0) * grid.pitch

    def is_highlighted(self, index: int) -> bool:
        """Show the cursor only while a step is selected; the current step has its own marker."""
        return self._selecting and super().is_highlighted(index)

    def action_scroll_left(self) -> None:
        self.shift(-1)

    def action_scroll_right(self) -> None:
        self.shift(1)

    def shift(self, by: int) -> None:
        """Scroll horizontally by whole pitches."""
        x = self.scroll_offset.x + by * self.grid.pitch
        self.scroll_to(x=max(x, 0), animate=False, immediate=True)

    def action_travel(self) -> None:
        self.post_message(self.Travel(self.step))

    def action_slide(self, by: int) -> None:
        """Go back or forward by as many steps as one row holds."""
        now = self._session.state.step
        size = self.size_of_row
        self.post_message(self.Travel(max(0, min(now + by * size, len(self.step_log)))))

    # ---- the lower edge is a bar of the whole run

    @property
    def _bar(self) -> int:
        """The width of the bar, beside the position remark."""
        return max(self.columns - (width(self._remark) + 2 if self._remark else 0), 0)

    def edge(self, upper: bool) -> Line:
        if upper:
            return self._add_hint(super().edge(upper))
        tag = "focus" if self.has_focus else "frame"
        chosen = self.step if self._selecting else self._present
        bar = time_bar(self.overview, self._present, chosen, self._bar)
        return line(
            ("╰─", tag), *bar, (f" {self._remark} " if self._remark else "", "dim"), ("─╯", tag)
        )

    def _add_hint(self, edge: Line) -> Line:
        """Add a hint to the upper edge if some lifelines are not visible."""
        *head, (rule, tag) = edge
        hint = " ^→ more lanes "
        corner = "─╮"
        if self.grid.left + self.grid.end <= self.columns + self.scroll_offset.x:
            return edge
        kept = len(rule) - len(hint) - len(corner)
        if kept < MIN_RULE_COLUMNS:
            return edge
        return line(*head, (rule[:kept], tag), (hint, "dim"), (corner, tag))

    def on_click(self, event: events.Click) -> None:
        if event.y < self.outer_size.height - 1:
            super().on_click(event)
        else:
            event.stop()

    def on_mouse_down(self, event: events.MouseDown) -> None:
        on_bar = event.y == self.outer_size.height - 1 and 0 <= event.x - BAR_LEFT < self._bar
        if on_bar and len(self.step_log):
            self._sliding = True
            self.capture_mouse()
            self.choose(self._step_at(event))

    def on_mouse_move(self, event: events.MouseMove) -> None:
        if self._sliding:
            self.choose(self._step_at(event))

    def on_mouse_up(self, event: events.MouseUp) -> None:
        if self._sliding:
            self._sliding = False
            self.release_mouse()
            self.post_message(self.Travel(self._step_at(event)))

    def _step_at(self, event: events.MouseEvent) -> int:
        column = max(0, min(event.x - BAR_LEFT, self._bar - 1))
        return step_at(column, len(self.step_log), self._bar)

    def on_mouse_scroll_down(self, event: events.MouseScrollDown) -> None:
        if event.ctrl:
            event.prevent_default()
            self.zoom(1)

    def on_mouse_scroll_up(self, event: events.MouseScrollUp) -> None:
        if event.ctrl:
            event.prevent_default()
            self.zoom(-1)
