"""Known bugs of Chandy-Lamport."""

from playground.protocol import Pid, breaks, upon
from protocols.coordination.chandy_lamport import Account, Marker, Transfer


@breaks("consistent", "conserved")
class NoMarkers(Account):
    """Nodes record their balances, but not the messages in flight."""

    @upon(Transfer)
    def receive(self, src: Pid, amount: int) -> None:
        self.balance += amount
        self.got |= {src: self.got.get(src, 0) + amount}


@breaks("consistent", "conserved")
class OneMarker(Account):
    """The first marker ends the recording of all channels, although it applies only to its own."""

    @upon(Marker)
    def mark(self, src: Pid, snapshot: Pid) -> None:
        if snapshot not in self.recordings:
            self.record(snapshot)
        self.close(snapshot, frozenset(self.others))
