"""Known bugs of PBFT with tentative execution."""

from playground.protocol import breaks
from protocols.byzantine.pbft_tentative import Client, Replica


@breaks("linearizable", search="pbft_two_answers --until 1 --timers 0")
class FewAnswers(Client):
    """The client accepts f+1 matching replies, as in plain PBFT. A write may then return while f+1
    other replicas have not seen it, and those may answer the next read.
    """

    def enough(self) -> int:
        return self.f + 1


@breaks("linearizable", search="pbft_stale_read --until 1 --timers 0")
class ReadsAtOnce(Replica):
    """A replica answers a read without waiting for a write that it has tentatively answered."""

    def is_behind(self) -> bool:
        return False
