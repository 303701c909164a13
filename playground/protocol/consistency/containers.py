"""Sequential specifications of sets, counters and queues, with their `lookahead` pruning.

An object's `outlook` reads all results of a history in advance, and returns a function `rules_out`
for the linearizability search. Given a step from `state` to `after`, that returns the position at
which the last operation was invoked whose result the step makes impossible, or NO_POSITION. If a
read at position 9 lacks the element x, then adding x rules out 9, and the search postpones that.

Invocations and responses are ordered by their index in the history, their position.
`objects.Sequential` describes the other methods, such as `pure` and `needed`.
"""

from bisect import bisect_left
from collections import Counter as Counted
from collections.abc import Callable, Hashable, Iterable
from dataclasses import dataclass, field, replace
from itertools import accumulate
from typing import Any, ClassVar

from playground.protocol.consistency.errors import BadHistory
from playground.protocol.consistency.history import (
    UNKNOWN,
    History,
    Invocation,
    Operation,
    format_value,
)
from playground.protocol.consistency.lookahead import NO_POSITION, Lookahead, answered_ops
from playground.protocol.consistency.objects import Sequential
from playground.values import Map


class _SetEncoding:
    """An encoding of sets as integer bit masks, which take far less memory."""

    def __init__(self) -> None:
        self._numbers: dict[Hashable, int] = {}
        self._known: dict[frozenset[Hashable], int] = {}

    def bit_of(self, element: Hashable) -> int:
        return 1 << self._numbers.setdefault(element, len(self._numbers))

    def bits_of(self, elements: frozenset[Hashable]) -> int:
        if elements not in self._known:
            self._known[elements] = sum(map(self.bit_of, elements))
        return self._known[elements]

    def elements(self, bits: int) -> frozenset[Hashable]:
        return frozenset(e for e, number in self._numbers.items() if bits >> number & 1)


@dataclass(frozen=True)
class GrowingSet(Sequential[int]):
    """A grow-only set: `add v`, and `read`, which returns all elements."""

    initial: int = 0
    bits: _SetEncoding = field(default_factory=_SetEncoding, compare=False, repr=False)
    name = "set"
    put = "added"
    calls: ClassVar[tuple[str, ...]] = ("add", "read")

    def holding(self, elements: Iterable[Hashable]) -> GrowingSet:
        return replace(self, initial=self.bits.bits_of(frozenset(elements)))

    def apply(self, state: int, call: Invocation) -> tuple[int, Any]:
        match call.f:
            case "read":
                return state, state
            case "add":
                return state | self.bits.bit_of(call.value), None
        raise self.unknown_call(call)

    def agrees(self, answer: Any, result: Any) -> bool:
        # An `add` answers None, and any result fits it. A read answers with the state's bits.
        return result is UNKNOWN or answer is None or answer == self.bits.bits_of(result)

    def pure(self, call: Invocation, result: Any) -> bool:
        return call.f == "read"

    def needed(self, op: Operation) -> int | None:
        return self.bits.bits_of(op.result) if op.f == "read" else None

    def value(self, state: int) -> frozenset[Hashable]:
        return self.bits.elements(state)

    def outlook(self, history: History) -> Lookahead:
        """Return pruning rules for the search: an element that is missing from a read's result must
        be added after that read.
        """
        # In reverse, so that an element's first add overwrites its later ones.
        first_add = {op.value: op.invoked for op in reversed(_effective_ops(history, "add"))}
        reads = sorted(answered_ops(history, "read"), key=lambda op: -op.invoked)  # latest first
        last_missed: dict[Hashable, int] = {}  # by element, the last read that lacks it
        never_missed = set(first_add)
        for read in reads:
            last_missed |= dict.fromkeys(never_missed - read.result, read.invoked)
            never_missed &= read.result

        def rules_out(state: int, call: Invocation, after: int) -> int:
            return last_missed.get(call.value, NO_POSITION) if state != after else NO_POSITION

        return Lookahead(rules_out=rules_out, unexplained=self._find_unexplained(reads, first_add))

    def _find_unexplained(self, reads: History, first_add: dict[Hashable, int]) -> int:
        """Return the position of the first response with an element that nobody had begun to add.
        `first_add` has the position at which the first `add` of each element was invoked.
        """
        initial = self.value(self.initial)
        unexplained = []
        for read in reads:
            responded = read.responded or 0
            added = read.result - initial
            # The default makes an element that was never added count as added too late.
            if any(first_add.get(element, responded) >= responded for element in added):
                unexplained.append(responded)
        return min(unexplained, default=NO_POSITION)


