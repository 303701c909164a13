"""Chooses a screen's dozen keys, and fits them into the width of the footer.

The help begins with these twelve keys, and the footer shows those of them that would do something
now. A main action keeps its place in the dozen even while it can do nothing, so that a newcomer
always finds it in the help. The other places go to the actions with the highest priority. The key
for the details needs no place: the footer adds it if there is room.
"""

from collections.abc import Sequence

from playground.player.action_ids import ActionId
from playground.player.actions import UserAction, available_actions
from playground.text.styled_text import width
from playground.values import replace

MAX_KEYS = 12

SHORT_LABELS: dict[ActionId, str] = {"duplicate": "dup", "details": "list", "return": "back"}
"""The labels for a footer that is too narrow for all its keys."""


def select_dozen(actions: Sequence[UserAction]) -> list[UserAction]:
    """Return the main actions and the most important others, in their original order."""
    candidates = [a for a in available_actions(actions) if a.pressed and (a.main or a.footer)]
    chosen = sorted(candidates, key=lambda a: (not a.main, -a.footer))[:MAX_KEYS]
    return [a for a in candidates if a in chosen]


def select_footer_actions(actions: Sequence[UserAction], columns: int) -> list[UserAction]:
    """Return the most important of the dozen that fit, in their original order."""
    dozen = select_dozen(actions)
    offered = [a for a in actions if a.footer and (a in dozen or (a.id == "details" and a.pressed))]
    fitting = _fit(offered, columns)
    if len(fitting) == len(offered):
        return fitting
    shortened = [replace(a, label=SHORT_LABELS.get(a.id, a.label)) for a in offered]
    return max(fitting, _fit(shortened, columns + 1), key=len)  # with the left margin


def _fit(actions: Sequence[UserAction], columns: int) -> list[UserAction]:
    chosen: list[UserAction] = []
    for action in sorted(actions, key=lambda a: -a.footer):
        columns -= width(f"{action.key} {action.label}  ")  # with the gap after it
        if columns < 0:
            break
        chosen.append(action)
    return [a for a in actions if a in chosen]
