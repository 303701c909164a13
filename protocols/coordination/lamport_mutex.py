"""Lamport's mutual exclusion: everybody keeps the same queue, and the first in it may enter.

Promise  At most one process is in the critical section, and they enter in the order of their
         requests: who could know of another's request enters after it.  Everybody who wants to
         enter does so, if everybody who is inside leaves.
Model    Asynchronous.  Links are FIFO, and lose and duplicate nothing.  Nobody crashes or lies: one
         process that is down stops all that ask from then on.
Why      A process enters when its request is the oldest that it knows of, and when it has heard
         something newer from everybody else.  As links keep the order, no older request can be
         under way then.
Roles    p1, p2, .. are all alike.  The time of a request is a logical clock; of two requests with
         the same time the one of the lower process comes first.
Cost     3(n-1) messages for each visit; 2 delays to enter, and 1 from who leaves to who is next.
Source   Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System" (1978).
"""

from typing import Annotated

from playground.protocol import Clash
from playground.protocol import Ask, Map, Message, Model, Nodes, Pid, System, Verdict
from playground.protocol import always, exclusion, pids, ranked, showpiece, upon
from playground.protocol.display import Pane, as_list, as_pairs
from playground.protocol.exclusion import Enter, Entered, Leave, Left, Phase
from playground.protocol.model import TRUST

Time = Annotated[int, ranked]


# fmt: off
class Request(Message, label="REQ"): time: Time
class Ack(Message,     label="ACK"): time: Time
class Release(Message, label="REL"): time: Time
# fmt: on


class Process(exclusion.Competitor):
    """Enters now and then, and keeps the queue."""

    others: tuple[Pid, ...]
    phase: Phase = "out"
    clock: Time = 0
    requests: Map[Pid, Time] = Map()  # the queue, the own request included
    heard: Map[Pid, Time] = Map()  # the latest time that it had from each

    @upon(Enter)
    def want(self) -> None:
        """Tell everybody that you want to enter."""
        if self.phase != "out":
            return
        self.phase = "waiting"
        self.clock += 1
        self.requests |= {self.pid: self.clock}
        self.send(Request(self.clock), to=self.others)
        self.enter_if_first()

    @upon(Request)
    def queue(self, src: Pid, time: Time) -> None:
        """Put it into the queue, and say so: the answer is newer than the request."""
        self.requests |= {src: time}
        self.hear(src, time)
        self.send(Ack(self.clock), to=src)

    @upon(Ack)
    def hear(self, src: Pid, time: Time) -> None:
        """Whatever somebody says tells how late it is there."""
        self.clock = max(self.clock, time) + 1
        self.heard |= {src: max(time, self.heard.get(src, 0))}
        self.enter_if_first()

    def enter_if_first(self) -> None:
        if self.phase == "waiting" and self.is_first() and self.nothing_older_comes():
            self.phase = "inside"
            self.output(Entered())

    def is_first(self) -> bool:
        return min((time, pid) for pid, time in self.requests.items())[1] == self.pid

    def nothing_older_comes(self) -> bool:
        own = (self.requests[self.pid], self.pid)
        return all((self.heard.get(pid, 0), pid) > own for pid in self.others)

    @upon(Leave)
    def leave(self) -> None:
        """Take your request out of all queues."""
        if self.phase == "inside":
            self.phase = "out"
            self.clock += 1
            self.requests = self.requests.without(self.pid)
            self.send(Release(self.clock), to=self.others)
            self.output(Left())

    @upon(Release)
    def unqueue(self, src: Pid, time: Time) -> None:
        self.requests = self.requests.without(src)
        self.hear(src, time)

    def __pane__(self) -> Pane:
        queue = sorted((time, pid) for pid, time in self.requests.items())
        return Pane(
            phase=self.phase,
            clock=self.clock,
            queue=as_list(f"{pid}@{time}" for time, pid in queue),
            heard=as_pairs(self.heard),
        )


def setup(n: int = 2) -> Nodes:
    """Processes p1.. pn."""
    if n < 1:
        raise ValueError("somebody must want to enter")
    ring = pids("p", n)
    return [Process(pid, tuple(other for other in ring if other != pid)) for pid in ring]


def model(nodes: Nodes) -> Model:
    return Model(links=("fifo",), recovery=False)


def workload(nodes: Nodes) -> list[Ask]:
    return [(node.pid, Enter(), Leave()) for node in nodes[:2]]


mutual_exclusion = exclusion.mutual_exclusion.known_as("ME.S1", needs=TRUST | {"fifo"})
served = exclusion.served


@always("ME.S2", needs=TRUST | {"fifo"})
def in_order(system: System) -> Verdict:
    """Whoever is inside has the oldest request of all that are known anywhere."""
    processes = system.up(Process)
    for p in processes:
        if p.phase in ("inside", "waiting") and p.pid not in p.requests:
            return Clash(f"{p.pid} has lost its own request")
    inside = [(p.requests[p.pid], p.pid) for p in processes if p.phase == "inside"]
    requests = [(p.requests[p.pid], p.pid) for p in processes if p.phase != "out"]
    return all(one == min(requests) for one in inside)


@showpiece(("p1", Enter()), ("p2", Enter()))
def tie(system: System) -> Verdict:
    """Two requests with the same time: everybody knows of both, and the lower process is inside."""
    one, two, *_ = system.up(Process)
    return one.phase == "inside" and one.requests == two.requests == Map({"p1": 1, "p2": 1})
