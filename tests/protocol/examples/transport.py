"""Transport: brings each message once and in order, over links that do neither."""
# ruff: noqa: E701, E702

from typing import Any

from playground.protocol import (
    Ask,
    Map,
    Message,
    Model,
    Nodes,
    Pid,
    Role,
    System,
    Timer,
    Verdict,
    eventually,
    outputs,
    pids,
    upon,
)
from playground.protocol.channels import Arrived, Transmit


# fmt: off
class Packet(Message): seq: int; body: Any
class Ack(Message): seq: int
class Again(Timer): pass
# fmt: on


class Endpoint(Role):
    """Sends the oldest packet for each node until it is acknowledged, then the next one."""

    waiting: Map[Pid, tuple[Any, ...]] = Map()
    acked: Map[Pid, int] = Map()
    taken: Map[Pid, int] = Map()

    @upon(Transmit)
    def transmit(self, to: Pid, body: Any) -> None:
        queue = self.waiting.get(to, ())
        self.waiting |= {to: (*queue, body)}
        if not queue:
            self.pass_on(to)

    def pass_on(self, to: Pid) -> None:
        self.send(Packet(self.acked.get(to, 0), self.waiting[to][0]), to=to)
        self.set_timer(Again())

    @upon(Again)
    def again(self) -> None:
        for to, queue in self.waiting.items():
            if queue:
                self.pass_on(to)

    @upon(Packet)
    def take(self, src: Pid, seq: int, body: Any) -> None:
        self.send(Ack(seq), to=src)
        if seq == self.taken.get(src, 0):
            self.taken |= {src: seq + 1}
            self.output(Arrived(src, body))

    @upon(Ack)
    def next(self, src: Pid, seq: int) -> None:
        if seq == self.acked.get(src, 0) and self.waiting.get(src):
            self.acked |= {src: seq + 1}
            self.waiting |= {src: self.waiting[src][1:]}
            if self.waiting[src]:
                self.pass_on(src)


def setup(n: int = 2) -> Nodes:
    return [Endpoint(pid) for pid in pids("p", n)]


def model(nodes: Nodes) -> Model:
    provides = ("reliable links", "no duplication", "fifo")
    return Model(links=("lossy", "duplicating", "reordering"), provides=provides)


def workload(nodes: Nodes) -> list[Ask]:
    return [("p1", Transmit("p2", "hello"))]


@eventually(sees=[outputs(Arrived)])
def arrived(system: System) -> Verdict:
    return bool(system.seen(outputs(Arrived)))
