"""Known bugs of causal broadcast."""

from playground.protocol import Pid, breaks, upon
from playground.protocol.broadcast import Payload
from protocols.broadcast.cbcast import CB, Process, VectorTime

QUESTION = "--ask 'p1 Broadcast m=question' --ask 'p2 Broadcast m=answer'"


@breaks("causal", search=QUESTION)
class FifoOnly(Process):
    """A process checks only the sender's entry of the vector clock, which gives only FIFO order."""

    def ready(self, cb: CB) -> bool:
        return cb.vt[cb.sender] == self.vt.get(cb.sender, 0) + 1


@breaks("fifo")
class TakesNewer(Process):
    """A process accepts any newer message of the sender, not just the next one."""

    def ready(self, cb: CB) -> bool:
        others = [pid for pid in cb.vt if pid != cb.sender]
        return self.is_new(cb) and all(cb.vt[pid] <= self.vt.get(pid, 0) for pid in others)


@breaks("agreement", search="cb_counts_deliveries --until 2")
class CountsDeliveries(Process):
    """A process also increments its own entry on every delivery, so the others wait for messages
    that it never sent.
    """

    @upon(CB)
    def hear(self, src: Pid, sender: Pid, vt: VectorTime, m: Payload) -> None:
        before = self.vt
        super().hear(src, sender, vt, m)
        if self.vt != before:
            self.vt |= {self.pid: self.vt.get(self.pid, 0) + 1}
