"""The bully: whoever notices that the leader is gone asks all higher processes, and if none of them
answers in time, it leads.

Promise  There is at most one leader that is up.  If somebody notices that there is none, and nobody
         crashes from then on, all that are up follow the highest of them in the end.
Model    Timed: a message takes at most `delay`.  Links may reorder, but lose and duplicate nothing.
         Any number of processes crash, and do not come back.  Nobody lies.
Why      Silence of two delays means death, if no message is slower than that.  A higher process
         that is up answers, and takes the election over.  A COORD may have been sent just before a
         crash, so an election is repeated unless the sender has also answered it.
Roles    p1, p2, .. know each other; the higher number wins.
Cost     n-1 messages if the highest begins, and about n² if the lowest does.
Source   Garcia-Molina, "Elections in a Distributed Computing System" (1982).
"""

from playground.protocol import Ask, Instant, Map, Message, Model, Nodes, Pid, System, Timer
from playground.protocol import Verdict, election, eventually, pids, upon
from playground.protocol.display import Pane
from playground.protocol.election import Elect, Elected
from playground.protocol.model import TRUST, Assumption

SYNCHRONY: set[Assumption] = {*TRUST, "synchrony", "reliable links"}


# fmt: off
class Election(Message, label="ELECTION"):    pass
class Ok(Message, label="OK"):                pass
class Coordinator(Message, label="COORD"):    pass
class NoAnswer(Timer):                        pass
class NoCoordinator(Timer):                   pass
# fmt: on


class Process(election.Candidate):
    """Obeys whoever is higher."""

    lower: tuple[Pid, ...]
    higher: tuple[Pid, ...]
    delay: Instant
    calls: bool = False  # is an election of its own under way?
    leader: Pid | None = None
    unanswered: Map[Pid, int] = Map()  # ELECTIONs to each higher process that have had no OK

    @upon(Elect)
    def call(self) -> None:
        """Ask all that are higher; if there is none, lead."""
        self.calls = True
        if self.higher:
            self.send(Election(), to=self.higher)
            self.set_timer(NoAnswer(), after=self.patience())
            self.cancel_timer(NoCoordinator())
            self.unanswered = Map((pid, self.unanswered.get(pid, 0) + 1) for pid in self.higher)
        else:
            self.lead()

    @upon(NoCoordinator)
    def call_again(self) -> None:
        """No answer to an earlier election can still be in flight."""
        self.unanswered = Map()
        self.call()

    def patience(self) -> Instant:
        """Longer than there and back."""
        return 2 * self.delay + 1

    @upon(Election)
    def take_over(self, src: Pid) -> None:
        """Somebody who is lower wants to lead: stop it, and ask those that are higher; or say that
        you lead."""
        self.send(Ok(), to=src)
        if self.leader == self.pid:
            self.send(Coordinator(), to=src)
        elif not self.calls:
            self.call()

    @upon(Ok)
    def give_way(self, src: Pid) -> None:
        """Somebody who is higher is up.  If it leads, it will say so."""
        self.unanswered |= {src: max(self.unanswered.get(src, 0) - 1, 0)}
        self.cancel_timer(NoAnswer())
        self.await_coordinator()

    def await_coordinator(self) -> None:
        self.set_timer(NoCoordinator(), after=len(self.higher) * self.patience() + self.delay)

    @upon(NoAnswer)
    def lead(self) -> None:
        self.calls, self.leader = False, self.pid
        self.send(Coordinator(), to=self.lower)
        self.output(Elected(self.pid))

    @upon(Coordinator)
    def follow(self, src: Pid) -> None:
        self.calls, self.leader = False, src
        self.cancel_timer(NoAnswer())
        if self.unanswered.get(src):
            self.await_coordinator()
        else:
            self.cancel_timer(NoCoordinator())
        self.output(Elected(src))

    def __pane__(self) -> Pane:
        leads = self.leader == self.pid
        return Pane(
            "leader" if leads else "",
            leads=leads,
            leader=self.leader,
            election="running" if self.calls else "",
        )


def setup(n: int = 3, delay: Instant = Instant(1)) -> Nodes:
    """Processes p1.. pn, whose messages take at most `delay`."""
    if n < 1 or delay <= 0:
        raise ValueError("an election needs a process, and messages take time")
    ring = pids("p", n)
    return [Process(pid, ring[:at], ring[at + 1 :], delay) for at, pid in enumerate(ring)]


def model(nodes: Nodes) -> Model:
    delay = next(node.delay for node in nodes if isinstance(node, Process))
    return Model(
        timing="timed", links=("reordering",), delay=delay, crashes=len(nodes) - 1, recovery=False
    )


def workload(nodes: Nodes) -> list[Ask]:
    return [("p1", Elect())]


one_leader = election.one_leader.known_as("LE.S1", needs=SYNCHRONY)


@eventually("LE.L1", lasting=False)
def elected(system: System) -> Verdict:
    """All processes that are up follow the highest of them."""
    up = system.up(Process)
    return bool(up) and all(process.leader == up[-1].pid for process in up)
