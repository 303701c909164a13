"""Known bugs of shortest-path routing."""

from playground.protocol import breaks
from protocols.substrate.topology import Packet, Router


@breaks(
    "no_detour", search="--timers 0", needs=lambda shape: "shape=ring" if shape == "one_way" else ""
)
class NextNeighbour(Router):
    """A router forwards every packet to its first neighbor, regardless of the destination."""

    def pass_on(self, packet: Packet) -> None:
        on = Packet(packet.sender, packet.to, packet.hops + 1, packet.body)
        self.send(on, to=self.graph[self.pid][0])


@breaks(
    "genuine", search="--timers 0", needs=lambda shape: "shape=ring" if shape == "one_way" else ""
)
class Floods(Router):
    """A router floods each packet to all its neighbors, so the packet arrives more than once."""

    def pass_on(self, packet: Packet) -> None:
        on = Packet(packet.sender, packet.to, packet.hops + 1, packet.body)
        if packet.hops < len(self.graph):
            self.send(on, to=self.graph[self.pid])
