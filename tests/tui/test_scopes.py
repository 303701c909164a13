"""On every screen, a key of the tables either acts or says that it is not available."""

import pytest

from playground.notation.grammar import COMMAND_WORDS
from playground.player.actions import PLAY_ACTIONS, KeyScope, PlayAction, action_for
from playground.player.open_session import OpenSession
from playground.tui.app import Playground, open_comparison
from playground.tui.screens.compare import Compare
from playground.tui.screens.compare_lecture import CompareLecture
from playground.tui.screens.course import ContentsScreen, PageScreen
from playground.tui.screens.lecture import Lecture
from playground.tui.screens.menu import Menu
from playground.tui.screens.recap import Recap
from playground.tui.screens.score import Score
from tests.tui.driver import DUEL, on_screen, starting

BORROWERS = [
    (Lecture, KeyScope.LECTURE),
    (Compare, KeyScope.COMPARISON),
    (CompareLecture, KeyScope.COMPARISON),
]


def has_method(screen, action):
    owner, _, call = action.id.rpartition(".")
    return hasattr(Playground if owner else screen, f"action_{call.partition('(')[0]}")


def test_an_action_must_state_its_scope():
    with pytest.raises(TypeError, match="scope"):
        PlayAction("message.drop", "drop", "x", "drop", "Lose the message.")
    assert all(isinstance(action, PlayAction) for action in PLAY_ACTIONS)


@pytest.mark.parametrize(
    "screen", [Menu, ContentsScreen, PageScreen, Score, Recap, *dict(BORROWERS)]
)
def test_a_screen_has_a_method_for_each_of_its_own_actions(screen):
    assert [action.name for action in screen.ACTIONS if not has_method(screen, action)] == []


@pytest.mark.parametrize(("screen", "scope"), BORROWERS)
def test_each_action_in_a_scope_has_a_key_there(screen, scope):
    own = {action.name for action in screen.ACTIONS}
    for action in PLAY_ACTIONS:
        if action.scope >= scope and action.name not in own:
            assert action in screen.BORROWED
            is_taken = action_for(action.keys.split(",")[0], screen.ACTIONS)
            assert not is_taken or action.id == "deliver", action.name  # see `find_play_action`


def test_a_comparison_has_a_method_or_a_command_for_each_borrowed_action():
    for action in (*Compare.BORROWED, *CompareLecture.BORROWED):
        assert has_method(Compare, action) or action.id in COMMAND_WORDS, action.name


@pytest.mark.parametrize("screen", dict(BORROWERS))
@on_screen
async def test_each_other_key_of_the_play_screen_says_so(screen):
    if screen is Lecture:
        app = Playground(opened=OpenSession.open(DUEL, 1))
    else:
        app = Playground(lanes=open_comparison("cap_tour"))
    async with starting(app, (80, 24)) as d:
        if screen is not Compare:
            await d.press("L")
        for action in PLAY_ACTIONS:
            for key in action.keys.split(","):
                if not action_for(key, d.app.screen.list_actions()):
                    d.app.clear_notifications()
                    await d.press(key)
                    assert action.label in d.notices(), key
        assert isinstance(d.app.screen, screen)


@on_screen
async def test_the_key_for_time_begins_a_command_for_all_lanes():
    async with starting(Playground(lanes=open_comparison("cap_tour"))) as d:
        await d.press("n")
        assert d.app.focused.value == "advance "
        await d.press("escape", "S")
        assert d.notices().endswith("not available in a comparison; enter opens the selected lane")
