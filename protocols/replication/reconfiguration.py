"""Reconfiguration: a Multi-Paxos that replaces its acceptors by a command like any other.

Promise  That of Multi-Paxos, while old servers go and new ones come.
Model    That of Multi-Paxos.  For progress, a majority has to be up of the acceptors of every slot
         that is not decided yet.
Why      Everybody has to agree on who votes in a slot before anybody votes there.  So the acceptors
         of a slot are those that the log named `alpha` slots before it, and a leader opens a slot
         only when it knows the log up to there.  That is why at most alpha slots are open at once.
         A promise to a new leader counts in a slot only if it comes from a majority of the
         acceptors of that slot.
Compare  Raft's change of the group counts as soon as it is in a log, and its entries need not wait
         for each other.  But it may only add or remove one server at a time.
Roles    p1, p2, .. are servers as in Multi-Paxos, of which the first ones are the acceptors.
         `Submit command=Acceptors({p2,p3,p4})` replaces them, from alpha slots later on.  To make
         that happen soon, submit commands that do nothing.
Cost     As Multi-Paxos, but for READ, which goes to all servers.
Source   Lamport, "The Part-Time Parliament" (1998), section 3.3.6, and "Paxos Made Simple" (2001);
         Lamport, Malkhi and Zhou, "Reconfiguring a State Machine" (2010).
"""

from dataclasses import field

from playground.protocol import Ask, Instant, Layers, Map, Model, Nodes, Pid, Record, logs, upon
from playground.protocol.display import Pane, as_list, label_as
from playground.protocol.logs import Slot, Submit
from protocols.replication import multi_paxos
from protocols.replication.multi_paxos import Ballot, Gather, Read, Vote


class Acceptors(Record):
    """A command: these vote from alpha slots later on."""

    servers: frozenset[Pid]


class Server(multi_paxos.Server):
    """A server of Multi-Paxos; `window` is alpha."""

    founders: frozenset[Pid] = field(kw_only=True)

    def acceptors(self, slot: Slot) -> tuple[Pid, ...]:
        """Those that the log named last, up to alpha slots before this one."""
        known = [self.log.get(i) for i in range(1, slot - self.window + 1)]
        named = [command.servers for command in known if isinstance(command, Acceptors)]
        return tuple(sorted(named[-1] if named else self.founders))

    def last_slot(self) -> Slot:
        """Up to here it knows who votes."""
        return self.done + self.window

    def has_promises(self, slot: Slot) -> bool:
        """Does a majority of its acceptors obey no older leader?"""
        acceptors = self.acceptors(slot)
        return len(self.gathered.keys() & {*acceptors}) > len(acceptors) // 2

    @upon(Gather)
    def gather(self, src: Pid, ballot: Ballot, votes: Map[Slot, Vote]) -> None:
        """Each promise may be the one that another slot has waited for."""
        if ballot == self.ballot and self.phase != "following":
            self.gathered |= {src: votes}
            self.serve()

    def serve(self) -> None:
        """Open one slot after the other: with what may be chosen there, or a command that waits."""
        if self.leader != self.pid:
            super().serve()
            return
        newest = self.newest_votes()
        for slot in range(self.done + 1, self.last_slot() + 1):
            if slot in self.log or slot in self.imposed:
                continue
            if self.phase == "following" or not self.has_promises(slot):
                break
            self.phase = "leading"
            if slot <= max(newest, default=0):
                _, command = newest.get(slot, (self.ballot, None))
                self.impose(slot, command)
            elif self.waiting:
                self.impose(slot, self.waiting[0])

    def repeat(self) -> None:
        """New acceptors may not have heard of you yet."""
        super().repeat()
        if self.phase == "leading":
            missing = set(self.servers) - set(self.gathered)
            self.send(Read(self.ballot, self.done + 1), to=missing)

    def __pane__(self) -> Pane:
        pane = super().__pane__().plus(config=as_list(self.acceptors(self.done + 1)))
        return pane.only("log", "accepted", "promised", "quorum", "config")


label_as(Acceptors, "{servers}")


def setup(
    n: int = 4,
    acceptors: int = 3,
    alpha: int = 1,
    omega: Layers = Layers("detectors/scripted"),
) -> Nodes:
    """Servers p1.. pn over a detector that names a leader; the first ones are the acceptors."""
    if not 1 <= acceptors <= n or alpha < 1:
        raise ValueError("it takes an acceptor, no more acceptors than servers, and alpha >= 1")
    p = tuple(omega)
    first = frozenset(p[:acceptors])
    return [Server(pid, p, alpha, Instant(20), omega[pid], founders=first) for pid in p]


def model(nodes: Nodes) -> Model:
    """A minority of the first acceptors may be down at once."""
    founders = {pid for node in nodes if isinstance(node, Server) for pid in node.founders}
    return Model(links=("lossy", "duplicating", "reordering"), crashes=(len(founders) - 1) // 2)


def workload(nodes: Nodes) -> list[Ask]:
    """The last server takes the place of the first acceptor."""
    founders = frozenset(pid for node in nodes if isinstance(node, Server) for pid in node.founders)
    change = Acceptors(founders - {nodes[0].pid} | {nodes[-1].pid})
    return [*multi_paxos.workload(nodes), ("p1", Submit(change))]


same_log = multi_paxos.same_log
validity = multi_paxos.validity
no_gaps = multi_paxos.no_gaps
promises_kept = multi_paxos.promises_kept
committed = logs.progress(Server, caught_up=Server.is_caught_up)
logs_by_slot = multi_paxos.logs_by_slot
