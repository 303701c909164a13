"""A course keeps a student's attempt at a challenge, and the challenge says how it stands."""

import re
from pathlib import Path

import pytest

from playground.catalog.scenario import load
from playground.player.earlier_attempts import NOT_REPLAYED, open_or_resume
from playground.player.open_session import OpenSession
from playground.session.journal import journal
from playground.tui import launch
from playground.tui.app import Playground
from tests.tui.driver import contents, on_screen, playing, starting
from tests.tui.saving import save

DOUBT = """
title = "In doubt"
protocol = "two_phase_commit"
[[step]]
say = "Let p2 vote, and crash c."
do = ["ask c Begin"]
[[step]]
say = "Hint: p2 needs a Prepare."
[challenge]
goal = "way p2.state == prepared and c down crashes=1 recoveries=0 timers=0"
par = 2
"""
COURSE = """
title = "Homework"
[[part]]
minutes = 1
play = "./doubt.toml"
[[part]]
minutes = 1
play = "px_happy"
"""
SOLUTION = ("deliver Prepare c>p2", "crash c")
TASK = "doubt.toml"


@pytest.fixture(autouse=True)
def homework(home):
    Path(TASK).write_text(DOUBT)
    Path("week.toml").write_text(COURSE)


def edit(old, new):
    assert old in DOUBT
    Path(TASK).write_text(DOUBT.replace(old, new))


def leave_after(*lines):
    opened = OpenSession.open(TASK)
    for line in lines:
        opened.session.execute(line)
    opened.close()


def reopen():
    opened = open_or_resume(TASK, 0)
    opened.close()
    return opened


@on_screen
async def test_a_course_resumes_a_solution_and_starts_over_on_request():
    async with starting(contents(Path("week.toml"))) as d:
        await d.press("enter")
        for line in SOLUTION:
            await d.command(line)
        await d.press("N", "m", "up", "enter")
        assert "Solved in 2 moves" in d.text() and "resumed your earlier attempt" in d.notices()
        await d.press("B")
        assert d.step == 1 and "Let p2 vote" in d.text()
        await d.press("m", "enter")
        assert "Solved in 2 moves" in d.text()
        await d.press("N")
        assert not d.notices()


@on_screen
async def test_the_menu_resumes_an_attempt_too():
    leave_after(SOLUTION[0])
    async with starting(Playground()) as d:
        await d.type("doubt.toml")
        await d.press("enter")
        assert d.step == 2 and "resumed your earlier attempt" in d.notices()


@on_screen
async def test_a_lecture_does_not_show_the_lecturers_solution():
    leave_after(*SOLUTION)
    async with starting(contents(Path("week.toml"))) as d:
        await d.press("L", "enter")
        assert d.where == "Lecture" and d.app.opened.session.state.step == 1


def test_a_solution_precedes_later_attempts_and_else_the_latest_with_a_move_is_resumed():
    leave_after("deliver Prepare c>p1")
    leave_after("deliver Prepare c>p1", "deliver Prepare c>p3", "deliver Vote p1>c")
    leave_after()
    assert reopen().session.state.step == 4
    leave_after(*SOLUTION)
    leave_after("deliver Prepare c>p1")
    assert reopen().attempt.is_solved


def test_a_visit_without_a_move_leaves_the_journals_as_they_are():
    reopen()
    assert journal.list_journals(Path(TASK)) == []
    leave_after(*SOLUTION, "undo 2")
    stored = {path: path.read_bytes() for path in journal.list_journals(Path(TASK))}
    assert reopen().session.state.step == 3
    assert {path: path.read_bytes() for path in journal.list_journals(Path(TASK))} == stored


@on_screen
async def test_the_menu_marks_a_solution_and_the_lecturers_file():
    async with playing(TASK, until=1) as d:
        for line in SOLUTION:
            await d.command(line)
        await d.press("m")
        assert "✓ In doubt  doubt.toml" in d.text()
        assert re.search(r"✓ Continue: In doubt  [-0-9]{10} [:0-9]{5}", d.text())


def test_the_command_line_opens_the_solution_unless_it_names_a_step(monkeypatch):
    monkeypatch.setattr(launch, "_run_app", lambda app, _: app.opened.attempt.is_solved)
    leave_after(*SOLUTION)
    assert launch.run(TASK) and not launch.run(TASK, until=1)


def test_a_claim_is_resumed_unless_there_is_a_solution():
    edit("par = 2", 'impossible = "?"')
    leave_after("bookmark impossible")
    leave_after(SOLUTION[0])
    assert reopen().claims_impossible
    leave_after(*SOLUTION)
    leave_after("bookmark impossible")
    assert reopen().attempt.is_solved


def test_a_corrected_goal_keeps_the_moves_and_is_graded_anew():
    leave_after(*SOLUTION)
    edit("p2.state", "p3.state")
    opened = reopen()
    assert opened.session.state.step == 3 and not opened.attempt.is_solved
    assert "Your steps are kept" in opened.notice


def test_another_set_up_opens_afresh_and_keeps_the_old_run():
    leave_after(*SOLUTION)
    [old] = journal.list_journals(Path(TASK))
    edit("ask c Begin", "ask p1 Begin")
    opened = reopen()
    assert opened.session.state.step == 1 and "starts again" in opened.notice and old.exists()


