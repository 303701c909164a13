"""Availability and consistency as the clients of a register see them during a partition.

Both apply to one client or to one side. It is available if no client there is waiting for a reply.
It is consistent if all writes, together with the reads made there, are linearizable. Reads
elsewhere are ignored, which shows on which side a read was stale.

A client that reaches several sides belongs to none, and such clients are judged as a further group.
"""

from collections.abc import Callable, Collection, Hashable, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Any

from playground.core import Crash, Cut, Heal, Recover, World
from playground.protocol import Crashed, Event, Input, Pid, registers, services
from playground.protocol.consistency import registers as semantics
from playground.protocol.consistency.causality import convergent
from playground.protocol.consistency.history import UNKNOWN, History, Operation, format_value
from playground.protocol.labels import describe_in_full
from playground.protocol.role import variables
from playground.session.session import Session
from playground.session.transitions import CrashInStep
from playground.values import text
from playground.views.event_text import format_positional
from playground.views.partitions import partition_of

Events = tuple[tuple[Pid, Event], ...]

BETWEEN_SIDES = "between the sides"


@dataclass(frozen=True)
class ClientStatus:
    """The status of one client, or of a whole side (then `asked` is "").

    side        the index of its side, from 0; None for clients that reach several sides
    asked       its last request
    answer      its last reply (for a read, the value); "" while it waits
    notation    the same reply in the notation, for programs
    available   None for a client that is down or has crashed since its request, and for a side
                that has no other clients
    consistent  None if it has completed no read
    stale       its last request is a read whose result is not linearizable
    """

    who: str
    side: int | None
    asked: str
    answer: str
    available: bool | None
    consistent: bool | None
    stale: bool = False
    notation: str = ""

    @property
    def place(self) -> str:
        return BETWEEN_SIDES if self.side is None else f"side {self.side + 1}"

    @property
    def verdict(self) -> str:
        """The status in words, such as "available, not consistent"."""
        known = (("available", self.available), ("consistent", self.consistent))
        words = [word if holds else f"not {word}" for word, holds in known if holds is not None]
        if words:
            return ", ".join(words)
        return "down" if self.asked else "not asked"


