"""Checkers for Lamport's safe, regular and atomic registers.

safe     a read that overlaps no write returns the last value written
regular  a read returns the last value written before it, or the value of a concurrent write
atomic   linearizable: regular, and without new-old inversions

"The last value" assumes one writer. With several, a write counts as the last unless another write
lies entirely between it and the read. A write of unknown outcome overlaps everything after its
invocation.

Safety and regularity need no search, since each read is judged alone. Of the writes that ended
before the read, take the one that was invoked last: that invocation is the read's cutoff. A write
that ended before the cutoff has been overwritten. A regular read may return the value of any other
write that was invoked before the read ended, or the initial value if it has no cutoff.

Source  Lamport, On interprocess communication (1986); several writers as in Shao, Pierce and Welch,
        Multi-writer consistency conditions (2003), the weakest of their definitions.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Callable, Hashable
from dataclasses import replace
from itertools import accumulate

from playground.protocol.consistency.errors import BadHistory, unknown
from playground.protocol.consistency.history import (
    UNKNOWN,
    CheckResult,
    History,
    Operation,
    by_key,
    format_operation,
    format_operations,
    format_value,
)
from playground.protocol.consistency.linear import LinearizabilityResult, linearizable
from playground.protocol.consistency.lookahead import NO_POSITION
from playground.protocol.consistency.objects import Register


def safe(history: History, initial: Hashable = None) -> CheckResult:
    """Check that each read that overlaps no write returns the last value written."""
    return _check(history, initial, _is_safe)


def regular(history: History, initial: Hashable = None) -> CheckResult:
    """Check that each read returns the last value written or that of a concurrent write."""
    return _check(history, initial, _is_regular)


def atomic(
    history: History, initial: Hashable = None, seconds: float | None = None
) -> LinearizabilityResult:
    """Check that the history is linearizable."""
    return linearizable([*map(_name_plainly, history)], Register(initial), seconds)


def _name_plainly(op: Operation) -> Operation:
    f = "read" if is_read(op) else "write"
    return op if op.f == f else replace(op, f=f)


def is_read(op: Operation) -> bool:
    """Return True for a read and False for a write. Raises BadHistory for anything else."""
    if op.f in ("read", "get"):
        return True
    if op.f in ("write", "put"):
        return False
    raise BadHistory(unknown("operation of a register", op.f, ("read", "write")))


Check = Callable[["_WriteIndex", Operation, Hashable], bool]


def _check(history: History, initial: Hashable, check: Check) -> CheckResult:
    for part in by_key(history).values():
        writes = _WriteIndex([op for op in part if not is_read(op) and op.outcome != "fail"])
        for read in part:
            informative = is_read(read) and read.outcome == "ok" and read.result is not UNKNOWN
            if informative and not check(writes, read, initial):
                return _build_refutation(writes, read, initial, safe=check is _is_safe)
    return CheckResult(True)


def _is_safe(writes: _WriteIndex, read: Operation, initial: Hashable) -> bool:
    return writes.has_overlap(read) or _is_regular(writes, read, initial)


def _is_regular(writes: _WriteIndex, read: Operation, initial: Hashable) -> bool:
    cutoff = writes.find_cutoff(read)
    if cutoff == NO_POSITION and read.result == initial:
        return True
    return writes.may_return(read, cutoff)


MAX_POSITION = 1 << 62
"""The end of a write of unknown outcome, which is after every real position."""


class _WriteIndex:
    """The writes to one key, sorted so that each question about a read takes a bisection."""

    def __init__(self, writes: list[Operation]) -> None:
        self.all = writes
        completed = sorted((w.responded, w.invoked) for w in writes if w.responded is not None)
        self._responses = [responded for responded, _ in completed]
        self._invocations = sorted(write.invoked for write in writes)
        # Entry k is the last invocation among the k writes that responded first.
        self._cutoffs = [NO_POSITION, *accumulate((invoked for _, invoked in completed), max)]
        # By value: the sorted invocations of its writes, and the running maximum of their ends.
        self._by_value: dict[Hashable, tuple[list[int], list[int]]] = {}
        for write in sorted(writes, key=lambda write: write.invoked):
            invocations, latest_ends = self._by_value.setdefault(write.value, ([], []))
            invocations.append(write.invoked)
            end = MAX_POSITION if write.responded is None else write.responded
            latest_ends.append(max(end, latest_ends[-1]) if latest_ends else end)

    def find_cutoff(self, read: Operation) -> int:
        """Return the latest invocation of a write that ended before the read, or NO_POSITION."""
        return self._cutoffs[bisect_left(self._responses, read.invoked)]

    def has_overlap(self, read: Operation) -> bool:
        """Return whether more writes began before the read's end than ended before its start."""
        assert read.responded is not None
        begun = bisect_right(self._invocations, read.responded)
        ended = bisect_left(self._responses, read.invoked)
        return begun > ended

    def may_return(self, read: Operation, cutoff: int) -> bool:
        """Return whether a concurrent or latest preceding write wrote the value that was read."""
        assert read.responded is not None
        invocations, latest_ends = self._by_value.get(read.result, ([], []))
        begun = bisect_right(invocations, read.responded)
        return begun > 0 and latest_ends[begun - 1] >= cutoff


def _build_refutation(
    writes: _WriteIndex, read: Operation, initial: Hashable, safe: bool
) -> CheckResult:
    """Return a false verdict that lists the values the read was allowed to return."""
    cutoff = writes.find_cutoff(read)
    latest = [w for w in writes.all if w.before(read) and (w.responded or 0) >= cutoff]
    overlapping = [] if safe else [w for w in writes.all if w.concurrent(read)]
    allowed = [*latest, *overlapping]
    values = [write.value for write in allowed]
    if not latest:
        values.append(initial)
    expected = " or ".join(dict.fromkeys(map(format_value, values)))
    why = f": {format_operations(allowed)}" if allowed else ""
    return CheckResult(
        False, f"{format_operation(read)}, but should have read {expected}{why}", (*allowed, read)
    )
