"""Exercises after wrong keys: those with a command refuse them, and the others allow a detour."""

import random
import re

import pytest

from playground.catalog import scenarios
from playground.player.open_session import OpenSession
from playground.player.tutorial import narrator_for
from playground.session.journal.journal import begin_resume_latest
from playground.text.errors import BadInput
from tests.tui.driver import on_screen, playing

SMALL = (80, 24)

MOVES = [
    *("enter", "x", "d", "enter", "f enter", "enter", "u", "u", "p enter", "P enter"),
    *("c enter", "a enter", "v enter", "r", "! escape"),
]

WRONG_KEYS = ["enter", "space", "ctrl+r", *"xdhefyatcvCpPsrRinzFSIugTJOBAG/*"]


async def complete(d, exercises):
    """Do the exercises in this slice as the tutorial asks."""
    for move in MOVES[exercises]:
        await d.press(*move.split())
        if move == "r":
            await d.run_until(lambda: "▶ idle" in d.text())


def write_tutorial(folder, pattern, replacement=""):
    """Write a changed copy of the tutorial, and return its name."""
    path = folder / "mine.toml"
    path.write_text(re.sub(pattern, replacement, scenarios.find("tutorial").read_text()))
    return str(path)


@pytest.fixture
def unguided(tmp_path):
    return write_tutorial(tmp_path, r'\ndo = ".*"')


@pytest.mark.parametrize("seed", range(3))
@on_screen
async def test_a_wrong_key_changes_nothing_and_names_the_right_one(seed):
    dice = random.Random(seed)
    async with playing("tutorial", SMALL, until=None) as d:
        for index, move in enumerate(MOVES[:-1]):
            right = move.split()[0]
            before = d.session.state
            for key in dice.sample([each for each in WRONG_KEYS if each != right], 3):
                d.app.clear_notifications()
                await d.press(key)
                assert d.where == "Play" and d.session.state is before, key
                assert re.search(f"press {right} to|your turn|{right} heals", d.notices()), key
            await complete(d, slice(index, index + 1))
            assert d.play.narrator.heading == f"exercise {index + 2} of 15" and not d.notices()
        assert "Nothing is in flight." in d.text()  # and no key that would be refused
        await complete(d, slice(-1, None))
        closing = d.prose("story")
        assert all(key in closing for key in ("protocol. In", " space ", " 1-9 ", " B "))
        await d.press("u")
        assert not d.notices() and "event 14 of 15" in d.text()


@pytest.mark.parametrize("slip", ["right enter", "up enter escape", "up left left down enter"])
@on_screen
async def test_enter_on_another_message_a_node_or_a_timer_selects_the_right_message(slip):
    async with playing("tutorial", SMALL, until=None) as d:
        await d.press(*slip.split())
        assert d.step == 1 and d.where == "Play"
        await d.press("enter")
        assert d.step == 2 and d.session.last().pid == "p1"


@pytest.mark.parametrize("typed", ["deliver *", "until Vote in flight", "search", "setup n=3"])
@on_screen
async def test_a_typed_command_is_refused_too(typed):
    async with playing("tutorial", SMALL, until=None) as d:
        await d.command(typed)
        assert d.step == 1 and "press enter" in d.notices()


@on_screen
async def test_several_commands_are_refused_even_if_each_alone_would_do():
    async with playing("tutorial", SMALL, until=None) as d:
        await complete(d, slice(3))
        d.play.execute("deliver Vote p1>c\ndeliver Vote p1>c")
        await d.pilot.pause()
        assert d.step == 4 and "press enter" in d.notices()


@on_screen
async def test_a_lecture_does_not_go_back_past_an_exercise():
    async with playing("tutorial", SMALL, until=None) as d:
        await d.press("enter", "L", "left")
        assert d.step == 2 and "press x" in d.notices()


@on_screen
async def test_the_first_forgery_is_the_right_one_whatever_is_selected():
    async with playing("tutorial", SMALL, until=None) as d:
        await complete(d, slice(4))
        await d.press("j", "f", "enter")
        assert "exercise 6 of" in d.text()


@on_screen
async def test_a_wrong_form_says_how_to_correct_it():
    async with playing("tutorial", SMALL, until=None) as d:
        await complete(d, slice(9))
        await d.press("P", "right", "enter")
        assert "needs “:heal”; choose that, or press esc and P" in d.prose("notes")
        await d.press("escape", "P", "enter")
        assert "exercise 11 of" in d.text()


@on_screen
async def test_an_exercise_whose_command_is_impossible_takes_any_move(tmp_path):
    name = write_tutorial(tmp_path, "deliver Prepare c>p1", "deliver Vote p1>c")
    async with playing(name, SMALL, until=None) as d:
        await d.press("enter")
        assert "exercise 2 of" in d.text()


@on_screen
async def test_a_command_for_several_messages_is_spelled_out(tmp_path):
    name = write_tutorial(tmp_path, "deliver Prepare c>p1", "deliver Prepare c>*")
    async with playing(name, SMALL, until=None) as d:
        await d.press("enter")
        assert d.notices() == "this exercise needs “:deliver Prepare c>*”"
        await d.command("deliver Prepare c>*")
        assert "exercise 2 of" in d.text()


@on_screen
async def test_a_live_run_goes_on_during_the_next_exercise(tmp_path):
    name = write_tutorial(tmp_path, 'action = "why"', 'action = "crash"\ndo = "crash c"')
    async with playing(name, SMALL, until=None) as d:
        await complete(d, slice(14))
        assert not d.notices()
        await d.command("crash c")
        assert "tutorial complete" in d.text()


@pytest.mark.parametrize(
    ("pattern", "replacement", "error"),
    [
        ('do = "heal"', 'do = "crash c"', "must begin with the exercise's action, heal"),
        ('do = "crash c"', 'do = "crash q"', "unknown node 'q'"),
        ('action = "run"', 'action = "run"\ndo = "run 5"', "for run takes no command"),
    ],
)
def test_a_mistake_in_a_command_is_reported_with_its_line(tmp_path, pattern, replacement, error):
    with pytest.raises(BadInput, match=rf"mine.toml:\d+.*{error}"):
        OpenSession.open(write_tutorial(tmp_path, pattern, replacement))


@on_screen
async def test_exercises_without_commands_wait_recover_from_detours_and_resume(unguided):
    async with playing(unguided, SMALL, until=None) as d:
        await d.press("space")
        assert d.step == 1 and "your turn" in d.notices()
        assert "u undo" not in d.pane("keys")
        await d.press("x", "x")
        assert "1 of 15" in d.text() and "Press B to reset" in d.text()
        assert "u undo" in d.pane("keys")
        await d.press("B", "enter", "u", "u")
        assert "space starts the script" in d.text()
        await d.press("space", "x")
        assert "3 of 15" in d.text()
    task = begin_resume_latest()
    task.finish()
    resumed = OpenSession.from_journal(task)
    resumed.close()
    assert narrator_for(resumed).heading == "exercise 3 of 15"


@on_screen
async def test_an_exercise_names_the_key_that_undoes_a_whole_detour(unguided):
    async with playing(unguided, SMALL, until=None) as d:
        await d.command("run live 6")
        assert "U undoes your detour" in d.text()
        await d.press("u")
        assert "U undoes your detour" in d.text()
        await d.press("U")
        assert "detour" not in d.text() and d.step == 1
