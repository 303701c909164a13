"""The consistency guarantees that a history can be checked against, by name."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from time import monotonic
from typing import Any

from playground.protocol.consistency import causality, orders, registers
from playground.protocol.consistency.errors import BadHistory
from playground.protocol.consistency.history import CheckResult, History
from playground.protocol.consistency.linear import linearizable
from playground.protocol.consistency.objects import Keyed, Sequential

Checker = Callable[[History, Sequential[Any], float], CheckResult]


@dataclass(frozen=True)
class Guarantee:
    """A consistency guarantee.

    check    its checker
    meaning  the words that complete "this history is ..."
    most     the maximum number of operations in a history that is not linearizable
    weaker   whether linearizability implies it
    """

    check: Checker
    meaning: str
    most: int
    weaker: bool = True


def _of_register(check: Callable[..., CheckResult], timed: bool = False) -> Checker:
    """Wrap a checker that supports only reads and writes."""

    def checker(history: History, obj: Sequential[Any], seconds: float) -> CheckResult:
        if isinstance(obj, Keyed):
            raise BadHistory("this guarantee needs one initial value for all keys")
        for op in history:
            if op.f not in ("read", "write", "get", "put"):
                raise BadHistory(f"this guarantee applies to reads and writes, not to {op.f}")
        return check(history, obj.initial, seconds) if timed else check(history, obj.initial)

    return checker


def _convergent(history: History, initial: Any) -> CheckResult:
    return causality.convergent(history)


SMALL, LARGE = 2_000, 1_000_000

GUARANTEES = {
    "linearizable": Guarantee(linearizable, "linearizable", LARGE),
    "sequential": Guarantee(orders.sequential, "sequentially consistent", SMALL),
    "fifo": Guarantee(orders.fifo, "FIFO consistent", SMALL),
    "one-copy-serializable": Guarantee(
        orders.one_copy_serializable, "one-copy serializable", SMALL
    ),
    "causal": Guarantee(_of_register(causality.causal, True), "causally consistent", SMALL),
    "read-your-writes": Guarantee(
        _of_register(causality.read_your_writes), "consistent with read your writes", SMALL
    ),
    "monotonic-reads": Guarantee(
        _of_register(causality.monotonic_reads), "consistent with monotonic reads", SMALL
    ),
    "monotonic-writes": Guarantee(
        _of_register(causality.monotonic_writes), "consistent with monotonic writes", SMALL
    ),
    "writes-follow-reads": Guarantee(
        _of_register(causality.writes_follow_reads), "consistent with writes follow reads", SMALL
    ),
    "regular": Guarantee(_of_register(registers.regular), "regular", LARGE),
    "safe": Guarantee(_of_register(registers.safe), "safe", LARGE),
    "convergent": Guarantee(_of_register(_convergent), "convergent", LARGE, weaker=False),
}


def check_guarantee(
    name: str, history: History, obj: Sequential[Any], seconds: float
) -> CheckResult:
    """Check a history against a named guarantee. Raises BadHistory if it does not apply.

    Linearizability is tried first: it implies the weaker guarantees and is usually much faster.
    """
    guarantee, began = GUARANTEES[name], monotonic()
    if name == "linearizable":
        return linearizable(history, obj, seconds)
    if guarantee.weaker and linearizable(history, obj, seconds / 2):
        return CheckResult(True)
    if len(history) > guarantee.most:
        raise BadHistory(
            f"the {name} check handles up to {guarantee.most:,} operations if the history is not "
            f"linearizable, and this one has {len(history):,}"
        )
    return guarantee.check(history, obj, max(seconds - (monotonic() - began), 0.001))
