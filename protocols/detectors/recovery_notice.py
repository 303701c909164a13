"""Recovery notices: a failure detector that is accurate but not complete.

Promise  Accurate: a process is reported to have crashed only if it did. The processes that never
         crash all report a recovery, if the recovered process stays up or one of them reports it.
         Not complete: the crash of a process that never recovers is never detected.
Model    Asynchronous: delays are unbounded, so silence carries no information. Links may reorder
         and duplicate messages, but do not lose them. Nodes may crash, and recover with their
         stable storage.
Rules    1. After a crash, a process increments its incarnation on disk, and announces it to all
            others in BackAgain.
         2. A process ignores a notice about itself, and one whose incarnation is no higher than the
            one that it knows, at first 0.
         3. Otherwise it remembers that incarnation, until it crashes, and outputs Recovered.
         4. It then relays the notice to all others, except its sender and the recovered process.
         5. No process sets a timer or suspects another.
Why      Only a higher incarnation number proves a crash. The detector concludes nothing from
         silence, so a slow message cannot mislead it; for the same reason it never detects a
         permanent crash. A system that cannot wait forever needs a detector that may be wrong.
         Rule 4 is needed because the sender may crash again before reaching all processes.
Roles    p1.. pn are identical.
Limits   A process misses the notices that arrive while it is down. After its own crash, it may
         report a recovery a second time. The playground cannot cut a recovery short, so to see
         rule 4 at work, drop a notice.
Cost     (n-1)^2 messages and 1 delay per recovery; none as long as no process crashes.
Source   Chase, "Distributed Systems, Failures, and Consensus" (lecture, Duke University); Chandra
         and Toueg (1996) for completeness and accuracy.
Aliases  recovery notifications
"""

from itertools import permutations

from playground.protocol import Ask, Map, Message, Model, Nodes, Pid
from playground.protocol import System, Verdict, detector, eventually, pids, showpiece, stable, upon
from playground.protocol.counters import require_incarnations
from playground.protocol.demos import Demo
from playground.protocol.detector import Detector, Recovered, Sign
from playground.protocol.display import Pane, as_pairs, label_as
from playground.protocol.model import TRUST
from playground.protocol.pictures import Cell, Table, grid, of_nodes, picture


# fmt: off
class BackAgain(Message, label="IAMBACK"): who: Pid; incarnation: int
# fmt: on


class Process(Detector):
    """A process that announces its own recoveries and relays those of others."""

    __outputs__ = (Recovered,)

    others: tuple[Pid, ...]
    incarnation: int = stable(0)
    last: Map[Pid, Sign] = Map()  # the latest known incarnation of each process

    def recover(self) -> None:
        """Start a new incarnation and announce it. This is the only evidence of the crash."""
        self.incarnation += 1
        self.send(BackAgain(self.pid, self.incarnation), to=self.others)

    @upon(BackAgain)
    def report(self, src: Pid, who: Pid, incarnation: int) -> None:
        """Report a new incarnation, which proves a crash, and relay the notice once."""
        if who == self.pid or incarnation <= self.known(who):
            return
        self.last |= {who: (incarnation, 0)}
        self.output(Recovered(who))
        self.send(BackAgain(who, incarnation), to={*self.others} - {who, src})

    def __pane__(self) -> Pane:
        return Pane(
            incarnation=self.incarnation, known=as_pairs(self.last, lambda sign: str(sign[0]))
        )


label_as(BackAgain, "{who} · incarnation {incarnation}")


def setup(n: int = 3) -> Nodes:
    """Processes p1.. pn."""
    if n < 1:
        raise ValueError("n must be at least 1")
    p = pids("p", n)
    return [Process(q, tuple(o for o in p if o != q)) for q in p]


def model(nodes: Nodes) -> Model:
    """Delays are unbounded; any process may crash and recover."""
    return Model(
        timing="timed",
        links=("duplicating", "reordering"),
        crashes=len(nodes),
        gives_up=("completeness",),
        wait_free=True,
    )


def workload(nodes: Nodes) -> list[Ask]:
    """A failure detector needs no requests."""
    return []


demo = Demo(
    speed=1,
    cues={0: "crash p3", 1: "recover p3"},
    experiment="crash p3, then recover it (`v`). When do the others learn of the crash?",
    answer="Only after p3 is back, when its notice arrives: a higher incarnation proves that it "
    "crashed (rule 1). Nobody concludes anything from silence (rule 5), so a crash without "
    "recovery is never detected.",
    moves=["crash p3", "recover p3", 1],
    lesson="fd_accurate_not_live",
)


def forgeries(nodes: Nodes) -> list[tuple[Pid, Pid, Message]]:
    """An attacker may forge a recovery notice."""
    pairs = permutations([node.pid for node in nodes], 2)
    return [(src, dst, BackAgain(src, 9)) for src, dst in pairs]


accuracy = detector.accuracy.known_as(needs=TRUST)  # nothing is concluded from silence
outputs_faithful = detector.outputs_faithful
restarts_counted = require_incarnations(Process)
completeness = detector.completeness


@eventually(lasting=False, label="Recovery Detection")
def notices_spread(system: System) -> Verdict:
    """The processes that have never crashed know the incarnation of each running process, and each
    incarnation that one of them knows.
    """
    up = system.up(Process)
    steady = [p for p in up if p.incarnation == 0]
    notices = {(q.pid, q.incarnation) for q in up}
    notices |= {(who, p.known(who)) for p in steady for who in p.last}
    return all(p.known(who) >= latest for p in steady for who, latest in notices if who != p.pid)


@picture()
def notices(system: System) -> Table:
    """Each row shows what one process knows of the others' restarts."""
    everyone = [p.pid for p in system.all(Process)]
    up = system.up(Process)
    cells = {(p.pid, who): _describe_restarts(p.known(who)) for p in up for who in p.others}
    return of_nodes(system, grid("view of", everyone, everyone, cells))


def _describe_restarts(incarnation: int) -> Cell:
    return Cell(f"restart {incarnation}", "good") if incarnation else Cell("no notice", "dim")


@showpiece(crashes=1, recoveries=1)
def back_again(system: System) -> Verdict:
    """A process has crashed and recovered, and its notice has proved this to all others."""
    up = system.up(Process)
    return any(
        p.incarnation and all(q.known(p.pid) == p.incarnation for q in up if q != p) for p in up
    )


@showpiece(crashes=1)
def unnoticed(system: System) -> Verdict:
    """A process has crashed, and no other will detect this unless it recovers."""
    return len(system.up(Process)) < len(system.all(Process))
