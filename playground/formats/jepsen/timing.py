"""Determines the real-time order of a history's entries.

This is usually the order of the lines. If each client wrote its lines on completion, the order
comes from the global `:index` or from `:time`.
"""

from collections.abc import Hashable, Sequence
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from fractions import Fraction
from itertools import pairwise
from typing import Literal, NamedTuple

from playground.formats.jepsen.edn import TaggedValue
from playground.formats.jepsen.entries import HistoryEntry
from playground.formats.jepsen.places import SourceText

Order = Literal["lines", "index", "time"]
Moment = int | float | Decimal | Fraction


class TimedEntries(NamedTuple):
    """The entries, in program order for each process, with their positions in time."""

    by: Order
    entries: Sequence[HistoryEntry]
    positions: Sequence[int]


def order_entries(
    entries: Sequence[HistoryEntry], source: SourceText, coarse: bool
) -> TimedEntries:
    """Order the entries in time. Raises BadInput if the order cannot be determined.

    coarse  the times come from a logger and are often equal, so line order breaks ties
    """
    indexes = [e.index for e in entries if isinstance(e.index, int)]
    if len(set(indexes)) == len(entries):  # every entry has an index of its own
        if _is_sorted(indexes):
            return TimedEntries("lines", entries, range(len(entries)))
        order = sorted(range(len(entries)), key=indexes.__getitem__)
        return TimedEntries("index", [entries[i] for i in order], range(len(entries)))
    moments = [_parse_time(e.time) for e in entries]
    known = [m for m in moments if m is not None]
    if _is_sorted(known):
        return TimedEntries("lines", entries, range(len(entries)))
    if len(known) < len(entries):
        lost = entries[moments.index(None)]
        raise source.error_at(
            "the lines of this history are not in the order of their :time, and this one has none; "
            "add it, or sort the lines",
            lost.at,
        )
    return _order_by_time(entries, known, coarse)


def find_time_reversal(entries: Sequence[HistoryEntry]) -> HistoryEntry | None:
    """Return the first entry whose time is earlier than its predecessor's."""
    known = [(moment, e) for e in entries if (moment := _parse_time(e.time)) is not None]
    return next((entry for (a, _), (b, entry) in pairwise(known) if b < a), None)


def _is_sorted(numbers: Sequence[Moment]) -> bool:
    return all(a <= b for a, b in pairwise(numbers))


def _order_by_time(
    entries: Sequence[HistoryEntry], moments: Sequence[Moment], coarse: bool
) -> TimedEntries:
    """Order by `:time`. At equal times invocations precede responses, so the operations overlap."""
    order = sorted(range(len(entries)), key=moments.__getitem__)
    if coarse:
        return TimedEntries("time", [entries[i] for i in order], range(len(entries)))
    ranked = sorted(order, key=lambda i: (moments[i], entries[i].type != "invoke"))
    # The entries stay in `order`, so that a process's response still comes before its next call.
    position = {i: rank for rank, i in enumerate(ranked)}
    return TimedEntries("time", [entries[i] for i in order], [position[i] for i in order])


_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)


def _parse_time(time: Hashable) -> Moment | None:
    """Return a numeric time unchanged, a date as microseconds, and None for anything else."""
    if isinstance(time, TaggedValue):  # #inst "2026-01-02T03:04:05Z"
        time = time.value
    if isinstance(time, (int, float, Decimal, Fraction)):
        return time
    if not isinstance(time, str):
        return None
    try:
        date = datetime.fromisoformat(time)
    except ValueError:
        return None
    aware = date if date.tzinfo else date.replace(tzinfo=UTC)
    return (aware - _EPOCH) // timedelta(microseconds=1)
