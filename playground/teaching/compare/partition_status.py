"""Availability and consistency as the clients of a register see them during a partition.

Both apply to one client or to one side. *Available* means that no client there is waiting for a
reply. *Consistent* means that all writes, together with the reads made there, are linearizable.
Reads elsewhere are ignored, which shows on which side a read was stale.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Hashable, Iterable, Iterator
from dataclasses import dataclass, replace
from typing import Any

from playground.core import Cut, Heal, World
from playground.core.network import find_sides
from playground.protocol import Crashed, Event, Input, Pid, registers, services
from playground.protocol.consistency import registers as kinds
from playground.protocol.consistency.causality import convergent
from playground.protocol.consistency.history import UNKNOWN, History, format_value
from playground.protocol.labels import describe_in_full
from playground.protocol.observations import Trace
from playground.session.session import Session
from playground.values import text
from playground.views.view import format_positional

Events = tuple[tuple[Pid, Event], ...]


@dataclass(frozen=True)
class ClientStatus:
    """The status of one client, or of a whole side (then `asked` is "").

    side        the index of its side, from 0
    asked       its last request
    answer      its last reply (for a read, the value); "" while it waits
    notation    the same reply in the notation, for programs
    available   None for a client that is down, or a side without requests
    consistent  None if it has completed no read
    stale       its last request is a read whose result is not linearizable
    """

    who: str
    side: int
    asked: str
    answer: str
    available: bool | None
    consistent: bool | None
    stale: bool = False
    notation: str = ""

    @property
    def verdict(self) -> str:
        """The status in words, such as "available, not consistent"."""
        known = (("available", self.available), ("consistent", self.consistent))
        words = [word if holds else f"not {word}" for word, holds in known if holds is not None]
        return ", ".join(words) or ("down" if self.asked else "not asked")


@dataclass(frozen=True)
class PartitionStatus:
    """The sides of a partition (one if there is none) and, for a register, their status.

    clients  the status of each client
    totals   the status of each side
    agreed   whether the last reads after all writes agree; None if there are too few

    `events` are the invocations and responses so far, of which `earlier` came before the partition.
    """

    sides: tuple[tuple[Pid, ...], ...]
    clients: tuple[ClientStatus, ...] = ()
    totals: tuple[ClientStatus, ...] = ()
    agreed: bool | None = None
    events: Events = ()
    earlier: int = 0

    @property
    def waiting(self) -> tuple[Pid, ...]:
        """The clients that are waiting for a reply."""
        return tuple(status.who for status in self.clients if status.available is False)

    def judge_sides(self) -> Iterator[ClientStatus]:
        """Yield `totals`, without credit for the replies from before the partition."""
        for side, total in zip(self.sides, self.totals, strict=False):
            own = (event for pid, event in self.events[self.earlier :] if pid in side)
            replies = [event for event in own if not isinstance(event, Input | Crashed)]
            has_read = any(isinstance(reply, registers.Returned) for reply in replies)
            if total.available is False or has_read:
                yield total
            else:
                available = total.available if replies else None
                consistent = False if total.consistent is False else None
                yield replace(total, available=available, consistent=consistent)


def phases(statuses: Iterable[PartitionStatus]) -> list[tuple[str, ClientStatus]]:
    """Return a name and the last status for each phase of a partition.

    The phases are the time before it, each of its sides, and the time after it. A phase without any
    request or reply is omitted.
    """
    ends: list[PartitionStatus] = []
    for now in statuses:
        if ends and ends[-1].sides == now.sides:
            ends[-1] = replace(now, earlier=ends[-1].earlier)
        elif not ends or len(ends[-1].events) != len(now.events):
            ends.append(now)
    found: list[tuple[str, ClientStatus]] = []
    for number, end in enumerate(ends):
        whole = "after" if number else "before" if len(ends) > 1 else "overall"
        names = [f"side {s.side + 1}" if len(end.sides) > 1 else whole for s in end.totals]
        found += zip(names, end.judge_sides(), strict=True)
    return found


def partition_status(session: Session, last: PartitionStatus | None = None) -> PartitionStatus:
    """Return the current partition status of a session. `last` is the one before, if any."""
    world = session.world
    parts = partition_sides(world)
    sees = {observation for p in session.properties for observation in p.sees}
    operations: Trace[Any]
    if (operations := registers.operations) in sees:
        events, busy = world.told(operations), registers.waiting(world)
    elif (operations := services.operations) in sees and (calls := _as_register(world)):
        events, busy = calls, [client.pid for client in world.up(services.Client) if client.asked]
    else:
        return PartitionStatus(parts)
    history = registers.history_of(events)
    latest, stale = dict(events), _find_stale_readers(history)
    asked = {pid: event for pid, event in events if isinstance(event, Input)}
    clients = [
        ClientStatus(
            pid,
            side,
            format_positional(asked[pid]),
            _format_answer(latest[pid], describe_in_full),
            _is_available(latest[pid], pid in busy, pid in world.down),
            is_consistent(history, {pid}),
            isinstance(latest[pid], registers.Returned) and pid in stale,
            _format_answer(latest[pid], text),
        )
        for side, part in enumerate(parts)
        for pid in part
        if pid in asked
    ]
    totals = tuple(_side_totals(parts, clients, history))
    if last and last.sides == parts:
        earlier = min(last.earlier, len(events))
    else:
        earlier = len(_find_last_split(session).told(operations)) if parts[1:] else 0
    agreed = convergent(history).holds
    return PartitionStatus(parts, tuple(clients), totals, agreed, events, earlier)


def _find_last_split(session: Session) -> World:
    """Return the last world before the present sides formed."""
    history, sides = session.history, partition_sides(session.world)
    for step in range(session.state.step, 0, -1):
        if isinstance(history.action(step), Cut | Heal):
            before = history.at(step - 1).world
            if partition_sides(before) != sides:
                return before
    return history.at(0).world


def _is_available(last: Event, waits: bool, down: bool) -> bool | None:
    """Return whether a client is available, or None if it has crashed since its request."""
    return False if waits else None if down or isinstance(last, Input | Crashed) else True


def _as_register(world: World) -> Events:
    """Translate a service's operations into register reads and writes; () if it is no register."""
    if any(client.object != "register" for client in world.all(services.Client)):
        return ()
    events: Events = ()
    asked: dict[Pid, Input] = {}
    for pid, event in world.told(services.operations):
        match event, asked.get(pid):
            case services.Call("write", value), _:
                asked[pid] = registers.Write(value)
                events = (*events, (pid, asked[pid]))
            case services.Call("read"), _:
                asked[pid] = registers.Read()
                events = (*events, (pid, asked[pid]))
            case services.Returned(), registers.Write(value):
                events = (*events, (pid, registers.Written(value)))
            case services.Returned(result), registers.Read():
                events = (*events, (pid, registers.Returned(result)))
            case _:
                return ()
    return events