def test_an_attempt_that_cannot_be_replayed_is_not_resumed_in_part():
    leave_after(*SOLUTION)
    [old] = journal.list_journals(Path(TASK))
    old.write_text(old.read_text().replace("crash c", "crash nobody"))
    opened = reopen()
    assert opened.session.state.step == 1 and opened.notice == NOT_REPLAYED


@on_screen
async def test_a_hint_is_shown_after_a_move_that_does_not_count():
    async with playing(TASK, until=None) as d:
        await d.command("drop Prepare c>p1")
        await d.press("space")
        assert "does not count" in d.text() and "Hint: p2 needs a Prepare." in d.text()


@on_screen
async def test_a_shorter_solution_beats_par():
    edit("par = 2", "par = 4")
    async with playing(TASK, until=None) as d:
        for line in SOLUTION:
            await d.command(line)
        assert "You beat par, which is 4." in d.text()


@on_screen
async def test_a_standstill_names_the_faults_that_are_left_and_the_way_back():
    async with playing(TASK, until=None) as d:
        await d.command("deliver Prepare c>p1")
        assert "The goal is not reached" not in d.text()
        await d.command("run fifo 50")
        assert "only crashes can change this run. u undoes an event, B starts over" in d.text()
        await d.command("crash c")
        assert "nothing more can happen within the rules" in d.text()
        assert "submits" not in d.text() and "recovers a node" not in d.text()


@on_screen
async def test_a_round_that_changes_nothing_is_no_move():
    async with playing("two_rounds_for_three", until=None) as d:
        await d.command("run fifo 3")
        assert "The goal is not reached" not in d.text()
        await d.command("run fifo 40")
        assert "only crashes can change this run" in d.text()


@on_screen
async def test_a_challenge_with_inputs_advises_one_and_is_never_at_a_standstill():
    async with playing("reply_before_post", until=None) as d:
        await d.command("run fifo 50")
        assert "a submits a request" in d.text() and "The goal is not reached" not in d.text()


@on_screen
async def test_starting_again_sets_the_challenge_up_and_keeps_the_run():
    async with playing(TASK, until=None) as d:
        await d.command(SOLUTION[0])
        await d.press("J")
        assert d.step == 1 and "Let p2 vote" in d.text() and d.play.opened.played
        await d.command("redo")
        assert d.step == 2
        await d.press("u", "u", "B")
        await d.until(lambda: d.step == 1)


@on_screen
async def test_a_challenge_without_steps_starts_over():
    Path(TASK).write_text(
        'title = "Bare"\nprotocol = "two_phase_commit"\n'
        '[challenge]\ngoal = "way c down and p1 down crashes=2"\npar = 2\n'
    )
    async with playing(TASK, until=None) as d:
        await d.command("crash c")
        await d.press("B")
        assert d.step == 0


def save_after(*lines, task=TASK):
    opened = OpenSession.open(task)
    for line in lines:
        opened.session.execute(line)
    opened.close()
    return save(opened, "mine")


@on_screen
async def test_a_saved_attempt_continues_its_challenge_and_only_a_solution_is_named_so():
    opened = open_or_resume(save_after(SOLUTION[0]), None)
    assert not opened.solvers_allowed
    async with starting(Playground(opened=opened)) as d:
        assert d.step == 2 and "1 hint left" in d.text()
        await d.command(SOLUTION[1])
        assert "Solved in 2 moves" in d.text()
        await d.press("w", "enter", "u", "w", "enter")
    assert Path("in_doubt_attempt.toml").exists()
    solution = open_or_resume("in_doubt_solution.toml", None).playback.file
    assert (solution.path.name, solution.solves) == ("in_doubt_solution.toml", TASK)
    assert not opened.attempt.find_fault(solution.scenario)


def test_a_saved_attempt_finds_its_challenge_in_another_folder_despite_a_namesake():
    Path("week1").mkdir()
    Path("week1", TASK).write_text(DOUBT.replace("In doubt", "Week 1"))
    opened = open_or_resume(save_after(SOLUTION[0], task=f"week1/{TASK}"), None)
    assert (opened.title, opened.session.state.step) == ("Week 1", 2)


def test_a_saved_run_does_not_continue_another_challenge_of_the_same_file_name():
    saved = save_after(SOLUTION[0])
    edit('title = "In doubt"', 'title = "Next week"')
    opened = open_or_resume(saved, None)
    assert opened.playback.file.path.name == "mine.toml" and "another title" in opened.warning


def test_a_saved_claim_continues_its_challenge():
    edit("par = 2", 'impossible = "?"')
    opened = open_or_resume(save_after("bookmark impossible"), None)
    assert opened.playback.scenario == load(Path(TASK)).scenario and opened.attempt.is_answer


def test_a_saved_attempt_says_why_it_cannot_continue_its_challenge():
    saved = save_after(SOLUTION[0])
    edit("ask c Begin", "ask p1 Begin")
    assert "does not start from the challenge's" in open_or_resume(saved, None).warning
    Path(TASK).unlink()
    assert "put the challenge doubt.toml beside" in open_or_resume(saved, None).warning
