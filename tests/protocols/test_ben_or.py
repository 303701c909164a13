"""Facts about Ben-Or's protocol: what it promises, what it costs, and when it never ends."""

from itertools import product

import pytest

from playground.core import World
from playground.session.bivalence import is_bivalent
from playground.session.state import cost
from playground.testing import BadInput, Faults, fuzz, load, replay, simulate
from protocols.impossibility.ben_or import Process, rounds_and_coins
from tests.helpers import played, session
from tests.protocols.planting import list_failures
from tests.protocols.searches import search

NAME = "impossibility/ben_or"
BEN_OR = load(NAME)


def asks(values: str) -> list[str]:
    """p1 proposes the first of these, p2 the second, ..."""
    return [f"ask p{i} Propose value={value}" for i, value in enumerate(values, 1)]


# ---- costs


@pytest.mark.parametrize(("n", "f"), [(2, 0), (3, 1), (4, 1), (5, 2), (7, 3)])
def test_a_round_costs_2n_times_n_less_1_messages_and_2_delays(n: int, f: int) -> None:
    """All agree from the beginning, so they decide in round 1, and stay for one more."""
    run = played(NAME, *asks("1" * n), "finish", setup={"n": n, "f": f})
    assert cost(run.state)["total"] == 2 * 2 * n * (n - 1)
    assert cost(run.state)["delays"] == 2
    assert {told.output.value for told in run.state.last_outputs.values()} == {"1"}


def test_most_runs_are_short() -> None:
    """Random schedules are not adversaries."""
    summary = simulate(BEN_OR, 50, schedule="random", crash=1)
    assert summary.verdicts()["decided"] == {"reached": 50}
    assert not summary.violations


# ---- every run


def test_nothing_breaks_in_one_round_with_a_crash_in_it() -> None:
    faults = Faults(crashes=1, recoveries=0, timers=0)
    result = search(BEN_OR.module, faults=faults, setup={"rounds": 1})
    assert (result.complete, result.violation, result.states) == (True, None, 19_980)


@pytest.mark.slow
@pytest.mark.parametrize("coin", ["keep", "other"])
def test_nothing_breaks_in_two_rounds(coin: str) -> None:
    result = search(BEN_OR.module, faults=Faults(timers=0), setup={"rounds": 2, "coin": coin})
    assert (result.complete, result.violation) == (True, None)


# ---- what is open at the beginning


def begun(values: str, coin: str) -> World:
    return played(NAME, *asks(values), setup={"coin": coin}).world


def test_only_those_who_agree_know_the_outcome_from_the_beginning() -> None:
    for values in map("".join, product("01", repeat=3)):
        assert is_bivalent(begun(values, "other")) == (len(set(values)) > 1)


def test_if_nobody_changes_its_mind_the_majority_wins_or_nobody() -> None:
    assert not any(is_bivalent(begun(values, "keep")) for values in ("001", "010", "011", "110"))


# ---- rules


def test_who_has_decided_stays_for_one_more_round() -> None:
    run = played(NAME, *asks("000"), "finish")
    assert {(node.r, node.step) for node in run.world.nodes.values()} == {(2, 3)}  # type: ignore[attr-defined]


def test_a_late_report_of_an_old_round_counts_for_nothing() -> None:
    lines = (*asks("001"), "hold REPORT p3>p1", "run fifo 12", "release REPORT p3>p1")
    before = replay(BEN_OR, lines).nodes["p1"]
    assert (
        before.r == 2 and before == replay(BEN_OR, [*lines, "deliver REPORT p3>p1 r=1"]).nodes["p1"]
    )


@pytest.mark.parametrize("sizes", [{"n": 2, "f": 1}, {"n": 4, "f": 2}, {"f": -1}])
def test_half_of_them_must_not_crash(sizes: dict[str, int]) -> None:
    with pytest.raises(BadInput, match="less than half"):
        session(NAME, sizes)


def test_equal_proposals_are_measured_as_one_round() -> None:
    assert BEN_OR.measures["rounds"](played(NAME, *asks("111"), "finish").world) == (1,)


def test_finish_tosses_an_open_coin_before_the_oracle_speaks():
    asks = "ask p1 Broadcast m=a", "ask p2 Broadcast m=b"
    run = played("broadcast/to_broadcast", *asks, setup={"consensus": "impossibility/ben_or"})
    while not run.world.choosing:
        run.execute("step")
    run.execute("crash p3")
    run.execute("finish")
    assert run.verdicts()["validity"] == "reached"


class WaitsForRoundTwo(Process):
    def conclude(self, proposals: list[str]) -> None:
        super().conclude(proposals[:1] if self.r == 1 else proposals)


def test_equal_proposals_must_be_decided_in_the_first_round() -> None:
    failures = list_failures(NAME, WaitsForRoundTwo, "; ".join([*asks("111"), "finish"]))
    assert failures == {"unanimous_at_once"}


@pytest.mark.parametrize("setup", [{"rounds": 1}, {"n": 2, "f": 0, "coin": "keep"}])
def test_termination_needs_random_coins_and_unlimited_rounds(setup: dict[str, object]) -> None:
    assert "decided" not in fuzz(BEN_OR, 500, setup=setup).check().checked


@pytest.mark.parametrize("coin", ["random", "other", "keep"])
def test_the_legend_mentions_a_coin_only_if_processes_toss_one(coin: str) -> None:
    run = played(NAME, *asks("001"), setup={"coin": coin})
    assert ("coin" in repr(rounds_and_coins.draw(run.world))) == (coin == "random")
