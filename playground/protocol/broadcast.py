"""The problem of broadcast: which messages a process has to deliver, and in what order.

Every process may broadcast messages to all, itself included, and delivers those of all.  The
weakest broadcast promises integrity and validity.  A reliable one adds agreement, and an ordered
one adds fifo, causal or total order.

The properties judge what each process was asked to broadcast and what it delivered, so they hold or
break alike for every protocol that solves the problem.  Plain agreement speaks of processes that
are up.  Uniform properties also count what a process delivered before it crashed: it may have acted
on it, and paid out money.

Source  Hadzilacos and Toueg, "A Modular Approach to Fault-Tolerant Broadcasts" (1994).
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable
from functools import lru_cache
from itertools import combinations
from typing import Any, NamedTuple

from playground.protocol.display import label_as
from playground.protocol.events import Decision, Event, Input, Pid
from playground.protocol.model import TRUST
from playground.protocol.observations import traces
from playground.protocol.pictures import Cell, Table, grid, of_nodes, picture
from playground.protocol.properties import Clash, System, Verdict, always, eventually
from playground.protocol.replies import answers, carries
from playground.protocol.roles import Role, stack

Payload = Any
"""Whatever the layer above wants to tell all."""


@carries("m")
class Broadcast(Input):
    """Tell everybody."""

    m: Payload


@answers(Broadcast, text="delivered", same="m", anywhere=True)
class Delivered(Decision):
    """The message may be acted upon."""

    m: Payload
    sender: Pid


label_as(Delivered, "{m} · from {sender}")


class Broadcaster(Role):
    """A process that tells the layers above it whether its broadcast is uniform."""

    def is_uniform(self) -> bool:
        """Do its deliveries bind the others even if it crashes?"""
        return False


def all_uniform(nodes: Iterable[Role]) -> bool:
    """Is every `Broadcaster` among these nodes and their layers uniform?"""
    parts = (part for node in nodes for _, part in stack(node))
    return all(part.is_uniform() for part in parts if isinstance(part, Broadcaster))


history = traces(Broadcast, Delivered)
"""What each process has broadcast and delivered, in its own order."""

CRASH_STOP = TRUST | {"crash-stop"}
"""A process that comes back from a crash may have forgotten what it has delivered."""


class Copy(NamedTuple):
    """A message; `nth` tells apart those of one sender with the same words."""

    sender: Pid
    m: Payload
    nth: int

    def __str__(self) -> str:
        return str(self.m) if self.nth == 1 else f"{self.m} (number {self.nth})"


class Log(NamedTuple):
    """What one process did.

    delivered  its deliveries, in order
    knew       for each of its broadcasts, all that it had broadcast or delivered by then
    """

    delivered: tuple[Copy, ...] = ()
    knew: dict[Copy, tuple[Copy, ...]] = {}  # noqa: RUF012 - nobody changes it


@lru_cache(maxsize=10_000)
def _log(pid: Pid, events: tuple[Event, ...]) -> Log:
    said, heard = Counter[tuple[Pid, Payload]](), Counter[tuple[Pid, Payload]]()
    delivered, known = list[Copy](), dict[Copy, None]()
    knew: dict[Copy, tuple[Copy, ...]] = {}
    for event in events:
        if isinstance(event, Delivered):
            heard[event.sender, event.m] += 1
            copy = Copy(event.sender, event.m, heard[event.sender, event.m])
            delivered.append(copy)
        elif isinstance(event, Broadcast):
            said[pid, event.m] += 1
            copy = Copy(pid, event.m, said[pid, event.m])
            knew[copy] = tuple(known)
        known[copy] = None
    return Log(tuple(delivered), knew)


def read(system: System) -> dict[Pid, Log]:
    """The log of each process that has broadcast or delivered anything."""
    events: dict[Pid, list[Event]] = {}
    for pid, event in system.told(history):
        events.setdefault(pid, []).append(event)
    return {pid: _log(pid, tuple(told)) for pid, told in events.items()}


@picture(sees=[history])
def deliveries(system: System) -> Table:
    """What each process has delivered, in order."""
    places: dict[str, set[Copy]] = {}
    cells: dict[tuple[Pid, str], Copy] = {}
    for pid, log in read(system).items():
        for place, copy in enumerate(log.delivered, start=1):
            cells[pid, str(place)] = copy
            places.setdefault(str(place), set()).add(copy)
    marked = {
        (pid, place): Cell(copy.m, "warn" if len(places[place]) > 1 else "")
        for (pid, place), copy in cells.items()
    }
    processes = dict.fromkeys(p.pid for p in system.all(Role))  # each once, however many layers
    split = next((place for place, copies in places.items() if len(copies) > 1), None)
    note = Cell(f"they first differ at place {split}", "warn") if split else ""
    return of_nodes(system, grid("delivered", processes, places, marked, note))


@always(sees=[history], needs=CRASH_STOP)
def integrity(system: System) -> Verdict:
    """Every process delivers a message at most once, and only if its sender has broadcast it."""
    every = read(system)
    broadcast = {copy for log in every.values() for copy in log.knew}
    for pid, log in every.items():
        for copy in log.delivered:
            if copy not in broadcast:
                often = "again" if copy.nth > 1 else f"which {copy.sender} never broadcast"
                return Clash(f"{pid} delivered {copy.m}, {often}")
    return True


@always(sees=[history], needs=CRASH_STOP)
def fifo(system: System) -> Verdict:
    """No process delivers a message before an earlier one of the same sender."""
    return _in_order(system, lambda before, m: before.sender == m.sender)


@always(sees=[history], needs=CRASH_STOP)
def causal(system: System) -> Verdict:
    """No process delivers a message before those that its sender had broadcast or delivered when it
    broadcast it."""
    return _in_order(system, lambda before, m: True)


def _in_order(system: System, counts: Callable[[Copy, Copy], bool]) -> Verdict:
    """Is every message delivered after those that its sender knew, as far as they count?"""
    every = read(system)
    causes = {m: known for log in every.values() for m, known in log.knew.items()}
    for pid, log in every.items():
        done = set[Copy]()
        for m in log.delivered:
            missed = [c for c in causes.get(m, ()) if counts(c, m) and c not in done]
            if missed:
                return Clash(f"{pid} delivered {m} before {missed[0]}, which {m.sender} knew")
            done.add(m)
    return True


@always(sees=[history], needs=CRASH_STOP)
def total_order(system: System) -> Verdict:
    """No two processes that are up deliver the same two messages in different orders."""
    up = {p.pid for p in system.up(Role)}
    logs = [(pid, log.delivered) for pid, log in read(system).items() if pid in up]
    for (p, one), (q, other) in combinations(logs, 2):
        common = {*one} & {*other}
        ours = [copy for copy in one if copy in common]
        theirs = [copy for copy in other if copy in common]
        for a, b in zip(ours, theirs, strict=True):
            if a != b:
                return Clash(f"{p} delivered {a} before {b}, and {q} {b} before {a}")
    return True


@always(sees=[history], needs=CRASH_STOP)
def uniform_total_order(system: System) -> Verdict:
    """Of any two processes, one has delivered the same messages in the same order as the other, and
    perhaps more: none leaves out what another one had, not even if that one has crashed."""
    logs = [(pid, log.delivered) for pid, log in read(system).items()]
    for (p, one), (q, other) in combinations(logs, 2):
        for place, (a, b) in enumerate(zip(one, other, strict=False), start=1):
            if a != b:
                return Clash(f"message {place} of {p} is {a}, and that of {q} is {b}")
    return True


@eventually(sees=[history], lasting=False)
def validity(system: System) -> Verdict:
    """Every process that is up has delivered what it has broadcast itself."""
    every = read(system)
    up = [every[p.pid] for p in system.up(Role) if p.pid in every]
    return bool(every) and all({*log.knew} <= {*log.delivered} for log in up)


@eventually(sees=[history], lasting=False)
def agreement(system: System) -> Verdict:
    """All processes that are up have delivered what any of them has."""
    return _all_have(system, {p.pid for p in system.up(Role)})


@eventually(sees=[history], lasting=False)
def uniform_agreement(system: System) -> Verdict:
    """All processes that are up have delivered what any process has, even one that has crashed."""
    return _all_have(system, {p.pid for p in system.all(Role)})


def _all_have(system: System, counted: set[Pid]) -> bool:
    """Have all processes that are up delivered what any of these has?"""
    every = read(system)
    told = {copy for pid, log in every.items() if pid in counted for copy in log.delivered}
    up = [every.get(p.pid, Log()) for p in system.up(Role)]
    return bool(every) and all(told <= {*log.delivered} for log in up)
