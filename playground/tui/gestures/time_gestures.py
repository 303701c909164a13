"""Actions that move through the history or compare two of its states."""

from __future__ import annotations

from typing import TYPE_CHECKING

from playground.lazy import lazy_import
from playground.text.errors import BadInput
from playground.text.styled_text import Line, line
from playground.tui.gestures.commands import Commands
from playground.tui.gestures.dialogs import Dialogs
from playground.tui.gestures.part import GesturePart, PlayView

if TYPE_CHECKING:
    from playground.tui.dialogs import pages, pick_screen
    from playground.tui.forms import fault_forms as faults
    from playground.tui.forms.form import Form
    from playground.views import moments
else:
    faults = lazy_import("playground.tui.forms.fault_forms")
    moments = lazy_import("playground.views.moments")
    pages = lazy_import("playground.tui.dialogs.pages")
    pick_screen = lazy_import("playground.tui.dialogs.pick_screen")

MAX_PREVIEW_LINES = 8
"""The number of lines that fit below a form's fields."""


class TimeGestures(GesturePart):
    """Undo, bookmarks and branches."""

    def __init__(self, play: PlayView, commands: Commands, dialogs: Dialogs) -> None:
        super().__init__(play)
        self._commands = commands
        self._dialogs = dialogs

    def action_undo(self) -> None:
        self._commands.act("undo")

    def action_undo_all(self) -> None:
        self._commands.undo_command()

    def action_redo(self) -> None:
        self._commands.act("redo")

    def action_goto(self) -> None:
        self._dialogs.open_form(faults.goto_form)

    def action_bookmark(self) -> None:
        self._dialogs.open_form(faults.bookmark_form)

    def action_history(self) -> None:
        page = pages.history_page(self.session)
        self._dialogs.open_page("history", page)

    def action_changed(self) -> None:
        """Open the form that compares two steps. By default it compares the diagram's selected
        step, or the state before the last command, with the current state.
        """
        selected = self.play.selected_step
        step = self.session.state.step
        since = self.opened.previous_end if selected in (None, step) else selected
        self._dialogs.open_form(
            faults.changes_form, {"since": str(since)}, self._preview_differences
        )

    def _preview_differences(self, form: Form, values: dict[str, str]) -> list[Line]:
        since = values["since"].strip()
        until = values["until"].strip()
        found = moments.compare_steps(self.session, since, until)
        if len(found) > MAX_PREVIEW_LINES:
            more = f"… and {len(found) - MAX_PREVIEW_LINES + 1} more lines; enter shows all"
            return [*found[: MAX_PREVIEW_LINES - 1], line((more, "dim"))]
        return found or [line(("no differences", "dim"))]

    def show_changes(self, since: str, until: str) -> str | None:
        try:
            page = pages.changes_page(self.session, since, until)
        except BadInput as error:
            return error.sentence
        title = f"from {since} to {until}" if until else f"since {since}"
        self.screen.call_later(self.screen.app.push_screen, pick_screen.PickScreen(title, page))
        return None
