"""Routing: links with little room fill up, and may wait for each other for ever.

A node takes a packet only if there is room on the link by which that goes on.  If all links of a
ring are full, and each packet wants to go on, then nothing moves any more: a **deadlock**, though
nobody has failed.

Promise  Every packet arrives, in order.  With rule "ring" or "any_order" there may be a deadlock.
Rules    ring       clockwise round a ring
         dateline   the same, but who passes from the last node to the first continues on a second
                    lane, with room of its own
         e_cube     through a hypercube, where two nodes are neighbours if their numbers differ in
                    one bit: correct the lowest wrong bit first
         any_order  the same, but each node has its own idea of which bit comes first
Why      A link waits for the next link on the way of its first packet.  So if the links can be
         numbered such that every way leads upwards, there is no circle in which they could wait.
         The dateline cuts the ring open.  With e_cube no packet goes from a higher bit to a lower
         one.
Model    Asynchronous; links keep their order, lose nothing, and hold `room` packets of each lane.
         Nobody fails.  With a dateline, one lane has to be able to overtake the other, so links
         keep no order, and packets arrive in order only with room=1.
Cost     One message for each hop: k places clockwise in a ring, and as many as there are wrong bits
         in a hypercube.
Source   Dally and Seitz, "Deadlock-free message routing in multiprocessor interconnection networks"
         (1987); Chase, "Distributed Systems, Failures, and Consensus" (lecture, Duke University).
"""

from collections.abc import Sequence
from typing import Any, Literal

from playground.protocol import Ask, Clash, Message, Model, Nodes, Pid, Role, System, Verdict
from playground.protocol import always, in_flight, pids, showpiece, transports, upon
from playground.protocol.display import label_as
from playground.protocol.graphs import Edge, Graph, cycle, hypercube, ring
from playground.protocol.model import TRUST
from playground.protocol.pictures import Arrow, Cell, Mark, Network, network, picture
from playground.protocol.transports import Arrived, Transmit

Rule = Literal["ring", "dateline", "e_cube", "any_order"]
Lane = tuple[Edge, type[Message]]


# fmt: off
class Packet(Message):  sender: Pid; to: Pid; body: Any
class Crossed(Packet):  """On the lane of those that have passed the dateline."""
# fmt: on


class Router(Role):
    """Delivers what is for it, and passes on all else."""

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
        """The neighbour that is next on the way there."""
        here, there = self.all.index(self.pid), self.all.index(to)
        if self.rule in ("ring", "dateline"):
            return self.all[(here + 1) % len(self.all)]
        wrong = [1 << k for k in range(len(self.all).bit_length()) if (here ^ there) >> k & 1]
        odd = here.bit_count() % 2
        return self.all[here ^ wrong[-1 if self.rule == "any_order" and odd else 0]]

    def on_lane(self, packet: Packet, near: Pid) -> Packet:
        """The packet as it goes on to that neighbour."""
        if self.rule == "dateline" and near == self.all[0]:
            return Crossed(*packet)
        return packet


label_as(Packet, "{body} · {sender} to {to}")


def setup(rule: Rule = "dateline", n: int = 4, room: int = 1) -> Nodes:
    """Nodes p1 to pn; each link holds `room` packets of each lane."""
    if n < 2 or room < 1:
        raise ValueError("there must be two nodes at least, and room for a packet")
    if rule in ("e_cube", "any_order"):
        hypercube(pids("p", n))  # which refuses other sizes
    return [Router(pid, rule, room, pids("p", n)) for pid in pids("p", n)]


def graph_of(rule: Rule, p: Sequence[Pid]) -> Graph:
    return ring(p, both_ways=False) if rule in ("ring", "dateline") else hypercube(p)


def model(nodes: Nodes) -> Model:
    """Links with little room, in a ring or a hypercube."""
    p = [node.pid for node in nodes]
    [(rule, room)] = {(node.rule, node.room) for node in nodes if isinstance(node, Router)}
    graph = graph_of(rule, p)
    gives_up = ("no_deadlock", "delivered") if rule in ("ring", "any_order") else ()
    if rule == "dateline":  # in one queue for both lanes, a packet would wait for the other lane
        unordered = ("in_order",) if room > 1 else ()
        return Model(recovery=False, capacity=room, graph=graph, gives_up=unordered)
    return Model(links=("fifo",), recovery=False, capacity=room, graph=graph, gives_up=gives_up)


def workload(nodes: Nodes) -> list[Ask]:
    """Each node sends something to the one on the other side."""
    p, n = [node.pid for node in nodes], len(nodes)
    [rule] = {node.rule for node in nodes if isinstance(node, Router)}
    round_a_ring = rule in ("ring", "dateline")
    across = [p[(i + n // 2) % n if round_a_ring else i ^ n - 1] for i in range(n)]
    return [(pid, Transmit(to, f"to {to}")) for pid, to in zip(p, across, strict=True)]


packets = in_flight(Packet)
in_order = transports.in_order.known_as(needs=TRUST | {"no duplication"})
delivered = transports.delivered


def queues(system: System) -> dict[Lane, list[Packet]]:
    """What each link holds."""
    held: dict[Lane, list[Packet]] = {}
    for src, dst, packet in system.in_flight(packets):
        held.setdefault(((src, dst), type(packet)), []).append(packet)
    return held


def waiting(system: System) -> dict[Lane, Lane]:
    """The full links, each with the one that its first packet waits for."""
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


@always(sees=[packets])
def no_deadlock(system: System) -> Verdict:
    """No links wait for each other in a circle."""
    circle = [f"{src}>{dst}" for (src, dst), _ in cycle(waiting(system))]
    return not circle or Clash(" waits for ".join([*circle, circle[0]]))


@picture(sees=[packets, transports.handed])
def buffers(system: System) -> Network:
    """The buffer of each link, with the destination of each packet; _ is a free place."""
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
    """A packet has to wait, since the next link on its way is full."""
    return bool(waiting(system))
