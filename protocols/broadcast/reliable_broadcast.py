"""Reliable broadcast: every process relays what is new to it, so all get a message or none.

Promise  If a process that stays up delivers a message, all that stay up deliver it, once, even if
         its sender crashed while it sent.  But a process may deliver a message, act on it, and
         crash before it has relayed it: then the others may never get it.  Nothing is promised
         about the order.
Model    Asynchronous.  Links delay, reorder and duplicate, but do not lose.  Any number of
         processes crash, and do not come back.  Nobody lies.
Why      A process that has the message has relayed it to all others, or will do so if it stays up.
         So it no longer matters how far the sender got.
Roles    p1, p2, .. are all alike.  Each delivers a message first and relays it then, since that
         serves its user fastest.  With `relay_first` it is the other way round, and that alone
         makes the broadcast uniform: what one process delivers, even if it crashes, all that stay
         up deliver.  But this depends on links that lose nothing of what a crashed process had
         sent; `uniform_reliable_broadcast` depends on a majority instead.
Cost     n(n-1) messages and 1 delay; 2 delays if the sender crashes.
Source   Hadzilacos and Toueg, "A Modular Approach to Fault-Tolerant Broadcasts" (1994).
"""

from playground.protocol import Ask, Clash, Message, Model, Nodes, Pid, Role, System, Verdict
from playground.protocol import always, broadcast, pids, sent, upon
from playground.protocol.broadcast import Broadcast, Delivered, Payload
from playground.protocol.display import Pane, as_log, label_as


# fmt: off
class RB(Message): sender: Pid; seq: int; m: Payload
# fmt: on


class Process(Role):
    """Delivers each message that is new to it, and relays it."""

    all: tuple[Pid, ...]
    seq: int = 0  # numbers its own messages
    seen: frozenset[tuple[Pid, int]] = frozenset()

    @upon(Broadcast)
    def broadcast(self, m: Payload) -> None:
        """Treat it like a message that has just arrived."""
        self.seq += 1
        self.hear(self.pid, self.pid, self.seq, m)

    @upon(RB)
    def hear(self, src: Pid, sender: Pid, seq: int, m: Payload) -> None:
        """Only the first copy counts, else it would go round for ever."""
        if (sender, seq) not in self.seen:
            self.seen |= {(sender, seq)}
            self.react(RB(sender, seq, m))

    def react(self, message: RB) -> None:
        self.output(Delivered(message.m, message.sender))
        self.relay(message)

    def relay(self, message: RB) -> None:
        self.send(message, to=set(self.all) - {self.pid})

    def __pane__(self) -> Pane:
        return Pane(sent=self.seq, seen=as_log(f"{pid}.{seq}" for pid, seq in self.seen))


class Careful(Process):
    """Relays a message before it acts on it."""

    def react(self, message: RB) -> None:
        self.relay(message)
        self.output(Delivered(message.m, message.sender))


label_as(RB, "{m} · id {sender}.{seq}")


def setup(n: int = 3, relay_first: bool = False) -> Nodes:
    """Processes p1.. pn."""
    if n < 1:
        raise ValueError("a broadcast needs at least one process")
    kind = Careful if relay_first else Process
    return [kind(pid, pids("p", n)) for pid in pids("p", n)]


def model(nodes: Nodes) -> Model:
    """Any number may crash.  Nothing is promised about the order."""
    careful = all(isinstance(node, Careful) for node in nodes)
    uniform = () if careful else ("uniform_agreement",)
    return Model(
        links=("duplicating", "reordering"),
        crashes=len(nodes),
        recovery=False,
        gives_up=(*uniform, "fifo", "causal", "total_order"),
    )


def workload(nodes: Nodes) -> list[Ask]:
    return [("p1", Broadcast("a"))]


integrity = broadcast.integrity
validity = broadcast.validity
agreement = broadcast.agreement
uniform_agreement = broadcast.uniform_agreement
fifo = broadcast.fifo
causal = broadcast.causal
total_order = broadcast.total_order

relays = sent(RB)


@always(sees=[relays])
def relayed(system: System) -> Verdict:
    """A process that is up has relayed all that it knows."""
    told = {(pid, message.sender, message.seq) for pid, message in system.seen(relays)}
    for process in system.up(Process):
        for sender, seq in sorted(process.seen):
            if len(process.all) > 1 and (process.pid, sender, seq) not in told:
                return Clash(f"{process.pid} has not relayed message {seq} of {sender}")
    return True
