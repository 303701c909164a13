"""Fits the offered keys into the width of the footer."""

from __future__ import annotations

from collections.abc import Sequence

from playground.text.styled_text import width
from playground.tui.action_ids import ActionId
from playground.tui.keys.actions import UserAction
from playground.values import replace

ESSENTIAL_PRIORITY = 95
"""The priority from which the footer shortens labels rather than leave a key out."""

SHORT_LABELS: dict[ActionId, str] = {"duplicate": "dup"}


def select_footer_actions(actions: Sequence[UserAction], columns: int) -> list[UserAction]:
    """Return the most important footer actions that fit, in their original order."""
    bound = [a for a in actions if a.pressed and a.footer]
    if sum(_measure(a) for a in bound if a.footer >= ESSENTIAL_PRIORITY) > columns:
        bound = [replace(a, label=SHORT_LABELS.get(a.id, a.label)) for a in bound]
    chosen: list[UserAction] = []
    for action in sorted(bound, key=lambda a: -a.footer):
        columns -= _measure(action)
        if columns < 0:
            break
        chosen.append(action)
    return [a for a in bound if a in chosen]


def _measure(action: UserAction) -> int:
    """Return the columns that a key takes, with its label and the gap after it."""
    return width(f"{action.key} {action.label}  ")
