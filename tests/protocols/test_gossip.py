"""Facts about gossip: how many rounds it takes, and that nobody makes news up."""

from math import log, log2
from statistics import median

import pytest

from playground.catalog.catalog import load
from playground.session.simulate import Plan, simulate
from tests.helpers import played, session

GOSSIP = load("available/gossip")


def rounds(style: str, n: int, runs: int = 8) -> list[float]:
    plan = Plan(GOSSIP, {"n": n, "style": style}, policy="random")
    outcomes = simulate(plan, runs=runs).outcomes
    return [float(number) for outcome in outcomes for number in outcome.measures["rounds"]]


@pytest.mark.parametrize("n", [8, 16])
def test_pushed_news_need_about_log2_n_and_ln_n_rounds(n: int) -> None:
    assert abs(median(rounds("push", n)) - log2(n) - log(n)) < 2


@pytest.mark.slow
def test_it_is_quicker_to_tell_and_to_ask() -> None:
    assert median(rounds("both", 16)) < median(rounds("pull", 16)) < median(rounds("push", 16))


def test_a_rumour_may_leave_some_without_it() -> None:
    assert len(rounds("rumor", 5, runs=8)) < 8
    assert session("available/gossip", {"style": "rumor"}).world.rules.model.gives_up == (
        "all_know",
    )


def test_news_travels_one_hop_in_a_round() -> None:
    run = played(
        GOSSIP.name, "ask p1 Learn", "tick", "choose p2 Call pid=p1", "choose p3 Call pid=p2",
        "deliver ASK p2>p1", "deliver NEWS p1>p2", "deliver ASK p3>p2",
        setup={"n": 3, "style": "pull"},
    )  # fmt: skip
    assert not run.state.flights
