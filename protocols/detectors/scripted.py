"""The scripted oracle: a failure detector that believes what the user makes it believe.

Promise  None.  You are the detector: `suspect p1 p2`, `trust p1 p2` and `leader * p1` say what each
         process believes.  So you can confront whatever is built on a detector with what it has to
         bear: two leaders, none, or a dead one; suspicions that are wrong, or never come.
Model    Asynchronous, and since nothing is ever sent, links may do what they like.  Processes
         crash.
Why      A protocol above may rely only on what a detector promises.  As long as what you say is
         complete and accurate, you might as well be a perfect detector: no protocol can tell that
         there is a user behind it.
Roles    p1.. pn each hold their own opinions, which may differ.  `finish` makes you tell the truth:
         those that are down are suspected, and those that are up are not.  A leader on whom all
         agree stays, if it is up; otherwise the first that is up leads.
Cost     No messages.
Source   Chandra and Toueg, "Unreliable Failure Detectors for Reliable Distributed Systems" (1996);
         Chandra, Hadzilacos and Toueg, "The Weakest Failure Detector for Solving Consensus" (1996),
         for Omega; Chase, "Distributed Systems, Failures, and Consensus" (lecture, Duke
         University); "Fault-Tolerant Distributed Services and Paxos" (lecture, INF346, 2015).
"""

from playground.protocol import Ask, Model, Nodes, Pid, System, Verdict
from playground.protocol import detector, pids, showpiece, stable, upon
from playground.protocol.detector import Accuse, Appoint, Clear, Detector, Leader, Suspect, Trust
from playground.protocol.display import Pane


class Process(Detector):
    """Holds the opinions that it is told to hold."""

    incarnation: int = stable(0)
    suspected: frozenset[Pid] = frozenset()
    leader: Pid | None = None

    def recover(self) -> None:
        """It has forgotten its opinions, and counts its restarts."""
        self.incarnation += 1

    @upon(Accuse)
    def suspect(self, who: Pid) -> None:
        """Take it for dead."""
        if who not in self.suspected:
            self.suspected |= {who}
            self.output(Suspect(who))

    @upon(Clear)
    def trust(self, who: Pid) -> None:
        """Think better of it."""
        if who in self.suspected:
            self.suspected -= {who}
            self.output(Trust(who))

    @upon(Appoint)
    def follow(self, who: Pid) -> None:
        """Follow another leader."""
        if who != self.leader:
            self.leader = who
            self.output(Leader(who))

    def __pane__(self) -> Pane:
        leads = self.leader == self.pid
        return Pane(
            "leader" if leads else "", leads=leads, suspected=self.suspected, leader=self.leader
        )


def setup(n: int = 3) -> Nodes:
    """Processes p1.. pn."""
    if n < 1:
        raise ValueError("there must be a process that can be told something")
    return [Process(pid) for pid in pids("p", n)]


def model(nodes: Nodes) -> Model:
    """Anybody may crash, and come back."""
    return Model(links=("lossy", "duplicating", "reordering"), crashes=len(nodes))


def workload(nodes: Nodes) -> list[Ask]:
    """Everybody follows p1."""
    return [(node.pid, Appoint("p1")) for node in nodes]


accuracy = detector.accuracy
completeness = detector.completeness
eventual_accuracy = detector.eventual_accuracy
leadership = detector.leadership

two_leaders = detector.two_leaders.asking(("p1", Appoint("p1")), ("p2", Appoint("p2")))


@showpiece(("p1", Accuse("p2")))
def mistaken(system: System) -> Verdict:
    """The oracle is wrong: somebody suspects a process that is up."""
    return not eventual_accuracy(system)
