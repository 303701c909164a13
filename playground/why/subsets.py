"""Minimal subsets, by delta debugging (Zeller and Hildebrandt 2002).

Items are given by their indices, and a test says whether a subset suffices, such as the faults
with which a replay still fails. The search keeps a subset that suffices, and tries to remove ever
smaller chunks from it. The result is minimal in that no single item can be removed; a smaller
subset of other items may exist.
"""

from collections.abc import Callable

from playground.chunks import Chunks
from playground.session.long_run import Slices

SINGLE_TRIES = 12
"""The number of items up to which they are removed one by one, as halving them would save few
tries.
"""

Test = Callable[[list[int]], Slices[bool]]


def shrink(count: int, suffices: Test) -> Slices[list[int]]:
    """Return a subset of range(count) that suffices, and from which no single item can be removed.

    The whole range must suffice. Halves are removed first, so that few needed items among many take
    few tries.
    """
    chunks = Chunks(range(count)[::-1], count, SINGLE_TRIES)  # reversed, so early items go first
    refuted: set[tuple[int, ...]] = set()
    for removed in chunks:
        rest = sorted(set(chunks.items) - removed)
        if tuple(rest) not in refuted and (yield from suffices(rest)):
            chunks.keep(rest[::-1])
        else:
            refuted.add(tuple(rest))
    return sorted(chunks.items)


def find_remedies(count: int, suffices: Test) -> Slices[tuple[list[int], bool]]:
    """Return the items that each suffice alone, or else a minimal set of items that suffice
    together, or else none. The second result tells whether they are needed together.
    """
    alone = []
    for index in range(count):
        if (yield from suffices([index])):
            alone.append(index)  # noqa: PERF401 - a comprehension cannot yield
    if alone or count < 2:
        return alone, False
    if not (yield from suffices(list(range(count)))):
        return [], False
    return (yield from shrink(count, suffices)), True
