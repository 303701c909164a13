"""Routing: deadlock in networks with finite buffers, and how to avoid it.

If all links of a ring are full, and every packet needs the next link, nothing moves: a *deadlock*,
although no node has failed.

Promise  With rule "dateline" or "e_cube" there is no deadlock, and every packet arrives. Packets
         arrive in order, except with a dateline and room above 1. With rule "ring" or "any_order" a
         deadlock is possible.
Model    Asynchronous; links are reliable and FIFO, and hold `room` packets per lane. No node fails.
         With a dateline, one lane must be able to overtake the other, so links are not FIFO, and
         packets arrive in order only with room=1.
Rules    1. A node delivers a Packet that is addressed to it, and forwards any other.
         2. A link holds a limited number of packets per lane (setting `room`). A packet stays on
            its link until the next lane on its route has space.
         3. With `ring`, packets travel clockwise, on one lane.
         4. With `dateline`, the default, they also travel clockwise. From the link into p1 onward,
            they use a second lane, as Crossed.
         5. With `e_cube`, nodes are numbered from p1 = 0, and are neighbors if their numbers differ
            in one bit. Each hop corrects the lowest bit that differs from the destination.
         6. With `any_order`, a node whose number has an odd count of ones corrects the highest
            differing bit instead.
Why      A link waits for the next link on the route of its first packet. If the links can be
         numbered so that every route uses them in increasing order, no cycle of waiting links can
         form. The second lane of rule 4, a virtual channel with its own buffer, breaks the cycle of
         the ring. Rule 5 is dimension-order routing in a hypercube: no packet goes from a higher
         bit to a lower one.
Changes  Dally and Seitz route worms of flits, which occupy several links at once; here a link holds
         whole packets. Their ring chooses the lane by comparing the node's number with the
         destination, and their e-cube corrects the highest bit first. Any fixed order of bits
         works.
Cost     One message per hop: the clockwise distance in a ring, and the number of differing bits in
         a hypercube.
Source   Dally and Seitz, "Deadlock-free message routing in multiprocessor interconnection networks"
         (1987); Chase, "Distributed Systems, Failures, and Consensus" (lecture, Duke University).
Aliases  routing deadlock, deadlock-free routing
"""

from collections.abc import Sequence
from typing import Any, Literal

from playground.protocol import Ask, Clash, Message, Model, Nodes, Pid, Role, System, Verdict
from playground.protocol import always, in_flight, pids, showpiece, transports, upon
from playground.protocol.demos import Demo
from playground.protocol.display import describe, label_as, phrase
from playground.protocol.graphs import Edge, Graph, cycle, hypercube, ring
from playground.protocol.model import TRUST
from playground.protocol.pictures import Arrow, Cell, Mark, Network, network, picture
from playground.protocol.transports import Arrived, Transmit

Rule = Literal["ring", "dateline", "e_cube", "any_order"]
Lane = tuple[Edge, type[Message]]


# fmt: off
class Packet(Message):  sender: Pid; to: Pid; body: Any
class Crossed(Packet):  """A packet on the second virtual channel, entered at the dateline link."""
# fmt: on


class Router(Role):
    """A router that delivers packets addressed to it, and forwards all others."""

    rule: Rule
    room: int
    all: tuple[Pid, ...]

    @upon(Transmit)
    def transmit(self, to: Pid, body: Any) -> None:
        self.pass_on(Packet(self.pid, to, body))

    @upon(Packet)
    def take(self, src: Pid, sender: Pid, to: Pid, body: Any) -> None:
        self.pass_on(Packet(sender, to, body))

    @upon(Crossed)
    def take_crossed(self, src: Pid, sender: Pid, to: Pid, body: Any) -> None:
        self.pass_on(Crossed(sender, to, body))

    def pass_on(self, packet: Packet) -> None:
        if packet.to == self.pid:
            self.output(Arrived(packet.sender, packet.body))
        else:
            near = self.next_hop(packet.to)
            self.send(self.on_lane(packet, near), to=near)

    def next_hop(self, to: Pid) -> Pid:
        """Return the next neighbor on the route to the destination."""
        here, there = self.all.index(self.pid), self.all.index(to)
        if self.rule in ("ring", "dateline"):
            return self.all[(here + 1) % len(self.all)]
        wrong = [1 << k for k in range(len(self.all).bit_length()) if (here ^ there) >> k & 1]
        odd = here.bit_count() % 2
        return self.all[here ^ wrong[-1 if self.rule == "any_order" and odd else 0]]

    def on_lane(self, packet: Packet, near: Pid) -> Packet:
        """Return the packet to send to the neighbor `near`. Under the dateline rule, a packet moves
        to the second virtual channel (lane) on the link into the first node.
        """
        if self.rule == "dateline" and near == self.all[0]:
            return Crossed(*packet)
        return packet


def _describe_packet(packet: Packet) -> str:
    """Leave out a body that only repeats the destination, as those of the workload do."""
    body = "" if packet.body == f"to {packet.to}" else describe(packet.body)
    return phrase(body, f"{packet.sender}→{packet.to}")


