"""Facts about two-phase commit in a tree: what it costs, and that no crash splits it."""

import pytest

from playground.protocol import commit
from playground.search import Faults
from playground.session.state import cost
from protocols.commit import tree_commit
from tests.helpers import played
from tests.protocols.searches import search

NAME = "commit/tree_commit"


@pytest.mark.parametrize(("n", "width", "depth"), [(1, 1, 0), (4, 3, 1), (4, 1, 3), (13, 3, 2)])
def test_it_takes_three_delays_for_each_level(n: int, width: int, depth: int) -> None:
    run = played(NAME, "ask p1 Begin", "finish", setup={"n": n, "width": width})
    costs = cost(run.state)
    assert (costs["total"] - costs["messages"].get("Ack", 0), costs["delays"]) == (
        3 * (n - 1), 3 * depth,
    )  # fmt: skip
    assert {vars(site)["outcome"] for site in run.world.nodes.values()} == {"commit"}


def test_no_crash_and_no_impatience_breaks_a_property() -> None:
    faults = Faults(timers=1, crashes=1, recoveries=1, crash_points=9)
    setup = {"n": 3, "width": 1}
    found = search(tree_commit, None, faults, setup=setup)
    found.check()
    assert found.states == 3113


def test_a_veto_at_a_leaf_aborts_all() -> None:
    run = played(NAME, "ask p5 Refuse", "ask p1 Begin", "finish")
    assert {vars(site)["outcome"] for site in run.world.nodes.values()} == {"abort"}


def test_who_still_collects_votes_gives_no_answer() -> None:
    run = played(NAME, "ask p1 Begin", "deliver PREPARE *>*", "deliver PREPARE p2>p4",
                 "fire p4 Impatience", "deliver INQUIRE p4>p2", "finish")  # fmt: skip
    assert {vars(site)["outcome"] for site in run.world.nodes.values()} == {"commit"}


def test_a_root_that_has_forgotten_the_transaction_aborts() -> None:
    run = played(NAME, "ask p1 Begin", "drop * *>*", "crash p1", "recover p1")
    assert vars(run.world.nodes["p1"])["outcome"] == "abort"  # at once, and not after a timeout
    run.execute("finish")
    assert {site.outcome for site in run.world.all(tree_commit.Site)} == {"abort"}
    assert run.verdicts()["decided"] == "reached"


@pytest.mark.parametrize("effects", [1, 2])
def test_a_root_that_crashes_before_logging_the_outcome_keeps_its_vote(effects: int) -> None:
    voting = "ask p1 Begin", "deliver PREPARE p1>p2", "deliver VOTE p2>p1"
    crash = f"crash p1 after={effects}", "recover p1"
    run = played(NAME, *voting, *crash, "finish", setup={"n": 2})
    assert {voted.vote for _, voted in run.world.seen(commit.votes)} == {"yes"}
    assert {site.outcome for site in run.world.all(tree_commit.Site)} == {"abort"}
    assert run.state.broken == ()