@dataclass(frozen=True)
class Counter(Sequential[int]):
    """A counter: `add n`, which returns the new sum, and `read`."""

    initial: int = 0
    name = "counter"
    calls: ClassVar[tuple[str, ...]] = ("add", "read")

    def apply(self, state: int, call: Invocation) -> tuple[int, Any]:
        match call.f, call.value:
            case "read", _:
                return state, state
            case "add", int(n):
                return state + n, state + n
            case "add", other:
                raise BadHistory(f"a counter adds integers, not {format_value(other)}")
        raise self.unknown_call(call)

    def needed(self, op: Operation) -> int | None:
        return op.result if op.f == "read" else None

    def pure(self, call: Invocation, result: Any) -> bool:
        return call.f == "read" or call.value == 0

    def outlook(self, history: History) -> Lookahead:
        """Return pruning rules for the search: if the counter only grows, it must not exceed a
        read's result before that read.

        If reads invoked at 7, 3 and 12 returned 2, 5 and 9, then a step to the sum 6 exceeds the
        first two, and rules out position 7, the later of them.
        """
        amounts = (op.value for op in history if op.f == "add")
        if not all(isinstance(amount, int) and amount >= 0 for amount in amounts):
            return Lookahead()
        # A forged result need not be a number. The search rejects such a read without pruning.
        numeric = (op for op in answered_ops(history, "read") if isinstance(op.result, int))
        reads = sorted(numeric, key=lambda op: op.result)
        results = [read.result for read in reads]
        # Entry k is the last invocation among the k reads with the lowest results.
        last_invoked = [NO_POSITION, *accumulate((read.invoked for read in reads), max)]

        def rules_out(state: int, call: Invocation, after: int) -> int:
            exceeded_reads = bisect_left(results, after)
            return last_invoked[exceeded_reads]

        return Lookahead(rules_out=rules_out)


@dataclass(frozen=True)
class FifoQueue(Sequential[tuple[Hashable, ...]]):
    """A FIFO queue: `enqueue v`, and `dequeue`, which returns the oldest value or None."""

    initial: tuple[Hashable, ...] = ()
    name = "queue"
    put = "enqueued"
    calls: ClassVar[tuple[str, ...]] = ("enqueue", "dequeue")

    def apply(
        self, state: tuple[Hashable, ...], call: Invocation
    ) -> tuple[tuple[Hashable, ...], Any]:
        match call.f:
            case "enqueue":
                return (*state, call.value), None
            case "dequeue":
                return (state[1:], state[0]) if state else ((), None)
        raise self.unknown_call(call)

    def pure(self, call: Invocation, result: Any) -> bool:
        return call.f == "dequeue" and result is None

    def specialise_for(self, history: History) -> FifoQueue:
        enqueued = [op.value for op in _effective_ops(history, "enqueue")]
        return _QueueWithNone(self.initial) if None in [*self.initial, *enqueued] else self

    def outlook(self, history: History) -> Lookahead:
        """Return pruning rules for the search: unique values must be enqueued in the order in which
        they were dequeued.

        If the dequeue of a ended before that of b began, then enqueueing b while a is not in the
        queue rules out the dequeue of a. A result that nobody enqueued is unexplained.
        """
        enqueue_counts = Counted(self.initial)
        enqueue_counts.update(op.value for op in _effective_ops(history, "enqueue"))
        dequeues = [op for op in answered_ops(history, "dequeue") if op.result is not None]
        predecessors = _find_predecessors([op for op in dequeues if enqueue_counts[op.result] == 1])

        def rules_out(state: tuple[Hashable, ...], call: Invocation, after: Any) -> int:
            # A value that must leave before this one can no longer do so, unless it is queued.
            earlier = predecessors.get(call.value) if call.f == "enqueue" else None
            return NO_POSITION if earlier is None or earlier.result in state else earlier.invoked

        unexplained = (op.responded or 0 for op in dequeues if not enqueue_counts[op.result])
        return Lookahead(
            rules_out=rules_out,
            unexplained=min(unexplained, default=NO_POSITION),
            needless=_make_needless_rule(history),
        )


