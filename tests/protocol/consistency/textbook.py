"""The guarantees of registers as their definitions state them, checked by trying every order.

This shares no code with the checkers. Operations are named by their index in a history, which has
no failed operations and no reads without a result.
"""

from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping
from dataclasses import replace
from functools import cache
from itertools import permutations, product
from random import Random

from playground.protocol.consistency.history import UNKNOWN, History, Operation

Pairs = set[tuple[int, int]]
ReadsFrom = dict[int, int | None]
Initial = Mapping[Hashable, Hashable]


@cache
def draw_history(seed: int) -> tuple[History, Initial]:
    """Draw up to nine operations of up to four processes, and the initial value of each key.

    Values may repeat, and operations may fail or never return.
    """
    draw = Random(seed)
    keys = draw.choice(["x", "x", "xy"])
    initial = {key: draw.choice([None, None, 0, 1]) for key in keys}
    processes = draw.choice([2, 3, 3, 4])
    values_repeat = draw.random() < 0.4
    clocks = [0] * processes
    ops = []
    for number in range(draw.randint(5, 9)):
        process = draw.randrange(processes)
        invoked = clocks[process] + draw.randint(1, 4)
        clocks[process] = invoked + draw.randint(0, 4)
        is_write = number == 0 or (number < 7 and draw.random() < 0.4)
        op = Operation(process, "read", None, UNKNOWN, "ok", invoked, clocks[process])
        if is_write:
            op = replace(op, f="write", value=draw.randint(0, 2) if values_repeat else number + 2)
        outcome = draw.choices(["ok", "info", "fail"], [20, 2, 1])[0]
        responded = None if outcome == "info" else op.responded
        ops.append(replace(op, key=draw.choice(keys), outcome=outcome, responded=responded))
    answer = draw.choice([_answer_at_random, _answer_from_replicas])
    return sorted(answer(ops, initial, draw), key=lambda op: op.invoked), initial


def _answer_at_random(ops: History, initial: Initial, draw: Random) -> Iterator[Operation]:
    for op in ops:
        written = [each.value for each in ops if each.f == "write" and each.key == op.key]
        result = draw.choice([initial[op.key], *written * 3])
        yield replace(op, result=result) if (op.f, op.outcome) == ("read", "ok") else op


def _answer_from_replicas(ops: History, initial: Initial, draw: Random) -> Iterator[Operation]:
    """Give each process a replica, which receives some writer's next write before each read."""
    stores = {op.process: dict(initial) for op in ops}
    unseen: dict[Hashable, list[Operation]] = {process: [] for process in stores}
    for op in ops:
        store = stores[op.process]
        if op.f == "write" and op.outcome != "fail":
            store[op.key] = op.value
            for other in stores.keys() - {op.process}:
                unseen[other].append(op)
        if op.f == "read" and (waiting := unseen[op.process]):
            writer = draw.choice([*waiting, waiting[-1], waiting[-1]]).process
            write = next(each for each in waiting if each.process == writer)
            waiting.remove(write)
            store[write.key] = write.value
        yield replace(op, result=store[op.key]) if (op.f, op.outcome) == ("read", "ok") else op


def judge(name: str, history: History, initial: Initial) -> bool | None:
    ops = [op for op in history if op.outcome == "ok" or (op.f, op.outcome) == ("write", "info")]
    book = _Book(ops, initial)
    match name:
        case "linearizable":
            return book.has_serialization(book.everything, book.real_time)
        case "sequential":
            return book.has_serialization(book.everything, book.program_order)
        case "one-copy-serializable":
            return book.has_serialization(book.everything, set())
        case "fifo":
            return all(book.has_serialization(view, book.program_order) for view in book.views)
        case "causal":
            return any(map(book.is_causal_memory, book.list_reads_from()))
        case "regular":
            return all(map(book.is_regular, book.reads))
        case "safe":
            return all(book.overlaps_write(read) or book.is_regular(read) for read in book.reads)
    return book.judge_session(name)


def _close(pairs: Pairs) -> Pairs:
    more = {(a, d) for a, b in pairs for c, d in pairs if b == c} - pairs
    return _close(pairs | more) if more else pairs


