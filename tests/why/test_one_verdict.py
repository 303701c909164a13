"""The bar, `play`, `why`, slides and expectations give one run the same verdict."""

import pytest

from playground.catalog.scenario import parse
from playground.cli.play_text import describe_verdicts
from playground.session.verdicts import run_to_end
from playground.teaching.grading.challenge import Task
from playground.views.progress import judge_rows
from playground.why import analysis, answer_why, explain, replay
from playground.why.analysis import BUG_IN_REPLAY, settle_blames
from playground.why.summary.assumptions import describe_excuse
from tests.helpers import playback, played
from tests.why.explanations import play, read

HARMLESS = ("forge Decide p2>a3 value=X", "drop Decide p2>a3")
HARMFUL = ("forge Decide p2>a3 value=X", "deliver Decide p2>a3")
PREPARED = ("ask p1 Propose value=A", "deliver Prepare p1>*", "deliver Promise *>p1")
BUGGY = {"bug": "decide_on_accept"}

LEFT = "the run left the model with forged Decide messages"
EXCUSED = "not a bug: the model excludes forged Decide messages"


def read_bar(session):
    return next(row for row in judge_rows(session) if row.is_alarm).blame.clause()


@pytest.mark.parametrize(
    ("lines", "verdict"),
    [
        ((*HARMLESS, *PREPARED, "deliver Accept p1>a1"), BUG_IN_REPLAY),
        ((*HARMLESS, *PREPARED, "fire p1 Retry", "deliver Accept p1>a1"), BUG_IN_REPLAY),
        (HARMFUL, EXCUSED),
    ],
)
def test_only_a_replay_excuses_a_violation(lines, verdict):
    session = played("paxos", *lines, setup=BUGGY)
    assert read_bar(session) == LEFT
    assert verdict in next(describe_verdicts(session))[0]
    assert read_bar(session) == verdict
    for each in (session, played("paxos", *lines, setup=BUGGY)):
        assert explain(each).blame.clause() == verdict


def test_a_verdict_outlasts_later_events_but_not_its_branch():
    session = played("paxos", *HARMFUL, setup=BUGGY)
    run_to_end(settle_blames(session))
    session.execute("ask p1 Propose value=A")
    assert read_bar(session) == EXCUSED
    for line in ("goto 0", "forge Decide p2>a2 value=X", "deliver Decide p2>a2"):
        session.execute(line)
    assert read_bar(session) == LEFT


def test_a_replay_that_is_too_long_excuses_nothing(monkeypatch):
    monkeypatch.setattr(analysis, "LOOKAHEAD_WORK", 0)
    session = played("paxos", *PREPARED, *HARMFUL)
    assert LEFT in next(describe_verdicts(session))[0]
    assert explain(session).blame.clause() == EXCUSED
    monkeypatch.setattr(replay, "MAX_REPLAYED_STEPS", 0)
    found = explain(session)
    assert found.blame.clause() == LEFT and not describe_excuse(found).wordings


def test_why_names_the_blocked_goals_beside_a_violation():
    session = played("paxos", "ask p1 Propose value=A", *HARMFUL, "crash a1", "crash a2")
    blocked = {row.name for row in judge_rows(session) if row.word == "blocked"}
    found = run_to_end(answer_why(session)).failure
    assert found.verdict == "violated" and "chosen" in blocked
    assert blocked <= {*found.others}


def test_why_calls_no_open_goal_failed():
    assert read(play("paxos", "crash a1")).endswith("and no goal is blocked.")


@pytest.mark.parametrize(("status", "ok"), [("open", True), ("blocked", True), ("reached", False)])
def test_an_open_goal_also_meets_a_stored_expectation_of_blocked(status, ok):
    lesson = playback(
        f'title = "T"\nprotocol = "paxos"\nend.chosen = "{status}"\n[[step]]\ndo = ["crash a1"]'
    )
    list(lesson.play())
    assert [(each.ok, each.word) for each in lesson.end()] == [(ok, "open")]


def test_a_stored_solution_that_blocks_a_goal_before_any_request_still_wins(tmp_path):
    source = 'title = "T"\nprotocol = "paxos"\n[[step]]\nsay = "Go."\n'
    source += '[challenge]\ngoal = "search chosen crashes=2"'
    assert not Task(parse(source, tmp_path / "task.toml")).grade(["crash a1", "crash a2"]).wrong
