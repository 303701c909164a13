"""The workloads g-counter and pn-counter: eventually consistent counters."""

from collections.abc import Sequence
from random import Random
from typing import Any

from playground.maelstrom.clients import Operation, Request, is_integer, read_field
from playground.maelstrom.messages import Body
from playground.maelstrom.workloads.base import (
    UPDATE_SHARE,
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
    """Return the sums of all subsets as closed intervals: 0..3 and 10..13 for 1, 2 and 10.

    Each delta adds a shifted copy of the intervals so far.  Small deltas go first, because their
    copies touch and merge, which keeps the list short.
    """
    intervals = [(0, 0)]
    for delta in sorted(deltas, key=abs):
        shifted = [(low + delta, high + delta) for low, high in intervals]
        intervals = _merge(intervals + shifted)
    return intervals


def _merge(intervals: list[tuple[int, int]]) -> list[tuple[int, int]]:
    """Join the intervals of integers that overlap or touch."""
    first, *rest = sorted(intervals)
    merged = [first]
    for low, high in rest:
        last_low, last_high = merged[-1]
        if low <= last_high + 1:
            merged[-1] = last_low, max(last_high, high)
        else:
            merged.append((low, high))
    return merged


def is_sum(read: Operation, ops: History) -> Verdict:
    """Check that a read is the sum of the adds before it, and of some that may have counted."""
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
    def generate(random: Random, number: int, ops: History) -> Request:
        return Add(random.choice(deltas)) if random.random() < UPDATE_SHARE else Read()

    def make_generator(random: Random) -> RequestGenerator:
        # Maelstrom draws one of 10 deltas or, as often, a read, and g-counter skips negative ones.
        requests = [*map(Add, deltas), *[Read()] * 10]
        return lambda *_: random.choice(requests)

    return Workload(
        name,
        (Add, Read),
        example=Add(1),
        generate=generate,
        generator=make_generator,
        probe=Read(),
        properties=(converged,),
        current=is_sum,
        fragile=True,
    )


G_COUNTER = _make_workload("g-counter", range(5))
PN_COUNTER = _make_workload("pn-counter", range(-5, 5))
