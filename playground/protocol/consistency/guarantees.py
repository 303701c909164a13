"""The consistency guarantees that a history can be checked against, by name."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from time import monotonic
from typing import Any

from playground.protocol.consistency import causality, orders, registers
from playground.protocol.consistency.errors import BadHistory, TooLarge
from playground.protocol.consistency.history import CheckResult, History
from playground.protocol.consistency.linear import linearizable
from playground.protocol.consistency.objects import Keyed, Sequential

Checker = Callable[[History, Sequential[Any], float], CheckResult]

SMALL_HISTORY = 2_000
"""The most operations for a checker that compares all pairs of operations, or tries orders."""

LARGE_HISTORY = 1_000_000
"""The most operations for a checker that scales to long histories."""

MIN_SECONDS = 0.001
"""The time that a checker gets if the attempt at linearizability has used up all of it."""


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


def _wrap_register_check(check: Callable[..., CheckResult], timed: bool = False) -> Checker:
    """Wrap a checker that supports only reads and writes. A `timed` one takes a time limit."""

    def checker(history: History, obj: Sequential[Any], seconds: float) -> CheckResult:
        if isinstance(obj, Keyed):
            raise BadHistory("this guarantee needs one initial value for all keys")
        for op in history:
            if op.f not in ("read", "write", "get", "put"):
                raise BadHistory(f"this guarantee applies to reads and writes, not to {op.f}")
        return check(history, obj.initial, seconds) if timed else check(history, obj.initial)

    return checker


def _make_guarantee(check: Callable[..., CheckResult], name: str) -> Guarantee:
    """Build one of the four session guarantees."""
    return Guarantee(_wrap_register_check(check), f"consistent with {name}", SMALL_HISTORY)


def _check_convergence(history: History, initial: Any) -> CheckResult:
    return causality.convergent(history)


GUARANTEES = {
    "linearizable": Guarantee(linearizable, "linearizable", LARGE_HISTORY),
    "sequential": Guarantee(orders.sequential, "sequentially consistent", SMALL_HISTORY),
    "fifo": Guarantee(orders.fifo, "FIFO consistent", SMALL_HISTORY),
    "one-copy-serializable": Guarantee(
        orders.one_copy_serializable, "one-copy serializable", SMALL_HISTORY
    ),
    "causal": Guarantee(
        _wrap_register_check(causality.causal, timed=True), "causally consistent", SMALL_HISTORY
    ),
    "read-your-writes": _make_guarantee(causality.read_your_writes, "read your writes"),
    "monotonic-reads": _make_guarantee(causality.monotonic_reads, "monotonic reads"),
    "monotonic-writes": _make_guarantee(causality.monotonic_writes, "monotonic writes"),
    "writes-follow-reads": _make_guarantee(causality.writes_follow_reads, "writes follow reads"),
    "regular": Guarantee(_wrap_register_check(registers.regular), "regular", LARGE_HISTORY),
    "safe": Guarantee(_wrap_register_check(registers.safe), "safe", LARGE_HISTORY),
    "convergent": Guarantee(
        _wrap_register_check(_check_convergence), "convergent", LARGE_HISTORY, weaker=False
    ),
}


def check_guarantee(
    name: str, history: History, obj: Sequential[Any], seconds: float
) -> CheckResult:
    """Check a history against a named guarantee. Raises BadHistory if it does not apply.

    Linearizability is tried first, for half the time: it implies the weaker guarantees and is
    usually much faster.
    """
    guarantee = GUARANTEES[name]
    began = monotonic()
    if name == "linearizable":
        return _check_linearizable(history, obj, seconds)
    if guarantee.weaker and _check_linearizable(history, obj, seconds / 2):
        return CheckResult(True)
    if len(history) > guarantee.most:
        raise BadHistory(
            f"the {name} check handles up to {guarantee.most:,} operations if the history is not "
            f"linearizable, and this one has {len(history):,}"
        )
    seconds_left = seconds - (monotonic() - began)
    return guarantee.check(history, obj, max(seconds_left, MIN_SECONDS))


def _check_linearizable(history: History, obj: Sequential[Any], seconds: float) -> CheckResult:
    """Check linearizability. The verdict is unknown if the search reaches its memory limit."""
    try:
        return linearizable(history, obj, seconds)
    except TooLarge as error:
        return CheckResult(None, str(error))  # not `exhausted`, which suggests more time
