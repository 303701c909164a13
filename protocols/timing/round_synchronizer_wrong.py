"""Known bugs of the round synchronizer."""

from playground.protocol import Pid, breaks, upon
from protocols.timing.round_synchronizer import Parcel, Said, Synchronizer


@breaks("agreement", "same_round", search="--set n=2")
class MixesRounds(Synchronizer):
    """A process assigns all arriving messages to its current round, although their sender may be in
    a later round.
    """

    @upon(Parcel)
    def hear(self, src: Pid, r: int, said: Said) -> None:
        super().hear(src, max(self.r, 1), said)
