"""Ricart and Agrawala's mutual exclusion: ask everybody, and who wants it more lets you wait.

Promise  At most one process is in the critical section.  Everybody who wants to enter does so, if
         everybody who is inside leaves.
Model    Asynchronous.  Links lose nothing; they may duplicate and reorder.  Nobody crashes or lies:
         one process that is down stops all who want to enter.
Why      Of two that want to enter, the one with the newer request lets the other one go first.  It
         answers only when it has left; so who has all answers is alone.
Roles    p1, p2, .. are all alike.  An answer replaces both the acknowledgement and the release of
         Lamport's protocol: no queue is needed, and no order of messages.
Cost     2(n-1) messages for each visit; 2 delays to enter, and 1 from who leaves to who is next.
Source   Ricart and Agrawala, "An Optimal Algorithm for Mutual Exclusion in Computer Networks"
         (1981).  There answers have no number, as links don't duplicate.
"""

from typing import Annotated

from playground.protocol import Ask, Message, Model, Nodes, Pid, System, Verdict
from playground.protocol import exclusion, pids, ranked, showpiece, upon
from playground.protocol.display import Pane, as_list, tally
from playground.protocol.exclusion import Enter, Entered, Leave, Left, Phase

Time = Annotated[int, ranked]


# fmt: off
class Request(Message, label="REQ"):   time: Time
class Reply(Message,   label="REPLY"): time: Time  # of the request that it answers
# fmt: on


class Process(exclusion.Competitor):
    """Enters now and then, and lets others enter."""

    others: tuple[Pid, ...]
    phase: Phase = "out"
    clock: Time = 0
    wanted: Time = 0  # the time of its request
    replies: frozenset[Pid] = frozenset()
    deferred: frozenset[tuple[Time, Pid]] = frozenset()  # who gets an answer later

    @upon(Enter)
    def want(self) -> None:
        """Ask everybody."""
        if self.phase != "out":
            return
        self.phase = "waiting"
        self.clock += 1
        self.wanted, self.replies = self.clock, frozenset()
        self.send(Request(self.wanted), to=self.others)
        self.enter_if_all_agree()

    @upon(Request)
    def answer(self, src: Pid, time: Time) -> None:
        """At once; or when you have left, if you want it more."""
        self.clock = max(self.clock, time) + 1
        if self.comes_first(time, src):
            self.deferred |= {(time, src)}
        else:
            self.send(Reply(time), to=src)

    def comes_first(self, time: Time, pid: Pid) -> bool:
        """Are you inside, or is your request older?"""
        older = (self.wanted, self.pid) < (time, pid)
        return self.phase == "inside" or (self.phase == "waiting" and older)

    @upon(Reply)
    def count(self, src: Pid, time: Time) -> None:
        if self.is_mine(time):
            self.replies |= {src}
            self.enter_if_all_agree()

    def is_mine(self, time: Time) -> bool:
        """Does it answer the request that you wait for?"""
        return self.phase == "waiting" and time == self.wanted

    def enter_if_all_agree(self) -> None:
        if self.replies == frozenset(self.others):
            self.phase = "inside"
            self.output(Entered())

    @upon(Leave)
    def leave(self) -> None:
        """Answer all that have waited for you."""
        if self.phase != "inside":
            return
        self.phase = "out"
        for time, pid in sorted(self.deferred):
            self.send(Reply(time), to=pid)
        self.deferred = frozenset()
        self.output(Left())

    def __pane__(self) -> Pane:
        return Pane(
            phase=self.phase if self.phase == "out" else f"{self.phase} @{self.wanted}",
            clock=self.clock,
            replies=tally(self.replies, len(self.others)),
            deferred=as_list(pid for _, pid in sorted(self.deferred)),
        )


def setup(n: int = 2) -> Nodes:
    """Processes p1.. pn."""
    if n < 1:
        raise ValueError("somebody must want to enter")
    ring = pids("p", n)
    return [Process(pid, tuple(other for other in ring if other != pid)) for pid in ring]


def model(nodes: Nodes) -> Model:
    return Model(links=("duplicating", "reordering"), recovery=False)


def workload(nodes: Nodes) -> list[Ask]:
    return [(node.pid, Enter(), Leave()) for node in nodes[:2]]


mutual_exclusion = exclusion.mutual_exclusion
served = exclusion.served


@showpiece(("p1", Enter()), ("p2", Enter()))
def polite(system: System) -> Verdict:
    """Both want to enter, and the younger request lets the older one go first: its answer waits."""
    return any(p.phase == "inside" and p.deferred for p in system.up(Process))
