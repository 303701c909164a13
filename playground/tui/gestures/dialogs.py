"""Opens forms and pages over the play screen and handles their results."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import partial
from typing import TYPE_CHECKING

from playground.lazy import lazy_import
from playground.player.actions import PLAY_ACTIONS, KeyScope
from playground.protocol import Pid
from playground.text.errors import BadInput
from playground.text.styled_text import line
from playground.tui.gestures.part import GesturePart, PlayView

if TYPE_CHECKING:
    from playground.core import Envelope
    from playground.session.state import InFlightMessage
    from playground.tui.dialogs import consent_screen, forge_sheet, form_screen, pages, pick_screen
    from playground.tui.forms.form import FormMaker
else:
    forge_sheet = lazy_import("playground.tui.dialogs.forge_sheet")
    form_screen = lazy_import("playground.tui.dialogs.form_screen")
    pages = lazy_import("playground.tui.dialogs.pages")
    consent_screen = lazy_import("playground.tui.dialogs.consent_screen")
    pick_screen = lazy_import("playground.tui.dialogs.pick_screen")


class Dialogs(GesturePart):
    """Opens a form, or a page from which an action may be chosen."""

    def __init__(self, play: PlayView, execute: form_screen.Submit) -> None:
        """`execute` takes the commands that forms and pages produce."""
        super().__init__(play)
        self._execute = execute
        self._used: dict[str, list[str]] = {}  # earlier values of fields

    def open_form(
        self,
        maker: FormMaker,
        values: dict[str, str] | None = None,
        preview: form_screen.FormPreview | None = None,
    ) -> None:
        """Open a form, with a `preview` of its effect. A live run waits while it is open."""
        make = partial(maker, self.session)
        narrator = self.play.narrator
        values = (values or {}) | narrator.form_values
        find_objection = self.opened.find_objection
        try:
            screen = form_screen.FormScreen(
                make, self._execute, values, preview, self._used, narrator.exercise, find_objection
            )
        except BadInput as error:
            retry = partial(self.open_form, maker, values, preview)
            if not consent_screen.ask_if_refused(self.screen.app, error, retry):
                self.play.notice(error.sentence)
            return
        self.screen.app.push_screen(screen)

    def open_sheet(
        self, like: Envelope | None, is_chosen: bool, flight: InFlightMessage | None = None
    ) -> None:
        """Open the sheet that forges a message similar to `like`, or that edits `flight`. The
        attacks begin with one on `like` if that `is_chosen` by the user.
        """
        if self.play.narrator.is_guided:  # its text relies on the order of the attacks
            is_chosen = False
        ready_made = self.opened.solvers_allowed
        find_objection = self.opened.find_objection
        try:
            sheet = forge_sheet.ForgeSheet(
                self.session, self._execute, like, is_chosen, flight, ready_made, find_objection
            )
        except BadInput as error:
            self.play.notice(error.sentence)
            return
        self.screen.app.push_screen(sheet)

    def inspect(self, pid: Pid) -> None:
        """Open the page with a node's full state and its actions."""
        page = pages.node_page(self.session, pid, self.play.since)
        page = pages.mark_objections(page, self.opened.find_objection)
        self.open_page(f"{pid} at event {self.session.state.step}", page)

    def open_menu(self, groups: Sequence[str], is_lecture: bool) -> None:
        """List the actions of these groups, under the name of the first."""
        scope = KeyScope.LECTURE if is_lecture else KeyScope.PLAY
        actions = [a for a in PLAY_ACTIONS if a.group in groups and a.scope >= scope]
        items = [
            pick_screen.Item(
                line((f"{a.key:>6}  ", "key"), f"{a.label:<12}", (a.help, "dim")), a.id
            )
            for a in actions
        ]
        keys = {key: a.id for a in actions for key in a.pressed.split(",")}
        for key in ("enter", "escape"):  # they choose and close, as in all lists
            keys.pop(key, None)
        self.open_page(groups[0], items, keys)

    def open_page(
        self, title: str, items: Sequence[pick_screen.Item], keys: Mapping[str, str] | None = None
    ) -> None:
        self.screen.app.push_screen(
            pick_screen.PickScreen(title, items, keys=keys), self.run_choice
        )

    def run_choice(self, value: str | None) -> None:
        """Run the chosen action, or the chosen command if it starts with a colon."""
        if value and value.startswith(":"):
            self.report(self._execute(value[1:]))
        elif value:
            self.screen.call_later(self.play.perform, value)