@dataclass(frozen=True)
class PartitionStatus:
    """The sides of a partition (one if there is none) and, for a register, their status.

    clients  the status of each client
    totals   the status of each side, and then of the clients between them if one has asked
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
        """Yield the status of each side, judged only by what has happened since the sides formed.

        Without a new reply, a side is not known to be available, and without a new read not known
        to be consistent. A bad verdict stays in any case.
        """
        for total in self.totals:
            replies = self._list_new_replies(total.side)
            has_read = any(isinstance(reply, registers.Returned) for reply in replies)
            if total.available is False or has_read:
                yield total
            else:  # withdraw the good verdicts that rest only on earlier events
                available = total.available if replies else None
                consistent = False if total.consistent is False else None
                yield replace(total, available=available, consistent=consistent)

    def _list_new_replies(self, side: int | None) -> list[Event]:
        clients = {client.who for client in self.clients if client.side == side}
        own = (event for pid, event in self.events[self.earlier :] if pid in clients)
        return [event for event in own if not isinstance(event, Input | Crashed)]


def phases(statuses: Iterable[PartitionStatus]) -> list[tuple[str, ClientStatus]]:
    """Return a name and the last status for each phase of a partition.

    The phases are the time before it, each of its sides, and the time after it: "before",
    "side 1", "side 2", "after". Without a partition, there is one, "overall". Except at the start,
    a period without any request or reply is omitted.
    """
    ends = _list_phase_ends(statuses)
    first_name = "before" if len(ends) > 1 else "overall"
    found: list[tuple[str, ClientStatus]] = []
    for number, end in enumerate(ends):
        is_split = len(end.sides) > 1
        undivided_name = "after" if number else first_name
        found += [(side.place if is_split else undivided_name, side) for side in end.judge_sides()]
    return found


def _list_phase_ends(statuses: Iterable[PartitionStatus]) -> list[PartitionStatus]:
    """Return the last status with each set of sides. New sides count once a client has an event.

    A phase keeps the `earlier` of its first status, so that it covers all of its own events.
    """
    ends: list[PartitionStatus] = []
    for now in statuses:
        if ends and ends[-1].sides == now.sides:
            ends[-1] = replace(now, earlier=ends[-1].earlier)
        elif not ends or len(ends[-1].events) != len(now.events):  # a new phase begins
            ends.append(now)
    return ends


def partition_status(session: Session, last: PartitionStatus | None = None) -> PartitionStatus:
    """Return the current partition status of a session. `last` is the one before, if any."""
    world = session.world
    sides = partition_of(world).sides
    events = read_register_events(session, world)
    if events is None:
        return PartitionStatus(sides)
    history = build_history(session, events)
    clients = tuple(_judge_clients(session, events, history))
    totals = tuple(_sum_up_sides(world, clients, history))
    # Count the events from before the present sides formed.
    if last and last.sides == sides:
        earlier = min(last.earlier, len(events))  # fewer if the session has gone back
    elif len(sides) > 1:
        earlier = len(read_register_events(session, _find_world_before_sides(session)) or ())
    else:
        earlier = 0
    return PartitionStatus(sides, clients, totals, convergent(history).holds, events, earlier)


def read_register_events(session: Session, world: World) -> Events | None:
    """Return the invocations and responses in a world of a session; None if it has no register."""
    if _is_observed(session, registers.operations):
        return world.told(registers.operations)
    if _is_observed(session, services.operations):
        return _as_register(world) or None
    return None


def build_history(session: Session, events: Events) -> History:
    """Return the operations. A value that the store began with counts as written before them all.

    That is a value which a read has returned, which no client has written under that key, and which
    a node had in a variable at the start.
    """
    history = registers.history_of(events)
    nodes = session.history.at(0).world.nodes.values()
    initial = [value for node in nodes for _, value, _ in variables(node) if isinstance(value, str)]
    written = [(op.key, op.value) for op in history if not semantics.is_read(op)]
    initial_writes: dict[Hashable, Operation] = {}  # by key
    for read in filter(semantics.is_read, history):
        if read.result in initial and (read.key, read.result) not in written:
            # A history's times count from 0, so this write precedes every operation.
            write = Operation(None, "write", read.result, invoked=-2, responded=-1, key=read.key)
            initial_writes.setdefault(read.key, write)
    return [*initial_writes.values(), *history]


def _is_observed(session: Session, trace: object) -> bool:
    return any(trace in each.sees for each in session.properties)


def _group_nodes(world: World) -> dict[int | None, tuple[Pid, ...]]:
    """Return the nodes of each side by its index, and under None those between the sides."""
    partition = partition_of(world)
    return {**dict(enumerate(partition.sides)), None: partition.bridges}


def _judge_clients(session: Session, events: Events, history: History) -> Iterator[ClientStatus]:
    world = session.world
    if _is_observed(session, registers.operations):
        busy = registers.waiting(world)
    else:
        busy = [client.pid for client in world.up(services.Client) if client.asked]
    latest = dict(events)  # the last event of each client
    asked = {pid: event for pid, event in events if isinstance(event, Input)}
    last_operations = {op.process: op for op in sorted(history, key=lambda op: op.invoked)}
    stale = find_stale_reads(history)
    for side, group in _group_nodes(world).items():
        for pid in filter(asked.__contains__, group):
            yield ClientStatus(
                who=pid,
                side=side,
                asked=format_positional(asked[pid]),
                answer=_format_answer(latest[pid], describe_in_full),
                available=_is_available(latest[pid], pid in busy, pid in world.down),
                consistent=is_consistent(history, {pid}),
                stale=last_operations.get(pid) in stale,
                notation=_format_answer(latest[pid], text),
            )


def _find_world_before_sides(session: Session) -> World:
    """Return the last world before the present sides formed."""
    history = session.history
    sides = partition_of(session.world).sides
    for step in range(session.state.step, 0, -1):
        if isinstance(history.action(step), Cut | Heal | Crash | CrashInStep | Recover):
            before = history.at(step - 1).world
            if partition_of(before).sides != sides:
                return before
    return history.at(0).world


def _is_available(last: Event, waits: bool, down: bool) -> bool | None:
    """Return whether a client is available, or None if it has crashed since its request."""
    if waits:
        return False
    return None if down or isinstance(last, Input | Crashed) else True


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
    """Return a client's last reply as text, or "" if it has none since its last request."""
    match last:
        case Input() | Crashed():
            return ""
        case registers.Returned(value):
            return format_value(value, show)
    return format_positional(last)


def is_consistent(history: History, readers: Collection[Pid]) -> bool | None:
    """Check that all writes and these clients' reads are linearizable; None without any reads."""
    reads = {op for op in history if semantics.is_read(op)}
    own = {op for op in reads if op.process in readers and op.result is not UNKNOWN}
    if not any(op.responded is not None for op in own):
        return None
    return semantics.atomic([op for op in history if op in own or op not in reads]).holds


def find_stale_reads(history: History) -> set[Operation]:
    """Return the reads that contradict the writes and the consistent earlier reads.

    An earlier stale read does not count against a later one, so equal results get equal marks.
    """
    if semantics.atomic(history).holds:
        return set()
    kept = [op for op in history if not semantics.is_read(op)]
    answered = (op for op in history if semantics.is_read(op) and op.responded is not None)
    stale = set()
    for read in sorted(answered, key=lambda op: op.responded or 0):
        tried = sorted([*kept, read], key=lambda op: op.invoked)
        if semantics.atomic(tried).holds is False:
            stale.add(read)
        else:
            kept = tried
    return stale


def _sum_up_sides(
    world: World, clients: Sequence[ClientStatus], history: History
) -> Iterator[ClientStatus]:
    """Yield the status of each side as a whole, and of the clients between the sides if any."""
    is_split = partition_of(world).split
    for side, group in _group_nodes(world).items():
        own = [client for client in clients if client.side == side]
        if side is None and not own:
            continue
        served = [client.available for client in own if client.available is not None]
        available = all(served) if served else None
        total = ClientStatus("everybody", side, "", "", available, is_consistent(history, group))
        yield replace(total, who=f"{total.place} ({' '.join(group)})") if is_split else total
