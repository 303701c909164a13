"""The timeline of client operations on a register, store or service."""

from bisect import bisect_left
from collections.abc import Callable, Container, Sequence
from dataclasses import replace
from itertools import pairwise

from playground.protocol.consistency.history import UNKNOWN, History, Operation, format_value
from playground.protocol.consistency.linear import LinearizabilityResult
from playground.protocol.pictures import Bar, Cell, Mark, Timeline

Judge = Callable[[History], LinearizabilityResult]

RECENT = 4
"""The number of operations listed in the note about a possible linearization."""

FETCHES = frozenset({"read", "r", "get", "pop", "dequeue"})
"""The operations whose result None means that there was no value. For others it means no result."""


def over_time(history: History, judge: Judge, excused: Container[int] = ()) -> Timeline:
    """Return a timeline of each client's operations. It marks the first operation that cannot be
    linearized, and the operation that it should have observed.
    """
    # An operation is identified by the position of its invocation. The `excused` are not checked.
    checked = [op for op in history if op.invoked not in excused]
    verdict = judge(checked)
    if not verdict.prefix:  # no violation was found
        # An order of the other operations says nothing about a history with excused ones.
        order = verdict.order if len(checked) == len(history) else ()
        return Timeline(_build_lanes(history, {}), _describe_order(order))
    *others, culprit = verdict.prefix
    marks: dict[int, Mark] = {culprit.invoked: "bad"}
    note = f"no linearization explains {_format_with_process(culprit)}"
    if missed := _find_missed_op(culprit, others, judge):
        marks[missed.invoked] = "warn"
        note = f"{_format_with_process(culprit)} is stale after {_format_with_process(missed)}"
    return Timeline(_build_lanes(history, marks), Cell(note, "bad"))


def _build_lanes(history: History, marks: dict[int, Mark]) -> list[tuple[str, list[Bar]]]:
    lanes: dict[str, list[Bar]] = {}
    for op in sorted(history, key=lambda op: op.invoked):
        bars = lanes.setdefault(str(op.process), [])
        if bars and bars[-1].end is None:  # the client has abandoned its previous operation
            bars[-1] = Bar(bars[-1].start, op.invoked, f"{bars[-1].text}, no answer", "dim")
        bars.append(Bar(op.invoked, op.responded, _format_briefly(op), marks.get(op.invoked, "")))
    return [*lanes.items()]


def _find_missed_op(culprit: Operation, others: list[Operation], judge: Judge) -> Operation | None:
    """Return the earlier operation whose effect `culprit` failed to observe, or None.

    This is the latest one such that the history would be linearizable if `culprit` had been invoked
    before that operation ended.
    """
    earlier = [op for op in others if op.before(culprit)]
    earlier.sort(key=lambda op: -(op.responded or 0))  # latest first
    spaced = [*map(_double_positions, others)]

    def holds_if_overlapping(op: Operation) -> bool:
        just_before_end = 2 * (op.responded or 0) - 1
        moved = replace(_double_positions(culprit), process=None, invoked=just_before_end)
        return bool(judge(sorted([*spaced, moved], key=lambda each: each.invoked)))

    # An earlier invocation only allows more orders, so bisection finds the first that suffices.
    at = bisect_left(earlier, True, key=holds_if_overlapping)
    return earlier[at] if at < len(earlier) else None


def _double_positions(op: Operation) -> Operation:
    """Double an operation's positions, leaving a free position between any two events."""
    return replace(op, invoked=2 * op.invoked, responded=op.responded and 2 * op.responded)


def _describe_order(order: Sequence[Operation]) -> str:
    """Describe a linearization of the latest operations on the last key used, if any overlap.

    Overlapping updates get none. The nodes have put them in an order, or kept both, and a history
    need not show which. So the order that the checker found could contradict what they hold.
    """
    key = max(order, key=lambda op: op.invoked).key if order else None
    same = [op for op in order if op.key == key]
    if not any(a.concurrent(b) for a, b in pairwise(same[-RECENT:])):
        return ""
    is_shortened = len(same) > RECENT + 1  # "…" is not worth it for one
    shown = same[-RECENT:] if is_shortened else same
    if any(_races_with_update(op, same) for op in shown):
        return ""
    listed = ", ".join(f"{op.process} {_format_briefly(op)}" for op in shown)
    return f"possible order: …, {listed}" if is_shortened else f"possible order: {listed}"


def _races_with_update(op: Operation, operations: Sequence[Operation]) -> bool:
    """Check whether an operation is an update that overlaps another."""
    others = (each for each in operations if each is not op and each.f not in FETCHES)
    return op.f not in FETCHES and any(op.concurrent(other) for other in others)


def _format_with_process(op: Operation) -> str:
    return f"{op.process}'s {_format_briefly(op)}"


def _format_briefly(op: Operation) -> str:
    """Format an operation, as in "write A", "read → A" or "transfer (a, b, 5) → true"."""
    given = "=".join(_format_plain(value) for value in (op.key, op.value) if value is not None)
    answer = "" if op.result is UNKNOWN else f" → {_format_plain(op.result)}"
    if op.result is None:
        answer = " → empty" if op.f in FETCHES else ""
    return f"{op.f} {given}".rstrip() + answer


def _format_plain(value: object) -> str:
    return value if isinstance(value, str) else format_value(value)
