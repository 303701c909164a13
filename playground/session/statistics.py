"""Statistics over many runs: minimum, median, maximum and histograms."""

from collections import Counter
from collections.abc import Iterable, Sequence
from fractions import Fraction
from math import floor, log10
from statistics import median
from typing import Any, NamedTuple

from playground.protocol.measures import Number

MAX_BINS = 16
"""The number of distinct values above which a histogram groups them into ranges."""


class Bin(NamedTuple):
    """A histogram bin with a count per series. It covers [low, high), or just `low` if `high` is
    None.
    """

    low: Number
    high: Number | None
    counts: list[int]


def histogram(series: Sequence[Sequence[Number]]) -> list[Bin]:
    """Return bins from the smallest value in any series to the largest.

    A short range of integers gets a bin for each, even an empty one. Otherwise each value gets a
    bin if there are few, and else each range of a round width.
    """
    values = {number for numbers in series for number in numbers}
    if not values:
        return []
    low, high = min(values), max(values)
    are_integers = all(isinstance(number, int) for number in values)
    if are_integers and high - low < MAX_BINS:
        return _count_values(series, range(int(low), int(high) + 1))
    if len(values) <= MAX_BINS:
        return _count_values(series, sorted(values))
    width = _round(Fraction(high - low) / MAX_BINS)
    by_bin = [Counter(number // width for number in numbers) for numbers in series]
    return [
        Bin(i * width, (i + 1) * width, [counts[i] for counts in by_bin])
        for i in range(floor(low / width), floor(high / width) + 1)
    ]


def _count_values(series: Sequence[Sequence[Number]], values: Iterable[Number]) -> list[Bin]:
    return [Bin(value, None, [numbers.count(value) for numbers in series]) for value in values]


def _round(width: Fraction) -> Fraction:
    """Round a bin width up to 1, 2 or 5 times a power of ten."""
    tens = Fraction(10) ** floor(log10(width))
    return next(n * tens for n in (1, 2, 5, 10) if n * tens >= width)


def spread(numbers: Iterable[Number]) -> dict[str, Number] | None:
    """Return the minimum, median and maximum, or None if there are no numbers."""
    known: list[Any] = sorted(numbers)
    return {"min": known[0], "median": median(known), "max": known[-1]} if known else None


def spread_tables(costs: Sequence[Any]) -> Any:
    """Apply `spread` to each entry of nested cost tables. An entry without any value is None."""
    known = [cost for cost in costs if cost is not None]
    if not (known and isinstance(known[0], dict)):
        return spread(known)
    keys = list(known[0])
    if any(list(cost) != keys for cost in known):
        keys = sorted({k for cost in known for k in cost})
    return {k: spread_tables([cost.get(k, 0) for cost in known]) for k in keys}
