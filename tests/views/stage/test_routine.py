"""Idle heartbeats fold into one row, which hides nothing else and states no wrong count."""

import pytest

from playground.catalog.joining import NarratedStep
from playground.text.styled_text import plain_text
from playground.views.hues import Hues
from playground.views.selection import Selection
from playground.views.stage import routine
from playground.views.stage.captions import describe_selection, draw_headline
from playground.views.stage.past import StagePast
from playground.views.stage.scene import Look, Scene
from playground.views.step_log import CHUNK_STEPS, StepLog
from tests.views.stage.drawing import history, play

ELECTED = "fire p1 ElectionTimeout", "deliver RequestVote *", "deliver Vote *"
BEAT = "fire p1 Beat", "deliver AppendEntries *", "deliver Appended *"


def watch(session):
    return StagePast(StepLog(session))


def list_contents(past, session):
    return [row.content for row in past.list_rows(session.state, 20, routines=True)]


def list_folded(past, session):
    return [each.steps for each in list_contents(past, session) if "idle events" in each.caption]


@pytest.fixture
def settled():
    """A Raft cluster that p1 leads, after some idle heartbeats."""
    return play("raft", *ELECTED, *BEAT * 5)


def test_heartbeats_fold_once_they_repeat():
    session = play("raft", *ELECTED, *BEAT[1:], *BEAT)
    assert not any("idle" in row for row in history(session))
    first = session.state.step - 1  # the replies to the heartbeat that announced the commit
    for command in BEAT * 2:
        session.execute(command)
    assert list_folded(watch(session), session) == [range(first, first + 12)]
    assert history(session)[-1] == f"{first + 11} 12 idle events: Appended, Beat, AppendEntries"


def test_a_run_that_is_watched_keeps_an_exact_count_and_its_older_rows():
    session = play("raft", "run live 100")
    past = watch(session)
    *older, folded = list_contents(past, session)
    for _ in range(12):
        session.execute("run live 100")
        *rows, newest = list_contents(past, session)
    assert rows == older
    assert newest.caption.startswith(f"{1301 - folded.steps.start:,} idle events: ")


def test_after_a_jump_the_row_has_no_count_and_few_steps_are_replayed():
    session = play("raft", "run live 1000")
    past = watch(session)
    [row] = past.list_rows(session.state, 20, routines=True)
    assert row.content.caption.startswith("idle events: ")
    assert row.follows_gap
    assert len(past.log._cache) <= routine.MAX_TRACED_STEPS + 2 * CHUNK_STEPS


def test_a_routine_that_outgrows_the_view_has_no_count(monkeypatch):
    monkeypatch.setattr(routine, "MAX_FOLDED_STEPS", 50)
    assert history(play("raft", "run live 100"))[-1].startswith("…100 idle events: ")


@pytest.mark.parametrize(
    "commands",
    [
        ["drop AppendEntries p1>p2"],
        ["duplicate AppendEntries p1>p2", "deliver AppendEntries p1>p2"],
        ["crash p3"],
        ["cut p1>p3"],
        ["ask p1 Submit command=B"],
    ],
)
def test_faults_changes_and_outputs_keep_their_rows(settled, commands):
    for command in "fire p1 Beat", *commands, "run live 60":
        settled.execute(command)
    past = watch(settled)
    rows = past.list_rows(settled.state, 200, routines=True)
    assert [step for row in rows for step in row.content.steps] == [*range(1, len(past.log) + 1)]
    folded = [
        past.log[n] for row in rows if "idle" in row.content.caption for n in row.content.steps
    ]
    assert folded
    for logged in folded:
        record = logged.record
        assert record.verb in ("deliver", "fire")
        assert not (record.changes or record.outputs or record.mishap)
        assert not (logged.flight and logged.flight.made)


def test_a_cited_step_splits_a_routine():
    session = play("raft", "run live 100")
    past = watch(session)
    [whole] = list_folded(past, session)
    past.find_mark = {60: ("cause", "key")}.get
    assert list_folded(past, session) == [range(whole.start, 60), range(61, 101)]
    past.until = 60
    assert list_contents(past, session)[-1].steps == range(60, 61)


def test_scrolling_into_a_routine_shows_all_of_it():
    session = play("raft", "run live 100", "crash p3")
    past = watch(session)
    [whole] = list_folded(past, session)
    past.until = whole.start
    assert list_contents(past, session)[-1].steps == whole


def test_an_undo_shortens_a_routine_and_a_branch_replaces_it():
    session = play("raft", "run live 100")
    past = watch(session)
    [whole] = list_folded(past, session)
    session.execute("goto 60")
    assert list_folded(past, session) == [range(whole.start, 61)]
    session.execute("ask p1 Submit command=A")
    session.execute("run live 39")
    assert list_contents(past, session) == list_contents(watch(session), session)
    assert not any(61 in steps for steps in list_folded(past, session))


@pytest.mark.parametrize(("words", "folds"), [({"heartbeats"}, False), (set(), True)])
def test_a_scripted_step_folds_unless_it_is_narrated(words, folds):
    session = play("raft", "run live 100")
    look = Look(narrated=NarratedStep(0, frozenset(words), 0))
    scene = Scene(Selection(session.state), [], Hues(), look, watch(session))
    for rows in scene.list_past(5), scene.list_narrated():
        assert ("idle events" in rows[-1].content.caption) == folds


def test_a_leaders_election_timeout_is_said_to_have_no_effect(settled):
    settled.execute("ask p1 Submit command=A")
    settled.execute("fire p1 ElectionTimeout")
    state = settled.state
    assert history(settled)[-1] == f"{state.step} ◷ no effect: ElectionTimeout"
    headline = draw_headline(StepLog(settled), state, state.step - 1, 78)
    assert plain_text(headline) == "No effect: p1 only restarted its ElectionTimeout timer."
    selection = Selection(state)
    selection.select(settled.last().action)
    _, preview = describe_selection(settled, selection, 78)
    assert plain_text(preview) == "No effect: p1 would only restart the timer."


def test_a_followers_election_timeout_has_an_effect(settled):
    settled.execute("fire p2 ElectionTimeout")
    assert history(settled)[-1] == f"{settled.state.step} ◷ ElectionTimeout"


def test_time_alone_is_no_routine():
    session = play("heartbeat", "deliver *", "advance 1", "advance 1", "advance 1")
    assert history(session)[-1].endswith("the time is now 3")
