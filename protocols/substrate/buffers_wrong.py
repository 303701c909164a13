"""Known bugs of the switch and its senders."""

from playground.protocol import breaks
from protocols.substrate.buffers import Packet, Sender, Switch


@breaks("no_overflow", search="--timers 0 --set room=1")
class IgnoresCredits(Sender):
    """A sender ignores its credits, and sends even when its buffer is full."""

    def may_send(self) -> bool:
        return True


@breaks(
    "fair",
    search="--timers 0",
    needs=lambda discipline: "discipline=round_robin" if discipline == "fifo" else "",
)
class StartsOver(Switch):
    """The switch always starts with the first sender, which turns round robin into priority."""

    def rank(self, packet: Packet) -> int:
        return self.senders.index(packet.sender)
