"""Facts about replicated two-phase commit: what it costs, and that a crash holds up nobody."""

import pytest

from playground.session.state import cost
from playground.testing import Faults, load, simulate
from tests.helpers import played
from tests.protocols.searches import search

NAME = "commit/spanner_style"
COMMIT = load(NAME)


@pytest.mark.parametrize("n", [2, 3, 5])
def test_each_record_costs_a_round_of_paxos(n: int) -> None:
    spent = cost(played(NAME, "ask p1 Begin", "finish", setup={"n": n}).state)
    assert (spent["total"], spent["delays"]) == ((n - 1) * (5 * n + 6), 11)


def test_it_stands_on_other_consensus_too() -> None:
    run = played(NAME, "ask p1 Begin", "finish", setup={"log": "consensus/synod_ofcons"})
    assert run.verdicts()["decided"] == "reached"


def test_nothing_breaks_if_one_of_two_crashes() -> None:
    faults = Faults(crashes=1, recoveries=0, timers=0)
    result = search(COMMIT.module, faults=faults, setup={"n": 2})
    assert (result.complete, result.violation) == (True, None)


def test_no_random_faults_break_it() -> None:
    summary = simulate(COMMIT, 8, schedule="random", loss=0.1, crash=1)
    assert not summary.violations
    assert summary.verdicts()["decided"] == {"reached": 8}


@pytest.mark.parametrize("crashed", ["p1", "p2", "p3"])
def test_all_others_decide_without_it(crashed: str) -> None:
    run = played(NAME, "ask p1 Begin", "run fifo 3", f"crash {crashed}", "finish")
    assert run.verdicts()["decided"] == "reached"


def test_one_veto_aborts_all_shards() -> None:
    run = played(NAME, "ask p2 Refuse", "ask p1 Begin", "finish")
    assert {vars(zone)["known"]["outcome"] for zone in run.world.nodes.values()} == {"abort"}


def test_the_locks_of_a_shard_are_free_after_the_outcome() -> None:
    run = played(NAME, "ask p1 Begin", "ask p1 Lock tx=T2")
    assert "T2" not in str(run.state.last_outputs)
    run.execute("finish")
    run.execute("ask p1 Lock tx=T2")
    assert "T2" in str(run.state.last_outputs)
