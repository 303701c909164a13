"""How the panes of a lecture share the screen. Large letters get only rows that are left over."""

from __future__ import annotations

from typing import Literal

from textual.screen import Screen

from playground.text.styled_text import Line, line, line_width, wrap
from playground.tui.widgets.backdrop import set_height
from playground.tui.widgets.large_pictures import draw_large_pictures
from playground.tui.widgets.lines import FRAME_COLUMNS, Lines
from playground.tui.widgets.narration import MIN_LARGE_SIZE, Narration
from playground.tui.widgets.narration_layout import NarrationText
from playground.tui.widgets.nodes import Nodes
from playground.tui.widgets.queue import Queue
from playground.tui.widgets.spacetime import SpaceTime
from playground.views.canvas import Lanes
from playground.views.hues import Hues
from playground.views.pictures import Drawings, stack_pictures
from playground.views.view import status_summary

EVENT_ROWS, MIN_EVENT_ROWS = 8, 4
"""The preferred and the minimum height of the diagram and the queue."""

CLUSTER_ROWS, FULL_CLUSTER_ROWS = 9, 19
"""The minimum height of the cluster view beside other panes, and its maximum height."""

QUEUE_COLUMNS = 58

MaximisedPane = Literal["", "picture", "cluster"]


class LectureLayout:
    def __init__(self, screen: Screen[None], hues: Hues) -> None:
        self._screen = screen
        self._hues = hues
        self.drawings: Drawings = ()
        self.alone: MaximisedPane = ""
        """The pane that fills the screen above the narration."""
        self.with_nodes: bool | None = None  # None until the lecturer chooses

    def lay_out_narrated(self, rest: int, text: NarrationText, large: bool, queue: bool) -> None:
        """Allocate `rest` rows to the panes while the script's narration is shown."""
        narration, size = self._screen.query_one(Narration), self._screen.app.size
        # The panes are sized for plain letters, so that large ones take nothing from them.
        plain = narration.set_content(text, size, 0, False)
        rest_of_panes = rest - min(plain, rest // 2 if queue else rest * 2 // 3)
        if self.alone:
            most = rest // 4 if queue else rest * 2 // 5
            height = min(
                narration.set_content(text, size, most, large), max(most, rest - rest_of_panes)
            )
            self._fill(rest - height, queue)
        else:
            rest -= self._place_state(rest_of_panes - min(EVENT_ROWS, rest_of_panes * 2 // 5))
            height = narration.set_content(
                text, size, min(rest - EVENT_ROWS, size.height * 2 // 5), large
            )
            if rest - height < MIN_EVENT_ROWS:
                height = rest - MIN_EVENT_ROWS if queue else rest
            self._allocate("cluster", 0)
            self._place_events(rest - height, queue)
        self._allocate("narration", height)

    def lay_out_free(self, rest: int, status: list[Line], cluster_first: bool) -> None:
        """Allocate `rest` rows to the panes while there is no narration to show.

        With `cluster_first`, the cluster view takes precedence over the protocol's picture.
        """
        self._screen.query_one(Narration).show_status(status, self._screen.app.size.width)
        self._allocate("narration", len(status))
        rest -= len(status)
        if self.alone:
            self._fill(rest, queue=True)
            return
        room = rest - min(EVENT_ROWS, rest * 2 // 5)
        if cluster_first:
            self._allocate("large-picture", 0)
            shown = self._roomy if self.with_nodes is None else self.with_nodes
            used = self._place_nodes((room - CLUSTER_ROWS if self._roomy else room) if shown else 0)
        else:
            used = self._place_state(room)
        cluster = (
            min(room - used, FULL_CLUSTER_ROWS) if room - used >= CLUSTER_ROWS or not used else 0
        )
        self._allocate("cluster", cluster)
        self._place_events(rest - used - cluster, queue=True)

    def hide(self) -> None:
        for pane in ("large-picture", "cluster", "nodes", "events", "narration"):
            self._allocate(pane, 0)

    @property
    def _roomy(self) -> bool:
        return self._screen.app.size.height >= MIN_LARGE_SIZE[1]

    def _allocate(self, id: str, rows: int) -> int:
        pane = self._screen.query_one(f"#{id}")
        pane.display = rows > 0
        if rows > 0:
            set_height(pane, rows)
        return max(rows, 0)

    def _fill(self, rows: int, queue: bool) -> None:
        """Give these rows to the maximised pane, and a few to the queue if it is in use."""
        events = max(min(EVENT_ROWS, rows // 3), MIN_EVENT_ROWS) if queue else 0
        self._place_events(events, queue)
        self._allocate("nodes", 0)
        self._allocate("cluster", rows - events if self.alone == "cluster" else 0)
        self._place_picture(rows - events if self.alone == "picture" else 0, with_fates=True)

    def _place_state(self, room: int) -> int:
        """Show the picture and the nodes in at most `room` rows; return how many they take."""
        height = self._screen.app.size.height
        if not self._shows_nodes:
            return self._place_nodes(0) + self._place_picture(
                min(room, height * 2 // 5), with_fates=True
            )
        picture = self._place_picture(
            min(room // 2, height // 4) if self._roomy else 0, with_fates=False
        )
        return picture + self._place_nodes(min(room - picture, height * 2 // 5))

    @property
    def _shows_nodes(self) -> bool:
        """Whether to show the nodes. The picture is preferred if they are empty or do not fit."""
        if self.with_nodes is not None:
            return self.with_nodes
        columns, rows = self._screen.app.size
        nodes = self._screen.query_one(Nodes)
        filled = any(pane.view.rows for pane in nodes.panes)
        return not self.drawings or (filled and nodes.full_height(columns) <= rows * 2 // 5)

    def _place_nodes(self, most: int) -> int:
        nodes, columns = self._screen.query_one(Nodes), self._screen.app.size.width
        return self._allocate("nodes", min(nodes.fit(columns, most), most) if most > 0 else 0)

    def _place_picture(self, most: int, with_fates: bool) -> int:
        if most <= 0 or not self.drawings:
            return self._allocate("large-picture", 0)
        columns = self._screen.app.size.width
        below = self._status_summary(columns)[: most // 3] if with_fates else []
        rows = most - len(below)
        if not self.alone:
            rows = min(rows, len(stack_pictures(self.drawings, columns)))
        lines = [*draw_large_pictures(self.drawings, columns, rows, self._hues), *below]
        taken = most if self.alone else min(len(lines), most)
        self._screen.query_one("#large-picture", Lines).show(
            [*[()] * ((taken - len(lines)) // 2), *lines]
        )
        return self._allocate("large-picture", taken)

    def _status_summary(self, columns: int) -> list[Line]:
        """Summarize which nodes have crashed, are Byzantine or have decided, in place of their
        panes.
        """
        views = [pane.view for pane in self._screen.query_one(Nodes).panes]
        lines = wrap(status_summary(views), columns - 2)[:2]
        return [line(" " * ((columns - line_width(each)) // 2), *each) for each in lines]

    def _place_events(self, rows: int, queue: bool) -> None:
        """Show the queue or the diagram, or both if all lanes fit in half of the screen."""
        screen = self._screen
        self._allocate("events", rows)
        half = screen.app.size.width // 2
        lanes = Lanes.fit(
            [pane.view.pid for pane in screen.query_one(Nodes).panes], half - FRAME_COLUMNS
        )
        beside = half >= QUEUE_COLUMNS and lanes.left + lanes.columns <= half - FRAME_COLUMNS
        screen.query_one(Queue).display = queue
        screen.query_one(SpaceTime).display = beside or not queue
