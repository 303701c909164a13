"""Best-effort broadcast: the sender sends the message to each process in turn.

Promise  If the sender stays up, every process that is up delivers the message, once.  If the sender
         crashes in the middle, some processes have the message and the others never get it.
         Nothing is promised about the order.
Model    Asynchronous.  Links delay, reorder and duplicate, but do not lose.  Any number of
         processes crash, and do not come back.  Nobody lies.
Why      Networks carry messages from one computer to one other.  "To all" is a loop, and a crash
         can come between any two of its turns.  All other broadcasts repair what that breaks.
Roles    p1, p2, .. are all alike.
Cost     n-1 messages and 1 delay.
Source   Hadzilacos and Toueg, "A Modular Approach to Fault-Tolerant Broadcasts" (1994).
"""

from playground.protocol import Ask, Message, Model, Nodes, Pid, Role, System, Verdict
from playground.protocol import broadcast, eventually, outputs, pids, showpiece, upon
from playground.protocol.broadcast import Broadcast, Delivered, Payload
from playground.protocol.display import Pane, as_log, label_as


# fmt: off
class Msg(Message, label="MSG"): seq: int; m: Payload
# fmt: on


class Process(Role):
    """Sends its own messages, and relays none."""

    all: tuple[Pid, ...]
    seq: int = 0  # numbers its messages
    delivered: frozenset[tuple[Pid, int]] = frozenset()

    @upon(Broadcast)
    def broadcast(self, m: Payload) -> None:
        """The whole protocol: one message to each."""
        self.seq += 1
        self.send(Msg(self.seq, m), to=self.all)

    @upon(Msg)
    def deliver(self, src: Pid, seq: int, m: Payload) -> None:
        """Links may duplicate, so deliver each number once."""
        if (src, seq) not in self.delivered:
            self.delivered |= {(src, seq)}
            self.output(Delivered(m, src))

    def __pane__(self) -> Pane:
        return Pane(sent=self.seq, delivered=as_log(f"{pid}.{seq}" for pid, seq in self.delivered))


label_as(Msg, "{m} · seq {seq}")


def setup(n: int = 3) -> Nodes:
    """Processes p1.. pn."""
    if n < 1:
        raise ValueError("a broadcast needs at least one process")
    return [Process(pid, pids("p", n)) for pid in pids("p", n)]


def model(nodes: Nodes) -> Model:
    """Nothing is promised about agreement and order."""
    return Model(
        links=("duplicating", "reordering"),
        crashes=len(nodes),
        recovery=False,
        gives_up=("agreement", "uniform_agreement", "fifo", "causal", "total_order"),
    )


def workload(nodes: Nodes) -> list[Ask]:
    return [("p1", Broadcast("a"))]


integrity = broadcast.integrity


@eventually(sees=[broadcast.history], lasting=False)
def validity(system: System) -> Verdict:
    """Every process that is up has delivered the messages of all senders that are up."""
    every = broadcast.read(system)
    up = [every.get(p.pid, broadcast.Log()) for p in system.up(Role)]
    due = {message for log in up for message in log.knew}
    return bool(every) and all(due <= {*log.delivered} for log in up)


agreement = broadcast.agreement
uniform_agreement = broadcast.uniform_agreement
fifo = broadcast.fifo
causal = broadcast.causal
total_order = broadcast.total_order

deliveries = outputs(Delivered)


@showpiece(sees=[deliveries], crashes=1)
def partial(system: System) -> Verdict:
    """The sender has crashed, and one of the others has its message while another one has not."""
    up, told = {p.pid for p in system.up(Process)}, system.seen(deliveries)
    have = {pid for pid, delivered in told if delivered.sender not in up}
    return bool(up & have) and bool(up - have)
