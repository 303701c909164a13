"""The pane of the cluster view."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING, ClassVar

from textual import events
from textual.message import Message

from playground.protocol import Pid
from playground.session.state import State
from playground.tui.lazy import lazy_import
from playground.tui.widgets.lines import Lines
from playground.views.view import NodeView

if TYPE_CHECKING:
    from playground.views import cluster
    from playground.views.cluster_map import Row
else:
    cluster = lazy_import("playground.views.cluster")


class ClusterPane(Lines):
    """The cluster view. It fills its area, and draws nothing while hidden."""

    RULED: ClassVar[bool] = False

    class Selected(Message):
        """A node or a message was clicked; `target` is the node's name or the message's key."""

        def __init__(self, target: Pid | int, button: int, chain: int) -> None:
            super().__init__()
            self.target = target
            self.button = button
            self.chain = chain

    def __init__(self, title: str = "cluster") -> None:
        super().__init__(id="cluster", title=title)
        self._moment: tuple[State, Sequence[NodeView]] | None = None
        self._selected: int | None = None
        self._rows: Sequence[Row] = ()

    def draw(self, state: State, views: Sequence[NodeView], selected: int | None = None) -> None:
        """Show this state and its nodes, marking the message with the `selected` key."""
        self._moment, self._selected = (state, views), selected
        self.fit_to_size()

    def select(self, key: int | None) -> None:
        if key != self._selected:
            self._selected = key
            self.fit_to_size()

    def fit_to_size(self) -> None:
        if self.hidden or self._moment is None or not self.columns:
            return
        self._rows, summary = cluster.draw_cluster(
            *self._moment, self.columns, self.rows, self._selected
        )
        self.show([row.cells for row in self._rows])
        self.set_title(self._title, summary)

    def on_click(self, event: events.Click) -> None:
        x, y = event.offset - self.corner
        for span, target in self._rows[y].targets if 0 <= y < len(self._rows) else ():
            if x in span:
                event.stop()
                self.post_message(self.Selected(target, event.button, event.chain))
                return
