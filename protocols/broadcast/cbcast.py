"""Causal broadcast (CBCAST): no process delivers an answer before its question.

Promise  If the senders stay up, every process that is up delivers every message, once, and after
         all that its sender had broadcast or delivered before.  Two messages that do not depend on
         each other come in any order, which may differ between processes: replicas may diverge.
Model    Asynchronous.  Links delay, reorder and duplicate, but do not lose.  Any number of
         processes crash, and do not come back.  Nobody lies.
Why      Each message carries a vector time: how many messages of each process its sender had
         delivered.  The others hold it back until they have delivered as many.  So causes come
         before their effects, as far as they went through this broadcast: it can't know what people
         told each other on the telephone.
Roles    p1, p2, .. are all alike.  They send as in `best_effort_broadcast`: if the sender crashes
         in the middle, some hold back all that depends on that message for ever.
Cost     n-1 messages and 1 delay.  Each message carries n numbers.
Source   Birman, Schiper and Stephenson, "Lightweight Causal and Atomic Group Multicast" (1991).
"""

from playground.protocol import Ask, Map, Message, Model, Nodes, Pid, Role, System, Verdict
from playground.protocol import broadcast, eventually, pids, showpiece, upon
from playground.protocol.broadcast import Broadcast, Delivered, Payload
from playground.protocol.display import Pane, as_list, label_as
from protocols.broadcast import best_effort_broadcast

VectorTime = Map[Pid, int]  # how many messages of each process


# fmt: off
class CB(Message): sender: Pid; vt: VectorTime; m: Payload
# fmt: on


class Process(Role):
    """Delivers a message after all that its sender had delivered."""

    all: tuple[Pid, ...]
    vt: VectorTime = Map()  # how many it has delivered of each
    held: frozenset[CB] = frozenset()  # what has come too early

    @upon(Broadcast)
    def broadcast(self, m: Payload) -> None:
        """Deliver it at once, and send it with all that came before it."""
        self.vt |= {self.pid: self.vt.get(self.pid, 0) + 1}
        self.output(Delivered(m, self.pid))
        self.send(CB(self.pid, self.vt, m), to=set(self.all) - {self.pid})

    @upon(CB)
    def hear(self, src: Pid, sender: Pid, vt: VectorTime, m: Payload) -> None:
        """Hold it back until it is ready; it may release others."""
        self.held |= {CB(sender, vt, m)}
        while ready := sorted(filter(self.ready, self.held), key=lambda cb: cb.sender):
            sender, vt, m = ready[0]
            self.vt |= {sender: vt[sender]}
            self.output(Delivered(m, sender))
        self.held = frozenset(cb for cb in self.held if self.is_new(cb))

    def ready(self, cb: CB) -> bool:
        """Is it the next one of its sender, and has this process delivered all that the sender had
        delivered of the others?"""
        next_one = cb.vt.get(cb.sender, 0) == self.vt.get(cb.sender, 0) + 1
        return next_one and all(
            count <= self.vt.get(pid, 0) for pid, count in cb.vt.items() if pid != cb.sender
        )

    def is_new(self, cb: CB) -> bool:
        return cb.vt.get(cb.sender, 0) > self.vt.get(cb.sender, 0)

    def __pane__(self) -> Pane:
        return Pane(
            vt=tuple(self.vt.get(pid, 0) for pid in self.all),
            held=as_list(cb.m for cb in self.held),
        )


label_as(CB, "{m} · vt {vt} · from {sender}")


def setup(n: int = 3) -> Nodes:
    """Processes p1.. pn."""
    if n < 1:
        raise ValueError("a broadcast needs at least one process")
    return [Process(pid, pids("p", n)) for pid in pids("p", n)]


def model(nodes: Nodes) -> Model:
    """Nothing is promised about agreement, nor about messages that do not depend on each other."""
    return Model(
        links=("duplicating", "reordering"),
        crashes=len(nodes),
        recovery=False,
        gives_up=("agreement", "uniform_agreement", "total_order"),
    )


def workload(nodes: Nodes) -> list[Ask]:
    last = nodes[:2][-1].pid
    return [("p1", Broadcast("a")), ("p1", Broadcast("b")), (last, Broadcast("c"))]


integrity = broadcast.integrity


@eventually(sees=[broadcast.history], lasting=False)
def validity(system: System) -> Verdict:
    """Every process that is up has delivered its own messages, and all others unless a sender has
    crashed: any message may depend on one that the crash has lost."""
    senders = {pid for pid, log in broadcast.read(system).items() if log.knew}
    if senders <= {p.pid for p in system.up(Process)}:
        return best_effort_broadcast.validity(system)
    return broadcast.validity(system)


agreement = broadcast.agreement
uniform_agreement = broadcast.uniform_agreement
fifo = broadcast.fifo
causal = broadcast.causal
total_order = broadcast.total_order


@showpiece(("p1", Broadcast("question")), ("p2", Broadcast("answer")))
def held_back(system: System) -> Verdict:
    """An answer has overtaken its question, and has to wait for it."""
    return any(process.held for process in system.up(Process))


@showpiece(("p1", Broadcast("a")), ("p2", Broadcast("b")), sees=[broadcast.history])
def diverged(system: System) -> Verdict:
    """Two processes deliver independent messages in different orders."""
    return not broadcast.total_order(system)
