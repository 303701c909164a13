"""FIFO broadcast (FBCAST): all deliver the messages of a sender in the order in which it sent them.

Promise  If the senders stay up, every process that is up delivers every message, once, and those of
         one sender in the order of their broadcasts.  Nothing is promised about messages of
         different senders: an answer may come before its question.
Model    Asynchronous.  Links delay, reorder and duplicate, but do not lose.  Any number of
         processes crash, and do not come back.  Nobody lies.
Why      A sender numbers its messages.  A process that has delivered number 3 holds back number 5
         until it has number 4.
Roles    p1, p2, .. are all alike.  They send as in `best_effort_broadcast`: if the sender crashes
         in the middle, some never get that message, and hold back its later ones for ever.
Cost     n-1 messages and 1 delay.
Source   Birman and Joseph, "Reliable Communication in the Presence of Failures" (1987); Hadzilacos
         and Toueg, "A Modular Approach to Fault-Tolerant Broadcasts" (1994).
"""

from playground.protocol import Ask, Map, Message, Model, Nodes, Pid, Role, System, Verdict
from playground.protocol import broadcast, pids, showpiece, upon
from playground.protocol.broadcast import Broadcast, Delivered, Payload
from playground.protocol.display import Pane, as_list, as_pairs, describe, label_as, subscript
from protocols.broadcast import best_effort_broadcast


# fmt: off
class FB(Message): seq: int; m: Payload
# fmt: on


class Process(Role):
    """Delivers the messages of each sender by their numbers."""

    all: tuple[Pid, ...]
    seq: int = 0  # numbers its own messages
    last: Map[Pid, int] = Map()  # the number of the last one that it delivered, of each sender
    held: Map[tuple[Pid, int], Payload] = Map()  # what has come too early

    @upon(Broadcast)
    def broadcast(self, m: Payload) -> None:
        """Number it, and send it to each."""
        self.seq += 1
        self.send(FB(self.seq, m), to=self.all)

    @upon(FB)
    def hear(self, src: Pid, seq: int, m: Payload) -> None:
        """Hold it back until it is the next one of its sender; it may release others."""
        if seq > self.last.get(src, 0):
            self.held |= {(src, seq): m}
        while (ready := (src, self.next(src))) in self.held:
            self.last |= {src: self.next(src)}
            self.output(Delivered(self.held[ready], src))
            self.held = self.held.without(ready)

    def next(self, sender: Pid) -> int:
        return self.last.get(sender, 0) + 1

    def __pane__(self) -> Pane:
        held = (describe(m) + subscript(seq) for (_, seq), m in self.held.items())
        return Pane(sent=self.seq, last=as_pairs(self.last), held=as_list(held))


label_as(FB, "{m} · seq {seq}")


def setup(n: int = 3) -> Nodes:
    """Processes p1.. pn."""
    if n < 1:
        raise ValueError("a broadcast needs at least one process")
    return [Process(pid, pids("p", n)) for pid in pids("p", n)]


def model(nodes: Nodes) -> Model:
    """Nothing is promised about agreement, nor about messages of different senders."""
    return Model(
        links=("duplicating", "reordering"),
        crashes=len(nodes),
        recovery=False,
        gives_up=("agreement", "uniform_agreement", "causal", "total_order"),
    )


def workload(nodes: Nodes) -> list[Ask]:
    last = nodes[:2][-1].pid
    return [("p1", Broadcast("a")), ("p1", Broadcast("b")), (last, Broadcast("c"))]


integrity = broadcast.integrity
validity = best_effort_broadcast.validity
agreement = broadcast.agreement
uniform_agreement = broadcast.uniform_agreement
fifo = broadcast.fifo
causal = broadcast.causal
total_order = broadcast.total_order


@showpiece()
def held_back(system: System) -> Verdict:
    """The second message has overtaken the first one, and has to wait for it."""
    return any(process.held for process in system.up(Process))


@showpiece(sees=[broadcast.history])
def answer_first(system: System) -> Verdict:
    """A process delivers an answer before the question: FIFO order allows that."""
    return not broadcast.causal(system)
