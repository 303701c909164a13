"""The consistency guarantees that a history can be checked against, by name."""

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from time import monotonic
from typing import Any

from playground.protocol.consistency import causality, client_views, orders, registers
from playground.protocol.consistency.errors import BadHistory, TooLarge
from playground.protocol.consistency.history import CheckResult, History, by_key
from playground.protocol.consistency.linear import linearizable
from playground.protocol.consistency.objects import Sequential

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

    check       its checker
    meaning     the words that complete "this history is ..."
    most        the maximum number of operations in a history that is not linearizable
    weaker      whether linearizability implies it
    is_timed    whether it compares the times of different processes
    definition  a sentence that says what was checked, if the literature has several meanings
    """

    check: Checker
    meaning: str
    most: int
    weaker: bool = True
    is_timed: bool = False
    definition: str = ""


def _restrict_to_registers(check: Checker) -> Checker:
    """Wrap a checker that supports only reads and writes."""

    def checker(history: History, obj: Sequential[Any], seconds: float) -> CheckResult:
        for op in history:
            if op.f not in ("read", "write", "get", "put"):
                raise BadHistory(f"this guarantee applies to reads and writes, not to {op.f}")
        return check(history, obj, seconds)

    return checker


def _make_session_guarantee(session: client_views.Session, name: str) -> Guarantee:
    check = partial(client_views.check_session, session)
    return Guarantee(_restrict_to_registers(check), f"consistent with {name}", SMALL_HISTORY)


def _make_register_guarantee(check: Callable[[History, Any], CheckResult], name: str) -> Guarantee:
    """Build one of Lamport's guarantees, which hold if they hold for each key."""

    def check_keys(history: History, obj: Sequential[Any], seconds: float) -> CheckResult:
        results = (check(part, obj.at(key).initial) for key, part in by_key(history).items())
        return next((result for result in results if not result), CheckResult(True))

    return Guarantee(_restrict_to_registers(check_keys), name, LARGE_HISTORY, is_timed=True)


GUARANTEES = {
    "linearizable": Guarantee(linearizable, "linearizable", LARGE_HISTORY, is_timed=True),
    "sequential": Guarantee(orders.sequential, "sequentially consistent", SMALL_HISTORY),
    "fifo": Guarantee(orders.fifo, "FIFO consistent", SMALL_HISTORY),
    "one-copy-serializable": Guarantee(
        orders.one_copy_serializable, "one-copy serializable", SMALL_HISTORY
    ),
    "causal": Guarantee(
        _restrict_to_registers(client_views.check_causal_memory),
        "causally consistent",
        SMALL_HISTORY,
        definition="The definition is causal memory (Ahamad et al.): each client sees all writes "
        "in one order of its own, which respects causality.",
    ),
    "read-your-writes": _make_session_guarantee(client_views.READ_YOUR_WRITES, "read your writes"),
    "monotonic-reads": _make_session_guarantee(client_views.MONOTONIC_READS, "monotonic reads"),
    "monotonic-writes": _make_session_guarantee(client_views.MONOTONIC_WRITES, "monotonic writes"),
    "writes-follow-reads": _make_session_guarantee(
        client_views.WRITES_FOLLOW_READS, "writes follow reads"
    ),
    "regular": _make_register_guarantee(registers.regular, "regular"),
    "safe": _make_register_guarantee(registers.safe, "safe"),
    "convergent": Guarantee(
        _restrict_to_registers(lambda history, obj, seconds: causality.convergent(history)),
        "convergent",
        LARGE_HISTORY,
        weaker=False,
        is_timed=True,
    ),
}


def describe_definition(name: str, history: History) -> str:
    """Return the sentence that says which of a guarantee's definitions applies, or ""."""
    if name in ("regular", "safe") and _has_several_writers(history):
        return (
            "With several writers, the definition is the weakest of Shao et al.: a write counts "
            "as the last unless another lies entirely between it and the read."
        )
    return GUARANTEES[name].definition


def _has_several_writers(history: History) -> bool:
    writers = {(op.key, op.process) for op in history if op.f in ("write", "put")}
    return len(writers) > len({key for key, _ in writers})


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
