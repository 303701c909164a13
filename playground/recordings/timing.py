"""The order in time of the entries of a history.

Mostly it is that of the lines.  Where each client wrote its lines when it was done, it is told by
`:index`, which counts all entries, or by `:time`.
"""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from fractions import Fraction
from itertools import pairwise
from typing import Literal, NamedTuple

from playground.recordings.edn import TaggedValue
from playground.recordings.entries import Entry
from playground.recordings.places import Source

Order = Literal["lines", "index", "time"]
Moment = int | float | Decimal | Fraction


class Timed(NamedTuple):
    """The entries, those of each process in their order, and the position in time of each."""

    by: Order
    entries: Sequence[Entry]
    positions: Sequence[int]


def timed(entries: Sequence[Entry], source: Source, coarse: bool) -> Timed:
    """Raises BadInput if the lines are out of order, and nothing tells the right one.

    coarse  the times are a logger's, many of which are equal; then the lines decide ties
    """
    indexes = [e.index for e in entries if isinstance(e.index, int)]
    if len(set(indexes)) == len(entries):
        if _rising(indexes):
            return Timed("lines", entries, range(len(entries)))
        order = sorted(range(len(entries)), key=indexes.__getitem__)
        return Timed("index", [entries[i] for i in order], range(len(entries)))
    moments = [_moment(e.time) for e in entries]
    known = [m for m in moments if m is not None]
    if _rising(known):
        return Timed("lines", entries, range(len(entries)))
    if len(known) < len(entries):
        lost = entries[moments.index(None)]
        raise source.bad(
            "the lines of this history are not in the order of their :time, and this one has none; "
            "add it, or sort the lines",
            lost.at,
        )
    return _by_time(entries, known, coarse)


def first_out_of_time(entries: Sequence[Entry]) -> Entry | None:
    """The first entry whose time is earlier than that of the one before it."""
    known = [(moment, e) for e in entries if (moment := _moment(e.time)) is not None]
    return next((entry for (a, _), (b, entry) in pairwise(known) if b < a), None)


def _rising(numbers: Sequence[Moment]) -> bool:
    return all(a <= b for a, b in pairwise(numbers))


def _by_time(entries: Sequence[Entry], moments: Sequence[Moment], coarse: bool) -> Timed:
    """What happened at the same moment overlaps: then calls count as earlier than answers."""
    order = sorted(range(len(entries)), key=moments.__getitem__)
    if coarse:
        return Timed("time", [entries[i] for i in order], range(len(entries)))
    ranked = sorted(order, key=lambda i: (moments[i], entries[i].type != "invoke"))
    position = {i: rank for rank, i in enumerate(ranked)}
    return Timed("time", [entries[i] for i in order], [position[i] for i in order])


_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)


def _moment(time: Hashable) -> Moment | None:
    """A number as it is, a date as microseconds; None if it tells no time."""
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
    return ((date if date.tzinfo else date.replace(tzinfo=UTC)) - _EPOCH) // timedelta(
        microseconds=1
    )
