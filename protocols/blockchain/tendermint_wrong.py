"""Known bugs of Tendermint: each omits one check before a prevote."""

from playground.protocol import breaks
from playground.protocol.consensus import Value
from protocols.blockchain.tendermint import Proposal, Validator


@breaks("agreement", search="tm_no_lock --until 3 --timers 0")
class NoLock(Validator):
    """A validator prevotes for any valid proposal, even if it has locked another block."""

    def is_acceptable(self, proposal: Proposal) -> bool:
        return self.is_valid(proposal.value)


@breaks("agreement", search="tm_backdated --until 2 --timers 0")
class UncheckedRound(Validator):
    """A validator trusts a proposal's valid round, without having the prevotes of that round."""

    def is_justified(self, proposal: Proposal) -> bool:
        return 0 <= proposal.valid_round < self.round


@breaks("validity", search="--corrupt v1 --forgeries 3 --timers 0 --walks 2000")
class NoValidation(Validator):
    """A validator does not validate blocks, so a Byzantine proposer can get any block decided."""

    def is_valid(self, value: Value) -> bool:
        return True