def _format_answer(last: Event, show: Callable[[Any], str]) -> str:
    match last:
        case Input() | Crashed():
            return ""
        case registers.Returned(value):
            return format_value(value, show)
    return format_positional(last)


def partition_sides(world: World) -> tuple[tuple[Pid, ...], ...]:
    return find_sides(world.rules.pids, world.cuts)


def is_consistent(history: History, readers: Collection[Pid]) -> bool | None:
    """Check that all writes and these clients' reads are linearizable; None without any reads."""
    reads = {op for op in history if kinds.is_read(op)}
    own = {op for op in reads if op.process in readers and op.result is not UNKNOWN}
    if not any(op.responded is not None for op in own):
        return None
    return kinds.atomic([op for op in history if op in own or op not in reads]).holds


def _find_stale_readers(history: History) -> set[Hashable]:
    """Return the clients whose last read contradicts the writes and the consistent earlier reads.

    An earlier stale read does not count against a later one, so equal results get equal marks.
    """
    if kinds.atomic(history).holds:
        return set()
    kept = [op for op in history if not kinds.is_read(op)]
    stale = {}
    for read in sorted(filter(kinds.is_read, history), key=lambda op: op.responded or 0):
        if read.responded is not None:
            tried = sorted([*kept, read], key=lambda op: op.invoked)
            stale[read.process] = kinds.atomic(tried).holds is False
            kept = kept if stale[read.process] else tried
    return {client for client, wrong in stale.items() if wrong}


def _side_totals(
    parts: tuple[tuple[Pid, ...], ...], clients: list[ClientStatus], history: History
) -> Iterator[ClientStatus]:
    for side, part in enumerate(parts):
        served = [s.available for s in clients if s.side == side and s.available is not None]
        name = f"side {side + 1} ({' '.join(part)})" if len(parts) > 1 else "everybody"
        yield ClientStatus(
            name, side, "", "", all(served) if served else None, is_consistent(history, part)
        )
