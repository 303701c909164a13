"""Known bugs of consensus from total order broadcast."""

from playground.protocol import Pid, breaks, upon
from playground.protocol.broadcast import Delivered
from playground.protocol.consensus import Decided, Propose, Value
from protocols.broadcast.consensus_from_abcast import Process


@breaks("agreement", search="--set n=2 --timers 0")
class TrustsItself(Process):
    """A process decides its own value as soon as it proposes, unless it has already decided."""

    @upon(Propose)
    def propose(self, value: Value) -> None:
        super().propose(value)
        if self.decided is None:
            self.decided = value
            self.output(Decided(value))


@breaks("irrevocable", search="--set n=2 --timers 0")
class LastOneWins(Process):
    """A process decides every value that it delivers, not just the first."""

    @upon(Delivered)
    def decide(self, m: Value, sender: Pid) -> None:
        self.decided = m
        self.output(Decided(m))
