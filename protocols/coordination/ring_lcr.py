"""Election on a ring: names go round, and only the highest comes home.

Promise  There is at most one leader: the process with the highest number.  If nobody crashes, all
         know it in the end, whoever begins.
Model    Asynchronous.  Links go in one direction and lose nothing; they may duplicate and reorder.
         Nobody crashes or lies.
Why      Each process swallows the numbers that are lower than its own.  So a number that has been
         all round is higher than all others.
Roles    p1, p2, .. stand in a ring, each with a number that no other one has.  Who swallows a
         number sends its own, if it has not yet: else nobody would win if the highest did not
         begin.
Cost     If all begin, 2n-1 ELECT messages if the numbers rise along the ring, and n(n+1)/2 if they
         fall.  And n messages that tell all.
Source   Le Lann (1977); Chang and Roberts, "An Improved Algorithm for Decentralized Extrema-Finding
         in Circular Configurations of Processes" (1979).
"""

from playground.protocol import Ask, Message, Model, Nodes, Pid, System, election, in_flight, pids
from playground.protocol import Clash, Verdict, always, upon
from playground.protocol.display import Pane
from playground.protocol.election import Elect, Elected
from playground.protocol.pictures import Arrow, Cell, Network, network, picture

Number = int


# fmt: off
class Election(Message, label="ELECT"): number: Number
class Leader(Message, label="LEADER"):  pid: Pid
# fmt: on


class Process(election.Candidate):
    """Has a number, and knows the next of the ring."""

    next: Pid
    number: Number
    stands: bool = False
    leader: Pid | None = None

    @upon(Elect)
    def stand(self) -> None:
        """Send your number round, but only once."""
        if not self.stands:
            self.stands = True
            self.send(Election(self.number), to=self.next)

    @upon(Election)
    def compare(self, src: Pid, number: Number) -> None:
        """Let a higher number pass; against a lower one stand yourself."""
        if number > self.number:
            self.send(Election(number), to=self.next)
        elif number < self.number:
            self.stand()
        else:
            self.lead()

    def lead(self) -> None:
        """Your number has come home."""
        if self.leader is None:
            self.leader = self.pid
            self.output(Elected(self.pid))
            self.send(Leader(self.pid), to=self.next)

    @upon(Leader)
    def follow(self, src: Pid, pid: Pid) -> None:
        """Pass the news on, until it is where it began."""
        if self.leader is None:
            self.leader = pid
            self.output(Elected(pid))
            self.send(Leader(pid), to=self.next)

    def __pane__(self) -> Pane:
        leads = self.leader == self.pid
        return Pane(
            "leader" if leads else "",
            leads=leads,
            number=self.number,
            leader=self.leader,
            candidate=self.stands,
        )


def setup(n: int = 3, numbers: tuple[Number, ...] = ()) -> Nodes:
    """Processes p1.. pn, with these numbers in the order of the ring, by default 1.. n."""
    numbers = numbers or tuple(range(1, n + 1))
    ring = pids("p", len(numbers))
    if len(ring) < 2:
        raise ValueError("a ring needs at least two processes")
    if len({*numbers}) < len(numbers):
        raise ValueError("no two processes may have the same number")
    return [
        Process(pid, ring[(at + 1) % len(ring)], number)
        for at, (pid, number) in enumerate(zip(ring, numbers, strict=True))
    ]


def model(nodes: Nodes) -> Model:
    return Model(links=("duplicating", "reordering"), recovery=False)


def workload(nodes: Nodes) -> list[Ask]:
    return [("p1", Elect())]


bids = in_flight(Election)
news = in_flight(Leader)

one_leader = election.one_leader
agreement = election.agreement
elected = election.elected


@always()
def highest_wins(system: System) -> Verdict:
    """Only the process with the highest number is elected."""
    highest = max(system.all(Process), key=lambda p: p.number).pid
    for p in system.up(Process):
        if p.leader not in (None, highest):
            return Clash(f"{p.pid} elected {p.leader}, but {highest} has the highest number")
    return True


@picture(sees=[bids, news])
def round_the_ring(system: System) -> Network:
    """Each process with its number, and the numbers that travel round the ring."""
    processes = system.all(Process)
    states: dict[Pid, str | Cell] = {}
    for p in processes:
        if p.leader == p.pid:
            states[p.pid] = Cell(f"({p.number}) leads", "good" if one_leader(system) else "bad")
        else:
            states[p.pid] = f"({p.number}) follows {p.leader}" if p.leader else f"({p.number})"
    arrows = [Arrow(src, dst, str(m.number)) for src, dst, m in system.in_flight(bids)]
    arrows += [Arrow(src, dst, f"{m.pid} leads") for src, dst, m in system.in_flight(news)]
    return network(system, {p.pid: [p.next] for p in processes}, states, arrows)
