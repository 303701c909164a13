"""The workloads broadcast and g-set: eventually consistent sets that only grow."""

from collections.abc import Callable, Iterator, Sequence
from functools import partial
from itertools import count
from random import Random
from typing import Any

from playground.maelstrom.clients import Operation, Request, is_array, read_field
from playground.maelstrom.messages import Body, encode
from playground.maelstrom.workloads.base import (
    UPDATE_SHARE,
    History,
    RequestGenerator,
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
    __reply__ = ("value",)

    def result(self, reply: Body) -> Any:
        return _read_array(reply, "value")


class ReadMessages(Read, label="Read"):
    """Read all messages at the client's node."""

    __reply__ = ("messages",)

    def result(self, reply: Body) -> Any:
        return _read_array(reply, "messages")


ReadMessages.__name__ = "Read"  # scripts name it so in both workloads


def _read_array(reply: Body, key: str) -> Any:
    """Go encodes an empty slice as null, which Maelstrom accepts."""
    return read_field(reply, key, "an array", lambda value: value is None or is_array(value)) or ()


def _element(op: Operation) -> Any:
    [element] = op.request
    return element


def _identify(value: Any) -> int | str:
    """Tell 1, 1.0 and true apart, which are equal in Python."""
    return value if type(value) is int else encode(value)


def _identify_all(values: Sequence[Any]) -> set[int | str]:
    """Reads make up most of a long history, so integers take a fast path."""
    return set(values) if set(map(type, values)) <= {int} else set(map(_identify, values))


def is_complete(read: Operation, ops: History) -> Verdict:
    """As in Jepsen's set-full checker, a value must last once it was acknowledged or read."""
    if not isinstance(read.request, Read):
        return True
    seen = _identify_all(read.result)
    missing = [op for op in possible_ops(ops, Insert) if _identify(_element(op)) not in seen]

    def losses() -> Iterator[tuple[Any, str]]:
        """Yield the missing values that a client knew of before the read, and how it did."""
        for op in missing:
            if op.precedes(read):
                yield _element(op), f"was acknowledged to {op.client}"
        values = {_identify(_element(op)): _element(op) for op in missing}
        for earlier in successful_ops(ops, Read) if values else ():
            if earlier.precedes(read):
                for lost in sorted(values.keys() & _identify_all(earlier.result), key=str):
                    yield values[lost], f"{earlier.client} had read"

    return first_clash(
        f"the final read of {read.client} lacks {format_briefly(value)}, which {why}"
        for value, why in losses()
    )


@safety_property
def no_creation(ops: History) -> Verdict:
    """A read returns only values that were submitted, and not definitely refused."""
    submitted = {_identify(_element(op)) for op in possible_ops(ops, Insert)}
    requested = {_identify(_element(op)) for op in ops if isinstance(op.request, Insert)}
    return first_clash(
        f"{read.client} read {format_briefly(value)}, which "
        + ("was definitely refused" if _identify(value) in requested else "nobody submitted")
        for read in successful_ops(ops, Read)
        if not _identify_all(read.result) <= submitted
        for value in read.result
        if _identify(value) not in submitted
    )


def _generate(
    insert: Callable[[int], Insert], read: Read, random: Random, number: int, ops: History
) -> Request:
    return insert(number) if random.random() < UPDATE_SHARE else read


def _make_generator(
    insert: Callable[[int], Insert], read: Read, random: Random
) -> RequestGenerator:
    values = count()
    return lambda *_: insert(next(values)) if random.random() < 0.5 else read


converged = convergence_property(
    is_complete, "Once the faults have stopped, every node has every acknowledged or read value."
)

BROADCAST = Workload(
    "broadcast",
    (Broadcast, ReadMessages),
    example=Broadcast(1),
    generate=partial(_generate, Broadcast, ReadMessages()),
    generator=partial(_make_generator, Broadcast, ReadMessages()),
    probe=ReadMessages(),
    properties=(converged, no_creation),
    current=is_complete,
    topology=True,
)

G_SET = Workload(
    "g-set",
    (Add, Read),
    example=Add(1),
    generate=partial(_generate, Add, Read()),
    generator=partial(_make_generator, Add, Read()),
    probe=Read(),
    properties=(converged, no_creation),
    current=is_complete,
)
