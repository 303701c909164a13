"""Logical clocks: what happened before what, without looking at a clock on the wall.

Promise  If one event happened before another one, its time is lower.  Vectors tell more: if the
         vector of an event is lower, it happened before.  Of two events that could not know of
         each other neither vector is lower, though one of them may well have the lower time.
Model    Asynchronous, or with `wall` timed: then the events also have the time of a clock on the
         wall.  Anything may happen to messages.  Any number of processes crash, and come back.
         Nobody lies.
Why      Each event counts the clock on, and each message carries the time at which it was sent.
         Whoever receives it sets its clock to a later time.
Roles    p1, p2, .. are all alike.  Something happens there when they are asked to `Act` or `Tell`,
         and when a message comes.
Cost     No messages of their own: a number in each message, or n of them.
Source   Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System" (1978); Fidge
         (1988) and Mattern (1989) for vectors.
"""

from collections.abc import Iterator
from typing import Annotated

from playground.protocol import Ask, Clash, Input, Instant, Map, Message, Model, Nodes, Output, Pid
from playground.protocol import Record, Role, System, Verdict
from playground.protocol import always, eventually, outputs, pids, ranked, showpiece, stable, upon
from playground.protocol.display import OnDisk, Pane, as_pairs, label_as
from playground.protocol.model import TRUST
from playground.protocol.pictures import Table, picture
from playground.protocol.replies import no_reply

Time = Annotated[int, ranked]
Vector = Map[Pid, int]


class Event(Record):
    """Something that happened; `after` are the events before it, as (process, number)."""

    pid: Pid
    number: int
    time: Time
    vector: Vector
    wall: Instant | None
    after: frozenset[tuple[Pid, int]]


# fmt: off
@no_reply
class Act(Input):                     pass
@no_reply
class Tell(Input):                    to: Pid
class News(Message, label="NEWS"):    event: Event
class Happened(Output):               event: Event
# fmt: on


class Process(Role):
    """Has a clock that counts, one that counts for each process, and perhaps one on the wall."""

    wall: bool
    time: Time = stable(0)
    vector: Vector = stable(Map())
    known: frozenset[tuple[Pid, int]] = stable(frozenset())  # what happened before, to check them

    @upon(Act)
    def act(self) -> None:
        self.happen()

    @upon(Tell)
    def tell(self, to: Pid) -> None:
        self.send(News(self.happen()), to=to)

    @upon(News)
    def hear(self, src: Pid, event: Event) -> None:
        """Your clocks must not be behind those of what you hear."""
        self.time = self.later(event.time)
        self.vector = self.merged(event.vector)
        self.known |= event.after | {(event.pid, event.number)}
        self.happen()

    def later(self, time: Time) -> Time:
        return max(self.time, time)

    def merged(self, vector: Vector) -> Vector:
        return self.vector | {p: max(n, self.vector.get(p, 0)) for p, n in vector.items()}

    def happen(self) -> Event:
        """One more event, with its times."""
        self.time += 1
        number = self.vector.get(self.pid, 0) + 1
        self.vector |= {self.pid: number}
        wall = self.local_time() if self.wall else None
        event = Event(self.pid, number, self.time, self.vector, wall, self.known)
        self.known |= {(self.pid, number)}
        self.output(Happened(event))
        return event

    def __pane__(self) -> Pane:
        return Pane(lamport=OnDisk(self.time), vector=as_pairs(self.vector))


label_as(Event, "{pid}.{number} · time {time} · {vector}")


def setup(n: int = 3, wall: bool = False) -> Nodes:
    """Processes p1.. pn."""
    if n < 2:
        raise ValueError("it takes two processes to send a message")
    return [Process(pid, wall) for pid in pids("p", n)]


def model(nodes: Nodes) -> Model:
    """Clocks on the wall promise nothing: they may be set wrong."""
    wall = any(node.wall for node in nodes if isinstance(node, Process))
    return Model(
        timing="timed" if wall else "async",
        links=("lossy", "duplicating", "reordering"),
        crashes=len(nodes),
    )


def workload(nodes: Nodes) -> list[Ask]:
    return [("p1", Tell("p2")), (nodes[-1].pid, Act())]


events = outputs(Happened)


def pairs(system: System) -> Iterator[tuple[Event, Event]]:
    """Any two events."""
    told = sorted((h.event for _, h in system.seen(events)), key=lambda e: (e.pid, e.number))
    return ((one, other) for one in told for other in told if one != other)


def before(one: Event, other: Event) -> bool:
    """Did it happen before the other one?"""
    return (one.pid, one.number) in other.after


def said(event: Event) -> str:
    return f"event {event.number} of {event.pid}"


@always("LC.S1", sees=[events])
def times_grow(system: System) -> Verdict:
    """What happened before has a lower time."""
    for one, other in pairs(system):
        if before(one, other) and one.time >= other.time:
            return Clash(f"{said(one)} was before {said(other)}, at time {one.time}")
    return True


@always("LC.S2", sees=[events])
def vectors_tell(system: System) -> Verdict:
    """What happened before has a lower vector, and nothing else has."""
    for one, other in pairs(system):
        lower = all(n <= other.vector.get(p, 0) for p, n in one.vector.items())
        if lower != before(one, other):
            return Clash(f"the vectors of {said(one)} and {said(other)} are wrong")
    return True


@always("PC.S1", sees=[events], needs=TRUST | {"drift"})
def wall_agrees(system: System) -> Verdict:
    """By the clocks on the wall nothing happened before its cause."""
    for one, other in pairs(system):
        if before(one, other) and one.wall is not None and one.wall > (other.wall or 0):
            return Clash(f"{said(one)} was before {said(other)}, but at {one.wall} on the wall")
    return True


@eventually(sees=[events])
def caused(system: System) -> Verdict:
    """Something has happened because of an event elsewhere."""
    return any(
        pid != told.event.pid for _, told in system.seen(events) for pid, _ in told.event.after
    )


@picture(sees=[events])
def clocks(system: System) -> Table:
    """Each event with its Lamport time and its vector V, in the order of (time, process)."""
    wall, names = system.all(Process)[0].wall, [p.pid for p in system.all(Process)]
    rows = [
        [
            f"{e.pid}.{e.number}",
            e.time,
            *(e.vector.get(p, 0) for p in names),
            *([e.wall] if wall else []),
        ]
        for e in sorted((h.event for _, h in system.seen(events)), key=lambda e: (e.time, e.pid))
    ]
    return Table(["event", "time", *(f"V[{p}]" for p in names), *(["wall"] if wall else [])], rows)


@showpiece(("p1", Act()), ("p2", Act()), ("p2", Tell("p3")), sees=[events])
def false_order(system: System) -> Verdict:
    """An event has a lower time than another one, and did not happen before it: times can't tell
    what vectors can."""
    return any(
        one.time < other.time and not before(one, other) and one.pid != other.pid
        for one, other in pairs(system)
    )
