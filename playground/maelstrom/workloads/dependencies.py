"""The dependency graph of transactions on registers, inferred as in Elle.

Every write has a value of its own, so a read names the transaction that it depends on (wr).  The
order of a key's versions is only known in part: null is first, and a transaction that reads a
version and then writes the key follows it (ww).  A reader precedes the writers of later versions
(rw).  Each edge is certain, so a cycle proves an anomaly, but an anomaly need not leave a cycle.

wr  T1 writes x=1, and T2 reads x=1: T1 precedes T2
ww  T2 then also writes x=2: T1 precedes T2
rw  T3 reads x=1 too, so it has missed T2's write: T3 precedes T2

A transaction is a list of operations (f, key, value), where f is "r" or "w".
"""

from bisect import bisect_right
from collections import defaultdict, deque
from collections.abc import Hashable, Iterator
from graphlib import CycleError, TopologicalSorter
from itertools import accumulate, pairwise
from math import inf
from typing import Any, NamedTuple

from playground.maelstrom.clients import Operation
from playground.maelstrom.workloads.base import History

Version = tuple[Any, Any]
"""A key and a value."""

Edge = tuple[Hashable, Hashable]
"""An integer is a transaction's index.  Other vertices only keep the number of edges linear."""


def final_writes(op: Operation) -> dict[Any, Any]:
    return {key: value for f, key, value in op.request.txn if f == "w"}


def external_reads(op: Operation) -> Iterator[Version]:
    """Yield what a successful transaction read of each key before it did anything else with it."""
    touched = set()
    for f, key, value in op.result if op.outcome == "ok" else ():
        if f == "r" and key not in touched:
            yield key, value
        touched.add(key)


class _Write(NamedTuple):
    """A committed version, with when its transaction began and when a client first knew of it."""

    began: int
    known: float
    writer: int
    version: Version


class Dependencies:
    """The edges between the transactions of a history, each from the earlier to the later.

    Versions that several transactions wrote are left out, because they prove nothing.
    """

    def __init__(self, ops: History) -> None:
        self._ops = ops
        self._writes = [final_writes(op) if op.outcome != "fail" else {} for op in ops]
        self._readers: dict[Version, list[int]] = defaultdict(list)
        writers = defaultdict(list)
        for index, op in enumerate(ops):
            for version in external_reads(op):
                self._readers[version].append(index)
            for version in self._writes[index].items():
                writers[version].append(index)
        self._writer: dict[Version, int] = {}  # of the versions that were certainly committed
        for version, (writer, *others) in writers.items():
            _, value = version
            if others or value is None:  # a written null looks like the initial one
                self._readers.pop(version, None)
            elif ops[writer].outcome == "ok" or version in self._readers:
                self._writer[version] = writer

    def _overwriters(self, version: Version) -> list[int]:
        """Return the transactions that read a version and then wrote its key."""
        key, _ = version
        return [reader for reader in self._readers[version] if key in self._writes[reader]]

    def write_edges(self) -> Iterator[Edge]:
        """Yield the ww edges."""
        for version, writer in self._writer.items():
            yield from ((writer, later) for later in self._overwriters(version))

    def read_edges(self) -> Iterator[Edge]:
        """Yield the wr edges, which include the ww edges."""
        for version, writer in self._writer.items():
            yield from ((writer, reader) for reader in self._readers[version])

    def anti_edges(self) -> Iterator[Edge]:
        """Yield the rw edges.

        If two transactions overwrite the version that both read (a lost update), each precedes the
        other, so further overwriters need no edges.  A reader of null precedes every writer of that
        key, through one vertex ("null", key).  If it writes the key too, that path would lead back
        to itself, so the first such reader gets direct edges instead.
        """
        first_overwriter: dict[Any, list[int]] = {}  # of null, by key
        for (key, value), readers in self._readers.items():
            overwriters = self._overwriters((key, value))[:2]
            yield from ((reader, later) for reader in readers for later in overwriters)
            if value is None:
                first_overwriter[key] = overwriters[:1]
                yield from ((r, ("null", key)) for r in readers if key not in self._writes[r])
        for (key, _), writer in self._writer.items():
            yield ("null", key), writer
            yield from ((first, writer) for first in first_overwriter.get(key, ()))

    def real_time_edges(self) -> Iterator[Edge]:
        """Yield a chain of moments, which leads from each successful reply to every later request.

        If T1 is answered at 2 and T2 begins at 5, it has T1 → ("time", 2) → ... → ("time", 5) → T2.
        """
        moments = []
        for index, op in enumerate(self._ops):
            moments.append(op.invoked)
            yield ("time", op.invoked), index
            if op.outcome == "ok" and op.responded is not None:
                moments.append(op.responded)
                yield index, ("time", op.responded)
        yield from pairwise(("time", moment) for moment in sorted(moments))

    def stale_read_edges(self) -> Iterator[Edge]:
        """Yield the rw edges that real time adds.

        A version precedes every write of its key that began after a client knew of it, and so do
        its readers.  Of those writes, the one that was known first constrains them most, so only
        that one gets an edge.

        For example, T1 writes x=1 and is answered at time 2.  T2 begins at 3, and writes x=2
        without reading x.  So x=2 is the later version, and T3, which reads x=1, precedes T2.  If
        T3 began after T2 was answered, `real_time_edges` closes the cycle: T3's read was stale.
        """
        by_key: dict[Any, list[_Write]] = defaultdict(list)
        for version, writer in self._writer.items():
            key, _ = version
            replies = (self._ops[each].responded for each in (writer, *self._readers[version]))
            known = min((moment for moment in replies if moment is not None), default=inf)
            by_key[key].append(_Write(self._ops[writer].invoked, known, writer, version))
        for writes in by_key.values():
            writes.sort(key=lambda write: write.began)
            beginnings = [write.began for write in writes]
            # `first_known[i]` is the writer that was known first among `writes[i:]`: a running
            # minimum, taken from the end.
            backwards = ((write.known, write.writer) for write in reversed(writes))
            first_known = [writer for _, writer in accumulate(backwards, min)][::-1]
            for write in writes:
                later = bisect_right(beginnings, write.known)  # `writes[later:]` began after that
                if later < len(writes):
                    yield from ((r, first_known[later]) for r in self._readers[write.version])

    def find_cycle(self, *edges: Iterator[Edge]) -> list[Operation]:
        """Return a short cycle of transactions, each of which precedes the next, or nothing."""
        successors = defaultdict(list)
        for each in edges:
            for earlier, later in each:
                if earlier != later:  # a reader that overwrites its version has an edge to itself
                    successors[earlier].append(later)
        try:
            TopologicalSorter(successors).prepare()
        except CycleError as error:
            _, some_cycle = error.args
            start = max(vertex for vertex in some_cycle if isinstance(vertex, int))
            return [self._ops[index] for index in _shortest_cycle(successors, start)]
        return []


def _shortest_cycle(successors: dict[Hashable, list[Hashable]], start: int) -> list[int]:
    """Return the transactions of a shortest cycle through `start`, which must lie on one.

    The search is breadth first, and only transactions count as steps.
    """
    parents: dict[Hashable, Hashable] = {}
    queue = deque[Hashable]([start])
    while start not in parents:
        vertex = queue.popleft()
        for later in successors.get(vertex, ()):
            if later not in parents:
                parents[later] = vertex
                if isinstance(later, int):
                    queue.append(later)
                else:  # it costs no step, so it comes before the rest of the queue
                    queue.appendleft(later)
    path = [parents[start]]
    while path[-1] != start:
        path.append(parents[path[-1]])
    return [vertex for vertex in reversed(path) if isinstance(vertex, int)]
