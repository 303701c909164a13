"""Total order broadcast from consensus: one consensus instance per batch of messages.

Promise  Every correct process delivers every message that any process delivers, exactly once, and
         all deliver in the same order (uniform atomic broadcast). A process that crashes has
         delivered a prefix of that order.
Model    Asynchronous. Links delay, reorder and duplicate messages, but do not lose them. A minority
         of the processes may crash, without recovery. No Byzantine faults. Liveness needs the
         assumptions of the consensus protocol.
Rules    1. To broadcast a message, a process sends it to all by reliable broadcast (RB).
         2. The processes run separate instances of consensus, numbered 1, 2, 3 and so on. Each
            decides one batch of messages.
         3. A process that has undelivered messages proposes their ids (p2.1 is p2's first) to the
            next instance: at once if one is its own, and otherwise when its timer Help fires.
         4. It delivers the decided batches in the order of their instances, each in its listed
            order. It waits for a missing decision or message.
         5. Messages that the decided batch leaves out are proposed again in the next instance.
Why      Every process delivers the same batches in the same order. Reliable broadcast lets every
         process propose a message, in case its sender has crashed, and a decision then needs only
         identifiers. There is no view change, and no sequencer to replace.
Roles    p1, p2, .. are identical, and run over `spread` and a sequence of instances, `rounds`.
         `consensus` may be any consensus protocol.
Cost     n(n-1) messages, and one consensus instance per batch. With Paxos that makes (n-1)(n+5)
         messages, and 5 delays until all have delivered.
Source   Chandra and Toueg, "Unreliable Failure Detectors for Reliable Distributed Systems" (1996),
         section 7; Ekwall and Schiper, "Solving Atomic Broadcast with Indirect Consensus" (2006),
         for consensus on identifiers instead of messages.
Aliases  total ordering, total order broadcast, total order, total order multicast,
         totally ordered broadcast, totally ordered multicast, atomic broadcast, atomic multicast,
         ABCAST, TOB
"""

from playground.protocol import Ask, Layers, Map, Model, Nodes, Pid, Role, Timer
from playground.protocol import broadcast, layer, layers, upon
from playground.protocol.broadcast import Broadcast, Delivered, Payload
from playground.protocol.consensus import Decided, Propose, Value
from playground.protocol.detector import Appoint
from playground.protocol.demos import Demo
from playground.protocol.display import Pane, as_list, as_log, describe
from playground.protocol.roles import stack
from protocols.broadcast._total_order import Item


Name = str  # a message identifier: its sender and sequence number


# fmt: off
class Help(Timer): pass
# fmt: on


class Process(Role):
    """A process that agrees with the others on a sequence of message batches."""

    __layer_labels__ = Map({"rounds": "instance {}"})

    consensus: Role  # the initial state of each instance
    spread: Role = layer()
    rounds: Map[int, Role] = layers(lambda self, k: self.consensus)
    seq: int = 0  # sequence number of its latest own message
    known: Map[Name, Item] = Map()  # all messages received
    k: int = 1  # the next instance to deliver
    proposed: int = 0  # the last instance in which it has proposed
    decided: Map[int, Value] = Map()  # the message identifiers that each instance decided
    log: tuple[Name, ...] = ()  # delivered messages
    leader: Pid | None = None  # for a consensus protocol that needs Omega

    @upon(Broadcast)
    def broadcast(self, m: Payload) -> None:
        """Disseminate the message by reliable broadcast before ordering it."""
        self.seq += 1
        self.request("spread", Broadcast(Item(self.pid, self.seq, m)))

    @upon(Delivered, of="spread")
    def hear(self, m: Item, sender: Pid) -> None:
        """Store a message received by reliable broadcast. Deliver it if consensus has already
        ordered it; otherwise arrange for it to be proposed.
        """
        self.known |= {f"{sender}.{m.seq}": m}
        self.deliver()
        self.look()

    def look(self) -> None:
        """Propose the undelivered messages now if this process sent one of them. Otherwise set a
        timer, so that their senders have time to propose them first.
        """
        senders = {self.known[name].sender for name in self.open()}
        if self.pid in senders:
            self.propose()
        elif senders:
            self.set_timer(Help())

    def open(self) -> list[Name]:
        """Return the identifiers of the received messages that are not delivered yet."""
        return sorted(name for name in self.known if name not in self.log)

    @upon(Help)
    def propose(self) -> None:
        """Propose all undelivered messages, once per instance."""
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
        """Deliver decided batches in instance order, waiting for any missing messages."""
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
        """Record the leader that the Omega leader detector names, and pass it to the current
        consensus instance. Later instances use it too.
        """
        self.leader = who
        if self.k in self.rounds:
            self.appoint(self.k)

    def appoint(self, k: int) -> None:
        if self.leader is not None and has_omega(self.consensus):
            self.request("rounds", k, Appoint(self.leader))

    def __pane__(self) -> Pane:
        leads = self.leader == self.pid and has_omega(self.consensus)
        return Pane(
            f"{'leader' if leads else 'process'} · instance {self.k}",
            leads=leads,
            delivered=as_log(self.known[name] for name in self.log),
            unordered=as_list(self.known[name] for name in self.open()),
            consensus="running" if self.proposed == self.k else "idle",
            ids=as_list(f"{name}={describe(item)}" for name, item in self.known.items()),
        )


def has_omega(consensus: Role) -> bool:
    """Return whether the consensus protocol needs an appointed leader."""
    return any(Appoint in part.handlers for _, part in stack(consensus))


def setup(
    n: int = 3,
    relay_first: bool = True,
    consensus: Layers = Layers("consensus/paxos"),
    spread: Layers = Layers("broadcast/reliable_broadcast"),
) -> Nodes:
    """Processes p1.. pn. `relay_first` is an option of the reliable broadcast: without it, a
    process may propose a message and crash before any other process has it.
    """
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
    """Two processes broadcast; p1 is the leader if the consensus protocol needs one."""
    led = [node.pid for node in nodes if isinstance(node, Process) and has_omega(node.consensus)]
    asks = [("p1", Broadcast("a")), (nodes[:2][-1].pid, Broadcast("b"))]
    return [*((pid, Appoint("p1")) for pid in led), *asks]


demo = Demo(
    experiment="crash p1 at the start, and go on. Do the others still order its message?",
    answer="Yes, if a reaches one of them. Reliable broadcast spreads it (rule 1), and once its "
    "timer Help fires, any process that has it proposes its id, p1.1 (rule 3). Two of the three "
    "suffice for consensus.",
    moves=["crash p1", 23],
    lesson="to_rounds",
)

equal_payloads = broadcast.offer_equal_payloads(workload)
integrity = broadcast.integrity.known_as("TO.S1", "TO.S2")
validity = broadcast.validity.known_as("TO.L1")
agreement = broadcast.agreement
uniform_agreement = broadcast.uniform_agreement.known_as("TO.L2")
fifo = broadcast.fifo
causal = broadcast.causal
total_order = broadcast.total_order
uniform_total_order = broadcast.uniform_total_order.known_as("TO.S3")
deliveries = broadcast.deliveries
