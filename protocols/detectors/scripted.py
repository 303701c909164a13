"""Scripted oracle: a failure detector whose output you control.

Promise  None, except that the processes output what you decide. You are the detector, so you can
         confront a protocol with everything that it must tolerate from its detector: two leaders,
         none, or a crashed one; false suspicions, or missing ones.
Model    Asynchronous. The links do not matter. Processes may crash and recover.
Rules    1. At first, and after each crash, a process suspects nobody and follows no leader.
         2. After `suspect p1 p2`, p1 suspects p2 and outputs Suspect.
         3. After `trust p1 p2`, p1 no longer suspects p2, and outputs Trust.
         4. After `leader p1 p2`, p1 follows p2 and outputs Leader.
         5. A command that changes nothing has no output. The processes send no messages and set no
            timers, so they notice nothing by themselves.
Why      A protocol may rely only on the specification of its detector. As long as your outputs are
         complete and accurate, no protocol can distinguish you from a perfect detector.
Roles    p1.. pn each have their own output, and the outputs may differ; `leader * p1` addresses all
         of them. `finish` makes the oracle correct: exactly the crashed processes are suspected. A
         running leader that all processes follow stays the leader; otherwise the first running
         process becomes the leader.
Cost     No messages.
Source   Chandra and Toueg, "Unreliable Failure Detectors for Reliable Distributed Systems" (1996);
         Chandra, Hadzilacos and Toueg, "The Weakest Failure Detector for Solving Consensus" (1996),
         for Omega; Chase, "Distributed Systems, Failures, and Consensus" (lecture, Duke
         University); "Fault-Tolerant Distributed Services and Paxos" (lecture, INF346, 2015).
Aliases  oracle, failure detector oracle
"""

from dataclasses import replace

from playground.protocol import Ask, Model, Nodes, Pid, System, Verdict
from playground.protocol import detector, pids, showpiece, stable, upon
from playground.protocol.demos import Demo
from playground.protocol.detector import Accuse, Appoint, Clear, Detector, Leader, Suspect, Trust
from playground.protocol.display import Pane
from playground.protocol.model import TRUST


class Process(Detector):
    """A process whose suspicions and leader are set by the user."""

    __outputs__ = (Suspect, Trust, Leader)

    incarnation: int = stable(0)
    suspected: frozenset[Pid] = frozenset()
    leader: Pid | None = None

    def recover(self) -> None:
        """Start a new incarnation, with no suspicions and no leader."""
        self.incarnation += 1

    @upon(Accuse)
    def suspect(self, who: Pid) -> None:
        """Suspect a process."""
        if who not in self.suspected:
            self.suspected |= {who}
            self.output(Suspect(who))

    @upon(Clear)
    def trust(self, who: Pid) -> None:
        """Stop suspecting a process."""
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
        raise ValueError("n must be at least 1")
    return [Process(pid) for pid in pids("p", n)]


def model(nodes: Nodes) -> Model:
    """Any process may crash and recover."""
    return Model(
        links=("lossy", "duplicating", "reordering"),
        crashes=len(nodes),
        wait_free=True,
        gives_up=("accuracy",),
    )


def workload(nodes: Nodes) -> list[Ask]:
    """Every process follows p1."""
    return [(node.pid, Appoint("p1")) for node in nodes]


demo = Demo(
    speed=1,
    cues={3: "crash p1"},
    requests=[("p2", Accuse("p3"))],
    experiment="ask (`a`) p2 to Accuse p3. Can this still be a perfect detector, P?",
    answer="No. A perfect detector never suspects a process before it crashes, and p3 is up. It "
    "can still be eventually perfect (◇P), which allows mistakes as long as they end.",
    moves=["ask p2 Accuse who=p3"],
    lesson="fd_oracle",
)


accuracy = replace(detector.accuracy, needs=TRUST)  # no clock or link causes your suspicions
outputs_faithful = detector.outputs_faithful
completeness = detector.completeness
eventual_accuracy = detector.eventual_accuracy
leadership = detector.leadership

two_leaders = detector.two_leaders.asking(("p1", Appoint("p1")), ("p2", Appoint("p2")))


@showpiece(("p1", Accuse("p2")))
def mistaken(system: System) -> Verdict:
    """A false suspicion: some process suspects a running process."""
    return not eventual_accuracy(system)