class _Book:
    def __init__(self, ops: History, initial: Initial) -> None:
        self.ops = ops
        self.initial = initial
        self.everything = frozenset(range(len(ops)))
        self.reads = [i for i, op in enumerate(ops) if op.f == "read"]
        self.writes = [i for i, op in enumerate(ops) if op.f == "write"]
        self.real_time = {
            (a, b)
            for a, b in permutations(self.everything, 2)
            if ops[a].responded is not None and ops[a].responded < ops[b].invoked
        }
        self.program_order = {(a, b) for a, b in self.real_time if ops[a].process == ops[b].process}
        self.views = [
            frozenset([*self.writes, *(i for i in self.reads if ops[i].process == process)])
            for process in {op.process for op in ops}
        ]

    def has_serialization(
        self, chosen: frozenset[int], order: Pairs, reads_from: ReadsFrom | None = None
    ) -> bool:
        """Is there a sequence that respects the order, in which reads return the last write?

        A write that never returns precedes nothing, so it can come last if it has no effect.
        """

        def extend(rest: frozenset[int], last: dict[Hashable, int]) -> bool:
            for i in rest:
                op = self.ops[i]
                if any((other, i) in order for other in rest):
                    continue
                if op.f == "write" and extend(rest - {i}, last | {op.key: i}):
                    return True
                write = last.get(op.key)
                is_source = reads_from is None or reads_from.get(i) == write
                is_legal = op.f == "read" and self._may_return(i, write) and is_source
                if is_legal and extend(rest - {i}, last):
                    return True
            return not rest

        return extend(chosen, {})

    def _may_return(self, read: int, write: int | None) -> bool:
        op = self.ops[read]
        if write is None:
            return op.result == self.initial[op.key]
        return (self.ops[write].key, self.ops[write].value) == (op.key, op.result)

    def list_reads_from(self) -> Iterator[ReadsFrom]:
        choices = [[w for w in (None, *self.writes) if self._may_return(r, w)] for r in self.reads]
        return (dict(zip(self.reads, writes, strict=True)) for writes in product(*choices))

    def _order_causally(self, reads_from: ReadsFrom, reads: Iterable[int]) -> Pairs:
        edges = {(write, read) for read in reads if (write := reads_from[read]) is not None}
        return _close(self.program_order | edges)

    def is_causal_memory(self, reads_from: ReadsFrom) -> bool:
        """Ahamad et al.: each process has a serialization that respects the causality order."""
        order = self._order_causally(reads_from, self.reads)
        return all(self.has_serialization(view, order, reads_from) for view in self.views)

    def _list_rivals(self, read: int) -> list[int]:
        return [write for write in self.writes if self.ops[write].key == self.ops[read].key]

    def overlaps_write(self, read: int) -> bool:
        return any(not {(w, read), (read, w)} & self.real_time for w in self._list_rivals(read))

    def is_regular(self, read: int) -> bool:
        """Lamport: a read returns the last write before it, or one that it overlaps."""
        before = [w for w in self._list_rivals(read) if (w, read) in self.real_time]
        begun = [w for w in self._list_rivals(read) if (read, w) not in self.real_time]
        allowed = [w for w in begun if not any((w, later) in self.real_time for later in before)]
        return any(self._may_return(read, w) for w in (allowed if before else [None, *allowed]))

    def judge_session(self, name: str) -> bool | None:
        """Unknown if a FIFO store could give these results and keep it, but no causal store."""

        def holds(list_known: Callable[[frozenset[int]], Iterable[int]]) -> bool:
            return any(
                all(self._keeps(name, view, relation, list_known(view)) for view in self.views)
                for relation in self.list_reads_from()
            )

        if holds(lambda view: self.reads):
            return True
        if name != "writes-follow-reads" and holds(lambda view: view.intersection(self.reads)):
            return None
        return False

    def _keeps(
        self, name: str, view: frozenset[int], reads_from: ReadsFrom, known: Iterable[int]
    ) -> bool:
        """Is there an order of the writes in which no read is older than what it must reflect?"""
        order = self._order_causally(reads_from, known)
        if any(a == b for a, b in order):
            return False
        demands = [
            (write, reads_from[read])
            for read in view.intersection(self.reads)
            for write in self._list_required(name, read, reads_from) & set(self._list_rivals(read))
        ]
        demands += [(a, b) for a, b in order if a in self.writes and b in self.writes]
        versions = ((None, *writes) for writes in permutations(self.writes))
        return any(all(each.index(a) <= each.index(b) for a, b in demands) for each in versions)

    def _list_required(self, name: str, read: int, reads_from: ReadsFrom) -> set[int | None]:
        """Terry et al.: the writes that a server must have before it answers this read."""

        def list_earlier(later: Iterable[int | None]) -> set[int]:
            return {a for a, b in self.program_order if b in later}

        seen = {reads_from.get(i) for i in list_earlier([read])}
        return {
            "read-your-writes": {*list_earlier([read])},
            "monotonic-reads": seen,
            "monotonic-writes": {*list_earlier(seen)},
            "writes-follow-reads": {reads_from.get(i) for i in list_earlier(seen)},
        }[name]
