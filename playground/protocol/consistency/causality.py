"""Checkers for causal consistency, the session guarantees and convergence.

Causal order is the transitive closure of program order and the reads-from relation. It involves no
real time and does not order concurrent writes. Each read may be explained by its own serialization,
which is weaker than causal memory, where all reads of a process share one.

A read is matched to a write by its value. If several writes have that value, the read cannot
violate a session guarantee, and the causal consistency check tries each of them.

Source  Ahamad et al., Causal memory (1995), with the bad patterns of Bouajjani et al., On verifying
        causal consistency (2017), section 4, for CC; Terry et al., Session guarantees (1994).
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import combinations
from math import inf
from time import monotonic

from playground.protocol.consistency.history import (
    UNKNOWN,
    CheckResult,
    History,
    Operation,
    by_process,
    format_operation,
)
from playground.protocol.consistency.registers import is_read
from playground.values import Map

MAX_ATTEMPTS = 5_000
"""The maximum number of partial or complete reads-from relations that `causal` tries."""


def causal(
    history: History,
    initial: Hashable = None,
    seconds: float | None = None,
    most: int = MAX_ATTEMPTS,
) -> CheckResult:
    """Check that under some reads-from relation, no read misses a write in its causal past.

    The relation is built read by read. A violation prunes the branch, since more edges cannot
    remove it. The verdict is unknown after `seconds`, or after `most` attempts.
    """
    deadline = None if seconds is None else monotonic() + seconds
    ops = _relevant_ops(history)
    candidates = _candidate_writes(ops, initial)
    for read, found in candidates.items():
        if not found:
            return CheckResult(
                False, f"{format_operation(ops[read])}, which was never written", (ops[read],)
            )
    reads = sorted(candidates, key=lambda i: (len(candidates[i]) > 1, ops[i].invoked))
    result = CheckResult(True)
    tried = 0
    ways = [_CausalOrder.of(ops)]
    while ways:
        order = ways.pop()
        result, tried = _check_causal(order), tried + 1
        if result and len(order.sources) == len(reads):
            return result
        if tried > most:
            clash = f"no answer after {most} attempts to match reads to writes"
            return CheckResult(None, clash, exhausted=True)
        if deadline is not None and monotonic() > deadline:
            return CheckResult(None, f"no answer within {seconds:g} seconds", exhausted=True)
        if result:
            read = reads[len(order.sources)]
            ways += [
                order.add_reads_from(read, write)
                for write in _sort_by_likelihood(order, read, candidates[read])
            ]
    return result


def _sort_by_likelihood(
    order: _CausalOrder, read: int, writes: list[int | None]
) -> list[int | None]:
    """Sort the writes that a read may have read from, with the most likely one last.

    The most likely is the latest write that was invoked before the read returned.
    """
    end = order.ops[read].responded or 0
    called = {w: -1 if w is None else order.ops[w].invoked for w in writes}
    return sorted(writes, key=lambda w: (called[w] < end, called[w]))


def read_your_writes(history: History, initial: Hashable = None) -> CheckResult:
    """Check that a process reads its own latest write, or a newer one."""
    return _check_session(history, initial, _own_writes)


def monotonic_reads(history: History, initial: Hashable = None) -> CheckResult:
    """Check that a process never reads an older value than it has read before."""
    return _check_session(history, initial, _own_reads)


def monotonic_writes(history: History, initial: Hashable = None) -> CheckResult:
    """Check that a process that sees a write also sees the writer's earlier writes."""
    return _check_session(history, initial, _writes_before)


def writes_follow_reads(history: History, initial: Hashable = None) -> CheckResult:
    """Check that a process that sees a write also sees what the writer had read before."""
    return _check_session(history, initial, _reads_before)


def convergent(history: History) -> CheckResult:
    """Check that all processes read the same value of a key once writes to it have stopped.

    Each process's last read counts if it begins after all writes have ended. With fewer than two
    such reads the verdict is unknown.
    """
    last: dict[Hashable, dict[Hashable, Operation]] = {}
    ended: dict[Hashable, float] = {}
    for op in history:
        if not is_read(op) and op.outcome != "fail":
            end = inf if op.responded is None else op.responded
            ended[op.key] = max(end, ended.get(op.key, end))
    for op in sorted(history, key=lambda op: op.invoked):
        if is_read(op) and op.result is not UNKNOWN and op.invoked > ended.get(op.key, -1):
            last.setdefault(op.key, {})[op.process] = op
    for reads in last.values():
        for one, other in combinations(reads.values(), 2):
            if one.result != other.result:
                first = format_operation(one)
                second = format_operation(other)
                clash = f"{first}, but {second}, after all writes had ended"
                return CheckResult(False, clash, (one, other))
    if any(len(reads) > 1 for reads in last.values()):
        return CheckResult(True)
    return CheckResult(None, "no two processes have read the same key since the last write")


# ---- causal order


