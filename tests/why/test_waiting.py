"""Waits, blocks that end, livelocks, and the replicas behind an operation."""

from __future__ import annotations

import pytest

from playground.why import explain
from tests.helpers import played
from tests.why.test_explain import lesson, text

PROPOSE = "ask p1 Propose value=A"
FIVE = {"acceptors": 5}


@pytest.mark.parametrize(
    ("protocol", "setup", "lines", "sentence"),
    [
        ("consensus/paxos", {}, f"crash a1; crash a3; {PROPOSE}",
         "p1 waits for Promise from a1 or a3"),
        ("consensus/paxos", FIVE, f"crash a1; crash a2; crash a4; crash a5; {PROPOSE}",
         "p1 waits for Promise from any 2 of a1, a2, a4 and a5"),
        ("consensus/paxos", FIVE, f"cut {{p1,p2,a1}} | {{a2,a3,a4,a5}}; {PROPOSE}",
         "p1 waits for Promise from any 2 of a2, a3, a4 and a5"),
        ("consensus/paxos", {}, f"crash a1; {PROPOSE}; deliver Prepare p1>a2,a3; "
         "deliver Promise *>p1; crash a2", "p1 waits for Accepted from a1 or a2"),
        ("registers/weighted_voting", {"votes": (2, 1, 1, 1), "r": 3, "w": 3},
         "crash S1; crash S2; crash S3; ask r1 Read",
         "r1 waits for Present from S1, or from S2 and S3"),
        ("registers/weighted_voting", {"r": 1, "w": 3}, "crash S1; crash S2; ask w1 Write value=A",
         "w1 waits for Stored from S1 and S2"),
        ("coordination/ricart_agrawala", {"n": 3}, "crash p2; crash p3; ask p1 Enter",
         "p1 waits for Reply from p2 and p3"),
        ("byzantine/pbft", {}, "crash r2; crash r3; ask c1 Call f=write value=A",
         "r0 and r1 wait for ViewChange from r2 or r3"),
        ("registers/abd_atomic", {}, "crash S1; crash S2; ask w1 Write value=A; ask r1 Read",
         "r1 waits for Present from S1 or S2"),
        ("replication/raft", {}, "cut {p1} | {p2,p3}; crash p3", "p2 waits for Vote from p1 or p3"),
    ],
)  # fmt: skip
def test_a_wait_says_which_senders_would_do(protocol, setup, lines, sentence):
    session = played(protocol, *lines.split("; "), "run fifo 40", setup=setup)
    assert sentence in map(str.strip, explain(session).lines)


@pytest.mark.parametrize(
    ("name", "waiting"),
    [
        ("bb_n3", {"s", "p1"}),
        ("tpc_block", {"p1", "p2", "p3"}),
        ("tree_inner_crash", {"p4", "p5"}),
        ("3pc_quorum", {"p1"}),
        ("cap_paxos_trick", {"p1", "p2"}),
        ("rf_rejoin", {"p3"}),
        ("dy_strict", {"n1"}),
    ],
)
def test_all_nodes_that_wait_are_named_and_none_that_is_done(name, waiting):
    assert {pid for wait in explain(lesson(name)).waits for pid in wait.pids} == waiting


def test_a_quorum_is_enough_although_the_goal_also_needs_the_nodes_that_stay_cut_off():
    cut = "cut {p1} | {p2,a1,a2,a3}"
    found = explain(played("consensus/paxos", cut, PROPOSE, "run fifo 40"), "decided")
    assert "p1 waits for Promise from any 2 of a1, a2 and a3" in map(str.strip, found.lines)
    found = explain(played("replication/raft", "cut {p1} | {p2} | {p3}", "run fifo 60"))
    assert all(len(enough) == 1 for wait in found.waits for enough in wait.enough)


def test_a_block_that_has_ended_is_explained_with_its_end():
    session = lesson("tpc_block")
    found = explain(session)
    assert found.lines[0] == f"The goal Termination (decided) was blocked at step {found.step}."
    assert found.lines[-1].split() == [str(found.step + 1), "c", "recovers"]
    assert found.to_json()["ended"] == found.step + 1
    assert explain(session, "decided").step == found.step
    assert explain(session, "agreement") is None


