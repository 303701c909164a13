"""Known bugs of PBFT with MACs."""

from playground.protocol import breaks
from protocols.byzantine.pbft_mac import Replica


@breaks("one_order", search="mac_single_claim --until 2 --timers 0 --walks 20000")
class SingleClaim(Replica):
    """A replica believes a single replica's claim to have prepared a request, as if the claim were
    a certificate.
    """

    def backed(self, replicas: int) -> bool:
        return True
