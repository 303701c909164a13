"""Raft's properties detect violations in the protocols that extend it."""

import pytest

from tests.helpers import played

pytestmark = pytest.mark.parametrize("protocol", ["raft_snapshots", "raft_joint"])


def forged(kind, link, fields):
    return [f"forge {kind} {link} {fields}", f"deliver {kind} {link}"]


def test_an_equivocating_leader_breaks_the_log(protocol):
    fields = "term=1 prev_index=0 prev_term=0 entries=((1,{}),) commit=1"
    lines = forged("AppendEntries", "p1>p2", fields.format("X"))
    lines += forged("AppendEntries", "p1>p3", fields.format("Y"))
    verdicts = played(protocol, *lines).verdicts()
    assert {verdicts[name] for name in ("same_log", "validity", "log_matching")} == {"violated"}


def test_forged_votes_elect_two_leaders(protocol):
    lines = []
    for link in ("p3>p1", "p3>p2"):
        lines += forged("TimeoutNow", link, "term=0") + forged("Vote", link, "term=1 granted=true")
    assert played(protocol, *lines).verdicts()["one_leader_per_term"] == "violated"


def test_a_forged_commit_makes_a_read_stale(protocol):
    fields = "term=2 prev_index=1 prev_term=1 entries=((2,X),) commit=2"
    lines = ["finish", *forged("AppendEntries", "p2>p3", fields), "ask p1 Confirm number=1"]
    run = played(protocol, *lines, "deliver Heartbeat p1>p2", "deliver HeartbeatReply p2>p1")
    assert run.verdicts()["fresh"] == "violated"


def test_a_minority_commits_nothing(protocol):
    run = played(protocol, "finish")
    assert run.verdicts()["committed"] == "reached"
    for line in ("crash p2", "crash p3", "ask p1 Submit command=A", "run live 50"):
        run.execute(line)
    assert run.verdicts()["committed"] != "reached"
