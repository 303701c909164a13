"""Commands, faults and undo in lectures."""

import pytest
from textual import events

from playground.catalog import courses
from playground.config import Config
from playground.player.open_session import OpenSession
from playground.tui.app import Playground, open_comparison
from playground.tui.screens.audience import Audience
from tests.tui.driver import DUEL, contents, on_screen, playing, starting

SIZE = (80, 24)
DIVERGED = "This run has diverged from the script. space plays on; pgup returns."
QUESTION = "Which value can still be chosen?"


def type_at_once(d, text):
    names = {":": "colon", " ": "space", "\n": "enter", "*": "asterisk"}
    for char in text:
        d.app.post_message(events.Key(names.get(char, char), char))


def paste(d, text):
    d.app.post_message(events.Paste(text))


@on_screen
async def test_a_command_typed_at_once_fires_no_keys_and_b_returns_to_the_open_question():
    async with playing(size=SIZE, until=3) as d:
        type_at_once(d, "L:deliver Accept p1>*\n")
        await d.until(lambda: DIVERGED in d.text())
        assert d.step == 11 and QUESTION not in d.text() and "Prepare" in d.pane("stage")
        await d.press("space")
        assert "3 of 11" in d.text() and d.step > 11 and DIVERGED in d.text()
        await d.press("B")
        assert d.where == "Lecture" and d.step == 8 and QUESTION in d.text()
        assert d.play.narrator.open and not d.play.narrator.votes


@on_screen
async def test_keys_act_on_the_message_that_the_audience_sees():
    async with playing(size=SIZE, until=3) as d:
        await d.press("L", "x")
        assert d.step == 8 and "p1 → a1  Accept" in d.text() and " ↑↓ 1 of 6" in d.text()
        await d.press("down", "x", "enter", "c", "enter")
        assert d.log()[-3:] == ["drop m8", "deliver m9", "crash a1"]
        await d.press("u", "u", "u")
        assert QUESTION in d.text()
        paste(d, "drop m7\n:drop m8\n")
        await d.until(lambda: d.step == 10)
        await d.press("escape")
        assert d.where == "Play" and d.highlighted == "m9"


@on_screen
async def test_a_blank_screen_hides_no_fault_and_no_command():
    async with playing(size=SIZE, until=3) as d:
        await d.press("L", "b", "s")
        assert d.step == 8 and QUESTION in d.text()
        await d.press("b")
        await d.command("drop m7")
        await d.press("b")
        paste(d, "drop m8")
        await d.until(lambda: ":drop m8" in d.text())
        await d.press("enter")
        assert d.log()[-2:] == ["drop m7", "drop m8"]


@on_screen
async def test_a_key_configured_for_the_lecture_takes_precedence():
    config = Config(keys={"script.forward": "s"})
    async with starting(Playground(OpenSession.open(DUEL, 0), config), SIZE) as d:
        await d.press("L", "s")
        assert "1 of 11" in d.text()


@on_screen
async def test_the_stage_serves_free_play_and_can_fill_the_screen():
    async with playing("raft") as d:
        await d.press("L")
        stage = d.app.screen.query_one("#stage")
        shared = stage.region.height
        await d.press("W")
        assert 0 < shared < stage.region.height > 20


@on_screen
async def test_a_comparison_leaves_its_script_in_all_lanes():
    lanes = open_comparison("coordinator_dies", 1)
    async with starting(Playground(lanes=lanes), SIZE) as d:
        await d.press("L")
        before = d.text()
        type_at_once(d, ":crash p1\n")
        await d.until(lambda: DIVERGED in d.text())
        assert all("p1" in each.world.down for each in lanes.sessions.values())
        assert "p1 ✖ crashed" in d.text()
        paste(d, "step\nstep")
        await d.until(lambda: "step · step" in d.text())
        await d.press("u")
        assert "in all lanes: crash p1" in d.text()
        await d.press("space", "B")
        assert d.text() == before


@on_screen
async def test_commands_in_a_course_fire_no_keys():
    async with starting(contents(courses.find("cap")), SIZE) as d:
        await d.press("L", "space")
        type_at_once(d, ":drop m1\n")
        await d.until(lambda: "no run for commands" in d.notices())
        await d.press("escape")
        assert d.where == "PageScreen"
        type_at_once(d, " :crash S1\n")
        await d.until(lambda: d.where == "Lecture" and "pgup returns" in d.text())
        assert d.log() == ["crash S1"]


@on_screen
async def test_after_the_script_space_continues_a_run_that_has_left_it():
    async with playing(size=SIZE, until=11) as d:
        await d.press("L")
        await d.command("forge Prepare p1>a1 n=(9, p1)")
        before = d.step
        await d.press("space")
        assert d.step > before


@pytest.mark.parametrize("comparison", [False, True])
@on_screen
async def test_followers_see_the_detour_and_cannot_act(comparison):
    if comparison:
        app = Playground(lanes=open_comparison("coordinator_dies", 1))
    else:
        app = Playground(OpenSession.open(DUEL, 3))
    async with starting(app, SIZE) as d:
        await d.press("L")
        await d.command("crash p1")
    async with starting(Playground(first=Audience), SIZE) as d:
        await d.until(lambda: "p1 ✖ crashed" in d.text() and "has diverged" in d.text())
        seen = d.text().splitlines()[:-1]  # the verdicts may still be coming
        paste(d, "step\nstep")
        await d.press("colon", "B", "u", "down", "x", "c", "s", "w", "enter", "r", "W", "escape")
        assert d.where.startswith("Watched") and d.text().splitlines()[:-1] == seen
