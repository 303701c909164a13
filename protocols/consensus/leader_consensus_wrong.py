"""Known bugs of consensus from leader election."""

from playground.protocol import breaks
from playground.protocol.consensus import Decided
from protocols.consensus.leader_consensus import Process


@breaks("agreement")
class SureOfItself(Process):
    """A process decides its own suggestion, although the leader may decide another value."""

    def act(self) -> None:
        super().act()
        if self.value and self.leader not in (None, self.pid) and self.decision is None:
            self.decision = self.value
            self.output(Decided(self.value))
