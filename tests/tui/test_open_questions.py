"""Nothing on the screen answers an open question."""

import re

import pytest

from playground.catalog import scenario
from playground.catalog.comparison import Comparison
from playground.player.narrator import ScriptNarrator
from playground.player.open_session import OpenSession
from playground.protocol.pictures import Bar, Cell, Table, Timeline
from playground.session.playback.playback import Playback
from playground.teaching.compare.lane_table import draw_lane_table
from playground.teaching.compare.lanes import SideBySide
from playground.teaching.lecture.place import Wave
from playground.text.styled_text import plain_text
from playground.tui.app import Playground, open_comparison
from playground.views.event_text import event_text
from playground.views.open_question import hide_conclusions, hide_goals
from playground.views.pictures import draw_state, stack_pictures
from playground.views.progress import judge_rows
from tests.lessons import files, script_of, semester
from tests.tui.driver import on_screen, playing, starting

CONCLUSIONS = ("chosen", "possible order", "stale", "so far")
GOAL_WORDS = ("blocked", "livelock", "reached", "goals")

ASKING = [name for name in files() if any(step.ask for step in script_of(name).step)]
COMPARISONS = [name for name in ASKING if isinstance(script_of(name), Comparison)]
LESSONS = [name for name in semester() if name in ASKING and name not in COMPARISONS]


def play_to_questions(playback):
    """Yield each question, with the states before and after its step."""
    steps = playback.scenario.step
    while any(step.ask for step in steps[playback.position :]):
        before = playback.session.state
        playback.next()
        if question := steps[playback.position - 1].ask:
            yield question, before, playback.session.state


def list_words(text):
    return set(re.findall(r"\w+", text.lower()))


@pytest.mark.parametrize("name", LESSONS)
def test_no_question_of_the_semester_comes_with_its_output_a_violation_or_a_conclusion(name):
    playback = Playback(scenario.load(files()[name]))
    for question, before, state in play_to_questions(playback):
        assert state.list_alarms() == before.list_alarms(), question.question
        outputs = [
            told.output
            for pid, told in state.last_outputs.items()
            if told != before.last_outputs.get(pid)
        ]
        if question.answer not in ("yes", "no"):
            answer = list_words(question.answer)
            assert not any(answer <= list_words(event_text(each)) for each in outputs)
        for picture in playback.session.protocol.pictures:
            drawing = hide_conclusions(draw_state(picture, state))
            text = " ".join(map(plain_text, stack_pictures([(drawing, drawing)], 200)))
            assert not [word for word in CONCLUSIONS if word in text], question.question


@pytest.mark.parametrize("name", COMPARISONS)
def test_the_table_of_a_comparison_judges_no_goal_at_a_question(name):
    lanes = SideBySide(files()[name])
    steps = lanes.comparison.step
    while any(step.ask for step in steps[lanes.position :]):
        lanes.next()
        if steps[lanes.position - 1].ask:
            text = " ".join(map(plain_text, draw_lane_table(lanes, 0, 200, asking=True))).lower()
            assert not [word for word in GOAL_WORDS if word in text]


def test_a_legend_and_further_data_stay_below_a_picture():
    lanes = [("p1", [Bar(0, 1, "write")])]
    for kept in Table(["a"], [["x"]], "a legend"), Timeline(lanes, Cell("local clocks", "dim")):
        assert hide_conclusions(kept) == kept
    for judged in Table(["a"], [["x"]], Cell("a sum", "strong")), Timeline(lanes, "an order"):
        assert hide_conclusions(judged).note == ""


def test_an_answer_is_guarded_during_the_waves_before_its_question():
    narrator = ScriptNarrator(OpenSession.open("px_agent_restart", 3))
    narrator.wave = Wave(1, 2, (0,), (1,))
    assert narrator.guards_answer and not narrator.open
    narrator.wave = None
    assert narrator.reveal() and not narrator.guards_answer


@pytest.mark.parametrize("keys", [(), ("L",)])
@on_screen
async def test_a_value_is_called_chosen_only_once_the_question_about_that_is_answered(keys):
    async with playing("px_agent_restart", until=3) as d:
        await d.press(*keys)
        assert "2 accepted" in d.pane("picture") and "✓" not in d.pane("picture")
        assert "chosen" not in d.pane("picture") and "Reached" not in d.text()
        await d.press("space")
        assert "A ✓" in d.pane("picture") and "chosen" in d.pane("picture")


@pytest.mark.parametrize(("name", "step"), [("px_agent_restart", 4), ("px_amnesia", 2)])
@on_screen
async def test_a_value_that_was_shown_as_chosen_stays_so_at_a_later_question(name, step):
    async with playing(name, until=step) as d:
        assert d.play.narrator.open
        assert "A ✓" in d.pane("picture") and "chosen" in d.pane("picture")


@pytest.mark.parametrize("is_taught", [True, False])
def test_a_livelock_stays_at_a_question_only_if_an_earlier_step_has_shown_it(is_taught):
    playback = Playback(scenario.load(files()["px_duel"]))
    while playback.position < playback.total:
        playback.skip()
    earlier = playback.scenario.step[: -1 if is_taught else 8]
    rows = hide_goals(judge_rows(playback.session), earlier)
    assert any(row.word == "livelock" for row in rows) == is_taught


@on_screen
async def test_a_lecture_previews_no_effect_at_an_open_question():
    async with playing("px_agent_restart", until=3) as d:
        await d.press("L", "down")
        assert "Its effect is shown once the question is answered." in d.text()


@pytest.mark.parametrize("keys", [(), ("L",)])
@on_screen
async def test_a_comparison_says_which_lanes_are_blocked_only_after_asking_that(keys):
    async with starting(Playground(lanes=open_comparison("coordinator_dies", 3))) as d:
        await d.press(*keys)
        assert "Which lanes can finish" in d.text() and "locked until" not in d.text()
        await d.press("space")
        assert "Blocked until c recovers" in d.text()
