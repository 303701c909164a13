"""State machine: replicas of an object that carry out the same log, and so remain the same.

Promise  A service that behaves as a single copy of an object that never fails: it is linearizable,
         and every request of a client takes effect exactly once, however often the client has to
         repeat it.  A client that goes on asking is answered.
Model    That of the log below.  Clients crash, too, and then nobody knows whether their last
         request takes effect.
Why      An object that is deterministic ends in the same state wherever the same operations are
         carried out in the same order, and that order is what a replicated log gives.  But a client
         that hears nothing can't know whether its request or only the answer is lost.  So it asks
         again, perhaps another replica, and the request may get two slots.  Each replica remembers
         the last request of each client, with its result.  That memory is part of the state, so all
         of them skip the same copies.
Roles    p1, p2, .. are replicas over `order`, any log that servers share: Multi-Paxos, unless you
         choose another one.  c1, c2, .. call operations: `Call f=add value=1`.  A client asks one
         replica, and when `Resend` fires, the next one.
         With reads "confirmed" what only reads gets no slot: the log says how far the replica has
         to be.  Not every log can do that.
Cost     2 messages and 2 delays more than the log.  If the client asks the leader of Multi-Paxos,
         Viewstamped Replication or Raft, that makes 2n messages and 4 delays with n servers, and
         n-1 messages more if the others are told of the commit separately.
Source   Lamport, "Time, Clocks" (1978); Schneider, "Implementing Fault-Tolerant Services Using the
         State Machine Approach" (1990); "Fault-Tolerant Distributed Services and Paxos" (lecture,
         INF346, 2015).
"""

from typing import Any, Literal

from playground.protocol import Ask, Instant, Layers, Map, Message, Model, Nodes, Pid, Role, System
from playground.protocol import Timer, Verdict, always, at_most_one_per, initially, layer, pids
from playground.protocol import services, stable, upon
from playground.protocol.detector import Appoint
from playground.protocol.display import Pane, as_list, as_pairs, label_as, layer_pane
from playground.protocol.logs import Command, Committed, Confirm, Confirmed, Slot, Submit
from playground.protocol.roles import stack
from playground.protocol.services import OBJECTS, Call, Executed, Kind, Returned, Value, applied
from protocols.replication import raft_snapshots


# fmt: off
class Request(Message, label="REQUEST"): client: Pid; number: int; f: str; value: Value
class Reply(Message,   label="REPLY"):   number: int; result: Value
class Resend(Timer):                     pass
# fmt: on


class Client(services.Client):
    """Asks until it is answered."""

    replicas: tuple[Pid, ...]
    patience: Instant  # how long it waits, where there is time
    asked: Request | None = None
    number: int = stable(0)  # of its requests, over all its lives
    at: int = 0  # which replica it asks

    @upon(Call)
    def call(self, f: str, value: Value = None) -> None:
        """A new request, in place of one that it may have begun."""
        self.number += 1
        self.asked = Request(self.pid, self.number, f, value)
        self.ask()

    def ask(self) -> None:
        if self.asked is not None:
            self.send(self.asked, to=self.replicas[self.at])
            self.set_timer(Resend(), after=self.patience)

    @upon(Resend)
    def resend(self) -> None:
        """Is the replica dead, or is a message lost?  The same request goes to the next one."""
        self.at = (self.at + 1) % len(self.replicas)
        self.ask()

    @upon(Reply)
    def hear(self, src: Pid, number: int, result: Value) -> None:
        if self.asked is not None and number == self.number:
            self.asked = None
            self.cancel_timer(Resend())
            self.output(Returned(result))

    def __pane__(self) -> Pane:
        return Pane(
            pending=self.asked and services.call_label(self.asked.f, self.asked.value),
            number=self.number,
            via=self.replicas[self.at % len(self.replicas)],
        )


class Replica(Role):
    """Carries out what the log says."""

    object: Kind
    order: Role = layer()
    state: Any = initially(lambda self: OBJECTS[self.object].initial)
    slot: Slot = 0  # the last one that it has carried out
    last: Map[Pid, Reply] = Map()  # what it told, or would tell, each client last
    waiting: frozenset[Request] = frozenset()  # for their turn

    @upon(Request)
    def serve(self, src: Pid, client: Pid, number: int, f: str, value: Value) -> None:
        """Have it written to the log, unless the answer is known already."""
        if self.is_done(client, number):
            self.send(self.last[client], to=client)
        else:
            request = Request(client, number, f, value)
            self.waiting |= {request}
            self.request("order", Submit(request))

    def is_done(self, client: Pid, number: int) -> bool:
        return client in self.last and number <= self.last[client].number

    @upon(Committed)
    def execute(self, slot: Slot, command: Command) -> None:
        """The next command.  Skip a no-op, and what is done already; answer your own clients."""
        self.slot = slot
        if isinstance(command, Request) and not self.is_done(command.client, command.number):
            client, number, f, value = command
            self.state, result = applied(self.object, self.state, f, value)
            self.last |= {client: Reply(number, result)}
            self.output(Executed(slot, client, number))
            if command in self.waiting:
                self.send(self.last[client], to=client)
        self.waiting -= {command}

    def __pane__(self) -> Pane:
        order = layer_pane(self, "order")
        return Pane(
            order.status,
            leads=order.leads,
            state=self.state,
            applied=self.slot,
            pending=as_list(self.waiting, lambda m: services.call_label(m.f, m.value)),
            answered=as_pairs(self.last, lambda reply: str(reply.number)),
        )


