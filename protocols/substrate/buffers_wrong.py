"""Buffers gone wrong."""

from playground.protocol import breaks
from protocols.substrate.buffers import Packet, Sender, Switch


@breaks("no_overflow", search="--timers 0 --set room=1")
class IgnoresCredits(Sender):
    """It sends whether or not its buffer has room."""

    def may_send(self) -> bool:
        return True


@breaks("fair", search="--timers 0")
class StartsOver(Switch):
    """Every round begins with the first sender again, which makes round robin a priority."""

    def rank(self, packet: Packet) -> int:
        return self.senders.index(packet.sender)
