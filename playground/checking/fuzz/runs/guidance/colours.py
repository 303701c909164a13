"""Relates a node's fields to what the properties have observed, such as decisions and commits.

Most safety violations contradict an earlier observation. They come close when a node holds a value
that was not the observed one, or relies on nodes that lack it: a quorum of votes, a leader, a
configuration. So each item and each node gets a colour, and a field is abstracted to the colours of
the items and nodes that it mentions.

An *item* is a record, such as a log entry, or a text that an input carried. A *colour* is a set of
observations, as a bit mask: for an item, those that include it; for a node, those whose items it
holds in full. If A is the only committed entry, A has colour 1 and B has 0, as has a node whose log
lacks A. Two votes from such nodes then differ from two votes of nodes that hold A, whatever their
names and terms.

An `Outline` is a field's value taken apart. Its `items` are the items in it, and its `pids` the
indexes of the nodes that it names.
"""

from collections.abc import Collection, Hashable, Sequence

from playground.checking.fuzz.runs.guidance.shapes import MAX_SIZE, Outline

Observed = tuple[frozenset[Hashable], ...]
"""For each observation, the records and payloads that it has recorded."""

TRAITOR = -1
"""The colour of a traitor. It is no bit mask, and sorts below every other colour."""


def colour_node(observed: Observed, held: Collection[Hashable]) -> int:
    """Return a bit for each observation whose items are all among those that a node holds."""
    return sum([1 << k for k, items in enumerate(observed) if items.issubset(held)])


class Colouring:
    """The colours in one state. That of an item has a bit for each observation that includes it."""

    __slots__ = ("_known", "nodes", "observed")

    def __init__(self, observed: Observed, nodes: Sequence[int]) -> None:
        self.observed = observed
        self.nodes = tuple(nodes)
        self._known: dict[Outline, int] = {}

    def abstract(self, value: Outline) -> int:
        """Return a hash of how often each colour occurs in a value, or 0 if none does.

        The count of items is capped at MAX_SIZE, or a growing log would look new at every length.
        That of nodes is exact: the cluster bounds it, and one more node may complete a quorum.
        Items of the colours 0, 0, 0, 0, 1 and nodes of the colours 1, 0, 1 give the hash of
        `((0, 3), (1, 1), 0, 1, 1)`: a colour and a count for the items, then the nodes' colours.
        """
        if not (value.items or value.pids):
            return 0
        found = self._known.get(value)
        if found is None:
            items = list(map(self._colour_item, value.items))
            counts = [(colour, min(items.count(colour), MAX_SIZE)) for colour in sorted({*items})]
            nodes = sorted([self.nodes[i] for i in {*value.pids}])
            found = hash((*counts, *nodes))
            self._known[value] = found
        return found

    def summarize(self, value: Outline) -> tuple[int, int]:
        """Return the highest colour of a value's items, and the median one of its nodes.

        Colours are compared as numbers. A set of observations is then above each of its subsets;
        between other sets, the order is fixed but means nothing. Of two middle colours the lower is
        taken, so the median is the highest that a majority of the nodes reaches: 0 for the colours
        0, 0, 1, 1, and 1 for 0, 1, 1. A value without items, or without nodes, has 0 for them.
        """
        nodes = sorted([self.nodes[i] for i in {*value.pids}]) or [0]
        highest = max(map(self._colour_item, value.items), default=0)
        median = nodes[(len(nodes) - 1) // 2]
        return highest, median

    def _colour_item(self, item: Hashable) -> int:
        return sum([1 << k for k, items in enumerate(self.observed) if item in items])
