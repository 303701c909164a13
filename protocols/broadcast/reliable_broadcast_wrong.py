"""Known bugs of reliable broadcast."""

from playground.protocol import Pid, breaks, upon
from playground.protocol.broadcast import Payload
from protocols.broadcast.reliable_broadcast import RB, Process


@breaks("agreement", "relayed", search="--crashes 1")
class OnlySenderSends(Process):
    """Receivers do not relay, so a message reaches all processes only if its sender stays up."""

    def relay(self, message: RB) -> None:
        if message.sender == self.pid:
            super().relay(message)


@breaks("integrity")
class ForgetsRelayed(Process):
    """A process does not record its own messages, so it delivers one again when another process
    relays it back.
    """

    @upon(RB)
    def hear(self, src: Pid, sender: Pid, seq: int, m: Payload) -> None:
        super().hear(src, sender, seq, m)
        if src == self.pid:
            self.seen -= {(sender, seq)}
