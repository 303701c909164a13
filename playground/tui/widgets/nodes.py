"""A pane for each node, with its state, its latest changes and its decision."""

from __future__ import annotations

import re
from collections.abc import Sequence
from itertools import groupby, pairwise
from math import lcm
from typing import ClassVar

from textual import events
from textual.app import ComposeResult
from textual.binding import Binding, BindingType
from textual.message import Message
from textual.reactive import reactive

from playground.protocol import Pid
from playground.tui.widgets.backdrop import Backdrop
from playground.tui.widgets.lines import Lines
from playground.tui.widgets.node_lines import pane_height, pane_lines
from playground.views.view import NodeView

PANE_COLUMNS, LINE_COLUMNS = 24, 58
"""Columns that a node needs as a framed pane, and as a single line."""

MIN_ROWS, USEFUL_ROWS, MAX_ROWS = 3, 5, 8
"""Heights of a framed pane.  Below USEFUL_ROWS, one line per node shows more."""

_PLAIN_NAME = re.compile(r"[\w-]+", re.ASCII)
"""The node names that are valid in a widget id."""


class NodePane(Lines, can_focus=False):
    """One node, with a frame of its own."""

    def __init__(self, view: NodeView) -> None:
        super().__init__(id=f"node-{view.pid}" if _PLAIN_NAME.fullmatch(view.pid) else None)
        self.view = view
        self.selected = False
        self.since: int | None = None
        self.alone = False
        self.preferred_rows = min(pane_height(view), MAX_ROWS)
        """The pane's preferred height, fixed at the start so that nothing below it moves."""

    def show_node(self, view: NodeView, since: int | None, selected: bool) -> None:
        if (view, since, selected) != (self.view, self.since, self.selected):
            self.view, self.since, self.selected = view, since, selected
            self.redraw()

    def redraw(self) -> None:
        columns, rows = self.outer_size
        lines = pane_lines(self.view, columns, rows, self.since, self.selected, self.alone)
        self.show(lines)

    def fit_to_size(self) -> None:
        self.redraw()


