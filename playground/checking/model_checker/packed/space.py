"""The transition table of packed worlds: the edges of each node, compiled and cached.

The network compiles each `PackedEdge` for its inner loop (`Steps`), usually to one integer that is
added to the world. The table is a list of (mask, cache), and the steps from a world are those under
`cache[world & mask]` for each entry. A miss asks `EdgeGenerator`, so the caches can be cleared or
regrouped at any time without changing the set of successors.

There are three levels, of which each is filled from the one below:

1. a group of nodes has one entry in the table, so that a world takes fewer lookups (`regroup`);
2. a node has a cache by its state and its whole inbox;
3. a node's state has its steps per message, from which those for a new inbox are assembled.

Levels 1 and 2 are `_groups` and `_node_caches`, and level 3 is `_state_steps`. If a node has the
messages m1 and m2 in its inbox, and later m2 and m3 in the same state, level 2 misses both times,
but level 3 computes the delivery of m2 only once.

`i` is the index of a node, and `bits` are the bits of a world under `mask(i)`: the node's own bits,
such as its state, the budgets and the time, and those of its messages. The common edges involve all
nodes: the end of a round and the passing of time. They have their own entry.
"""

from collections.abc import Callable, Iterable
from functools import partial
from typing import NamedTuple

from playground.checking.model_checker.faults import Faults
from playground.checking.model_checker.packed.behaviour import Behaviour
from playground.checking.model_checker.packed.edges import EdgeGenerator
from playground.checking.model_checker.packed.networks import (
    ALL_BITS,
    PackedEdge,
    StepCache,
    Steps,
    Table,
    Widths,
)
from playground.core import Envelope
from playground.protocol import Property

MAX_MERGED_CACHE = 50_000
"""The maximum product of two caches' sizes for which they are merged into one."""

MIN_WORLDS_PER_ENTRY = 8
"""Two caches are merged only if there are this many worlds for each entry that the merged one may
get. An entry takes time to fill, and pays off only when it is found again.
"""

MAX_CACHED_STEPS = 400_000
"""The number of entries at which the transition cache is cleared."""

LARGE_CLUSTER = 16
"""The number of nodes above which single worlds take noticeable time and memory."""

BITS_PER_BYTE = 7
"""The bits of an integer per byte of memory, rounded down: Python stores 30 bits in 4 bytes."""


class _NodeSteps(NamedTuple):
    """The cached steps of a node in one state. The deliveries are stored per message, so that the
    steps for any inbox can be assembled from them.

    first  the steps before the deliveries: a crash or recovery, choices, and a client's next input
    last   the steps after all others: forgeries, extra inputs and clock drift
    """

    first: Steps
    timeouts: Steps
    last: Steps
    deliveries: dict[Envelope, Steps]


class _NodeGroup(NamedTuple):
    """The indices of some nodes, and the cache of all their steps."""

    members: tuple[int, ...]
    cache: StepCache


