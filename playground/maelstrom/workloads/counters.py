"""The workloads g-counter and pn-counter: eventually consistent counters."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from playground.maelstrom.clients import Operation, Request, is_integer, read_field
from playground.maelstrom.messages import Body
from playground.maelstrom.workloads.base import (
    History,
    Workload,
    convergence_property,
    possible_ops,
)
from playground.protocol import Clash, Verdict


class Add(Request):
    """Add to the counter."""

    __type__ = "add"
    delta: int


class Read(Request):
    """Read the counter at the client's node."""

    __type__ = "read"

    def result(self, reply: Body) -> Any:
        return read_field(reply, "value", "an integer", is_integer)


def is_sum(read: Operation, ops: History) -> Verdict:
    """An add of unknown outcome may count or not."""
    if not isinstance(read.request, Read):
        return True
    adds = possible_ops(ops, Add)
    known = sum(op.request.delta for op in adds if op.precedes(read))
    possible = {known}
    for op in adds:
        if not op.precedes(read):
            possible |= {total + op.request.delta for total in possible}
    if read.result in possible:
        return True
    unknown = " (and no unanswered adds explain the difference)" * (len(possible) > 1)
    return Clash(
        f"the final read of {read.client} is {read.result}, "
        f"but the acknowledged adds sum to {known}{unknown}"
    )


converged = convergence_property(
    is_sum, "Once the faults have stopped, every node reads the sum of all adds."
)


def _make_workload(name: str, deltas: Sequence[int]) -> Workload:
    return Workload(
        name,
        (Add, Read),
        example=Add(1),
        generate=lambda random, *_: Add(random.choice(deltas)) if random.random() < 0.8 else Read(),
        probe=Read(),
        properties=(converged,),
        current=is_sum,
        fragile=True,
    )


G_COUNTER = _make_workload("g-counter", range(5))
PN_COUNTER = _make_workload("pn-counter", range(-5, 5))
