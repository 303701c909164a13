"""Register channel: a reliable channel made of two registers.

Theorem 1 of the lecture: shared memory can do all that reliable channels can.  The other direction
is ABD, which makes registers of channels, as long as a majority is up.  So what is impossible with
one of them, such as consensus if one process may crash, is impossible with the other.

Promise  What p1 has written arrives at p2: once, in order, and without a gap, as long as p2 keeps
         reading.
Forms    log         each process has a register with all that it ever sent, and the others take
                     what is new.  It grows for ever.
         handshake   p1 writes one message with its number, and p2 writes the number of the last one
                     that it took.  p1 waits for that before it writes the next one.
         one_bit     the same, but a number is odd or even.  With regular registers that is too
                     little: a read during a write may return the old message again, which then
                     looks like a new one.
Model    Asynchronous; any number of processes crash, for good.  With `memory=registers/abd_regular`
         the registers are themselves simulated by messages, and a majority must be up.
Cost     log: one write, and one read at least, for each message; handshake: two of each.
Source   "Fault-Tolerant Distributed Services and Paxos" (lecture, INF346, 2015), whose proof this
         is.
"""

from typing import Any, Literal

from playground.protocol import Ask, Layers, Map, Model, Nodes, Pid, Record, Role, Timer
from playground.protocol import layers, pids, transports, upon
from playground.protocol.display import Pane, as_list, as_log, as_pairs, label_as
from playground.protocol.memory import Memory, client_of, hosts, register_of
from playground.protocol.model import Link
from playground.protocol.registers import Read, Returned, Value, Write, Written
from playground.protocol.transports import Arrived, Transmit

Form = Literal["log", "handshake", "one_bit"]
Kind = Literal["atomic", "regular", "safe"]

LINKS: tuple[Link, ...] = ("lossy", "duplicating", "reordering")  # if there are any at all


# fmt: off
class Log(Record):    letters: tuple[tuple[Pid, Any], ...]  # to whom, and what
class Letter(Record): n: int; body: Any
class Poll(Timer):    of: Pid
# fmt: on


class Process(Role):
    """Writes all that it ever sent, and reads what others did."""

    writer: Role
    reader: Role
    others: tuple[Pid, ...]
    registers: Map[Pid, Role] = layers(register_of)
    sent: tuple[tuple[Pid, Any], ...] = ()
    written: int = 0  # so many of them are in the register, or on their way there
    writing: bool = False
    taken: Map[Pid, int] = Map()

    def start(self) -> None:
        for pid in self.others:
            self.set_timer(Poll(pid))

    @upon(Transmit)
    def transmit(self, to: Pid, body: Any) -> None:
        self.sent += ((to, body),)
        self.write()

    def write(self) -> None:
        """One write after the other, or an old one may come last."""
        if not self.writing and self.written < len(self.sent):
            self.writing, self.written = True, len(self.sent)
            self.request("registers", self.pid, Write(Log(self.sent)))

    @upon(Written, of="registers")
    def go_on(self, owner: Pid, value: Value) -> None:
        self.writing = False
        self.write()

    @upon(Poll)
    def poll(self, of: Pid) -> None:
        self.request("registers", of, Read())

    @upon(Returned, of="registers")
    def take(self, owner: Pid, value: Value | None) -> None:
        """What is new, and for this process.  A regular register may show an older log again."""
        letters, taken = value.letters if isinstance(value, Log) else (), self.taken.get(owner, 0)
        for to, body in letters[taken:]:
            if to == self.pid:
                self.output(Arrived(owner, body))
        self.taken |= {owner: max(taken, len(letters))}
        self.set_timer(Poll(owner))

    def __pane__(self) -> Pane:
        return Pane(
            sent=as_log(body for _, body in self.sent),
            written=f"{self.written} of {len(self.sent)}",
            taken=as_pairs(self.taken),
        )


