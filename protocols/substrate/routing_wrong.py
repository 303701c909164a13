"""Known bugs of routing."""

from typing import Any

from playground.protocol import Pid, breaks, upon
from playground.protocol.transports import Arrived
from protocols.substrate.routing import Packet, Router


@breaks(
    "no_deadlock",
    search="--timers 0",
    needs=lambda rule: "rule=dateline" if rule == "e_cube" else "",
)
class NoDateline(Router):
    """Packets stay on their lane when they pass the dateline, so the cycle of links remains."""

    def on_lane(self, packet: Packet, near: Pid) -> Packet:
        return packet


@breaks("in_order", search="--timers 0")
class Curious(Router):
    """A router also delivers packets that are addressed to other nodes."""

    @upon(Packet)
    def take(self, src: Pid, sender: Pid, to: Pid, body: Any) -> None:
        super().take(src, sender, to, body)
        if to != self.pid:
            self.output(Arrived(sender, body))
