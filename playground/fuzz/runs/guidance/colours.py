"""Relates a node's fields to what the properties have observed, such as decisions and commits.

Most safety violations contradict an earlier observation. They come close when a node holds a value
that was not the observed one, or relies on nodes that lack it: a quorum of votes, a leader, a
configuration. So each item and each node gets a colour, and a field is abstracted to the colours of
the items and nodes that it mentions.
"""

from __future__ import annotations

from collections.abc import Collection, Hashable, Sequence

from playground.fuzz.runs.guidance.shapes import MAX_SIZE, Outline

Observed = tuple[frozenset[Hashable], ...]
"""For each observation, the records and payloads that it has recorded."""

TRAITOR = -1
"""The colour of a traitor."""


def colour_node(observed: Observed, held: Collection[Hashable]) -> int:
    """Return a bit for each observation whose items are all among those that a node holds."""
    return sum([items.issubset(held) << k for k, items in enumerate(observed)])


class Colouring:
    """The colours in one state. That of an item has a bit for each observation that includes it."""

    __slots__ = ("_known", "nodes", "observed")

    def __init__(self, observed: Observed, nodes: Sequence[int]) -> None:
        self.observed = observed
        self.nodes = tuple(nodes)
        self._known: dict[Outline, int] = {}

    def abstract(self, value: Outline) -> int:
        """Return a hash of how often each colour occurs in a value, or 0 if none does."""
        if not (value.items or value.pids):
            return 0
        found = self._known.get(value)
        if found is None:
            items = list(map(self._colour_item, value.items))
            counts = [(colour, min(items.count(colour), MAX_SIZE)) for colour in sorted({*items})]
            nodes = sorted([self.nodes[i] for i in {*value.pids}])
            found = self._known[value] = hash((*counts, *nodes))
        return found

    def summarize(self, value: Outline) -> tuple[int, int]:
        """Return the strongest colour of a value's items, and the median one of its nodes."""
        nodes = sorted([self.nodes[i] for i in {*value.pids}]) or [0]
        return max(map(self._colour_item, value.items), default=0), nodes[(len(nodes) - 1) // 2]

    def _colour_item(self, item: Hashable) -> int:
        return sum([(item in items) << k for k, items in enumerate(self.observed)])
