"""Known bugs of the eventually perfect failure detector."""

from playground.protocol import Pid, breaks, upon
from playground.protocol.detector import Seq
from protocols.detectors.eventually_perfect import Check, Heartbeat, Process


@breaks("fresh_start", search="--set n=2 --crashes 1")
class KeepsPatience(Process):
    """A monitor does not reset its increased timeout for a process that has restarted, so each
    further crash of that process takes longer to detect.
    """

    @upon(Heartbeat)
    def hear(self, src: Pid, incarnation: int, seq: Seq) -> None:
        earlier = self.timeouts
        super().hear(src, incarnation, seq)
        if src in earlier and src not in self.timeouts:
            self.timeouts |= {src: earlier[src]}
            self.set_timer(Check(src), after=earlier[src])
