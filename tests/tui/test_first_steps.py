"""The tutorial, first lessons, challenges and help, as a newcomer meets them."""

import json
import re
from typing import get_args, get_type_hints

import pytest

from playground.catalog.entries import FAMILIES
from playground.catalog.scenario import Exercise
from playground.checking.search.request import VERBS
from playground.cli import listing
from playground.notation.grammar import COMMAND_WORDS
from playground.player.actions import PLAY_ACTIONS, key_of
from playground.player.first_lessons import read_completed
from playground.player.open_session import OpenSession
from playground.player.tutorial import INSTRUCTIONS, narrator_for
from playground.text.styled_text import plain_text
from playground.tui.app import Playground, open_comparison
from playground.tui.dialogs.help_pages import help_page
from playground.tui.screens.menu_entries import all_entries, preview
from playground.views.requests import request_outcome
from tests.tui.driver import on_screen, playing, starting


@pytest.mark.parametrize("size", [(80, 24), (120, 40)])
@on_screen
async def test_the_first_entry_of_the_menu_teaches_each_action(size):
    exercises = [
        "enter",
        "x",
        "d",
        "enter",
        "f enter",
        "enter",
        "u",
        "u",
        "p enter",
        "P enter",
        "c enter",
        "a enter",
        "v enter",
        "r",
        "! escape",
    ]
    async with starting(Playground(), size) as d:
        await d.press("enter")
        narrator = d.play.narrator
        for number, keys in enumerate(map(str.split, exercises), start=1):
            assert narrator.heading == f"exercise {number} of {len(exercises)}"
            assert f"Press {keys[0]} to" in d.text() and not read_completed()
            assert {*map(key_of, narrator.taught_actions)} - {"r"} == {keys[0], "?", "m"} - {"r"}
            assert f" {keys[0]} " in d.pane("keys")
            assert bool(d.session.state.broken) == (number == 7)
            await d.press(*keys)
            if keys == ["r"]:
                await d.run_until(lambda: "▶ idle" in d.text())
        world, requests = d.session.world, d.session.state.requests
        assert not (world.cuts or world.down or d.session.outside()) and "safe so far" in d.text()
        assert [request.pending for request in requests] == [False, False]
        assert "N to open a lesson: Nodes" in plain_text(narrator.lines()[-1])
        await d.press("N")
        assert d.play.opened.title == "Nodes, messages and timers: one remote call"
        assert d.play.narrator.taught_actions is None
    assert {entry.name for entry in all_entries() if entry.done} == {"commit/tutorial"}
    async with starting(Playground(), size) as d:
        assert "✓ Tutorial: you are the network" in d.text()


def test_each_exercise_fits_three_lines_and_introduces_at_most_one_sign():
    opened = OpenSession.open("tutorial")
    narrator = narrator_for(opened)
    opened.close()
    assert narrator.max_step_lines(76) == 3
    for exercise in opened.playback.scenario.exercise:
        assert len(re.findall("[✓✗☠◷⊘✖★]|blue|[Aa]mber|red ", exercise.say)) <= 1


@pytest.mark.parametrize("family", [*FAMILIES, "courses", "compare", "challenges"])
def test_no_preview_of_a_lesson_shows_its_checks_or_raw_commands(family):
    jargon = re.compile(r"Expected result|outside nothing|^ +(ask|deliver) | = \[", re.MULTILINE)
    for entry in all_entries():
        if entry.kind != "protocol" and entry.family == family:
            assert not jargon.search("\n".join(map(plain_text, preview(entry))))


@on_screen
async def test_starting_again_runs_the_request_that_came_too_late():
    async with playing("om", until=None) as d:
        for command in ("finish", "ask c Command value=RETREAT"):
            await d.command(command)
        await d.press("J")
        await d.command("finish")
        [request] = d.session.state.requests
        assert request_outcome(request, d.session.state).text == "decided RETREAT at c,l1,l2,l3"


@on_screen
async def test_a_lesson_opens_at_step_1_from_the_menu_and_with_a_recap_by_name():
    async with starting(Playground(), (80, 24)) as d:
        await d.type("px_duel")
        await d.press("enter")
        assert "1 of 11" in d.text() and "So far" not in d.text()
    async with playing(size=(80, 24), until=None) as d:
        assert "4 of 11" in d.text() and "So far: p1 won" in d.text()
    async with starting(Playground(lanes=open_comparison("cap_tour"))) as d:
        assert "step 2 of 8" in d.text() and "J from start" in d.text()


@on_screen
async def test_a_challenge_looks_solved_exactly_while_it_is():
    async with playing("one_forged_yes", (80, 24), until=1) as d:
        await d.command("finish")
        assert "solved" not in d.text().lower()
        await d.command("forge REPLY p1>p2 time=1")
        await d.press("enter")
        assert "✓ challenge solved" in d.text() and "Par, the fewest moves known, is 3" in d.text()
        await d.press("u")
        assert "solved" not in d.text().lower()


def test_help_has_every_command():
    page = help_page(PLAY_ACTIONS, PLAY_ACTIONS)
    listed = {plain_text(item.text).split()[0] for item in page if item.text}
    assert {
        f":{word}" for word in (*COMMAND_WORDS, *VERBS, "until", "save", "changed", "setup")
    } <= listed


def test_the_list_includes_challenges(capsys):
    listing.command()
    assert "challenges/one_forged_yes" in capsys.readouterr().out
    listing.command(as_json=True)
    assert "Mutual exclusion: one forged reply" in [
        c["title"] for c in json.loads(capsys.readouterr().out)["challenges"]
    ]


def test_every_kind_of_exercise_has_an_instruction() -> None:
    assert set(get_args(get_type_hints(Exercise)["action"])) == set(INSTRUCTIONS)


@on_screen
async def test_a_drop_before_the_first_message_names_the_way_to_one() -> None:
    async with playing("om", until=None) as d:
        await d.press("x")
        assert d.notices() == "nothing is in flight; “enter” takes the next event"


@on_screen
async def test_a_challenge_does_not_offer_to_undo_its_whole_opening() -> None:
    async with playing("one_forged_yes", until=None) as d:
        assert d.step > 1 and "undo all" not in d.text()
        assert not d.play.opened.played  # although the footer has tried what `enter` would do
