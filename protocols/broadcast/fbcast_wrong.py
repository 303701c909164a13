"""Known bugs of FIFO broadcast."""

from playground.protocol import Pid, breaks, upon
from playground.protocol.broadcast import Delivered, Payload
from protocols.broadcast.fbcast import FB, Process


@breaks("fifo")
class TakesNewer(Process):
    """A process delivers any message newer than the last one, and so skips late messages."""

    @upon(FB)
    def hear(self, src: Pid, seq: int, m: Payload) -> None:
        if seq > self.last.get(src, 0):
            self.last |= {src: seq}
            self.output(Delivered(m, src))


@breaks("agreement")
class OneCount(Process):
    """A process uses one counter for all senders, so it waits for numbers that never come."""

    def next(self, sender: Pid) -> int:
        return sum(self.last.values()) + 1