class _QueueWithNone(FifoQueue):
    """A queue that may hold None, so that a dequeue with this result may have removed a value."""

    def pure(self, call: Invocation, result: Any) -> bool:
        return False


def _make_needless_rule(history: History) -> Callable[[Operation], bool]:
    """Build a queue's `Lookahead.needless`: an enqueue of unknown outcome whose value no dequeue
    returned. A search would try such enqueues in every order.

    In a linearization, the value stays queued, or a dequeue of unknown outcome removes it. Leaving
    out both changes no result. But a blind dequeue, which surely took effect and has no known
    result, may need a value to remove. Any of these will do, and an older enqueue fits wherever a
    later one does. So the oldest are kept, one for each blind dequeue.
    """
    dequeues = _effective_ops(history, "dequeue")
    returned = {op.result for op in dequeues}
    blind = [op for op in dequeues if op.outcome == "ok" and op.result is UNKNOWN]
    lost = [op for op in history if op.f == "enqueue" and op.outcome == "info"]
    unseen = sorted((op for op in lost if op.value not in returned), key=lambda op: op.invoked)
    needless = set(unseen) - set(unseen[: len(blind)])
    return lambda op: op.outcome == "info" and op in needless


def _find_predecessors(dequeues: list[Operation]) -> dict[Hashable, Operation]:
    """Map each dequeued value to the preceding dequeue: of those that ended before the value's own
    dequeue began, the one that was invoked last.
    """
    by_response = sorted(dequeues, key=lambda op: op.responded or 0)
    predecessors: dict[Hashable, Operation] = {}
    latest = None
    ended = 0  # how many have ended before `op`; that never includes `op`, so the index is valid
    for op in sorted(dequeues, key=lambda op: op.invoked):
        while by_response[ended].before(op):
            if latest is None or latest.invoked < by_response[ended].invoked:
                latest = by_response[ended]
            ended += 1
        if latest is not None:
            predecessors[op.result] = latest
    return predecessors


@dataclass(frozen=True)
class UnorderedQueue(Sequential[Map[Hashable, int]]):
    """A bag: `enqueue v`, and `dequeue v`, which returns whether v was present.

    `dequeue None` returns whether the bag was empty, and else removes some element, as a dequeue
    without an answer may have. Which one does not matter: such a dequeue can be put off until just
    before the bag is next found empty, when all elements must go.
    """

    initial: Map[Hashable, int] = Map()
    name = "unordered-queue"
    put = "enqueued"
    calls: ClassVar[tuple[str, ...]] = ("enqueue", "dequeue")

    def apply(self, state: Map[Hashable, int], call: Invocation) -> tuple[Map[Hashable, int], Any]:
        count = state.get(call.value, 0)
        match call.f:
            case "enqueue":
                return state | {call.value: count + 1}, True
            case "dequeue" if call.value is None:
                return (_take(state, next(iter(state))), False) if state else (state, True)
            case "dequeue":
                return (_take(state, call.value), True) if count else (state, False)
        raise self.unknown_call(call)

    def pure(self, call: Invocation, result: Any) -> bool:
        return call.f == "dequeue" and call.value is None and result is True

    def parts(self, history: History) -> Iterable[tuple[Sequential[Any], History]]:
        """Split the history into one subhistory per element.

        A dequeue that found the bag empty depends on all elements, so a history with one stays
        whole. In any other, a dequeue without an answer explains nothing.
        """
        if any(self.pure(op.call, op.result) for op in history):
            return ((self, history),)
        found: dict[Hashable, list[Operation]] = {}
        for op in history:
            if op.value is not None:
                found.setdefault(op.value, []).append(op)
        return ((self, part) for part in found.values())

    def words(self, state: Map[Hashable, int]) -> str:
        return format_value(tuple(e for e, count in state.items() for _ in range(count)))


def _take(bag: Map[Hashable, int], element: Hashable) -> Map[Hashable, int]:
    return bag | {element: bag[element] - 1} if bag[element] > 1 else bag.without(element)


def _effective_ops(history: History, f: str) -> list[Operation]:
    """Return the operations of the name `f` that have taken effect, or may have."""
    return [op for op in history if op.f == f and op.outcome != "fail"]
