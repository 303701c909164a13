"""Protocols at the edges of their options, and the limits that their pages state."""

import pytest

from playground.testing import fuzz, load
from tests.helpers import played


def test_a_negative_withdrawal_is_declined():
    run = played("atm_bank", "ask atm Withdraw amount=-5", "run fifo 10")
    assert run.world.nodes["bank"].balance == 1000
    assert run.world.nodes["bank"].refused == {1}


def test_a_tuned_timeout_recovers_from_two_beats_that_arrive_together():
    burst = ["advance 10", "deliver Heartbeat *>*", "fire * Beat", "deliver Heartbeat *>*"]
    mistake = ["advance 1", "fire * Check", "advance 9", "fire * Beat", "deliver Heartbeat *>*"]
    run = played("fixed_timeout", *burst, *mistake, setup={"n": 2, "tuned": True})
    for _ in range(20):
        run.execute("run live 1")
        assert not run.world.nodes["p1"].suspected


def test_a_late_gather_does_not_reopen_a_call_of_the_literal_synod():
    run = played(
        "synod_ofcons", "ask p2 Propose value=A", "deliver Read p2>p3", "deliver Gather p3>p2",
        "deliver Impose p2>p3", "ask p3 Propose value=B", "ask p1 Propose value=C", "run live 27",
        setup={"mode": "literal"},
    )  # fmt: skip
    assert any(node.phase == "imposing" for node in run.world.nodes.values())
    assert run.verdicts()["returns"] == "reached"


@pytest.mark.parametrize("kind", ["atomic", "regular", "safe"])
def test_consensus_is_not_promised_over_safe_registers(kind):
    result = fuzz(load("ofcons_registers"), 1_000, setup={"kind": kind}).check()
    assert ("agreement" in result.checked) == (kind != "safe")


@pytest.mark.parametrize("wait", ["all", "all_or_suspected", "n_minus_f"])
def test_a_crash_blocks_only_the_synchronizer_that_waits_for_all(wait):
    run = played(
        "round_synchronizer", "crash p3", "ask p1 Propose value=A", "ask p2 Propose value=B",
        "suspect p1 p3", "suspect p2 p3", "run live 50", setup={"wait": wait},
    )  # fmt: skip
    assert (run.verdicts()["decided"] == "reached") == (wait != "all")


def test_a_participant_that_missed_a_presumed_abort_must_abort_itself():
    run = played(
        "two_phase_commit", "ask c Begin", "fire c VoteTimeout", "drop Prepare c>p1",
        "drop Decision c>p1", "run live 50", setup={"presume": "abort"},
    )  # fmt: skip
    assert run.world.nodes["p1"].state == "working"
    run.execute("ask p1 LocalAbort")
    assert run.verdicts()["decided"] == "reached"


@pytest.mark.parametrize(
    ("name", "write", "goal"),
    [
        ("mixture", "PayIn amount=1", "same_balance"),
        ("causal_store", "Put value=A key=x", "converged"),
    ],
)
def test_a_partly_sent_write_spreads_once_its_writer_recovers(name, write, goal):
    run = played(name, f"ask p1 {write}", "crash p1", "drop * p1>p3", "run live 50")
    assert run.verdicts()[goal] != "reached"
    run.execute("recover p1")
    run.execute("run live 50")
    assert run.verdicts()[goal] == "reached"


@pytest.mark.slow
def test_a_lost_decision_is_no_bug_of_synod():
    fuzz(load("synod_ofcons"), 8_000, setup={"jump": True}).check()


def test_a_lost_message_is_no_bug_of_a_lossy_link():
    fuzz(load("links"), 1_000, setup={"loss": True}).check()
