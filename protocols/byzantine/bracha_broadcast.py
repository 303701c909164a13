"""Bracha's broadcast: all honest nodes deliver the same value or none does, though the sender lies.

A lying sender tells different nodes different things.  So nobody believes the sender alone: first
the nodes tell each other what it told them, and then what nearly all of them were told.

Promise  No two honest nodes deliver different values.  If the sender is honest, all of them deliver
         what it sent, and nothing else.  If one honest node delivers, all do in the end (totality).
         If the sender lies, perhaps nobody ever delivers anything.
Model    Asynchronous; reliable links, and a receiver knows who sent a message (`channel`).  At most
         f of the n nodes lie, perhaps the sender among them, and n > 3f.  Nothing is signed.  A
         node that crashes counts as a liar that keeps silent.
Steps    SEND: the sender tells everybody its value.  ECHO: "this is what the sender told me."
         READY: "more than (n+f)/2 nodes were told this", or "f+1 nodes are ready for it".  A node
         that has 2f+1 READYs for a value delivers it.
Why      Agreement: any two sets of more than (n+f)/2 nodes have more than f nodes in common, so an
         honest one, and that one has echoed a single value.  So all honest nodes are ready for the
         same value.  Totality: of 2f+1 nodes that are ready, f+1 are honest.  Their READYs reach
         everybody, and f+1 READYs are enough to join, since one of them must be honest.
Cost     (n-1)(2n+1) messages and 3 delays: 27 messages for n = 4, 90 for n = 7.
Source   Bracha, "Asynchronous Byzantine agreement protocols" (1987).
"""

from collections.abc import Iterable
from typing import Literal, get_args

from playground.protocol import Ask, Clash, Decision, Input, Map, Message, Model, Nodes, Pid, Role
from playground.protocol import System, Verdict, always, at_most_one, eventually, inputs, outputs
from playground.protocol import pids, showpiece, upon
from playground.protocol.display import Listing, Pane, as_list, tally
from playground.protocol.pictures import Cell, Table, picture
from playground.protocol.replies import answers

Value = Literal["X", "Y"]


# fmt: off
class Broadcast(Input):              value: Value
class Send(Message, label="SEND"):   value: Value
class Echo(Message, label="ECHO"):   value: Value
class Ready(Message, label="READY"): value: Value
@answers(Broadcast, anywhere=True, final=True)
class Delivered(Decision):           value: Value
# fmt: on


class Process(Role):
    processes: tuple[Pid, ...]  # the sender first
    f: int
    echoed: Value | None = None
    echoes: Map[Pid, Value] = Map()  # the first ECHO of each node
    readied: Value | None = None
    readies: Map[Pid, Value] = Map()
    delivered: Value | None = None

    @upon(Send)
    def echo(self, src: Pid, value: Value) -> None:
        """Tell everybody what the sender told you, but only the first time."""
        if src == self.processes[0] and self.echoed is None and value in get_args(Value):
            self.echoed = value
            self.send(Echo(value), to=self.processes)

    @upon(Echo)
    def count_echo(self, src: Pid, value: Value) -> None:
        """Get ready for a value that nearly all nodes were told."""
        if self.readied is None:
            self.echoes = Map({src: value}) | self.echoes
            if count(self.echoes, value) >= self.echo_quorum():
                self.get_ready(value)

    @upon(Ready)
    def count_ready(self, src: Pid, value: Value) -> None:
        """Join the nodes that are ready, if one of them must be honest.  Deliver when so many are
        ready that all honest nodes will join."""
        if self.delivered is not None:
            return
        self.readies = Map({src: value}) | self.readies
        if self.readied is None and count(self.readies, value) >= self.one_honest():
            self.get_ready(value)
        if count(self.readies, value) >= self.ready_quorum():
            self.delivered, self.readies = value, Map()  # no more votes are needed
            self.output(Delivered(value))

    def get_ready(self, value: Value) -> None:
        self.readied, self.echoes = value, Map()
        self.send(Ready(value), to=self.processes)

    def echo_quorum(self) -> int:
        """More than (n+f)/2 nodes: any two such sets have an honest node in common."""
        return (len(self.processes) + self.f) // 2 + 1

    def one_honest(self) -> int:
        """So many nodes that one of them must be honest."""
        return self.f + 1

    def ready_quorum(self) -> int:
        """So many nodes that the honest ones among them make everybody join."""
        return 2 * self.f + 1

    def __pane__(self) -> Pane:
        def votes(said: Map[Pid, Value], needed: int) -> Listing:
            values = sorted({*said.values()})
            return as_list(f"{value}:{tally(count(said, value), needed)}" for value in values)

        return Pane(
            echo=votes(self.echoes, self.echo_quorum()),
            ready=votes(self.readies, self.ready_quorum()),
            echoed=self.echoed,
            readied=self.readied,
            delivered=self.delivered,
        )


