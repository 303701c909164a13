"""How numbers are spread over many runs: least, median and most, and how many there are of each."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from fractions import Fraction
from math import floor, log10
from statistics import median
from typing import Any, NamedTuple

from playground.protocol.measures import Number

ROWS = 16
"""A histogram with more numbers than this puts neighbours together."""


class Bin(NamedTuple):
    """Some numbers, from `low` up to but not including `high`, or `low` alone if `high` is None;
    and how many of them there are in each series."""

    low: Number
    high: Number | None
    counts: list[int]


def histogram(series: Sequence[Sequence[Number]]) -> list[Bin]:
    """Bars from the least number of all series to the greatest."""
    every = {number for numbers in series for number in numbers}
    if not every:
        return []
    whole = all(isinstance(number, int) for number in every)
    low, high = min(every), max(every)
    if whole and high - low < ROWS:
        return [Bin(n, None, [s.count(n) for s in series]) for n in range(int(low), int(high) + 1)]
    if len(every) <= ROWS:
        return [Bin(n, None, [s.count(n) for s in series]) for n in sorted(every)]
    width = _round(Fraction(high - low) / ROWS)
    edges = range(floor(low / width), floor(high / width) + 1)
    return [
        Bin(i * width, (i + 1) * width, [sum(n // width == i for n in s) for s in series])
        for i in edges
    ]


def _round(width: Fraction) -> Fraction:
    """The next of 1, 2, 5, 10, 20, ..., and of their tenths."""
    tens = Fraction(10) ** floor(log10(width))
    return next(n * tens for n in (1, 2, 5, 10) if n * tens >= width)


def spread(numbers: Iterable[Number]) -> dict[str, Number] | None:
    """Least, median and most; None if there are none."""
    known: list[Any] = sorted(numbers)
    return {"min": known[0], "median": median(known), "max": known[-1]} if known else None


def spreads(costs: Sequence[Any]) -> Any:
    """The same of each number in these tables of numbers, which are alike; None where no run has
    one."""
    known = [cost for cost in costs if cost is not None]
    if not (known and isinstance(known[0], dict)):
        return spread(known)
    keys = list(known[0])
    if any(list(cost) != keys for cost in known):
        keys = sorted({k for cost in known for k in cost})
    return {k: spreads([cost.get(k, 0) for cost in known]) for k in keys}
