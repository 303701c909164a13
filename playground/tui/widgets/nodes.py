"""A pane for each node: what it remembers, what the last step changed, what it decided."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from itertools import groupby, pairwise
from math import lcm
from typing import ClassVar

from textual import events
from textual.app import ComposeResult
from textual.binding import Binding, BindingType
from textual.message import Message
from textual.reactive import reactive

from playground.protocol import Pid
from playground.tui.widgets.ground import Ground
from playground.tui.widgets.lines import Lines
from playground.tui.widgets.node_lines import full_height, pane_lines
from playground.views.view import NodeView

WIDE = 22
"""Columns that a pane needs to be good to read."""

NARROW = 18
"""Columns that it can do with."""

LEAST = 3
"""Lines of the smallest pane: a frame, and one line in it."""

GROWTH = 3
"""So many lines more a pane may get for long values, where others want the room as well."""


_PLAIN = re.compile(r"[\w-]+", re.ASCII)
"""Names that an id may have in it."""


class NodePane(Lines, can_focus=False):
    """One node, with a frame of its own."""

    def __init__(self, view: NodeView) -> None:
        super().__init__(id=f"node-{view.pid}" if _PLAIN.fullmatch(view.pid) else None)
        self.view = view
        self.selected = False
        self.since: int | None = None
        self.alone = False
        self._tallest: dict[int, tuple[NodeView, int]] = {}  # in so many columns, up to this view

    def needs(self, columns: int, growth: int) -> int:
        """Lines to show everything in so many columns, and a timer, and an old value; for long
        values at most `growth` more.  What a pane has needed once it keeps, lest all others jump
        with every step."""
        usual = max(len(self.view.rows) + 3, 6) if self.view.rows else LEAST
        seen, tallest = self._tallest.get(columns, (None, usual))
        if seen is not self.view:
            tallest = max(tallest, full_height(self.view, columns))
            self._tallest[columns] = self.view, tallest
        return min(tallest, usual + growth)

    def show_node(self, view: NodeView, since: int | None, selected: bool) -> None:
        if (view, since, selected) != (self.view, self.since, self.selected):
            self.view, self.since, self.selected = view, since, selected
            self.redraw()

    def redraw(self) -> None:
        columns, rows = self.outer_size
        lines = pane_lines(self.view, columns, rows, self.since, self.selected, self.alone)
        self.show(lines)

    def fit_in(self) -> None:
        self.redraw()


class Nodes(Ground, can_focus=True):
    """All panes in a grid; one of them is selected."""

    BINDINGS: ClassVar[list[BindingType]] = [
        Binding("left", "select(-1)", "previous node", show=False),
        Binding("right", "select(1)", "next node", show=False),
        Binding("up", "row(-1)", "node above", show=False),
        Binding("down", "row(1)", "node below", show=False),
        Binding("enter", "inspect", "everything about the node", show=False),
    ]
    selected: reactive[int] = reactive(0, repaint=False)

    class Inspect(Message):
        """Everything about this node is wanted."""

        def __init__(self, pid: Pid) -> None:
            super().__init__()
            self.pid = pid

    class Offer(Message):
        """What can be done to the selected node is asked for."""

    def __init__(self, views: Sequence[NodeView]) -> None:
        super().__init__(id="nodes")
        self.panes = [NodePane(view) for view in views]
        self._clients = _clients(self.panes)
        self._rows: list[list[NodePane]] = []
        self.alone = False
        """Is the selected one all that is shown?"""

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
        if self.max_scroll_y and moved:  # there are more than can be seen at once
            moved[0].scroll_visible(animate=False)

    def fit(self, columns: int, most: int, growth: int = GROWTH) -> int:
        """Arrange the panes in so many columns; says how many lines they take, at most `most` if
        they can be that small."""
        self._show_selected()
        if self.alone:
            self._place([[pane] for pane in self.panes])
            self.styles.grid_rows = str(most)
            return most
        arrangements = self._arrangements(columns, growth)
        rows, heights = min(arrangements, key=lambda found: max(sum(found[1]) - most, 0))
        minor = [self._clients.issuperset(row) for row in rows]
        while sum(heights) > most and max(heights) > LEAST:
            spare = (i for i, height in enumerate(heights) if height > LEAST)
            heights[max(spare, key=lambda i: (minor[i], heights[i], i))] -= 1
        cramped = len(rows) > 1 and min(heights) == LEAST and most < (LEAST + 1) * len(rows)
        if cramped and len(self.panes) <= sum(heights) + 1:
            # Two of three lines would be frames: a line for each node says more.
            rows, heights = [[pane] for pane in self.panes], [1] * len(self.panes)
        self._place(rows)
        self.styles.grid_rows = " ".join(map(str, heights))
        return sum(heights)

    def wants(self, columns: int) -> int:
        """Lines in which every variable has one."""
        return min(sum(heights) for _, heights in self._arrangements(columns, 0))

    def _place(self, rows: list[list[NodePane]]) -> None:
        """Each row fills the width if clients have one of their own; beside servers they are
        narrower."""
        if rows == self._rows:
            return
        self._rows = rows
        apart = any(self._clients.issuperset(row) for row in rows)
        across = lcm(*map(len, rows)) if apart else len(rows[0])
        self.styles.grid_size_columns = across
        shares = self._shares(rows[0]) if len(rows) == 1 else [1]
        self.styles.grid_columns = " ".join(f"{share}fr" for share in shares)
        for row in rows:
            for pane in row:
                pane.styles.column_span = across // len(row) if apart else 1

    def _shares(self, row: list[NodePane]) -> list[int]:
        return [3 if pane in self._clients else 4 for pane in row]

    def _show_selected(self) -> None:
        """All panes, or this one alone."""
        for index, pane in enumerate(self.panes):
            pane.alone = self.alone
            pane.display = not self.alone or index == self.selected

    def _arrangements(
        self, columns: int, growth: int
    ) -> Iterator[tuple[list[list[NodePane]], list[int]]]:
        """Rows of panes and the lines that each needs, the widest panes first.  Clients have rows
        of their own if that takes no more of them."""
        kinds = [[*alike] for _, alike in groupby(self.panes, key=self._clients.__contains__)]
        for across in dict.fromkeys(columns // least for least in range(WIDE, NARROW - 1, -1)):
            mixed = _evenly(self.panes, across)
            rows = min([row for kind in kinds for row in _evenly(kind, across)], mixed, key=len)
            each = columns // max(map(len, rows))
            yield rows, [max(pane.needs(each, growth) for pane in row) for row in rows]

    def watch_selected(self) -> None:
        self._show_selected()
        self._mark()
        self.panes[self.selected].scroll_visible(animate=False)

    def watch_has_focus(self, has_focus: bool) -> None:
        super().watch_has_focus(has_focus)
        self._mark()

    def _mark(self) -> None:
        for index, pane in enumerate(self.panes):
            chosen = self.has_focus and index == self.selected
            pane.show_node(pane.view, pane.since, chosen)

    def action_select(self, by: int) -> None:
        self.selected = (self.selected + by) % len(self.panes)

    def action_row(self, by: int) -> None:
        """To the node above or below; where there is none, to the one before or after."""
        pane = self.panes[self.selected]
        for here, there in pairwise(self._rows[::by]):
            if pane in here:
                self.selected = self.panes.index(there[min(here.index(pane), len(there) - 1)])
                return
        self.action_select(by)

    def action_inspect(self) -> None:
        self.post_message(self.Inspect(self.pid))

    def on_click(self, event: events.Click) -> None:
        """Anywhere in a pane, also where it has no line."""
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


def _clients(panes: Sequence[NodePane]) -> set[NodePane]:
    """Those whose role is called so, unless they do most of the work, as those of a register do."""
    clients = {pane for pane in panes if pane.view.role.partition(",")[0] == "client"}
    most = max((len(pane.view.rows) for pane in panes if pane not in clients), default=0)
    return {pane for pane in clients if len(pane.view.rows) < 2 * most}


def _evenly(panes: list[NodePane], most: int) -> list[list[NodePane]]:
    """In as few rows of at most so many as can be."""
    rows = -(-len(panes) // max(most, 1))
    across = -(-len(panes) // rows)
    return [panes[i : i + across] for i in range(0, len(panes), across)]
