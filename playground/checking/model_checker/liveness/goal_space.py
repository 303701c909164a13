"""The state space of a search that checks whether a goal remains reachable.

A safety search asks what can go wrong, so it may leave out steps that only help. A search for a
goal asks whether anything can still go right, and must have them all, or it would report dead ends
that are none. It also needs the steps twice: with faults, to find the worlds to ask about, and
without, since a goal must not depend on a lucky crash.

For example, p1 holds a lock and p2 waits for it. With no message in flight, this looks like a dead
end. But p1's user owes a `Release`, so this space adds that input. And if p1 crashes instead, it
adds the failure detector's report to p2. The crash is only in the inherited `table`, whereas the
input and the report are in `fault_free_table` too.

Worlds are packed (`packed.layout`). `i` is the index of a node, and `bits` are the bits on which
its edges depend. A budget's `at` is the position of its lowest bit.
"""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace

from playground.checking.model_checker.faults import Faults
from playground.checking.model_checker.packed.behaviour import Behaviour
from playground.checking.model_checker.packed.detector_space import DetectorSpace
from playground.checking.model_checker.packed.networks import (
    ALL_BITS,
    PackedEdge,
    StepCache,
    Steps,
    Table,
    Widths,
)
from playground.core import Ask, Drop, Envelope, FaultAction, World
from playground.core.assumptions import counted_nodes
from playground.core.client_programs import owed_input
from playground.protocol import Pid


class GoalSpace(DetectorSpace):
    """A state space that also offers the subset of fault-free transitions.

    A goal may depend on steps that are irrelevant to safety, so no delivery is omitted, and
    messages to a crashed node may be lost. Failure detectors eventually receive correct reports,
    and nodes the inputs that their users owe.
    """

    def __init__(
        self, behaviour: Behaviour, faults: Faults, copies: bool, widths: Widths, most_down: int
    ) -> None:
        faults = replace(faults, reports=None)
        super().__init__(behaviour, faults, copies=copies, widths=widths, goal=True)
        self._most_down = most_down
        self._counted = [self.pids.index(pid) for pid in counted_nodes(self.start)]
        self._fault_free_caches = [
            StepCache(self._fault_free_steps(i)) for i in range(len(self.pids))
        ]
        self._fault_free_common = StepCache(
            lambda world: self._compile_edges(self._fault_free_common_edges(world)),
            remember=False,
        )

    def pack_initial(self, world: World, crashed: Pid | None) -> int:
        """Pack an initial world. If the node `crashed` crashed while handling an input, deduct that
        crash from the fault budget.
        """
        if crashed is None:
            return self.pack(world)
        budget = self._crash_budgets[self.pids.index(crashed)]
        assert budget is not None
        return self.pack(world) - (1 << budget.at)

    def has_too_many_down(self, world: int) -> bool:
        """Return whether more nodes are down than `most_down`, so that the goal is not required."""
        if self._most_down >= len(self._counted):
            return False
        return self.count_down(world) > self._most_down

    def count_down(self, world: int) -> int:
        """Count the crashed nodes among those to which the crash bound applies."""
        return sum(1 for i in self._counted if self._detector_state(i, world).is_down)

    def count_traffic(self, world: int) -> int:
        """Estimate the number of messages in flight, by the bits that encode them."""
        return (world & self.traffic).bit_count()

    def mask_idle_inboxes(self, world: int) -> int:
        """Return the mask of the messages to the nodes that are down."""
        down = (i for i in range(len(self.pids)) if self._detector_state(i, world).is_down)
        return sum(self.network.inbox[i] for i in down)

    def fault_free_table(self) -> Table:
        """Return the transition table without crashes, losses, duplicates, forgeries and drift."""
        own = [(self.mask(i), cache) for i, cache in enumerate(self._fault_free_caches)]
        # The end of a round and the passing of time belong to no node, and depend on all bits.
        common = [(ALL_BITS, self._fault_free_common)] if self.rounds or self.timed else []
        return own + common + self._report_table

    def _first_edges(self, i: int, bits: int) -> Iterator[PackedEdge]:
        """Also yield the input that a node's user owes, such as the release of a lock."""
        yield from super()._first_edges(i, bits)
        pid = self.pids[i]
        body = self.body(i, bits)
        if body.down or body.options or body.program or pid in self.start.corrupt:
            return
        if (owed := owed_input(body.role)) is not None:
            body_number = self.body_fields[i].of(bits)
            yield from self._event_edges(i, bits, body_number, Ask(pid, owed), cost=0)

    def _report_edges(self, i: int, asks: tuple[Ask, ...], bits: int) -> Iterator[PackedEdge]:
        return _filter_fault_free(super()._report_edges(i, asks, bits))

    def _fault_free_common_edges(self, world: int) -> Iterator[PackedEdge]:
        if self.time_steps is not None and not self.is_choosing(world):
            return self.time_steps.edges(world, until=None)  # a goal may be reached at any time
        return _filter_fault_free(self.common_edges(world))

    def _fault_free_steps(self, i: int) -> Callable[[int], Steps]:
        return lambda bits: self._compile_edges(_filter_fault_free(self.local_edges(i, bits)))

    def _link_fault_edges(
        self, i: int, bits: int, arriving: list[Envelope]
    ) -> Iterator[PackedEdge]:
        """Also yield the loss of each message to a crashed node that may still recover."""
        yield from super()._link_fault_edges(i, bits, arriving)
        if self.body(i, bits).down and self._has_budget(bits, "recoveries"):
            for e in arriving:
                yield PackedEdge((Drop(e),), self.network.take(e, bits))


def _filter_fault_free(edges: Iterable[PackedEdge]) -> Iterator[PackedEdge]:
    return (edge for edge in edges if not any(isinstance(a, FaultAction) for a in edge.actions))
