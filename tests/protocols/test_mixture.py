"""Facts about an account with weak and strong operations."""

import pytest

from playground.catalog.catalog import load
from playground.checking.model_checker.faults import Faults
from playground.protocol import upon
from playground.session.schedule import Odds
from playground.session.simulate import Plan, simulate
from playground.session.state import cost
from protocols.available.mixture import PayIn, Server
from tests.helpers import played
from tests.protocols.planting import play_planted
from tests.protocols.searches import search

MIXTURE = load("available/mixture")


@pytest.mark.parametrize("n", [3, 5])
def test_to_pay_in_costs_2_messages_for_each_other_server_and_no_delay(n: int) -> None:
    """What the log says by itself does not count."""
    costs = cost(played(MIXTURE.name, "ask p1 PayIn amount=1", "finish", setup={"n": n}).state)
    assert (costs["messages"]["News"], costs["messages"]["Seen"]) == (n - 1, n - 1)
    assert costs["delays"] == 0


def test_nobody_gets_money_that_is_not_there_whoever_crashes() -> None:
    asks = ["p1 Appoint who=p1", "p2 Appoint who=p1", "p1 PayIn amount=2 then PayOut amount=2"]
    asks += ["p2 PayIn amount=1 then PayOut amount=2", "p3 PayOut amount=1"]
    odds = Odds(loss=0.1, duplicate=0.1, crashes=1)
    runs = simulate(Plan(MIXTURE, {}, asks, "random", odds), runs=8)
    assert {word for counts in runs.verdicts().values() for word in counts} <= {"holds", "reached"}


def test_two_withdrawals_never_take_the_same_money() -> None:
    asks = MIXTURE.workload(MIXTURE.setup({"n": 2}))
    found = search(MIXTURE.module, faults=Faults(crashes=1, timers=1), setup={"n": 2}, asks=asks)
    found.check()


class DepositsOnlyWhenCurrent(Server):
    @upon(PayIn)
    def pay_in(self, amount):
        if not self.behind:
            super().pay_in(amount)


class NeverDebits(Server):
    def is_enough(self, amount):
        self.paid_out = 0
        return super().is_enough(amount)


class ShowsDeposits(Server):
    def balance(self):
        return sum(self.deposits.values())


PAID = "leader * p1; ask p1 PayIn amount=1; ask p1 PayOut amount=1; finish"


@pytest.mark.parametrize(
    ("wrong", "name", "script"),
    [
        (DepositsOnlyWhenCurrent, "deposited_at_once", "ask p1 PayIn amount=1; " * 2 + "finish"),
        (NeverDebits, "never_overdrawn", f"{PAID}; ask p1 PayOut amount=1; finish"),
        (ShowsDeposits, "results_correct", f"{PAID}; ask p1 Look"),
    ],
)
def test_a_broken_promise_is_noticed(wrong, name, script) -> None:
    lines = script.split("; ")
    assert played(MIXTURE.name, *lines).verdicts()[name] == "holds"
    assert play_planted(MIXTURE.name, wrong, "; ".join(lines)).verdicts()[name] == "violated"
