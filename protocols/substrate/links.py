"""Links: message loss, duplication, reordering and partitions on a raw network.

Promise  Every message that arrives was sent. Whether it arrives once, in order, or at all depends
         on the links that you choose.
Model    Asynchronous, or timed with a `delay`. No crashes or Byzantine faults.
Rules    1. A node sends each message once, and outputs each that arrives. It never numbers,
            acknowledges or resends one.
         2. A reliable link delivers each message exactly once, after any finite delay. So one may
            overtake another.
         3. A partition separates groups of nodes, and holds their messages to each other until it
            heals.
Options  `fifo` keeps each link's messages in order. `loss` lets a link lose them, and `duplication`
         repeat them. `delay` bounds the time that a message takes. With a `capacity`, the sender
         waits while its link is full. With `partitions=drop`, a partition loses messages.
Links    Protocols whose model says "lossy, duplicating, reordering" tolerate all three faults, as
         they must on the Internet.
Cuts     A partition that holds messages is like a network that keeps retrying: it is just a long
         delay.
Use      Drop, duplicate or delay messages, and see which property is violated, and whether the
         model allows that fault.
Limits   FIFO Delivery also rules out gaps and duplicates. It is therefore promised only with fifo
         alone: with `loss` or `duplication`, no promised property checks the order. Nothing is
         retransmitted, so a dropped message never arrives.
Cost     1 message and 1 delay.
Source   Chase, "Distributed Systems, Failures, and Consensus" (lecture, Duke University).
Aliases  channels, fair-loss links, unreliable network, lossy links, message passing
"""

from collections import Counter
from dataclasses import replace
from typing import Literal

from playground.protocol import Ask, Clash, Instant, Message, Model, Nodes, Pid, Role, System
from playground.protocol import Verdict, always, pids, transports, upon
from playground.protocol.demos import Demo
from playground.protocol.display import Pane, as_log
from playground.protocol.model import TRUST, Link
from playground.protocol.transports import Arrived, Transmit, handed, streams


# fmt: off
class Text(Message): body: str
# fmt: on


class Node(Role):
    """A node that sends messages on request, and outputs those that arrive."""

    links: tuple[Link, ...]
    partitions: Literal["hold", "drop"]
    capacity: int  # messages that a link can hold; 0 means unlimited
    delay: Instant  # the maximum message delay; 0 means unbounded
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
    """n fully connected nodes p1.., and the faults that their links allow."""
    if n < 2 or capacity < 0 or delay < 0:
        raise ValueError("n must be at least 2, and capacity and delay must not be negative")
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
    """Send two messages in sequence, if the link's capacity allows both."""
    return [("p1", Transmit("p2", body)) for body in ("a", "b")[: model(nodes).capacity]]


demo = Demo(
    experiment="deliver Text b before Text a. Does a reliable link keep their order?",
    answer=(
        "No. A reliable link delivers each message exactly once, but after any delay, so one may "
        "overtake another (rule 2). Keeping the order takes a FIFO link, or sequence numbers."
    ),
    moves=["deliver Text p1>p2 body=b", 1],
    lesson="standard_assumptions",
)


@always(sees=[handed], label="No creation")
def no_creation(system: System) -> Verdict:
    """Every message that arrives was sent."""
    for (src, dst), (sent, arrived) in sorted(streams(system).items()):
        if strange := sorted({*map(str, arrived)} - {*map(str, sent)}):
            return Clash(f"{dst} got {strange[0]} from {src}, which never sent it")
    return True


@always(sees=[handed], needs=TRUST | {"no duplication"}, label="No duplication")
def at_most_once(system: System) -> Verdict:
    """No message arrives more often than it was sent."""
    for (src, dst), (sent, arrived) in sorted(streams(system).items()):
        if more := Counter(map(str, arrived)) - Counter(map(str, sent)):
            return Clash(f"{dst} got {min(more)} from {src} more often than it was sent")
    return True


in_order = transports.in_order.known_as(
    "fifo", needs=TRUST | {"fifo", "reliable links", "no duplication"}
)
delivered = transports.delivered.unless("loss")  # a raw link does not retransmit
traffic = transports.traffic
