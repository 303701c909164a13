"""The properties of Azure's stream layer."""

from collections.abc import Iterable, Iterator
from itertools import pairwise
from typing import TYPE_CHECKING

from playground.protocol import Clash, Input, Pid, System, Verdict, always, between, eventually
from playground.protocol import outputs, traces
from playground.protocol.display import describe
from playground.protocol.events import Crashed, Event
from protocols.replication._azure_stream_messages import Append, Appended, NothingToRead, Read
from protocols.replication._azure_stream_messages import Replica, Returned

if TYPE_CHECKING:  # that module imports this one, and a copy of it has roles of its own
    from protocols.replication.azure_stream import Client as _Client, ExtentNode as _ExtentNode
    from protocols.replication.azure_stream import StreamManager as _StreamManager
else:
    from protocols.replication._azure_stream_messages import BaseClient as _Client
    from protocols.replication._azure_stream_messages import BaseExtentNode as _ExtentNode
    from protocols.replication._azure_stream_messages import BaseStreamManager as _StreamManager

acknowledgements = outputs(Appended)
exchanges = traces(Append, Read, Appended, Returned, NothingToRead, Crashed)


def get_manager(system: System) -> _StreamManager:
    return system.all(_StreamManager)[0]


def list_extent_nodes(system: System) -> list[_ExtentNode]:
    return list(system.all(_ExtentNode))


def find_replicas(system: System, number: int) -> dict[Pid, Replica]:
    nodes = list_extent_nodes(system)
    return {node.pid: node.replicas[number] for node in nodes if number in node.replicas}


def _holds(replica: Replica, offset: int, value: str) -> bool:
    return 0 <= offset < len(replica.blocks) and replica.blocks[offset].value == value


@always(sees=[acknowledgements], label="No acknowledged append is cut off")
def durable(system: System) -> Verdict:
    """An acknowledged block lies below its extent's sealed length. It is on some disk, and in every
    sealed replica.
    """
    sealed = get_manager(system).sealed
    for _, (value, number, offset) in sorted(system.seen(acknowledgements), key=repr):
        if number in sealed and sealed[number] <= offset:
            return Clash(
                f"E{number} is sealed at {sealed[number]}, without the acknowledged {value}"
            )
        replicas = find_replicas(system, number)
        holders = [pid for pid, replica in replicas.items() if _holds(replica, offset, value)]
        if not holders:
            return Clash(f"no replica of E{number} has the acknowledged {value} at offset {offset}")
        for pid, replica in replicas.items():
            if replica.state == "sealed" and pid not in holders:
                return Clash(f"{pid} has sealed E{number} without the acknowledged {value}")
    return True


@always(sees=[exchanges], label="Correct results")
def results_correct(system: System) -> Verdict:
    """Each append is acknowledged with its own value, at a location of its own. A read returns the
    client's last acknowledged block, whichever replica serves it.
    """
    told = system.told(exchanges)
    for client in system.all(_Client):
        if problem := find_wrong_result(event for pid, event in told if pid == client.pid):
            return Clash(f"{client.pid} {problem}")
    locations = [(event.extent, event.offset) for _, event in told if isinstance(event, Appended)]
    for one, other in pairwise(sorted(locations)):
        if one == other:
            return Clash(f"two appends were acknowledged in E{one[0]} at offset {one[1]}")
    return True


def find_wrong_result(events: Iterable[Event]) -> str | None:
    """Describe the first result of a client that contradicts its own requests."""
    pending: list[Append | Read] = []
    last: str | None = None
    for event in events:
        if isinstance(event, Crashed):
            pending, last = [], None
        elif isinstance(event, Append | Read):
            pending.append(event)
        else:
            match pending.pop(0) if pending else None, event:
                case Append(value), Appended(acknowledged) if value == acknowledged:
                    last = value
                case Read(), Returned(found) if last is not None:
                    if found != last:
                        return f"read {found or 'no block'} where {last} was acknowledged"
                case Read(), NothingToRead() if last is None:
                    pass
                case asked, _:
                    request = describe(asked) if asked else "nothing"
                    return f"received {describe(event)} in answer to {request}"
    return None


def list_sealed(system: System) -> Iterator[tuple[Pid, int, Replica]]:
    """Yield each sealed replica, with its node and the number of its extent."""
    for node in system.all(_ExtentNode):
        yield from ((node.pid, n, r) for n, r in node.replicas.items() if r.state == "sealed")


@always(label="Sealed replicas are identical")
def seals_match(system: System) -> Verdict:
    """The sealed replicas of an extent have the same blocks, and the manager's length."""
    lengths = get_manager(system).sealed
    first: dict[int, tuple[Pid, Replica]] = {}
    for pid, number, replica in list_sealed(system):
        if len(replica.blocks) != lengths.get(number):
            return Clash(f"{pid} has sealed E{number} at {len(replica.blocks)}, but sm has not")
        other, original = first.setdefault(number, (pid, replica))
        if replica.blocks != original.blocks:
            return Clash(f"{other} and {pid} have sealed E{number} with different blocks")
    return True


@between(label="Sealed extents are immutable")
def seals_final(before: System, after: System) -> Verdict:
    """Neither a sealed length nor a sealed replica ever changes."""
    sealed = get_manager(after).sealed
    for number, length in get_manager(before).sealed.items():
        if sealed.get(number) != length:
            return Clash(f"E{number} was sealed at {length}, and sm has changed that")
    replicas = {node.pid: node.replicas for node in after.all(_ExtentNode)}
    for pid, number, replica in list_sealed(before):
        if replicas[pid].get(number) != replica:
            return Clash(f"{pid} has changed its sealed replica of E{number}")
    return True


@eventually(sees=[exchanges], lasting=False, label="Termination")
def answered(system: System) -> Verdict:
    """Every request has a result, unless its client has crashed since."""
    pending: dict[Pid, int] = {}
    for pid, event in system.told(exchanges):
        if isinstance(event, Crashed):
            pending[pid] = 0
        else:
            pending[pid] = pending.get(pid, 0) + (1 if isinstance(event, Input) else -1)
    return all(count <= 0 for count in pending.values())


@eventually(lasting=False, label="Running replicas learn of seals")
def caught_up(system: System) -> Verdict:
    """Every running replica of a sealed extent is sealed, unless all nodes that have its blocks are
    down.
    """
    manager = get_manager(system)
    up = {node.pid for node in system.up(_ExtentNode)}
    done = {(pid, number) for pid, number, _ in list_sealed(system)}
    for number, length in manager.sealed.items():
        if all((pid, number) in done for pid in up.intersection(manager.extents[number - 1].nodes)):
            continue
        replicas = find_replicas(system, number)
        complete = {pid for pid, replica in replicas.items() if len(replica.blocks) >= length}
        unavailable = length > 0 and bool(complete) and not complete & up
        if not unavailable:
            return False
    return True
