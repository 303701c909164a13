"""The play screen's actions that change the view or the focus."""

from __future__ import annotations

from typing import TYPE_CHECKING, cast

from playground.lazy import lazy_import
from playground.player import host
from playground.protocol import Pid
from playground.views.event_text import spell_envelope
from playground.views.node_view import node_view
from playground.views.preview import preview, preview_lines
from playground.views.step_log import MAX_CLOCKED_STEPS

if TYPE_CHECKING:
    from playground.tui.base_app import BaseApp
    from playground.tui.dialogs import jump, pages, pick_screen
    from playground.tui.gestures import command_line
    from playground.tui.screens import lecture
    from playground.tui.screens.play import Play
else:
    command_line = lazy_import("playground.tui.gestures.command_line")
    jump = lazy_import("playground.tui.dialogs.jump")
    lecture = lazy_import("playground.tui.screens.lecture")
    pick_screen = lazy_import("playground.tui.dialogs.pick_screen")
    pages = lazy_import("playground.tui.dialogs.pages")

PAGE_MARGIN = 8
"""Columns around the text of a page."""

MAX_COPIED_STEPS = 1000
"""The maximum number of recent steps to copy from the log."""


class ViewActions:
    """The actions that leave the session unchanged.

    `panes.plan` has the names of the visible panes, and `panes.alone` is that of the maximised one,
    or "". The diagram's `step` is the number of the selected one.
    """

    def __init__(self, play: Play) -> None:
        self.play = play
        self._diagram = play.stage_panes.diagram

    @property
    def app(self) -> BaseApp:
        return cast("BaseApp", self.play.app)

    def action_copy(self) -> None:
        """Copy the focused pane's content: a node, a step, the log, or the selected messages."""
        diagram = self._diagram
        selection = self.play.selection
        session = self.play.opened.session
        flights = selection.marked()
        if diagram.has_focus and diagram.step:
            text = diagram.step_log[diagram.step].record.command
        elif selection.node is not None:
            view = node_view(selection.node, None, session.state)
            text = "\n".join(f"{view.pid}.{row.name} = {row.now}" for row in view.fields)
        elif self.play.panes.log.has_focus or not flights:
            step = session.state.step
            past = session.past(range(max(1, step - MAX_COPIED_STEPS + 1), step + 1))
            text = "\n".join(record.command for record in past)
        else:
            text = "\n".join(spell_envelope(flight.envelope) for flight in flights)
        self.play.app.copy_to_clipboard(text)
        lines = text.count("\n") + 1
        summary = f"“{text}”" if lines == 1 else f"{lines} lines"
        self.play.notice(host.current.announce_copy(summary), wrong=False)

    def action_details(self) -> None:
        self._choose_view(details=not self.play.panes.details)

    def _choose_view(self, details: bool) -> None:
        """Show the details or the stage, here and in the next sessions until the app ends."""
        self.app.shows_details = details
        self.play.panes.details = details
        self.play.panes.alone = ""
        self._go_home()

    def _go_home(self) -> None:
        """Return to the pane in which messages are selected: the queue, or else the stage."""
        if not self.play.panes.details:  # the stage draws every message, so it allows no filter
            self.clear_filter()
        self.play.selection.select(None)
        self.play.go_to(self.play.panes.home)

    def clear_filter(self) -> None:
        for field in self.play.query("#queue-filter").results(command_line.FilterInput):
            field.value = ""
        self.play.selection.set_filter("", fold=False)

    async def action_filter(self) -> None:
        self.play.go_to("queue")
        await self.play.mount_inputs()
        self.play.query_one(command_line.FilterInput).open()

    def action_panel(self, name: str) -> None:
        """Focus a pane. The nodes and the cluster are both on the stage."""
        play = self.play
        if name == "nodes":
            flight = play.selection.flight
            first = flight.envelope.dst if flight else play.opened.session.world.rules.pids[0]
            self.action_node(play.selection.node or first)
        elif name == "cluster":
            self._choose_view(details=False)
        else:
            play.selection.select(None)
            play.go_to(name)

    def action_node(self, pid: Pid) -> None:
        self.play.selection.select(pid)
        self.play.go_to("stage")

    def action_picture(self) -> None:
        if self.play.opened.session.protocol.pictures:
            self.play.panes.alone = "picture"
            self.action_panel("picture")
        else:
            self.play.notice("this protocol has no picture")

    def action_maximise(self) -> None:
        """Maximise the focused pane, or restore all panes."""
        panes = self.play.panes
        name = self.play.focused.id if self.play.focused else None
        if panes.alone:
            panes.alone = ""
        elif name and name in panes.plan:
            panes.alone = name
        self.play.redraw()

    def action_whole_queue(self) -> None:
        """Handle `esc`, which takes back one thing at a time, and at last leaves the details."""
        play = self.play
        selection = play.selection
        if play.gestures.searching.under_way:
            play.gestures.searching.stop_search()
        elif play.panes.alone:
            play.panes.alone = ""
            self._go_home()
        elif selection.marks or selection.is_filtered:
            selection.marks = set()
            self.clear_filter()
            self._go_home()
        else:
            self._choose_view(details=False)

    def action_jump(self) -> None:
        self.play.app.push_screen(
            jump.Jump(jump.jump_targets(self.play)), self.play.gestures.dialogs.run_choice
        )

    def action_along(self, by: int) -> None:
        """Follow the arrow of the diagram's selected step: backwards if `by` is negative."""
        diagram = self._diagram
        if not diagram.has_focus:
            self.action_panel("diagram")
        if not diagram.follow_arrow(by):
            end = "sent by an earlier event" if by < 0 else "that arrives later"
            self.play.notice(f"event {diagram.step} has no message {end}")

    def action_zoom(self, by: int) -> None:
        if not self._diagram.zoom(by):
            self.play.notice(
                "each row is already one event" if by < 0 else "the whole run is visible"
            )
        self._show_diagram()

    def _show_diagram(self) -> None:
        """Lay out the panes for a changed diagram. Bring a hidden one into view if it now has
        vector clocks, or is zoomed out.
        """
        self.play.redraw()
        if "diagram" not in self.play.panes.plan and self._diagram.annotated:
            self.action_panel("diagram")

    def action_landmark(self, by: int) -> None:
        """Select the next or previous crash, partition, forgery, violation or bookmark."""
        diagram = self._diagram
        if not diagram.has_focus:
            self.action_panel("diagram")
        if diagram.go_to_landmark(by) is None:
            where = "after" if by > 0 else "before"
            self.play.notice(f"no fault, violation or bookmark {where} event {diagram.step}")

    def action_code(self) -> None:
        """Open the code trace of the selected message, or of the diagram's selected step."""
        diagram = (self.play.lecture or self.play).stage_panes.diagram
        flight = self.play.selection.flight
        hides_selection = self.play.lecture is not None and not self.play.lecture.shows_selection
        columns = self.play.app.size.width - PAGE_MARGIN
        if flight is not None and not (diagram.has_focus or hides_selection):
            found = preview(self.play.opened.session, flight)
            title = f"what {flight.name} would do · {found.title}"
            lines = preview_lines(found, columns)
        elif diagram.step:
            title, lines = diagram.describe(columns)
        else:
            self.play.notice("there is no event to trace yet")
            return
        items = [pick_screen.Item(each) for each in lines]
        self.play.app.push_screen(pick_screen.PickScreen(title, items, columns + 2))

    def action_clocks(self) -> None:
        diagram = self._diagram
        diagram.clocks = not diagram.clocks
        diagram.sync()
        self._show_diagram()
        if diagram.clocks and diagram.size_of_row > 1:
            self.play.notice("vector clocks need one event per row; ) zooms in", wrong=False)
        elif diagram.clocks and diagram.step > MAX_CLOCKED_STEPS:
            self.play.notice(f"only the first {MAX_CLOCKED_STEPS:,} events have vector clocks")

    def action_log(self) -> None:
        """Switch between the log and the diagram."""
        self.action_panel("diagram" if "log" in self.play.panes.plan else "log")

    def action_lecture(self) -> None:
        """Switch to lecture mode. Steps taken there remain when it is closed."""
        self.play.gestures.auto.pause()
        self.play.app.push_screen(lecture.Lecture(self.play))

    def action_properties(self) -> None:
        verdicts = (self.play.lecture or self.play).verdicts
        verdicts.finish()
        session = self.play.opened.session
        page = pages.verdict_page(session, verdicts.list_rows(), verdicts.list_notes())
        self.play.gestures.dialogs.open_page("verdicts", page)
