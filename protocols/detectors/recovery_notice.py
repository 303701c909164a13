"""Recovery notices: "I was gone for a while, but now I'm back."

Promise  Accurate: nobody is said to have been down who was not.  Not complete: if a process never
         returns, nobody ever hears of its crash.
Model    Asynchronous: a message may take any time, and silence means nothing.  Links lose nothing;
         they may reorder and duplicate.  Nodes crash and come back with what they wrote to disk.
Why      A higher incarnation proves that there was a crash, and nothing else does.  Nothing is
         concluded from silence, so no slow message can mislead anybody; but for the same reason
         nobody knows about those that stay silent for good.  You can't wait for ever, though: a
         system that has to go on needs a detector that may be wrong.
Roles    p1.. pn, all alike.  Whoever hears the notice first passes it on once, as its sender may
         have crashed before it had told everybody.
Cost     (n-1)^2 messages for each recovery, 1 delay; nothing as long as nobody crashes.
Source   Chase, "Distributed Systems, Failures, and Consensus" (lecture, Duke University); Chandra
         and Toueg (1996) for completeness and accuracy.
"""

from itertools import permutations

from playground.protocol import Ask, Map, Message, Model, Nodes, Pid
from playground.protocol import System, Verdict, detector, pids, showpiece, stable, upon
from playground.protocol.detector import Detector, Recovered, Sign
from playground.protocol.display import Pane, as_pairs, label_as
from playground.protocol.model import TRUST


# fmt: off
class BackAgain(Message, label="IAMBACK"): who: Pid; incarnation: int
# fmt: on


class Process(Detector):
    """Says when it comes back, and tells others that others came back."""

    others: tuple[Pid, ...]
    incarnation: int = stable(0)
    last: Map[Pid, Sign] = Map()  # the incarnation of each that was heard of

    def recover(self) -> None:
        """Count the restart, and tell everybody: they will never know more of the crash than
        this."""
        self.incarnation += 1
        self.send(BackAgain(self.pid, self.incarnation), to=self.others)

    @upon(BackAgain)
    def report(self, src: Pid, who: Pid, incarnation: int) -> None:
        """A new incarnation proves that there was a crash; pass the news on, once."""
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
        raise ValueError("there must be a process")
    p = pids("p", n)
    return [Process(q, tuple(o for o in p if o != q)) for q in p]


def model(nodes: Nodes) -> Model:
    """Nothing is known of delays; anybody may crash, and come back."""
    return Model(
        timing="timed",
        links=("duplicating", "reordering"),
        crashes=len(nodes),
        gives_up=("completeness",),
    )


def workload(nodes: Nodes) -> list[Ask]:
    """Nothing has to be asked of a detector."""
    return []


def forgeries(nodes: Nodes) -> list[tuple[Pid, Pid, Message]]:
    """What a stranger may say: that somebody was away."""
    pairs = permutations([node.pid for node in nodes], 2)
    return [(src, dst, BackAgain(src, 9)) for src, dst in pairs]


accuracy = detector.accuracy.known_as(needs=TRUST)  # nothing is concluded from silence
completeness = detector.completeness


@showpiece(crashes=1, recoveries=1)
def back_again(system: System) -> Verdict:
    """A process was away and is back, and all others know it: the news is the proof."""
    up = system.up(Process)
    return any(
        p.incarnation and all(q.known(p.pid) == p.incarnation for q in up if q != p) for p in up
    )


@showpiece(crashes=1)
def unnoticed(system: System) -> Verdict:
    """A process has crashed, and as long as it stays away nobody will ever know."""
    return len(system.up(Process)) < len(system.all(Process))
