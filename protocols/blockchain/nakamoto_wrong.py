"""Known bugs of Nakamoto consensus: each weakens the rule by which a miner accepts a chain."""

from collections.abc import Iterable

from playground.protocol import Pid, breaks, upon
from protocols.blockchain.nakamoto import Chain, Miner, NewBlock, Payment


@breaks("validity", search="--corrupt c --forgeries 1")
class DuplicateInputs(Miner):
    """A miner checks a block for conflicts between payments, but not for a payment that lists one
    coin twice. Bitcoin Core 0.15.0 to 0.16.2 had this bug (CVE-2018-17144).
    """

    def has_double_spend(self, payments: Iterable[Payment]) -> bool:
        return super().has_double_spend(Payment(tuple({*p.coins}), p.payee) for p in payments)


@breaks("monotonic_height")
class LatestChain(Miner):
    """A miner follows the chain that arrived last, so a delayed block undoes later ones."""

    @upon(NewBlock)
    def receive_block(self, src: Pid, chain: Chain) -> None:
        if self.is_valid(chain):
            self.adopt(chain)