class Nodes(Backdrop, can_focus=True):
    """All panes in a grid; one of them is selected."""

    BINDINGS: ClassVar[list[BindingType]] = [
        Binding("left", "select(-1)", "previous node", show=False),
        Binding("right", "select(1)", "next node", show=False),
        Binding("up", "row(-1)", "node above", show=False),
        Binding("down", "row(1)", "node below", show=False),
        Binding("enter", "inspect", "show the node's details", show=False),
    ]
    selected: reactive[int] = reactive(0, repaint=False)

    class Inspect(Message):
        """Requests the page with a node's details."""

        def __init__(self, pid: Pid) -> None:
            super().__init__()
            self.pid = pid

    class Offer(Message):
        """Requests the context menu of the selected node."""

    def __init__(self, views: Sequence[NodeView]) -> None:
        super().__init__(id="nodes")
        self.panes = [NodePane(view) for view in views]
        self._clients = _client_panes(self.panes)
        self._rows: list[list[NodePane]] = []
        self.alone = False
        """Whether only the selected node is shown."""

    def compose(self) -> ComposeResult:
        yield from self.panes

    @property
    def pid(self) -> Pid:
        """The selected node."""
        return self.panes[self.selected].view.pid

    def show(self, views: Sequence[NodeView], since: dict[Pid, int | None]) -> None:
        for index, (pane, view) in enumerate(zip(self.panes, views, strict=True)):
            chosen = self.has_focus and index == self.selected
            pane.show_node(view, since.get(view.pid), chosen)
        moved = [pane for pane in self.panes if pane.view.moved]
        if self.max_scroll_y and moved:  # not all panes are visible
            moved[0].scroll_visible(animate=False)

    def fit(self, columns: int, most: int, stretch: bool = False) -> int:
        """Arrange the panes and return their height, which exceeds `most` only if they must
        scroll.  With `stretch`, framed panes share any rows that are left."""
        self._show_selected()
        if self.alone:
            self._place([[pane] for pane in self.panes])
            self.styles.grid_rows = str(most)
            return most
        rows, heights = self._arrangement(columns, most)
        if stretch and min(heights) > 1:
            for spare in range(most - sum(heights)):
                heights[-1 - spare % len(heights)] += 1
        self._place(rows)
        self.styles.grid_rows = " ".join(map(str, heights))
        return sum(heights)

    def height_in(self, columns: int, most: int) -> int:
        """Return the rows to give the panes, at most `most`."""
        return min(sum(self._arrangement(columns, most)[1]), most)

    def full_height(self, columns: int) -> int:
        """Return the rows in which no pane is shortened."""
        return sum(self._framed_arrangement(columns)[1])

    def _place(self, rows: list[list[NodePane]]) -> None:
        """Place the panes in the grid. If clients have their own row, every row fills the width."""
        if rows == self._rows:
            return
        self._rows = rows
        apart = any(self._clients.issuperset(row) for row in rows)
        across = lcm(*map(len, rows)) if apart else len(rows[0])
        self.styles.grid_size_columns = across
        for row in rows:
            for pane in row:
                pane.styles.column_span = across // len(row) if apart else 1

    def _show_selected(self) -> None:
        """Show all panes, or only the selected one if it is maximised."""
        for index, pane in enumerate(self.panes):
            pane.alone = self.alone
            pane.display = not self.alone or index == self.selected

    def _arrangement(self, columns: int, most: int) -> tuple[list[list[NodePane]], list[int]]:
        """Return rows of panes and their heights: framed panes if they fit, else single lines."""
        rows, heights = self._framed_arrangement(columns)
        while sum(heights) > most and max(heights) > USEFUL_ROWS:
            heights[heights.index(max(heights))] -= 1
        if sum(heights) <= most:
            return rows, heights
        if len(rows) == 1 and MIN_ROWS <= most < len(self.panes):
            return rows, [most]
        rows = _distribute(self.panes, 1 if len(self.panes) <= most else columns // LINE_COLUMNS)
        return rows, [1] * len(rows)

    def _framed_arrangement(self, columns: int) -> tuple[list[list[NodePane]], list[int]]:
        """Return rows of framed panes and their heights. Clients get their own rows if that adds
        none.
        """
        across = columns // PANE_COLUMNS
        kinds = [[*alike] for _, alike in groupby(self.panes, key=self._clients.__contains__)]
        apart = [row for kind in kinds for row in _distribute(kind, across)]
        rows = min(apart, _distribute(self.panes, across), key=len)
        return rows, [max(pane.preferred_rows for pane in row) for row in rows]

    def watch_selected(self) -> None:
        self._show_selected()
        self._mark_selected()
        self.panes[self.selected].scroll_visible(animate=False)

    def watch_has_focus(self, has_focus: bool) -> None:
        super().watch_has_focus(has_focus)
        self._mark_selected()

    def _mark_selected(self) -> None:
        for index, pane in enumerate(self.panes):
            chosen = self.has_focus and index == self.selected
            pane.show_node(pane.view, pane.since, chosen)

    def action_select(self, by: int) -> None:
        self.selected = (self.selected + by) % len(self.panes)

    def action_row(self, by: int) -> None:
        """Select the node above or below or, if there is none, the previous or next one."""
        pane = self.panes[self.selected]
        for here, there in pairwise(self._rows[::by]):
            if pane in here:
                self.selected = self.panes.index(there[min(here.index(pane), len(there) - 1)])
                return
        self.action_select(by)

    def action_inspect(self) -> None:
        self.post_message(self.Inspect(self.pid))

    def on_click(self, event: events.Click) -> None:
        """Select the clicked pane, even if the click is below its last line."""
        clicked = [i for i, pane in enumerate(self.panes) if pane is event.widget]
        if not clicked:
            return
        again = self.has_focus and clicked == [self.selected]
        [self.selected] = clicked
        self.focus()
        if event.button == 3:
            self.post_message(self.Offer())
        elif again and event.chain > 1:
            self.action_inspect()


def _client_panes(panes: Sequence[NodePane]) -> set[NodePane]:
    """Return the panes of the clients, which may be placed in a row of their own.

    Clients with at least twice as many fields as any server, as in a register, are excluded.
    """
    clients = {pane for pane in panes if pane.view.role.partition(",")[0] == "client"}
    most = max((len(pane.view.rows) for pane in panes if pane not in clients), default=0)
    return {pane for pane in clients if len(pane.view.rows) < 2 * most}


def _distribute(panes: list[NodePane], most: int) -> list[list[NodePane]]:
    """Distribute the panes evenly over the fewest rows of at most `most` panes."""
    rows = -(-len(panes) // max(most, 1))
    across = -(-len(panes) // rows)
    return [panes[i : i + across] for i in range(0, len(panes), across)]
