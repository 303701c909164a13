"""The workloads broadcast and g-set: eventually consistent sets that only grow."""

from __future__ import annotations

from typing import Any

from playground.maelstrom.clients import Operation, Request, is_array, read_field
from playground.maelstrom.messages import Body, encode
from playground.maelstrom.workloads.base import (
    History,
    Workload,
    convergence_property,
    first_clash,
    format_briefly,
    possible_ops,
    safety_property,
    successful_ops,
)
from playground.protocol import Verdict


class Insert(Request):
    """A request whose only field is a new element."""


class Broadcast(Insert):
    """Ask for a message to reach every node."""

    __type__ = "broadcast"
    message: Any


class Add(Insert):
    """Add an element to the set."""

    __type__ = "add"
    element: Any


class Read(Request):
    """Read all elements at the client's node."""

    __type__ = "read"

    def result(self, reply: Body) -> Any:
        return read_field(reply, "value", "an array", is_array)


class ReadMessages(Read, label="Read"):
    """Read all messages at the client's node."""

    def result(self, reply: Body) -> Any:
        # Go encodes an empty slice as null, which Maelstrom accepts.
        return read_field(reply, "messages", "an array", lambda v: v is None or is_array(v)) or ()


ReadMessages.__name__ = "Read"


def _element(op: Operation) -> Any:
    [element] = op.request
    return element


def is_complete(read: Operation, ops: History) -> Verdict:
    if not isinstance(read.request, Read):
        return True
    seen = set(map(encode, read.result))
    return first_clash(
        f"the final read of {read.client} lacks {format_briefly(_element(op))}, "
        f"which was acknowledged to {op.client}"
        for op in successful_ops(ops, Insert)
        if op.precedes(read) and encode(_element(op)) not in seen
    )


@safety_property
def no_creation(ops: History) -> Verdict:
    """A read returns only values that were submitted, and not definitely refused."""
    submitted = {encode(_element(op)) for op in possible_ops(ops, Insert)}
    refused = {encode(_element(op)) for op in ops if isinstance(op.request, Insert)} - submitted
    return first_clash(
        f"{read.client} read {format_briefly(value)}, which "
        + ("was definitely refused" if encode(value) in refused else "nobody submitted")
        for read in successful_ops(ops, Read)
        for value in read.result
        if encode(value) not in submitted
    )


converged = convergence_property(
    is_complete, "Once the faults have stopped, every node has every acknowledged value."
)

BROADCAST = Workload(
    "broadcast",
    (Broadcast, ReadMessages),
    example=Broadcast(1),
    generate=lambda random, n, _: Broadcast(n) if random.random() < 0.8 else ReadMessages(),
    probe=ReadMessages(),
    properties=(converged, no_creation),
    current=is_complete,
    topology=True,
)

G_SET = Workload(
    "g-set",
    (Add, Read),
    example=Add(1),
    generate=lambda random, n, _: Add(n) if random.random() < 0.8 else Read(),
    probe=Read(),
    properties=(converged, no_creation),
    current=is_complete,
)
