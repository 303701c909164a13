"""Zab: costs, failover, retransmission and primary order."""

import pytest

from playground.session.state import cost
from playground.testing import fuzz, load
from tests.helpers import played

NAME = "replication/zab"
RUN = "run live 150"
HANDSHAKE = ["CEpoch", "NewEpoch", "AckEpoch", "NewLeader", "AckLeader", "CommitLeader"]
BROADCAST = ["Propose", "Ack", "Commit"]
SUBMIT = "ask p1 Submit command="


def deliver(*kinds):
    return [f"deliver {kind} *>*" for kind in kinds]


def established(*lines, n=3):
    return played(NAME, "leader * p1", *deliver(*HANDSHAKE), *lines, setup={"n": n})


def delivered(run):
    return ["".join(t.command for t in s.history[: s.delivered]) for s in run.world.nodes.values()]


@pytest.mark.parametrize("n", [2, 3, 4, 7])
def test_an_epoch_takes_six_messages_per_follower_and_a_transaction_three(n):
    before = cost(established(n=n).state)
    run = established(SUBMIT + "A", *deliver(*BROADCAST), n=n)
    after = cost(run.state)
    assert (before["total"], after["total"]) == (6 * (n - 1), 9 * (n - 1))
    assert after["stable_writes"] - before["stable_writes"] == n
    assert delivered(run) == ["A"] * n


def test_a_single_server_is_its_own_quorum():
    run = played(NAME, SUBMIT + "A", "leader * p1", SUBMIT + "B", setup={"n": 1})
    assert delivered(run) == ["AB"]


@pytest.mark.parametrize("omega", ["detectors/scripted", "detectors/omega"])
@pytest.mark.parametrize("fault", [("crash p1", "recover p1"), ("cut {p1} | {p2,p3}", "heal")])
def test_the_live_schedule_replaces_a_failed_primary(fault, omega):
    lines = [SUBMIT + "A", RUN, fault[0], RUN, "ask p3 Submit command=B", RUN]
    run = played(NAME, *lines, setup={"omega": omega})
    assert delivered(run)[1:] == ["AB", "AB"]
    assert [request.reply is not None for request in run.state.requests] == [True, True]
    run.execute(fault[1])
    run.execute("run live 400")
    assert delivered(run) == ["AB"] * 3 and not run.state.broken


@pytest.mark.parametrize(("pid", "epoch"), [("p1", 2), ("p2", 1)])
def test_only_a_restart_of_the_primary_needs_a_new_epoch(pid, epoch):
    run = established(SUBMIT + "A", f"crash {pid}", f"recover {pid}", "leader * p1", RUN)
    assert delivered(run) == ["A"] * 3
    assert {server.current for server in run.world.nodes.values()} == {epoch}


@pytest.mark.parametrize("lost", HANDSHAKE + BROADCAST)
def test_every_kind_of_message_is_retransmitted(lost):
    kinds = HANDSHAKE + BROADCAST
    before = deliver(*kinds[: kinds.index(lost)])
    run = played(NAME, "leader * p1", SUBMIT + "A", *before, "drop * *>*", "finish")
    assert delivered(run) == ["A"] * 3


def test_a_late_new_leader_message_keeps_accepted_transactions():
    run = established(SUBMIT + "A", "deliver Propose p1>p2", "replay m7", "deliver NewLeader p1>p2")
    assert len(run.world.nodes["p2"].history) == 1


def test_a_promise_survives_a_crash_and_shuts_out_the_old_primary():
    promise = ["leader p2 p2", "leader p3 p2", *deliver("CEpoch", "NewEpoch")]
    restart = ["crash p3", "recover p3", "leader p3 p1"]
    run = established(*promise, *restart, SUBMIT + "A", "deliver Propose p1>p3")
    assert run.world.nodes["p3"].history == ()


def test_a_minority_commits_nothing():
    run = established("crash p3", "crash p4", SUBMIT + "A", "finish", n=4)
    assert delivered(run) == [""] * 4 and run.verdicts()["committed"] == "blocked"


def test_a_forged_history_violates_global_order_and_validity():
    run = established(
        "forge NewLeader p1>p2 epoch=1 history=(Transaction(1, 1, X), Transaction(0, 1, Y))",
        "forge Commit p1>p2 epoch=1 counter=1",
        *deliver("NewLeader", "Commit"),
    )
    assert {broken.property for broken in run.state.broken} >= {"global_order", "validity"}


def test_it_orders_the_requests_of_a_state_machine_across_a_failover():
    lines = ["ask c1 Call f=add value=2", RUN, "crash p1", "ask c2 Call f=read", RUN]
    run = played("state_machine", *lines, setup={"order": NAME})
    assert run.state.last_outputs["c2"].output.result == 2 and not run.state.broken


@pytest.mark.slow
@pytest.mark.parametrize("n", [3, 4, 5])
def test_fuzzing_finds_no_bug(n):
    fuzz(load(NAME), steps=10_000, setup={"n": n}).check()
