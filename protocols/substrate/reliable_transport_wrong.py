"""Known bugs of reliable transport; each has occurred in a real implementation."""

from typing import Any

from playground.protocol import Pid, breaks, upon
from playground.protocol.transports import Arrived
from protocols.substrate.reliable_transport import Data, Endpoint, Incarnation, Seq


@breaks("at_most_once", "in_order", search="--timers 1")
class TakesAll(Endpoint):
    """The receiver does not filter duplicates, so a retransmitted message is delivered twice."""

    @upon(Data)
    def take(self, src: Pid, mine: Incarnation, yours: Incarnation, seq: Seq, body: Any) -> None:
        self.output(Arrived(src, body))
        self.expected |= {src: seq + 1}
        self.deliver(src, seq + 1)


@breaks("delivered", search="--set window=1 --drops 1")
class AcksOnce(Endpoint):
    """The receiver does not acknowledge duplicates. If an acknowledgment is lost, the sender
    retransmits the same message forever.
    """

    @upon(Data)
    def take(self, src: Pid, mine: Incarnation, yours: Incarnation, seq: Seq, body: Any) -> None:
        if seq >= self.expected.get(src, 0):
            super().take(src, mine, yours, seq, body)


@breaks("delivered", search="rt_restart_no_incarnation --until 2")
class NoIncarnation(Endpoint):
    """A restarted sender begins again at number 0, in the same incarnation. The receiver mistakes
    its messages for duplicates: it acknowledges and discards them.
    """

    def recover(self) -> None:
        """Keep the incarnation number of the previous run."""
