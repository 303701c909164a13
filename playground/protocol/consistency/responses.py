"""Prepares a history for the linearizability search, which moves from one response to the next.

Each response comes with the operations that are pending just before it. If a is invoked, then b,
and then they respond in the same order, a's response has {a, b} and b's has {b}.

The search keeps sets of pending operations as bit sets. An operation's bit is used again after its
response, so these sets are only as wide as the number of operations that overlap.

An indeterminate operation, whose outcome is unknown, never responds, so it would be pending at all
later responses. Such operations are kept apart instead, in groups and with bits of their own.
"""

from bisect import bisect_left, insort
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from playground.protocol.consistency.errors import TooLarge
from playground.protocol.consistency.history import History, Operation
from playground.protocol.consistency.step_table import StepTable

MAX_PENDING = 30_000_000
"""The limit on pending operations, summed over all responses. Each takes 8 bytes."""

# At equal positions an invocation sorts before a response, so that the two operations overlap.
_INVOCATION = 0
_RESPONSE = 1


class PendingOperation(NamedTuple):
    """An operation between its invocation and its response."""

    bit: int  # unique among the operations that are pending at the same time
    kind: int  # the number of its call and result in the step table
    call: int  # the number of its call alone
    op: Operation
    pure: bool  # it is read-only
    hidden: bool  # its effect is never observed


class ResponseEvent(NamedTuple):
    """The response of `op`, whose bit is `bit`, and the pending operations in order of response."""

    bit: int
    op: Operation
    pures: tuple[PendingOperation, ...]  # the read-only ones
    hidden: tuple[PendingOperation, ...]  # those, of either sort, whose effect is never observed
    changers: tuple[PendingOperation, ...]  # those that are not read-only


class IndeterminateGroup(NamedTuple):
    """Identical operations of unknown outcome, oldest first."""

    kind: int
    call: int
    members: tuple[tuple[int, int, Operation], ...]  # bit, first response while pending, operation


def generate_responses(history: History, steps: StepTable) -> Iterator[ResponseEvent]:
    """Yield the responses in time order. Raises TooLarge if too many overlap."""
    pending: dict[int, PendingOperation] = {}  # by index in the history
    free_bits: list[int] = []
    pures = _PendingList()
    hidden = _PendingList()
    changers = _PendingList()
    budget = MAX_PENDING

    def select_lists(entry: PendingOperation) -> tuple[_PendingList, ...]:
        main = pures if entry.pure else changers
        return (main, hidden) if entry.hidden else (main,)

    for _, event, index in _sort_events(history):
        if event == _INVOCATION:
            # Without a free bit, the pending operations hold exactly the lowest ones.
            bit = free_bits.pop() if free_bits else 1 << len(pending)
            entry = pending[index] = _make_pending(history[index], bit, steps)
            for operations in select_lists(entry):
                operations.add(entry)
        else:
            entry = pending.pop(index)
            response = ResponseEvent(entry.bit, entry.op, pures.all(), hidden.all(), changers.all())
            free_bits.append(entry.bit)
            for operations in select_lists(entry):
                budget -= operations.remove(entry)
            if budget < 0:
                raise TooLarge(f"up to {len(pending) + 1} operations overlap, which is too many")
            yield response


def _sort_events(history: History) -> list[tuple[int, int, int]]:
    """Return (position, kind of event, index) for both ends of each operation that responded."""
    events = []
    for index, op in enumerate(history):
        if op.responded is not None:
            events.append((op.invoked, _INVOCATION, index))
            events.append((op.responded, _RESPONSE, index))
    return sorted(events)


def _make_pending(op: Operation, bit: int, steps: StepTable) -> PendingOperation:
    call = op.call
    pure = steps.obj.pure(call, op.result)
    hidden = steps.outlook.hidden(call)
    kind_number, call_number = steps.kind(call, op.result)
    return PendingOperation(bit, kind_number, call_number, op, pure, hidden)


def group_indeterminate(
    operations: History, responses: Sequence[ResponseEvent], steps: StepTable
) -> tuple[IndeterminateGroup, ...]:
    """Group identical operations of unknown outcome, and give each operation a bit."""
    groups: dict[tuple[int, int], list[tuple[int, int, Operation]]] = {}
    times = [response.op.responded or 0 for response in responses]
    for index, op in enumerate(sorted(operations, key=lambda op: op.invoked)):
        first_response = bisect_left(times, op.invoked)
        members = groups.setdefault(steps.kind(op.call, op.result), [])
        members.append((1 << index, first_response, op))
    return tuple(
        IndeterminateGroup(kind, call, tuple(members)) for (kind, call), members in groups.items()
    )


class _PendingList:
    """A list of pending operations, sorted by response time. Its tuple form is cached, so that
    consecutive responses can share it.
    """

    def __init__(self) -> None:
        self._entries: list[PendingOperation] = []
        self._as_tuple: tuple[PendingOperation, ...] | None = ()

    def add(self, entry: PendingOperation) -> None:
        insort(self._entries, entry, key=lambda each: each.op.responded or 0)
        self._as_tuple = None

    def remove(self, entry: PendingOperation) -> int:
        """Remove an operation that has responded, and return the previous length."""
        count = len(self._entries)
        self._entries.remove(entry)
        self._as_tuple = None
        return count

    def all(self) -> tuple[PendingOperation, ...]:
        if self._as_tuple is None:
            self._as_tuple = tuple(self._entries)
        return self._as_tuple
