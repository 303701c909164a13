"""The properties of a point-to-point transport, which accepts `Transmit` and outputs `Arrived`.

They only compare what was sent with what arrived, so they apply to any transport, whether it runs
over lossy, duplicating links or over shared memory.
"""

from collections import Counter
from collections.abc import Iterable
from typing import Any

from playground.protocol.channels import Arrived as Arrived
from playground.protocol.channels import Transmit as Transmit
from playground.protocol.events import Pid
from playground.protocol.observations import trace
from playground.protocol.pictures import Cell, Table, grid, picture
from playground.protocol.properties import Clash, System, Verdict, always, eventually
from playground.protocol.role import Role

Stream = tuple[list[Any], list[Any]]  # the payloads that were sent on a link, and that arrived

handed = trace(Transmit, Arrived)
"""The payloads that were sent and that arrived, in order."""


def streams(system: System) -> dict[tuple[Pid, Pid], Stream]:
    """Return the payloads sent and arrived for each (sender, receiver) pair."""
    found: dict[tuple[Pid, Pid], Stream] = {}
    for pid, event in system.told(handed):
        if isinstance(event, Transmit):
            sent, _ = found.setdefault((pid, event.to), ([], []))
            sent.append(event.body)
        elif isinstance(event, Arrived):
            _, arrived = found.setdefault((event.src, pid), ([], []))
            arrived.append(event.body)
    return found


@always(sees=[handed], label="FIFO Delivery")
def in_order(system: System) -> Verdict:
    """Each sender's messages arrive in order, without duplicates or gaps."""
    for (src, dst), (sent, arrived) in sorted(streams(system).items()):
        if sent[: len(arrived)] != arrived:
            received = f"{dst} received {_quote(arrived)} from {src}"
            return Clash(f"{received}, which sent {_quote(sent)} to {dst}")
    return True


def _quote(bodies: Iterable[Any]) -> str:
    return ", ".join(f'"{body}"' for body in bodies) or "nothing"


@always(sees=[handed], label="Integrity")
def genuine(system: System) -> Verdict:
    """Each message arrives at most once, and only at its destination."""
    for (src, dst), (sent, arrived) in sorted(streams(system).items()):
        left = list(sent)
        for body in arrived:
            if body not in left:
                return Clash(f'{dst} received "{body}" from {src} more often than it was sent')
            left.remove(body)
    return True


@eventually(sees=[handed], lasting=False, label="Reliable Delivery")
def delivered(system: System) -> Verdict:
    """Every message between two running nodes arrives."""
    up = {node.pid for node in system.up(Role)}
    return all(
        Counter(map(str, sent)) <= Counter(map(str, arrived))
        for link, (sent, arrived) in streams(system).items()
        if up.issuperset(link)
    )


@picture(sees=[handed])
def traffic(system: System) -> Table:
    """The messages sent on each link, and those that have arrived."""
    cells: dict[tuple[str, str], Any] = {}
    for (src, dst), (sent, arrived) in streams(system).items():
        link = f"{src}→{dst}"
        cells["sent", link] = ", ".join(map(str, sent))
        right = sent[: len(arrived)] == arrived
        came = ", ".join(map(str, arrived))
        cells["arrived", link] = Cell(came, "good") if right else Cell(f"{came} ✗", "bad")
    return grid("", ["sent", "arrived"], sorted({link for _, link in cells}), cells)


def addressed(body: Any, to: Pid) -> str:
    """Format a packet for a picture, as in "hello to p3"."""
    return str(body) if body == f"to {to}" else f"{body} to {to}"


def received(system: System) -> dict[Pid, str]:
    """Return a label for each node with the number of packets that it has received."""
    counts = Counter(pid for pid, event in system.told(handed) if isinstance(event, Arrived))
    return {pid: f"got {count}" for pid, count in counts.items()}
