"""The actions of the play screen that also work in a lecture, with the same keys.

They are not bindings of the lecture: a config file may have given one of their keys to a lecture
action, which then takes precedence.
"""

from __future__ import annotations

from collections.abc import Iterable

from playground.tui.action_ids import ActionId
from playground.tui.keys.actions import PLAY_ACTIONS, UserAction

LANE_COMMAND_PREFIXES: dict[ActionId, str] = {
    "drop": "drop ", "duplicate": "duplicate ", "hold": "hold ", "edit": "edit ",
    "forge": "forge ", "replay": "replay ", "ask": "ask ", "fire": "fire ", "crash": "crash ",
    "recover": "recover ", "corrupt": "corrupt ", "cut": "cut ", "heal": "heal",
    "advance": "advance ",
}  # fmt: skip
"""The text that each action puts on the command line in a comparison.

A form would not work there, because each protocol has different nodes and messages.
"""

MESSAGE_ACTIONS: frozenset[ActionId] = frozenset(
    {"deliver", "drop", "duplicate", "hold", "edit", "mark", "mark_all", "fold"}
)
"""Actions on the highlighted or marked messages."""

SCRIPT_ACTIONS: set[ActionId] = {"return", "wave", "again"}
"""Actions that move through the script."""

# The first group works in a comparison too; the other two need a single run.
_STEP_IDS: set[ActionId] = {"command", "undo", "undo_all", "step", "tick", "finish"}
_HISTORY_IDS: set[ActionId] = {"redo", "goto", "history", "save", "code"}
_SINGLE_RUN_IDS: set[ActionId] = {"until", "random", "clock", "search", "show", "why"}

_COMPARISON_IDS = {*LANE_COMMAND_PREFIXES, *SCRIPT_ACTIONS, *_STEP_IDS}
_LECTURE_IDS = {*_COMPARISON_IDS, *_HISTORY_IDS, *_SINGLE_RUN_IDS, *MESSAGE_ACTIONS}

COMPARISON_EXTRAS = tuple(action for action in PLAY_ACTIONS if action.id in _COMPARISON_IDS)
LECTURE_EXTRAS = tuple(action for action in PLAY_ACTIONS if action.id in _LECTURE_IDS)


def action_for(key: str, actions: Iterable[UserAction]) -> ActionId | None:
    """Return the id of the action that has this key, if any."""
    return next((action.id for action in actions if key in action.pressed.split(",")), None)
