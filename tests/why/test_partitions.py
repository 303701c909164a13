"""What the banner and `why` say after an everyday partition, crash or loss."""

import pytest

from playground.session.verdicts import run_to_end
from playground.text.styled_text import plain_text
from playground.tui.widgets.property_bar import _fit_verdict
from playground.views.progress import judge_rows
from playground.why import explain, explain_survival
from tests.helpers import played
from tests.why.first_faults import open_protocol


def isolate(name, pid, after):
    session = open_protocol(name)
    rest = ",".join(each for each in session.world.nodes if each != pid)
    for line in (f"run live {after}", f"cut {{{pid}}} | {{{rest}}}", "run live 60"):
        session.execute(line)
    return session


def list_waits(session):
    return {(wait.pids, wait.kind, wait.senders) for wait in explain(session).waits}


@pytest.mark.parametrize(
    ("name", "pid"),
    [("paxos", "a3"), ("multi_paxos", "p3"), ("raft", "p3"), ("raft", "p1"), ("zab", "p3")],
)
def test_a_minority_is_named_first_and_its_partition_is_one_fault(name, pid):
    session = isolate(name, pid, 4)
    [row] = [row for row in judge_rows(session) if row.has_failed]
    for columns in (40, 79, 119):
        assert plain_text(_fit_verdict([row], columns)[0]).startswith(f" ⊘ {pid} is cut off: ")
    found = explain(session)
    assert found.lines[0].startswith(f"{pid} is cut off: ") and "only there" in found.lines[0]
    assert [fault.kind for fault in found.faults] == ["partition"]


@pytest.mark.parametrize(
    ("name", "pid"), [("paxos", "p1"), ("two_phase_commit", "c"), ("best_effort_broadcast", "p1")]
)
def test_a_block_is_not_local_if_the_others_lack_something(name, pid):
    assert explain(isolate(name, pid, 1)).lines[0].startswith(f"{pid} is cut off. Blocked until")


def test_the_others_are_not_said_to_go_on_without_a_majority():
    session = isolate("raft", "p3", 4)
    session.execute("crash p2")
    assert explain(session).lines[0].startswith("Blocked until")


def test_the_messages_that_a_partition_makes_late_are_no_further_faults():
    lines = explain(isolate("three_phase_commit", "p3", 8)).lines
    assert lines[1] == "Not a bug: the model excludes a partition."
    assert "This schedule needs its one fault:" in lines


def test_a_late_message_on_a_working_link_is_a_fault_of_its_own():
    session = played("three_phase_commit", "ask c Begin", "cut {p3} | {c,p1,p2}", "tick")
    fates = run_to_end(explain_survival(session)).fates
    assert [fate.fault.kind for fate in fates] == ["partition", "timing"]


def test_a_follower_waits_for_the_present_leader():
    assert list_waits(isolate("raft", "p3", 4)) == {(("p3",), "AppendEntries", ("p1",))}


def test_nobody_waits_for_a_decision_that_has_not_been_made():
    assert list_waits(isolate("paxos", "p1", 4)) == {(("p1",), "Promise", ("a2", "a3"))}


def test_nobody_waits_for_a_leader_that_has_been_replaced():
    session = open_protocol("multi_paxos")
    for line in ("run live 3", "crash p1", "run live 40"):
        session.execute(line)
    assert list_waits(session) == set()


@pytest.mark.parametrize(
    ("name", "faults"),
    [
        ("paxos", ["crash a1"]),
        ("paxos", ["cut {a1} | {a2,a3,p1,p2}"]),
        ("two_phase_commit", ["crash p3"]),
        ("flood_set", ["crash p3"]),
    ],
)
def test_a_goal_is_shown_as_open_until_something_is_requested(name, faults):
    session = played(name, *faults)
    assert session.verdicts() == {row.name: row.word for row in judge_rows(session)}
    assert not any(row.has_failed for row in judge_rows(session))
    assert any(row.why == "nothing has been requested" for row in judge_rows(session))
    assert explain(session) is None


def test_a_goal_that_needs_no_request_is_blocked_without_one():
    assert "blocked" in {row.word for row in judge_rows(played("raft", "crash p2", "crash p3"))}


def test_a_loss_is_no_excuse_for_a_property_that_is_not_promised():
    asks = "ask p1 Broadcast m=x", "ask p3 Broadcast m=y"
    session = played("cbcast", *asks, "drop CB p3>p2", "deliver CB p1>p3", "deliver CB p3>p1")
    assert explain(session, "total_order").lines[1] == "Not a bug: this model does not promise it."
