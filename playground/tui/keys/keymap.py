"""Validates the key remappings in the user's config file."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any

from playground.config import Config, config_error
from playground.text.errors import describe_unknown, nearest_name
from playground.tui.keys.actions import (
    COMPARE_ACTIONS,
    COURSE_ACTIONS,
    LECTURE_ACTIONS,
    MENU_ACTIONS,
    PLAY_ACTIONS,
    UserAction,
)
from playground.tui.keys.keynames import CHARACTERS, KEY_NAMES, format_key, parse_key

NAVIGATION_KEYS = frozenset({"up", "down", "k", "j", "pageup", "pagedown", "home", "end"})
"""The navigation keys, which the focused pane handles before the screen sees them."""

FALLBACKS = {
    "script.next_one": "",
    "view.picture": "",
    "view.as_lecture": "",
    "view.panes": "",
    "view.narration": "n",
    "run.auto": "a",
    "view.letters": "t",
    "view.notes": "n",
    "script.votes": "v",
}
"""Replacement keys ("" for none) for actions that were added in later versions.

They apply if a config file assigns the action's default key to another action.
"""

STRICT_SCREENS = (
    PLAY_ACTIONS,
    MENU_ACTIONS,
    LECTURE_ACTIONS,
    [action for action in COMPARE_ACTIONS if action.id != "lecture"],
)
"""The groups of actions within which a config file may not assign a key twice.

Other conflicts are accepted, since older config files may have them; the file's binding wins.
"""


def keymap(config: Config) -> dict[str, str]:
    """Return the user's keys by action name, such as {"message.drop": "x,delete"}.

    Raises BadInput for an unknown action, an invalid key, or a key that two actions share.
    """
    screens = (PLAY_ACTIONS, MENU_ACTIONS, LECTURE_ACTIONS, COMPARE_ACTIONS, COURSE_ACTIONS)
    known = {action.name for screen in screens for action in screen}
    established = {action.name for screen in screens for action in screen if not action.yields}
    fallbacks = dict.fromkeys(known - established, "") | FALLBACKS
    found: dict[str, str] = {}
    for name, keys in config.bindings.items():
        if name not in known:
            raise config_error(
                describe_unknown("action", name, sorted(known)), *config.place_of(name)
            )
        found[name] = ",".join(
            _parse_key(config, name, key) for key in _split_keys(config, name, keys)
        )
    for action in PLAY_ACTIONS:
        for key in found.get(action.name, "").split(","):
            if key in NAVIGATION_KEYS:
                why = f"{format_key(key)} is reserved for moving through lists; choose another key"
                raise config_error(why, *config.place_of(action.name))
    for name, keys in [*found.items()]:
        for key in keys.split(","):
            others = _conflicting_actions(screens, found, name, key)
            found |= {o: fallbacks[o] for o in others if o in fallbacks and o not in found}
    for name in config.bindings:
        checked: Sequence[Sequence[UserAction]] = screens
        if name in established:
            strict = any(a.name == name for screen in STRICT_SCREENS for a in screen)
            checked = [
                [a for a in s if not a.yields] for s in (STRICT_SCREENS if strict else screens)
            ]
        for key in found[name].split(","):
            if others := _conflicting_actions(checked, found, name, key):
                them = "it" if len(others) == 1 else "them"
                why = f"{format_key(key)} is already bound to {' and '.join(others)}"
                raise config_error(f"{why}; give {them} another key", *config.place_of(name))
    return found


def _split_keys(config: Config, name: str, keys: Any) -> list[str]:
    """Return the keys in a comma-separated string or a list."""
    several = keys.split(",") if isinstance(keys, str) else keys
    if not isinstance(several, list) or not all(isinstance(key, str) for key in several):
        why = f'the keys of {name} must be a string, such as "x,delete"'
        raise config_error(why, *config.place_of(name))
    return [key.strip() for key in several] or [""]


def _parse_key(config: Config, name: str, written: str) -> str:
    """Return Textual's name for a key that the config gives to the action `name`."""
    key = parse_key(written)
    if key is None:
        near = nearest_name(written, (*KEY_NAMES, *CHARACTERS)) if len(written) > 1 else None
        hint = f"; did you mean {near}?" if near else "; use a name such as x, f5, ctrl+d or ?"
        raise config_error(f"{written!r} is not a key{hint}", *config.place_of(name))
    return key


def _conflicting_actions(
    screens: Iterable[Sequence[UserAction]], found: dict[str, str], name: str, key: str
) -> list[str]:
    """Return the other actions that have this key on any screen with the action `name`."""
    beside = [a for screen in screens if name in {a.name for a in screen} for a in screen]
    others = (a.name for a in beside if key in found.get(a.name, a.keys).split(","))
    return [other for other in dict.fromkeys(others) if other != name]
