"""Raft with a lease: a leader that answers reads alone, as long as nobody else can be elected.

Promise  Raft, and at most one leader holds a lease at any time.  Up to the slot that it names, a
         reader misses nothing that was committed when it asked.
Model    That of Raft for the log.  For reads, the clocks of all servers run at a rate of 1, give or
         take `rho`; their times need not agree.
Why      A server that hears of a leader helps nobody else to be elected for a whole `timeout`.  So
         if a majority has answered the leader, there can't be another one for that long: counted
         from when the leader asked, and shorter by how far clocks may differ.  Elections need this
         rule anyway, so that servers that were cut off do no harm when they come back.
         There is one exception.  A leader that hands over lets its heir be elected at once, so it
         can't have a lease any more in its term, not even if the heir does not seem to come.
Roles    As in Raft with `prevote`.  The first `Confirm` makes the leader ask the others whether it
         still leads, and gives it the lease.  Until that is over it answers at once.
Cost     A read costs nothing but its own request and reply: 2 messages, 2 delays.  One read in each
         `timeout` costs 2(n-1) messages and 2 delays more.
Source   Ongaro's thesis (2014), section 6.4.1, and 4.2.3 for the rule about votes.
"""

from dataclasses import field, replace
from fractions import Fraction
from itertools import permutations

from playground.protocol import Ask, Clash, Deadline, Instant, Map, Message, Model, Moment
from playground.protocol import Nodes, Pid, System, Verdict, always, logs, pids, upon
from playground.protocol.display import Pane, expiry_label, label_as
from playground.protocol.logs import Confirm, Confirmed, Slot, Submit
from playground.protocol.model import TRUST
from playground.protocol.pictures import Table, lease_table, picture
from protocols.replication import raft
from protocols.replication.raft import Careful, ElectionTimeout, RequestVote, Term, TimeoutNow
from protocols.replication.raft import Transfer


# fmt: off
class RequestVoteNow(Message): term: Term; last_term: Term; last_index: Slot
# fmt: on


class Server(Careful):
    """Obeys the leader that it hears, and uses the time that it gets as a leader."""

    timeout: Instant = field(kw_only=True)  # how long a leader may be silent
    rho: Fraction = field(kw_only=True)
    quiet: Deadline = Instant(0)  # until when it helps nobody to be elected
    asked: Map[int, Moment] = Map()  # when it asked the others because of each read
    lease: Deadline = Instant(0)
    offered: bool = False  # has it told somebody else to lead?

    def patience(self) -> Instant:
        return self.timeout

    def recover(self) -> None:
        """It has forgotten whom it has heard, and when."""
        self.quiet = self.local_time() + self.timeout
        super().recover()

    # ---- one leader at a time

    def follow(self, leader: Pid) -> None:
        self.quiet = self.local_time() + self.timeout
        super().follow(leader)

    def hears_leader(self) -> bool:
        return self.state == "leader" or self.local_time() < self.quiet

    @upon(ElectionTimeout)
    def time_out(self) -> None:
        """It may have heard of the leader since the timer was set."""
        if self.state != "leader" and self.hears_leader():
            self.set_timer(ElectionTimeout(), after=self.quiet - self.local_time())
        else:
            super().time_out()

    @upon(RequestVote)
    def vote(self, src: Pid, term: Term, last_term: Term, last_index: Slot) -> None:
        """Ignore even the term of a candidate while there is a leader."""
        if not self.hears_leader():
            super().vote(src, term, last_term, last_index)

    def begin_term(self) -> None:
        """A lease is for one term."""
        super().begin_term()
        self.asked, self.lease, self.offered = Map(), Instant(0), False

    # ---- unless it hands over

    @upon(Transfer)
    def transfer(self, to: Pid) -> None:
        super().transfer(to)
        if self.heir is not None:
            self.offered = True

    @upon(TimeoutNow)
    def take_over(self, src: Pid, term: Term) -> None:
        """Tell the others that they need not wait for the leader."""
        if term == self.term and self.state == "follower":
            self.begin_term()
            self.send(RequestVoteNow(self.term, *self.last()), to=self.others())
            self.win()

    @upon(RequestVoteNow)
    def vote_now(self, src: Pid, term: Term, last_term: Term, last_index: Slot) -> None:
        super().vote(src, term, last_term, last_index)

    # ---- reads

    def has_lease_at(self, now: Instant) -> bool:
        return self.state == "leader" and not self.offered and now < self.lease

    @upon(Confirm)
    def confirm(self, number: int) -> None:
        """With a lease it knows how far the log is committed; else it has to ask."""
        now = self.local_time()
        if self.has_lease_at(now):
            self.output(Confirmed(number, self.commit_index))
        else:
            self.asked = Map({number: now}) | self.asked  # if it was asked before, that counts
            super().confirm(number)

    def answer(self, number: int) -> None:
        """A majority that has answered elects nobody else for a while."""
        super().answer(number)
        if number not in self.reads:
            self.lease = max(self.lease, self.expires(self.asked[number]))

    def expires(self, asked: Instant) -> Instant:
        """The others began to count later, maybe by faster clocks."""
        return asked + self.timeout * (1 - self.rho) / (1 + self.rho)

    def __pane__(self) -> Pane:
        expiry = self.lease if self.state == "leader" and not self.offered else None
        return super().__pane__().plus(lease=expiry_label(expiry or None, self.local_time()))


label_as(RequestVoteNow, "term {term} · last #{last_index} of term {last_term}")


def setup(n: int = 3, timeout: Instant = Instant(10), rho: Fraction = Fraction(0)) -> Nodes:
    """Servers p1.. pn that do without a leader for `timeout`."""
    if n < 1 or timeout <= 0 or not 0 <= rho < 1:
        raise ValueError("a lease needs a server, a timeout, and clocks that go on")
    p = pids("p", n)
    return [Server(pid, frozenset(p), True, timeout=timeout, rho=rho) for pid in p]


def model(nodes: Nodes) -> Model:
    """As Raft, with clocks that drift no more than the servers allow for."""
    rho = next(node.rho for node in nodes if isinstance(node, Server))
    return replace(raft.model(nodes), timing="timed", drift=rho)


def workload(nodes: Nodes) -> list[Ask]:
    return [("p1", Submit("A")), ("p1", Confirm(1))]


same_log = raft.same_log
validity = raft.validity
no_gaps = raft.no_gaps
one_leader_per_term = raft.one_leader_per_term
log_matching = raft.log_matching
leaders_have_it_all = raft.leaders_have_it_all
committed = raft.committed
logs_by_slot = raft.logs_by_slot
fresh = logs.fresh.known_as("RF.S5", needs=TRUST | {"drift"})


@always(needs=TRUST | {"drift"})
def one_leader_with_a_lease(system: System) -> Verdict:
    """While a leader has a lease, nobody else leads in a later term."""
    leaders = [server for server in system.up(Server) if server.state == "leader"]
    for old, new in permutations(leaders, 2):
        if old.term < new.term and old.has_lease_at(system.local_time(old.pid)):
            return Clash(f"{old.pid} has a lease, and {new.pid} leads in term {new.term}")
    return True


@picture()
def lease(system: System) -> Table:
    """Who believes that it has the lease, by its own clock."""
    owners = [s.pid for s in system.up(Server) if s.has_lease_at(system.local_time(s.pid))]
    return lease_table(system, [s.pid for s in system.all(Server)], owners)
