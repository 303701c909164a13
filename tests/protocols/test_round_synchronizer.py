"""Facts about the round synchronizer: what each rule of waiting guarantees, and what it risks."""

import pytest

from playground.protocol import upon
from playground.session.state import cost
from playground.testing import Faults, load, simulate
from protocols.timing.round_synchronizer import Parcel, Said, Synchronizer
from tests.helpers import played
from tests.protocols.planting import list_failures
from tests.protocols.searches import search

NAME = "timing/round_synchronizer"
ROUNDS = load(NAME)
ASKS = "ask p1 Propose value=A", "ask p2 Propose value=B", "ask p3 Propose value=B"


@pytest.mark.parametrize(("n", "f"), [(2, 1), (3, 1), (3, 2), (5, 2)])
def test_a_round_costs_a_message_for_each_pair_and_one_delay(n: int, f: int) -> None:
    asks = [f"ask p{i} Propose value=A" for i in range(1, n + 1)]
    spent = cost(played(NAME, *asks, "finish", setup={"n": n, "f": f}).state)
    assert (spent["total"], spent["delays"]) == ((f + 1) * n * (n - 1), f + 1)


def test_it_runs_any_protocol_for_rounds() -> None:
    run = played(NAME, *ASKS, "finish", setup={"app": "synchronous/early_stopping"})
    assert run.verdicts()["decided"] == "reached"


@pytest.mark.slow
def test_who_waits_for_all_never_errs_though_one_crashes_and_comes_back() -> None:
    result = search(ROUNDS.module, faults=Faults(crashes=1))
    assert (result.complete, result.violation) == (True, None)


@pytest.mark.parametrize(
    ("rule", "split", "blocked"),
    [("all", False, True), ("all_or_suspected", False, False), ("n_minus_f", True, False)],
)
def test_each_rule_risks_something(rule: str, split: bool, blocked: bool) -> None:
    """If one crashes and does not come back, and nobody is suspected who is up."""
    verdicts = simulate(ROUNDS, 40, setup={"wait": rule}, schedule="random", crash=1).verdicts()
    assert ("violated" in verdicts["agreement"]) == split
    assert ("blocked" in verdicts["decided"]) == blocked


def test_who_comes_back_hears_what_it_has_missed() -> None:
    run = played(NAME, *ASKS, "crash p2", "deliver R *>p1,p3", "finish", "recover p2", "finish")
    assert {vars(node)["app"].decision for node in run.world.nodes.values()} == {"A"}
    assert run.outside() == []


@pytest.mark.parametrize(
    ("oracle", "r"), [(["suspect p1 p2"], 2), (["suspect p1 p2", "trust p1 p2"], 1)]
)
def test_who_is_trusted_again_is_waited_for_again(oracle: list[str], r: int) -> None:
    setup = {"wait": "all_or_suspected"}
    run = played(NAME, *ASKS, *oracle, "deliver R p3>p1", setup=setup)
    assert vars(run.world.nodes["p1"])["rounds"].r == r


def test_a_second_proposal_changes_nothing() -> None:
    run = played(NAME, ASKS[0])
    first = run.world.nodes["p1"]
    run.execute("ask p1 Propose value=B")
    assert run.world.nodes["p1"] == first


# ---- planted changes


class TakesLate(Synchronizer):
    @upon(Parcel)
    def hear(self, src: str, r: int, said: Said) -> None:
        super().hear(src, max(r, self.r), said)


def test_a_parcel_that_is_used_in_a_later_round_is_noticed() -> None:
    asks = "; ".join(f"ask p{i} Propose value=A" for i in (1, 2, 3))
    script = f"{asks}; deliver Parcel p2>p1; deliver Parcel p3>p1"
    failures = list_failures("round_synchronizer", TakesLate, script, wait="n_minus_f")
    assert failures == {"same_round"}
