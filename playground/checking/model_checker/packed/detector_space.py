"""A state space in which nodes also get the reports of a perfect failure detector.

A report depends on which other nodes are down, so it is no local edge of its receiver, and has a
transition table of its own. A world is one integer (`layout`), `i` is the index of a node, and
`bits` are the bits of a world on which that node's edges depend.
"""

from collections.abc import Iterator
from functools import partial
from typing import Any, NamedTuple

from playground.checking.model_checker.packed.networks import (
    ALL_BITS,
    PackedEdge,
    StepCache,
    Steps,
    Table,
)
from playground.checking.model_checker.packed.space import Space
from playground.core import Ask
from playground.core.perfect_detector import has_detector, oracle_reports
from playground.protocol import Pid
from playground.protocol.detector import Detector
from playground.protocol.execution import stack


class DetectorState(NamedTuple):
    """The part of a node's state that determines a perfect failure detector's reports.

    leaders  the leader that each of its detectors follows
    """

    is_down: bool
    leaders: tuple[Pid | None, ...]


Reports = list[tuple[int, tuple[Ask, ...]]]
"""The reports for each node that gets any, by its index."""


class DetectorSpace(Space):
    """A state space with up to `faults.reports` correct reports in a run."""

    def __init__(self, *arguments: Any, **options: Any) -> None:
        super().__init__(*arguments, **options)
        self._has_reports = self.faults.reports != 0 and has_detector(self.start)
        self._detector_states: dict[tuple[int, int], DetectorState] = {}
        self._reports: dict[tuple[DetectorState, ...], Reports] = {}
        self._report_caches: dict[tuple[int, tuple[Ask, ...]], StepCache] = {}
        steps = StepCache(self._report_steps, remember=False)
        self._report_table: Table = [(ALL_BITS, steps)] if self._has_reports else []

    def table(self) -> Table:
        return super().table() + self._report_table

    def edges(self, world: int) -> Iterator[PackedEdge]:
        yield from super().edges(world)
        for i, asks in self._list_reports(world) if self._has_reports else ():
            yield from self._report_edges(i, asks, world & self.mask(i))

    def forget(self) -> None:
        super().forget()
        self._report_caches.clear()

    def _report_steps(self, world: int) -> Steps:
        """Return the compiled edges for the reports that are due, cached per receiver."""
        found: Steps = ()
        for i, asks in self._list_reports(world):
            cache = self._report_caches.get((i, asks))
            if cache is None:
                compile_reports = partial(self._compile_reports, i, asks)
                cache = self._report_caches[i, asks] = StepCache(compile_reports)
            found += cache[world & self._own_masks[i]]
        return found

    def _list_reports(self, world: int) -> Reports:
        """Return the reports that are due. They depend only on the nodes' detector states, so the
        world is unpacked only for a new combination of those.
        """
        states = tuple([self._detector_state(i, world) for i in range(len(self.pids))])
        reports = self._reports.get(states)
        if reports is None:
            only_bodies = world & sum(field.mask for field in self.body_fields)
            asks = list(oracle_reports(self.unpack(only_bodies)))
            per_node = [tuple(ask for ask in asks if ask.pid == pid) for pid in self.pids]
            reports = self._reports[states] = [(i, own) for i, own in enumerate(per_node) if own]
        return reports

    def _detector_state(self, i: int, world: int) -> DetectorState:
        number = self.body_fields[i].of(world)
        known = self._detector_states.get((i, number))
        if known is None:
            body = self.behaviour.bodies[i][number]
            parts = (part for _, part in stack(body.role) if isinstance(part, Detector))
            known = DetectorState(body.down, tuple(part.leader for part in parts))
            self._detector_states[i, number] = known
        return known

    def _compile_reports(self, i: int, asks: tuple[Ask, ...], bits: int) -> Steps:
        return self._compile_edges(self._report_edges(i, asks, bits))

    def _report_edges(self, i: int, asks: tuple[Ask, ...], bits: int) -> Iterator[PackedEdge]:
        """Yield the edges in which node `i` handles one of `asks` that affects it, and perhaps
        crashes meanwhile.
        """
        if self.body(i, bits).options or not self._has_budget(bits, "reports"):
            return
        number = self.body_fields[i].of(bits)
        cost = self._budget_delta("reports")
        for ask in asks:
            edge = self._local_edge(i, bits, number, ask, cost)
            # If the delta is only the budget's cost, the report has left the node as it was.
            has_effect = edge.delta != cost or edge.sent
            if has_effect:
                yield edge
                yield from self._crash_point_edges(i, bits, number, ask, cost)
