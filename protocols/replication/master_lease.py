"""Master lease: a leader that nobody may replace for a while, so it can answer reads alone.

Promise  Multi-Paxos, and at most one server owns the master lease at any time.  What it reads from
         its own copy is as new as if it had asked a majority.
Model    That of Multi-Paxos for the log.  For reads, the clocks of all servers run at a rate of 1,
         give or take `rho`; their times need not agree.
Why      Each server promises its leader to refuse the READ of anybody else for a term.  A new
         leader needs a majority, and one of these has promised.  So as long as a majority keeps its
         word there is no new leader, and nothing is committed that the master does not know.  The
         master counts the term from when it asked, and shorter by how far clocks may differ.  The
         others count from when they promised, which is later.
Roles    As in Multi-Paxos.  `Confirm` asks a server how far a reader has to go, and the master
         answers at once.  `RenewNow` asks for new promises in time.
Cost     A read costs nothing but its own request and reply: 2 messages, 2 delays.  To keep the
         lease takes 2(n-1) messages in each half term.  After the crash of a master everybody waits
         for the rest of the term.
Source   Gray and Cheriton, "Leases" (1989); Chandra, Griesemer and Redstone, "Paxos Made Live"
         (2007), section 5.2; Chase, "Distributed Systems, Failures, and Consensus" (lecture, Duke
         University).
"""

from dataclasses import field
from fractions import Fraction

from playground.protocol import Ask, Clash, Deadline, Instant, Layers, Map, Message, Model, Moment
from playground.protocol import Nodes, Pid, System, Timer, Verdict, always, logs, majority, upon
from playground.protocol.display import Pane, expiry_label, label_as
from playground.protocol.logs import Confirm, Confirmed, Slot
from playground.protocol.model import TRUST
from playground.protocol.pictures import Table, lease_table, picture
from protocols.replication import multi_paxos
from protocols.replication.multi_paxos import Abort, Ballot, Read


# fmt: off
class Renew(Message):     ballot: Ballot; asked: Moment
class Promise(Message):   ballot: Ballot; asked: Moment
class RenewNow(Timer):    pass
# fmt: on


class Server(multi_paxos.Server):
    """A server of Multi-Paxos that promises its leader some time, and uses the time that it has."""

    term: Instant = field(kw_only=True)
    rho: Fraction = field(kw_only=True)
    master: Pid | None = None  # to whom it has promised
    until: Deadline = Instant(0)  # how long it refuses all others
    leases: Map[Pid, Deadline] = Map()  # how long each of the others refuses all others
    old: Slot = 0  # up to this slot others have begun the log

    def recover(self) -> None:
        """It has forgotten what it has promised: refuse everybody, as long as any promise lasts."""
        self.until = self.local_time() + self.term

    @upon(Read)
    def read(self, src: Pid, ballot: Ballot, start: Slot) -> None:
        """Keep your promise, also if it is you who wants to lead."""
        if src != self.master and self.local_time() < self.until:
            self.send(Abort(ballot, self.promised), to=src)
        else:
            super().read(src, ballot, start)

    def finish_old_slots(self) -> None:
        """Now you lead: ask for the lease."""
        super().finish_old_slots()
        self.old, self.leases = self.next_slot() - 1, Map()
        self.renew()

    @upon(RenewNow)
    def renew(self) -> None:
        """Ask for a promise, and again well before it is over."""
        if self.phase == "leading":
            self.send(Renew(self.ballot, self.local_time()), to=self.servers)
            self.set_timer(RenewNow(), after=self.term / 2)

    @upon(Renew)
    def promise(self, src: Pid, ballot: Ballot, asked: Moment) -> None:
        """Whoever is obeyed may also have some time."""
        if ballot == self.promised:
            self.master, self.until = src, self.local_time() + self.term
            self.send(Promise(ballot, asked), to=src)

    @upon(Promise)
    def extend(self, src: Pid, ballot: Ballot, asked: Moment) -> None:
        """It counts from when you asked.  The others began to count later, maybe by faster
        clocks."""
        if ballot == self.ballot:
            expiry = asked + self.term * (1 - self.rho) / (1 + self.rho)
            self.leases |= {src: max(expiry, self.leases.get(src, expiry))}

    def owns_at(self, now: Instant) -> bool:
        """Does a majority refuse all others?"""
        promised = sum(now < expiry for expiry in self.leases.values())
        return self.phase == "leading" and promised >= majority(self.servers)

    @upon(Confirm)
    def confirm(self, number: int) -> None:
        """The master knows all that is committed, once it has seen to what others had begun."""
        if self.owns_at(self.local_time()) and self.done >= self.old:
            self.output(Confirmed(number, self.done))

    def __pane__(self) -> Pane:
        now = self.local_time()
        granted = self.master and f"{self.master} {expiry_label(self.until, now)}"
        pane = super().__pane__().plus(lease="held" if self.owns_at(now) else granted)
        return pane.only("log", "accepted", "promised", "quorum", "lease")


label_as(Renew, "{ballot} · asked at {asked}")
label_as(Promise, "{ballot} · asked at {asked}")


def setup(
    n: int = 3,
    omega: Layers = Layers("detectors/scripted"),
    term: Instant = Instant(20),
    rho: Fraction = Fraction(0),
    patience: Instant = Instant(8),
) -> Nodes:
    """Servers p1.. over a detector that names a leader."""
    if n < 1 or min(term, patience) <= 0 or not 0 <= rho < 1:
        raise ValueError("a lease needs a server, a term, and clocks that go on")
    p = tuple(omega)
    return [Server(pid, p, 0, patience, omega[pid], term=term, rho=rho) for pid in p]


def model(nodes: Nodes) -> Model:
    """As Multi-Paxos, with clocks that drift no more than the servers allow for."""
    rho = next(node.rho for node in nodes if isinstance(node, Server))
    links = multi_paxos.model(nodes).links
    return Model(timing="timed", links=links, crashes=(len(nodes) - 1) // 2, drift=rho)


def workload(nodes: Nodes) -> list[Ask]:
    return [*multi_paxos.workload(nodes), ("p1", Confirm(1))]


same_log = multi_paxos.same_log
validity = multi_paxos.validity
no_gaps = multi_paxos.no_gaps
one_command_per_slot = multi_paxos.one_command_per_slot
only_chosen = multi_paxos.only_chosen
promises_kept = multi_paxos.promises_kept
committed = logs.progress(Server, caught_up=Server.is_caught_up)
fresh = logs.fresh.known_as("ML.S2", needs=TRUST | {"drift"})
logs_by_slot = multi_paxos.logs_by_slot


@always("ML.S1", needs=TRUST | {"drift"})
def one_master(system: System) -> Verdict:
    """At most one server owns the lease at any time."""
    owners = [s.pid for s in system.up(Server) if s.owns_at(system.local_time(s.pid))]
    return len(owners) <= 1 or Clash(f"{' and '.join(owners)} both own the master lease")


@picture()
def lease(system: System) -> Table:
    """Who believes that it has the lease, by its own clock."""
    owners = [s.pid for s in system.up(Server) if s.owns_at(system.local_time(s.pid))]
    return lease_table(system, [s.pid for s in system.all(Server)], owners)
