"""The keys that a screen offers, for the buttons that a page shows on a touch screen."""

from typing import Any

from textual.screen import Screen

from playground.player.actions import LECTURE_ACTIONS
from playground.tui.app import Playground
from playground.tui.background.waves import WAVE_ACTIONS
from playground.tui.widgets.bars import Buttons, Hint

KEY_PREFIX = "key "
"""Marks the page's message for a button; the action follows."""

COLUMNS = 140
"""The buttons are those of a footer this wide, since they may take several rows."""


def list_touch_keys(screen: Screen[Any]) -> list[Hint]:
    keys: list[Hint] = []
    is_lecture = hasattr(screen, "action_leave")
    if is_lecture:  # its footer leaves the main keys to the presenter's remote
        keys += [(a.key, a.label, a.id) for a in LECTURE_ACTIONS if a.main]
    for bar in screen.query(Buttons):
        if bar.display:
            hints = bar.list_hints(COLUMNS)
            keys += [(key, label, action) for key, label, action in hints if action]
    return keys


def press_touch_key(screen: Screen[Any], action: str) -> None:
    """Run an action as a click on the footer would, if the screen still offers it."""
    if any(action == offered for _, _, offered in list_touch_keys(screen)):
        if action not in WAVE_ACTIONS and isinstance(screen.app, Playground):
            screen.app.end_motion()
        screen.post_message(Buttons.Pressed(action))
