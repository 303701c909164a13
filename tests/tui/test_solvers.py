"""The screen does not solve a challenge for the student."""

from pathlib import Path

import pytest

from playground.catalog import scenario, scenarios
from playground.checking.search.request import VERBS
from playground.player.open_session import SOLVERS_OFF, OpenSession
from playground.session.journal.journal import begin_resume
from tests.tui.driver import on_screen, playing
from tests.tui.saving import save

CHALLENGE = "one_forged_yes"
SOLUTION = ("finish", "forge REPLY p1>p2 time=1", "step")


def open_after(name: str, *lines: str) -> OpenSession:
    opened = OpenSession.open(name, 1)
    for line in lines:
        opened.session.execute(line)
    return opened


@pytest.mark.parametrize("name", scenarios.challenges())
def test_solvers_are_off_in_every_bundled_challenge(name):
    assert not open_after(name).solvers_allowed


def test_solvers_are_on_in_lessons_in_free_play_and_where_a_challenge_allows_them():
    Path("task.toml").write_text(scenarios.find(CHALLENGE).read_text() + "solvers = true\n")
    for name in ("px_duel", "paxos", "task.toml"):
        assert OpenSession.open(name).solvers_allowed


def test_a_solution_turns_solvers_on_for_good_even_after_a_resume():
    opened = open_after(CHALLENGE, *SOLUTION, "goto 2", "crash p1")
    resuming = begin_resume(opened.journal.path)
    world = opened.session.world
    assert opened.solvers_allowed and opened.session.world == world
    opened.close()
    resuming.run_for(float("inf"))
    assert OpenSession.from_journal(resuming).solvers_allowed


def test_reaching_the_goal_by_forbidden_means_leaves_solvers_off():
    opened = open_after(CHALLENGE, SOLUTION[0], SOLUTION[1], *SOLUTION[1:])
    assert opened.session.state.broken and not opened.solvers_allowed


@pytest.mark.parametrize("name", [CHALLENGE, "task.toml"])
def test_a_saved_attempt_is_still_the_challenge(name):
    Path("task.toml").write_text(scenarios.find(CHALLENGE).read_text())
    assert not OpenSession.open(save(open_after(name), "unsolved")).solvers_allowed
    solved = save(open_after(name, *SOLUTION), "solved")
    assert OpenSession.open(solved, 99).solvers_allowed
    Path("task.toml").unlink()
    assert not OpenSession.open("unsolved.toml").solvers_allowed


@on_screen
async def test_no_key_or_command_searches_in_an_unsolved_challenge():
    async with playing("accepted_is_not_decided", until=1, details=True) as d:
        step = d.step
        for line in (*VERBS, "search agreement", "run bivalent 3"):
            assert d.play.gestures.execute(line) == SOLVERS_OFF
        for ask in ("S", "I"):
            d.app.clear_notifications()
            await d.press(ask)
            assert SOLVERS_OFF in d.notices() and d.where == "Play"
        d.play.gestures.execute("run bivalent 1\nrun bivalent 1")
        assert d.step == step and not d.play.gestures.searching.under_way
        assert "Agreement" in d.pane("verdicts") and "valence" not in d.text()


@on_screen
async def test_saving_warns_exactly_if_the_run_is_no_solution():
    async with playing(CHALLENGE, until=1) as d:
        await d.command("save early")
        assert "does not solve the challenge: the goal is not reached" in d.notices()
        d.app.clear_notifications()
        for line in (*SOLUTION, "save done"):
            assert d.play.gestures.execute(line) is None
        await d.press()
        assert "done.toml" in d.notices() and "does not solve" not in d.notices()


@pytest.mark.parametrize("solvers", ["true", "false"])
def test_only_a_solved_challenge_is_saved_with_its_lesson_and_notes(solvers):
    task = scenario.load(scenarios.find(CHALLENGE)).scenario
    task.lesson = "GIVEAWAY"
    task.step[0].notes = "GIVEAWAY"
    task.challenge.solvers = solvers == "true"
    Path("task.toml").write_text(scenario.dump(task))
    for name, lines, count in (("a", (), 0), ("b", SOLUTION[:1], 0), ("c", SOLUTION, 2)):
        saved = save(open_after("task.toml", *lines), name)
        assert Path(saved).read_text().count("GIVEAWAY") == count
