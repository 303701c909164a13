"""What a channel promises that brings messages from node to node: `Transmit` them, and they have
`Arrived`.

The properties compare only what was handed over with what came out, so they hold or break alike for
every transport, whatever is below it: links that lose and double messages, or shared memory.
"""

from __future__ import annotations

from collections import Counter
from typing import Any

from playground.protocol.channels import Arrived as Arrived
from playground.protocol.channels import Transmit as Transmit
from playground.protocol.events import Pid
from playground.protocol.observations import trace
from playground.protocol.pictures import Cell, Table, grid, picture
from playground.protocol.properties import Clash, System, Verdict, always, eventually
from playground.protocol.roles import Role

Stream = tuple[list[Any], list[Any]]

handed = trace(Transmit, Arrived)
"""What was handed over and what came out, in order."""


def streams(system: System) -> dict[tuple[Pid, Pid], Stream]:
    """For each sender and receiver what was sent, and what has arrived."""
    found: dict[tuple[Pid, Pid], Stream] = {}
    for pid, event in system.told(handed):
        if isinstance(event, Transmit):
            found.setdefault((pid, event.to), ([], []))[0].append(event.body)
        elif isinstance(event, Arrived):
            found.setdefault((event.src, pid), ([], []))[1].append(event.body)
    return found


@always(sees=[handed])
def in_order(system: System) -> Verdict:
    """From each sender exactly what it sent arrives: once, in its order, and without a gap."""
    for (src, dst), (sent, arrived) in sorted(streams(system).items()):
        if sent[: len(arrived)] != arrived:
            came, went = (", ".join(map(str, bodies)) or "nothing" for bodies in (arrived, sent))
            return Clash(f"{dst} got {came} from {src}, which sent {went}")
    return True


@always(sees=[handed])
def genuine(system: System) -> Verdict:
    """Each message arrives at most once, and only where it was sent to."""
    for (src, dst), (sent, arrived) in sorted(streams(system).items()):
        left = list(sent)
        for body in arrived:
            if body not in left:
                return Clash(f"{dst} got {body} from {src} once more than {src} sent it there")
            left.remove(body)
    return True


@eventually(sees=[handed], lasting=False)
def delivered(system: System) -> Verdict:
    """Everything arrives that a node that is up has sent to another one that is up."""
    up = {node.pid for node in system.up(Role)}
    alive = [bodies for link, bodies in streams(system).items() if up.issuperset(link)]
    return not any(Counter(map(str, s)) - Counter(map(str, arrived)) for s, arrived in alive)


@picture(sees=[handed])
def traffic(system: System) -> Table:
    """What each node sent to each other one, and how much of it has arrived."""
    cells: dict[tuple[str, str], Any] = {}
    for (src, dst), (sent, arrived) in streams(system).items():
        link = f"{src}>{dst}"
        cells["sent", link] = " ".join(map(str, sent))
        right = sent[: len(arrived)] == arrived
        came = " ".join(map(str, arrived))
        cells["arrived", link] = Cell(came, "good") if right else Cell(f"{came} ✗", "bad")
    return grid("", ["sent", "arrived"], sorted({link for _, link in cells}), cells)


def addressed(body: Any, to: Pid) -> str:
    """A packet in a picture: "hello to p3"."""
    return str(body) if body == f"to {to}" else f"{body} to {to}"


def received(system: System) -> dict[Pid, str]:
    """For a picture: how many packets have arrived at each node."""
    counts = Counter(pid for pid, event in system.told(handed) if isinstance(event, Arrived))
    return {pid: f"got {count}" for pid, count in counts.items()}
