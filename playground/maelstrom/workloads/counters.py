"""The workloads g-counter and pn-counter: eventually consistent counters."""

from __future__ import annotations

from collections.abc import Sequence
from random import Random
from typing import Any

from playground.maelstrom.clients import Operation, Request, is_integer, read_field
from playground.maelstrom.messages import Body
from playground.maelstrom.workloads.base import (
    History,
    RequestGenerator,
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
    __reply__ = ("value",)

    def result(self, reply: Body) -> Any:
        return read_field(reply, "value", "an integer", is_integer)


def _subset_sums(deltas: Sequence[int]) -> list[tuple[int, int]]:
    """Return the sums of all subsets as closed intervals.  Small deltas go first to leave few."""
    intervals = [(0, 0)]
    for delta in sorted(deltas, key=abs):
        first, *rest = sorted([*intervals, *((a + delta, b + delta) for a, b in intervals)])
        intervals = [first]
        for low, high in rest:
            if low <= intervals[-1][1] + 1:
                intervals[-1] = intervals[-1][0], max(intervals[-1][1], high)
            else:
                intervals.append((low, high))
    return intervals


def is_sum(read: Operation, ops: History) -> Verdict:
    """An add of unknown outcome may count or not."""
    if not isinstance(read.request, Read):
        return True
    adds = possible_ops(ops, Add)
    known = sum(op.request.delta for op in adds if op.precedes(read))
    uncertain = [op.request.delta for op in adds if not op.precedes(read)]
    if any(low <= read.result - known <= high for low, high in _subset_sums(uncertain)):
        return True
    unknown = " (and no unanswered adds explain the difference)" if any(uncertain) else ""
    return Clash(
        f"the final read of {read.client} is {read.result}, "
        f"but the acknowledged adds sum to {known}{unknown}"
    )


converged = convergence_property(
    is_sum, "Once the faults have stopped, every node reads the sum of all adds."
)


def _make_workload(name: str, deltas: Sequence[int]) -> Workload:
    def make_generator(random: Random) -> RequestGenerator:
        # Maelstrom draws one of 10 deltas or, as often, a read, and g-counter skips negative ones.
        requests = [*map(Add, deltas), *[Read()] * 10]
        return lambda *_: random.choice(requests)

    return Workload(
        name,
        (Add, Read),
        example=Add(1),
        generate=lambda random, *_: Add(random.choice(deltas)) if random.random() < 0.8 else Read(),
        generator=make_generator,
        probe=Read(),
        properties=(converged,),
        current=is_sum,
        fragile=True,
    )


G_COUNTER = _make_workload("g-counter", range(5))
PN_COUNTER = _make_workload("pn-counter", range(-5, 5))
