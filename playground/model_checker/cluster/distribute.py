"""Splits a request into independent searches, and merges their results."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from functools import reduce
from types import ModuleType

from playground.core import World
from playground.model_checker.cluster.connection import Cluster, Future
from playground.model_checker.cluster.job import Job, ModuleLoader, load_nothing
from playground.model_checker.cluster.worker import (
    Findings,
    Share,
    execute,
    poll,
    unpickle_findings,
)
from playground.model_checker.errors import Stopped
from playground.model_checker.faults import Faults
from playground.model_checker.packed.behaviour import Behaviour
from playground.model_checker.result import (
    Bound,
    Bounds,
    Progress,
    Result,
    Violation,
    merge_results,
)
from playground.model_checker.start import narrow_observations, validate_bounds
from playground.protocol import Property

GRACE_SECONDS = 2.0
"""The seconds that workers get to report their progress after a search is stopped."""


def search(
    cluster: Cluster,
    start: World,
    properties: Iterable[Property] = (),
    faults: Faults = Faults(),
    bounds: Bounds = Bounds(),
    *,
    walks: int = 0,
    seed: int = 0,
    exact: bool = False,
    copies: bool = False,
    load: ModuleLoader = load_nothing,
    homes: Iterable[ModuleType] = (),
    progress: Callable[[Progress], None] = lambda _: None,
) -> DistributedSearch:
    """Start the distributed equivalent of `engine.run`, or of `walk` if `walks` is set.

    The bounds apply to each search separately.

    load   loads the protocol on a worker
    homes  the modules that define the properties at top level

    Raises the same errors as those functions, and SearchError if the cluster fails.
    """
    properties = tuple(properties)
    start = narrow_observations(start, properties)
    validate_bounds(start, faults, bounds, copies)
    job = Job(start, properties, faults, exact, copies)
    if walks:
        shares = _walk_blocks(cluster, len(properties), walks, seed)
    else:
        shares = (Share(cluster.name(), places) for places in _group_properties(properties))
    return DistributedSearch(
        cluster, job, job.serialise(load, homes), list(shares), bounds, progress
    )


def _group_properties(properties: tuple[Property, ...]) -> list[tuple[int, ...]]:
    """Group the properties' indices by their observations, since each additional observation
    enlarges the state space.
    """
    groups: dict[frozenset[object], list[int]] = {}
    for i, each in enumerate(properties):
        groups.setdefault(frozenset(each.sees), []).append(i)
    return [tuple(group) for group in groups.values()] or [()]


def _walk_blocks(cluster: Cluster, properties: int, walks: int, seed: int) -> Iterator[Share]:
    """Yield one block of walks per worker, because each worker must first build its own caches. A
    walk depends only on the seed and its number, not on the worker.
    """
    size = -(-walks // len(cluster.workers))
    for first in range(0, walks, size):
        count = min(size, walks - first)
        yield Share(cluster.name(), tuple(range(properties)), count, first, seed)


class DistributedSearch:
    """The searches of one request that are running on a cluster."""

    def __init__(
        self, cluster: Cluster, job: Job, sent: bytes, shares: list[Share], bounds: Bounds,
        progress: Callable[[Progress], None],
    ) -> None:  # fmt: skip
        self._cluster = cluster
        self._job = job
        self._bounds = bounds
        self._tell = progress
        self._began = time.monotonic()
        self._shares = {share.name: share for share in shares}
        self._enough: dict[str, int | None] = dict.fromkeys(self._shares)
        self._heard: dict[str, Progress] = {}
        self._found: dict[str, Findings] = {}
        there = cluster.submit(bytes, sent)
        self._left: dict[str, Future] = {
            share.name: cluster.submit(execute, there, share, bounds) for share in shares
        }

    def result(self) -> Result:
        """Wait for all searches that still matter, and return their merged result."""
        stopped: Bound | None = None
        try:
            while self._left:
                self._wait()
                self._tell(self._progress())
                if self._bounds.seconds is not None and self._seconds > self._bounds.seconds:
                    stopped = "seconds"
                    break
        except (KeyboardInterrupt, Stopped):
            stopped = "interrupt"
        if stopped:
            self._collect_partial()
        return self._merge_results(stopped)

    @property
    def _seconds(self) -> float:
        return time.monotonic() - self._began

    def _wait(self) -> None:
        """Wait briefly, collect the finished searches, and poll the others for progress."""
        for future in self._cluster.wait_for_finished(list(self._left.values())):
            name = next(name for name, each in self._left.items() if each is future)
            del self._left[name]
            self._found[name] = unpickle_findings(self._job, self._cluster.result(future))
            self._heard[name] = _progress_of(self._found[name].result)
            self._cancel_needless(name)
        wanted = {name: self._enough[name] for name in self._left}
        for heard in self._cluster.run_everywhere(poll, wanted):
            self._heard |= heard

    def _cancel_needless(self, name: str) -> None:
        """If the search `name` found a violation, stop work that cannot improve on it: cancel
        random walks with higher numbers, and limit exhaustive searches to the counterexample's
        depth.
        """
        broken = self._found[name].broken
        if broken is None:
            return
        for other, future in list(self._left.items()):
            if not self._shares[name].walks:
                self._enough[other] = len(broken[1])
            elif self._shares[other].first > self._shares[name].first:
                self._enough[other] = 0
                self._cluster.cancel([future])
                del self._left[other]

    def _collect_partial(self) -> None:
        """Stop all searches, and collect the partial results that arrive in time."""
        self._enough = dict.fromkeys(self._left, 0)
        ends = time.monotonic() + GRACE_SECONDS
        while self._left and time.monotonic() < ends:
            self._wait()
        self._cluster.cancel(self._left.values())

    def _progress(self) -> Progress:
        """Return the combined progress of all searches."""
        heard = self._heard.values()
        return Progress(
            states=sum(p.states for p in heard),
            transitions=sum(p.transitions for p in heard),
            depth=max((p.depth for p in heard), default=0),
            frontier=sum(p.frontier for p in heard),
            seconds=self._seconds,
        )

    def _merge_results(self, stopped: Bound | None) -> Result:
        start, shares = self._job.start, self._shares.values()
        behaviour = Behaviour(start)
        for found in self._found.values():
            found.add_coverage(behaviour)
        results = [self._result(share.name) for share in shares]
        whole = reduce(merge_results, results)
        if any(share.walks for share in shares):  # they begin in the same world
            whole = replace(whole, states=whole.transitions + 1)
        else:  # each has properties of its own
            whole = replace(
                whole,
                never_reached=tuple(name for each in results for name in each.never_reached),
                unseen=tuple(name for each in results for name in each.unseen),
            )
        violation = self._best_violation()
        return replace(
            whole,
            outcome="violation" if violation else "bounded" if stopped else whole.outcome,
            violation=violation,
            stopped=None if violation else stopped or whole.stopped,
            seconds=self._seconds,
            calls=behaviour.calls,
            workers=min(len(shares), len(self._cluster.workers)),
            behaviour=behaviour,
        )

    def _result(self, name: str) -> Result:
        """Return a search's result, or its last progress report if it returned none."""
        if name in self._found:
            return self._found[name].result
        far = self._heard.get(name, Progress(0, 0, 0, 0, 0))
        return Result(
            "bounded", self._job.start, far.states, far.transitions, far.depth, far.frontier,
            far.seconds, 0,
        )  # fmt: skip

    def _best_violation(self) -> Violation | None:
        """Return the violation of the lowest-numbered walk, or the one with the shortest trace."""
        broken = [
            (self._shares[name].first, len(found.broken[1]), *found.broken)
            for name, found in self._found.items()
            if found.broken is not None
        ]
        if not broken:
            return None
        _, _, place, trace, minimal = min(broken, key=lambda each: each[:3])
        return Violation.of(self._job.start, self._job.properties[place], trace, minimal)


def _progress_of(result: Result) -> Progress:
    return Progress(
        result.states, result.transitions, result.depth, result.frontier, result.seconds
    )
