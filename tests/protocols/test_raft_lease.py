"""Facts about leases in Raft: reads for nothing, and no other leader meanwhile."""

from typing import Any

import pytest

from playground.catalog.scenario import load
from playground.catalog.scenarios import find
from playground.protocol import Instant
from playground.protocol.logs import Confirm, Submit
from playground.search import Faults
from playground.session.schedule import FairSchedule
from playground.session.session import Session
from playground.session.state import cost
from protocols.replication import raft_lease
from tests.helpers import played
from tests.protocols.searches import search

NAME = "replication/raft_lease"


def test_no_run_of_two_servers_breaks_a_property() -> None:
    found = search(raft_lease, None, Faults(until=Instant(12)), setup={"n": 2})
    found.check()
    assert found.states == 1849


READ_AND_WRITE = [("p1", Confirm(7)), ("p3", Submit("y"))]


@pytest.mark.parametrize(
    ("trouble", "asks", "states"),
    [
        ("rf_vote_after_restart", READ_AND_WRITE, 13_144),
        ("rf_lease_in_transfer", [], 332),
        pytest.param("rf_lease_in_transfer", READ_AND_WRITE, 131_492, marks=pytest.mark.slow),
    ],
)
def test_where_a_bug_lets_two_lead_the_right_rule_does_not(
    trouble: str, asks: list[Any], states: int
) -> None:
    scenario = load(find(trouble)).scenario
    lines = [line for step in scenario.step[:2] for line in step.do]
    setup = {name: value for name, value in scenario.setup.items() if name != "bug"}
    run = played(NAME, *lines, setup=setup)
    faults = Faults(until=Instant(1))
    found = search(run.world, run.properties, faults, asks=asks)
    found.check()
    assert found.states == states


@pytest.mark.parametrize("n", [1, 2, 3, 5, 7])
def test_the_first_read_costs_a_round_trip_and_the_next_one_nothing(n: int) -> None:
    run = played(NAME, "advance 10", "fire p1 ElectionTimeout", setup={"n": n})
    run.run(FairSchedule(), 6 * (n - 1))
    totals = [cost(run.state)["total"]]
    for number in (1, 2):
        run.execute(f"ask p1 Confirm number={number}")
        run.run(FairSchedule(), 2 * (n - 1) if number == 1 else 0)
        totals.append(cost(run.state)["total"])
        assert str(run.state.last_outputs["p1"].output) == f"Confirmed({number}, 1)"
    assert totals == [6 * (n - 1), 8 * (n - 1), 8 * (n - 1)]


def test_a_lease_is_shorter_by_how_far_clocks_may_differ() -> None:
    run = played(NAME, "advance 12", "fire p1 ElectionTimeout", setup={"n": 3, "rho": 0.5})
    run.run(FairSchedule(), 12)
    run.execute("ask p1 Confirm number=1")
    run.run(FairSchedule(), 4)
    assert vars(run.world.nodes["p1"])["lease"] == 12 + Instant(10, 3)


def leading(*lines: str) -> Session:
    """p1 leads since 10, with a lease until 20; and then this happens."""
    run = played(NAME, "advance 10", "fire p1 ElectionTimeout")
    run.run(FairSchedule(), 12)
    run.execute("ask p1 Confirm number=1")
    run.run(FairSchedule(), 4)
    for line in lines:
        run.execute(line)
    return run


def test_a_lease_is_over_when_the_next_leader_may_begin() -> None:
    run = leading("cut {p1} | {p2,p3}", "advance 10", "fire p3 ElectionTimeout",
                  "deliver PreVote p3>p2", "deliver PreVoted p2>p3", "deliver RequestVote p3>p2",
                  "deliver Vote p2>p3")  # fmt: skip
    assert [vars(node)["state"] for node in run.world.nodes.values()].count("leader") == 2
    assert run.state.broken == ()


def test_who_leads_again_has_to_ask_again() -> None:
    run = leading()
    for old, new in (("p1", "p2"), ("p2", "p1")):
        run.execute(f"ask {old} Transfer to={new}")
        run.run(FairSchedule(), 9)
    assert vars(run.world.nodes["p1"])["state"] == "leader"
    run.execute("ask p1 Confirm number=2")
    assert "2" in str(vars(run.world.nodes["p1"])["reads"])
    run.run(FairSchedule(), 4)
    run.execute("ask p1 Confirm number=3")
    assert str(run.state.last_outputs["p1"].output) == "Confirmed(3, 3)"


def test_an_old_answer_makes_no_new_lease() -> None:
    run = leading("advance 10", "ask p1 Confirm number=2", "deliver Heartbeat p1>p2", "advance 2",
                  "ask p1 Confirm number=2", "deliver HeartbeatReply p2>p1")  # fmt: skip
    assert vars(run.world.nodes["p1"])["lease"] == 30


def test_a_late_word_of_an_old_leader_deposes_nobody() -> None:
    elected = ["fire p3 ElectionTimeout", "deliver PreVote p3>*", "deliver PreVoted *>p3",
               "deliver RequestVote p3>p2", "deliver Vote p2>p3"]  # fmt: skip
    run = leading("ask p1 Transfer to=p2", "cut {p1} | {p2,p3}", "advance 10", *elected, "heal")
    run.execute("deliver TimeoutNow p1>p2")
    assert vars(run.world.nodes["p3"])["state"] == "leader"
    assert vars(run.world.nodes["p2"])["state"] == "follower"
