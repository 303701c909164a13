"""Total order from consensus: the processes agree on what comes next, again and again.

Promise  Every process that stays up delivers every message that any process delivers, once, and all
         in the same order.  Processes that crash have delivered the beginning of it.
Model    Asynchronous.  Links delay, reorder and duplicate, but do not lose.  A minority of the
         processes crash, and do not come back.  Nobody lies.  Progress needs what the consensus
         needs.
Why      Consensus number k decides which messages come next, and everybody waits for its decision.
         A reliable broadcast has brought the messages to all, so that all can propose them, and the
         decision only has to name them.  There is no view to change, and nobody to replace.
Roles    p1, p2, .. are all alike: this loop, over `spread` and one `rounds` after the other.
         `consensus` may be any protocol that decides.  A process proposes its own messages at once,
         and those of others when `Help` goes off: their sender may have crashed.
Cost     n(n-1) messages, and one consensus for each batch of messages.  With Paxos that makes
         (n-1)(n+5) messages, and 5 delays until all have delivered.
Source   Chandra and Toueg, "Unreliable Failure Detectors for Reliable Distributed Systems" (1996),
         section 7; Ekwall and Schiper, "Solving Atomic Broadcast with Indirect Consensus" (2006),
         for names in place of messages.
"""

from playground.protocol import Ask, Layers, Map, Model, Nodes, Pid, Role, Timer
from playground.protocol import broadcast, layer, layers, upon
from playground.protocol.broadcast import Broadcast, Delivered, Payload
from playground.protocol.consensus import Decided, Propose, Value
from playground.protocol.detector import Appoint
from playground.protocol.display import Pane, as_list, as_log
from playground.protocol.roles import stack
from protocols.broadcast._total_order import Item


Name = str  # of a message: its sender, and the number that it has there


# fmt: off
class Help(Timer): pass
# fmt: on


class Process(Role):
    """Agrees with the others on one batch of messages after the other."""

    consensus: Role  # what each round begins as
    spread: Role = layer()
    rounds: Map[int, Role] = layers(lambda self, k: self.consensus)
    seq: int = 0  # numbers its own messages
    known: Map[Name, Item] = Map()  # all that it has got
    k: int = 1  # the round that comes next
    proposed: int = 0  # the last round in which it has proposed something
    decided: Map[int, Value] = Map()  # the names of the messages of each round
    log: tuple[Name, ...] = ()  # what it has delivered
    leader: Pid | None = None  # for a consensus that needs to be told

    @upon(Broadcast)
    def broadcast(self, m: Payload) -> None:
        """First see to it that all get the message."""
        self.seq += 1
        self.request("spread", Broadcast(Item(self.pid, self.seq, m)))

    @upon(Delivered, of="spread")
    def hear(self, m: Item, sender: Pid) -> None:
        """Then see to it that it gets a place, unless the others have done so already."""
        self.known |= {f"{sender}.{m.seq}": m}
        self.deliver()
        self.look()

    def look(self) -> None:
        """Propose your own messages at once.  Those of others have somebody who does."""
        senders = {self.known[name].sender for name in self.open()}
        if self.pid in senders:
            self.propose()
        elif senders:
            self.set_timer(Help())

    def open(self) -> list[Name]:
        """What has no place yet."""
        return sorted(name for name in self.known if name not in self.log)

    @upon(Help)
    def propose(self) -> None:
        """Propose all that is open, once in each round."""
        if self.open() and self.proposed < self.k:
            self.proposed = self.k
            self.appoint(self.k)
            self.request("rounds", self.k, Propose(" ".join(self.open())))

    @upon(Decided, of="rounds")
    def decide(self, k: int, value: Value) -> None:
        self.decided |= {k: value}
        self.deliver()
        self.look()

    def deliver(self) -> None:
        """Deliver round by round; a round has to wait for its messages."""
        while self.k in self.decided:
            names = self.decided[self.k].split()
            if not {*names} <= {*self.known}:
                return
            self.k += 1
            self.log += (*names,)
            for name in names:
                self.output(Delivered(self.known[name].m, self.known[name].sender))

    @upon(Appoint)
    def follow(self, who: Pid) -> None:
        """You are the Omega of all rounds at once."""
        self.leader = who
        if self.k in self.rounds:
            self.appoint(self.k)

    def appoint(self, k: int) -> None:
        if self.leader is not None and has_omega(self.consensus):
            self.request("rounds", k, Appoint(self.leader))

    def __pane__(self) -> Pane:
        leads = self.leader == self.pid
        return Pane(
            f"{'leader' if leads else 'process'} · round {self.k}",
            leads=leads,
            delivered=as_log(self.known[name] for name in self.log),
            unordered=as_list(self.known[name] for name in self.open()),
            consensus="running" if self.proposed == self.k else "idle",
        )


def has_omega(consensus: Role) -> bool:
    """Does it have to be told who leads?"""
    return any(Appoint in part.handlers for _, part in stack(consensus))


def setup(
    n: int = 3,
    relay_first: bool = True,
    consensus: Layers = Layers("consensus/paxos"),
    spread: Layers = Layers("broadcast/reliable_broadcast"),
) -> Nodes:
    """Processes p1.. pn.  `relay_first` is an option of the reliable broadcast: without it, a
    process may propose a message and crash, and nobody else has it."""
    return [Process(pid, consensus[pid], spread[pid]) for pid in spread]


def model(nodes: Nodes) -> Model:
    """A minority may crash."""
    return Model(
        links=("duplicating", "reordering"),
        crashes=(len(nodes) - 1) // 2,
        recovery=False,
        gives_up=("fifo", "causal"),
    )


def workload(nodes: Nodes) -> list[Ask]:
    """If somebody has to be told who leads, it is p1."""
    led = [node.pid for node in nodes if isinstance(node, Process) and has_omega(node.consensus)]
    asks = [("p1", Broadcast("a")), (nodes[:2][-1].pid, Broadcast("b"))]
    return [*((pid, Appoint("p1")) for pid in led), *asks]


integrity = broadcast.integrity.known_as("TO.S1", "TO.S2")
validity = broadcast.validity.known_as("TO.L1")
agreement = broadcast.agreement
uniform_agreement = broadcast.uniform_agreement.known_as("TO.L2")
fifo = broadcast.fifo
causal = broadcast.causal
total_order = broadcast.total_order
uniform_total_order = broadcast.uniform_total_order.known_as("TO.S3")
deliveries = broadcast.deliveries