class Reader(Replica):
    """Answers what only reads without writing it to the log."""

    reading: Map[int, Request] = Map()  # by the number of the question
    readable: Map[int, Slot] = Map()  # how far it has to be for the answer
    questions: int = stable(0)

    @upon(Request)
    def serve(self, src: Pid, client: Pid, number: int, f: str, value: Value) -> None:
        """Ask the log how far you have to be."""
        if services.reads(self.object, f, value):
            self.questions += 1
            self.reading |= {self.questions: Request(client, number, f, value)}
            self.request("order", Confirm(self.questions))
        else:
            super().serve(src, client, number, f, value)

    @upon(Confirmed)
    def confirmed(self, number: int, slot: Slot) -> None:
        self.readable |= {number: slot}
        self.answer()

    @upon(Committed)
    def execute(self, slot: Slot, command: Command) -> None:
        super().execute(slot, command)
        self.answer()

    def answer(self) -> None:
        """Read for all those for whom you have come far enough."""
        for question, slot in self.readable.items():
            if slot <= self.slot:
                client, number, f, value = self.reading[question]
                _, result = applied(self.object, self.state, f, value)
                self.readable = self.readable.without(question)
                self.reading = self.reading.without(question)
                self.send(Reply(number, result), to=client)


label_as(Request, lambda m: f"{services.call_label(m.f, m.value)} · {m.client} #{m.number}")
label_as(Reply, lambda m: f"#{m.number} · {services.result_label(m.result)}")


def setup(
    n: int = 3,
    clients: int = 2,
    object: Kind = "counter",
    order: Layers = Layers("replication/multi_paxos"),
    reads: Literal["logged", "confirmed"] = "logged",
    patience: Instant = Instant(20),
) -> Nodes:
    """Clients c1.., and replicas p1.. over a log that they share."""
    if patience < 0:
        raise ValueError("patience must not be negative")
    if clients < 1 or n < 1:
        raise ValueError("a service needs at least one client and one replica")
    if len(order) != n or not all(Submit in log.handlers for log in order.values()):
        raise ValueError(f"{order.protocol} is not a log of {n} servers")
    if any(isinstance(log, raft_snapshots.Server) for log in order.values()):
        raise ValueError(f"{order.protocol} discards commands that replicas need; use raft")
    role = Replica if reads == "logged" else Reader
    if reads == "confirmed" and not all(Confirm in part.handlers for part in order.values()):
        raise ValueError(f"{order.protocol} confirms no reads")
    c = [Client(pid, object, tuple(order), patience) for pid in pids("c", clients)]
    return [*c, *(role(pid, object, below) for pid, below in order.items())]


def model(nodes: Nodes) -> Model:
    """As the log below; any number of clients may crash."""
    servers = [node for node in nodes if isinstance(node, Replica)]
    return Model(
        links=("lossy", "duplicating", "reordering"),
        crashes=(len(servers) - 1) // 2,
        among=Replica,
    )


def workload(nodes: Nodes) -> list[Ask]:
    """If the log has to be told who leads, it is p1."""
    told = [node.pid for node in nodes if any(Appoint in part.handlers for _, part in stack(node))]
    second = "c2" if isinstance(nodes[1], Client) else "c1"
    asks = [("c1", Call("add", 1)), (second, Call("add", 2))]
    return [*((pid, Appoint("p1")) for pid in told), *asks]


linearizable = services.linearizable.known_as("SM.S2")
exactly_once = services.exactly_once.known_as("SM.S3")
answered = services.answered.known_as("SM.L1")
operations_over_time = services.operations_over_time


@always("SM.S1")
def same_state(system: System) -> Verdict:
    """Replicas that have come to the same slot are in the same state."""
    held = ((r.slot, r.pid, (r.state, r.last)) for r in system.all(Replica))
    return at_most_one_per("slot", "holds", held)
