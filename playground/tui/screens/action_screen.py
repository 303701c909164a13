"""What all screens with a key table share: the footer's buttons, the help, and leaving."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import TYPE_CHECKING, ClassVar

from textual import on
from textual.binding import Binding
from textual.screen import Screen
from textual.widget import Widget

from playground.lazy import lazy_import
from playground.player.actions import RULES_ACTION, UserAction
from playground.text.styled_text import Line, make_visible
from playground.tui.widgets.bars import Buttons
from playground.tui.widgets.prose import measure_hanging_indent

if TYPE_CHECKING:
    from playground.tui.dialogs import help_pages, pick_screen
else:
    help_pages = lazy_import("playground.tui.dialogs.help_pages")
    pick_screen = lazy_import("playground.tui.dialogs.pick_screen")


class ActionScreen(Screen[None]):
    ACTIONS: ClassVar[Sequence[UserAction]]

    def list_actions(self) -> Sequence[UserAction]:
        """Return all actions that work here, for the help and the palette."""
        return self.ACTIONS

    def offer_keys(self) -> Sequence[UserAction]:
        """Return the actions from which the footer and the help choose their dozen now."""
        return self.ACTIONS

    async def perform(self, action: str) -> None:
        """Run an action that was clicked or chosen from a list."""
        await self.run_action(action)

    @on(Buttons.Pressed)
    async def _handle_press(self, event: Buttons.Pressed) -> None:
        await self.perform(event.action)

    def handle_pick(self, action: str | None) -> None:
        """Run the action that a dialog has returned, if any."""
        if action:
            self.call_later(self.perform, action)

    def inform(self, sentence: str) -> None:
        self.notify(sentence, markup=False)

    def warn(self, sentence: str) -> None:
        self.notify(make_visible(sentence, keep="\n"), severity="warning", markup=False)

    def show_help(self, pane: Widget | None = None) -> None:
        items = help_pages.help_page(self.list_actions(), self.offer_keys(), pane)
        self.app.push_screen(pick_screen.HelpScreen(items), self.handle_pick)

    def show_rules(self, paragraphs: Sequence[Line]) -> None:
        """Open the page of the rules. The key that opens it also closes it."""
        items = [pick_screen.Item(each, indent=measure_hanging_indent(each)) for each in paragraphs]
        closing = dict.fromkeys(RULES_ACTION.pressed.split(","), "")
        self.app.push_screen(pick_screen.PickScreen("rules", items, keys=closing))

    def action_help(self) -> None:
        self.show_help()

    def action_menu(self) -> None:
        self.app.call_later(self.app.run_action, "menu")

    def action_quit(self) -> None:
        self.app.call_later(self.app.run_action, "quit")


def make_bindings(actions: Iterable[UserAction], priority: bool = False) -> list[Binding]:
    """Return Textual bindings for the actions. Each has an id, so that it can be remapped."""
    return [
        Binding(a.keys, a.id, a.label, show=False, id=a.name, priority=priority) for a in actions
    ]
