"""Actions that change the view or the focus, or that save or leave the session."""

from __future__ import annotations

from typing import TYPE_CHECKING

from playground.tui.gestures.part import Part
from playground.tui.lazy import lazy_import
from playground.tui.screens.play_layout import PANES
from playground.tui.widgets.nodes import Nodes
from playground.tui.widgets.prose import Log
from playground.tui.widgets.queue import Queue
from playground.tui.widgets.spacetime import SpaceTime
from playground.views.diagram import MAX_CLOCKED_STEPS
from playground.views.preview import preview, preview_lines
from playground.views.view import node_view, spell_envelope

if TYPE_CHECKING:
    from playground.tui.dialogs import jump, pages, pick_screen
    from playground.tui.gestures import command_line as entry
    from playground.tui.screens import lecture
else:
    entry = lazy_import("playground.tui.gestures.command_line")
    jump = lazy_import("playground.tui.dialogs.jump")
    lecture = lazy_import("playground.tui.screens.lecture")
    pick_screen = lazy_import("playground.tui.dialogs.pick_screen")
    pages = lazy_import("playground.tui.dialogs.pages")

PAGE_MARGIN = 8
"""Columns around the text of a page."""

MAX_COPIED_STEPS = 1000
"""The maximum number of recent steps to copy from the log."""


class ViewGestures(Part):
    """The actions that leave the session unchanged."""

    async def action_command(self) -> None:
        await self.play.mount_inputs()
        self.play.query_one(entry.CommandLine).open()

    def action_copy(self) -> None:
        """Copy the focused pane's content: a node, a step, the log, or the selected messages."""
        nodes, diagram = self.play.query_one(Nodes), self.play.query_one(SpaceTime)
        queue = self.play.query_one(Queue)
        flights = queue.marked() or ([queue.flight] if queue.flight else [])
        session = self.play.opened.session
        if nodes.has_focus:
            view = node_view(nodes.pid, None, session.state)
            text = "\n".join(f"{view.pid}.{row.name} = {row.now}" for row in view.fields)
        elif diagram.has_focus and diagram.step:
            text = diagram.step_log[diagram.step].event.command
        elif self.play.query_one(Log).has_focus or not flights:
            step = session.state.step
            past = session.past(range(max(1, step - MAX_COPIED_STEPS + 1), step + 1))
            text = "\n".join(event.command for event in past)
        else:
            text = "\n".join(spell_envelope(flight.envelope) for flight in flights)
        self.play.app.copy_to_clipboard(text)
        lines = text.count("\n") + 1
        self.play.notice(f"copied: {text if lines == 1 else f'{lines} lines'}", wrong=False)

    def action_save(self) -> None:
        self.play.commands.saving.open_form()

    def action_menu(self) -> None:
        self.play.app.call_later(self.play.app.run_action, "menu")

    def action_quit(self) -> None:
        self.play.app.exit(0)

    def action_panel(self, name: str) -> None:
        """Focus a pane; on a small screen, show its tab."""
        self.play.panes.go_to(name)

    def action_picture(self) -> None:
        """Focus the picture, if the protocol has one."""
        if self.play.opened.session.protocol.pictures:
            self.action_panel("picture")
        else:
            self.play.notice("this protocol has no picture")

    def action_maximise(self) -> None:
        """Maximise the focused pane, or restore all panes."""
        name = self.play.focused.id if self.play.focused is not None else ""
        panes = self.play.panes
        panes.maximise(name or "" if not panes.alone and name in PANES else "")

    def action_whole_queue(self) -> None:
        """Handle `esc`: stop a search, restore the panes, or clear the filter."""
        if self.play.searching.under_way:
            self.play.searching.stop_search()
        elif self.play.panes.alone:
            self.play.panes.maximise("")
        else:
            self.play.panes.restore()
            self.play.messages.show_all()

    def action_jump(self) -> None:
        self.play.app.push_screen(
            jump.Jump(jump.jump_targets(self.play)), self.play.dialogs.run_choice
        )

    def action_node(self, index: int) -> None:
        """Focus the pane of a node."""
        nodes = self.play.query_one(Nodes)
        nodes.selected = index
        nodes.focus()

    def action_along(self, by: int) -> None:
        """Follow the arrow of the diagram's selected step."""
        diagram = self.play.query_one(SpaceTime)
        if not diagram.has_focus:
            self.action_panel("diagram")
        if not diagram.follow_arrow(by):
            end = "sent by an earlier step" if by < 0 else "that arrives later"
            self.play.notice(f"step {diagram.step} has no message {end}")

    def action_zoom(self, by: int) -> None:
        """Zoom the diagram out or in."""
        if not self.play.query_one(SpaceTime).zoom(by):
            self.play.notice(
                "each row is already one step" if by < 0 else "the whole run is visible"
            )

    def action_landmark(self, by: int) -> None:
        """Select the next or previous crash, partition, forgery, violation or bookmark."""
        diagram = self.play.query_one(SpaceTime)
        if not diagram.has_focus:
            self.action_panel("diagram")
        mark = diagram.go_to_landmark(by)
        if mark is None:
            where = "after" if by > 0 else "before"
            self.play.notice(f"no fault, violation or bookmark {where} step {diagram.step}")

    def action_code(self) -> None:
        """Open the code trace of the highlighted message, or of the diagram's selected step."""
        diagram, queue = self.pane(SpaceTime), self.pane(Queue)
        columns = self.play.app.size.width - PAGE_MARGIN
        if queue.flight is not None and not (diagram.has_focus or queue.hidden):
            found = preview(self.play.opened.session, queue.flight)
            title = f"what {queue.flight.name} would do · {found.title}"
            lines = preview_lines(found, columns)
        elif diagram.step:
            title, lines = diagram.describe(columns)
        else:
            self.play.notice("there is no step to trace yet")
            return
        items = [pick_screen.Item(each) for each in lines]
        self.play.app.push_screen(pick_screen.PickScreen(title, items, columns + 2))

    def action_clocks(self) -> None:
        diagram = self.play.query_one(SpaceTime)
        diagram.clocks = not diagram.clocks
        diagram.sync()
        if diagram.clocks and diagram.size_of_row > 1:
            self.play.notice("vector clocks need one step per row; ) zooms in", wrong=False)
        elif diagram.clocks and diagram.step > MAX_CLOCKED_STEPS:
            self.play.notice(f"only the first {MAX_CLOCKED_STEPS:,} steps have vector clocks")

    def action_log(self) -> None:
        self.play.panes.toggle_log()

    def action_lecture(self) -> None:
        """Switch to lecture mode. Steps taken there remain when it is closed."""
        self.play.auto.pause()
        self.play.app.push_screen(lecture.Lecture(self.play))

    def action_help(self) -> None:
        self.play.dialogs.help()

    def action_properties(self) -> None:
        words = self.play.opened.session.verdicts()
        self.play.show_verdicts(words)
        page = pages.verdict_page(self.play.opened.session, words)
        self.play.dialogs.open_page("verdicts", page)