@dataclass(frozen=True)
class _CausalOrder:
    """The causal order under a partial reads-from relation.

    sources  for each read matched so far, the index of its write (None: the initial value)
    known    for each operation, a bit set of its causal predecessors
    """

    ops: tuple[Operation, ...]
    sources: Map[int, int | None]
    known: tuple[int, ...]
    writes: Map[Hashable, tuple[int, ...]]  # by key

    @classmethod
    def of(cls, ops: tuple[Operation, ...]) -> _CausalOrder:
        """Return program order alone, before any read is matched to a write."""
        known = [0] * len(ops)
        numbers = {id(op): i for i, op in enumerate(ops)}
        for line in by_process(ops).values():
            sure = 0
            for op in line:
                known[numbers[id(op)]] = sure
                if op.outcome == "ok":
                    sure |= 1 << numbers[id(op)]
        writes: dict[Hashable, tuple[int, ...]] = {op.key: () for op in ops}
        for i, op in enumerate(ops):
            if not is_read(op):
                writes[op.key] += (i,)
        return cls(ops, Map(), tuple(known), Map(writes))

    def add_reads_from(self, read: int, write: int | None) -> _CausalOrder:
        """Return the order with a reads-from edge from `write` to `read`, transitively closed."""
        sources = self.sources | {read: write}
        if write is None or self.has_in_past(read, write):
            return replace(self, sources=sources)
        new = self.known[write] | 1 << write
        bit = 1 << read
        known = [k | new if i == read or k & bit else k for i, k in enumerate(self.known)]
        return replace(self, sources=sources, known=tuple(known))

    def has_in_past(self, one: int, other: int) -> bool:
        return bool(self.known[one] >> other & 1)

    def is_older(self, one: int | None, other: int) -> bool:
        """Return whether write `one` (None: the initial value) causally precedes `other`."""
        return one is None or (one != other and self.has_in_past(other, one))

    def find_missed_write(self, read: int) -> int | None:
        """Return a write in the read's causal past that supersedes the one it read, or None."""
        write = self.sources[read]
        known = self.known
        for newer in self.writes[self.ops[read].key]:
            if known[read] >> newer & 1 and self.is_older(write, newer):
                return newer
        return None


def _relevant_ops(history: History) -> tuple[Operation, ...]:
    return tuple(
        op for op in history if op.outcome != "fail" and not (is_read(op) and op.result is UNKNOWN)
    )


def _candidate_writes(ops: Sequence[Operation], initial: Hashable) -> dict[int, list[int | None]]:
    """Return, for each read, the writes that it may have read from."""
    found: dict[int, list[int | None]] = {}
    for i, read in enumerate(ops):
        if is_read(read):
            found[i] = [
                j
                for j, op in enumerate(ops)
                if not is_read(op) and op.key == read.key and op.value == read.result
            ]
            if read.result == initial:
                found[i].append(None)
    return found


def _check_causal(order: _CausalOrder) -> CheckResult:
    ops = order.ops
    for i, op in enumerate(ops):
        if order.has_in_past(i, i):
            return CheckResult(
                False, f"{format_operation(op)}, which causally depends on itself", (op,)
            )
    for read in order.sources:
        if (newer := order.find_missed_write(read)) is not None:
            stale = format_operation(ops[read])
            missed = format_operation(ops[newer])
            clash = f"{stale}, but later in its causal past {missed}"
            return CheckResult(False, clash, (ops[newer], ops[read]))
    return CheckResult(True)


# ---- session guarantees

Requirement = Callable[[_CausalOrder, list[int], int], Iterator[int]]
"""A function (order, the process's earlier operations, read) -> writes the read must reflect."""


def _check_session(history: History, initial: Hashable, demand: Requirement) -> CheckResult:
    ops = _relevant_ops(history)
    candidates = _candidate_writes(ops, initial)
    order = _CausalOrder.of(ops)
    for read, found in candidates.items():
        if len(found) == 1:
            order = order.add_reads_from(read, found[0])
    sure = order.sources
    numbers = {id(op): i for i, op in enumerate(ops)}
    for line in by_process(ops).values():
        mine = [numbers[id(op)] for op in line if op.outcome == "ok"]
        for n, read in enumerate(mine):
            if read not in sure:
                continue
            for write in demand(order, mine[:n], read):
                if ops[write].key == ops[read].key and order.is_older(sure[read], write):
                    stale = format_operation(ops[read])
                    missed = format_operation(ops[write])
                    clash = f"{stale}, which is stale because {missed}"
                    return CheckResult(False, clash, (ops[write], ops[read]))
    return CheckResult(True)


def _own_writes(order: _CausalOrder, before: list[int], read: int) -> Iterator[int]:
    return (i for i in before if not is_read(order.ops[i]))


def _own_reads(order: _CausalOrder, before: list[int], read: int) -> Iterator[int]:
    return (seen for i in before if (seen := order.sources.get(i)) is not None)


def _writes_before(order: _CausalOrder, before: list[int], read: int) -> Iterator[int]:
    """Yield the writes that "monotonic writes" requires a read to reflect: for each write that the
    process has seen, the earlier writes of the same writer.
    """
    for seen in _own_reads(order, before, read):
        yield from _own_writes(order, _earlier_ops(order, seen), read)


def _reads_before(order: _CausalOrder, before: list[int], read: int) -> Iterator[int]:
    """Yield the writes that "writes follow reads" requires a read to reflect: for each write that
    the process has seen, the writes that its writer had read earlier.
    """
    for seen in _own_reads(order, before, read):
        yield from _own_reads(order, _earlier_ops(order, seen), read)


def _earlier_ops(order: _CausalOrder, write: int) -> list[int]:
    """Return the completed operations that precede `write` in program order."""
    own = order.ops[write]
    return [
        i
        for i, op in enumerate(order.ops)
        if op.process == own.process and op.invoked < own.invoked and op.outcome == "ok"
    ]
