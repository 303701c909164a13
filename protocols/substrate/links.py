"""Links: what a network does to messages, before any protocol does something about it.

Promise  What arrives was sent.  Whether it arrives once, in order, or at all depends on the links
         that you choose.
Links    By default they are reliable, and as slow as they like, so that a later message may
         overtake an earlier one.  With fifo it may not.  With loss they may lose messages, and with
         duplication deliver them twice.  Protocols that say "lossy, duplicating, reordering" bear
         all of this, as on the Internet.
         With a capacity a link that is full takes nothing more: its sender has to wait.  With a
         delay there are clocks, and no message takes longer.
Cuts     A partition holds messages up until it is healed, as a network does that keeps looking for
         a way: then it is nothing but a long delay.  With partitions=drop they are lost.
Use      Lose, copy or delay messages, and see which promise breaks, and whether that is inside the
         model.
Model    Asynchronous; nobody crashes, nobody lies.
Cost     1 message and 1 delay.
Source   Chase, "Distributed Systems, Failures, and Consensus" (lecture, Duke University).
"""

from collections import Counter
from dataclasses import replace
from typing import Literal

from playground.protocol import Ask, Clash, Instant, Message, Model, Nodes, Pid, Role, System
from playground.protocol import Verdict, always, pids, transports, upon
from playground.protocol.display import Pane, as_log
from playground.protocol.model import TRUST, Link
from playground.protocol.transports import Arrived, Transmit, handed, streams


# fmt: off
class Text(Message): body: str
# fmt: on


class Node(Role):
    """Sends what it is told to, and tells what arrives."""

    links: tuple[Link, ...]
    partitions: Literal["hold", "drop"]
    capacity: int  # how many messages a link holds; 0: any number
    delay: Instant  # how long a message may take; 0: as long as it likes
    inbox: tuple[str, ...] = ()

    @upon(Transmit)
    def transmit(self, to: Pid, body: str) -> None:
        self.send(Text(body), to=to)

    @upon(Text)
    def receive(self, src: Pid, body: str) -> None:
        self.inbox += (body,)
        self.output(Arrived(src, body))

    def __pane__(self) -> Pane:
        return Pane(inbox=as_log(self.inbox))


def setup(
    n: int = 2,
    loss: bool = False,
    duplication: bool = False,
    fifo: bool = False,
    partitions: Literal["hold", "drop"] = "hold",
    capacity: int = 0,
    delay: Instant = Instant(0),
) -> Nodes:
    """n nodes p1.., each linked with each other, and what their links may do."""
    if n < 2 or capacity < 0 or delay < 0:
        raise ValueError("a link needs two ends, and has no less than no room and no delay")
    may: dict[Link, bool] = {
        "lossy": loss, "duplicating": duplication, "reordering": not fifo, "fifo": fifo,
    }  # fmt: skip
    links = tuple(link for link, allowed in may.items() if allowed)
    return [Node(pid, links, partitions, capacity, delay) for pid in pids("p", n)]


def model(nodes: Nodes) -> Model:
    one = next(node for node in nodes if isinstance(node, Node))
    network = Model(links=one.links, partitions=one.partitions, capacity=one.capacity or None)
    return replace(network, timing="timed", delay=one.delay) if one.delay else network


def workload(nodes: Nodes) -> list[Ask]:
    """Two messages, one after the other, if the link has room for both."""
    return [("p1", Transmit("p2", body)) for body in ("a", "b")[: model(nodes).capacity]]


@always(sees=[handed])
def no_creation(system: System) -> Verdict:
    """Only what was sent arrives."""
    for (src, dst), (sent, arrived) in sorted(streams(system).items()):
        if strange := sorted({*map(str, arrived)} - {*map(str, sent)}):
            return Clash(f"{dst} got {strange[0]} from {src}, which never sent it")
    return True


@always(sees=[handed], needs=TRUST | {"no duplication"})
def at_most_once(system: System) -> Verdict:
    """Nothing arrives more often than it was sent."""
    for (src, dst), (sent, arrived) in sorted(streams(system).items()):
        if more := Counter(map(str, arrived)) - Counter(map(str, sent)):
            return Clash(f"{dst} got {min(more)} from {src} more often than it was sent")
    return True


in_order = transports.in_order.known_as(
    "fifo", needs=TRUST | {"fifo", "reliable links", "no duplication"}
)
delivered = transports.delivered.unless("loss")  # a raw link does not retransmit
traffic = transports.traffic