def test_a_goal_that_only_lacked_a_request_was_not_blocked():
    assert explain(played("consensus/paxos", "crash a1", "recover a1", PROPOSE, "finish")) is None


@pytest.mark.parametrize("name", ["px_duel", "synod_duel", "mp_two_leaders", "reg_of_duel"])
def test_duelling_leaders_preempt_each_other_within_the_cycle(name):
    found = explain(lesson(name)).to_json()
    first, last = found["cycle"]
    assert {(p["node"], p["victim"]) for p in found["preemptions"]} == {("p1", "p2"), ("p2", "p1")}
    assert all(first <= p["step"] <= last for p in found["preemptions"])


def test_a_preemption_names_the_message_that_is_refused():
    assert "a1, a2 and a3 answer p2's Accept with AcceptRefused" in text("px_duel")
    assert "p3 answers p1's RequestVote with Vote term 3 · denied" in text("rf_split_vote")


def test_a_read_that_returns_while_a_write_is_in_flight_is_no_livelock():
    read = "ask r1 Read", "deliver Load r1>R", "deliver Loaded R>r1"
    session = played("shared_registers", "ask w1 Write value=B", *read, *read)
    assert "livelock" not in session.verdicts().values()


def test_a_cycle_without_rivals_has_no_preemption():
    found = explain(lesson("flp_ben_or"))
    assert found.cycle and not found.preemptions


@pytest.mark.parametrize(
    ("name", "links"),
    [
        ("abd_inversion", ["S1>w1 S2>w1", "w1>S1", "S1>r1 S2>r1", "S2>r2 S3>r2"]),
        ("dy_sloppy_stale", ["n4>n1", "n3>n2"]),
        ("pbft_stale_read", ["r0>c1 r1>c1 r2>c1", "r0>c2 r1>c2 r2>c2"]),
    ],
)
def test_each_operation_of_a_stale_read_names_its_replicas(name, links):
    replies = explain(lesson(name)).replies
    assert [" ".join(f"{e.src}>{e.dst}" for e in each.messages) for each in replies] == links


@pytest.mark.parametrize(
    ("protocol", "lines", "noun"),
    [
        ("bully", "ask p1 Elect; advance 1.5", "a message delay of more than 1"),
        ("lease_service", "clock h1 rate=0.5", "a rate of 0.5 for h1's clock"),
        ("lease_service", "clock h1 offset=3", "a jump of 3 in h1's clock"),
        ("register_channel", "crash R", "a failure of the shared memory R"),
        (
            "register_channel",
            "ask p1 Transmit to=p2 body=a; drop *",
            "a drop of an access to memory",
        ),
        ("paxos", "forge Decide p1>a1 value=X", "forged Decide messages"),
        ("two_phase_commit", "ask p1 Heuristic outcome=abort", "the input Heuristic at p1"),
        ("paxos", "crash a1; crash a2", "2 crashes (it allows 1 here)"),
        ("paxos", "corrupt a1", "1 traitor (it allows none here)"),
    ],
)
def test_what_the_model_excludes_is_a_noun_phrase(protocol, lines, noun):
    assert played(protocol, *lines.split("; ")).state.outside[0].breach.noun == noun


def test_an_ended_failure_suggests_no_property_that_has_nothing_to_explain():
    session = lesson("omega_stabilises")
    found = explain(session)
    assert found.ended and all(explain(session, name) for name in found.others)


def test_a_forged_reply_is_among_those_that_a_read_saw():
    (read,) = [each for each in explain(lesson("abd_forge_value")).lines if "Returned X" in each]
    assert "Present X · t 9 · op (0,1) from S2" in read


def test_a_clock_that_is_set_jumps():
    assert explain(lesson("pc_skew")).lines[-1].endswith("p1's clock jumps by 5")
