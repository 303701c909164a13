"""A misspelt id of an action is an error, in every table that has such ids."""

from typing import get_args, get_type_hints

import pytest

from playground.player import tutorial
from playground.player.action_ids import ActionId, PaneActionId
from playground.player.actions import COURSE_ACTIONS, LECTURE_ACTIONS, PLAY_ACTIONS
from playground.tui.background import waves
from playground.tui.keys import footer, keymap, offers
from playground.tui.screens import recap

TABLES = [
    (offers, "WAVE_LABELS", PLAY_ACTIONS),
    (footer, "SHORT_LABELS", PLAY_ACTIONS),
    (tutorial, "INSTRUCTIONS", PLAY_ACTIONS),
    (tutorial, "MESSAGE_EXERCISES", PLAY_ACTIONS),
    (waves, "WAVE_ACTIONS", PLAY_ACTIONS + LECTURE_ACTIONS),
    (recap, "RELABELLED", PLAY_ACTIONS + COURSE_ACTIONS),
    (recap, "OMITTED", COURSE_ACTIONS),
]


def test_the_type_has_exactly_the_ids_of_the_key_tables():
    bound = {action.id for screen in keymap.SCREENS for action in screen}
    assert set(get_args(ActionId)) == bound | set(get_args(PaneActionId))


@pytest.mark.parametrize(("module", "name", "actions"), TABLES, ids=[name for _, name, _ in TABLES])
def test_a_table_is_checked_by_mypy_and_has_only_actions_of_its_screen(module, name, actions):
    assert get_args(get_type_hints(module)[name])[0] == ActionId
    assert set(getattr(module, name)) <= {action.id for action in actions}


def test_every_fallback_key_belongs_to_an_action():
    assert set(keymap.FALLBACKS) <= keymap.ACTION_NAMES
