"""Facts about Paxos Commit: what it costs wherever its roles live, and what it survives."""

from typing import Any

import pytest

from playground.session.state import cost
from playground.testing import BadInput, Faults, load, simulate
from tests.helpers import played, session
from tests.protocols.searches import search

NAME = "commit/paxos_commit"
COMMIT = load(NAME)


def costs(N: int, F: int, faster: bool, colocated: str) -> tuple[int, int]:
    """Messages and delays of Gray and Lamport (2006)."""
    if faster:
        messages = {"none": N * (2 * F + 3), "leader": N * (2 * F + 3) - 1}
        return messages.get(colocated, (N - 1) * (2 * F + 3)), 3 if colocated == "full" else 4
    messages = {"none": N * F + 3 * N + F + 1, "leader": N * F + 3 * N + F - 1}
    at_home = F == 0 and colocated != "none"  # the only acceptor lives with the leader
    return messages.get(colocated, N * (F + 3) - 3), (4 if colocated == "full" else 5) - at_home


@pytest.mark.parametrize("colocated", ["none", "leader", "full"])
@pytest.mark.parametrize("faster", [False, True])
@pytest.mark.parametrize(("N", "F"), [(3, 0), (3, 1), (5, 1), (5, 2)])
def test_it_costs_what_gray_and_lamport_say(N: int, F: int, faster: bool, colocated: str) -> None:
    setup: dict[str, Any] = {"participants": N, "F": F, "faster": faster, "colocated": colocated}
    spent = cost(played(NAME, "ask p1 Begin", "finish", setup=setup).state)
    assert (spent["total"], spent["delays"]) == costs(N, F, faster, colocated)
    assert spent["stable_writes"] == N + F + 1 + N  # votes, the acceptors' logs, and outcomes


def test_without_spare_acceptors_it_costs_as_much_as_two_phase_commit() -> None:
    two_phase = played("commit/two_phase_commit", "ask p1 Begin", "finish")
    acks = cost(two_phase.state)["messages"]["Ack"]
    assert costs(3, 0, faster=False, colocated="leader")[0] == cost(two_phase.state)["total"] - acks


def test_nothing_breaks_if_one_of_them_crashes() -> None:
    setup = {"participants": 2}
    result = search(COMMIT.module, faults=Faults(timers=0, crashes=1), setup=setup)
    assert (result.complete, result.violation) == (True, None)


@pytest.mark.slow
@pytest.mark.parametrize("setup", [{"participants": 1}, {"participants": 2, "F": 0}])
def test_nor_if_leaders_take_over(setup: dict[str, int]) -> None:
    result = search(COMMIT.module, faults=Faults(timers=1, crashes=1), setup=setup)
    assert (result.complete, result.violation) == (True, None)


@pytest.mark.parametrize("faster", [False, True])
@pytest.mark.parametrize("colocated", ["none", "leader", "full"])
def test_no_random_faults_break_it(colocated: str, faster: bool) -> None:
    setup = {"colocated": colocated, "faster": faster}
    chaos = {"loss": 0.2, "duplicate": 0.1, "crash": 1}
    summary = simulate(COMMIT, 5, setup=setup, schedule="random", **chaos)
    assert not summary.violations


@pytest.mark.parametrize("down", ["l1", "a1", "a3"])
def test_all_decide_though_one_is_down(down: str) -> None:
    run = played(NAME, "ask p1 Begin", f"crash {down}", "run fifo 200")
    assert run.verdicts()["decided"] == "reached"


def test_a_participant_can_abort_before_its_vote_only() -> None:
    run = played(NAME, "ask p2 LocalAbort", "ask p1 Begin", "ask p1 LocalAbort", "finish")
    assert {vars(run.world.nodes[p])["state"] for p in ("p1", "p2", "p3")} == {"aborted"}
    assert run.state.broken == ()


def test_who_is_asked_again_does_not_change_its_vote() -> None:
    run = played(NAME, "ask p1 Begin", "ask p1 PrepareNow", "ask p1 LocalAbort", "finish")
    run.execute("ask p1 PrepareNow")
    run.execute("finish")
    assert {vars(run.world.nodes[p])["state"] for p in ("p1", "p2", "p3")} == {"committed"}
    assert cost(run.state)["total"] == costs(3, 1, faster=False, colocated="none")[0]


@pytest.mark.parametrize(
    ("before", "outcome"), [((), "aborted"), (("deliver PREPARE l1>p2",), "committed")]
)
def test_who_comes_back_aborts_unless_it_has_voted(before: tuple[str, ...], outcome: str) -> None:
    lines = "ask p1 Begin", "deliver BEGIN p1>l1", *before
    run = played(NAME, *lines, "crash p2", "recover p2", "finish")
    assert {vars(run.world.nodes[p])["state"] for p in ("p1", "p2", "p3")} == {outcome}


def test_locks_are_kept_from_the_vote_to_the_decision() -> None:
    run = played(NAME, "ask p1 Begin", "ask p1 Lock tx=T2")
    assert "T2" not in str(run.state.last_outputs)
    run.execute("finish")
    run.execute("ask p1 Lock tx=T2")
    assert "T2" in str(run.state.last_outputs)


@pytest.mark.parametrize(
    ("setup", "why"),
    [
        ({"participants": 0}, "needs a participant"),
        ({"F": -1}, "must not be negative"),
        ({"participants": 2, "colocated": "full"}, "cannot host 3 acceptors"),
    ],
)
def test_impossible_sizes_are_refused(setup: dict[str, Any], why: str) -> None:
    with pytest.raises(BadInput, match=why):
        session(NAME, setup)


def test_a_leader_that_takes_over_announces_the_outcome_in_the_faster_variant_too() -> None:
    lost = "ask p1 Begin", "deliver Start p1>l1", "drop * *>*", "fire l1 Timeout"
    run = played(COMMIT.name, *lost, *["deliver *"] * 5, setup={"faster": True})
    assert run.verdicts()["decided"] == "reached"


UNANNOUNCED = "deliver Start p1>l1", "drop *", "fire l1 Timeout", *["deliver *"] * 4, "drop *"


@pytest.mark.parametrize(
    "lines",
    [
        ("crash l1", "ask p1 Refuse", "ask p1 Begin"),
        ("ask p1 Refuse", "ask p1 Begin", "drop *", "crash p1", "recover p1"),
        ("ask p1 Begin", *UNANNOUNCED),
        ("ask p1 Begin", *UNANNOUNCED, "crash p1"),
    ],
)
def test_a_participant_that_missed_prepare_learns_of_the_abort(lines):
    run = played(NAME, *lines, "finish")
    assert (run.world.nodes["p3"].state, run.outside()) == ("aborted", [])
