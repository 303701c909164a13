"""Gossip: an endless workload for the engine, in which every node forwards each message.

Promise  A node's clock is at least the number of peers from which it has received a message.
Model    Reliable links. The number of messages in flight is constant.
Why      Each handler updates a map and a logical clock and sends one message, which is about what
         the handlers of real protocols do.
"""

from playground.protocol import (
    Ask,
    Map,
    Message,
    Model,
    Nodes,
    Pid,
    Role,
    Verdict,
    always,
    pids,
    upon,
)


class Rumour(Message):
    about: int
    time: int


class Gossip(Role):
    """A node that forwards each rumour to one of its peers."""

    peers: tuple[Pid, ...]
    rumours: int
    time: int = 0
    heard: Map[Pid, int] = Map()

    def start(self) -> None:
        for about in range(self.rumours):
            self.send(Rumour(about, 0), to=self.peers[about % len(self.peers)])

    @upon(Rumour)
    def hear(self, src: Pid, about: int, time: int) -> None:
        """Record the rumour, advance the Lamport clock, and forward the rumour."""
        self.heard |= {src: time}
        self.time = max(self.time, time) + 1
        self.send(Rumour(about, self.time), to=self.peers[self.time % len(self.peers)])


def setup(n: int = 5, each: int = 2, times: int = 1) -> Nodes:
    """Create n nodes, each of which starts `each` × `times` rumours."""
    everybody = pids("n", n)
    return [
        Gossip(pid, tuple(peer for peer in everybody if peer != pid), each * times)
        for pid in everybody
    ]


def model(nodes: Nodes) -> Model:
    return Model(links=("reordering",))


def workload(nodes: Nodes) -> list[Ask]:
    return []


@always(each=Gossip)
def ahead(node: Gossip) -> Verdict:
    """A node's clock is at least the number of peers from which it has received a message."""
    return node.time >= len(node.heard)