class Sender(Process):
    """Takes part like all the others, and has a value to broadcast."""

    sent: bool = False

    @upon(Broadcast)
    def broadcast(self, value: Value) -> None:
        """Tell everybody, once only: a second broadcast would need a number."""
        if not self.sent:
            self.sent = True
            self.send(Send(value), to=self.processes)


def count(said: Map[Pid, Value], value: Value) -> int:
    """How many nodes have said this."""
    return list(said.values()).count(value)


def setup(n: int = 4, f: int = 1) -> Nodes:
    """A sender s and n - 1 other nodes p1.., prepared for f liars."""
    if n < 2 or f < 0:
        raise ValueError("there is a sender and at least one other node, and f is not negative")
    everybody = ("s", *pids("p", n - 1))
    return [Sender("s", everybody, f), *(Process(pid, everybody, f) for pid in everybody[1:])]


def model(nodes: Nodes) -> Model:
    """At most f liars, and fewer than a third of the nodes.  No node comes back from a crash, since
    one that has forgotten what it said might say something else."""
    [f] = {node.f for node in nodes if isinstance(node, Process)}
    bearable = min(f, (len(nodes) - 1) // 3)
    return Model(
        links=("duplicating", "reordering"), byzantine=bearable, resilience=3, recovery=False
    )


def workload(nodes: Nodes) -> list[Ask]:
    return [("s", Broadcast("X"))]


def forgeries(nodes: Nodes) -> list[tuple[Pid, Pid, Message]]:
    """All that one node may tell another: every message, with either value."""
    return [
        (src.pid, dst.pid, message)
        for src in nodes
        for dst in nodes
        for value in get_args(Value)
        for message in (Send(value), Echo(value), Ready(value))
        if src != dst and (isinstance(src, Sender) or not isinstance(message, Send))
    ]


broadcasts = inputs(Broadcast)
deliveries = outputs(Delivered)


def honest(system: System) -> set[Pid]:
    """The nodes that neither lie nor are down."""
    return {p.pid for p in system.correct(Process)} & {p.pid for p in system.up(Process)}


def delivered_by(system: System, who: Iterable[Pid]) -> dict[Pid, Value]:
    return {pid: told.value for pid, told in system.seen(deliveries) if pid in who}


@always("BB.S1", sees=[deliveries])
def agreement(system: System) -> Verdict:
    """No two honest nodes deliver different values."""
    return at_most_one("delivered", delivered_by(system, honest(system)).items())


@always("BB.S2", sees=[broadcasts, deliveries])
def integrity(system: System) -> Verdict:
    """If the sender is honest, only what it has broadcast is delivered."""
    asked = {asked.value for _, asked in system.seen(broadcasts)}
    for pid, value in sorted(delivered_by(system, honest(system)).items()):
        if system.correct(Sender) and value not in asked:
            return Clash(f"{pid} delivered {value}, which the honest sender never sent")
    return True


@eventually("BB.L1", sees=[deliveries], lasting=False)
def validity(system: System) -> Verdict:
    """If the sender is honest, every honest node delivers."""
    loyal = honest(system)
    return "s" not in loyal or set(delivered_by(system, loyal)) == loyal


@eventually("BB.L2", sees=[deliveries], lasting=False)
def totality(system: System) -> Verdict:
    """All honest nodes deliver, or none does.  That is also true before the first one delivers, so
    judge it when no message is in flight."""
    loyal = honest(system)
    return set(delivered_by(system, loyal)) in (set(), loyal)


@picture()
def progress(system: System) -> Table:
    """How far each node has got, and with which value."""
    steps = {p.pid: (p.echoed, p.readied, p.delivered) for p in system.all(Process)}
    split = len({p.delivered for p in system.correct(Process)} - {None}) > 1
    rows = [
        [pid, echoed or "", readied or "", Cell(f"{value} ✗", "bad") if value and split else value]
        for pid, (echoed, readied, value) in steps.items()
    ]
    return Table(["", "echoed", "ready for", "delivered"], [[c or "" for c in row] for row in rows])


@showpiece(first=["corrupt s two_faced"])
def joined(system: System) -> Verdict:
    """A node is ready for a value that the sender never told it: the others have convinced it."""
    return any(p.readied and p.echoed and p.readied != p.echoed for p in system.correct(Process))