label_as(Packet, _describe_packet)


def setup(rule: Rule = "dateline", n: int = 4, room: int = 1) -> Nodes:
    """Nodes p1 to pn; each link holds `room` packets per lane."""
    if n < 2 or room < 1:
        raise ValueError("n must be at least 2, and room at least 1")
    if rule in ("e_cube", "any_order"):
        hypercube(pids("p", n))  # raises unless n is a power of two
    return [Router(pid, rule, room, pids("p", n)) for pid in pids("p", n)]


def graph_of(rule: Rule, p: Sequence[Pid]) -> Graph:
    return ring(p, both_ways=False) if rule in ("ring", "dateline") else hypercube(p)


def model(nodes: Nodes) -> Model:
    """Links have a finite capacity, and form a ring or a hypercube."""
    p = [node.pid for node in nodes]
    [(rule, room)] = {(node.rule, node.room) for node in nodes if isinstance(node, Router)}
    graph = graph_of(rule, p)
    gives_up = ("no_deadlock", "delivered") if rule in ("ring", "any_order") else ()
    if rule == "dateline":  # with one FIFO queue, a lane could block the other
        unordered = ("in_order",) if room > 1 else ()
        return Model(recovery=False, capacity=room, graph=graph, gives_up=unordered)
    return Model(links=("fifo",), recovery=False, capacity=room, graph=graph, gives_up=gives_up)


def workload(nodes: Nodes) -> list[Ask]:
    """Each node sends a packet to the opposite node."""
    p, n = [node.pid for node in nodes], len(nodes)
    [rule] = {node.rule for node in nodes if isinstance(node, Router)}
    round_a_ring = rule in ("ring", "dateline")
    across = [p[(i + n // 2) % n if round_a_ring else i ^ n - 1] for i in range(n)]
    return [(pid, Transmit(to, f"to {to}")) for pid, to in zip(p, across, strict=True)]


demo = Demo(
    experiment="hold (`h`) p1's Packet, which fills its link. Can Crossed still reach p2?",
    answer=(
        "Yes. Crossed travels on a second lane (rule 4), so it does not wait for the full first "
        "one. With only one lane, each of the four packets would wait for the next full link "
        "(rule 2): a deadlock."
    ),
    moves=["hold Packet p1>p2", 4],
    lesson="ring_deadlock",
)

packets = in_flight(Packet)
in_order = transports.in_order.known_as(needs=TRUST | {"no duplication"})
delivered = transports.delivered


def queues(system: System) -> dict[Lane, list[Packet]]:
    """Return the packets on each lane of each link."""
    held: dict[Lane, list[Packet]] = {}
    for src, dst, packet in system.in_flight(packets):
        held.setdefault(((src, dst), type(packet)), []).append(packet)
    return held


def waiting(system: System) -> dict[Lane, Lane]:
    """Return the wait-for graph: each full link, and the full link that its first packet needs."""
    routers = {router.pid: router for router in system.all(Router)}
    room = next(iter(routers.values())).room
    full = {lane: queue[0] for lane, queue in queues(system).items() if len(queue) == room}
    waits: dict[Lane, Lane] = {}
    for lane, packet in full.items():
        here = routers[lane[0][1]]
        if packet.to != here.pid:
            near = here.next_hop(packet.to)
            waits[lane] = (here.pid, near), type(here.on_lane(packet, near))
    return {lane: wanted for lane, wanted in waits.items() if wanted in full}


@always(sees=[packets], label="Deadlock freedom")
def no_deadlock(system: System) -> Verdict:
    """There is no cycle of links that wait for each other."""
    circle = [f"{src}>{dst}" for (src, dst), _ in cycle(waiting(system))]
    return not circle or Clash(" waits for ".join([*circle, circle[0]]))


@picture(sees=[packets, transports.handed])
def buffers(system: System) -> Network:
    """The buffer of each link, with the destination of each packet; _ is a free slot."""
    router, waits = system.all(Router)[0], waiting(system)
    circle = cycle(waits)
    arrows = []
    for lane, queue in queues(system).items():
        places = [transports.addressed(p.body, p.to) for p in queue]
        held = ", ".join(places + ["_"] * min(router.room - len(queue), 3))
        text = f"lane 2 [{held}]" if lane[1] is Crossed else f"[{held}]"
        mark: Mark = "bad" if lane in circle else "warn" if lane in waits else ""
        arrows.append(Arrow(*lane[0], text, mark))
    jams = ", ".join(f"{'>'.join(a)} waits for {'>'.join(b)}" for (a, _), (b, _) in waits.items())
    chain = ", ".join(">".join(edge) for edge, _ in circle)
    note = Cell(f"each waits for the next: {chain}", "bad") if circle else jams
    graph = graph_of(router.rule, router.all)
    return network(system, graph, transports.received(system), arrows, note)


@showpiece(sees=[packets])
def jam(system: System) -> Verdict:
    """A packet has to wait, because the next link on its route is full."""
    return bool(waiting(system))
