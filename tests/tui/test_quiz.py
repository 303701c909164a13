"""Students answer a script's questions, and never read narration that the run has made false."""

import re

import pytest

from playground.catalog import comparisons, scenarios
from playground.player.narrator import ScriptNarrator
from playground.player.open_session import OpenSession
from playground.text.styled_text import plain_text
from playground.tui.app import Playground, open_comparison
from tests.tui.driver import DUEL, on_screen, playing, starting

DIVERGED = "This run has diverged from the script. B returns to it."

LESSON = """
title = "Quiz"
protocol = "consensus/paxos"
[[step]]
say = "p1 prepares."
do = ["ask p1 Propose value=A"]
expect = {{ "p1.phase" = "{phase}" }}
ask = {{ question = "Next?", choices = ["yes", "{long} tail"], answer = "yes" }}
[[step]]
say = "The end."
"""


def lesson(home, phase="prepare"):
    path = home / "quiz.toml"
    path.write_text(LESSON.format(phase=phase, long="long " * 25))
    return str(path)


def read(narrator):
    return "\n".join(map(plain_text, narrator.lines()))


async def click(d, text, times=1):
    y, row = next((y, row) for y, row in enumerate(d.text().splitlines()) if text in row)
    await d.pilot.click(offset=(row.index(text) + 1, y), times=times)
    await d.pilot.pause()


@on_screen
async def test_a_number_key_answers_once_and_then_selects_panes_again():
    async with playing(until=3) as d:
        await d.press("2")
        assert """Incorrect. The answer is "either". If two of p1's""" in d.text()
        assert "✗ B" in d.text() and "✓ either" in d.text()
        await d.press("3")
        assert "Incorrect" in d.text() and d.app.focused.id == "diagram"
        await d.press("U", "space", "space")
        await click(d, "[3] either")
        assert "Correct." in d.text() and "3 of 11" in d.text()


@on_screen
async def test_a_double_click_on_a_wrapped_choice_answers_and_stays(home):
    async with playing(lesson(home), (80, 24), until=1) as d:
        await click(d, "tail", times=2)
        assert "Incorrect" in d.text() and "1 of 2" in d.text()


@on_screen
async def test_a_comparison_takes_answers_and_hides_its_narration_off_the_script():
    async with starting(Playground(lanes=open_comparison("cap_tour", 0))) as d:
        narrator = d.app.screen.narrator
        while not narrator.open:
            await d.press("space")
        question = narrator.question
        await d.press(str(question.choices.index(question.answer) + 1))
        assert "Correct." in d.text()
        await d.press("F", "space")
        assert "has diverged" in d.text() and narrator.question is None
        await d.press("B")
        assert "has diverged" not in d.text() and narrator.question == question


@pytest.mark.parametrize("command", ["deliver Accept p1>*", "drop m7", "crash p1"])
def test_a_fault_hides_this_question_and_later_narration(command):
    opened = OpenSession.open(DUEL, 3)
    narrator = ScriptNarrator(opened)
    opened.session.execute(command)
    assert DIVERGED in read(narrator) and "?" not in read(narrator) and not narrator.reveal()
    opened.playback.next()
    assert [*map(plain_text, narrator.current_text())] == [DIVERGED]
    opened.session.execute(f"goto {opened.playback.diverged_after}")
    assert narrator.open and DIVERGED not in read(narrator)


def test_every_included_question_explains_its_answer():
    for path in (*scenarios.files().values(), *comparisons.files().values()):
        source = path.read_text("utf-8")
        assert len(re.findall(r"\bwhy *= ", source)) == len(re.findall(r"\bchoices *= ", source))


def test_a_detour_that_changes_nothing_keeps_the_narration():
    opened = OpenSession.open(DUEL, 3)
    narrator = ScriptNarrator(opened)
    opened.session.execute("duplicate m7")
    opened.session.execute("drop m7'")
    assert narrator.open
    opened.playback.next()
    assert not narrator.withheld


def test_the_middle_of_a_step_is_not_narrated_by_the_step_before():
    opened = OpenSession.open(DUEL, 4)
    opened.session.execute("undo")
    assert (
        read(ScriptNarrator(opened)) == "Step 4 of the script is partly undone. space completes it."
    )


def test_a_failed_expectation_replaces_the_narration(home):
    text = read(ScriptNarrator(OpenSession.open(lesson(home, "done"), 1)))
    assert "expected p1.phase = done" in text and "prepares" not in text and "Next?" not in text


def test_a_challenge_keeps_its_task_while_the_student_moves():
    opened = OpenSession.open("new_then_old", 1)
    opened.session.execute("step")
    assert ":ask r1 Read" in read(ScriptNarrator(opened))


@on_screen
async def test_choices_that_are_numbers_differ_from_their_keys_and_votes() -> None:
    async with playing("ml_read", (80, 24), until="2a") as d:
        assert "[1] for 2  [2] for 6  [3] for 8" in d.text()
        await d.press("L", "2")
        assert re.search(r"\[2\] for 6 +(\(1\)|▇+ 1)", d.text())