class Space(EdgeGenerator):
    """The reachable worlds and the steps between them. `EdgeGenerator` describes the options."""

    def __init__(
        self,
        behaviour: Behaviour,
        faults: Faults,
        exact: bool = False,
        copies: bool = False,
        widths: Widths = Widths(),
        goal: bool = False,
        pairs: tuple[Property, ...] = (),
    ) -> None:
        super().__init__(behaviour, faults, exact, copies, widths, goal, pairs)
        self._uncached: set[int] = set()  # the nodes given to `stop_caching`
        self._compiled = 0  # an upper bound on the steps in the caches
        self._state_steps: dict[tuple[int, int], _NodeSteps] = {}
        self._node_caches = [StepCache(self._make_step_function(i)) for i in range(len(self.pids))]
        self._groups = self._single_node_groups()
        # Common edges usually depend on the whole world, and a search expands each world only once,
        # so a cache would never hit. The exception is a timed model without bounded delays: there
        # the nodes' states and the time alone fix the next deadline.
        is_cacheable = self.timed and not self.start.rules.model.delay
        self._common_cache = StepCache(self._common_steps, remember=is_cacheable)
        all_bodies = sum(field.mask for field in self.body_fields)
        self._common_cache.mask = (all_bodies | self.now.mask) if is_cacheable else ALL_BITS

    def table(self) -> Table:
        """Return the inner loop's transition table. It is valid until a new message appears."""
        found: Table = []
        for members, cache in self._groups:
            # A node's mask gains bits with each new message to it, so it is computed afresh.
            cache.mask = 0
            for i in members:
                cache.mask |= self.mask(i)
            found.append((cache.mask, cache))
        if self.rounds or self.timed:
            found.append((self._common_cache.mask, self._common_cache))
        return found

    def regroup(self, states: int) -> None:
        """Merge the two smallest caches into one faster lookup, once there are enough states that
        each combination recurs often.
        """
        cached = [group for group in self._groups if self._uncached.isdisjoint(group.members)]
        if len(cached) < 2:
            return
        smallest, second = sorted(cached, key=lambda group: len(group.cache))[:2]
        combinations = len(smallest.cache) * len(second.cache)
        if combinations <= min(states // MIN_WORLDS_PER_ENTRY, MAX_MERGED_CACHE):
            members = tuple(sorted(smallest.members + second.members))
            merged = _NodeGroup(members, StepCache(self._merge_caches(members)))
            others = [group for group in self._groups if group not in (smallest, second)]
            self._groups = sorted([*others, merged], key=lambda group: group.members)

    def forget(self) -> None:
        """Empty the caches to save memory. They fill again on demand."""
        for cache in (*self._node_caches, self._common_cache):
            cache.clear()
        self._state_steps.clear()
        self._compiled = 0
        self._groups = self._single_node_groups()

    def stop_caching(self, i: int) -> None:
        """Stop caching the steps of a node that has about as many states as there are worlds."""
        self.behaviour.forget(i)
        self._uncached.add(i)
        self._node_caches[i] = StepCache(self._make_step_function(i), remember=False)
        self._groups = self._single_node_groups()

    @property
    def remembered(self) -> int:
        """The number of cache entries."""
        grouped = sum(len(cache) for _, cache in self._groups)
        return len(self._common_cache) + len(self._state_steps) + grouped

    @property
    def bytes(self) -> int:
        """The estimated memory of the masks and cached steps, on average half as wide as a world.

        It matters only in large clusters, where a world has bits for millions of messages.
        """
        if len(self.pids) <= LARGE_CLUSTER:
            return 0
        cached = self.remembered + min(self._compiled, MAX_CACHED_STEPS)
        masks = 2 * self.bits.offsets  # each field has a mask and a unit
        return (masks + cached * self.bits.used // 2) // BITS_PER_BYTE

    def after(self, world: int, edge: PackedEdge) -> int:
        return self.network.after(world, self.network.compile(edge))

    def _make_step_function(self, i: int) -> Callable[[int], Steps]:
        """Return the function that fills node `i`'s cache, given the bits under its mask.

        On FIFO links and those with a capacity, a delivery depends on the other messages, so level
        3 is skipped. An uncached node skips it too.
        """
        if self.fifo or self.capacity or i in self._uncached:
            return lambda bits: self._compile_edges(self.local_edges(i, bits))
        return partial(self._assemble_steps, i)

    def _assemble_steps(self, i: int, bits: int) -> Steps:
        """Return node `i`'s compiled `local_edges`, assembled from steps that are cached per
        message.

        This is valid on unordered, unbounded links, where a delivery does not depend on the other
        messages in flight.
        """
        own = bits & self._own_masks[i]
        parts = self._state_steps.get((i, own))
        if parts is None:
            first = self._compile_edges(self._first_edges(i, own))
            timeouts = self._compile_edges(self._timeout_edges(i, own))
            last = self._compile_edges(self._last_edges(i, own))
            parts = self._state_steps[i, own] = _NodeSteps(first, timeouts, last, {})
        steps, timeouts, last, deliveries = parts
        arriving = list(self.network.heads(i, bits))
        for e in arriving:
            more = deliveries.get(e)
            if more is None:
                cost = self.network.take(e, bits)
                more = deliveries[e] = self._compile_edges(self.arrival_edges(i, own, e, cost))
            steps += more
        steps += timeouts
        # Losses are separate steps only in a `patient` search. They and duplicates are not cached
        # per message.
        if self.patient or self.faults.duplicates != 0:
            steps += self._compile_edges(self._link_fault_edges(i, bits, arriving))
        return steps + last

    def _single_node_groups(self) -> list[_NodeGroup]:
        return [_NodeGroup((i,), cache) for i, cache in enumerate(self._node_caches)]

    def _merge_caches(self, members: tuple[int, ...]) -> Callable[[int], Steps]:
        """Return the function that fills a group's cache from those of its members."""

        def collect_steps(bits: int) -> Steps:
            parts = [self._node_caches[i][bits & self.mask(i)] for i in members]
            return tuple(step for steps in parts for step in steps)

        return collect_steps

    def _common_steps(self, world: int) -> Steps:
        return self._compile_edges(self.common_edges(world))

    def _compile_edges(self, edges: Iterable[PackedEdge]) -> Steps:
        self.behaviour.poll()
        steps = tuple([self.network.compile(edge) for edge in edges])
        self._compiled += len(steps)
        return steps
