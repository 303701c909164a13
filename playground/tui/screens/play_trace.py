"""Fills the pane with the code that the current message would run, or that a past step ran."""

from playground.player.actions import key_of
from playground.player.open_session import OpenSession
from playground.text.styled_text import Line, line, make_visible
from playground.tui.screens.play_layout import PlayLayout
from playground.tui.widgets.lines import FRAME_COLUMNS
from playground.tui.widgets.stage_panes import StagePanes
from playground.tui.widgets.stage_plan import Plan
from playground.views.preview import preview, preview_lines
from playground.views.queue_rows import describe_origin


class TracePane:
    def __init__(self, opened: OpenSession, layout: PlayLayout, panes: StagePanes) -> None:
        self._opened = opened
        self._pane = layout.effect
        self._queue = layout.queue
        self._diagram = panes.diagram
        self._stage = panes.stage
        self._shown: object = None  # all that the pane's text depends on, to skip equal updates

    def show(self, plan: Plan) -> None:
        """Preview the current message or, while the diagram has focus, describe its step."""
        selection = self._queue.selection
        diagram = self._diagram
        step = diagram.step if diagram.has_focus else 0  # the past step to describe, or 0
        flight = selection.flight
        columns = plan["effect"].width - FRAME_COLUMNS
        row_columns = plan["queue"].width - FRAME_COLUMNS if "queue" in plan else 0
        action = selection.action
        shown = selection.state, flight, action, step, diagram.size_of_row, columns, row_columns
        if shown == self._shown:
            return
        self._shown = shown
        if step:
            self._put(*diagram.describe(columns), f"{key_of('code')} shows all")
        elif flight is None and selection.state.flights:
            self._put("preview", [line(("No message matches the filter; esc clears it.", "dim"))])
        elif flight is None or action:  # a timer or another action is selected, or nothing
            self._put("preview", self._stage.describe(columns))
        else:
            found = preview(self._opened.session, flight)
            full_message = self._queue.truncated_text(row_columns)  # if the queue cuts it short
            lines = preview_lines(found, columns, full_message)
            self._put(
                f"what {flight.name} would do · {found.title}", lines, describe_origin(flight)
            )

    def _put(self, title: str, paragraphs: list[Line], about: str = "") -> None:
        self._pane.set_paragraphs(paragraphs, about=about)
        self._pane.set_title(make_visible(title), self._pane.more)
