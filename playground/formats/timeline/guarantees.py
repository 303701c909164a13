"""Checks a timeline for the guarantees that only the checkers of recorded histories know.

A timeline draws each operation as a bar between two `|`, in a row for each client. A recorded
history is a sequence of invocations and responses instead, so the bars' ends are put in order.
"""

from collections import Counter
from dataclasses import replace
from typing import Any, NamedTuple

from playground.formats.timeline.timeline import NOTHING, Bar, Timeline, convert_text
from playground.protocol.consistency.errors import BadHistory
from playground.protocol.consistency.guarantees import GUARANTEES, check_guarantee
from playground.protocol.consistency.history import CheckResult, Completion, Operation
from playground.protocol.consistency.objects import Keyed, Register
from playground.text.errors import BadInput, Place
from playground.values import Map


class _End(NamedTuple):
    """An end of a bar. These sort in the order of their events in a recorded history.

    In one column, starts have the first `phase` and ends the last, so that bars which touch are
    concurrent. A `|` that ends one bar and starts the client's next lies between, its end first.
    """

    column: int
    phase: int
    client: str
    is_start: bool


_STARTS, _SHARED, _ENDS = range(3)


def require_times(timeline: Timeline, guarantee: str) -> None:
    """Raise BadInput if the guarantee depends on real time, and the timeline shows none."""
    if GUARANTEES[guarantee].is_timed and not timeline.has_times:
        raise BadInput(
            f"whether a history is {GUARANTEES[guarantee].meaning} depends on real time, which "
            "rows without bars do not show; use --guarantee sequential, causal or fifo, or draw "
            "each operation as a bar, as in |--W(x)a--|",
            Place(timeline.bars[0].place.file),
        )


def check_as_recorded(timeline: Timeline, guarantee: str, seconds: float) -> CheckResult:
    """Check a timeline as a recorded history. Raises BadInput if the guarantee does not apply."""
    for bar in timeline.bars:
        if bar.call.asked:
            sentence = "? needs the guarantee linearizable or sequential; write a result instead"
            raise BadInput(sentence, bar.place)
    if GUARANTEES[guarantee].is_timed:
        _reject_partial_order(timeline)
    store = timeline.make_object()
    history = list_operations(timeline)
    if timeline.model == "register":
        history, store = _convert_texts(history, store)
    try:
        return check_guarantee(guarantee, history, store, seconds)
    except BadHistory as bad:
        raise BadInput(f"{timeline.bars[0].place.file}: {bad}") from None


def _convert_texts(history: list[Operation], store: Keyed) -> tuple[list[Operation], Keyed]:
    """Give registers numbers and None, so that the checkers spell values as the drawing does."""

    def convert(value: Any) -> Any:
        return convert_text(value) if isinstance(value, str) else value

    converted = [
        replace(op, key=convert(op.key), value=convert(op.value), result=convert(op.result))
        for op in history
    ]
    initial = Map((convert(key), convert(value)) for key, value in store.initial.items())
    return converted, Keyed(initial, Register())


def _list_shared_ends(timeline: Timeline) -> list[tuple[str, int]]:
    """Return the client and column of each `|` that ends one bar and starts the next."""
    ends = {(bar.client, bar.end) for bar in timeline.bars}
    return [(bar.client, bar.start) for bar in timeline.bars if (bar.client, bar.start) in ends]


def _reject_partial_order(timeline: Timeline) -> None:
    """Raise BadInput if no sequence of events has the timeline's order (see `orders`)."""
    for column, count in Counter(column for _, column in _list_shared_ends(timeline)).items():
        if count > 1:
            raise BadInput(
                f"several clients end one operation and start the next in column {column}, which "
                "this guarantee can't order; draw each bar with ends of its own"
            )


def list_operations(timeline: Timeline) -> list[Operation]:
    """Return the bars as a recorded history, in order of invocation."""
    shared = _list_shared_ends(timeline)

    def locate(bar: Bar, column: int, is_start: bool) -> _End:
        if (bar.client, column) in shared:
            return _End(column, _SHARED, bar.client, is_start)
        return _End(column, _STARTS if is_start else _ENDS, bar.client, is_start)

    starts = {bar: locate(bar, bar.start, True) for bar in timeline.bars}
    ends = {bar: locate(bar, bar.end, False) for bar in timeline.bars if bar.end is not None}
    events = sorted([*starts.values(), *ends.values()])
    operations = []
    for bar in sorted(timeline.bars, key=starts.__getitem__):
        f, value, key = timeline.make_invocation(bar.call)
        result = None if f == "dequeue" and bar.call.result == NOTHING else bar.call.result
        invoked = events.index(starts[bar])
        responded = events.index(ends[bar]) if bar in ends else None
        outcome: Completion = "info" if responded is None else "ok"
        operations.append(Operation(bar.client, f, value, result, outcome, invoked, responded, key))
    return operations
