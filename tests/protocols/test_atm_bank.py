"""Facts about the cash machine: what asking again can heal, and what it can't."""

import pytest

from playground.protocol import Map, Pid, upon
from playground.session.state import cost
from playground.testing import BadInput, Faults, load, simulate
from protocols.impossibility.atm_bank import Bank, Debit, Machine, Retry, payments
from tests.helpers import played, session
from tests.protocols.planting import list_failures
from tests.protocols.searches import search

NAME = "impossibility/atm_bank"
ATM = load(NAME)


def test_a_withdrawal_costs_3_messages_and_cash_comes_after_2_delays() -> None:
    run = played(NAME, "ask atm Withdraw amount=100", "ask atm Withdraw amount=200", "finish")
    assert cost(run.state)["delays"] == 2
    one = played(NAME, "ask atm Withdraw amount=100", "finish")
    assert cost(one.state)["total"] == 3


def test_no_crash_loss_or_copy_debits_or_pays_twice() -> None:
    result = search(ATM.module, faults=Faults(crashes=2, duplicates=1, timers=2))
    assert (result.complete, result.violation) == (True, None)


def test_without_crashes_every_debit_is_paid_in_the_end() -> None:
    summary = simulate(ATM, 60, schedule="random", loss=0.5, duplicate=0.2)
    assert summary.verdicts()["paid"] == {"reached": 60}
    assert not summary.violations


@pytest.mark.parametrize(("drawer", "times"), [("once", 0), ("again", 2)])
def test_a_crash_at_the_drawer_costs_somebody_money(drawer: str, times: int) -> None:
    lines = "ask atm Withdraw amount=300", "deliver DEBIT atm>bank", "deliver OK bank>atm"
    run = played(
        NAME, *lines, "crash atm after=1", "recover atm", "finish", setup={"drawer": drawer}
    )
    assert len(run.world.told(payments)) == times


def test_a_second_ok_does_not_settle_what_a_crash_left_open() -> None:
    run = played(
        NAME,
        "ask atm Withdraw amount=300",
        "deliver DEBIT atm>bank",
        "duplicate OK bank>atm",
        "deliver m2",
        "crash atm after=1",
        "recover atm",
        "finish",
    )
    assert vars(run.world.nodes["bank"])["unpaid"] == {1}
    assert run.verdicts()["settled_is_paid"] == "holds"


def test_who_has_too_little_gets_nothing() -> None:
    run = played(NAME, "ask atm Withdraw amount=300", "finish", setup={"balance": 299})
    assert "Declined" in str(run.state.last_outputs["atm"])
    assert vars(run.world.nodes["bank"])["balance"] == 299


def test_the_last_of_the_money_may_be_withdrawn() -> None:
    run = played(NAME, "ask atm Withdraw amount=300", "finish", setup={"balance": 300})
    assert vars(run.world.nodes["bank"])["balance"] == 0


def test_an_account_below_0_is_refused() -> None:
    with pytest.raises(BadInput, match="must not be negative"):
        session(NAME, {"balance": -1})


RETRIED = "ask atm Withdraw amount=300", "deliver DEBIT *", "drop OK *", "fire atm Retry", "finish"


class RenumbersRetries(Machine):
    @upon(Retry)
    def ask(self) -> None:
        if self.open:
            self.tx += 1
            self.open = Map({self.tx: 300})
        super().ask()


class ChargesRetries(Bank):
    @upon(Debit)
    def debit(self, src: Pid, tx: int, amount: int) -> None:
        if self.knows(tx):
            self.balance -= amount
        super().debit(src, tx, amount)


def test_a_retry_under_a_new_number_is_a_second_debit() -> None:
    assert "debited_once" in list_failures(NAME, RenumbersRetries, "; ".join(RETRIED))


def test_a_debit_that_bypasses_the_ledger_is_noticed() -> None:
    assert list_failures(NAME, ChargesRetries, "; ".join(RETRIED)) == {"balanced"}
