"""Known bugs of the ATM protocol: common mistakes, each of which breaks one rule."""

from playground.protocol import Pid, breaks, upon
from protocols.impossibility.atm_bank import Bank, Cash, Done, Machine, Number, Withdraw


@breaks("debited_once", search="--timers 1")
class NoTxid(Bank):
    """The bank does not record withdrawal numbers, so it treats every retry as a new request."""

    def knows(self, tx: Number) -> bool:
        return False


@breaks("debited_once", search="--duplicates 1")
class ForgetsEarly(Bank):
    """The bank forgets a settled withdrawal, although a duplicate may still be in flight."""

    forgotten: frozenset[Number] = frozenset()

    def knows(self, tx: Number) -> bool:
        return tx not in self.forgotten and super().knows(tx)

    @upon(Done)
    def settle(self, src: Pid, tx: Number) -> None:
        super().settle(src, tx)
        self.forgotten |= {tx}


@breaks("no_free_cash")
class PaysFirst(Machine):
    """The machine dispenses the cash before the bank has replied."""

    @upon(Withdraw)
    def withdraw(self, amount: int) -> None:
        super().withdraw(amount)
        self.output(Cash(self.tx, amount))
