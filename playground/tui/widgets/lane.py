"""The widgets that show one lane of the comparison screen."""

from __future__ import annotations

from collections.abc import Callable
from functools import cache, partial

from textual import events
from textual.app import ComposeResult
from textual.containers import Container
from textual.message import Message

from playground.session.session import Session
from playground.teaching.compare.lane_view import lane_lines, lane_remark
from playground.teaching.compare.partition_status import PartitionStatus
from playground.text.elision import elide_line
from playground.text.styled_text import Line, clip, make_visible, wrap
from playground.tui.widgets.lines import Lines
from playground.tui.widgets.spacetime import SpaceTime


class LaneState(Lines, can_focus=False):
    """A lane's lines, wrapped if they all fit and truncated otherwise."""

    def __init__(self, title: str) -> None:
        super().__init__(id="state", title=title)
        self._draw_in: Callable[[int], list[Line]] = lambda _: []
        self._about = ""

    def set_paragraphs(self, title: str, draw_in: Callable[[int], list[Line]], about: str) -> None:
        """Set the content. `draw_in` renders the lines for a width; `about` appears below them."""
        self._title, self._draw_in, self._about = title, draw_in, about
        self.fit_to_size()

    def fit_to_size(self) -> None:
        if not self.columns:
            return
        lines = self._draw_in(self.columns)
        wrapped = [part for cells in lines for part in wrap(cells, self.columns, 5)]
        clipped = [elide_line(cells, self.columns) for cells in lines]
        self.show(wrapped if len(wrapped) <= self.rows else clipped)
        more = " · ↓ more" if self.count() > self.rows else ""
        self.set_title(self._title, clip(self._about, self.columns - len(more) - 2) + more)


class LaneView(Container):
    """Nodes and verdicts above, the diagram below."""

    class Picked(Message):
        """The lane was clicked. A double click opens it."""

        def __init__(self, lane: LaneView, twice: bool) -> None:
            super().__init__()
            self.lane = lane
            self.twice = twice

    def __init__(self, number: int, name: str, session: Session) -> None:
        super().__init__(id=f"lane-{number}", classes="lane")
        self.number = number
        self.title = name
        self.session = session
        self.since = 0
        self.past: list[PartitionStatus] = []

    def compose(self) -> ComposeResult:
        yield LaneState(self._heading(False))
        yield SpaceTime(self.session)

    def _heading(self, chosen: bool) -> str:
        protocol = self.session.protocol.name
        return f"{'▶ ' if chosen else ''}{self.number} {make_visible(self.title)} · {protocol}"

    def sync(self, chosen: bool) -> None:
        """Show the current state, marking changes since step `self.since`."""
        state = self.session.state
        before = self.session.history.at(min(self.since, state.step))
        lines = cache(partial(lane_lines, self.session, before, self.past))
        remark = make_visible(lane_remark(self.session))
        self.query_one(LaneState).set_paragraphs(self._heading(chosen), lines, remark)
        diagram = self.query_one(SpaceTime)
        diagram.follow()
        diagram.set_title("space-time", f"{state.step} of {diagram.count()}")

    def on_click(self, event: events.Click) -> None:
        event.stop()
        self.post_message(self.Picked(self, event.chain > 1))