class Sender(Role):
    """Writes one message at a time, and waits until the receiver has taken it."""

    writer: Role
    reader: Role
    receiver: Pid
    numbers: int  # so many numbers there are, before they begin anew; 0: infinitely many
    atomic: bool  # are the registers?
    registers: Map[Pid, Role] = layers(register_of)
    waiting: tuple[Any, ...] = ()
    n: int = 0
    open: bool = False  # the last message has not been taken yet

    @upon(Transmit)
    def transmit(self, to: Pid, body: Any) -> None:
        self.waiting += (body,)
        self.write()

    def write(self) -> None:
        if self.waiting and not self.open:
            self.n, self.open = following(self.n, self.numbers), True
            body, *rest = self.waiting
            self.waiting = tuple(rest)
            self.request("registers", self.pid, Write(Letter(self.n, body)))

    @upon(Written, of="registers")
    def ask(self, owner: Pid, value: Value) -> None:
        self.set_timer(Poll(self.receiver))

    @upon(Poll)
    def poll(self, of: Pid) -> None:
        self.request("registers", of, Read())

    @upon(Returned, of="registers")
    def taken(self, owner: Pid, value: Value | None) -> None:
        if isinstance(value, Letter) and value.n == self.n:
            self.open = False
            self.write()
        else:
            self.set_timer(Poll(owner))

    def __pane__(self) -> Pane:
        return Pane(queue=as_list(self.waiting), number=self.n, awaits="ack" if self.open else "")


class Receiver(Role):
    """Takes the message with the next number, and then says that it did."""

    writer: Role
    reader: Role
    sender: Pid
    numbers: int
    registers: Map[Pid, Role] = layers(register_of)
    last: int = 0

    def start(self) -> None:
        self.set_timer(Poll(self.sender))

    @upon(Poll)
    def poll(self, of: Pid) -> None:
        self.request("registers", of, Read())

    @upon(Returned, of="registers")
    def take(self, owner: Pid, value: Value | None) -> None:
        if isinstance(value, Letter) and value.n == following(self.last, self.numbers):
            self.last = value.n
            self.output(Arrived(owner, value.body))
            self.request("registers", self.pid, Write(Letter(value.n, None)))
        else:
            self.set_timer(Poll(owner))

    @upon(Written, of="registers")
    def go_on(self, owner: Pid, value: Value) -> None:
        self.set_timer(Poll(self.sender))

    def __pane__(self) -> Pane:
        return Pane(last_taken=self.last)


def following(n: int, numbers: int) -> int:
    return (n + 1) % numbers if numbers else n + 1


label_as(Log, lambda log: f"[{as_log(body for _, body in log.letters)}]")
label_as(Letter, "#{n} {body}")


def setup(
    form: Form = "log",
    kind: Kind = "atomic",
    n: int = 2,
    memory: Layers = Layers("registers/shared_registers"),
) -> Nodes:
    """p1, p2, .. and the nodes that store their registers.  Only a log serves more than two."""
    if n < 2 or (n > 2 and form != "log"):
        raise ValueError("a channel has two ends; with logs it may have more")
    clients, p = (client_of(memory, Write), client_of(memory, Read)), pids("p", n)
    if form == "log":
        others = [tuple(other for other in p if other != pid) for pid in p]
        ends: list[Role] = [Process(pid, *clients, o) for pid, o in zip(p, others, strict=True)]
    else:
        p1, p2 = p
        numbers = 2 if form == "one_bit" else 0
        atomic = kind == "atomic" and any(isinstance(role, Memory) for role in memory.values())
        ends = [Sender(p1, *clients, p2, numbers, atomic), Receiver(p2, *clients, p1, numbers)]
    return [*ends, *hosts(memory)]


def model(nodes: Nodes) -> Model:
    """Any number may crash, as far as the registers allow that.  One bit takes atomic ones."""
    senders = [node for node in nodes if isinstance(node, Sender)]
    gives_up = ("in_order",) if any(s.numbers and not s.atomic for s in senders) else ()
    return Model(links=LINKS, crashes=len(nodes), recovery=False, gives_up=gives_up)


def workload(nodes: Nodes) -> list[Ask]:
    return [("p1", Transmit("p2", "a")), ("p1", Transmit("p2", "b"))]


in_order = transports.in_order.known_as("CH.S1")
delivered = transports.delivered.known_as("CH.L1")
traffic = transports.traffic
