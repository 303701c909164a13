"""On the screen, a student answers whether a goal is possible. Only `feedback` tells if it is."""

from pathlib import Path

import pytest

from playground.catalog import entries, scenario, scenarios
from playground.player.first_lessons import read_completed, read_marks, record_completed
from playground.player.open_session import OpenSession
from playground.session.journal.journal import begin_resume
from playground.teaching.grading.challenge import Task
from playground.text.errors import BadInput
from playground.text.styled_text import plain_text
from playground.tui.screens.menu_entries import _describe_scenario, all_entries
from playground.web.shared import collect
from tests.cli.challenges import ELECTION, write_challenge
from tests.tui.driver import on_screen, playing
from tests.tui.inspection import read_text
from tests.tui.saving import save


@on_screen
async def test_the_screen_and_the_saved_claim_are_the_same_for_both_answers():
    seen = []
    for answer in ("true", "false\npar = 3"):
        async with playing(write_challenge("p2", answer), (80, 24), until=None) as d:
            asked = d.text()
            await d.command("impossible")
            claimed = d.text()
            assert not d.play.opened.solvers_allowed
            await d.command("save mine.toml")
            assert "does not solve" not in d.notices()
        entry = entries.describe_file("task.toml", "yours")
        preview = [*map(plain_text, _describe_scenario(entry._replace(done=True))), entry.about]
        seen.append((asked, claimed, Path("mine.toml").read_text(), *preview))
        Path("mine.toml").unlink()
    assert seen[0] == seen[1] and "SECRET" not in "".join(seen[0])
    assert "type :impossible" in asked and "no old messages" in asked
    assert "You claim: impossible" in claimed
    assert read_marks() == {str(Path("task.toml").resolve()): ("? ", "now")}
    assert not any(entry.done for entry in all_entries())
    assert [entry.name for entry in all_entries() if entry.is_claimed] == ["task.toml"]
    record_completed(Path("task.toml"))
    assert [*read_marks().values()] == [("✓ ", "good")]


def test_a_claim_survives_resuming_and_saving_until_a_run_refutes_it():
    opened = OpenSession.open(write_challenge("p2", '"?"'))
    opened.claim_impossible()
    opened.close()
    resuming = begin_resume(opened.journal.path)
    resuming.run_for(float("inf"))
    reopened = OpenSession.open(save(OpenSession.from_journal(resuming), "claim"))
    assert reopened.claims_impossible
    for line in ELECTION:
        reopened.session.execute(line)
    assert not scenario.load(Path(save(reopened, "run"))).scenario.impossible
    with pytest.raises(BadInput, match="already found a run"):
        reopened.claim_impossible()


@pytest.mark.parametrize("name", ["second_vote", "paxos"])
def test_nothing_else_takes_a_claim(name):
    with pytest.raises(BadInput, match="asks whether"):
        OpenSession.open(name).claim_impossible()


@on_screen
async def test_with_feedback_a_right_claim_is_confirmed_explained_and_done():
    async with playing("five_logs", (80, 24), until=None) as d:
        assert "Conclusion" not in read_text(d)
        await d.command("impossible")
        assert "Correct: no run reaches the goal" in read_text(d)
        assert "length only breaks ties" in read_text(d)
    assert read_completed() == ["challenges/five_logs"]


@on_screen
async def test_with_feedback_a_wrong_claim_is_explained_and_only_a_run_finishes_it():
    async with playing("without_the_coordinator", (80, 24), until=None) as d:
        await d.command("impossible")
        assert "Incorrect: a run reaches the goal" in read_text(d)
        assert "p3 has not voted" in read_text(d)
        await d.press("space")
        assert "Hint: p1 may not decide alone" in read_text(d)
        await d.command("fire p1 DecisionTimeout")
        await d.command("deliver Inquire p1>p3")
        assert "so far p1 has not decided" in read_text(d)
        assert read_completed() == [] and not d.play.opened.solvers_allowed
        await d.command("deliver Decision p3>p1")
        assert "Solved in 3 moves" in read_text(d)
    assert read_completed() == ["challenges/without_the_coordinator"]


def test_an_unanswered_attempt_is_saved_without_the_conclusion():
    assert not scenario.load(Path(save(OpenSession.open("five_logs"), "mine"))).scenario.lesson


def test_feedback_needs_an_answer_and_keeps_it_on_a_web_page():
    source = scenario.load(scenarios.find("five_logs")).source
    Path("task.toml").write_text(source, newline="\n")
    served = scenario.parse(collect(["task.toml"]).read("task.toml").decode(), Path("task.toml"))
    assert served.scenario == scenario.omit_notes(scenario.load(Path("task.toml")).scenario)
    unanswered = source.replace("impossible = true", 'impossible = "?"')
    with pytest.raises(BadInput, match="feedback needs the answer"):
        Task(scenario.parse(unanswered, Path("task.toml")))
