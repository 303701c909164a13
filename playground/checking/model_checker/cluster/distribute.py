"""Splits a request into independent searches, and merges their results.

A `Share` is one of these searches: a block of random walks, or the whole exhaustive search. A
`WorkerTask` runs it on a worker.
"""

import pickle
import time
import weakref
from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from functools import partial, reduce
from math import inf
from operator import attrgetter
from types import ModuleType

from playground.checking.model_checker.cluster.connection import (
    GRACE_SECONDS,
    IDLE_SECONDS,
    Cluster,
    WorkerTask,
)
from playground.checking.model_checker.cluster.job import Job, ModuleLoader, load_nothing
from playground.checking.model_checker.cluster.worker import (
    Findings,
    Share,
    execute,
    unpickle_findings,
)
from playground.checking.model_checker.errors import Stopped
from playground.checking.model_checker.faults import Faults
from playground.checking.model_checker.packed.behaviour import Behaviour
from playground.checking.model_checker.result import (
    Bound,
    Bounds,
    Progress,
    Result,
    Violation,
    merge_results,
)
from playground.checking.model_checker.start import narrow_observations, validate_bounds
from playground.core import World
from playground.protocol import Property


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

    Raises the same errors as those functions.
    """
    properties = tuple(properties)
    start = narrow_observations(start, properties)
    validate_bounds(start, faults, bounds, copies)
    job = Job(start, properties, faults, exact, copies)
    shares = list(_walk_blocks(cluster, walks, seed)) if walks else [Share()]
    return DistributedSearch(cluster, job, job.serialise(load, homes), shares, bounds, progress)


def _walk_blocks(cluster: Cluster, walks: int, seed: int) -> Iterator[Share]:
    """Yield at most one block of walks per worker, as each must first build its own caches.

    Ten walks on four workers are blocks of 3, 3, 3 and 1. A walk depends only on the seed and its
    number, not on the worker.
    """
    size = -(-walks // len(cluster.workers))  # rounded up
    for first in range(0, walks, size):
        count = min(size, walks - first)
        yield Share(count, first, seed)


class DistributedSearch:
    """A running search that consists of one task for each share of a job."""

    def __init__(
        self, cluster: Cluster, job: Job, sent: bytes, shares: list[Share], bounds: Bounds,
        progress: Callable[[Progress], None],
    ) -> None:  # fmt: skip
        self._cluster = cluster
        self._job = job
        self._bounds = bounds
        self._report_progress = progress
        self._began = time.monotonic()
        self._tasks = {
            share: cluster.submit(partial(execute, sent, share, bounds)) for share in shares
        }
        self._unfinished = dict(self._tasks)
        self._reports: dict[Share, Progress] = {}
        self._found: dict[Share, Findings] = {}
        # The caller may drop this object without calling `result`, and its tasks then stop.
        weakref.finalize(self, _stop, self._tasks.values())

    def result(self) -> Result:
        """Wait for all searches that still matter, and return their merged result."""
        stopped: Bound | None = None
        deadline = self._began + (inf if self._bounds.seconds is None else self._bounds.seconds)
        try:
            self._collect()
            while self._unfinished and not self._cluster.failure and time.monotonic() < deadline:
                time.sleep(IDLE_SECONDS)
                self._collect()
                self._report_progress(self._sum_progress())
            if self._unfinished:
                stopped = "cluster" if self._cluster.failure else "seconds"
        except KeyboardInterrupt, Stopped:
            stopped = "interrupt"
        self._cluster.stopped = stopped or self._cluster.stopped
        _stop(self._unfinished.values())
        self._await_stopped_tasks(ends=min(time.monotonic(), deadline) + GRACE_SECONDS)
        return self._merge_results(stopped)

    def _await_stopped_tasks(self, ends: float) -> None:
        """Wait for the answers of tasks that were told to stop, which say what they covered."""
        while self._unfinished and not self._cluster.failure and time.monotonic() < ends:
            if not any(task.is_running or task.answer for task in self._unfinished.values()):
                break
            time.sleep(IDLE_SECONDS)
            self._collect()

    def _collect(self) -> None:
        """Read what has arrived. A search that is repeated keeps what its first attempt covered."""
        for share, task in list(self._unfinished.items()):
            if task.answer is not None:
                self._found[share] = unpickle_findings(task.answer)
                self._reports[share] = _progress_of(self._found[share].result)
                self._unfinished.pop(share, None)
                self._cancel_needless(share)
            elif task.report is not None:
                report = pickle.loads(task.report)  # a Progress, which compares by states first
                self._reports[share] = max(report, self._reports.get(share, report))

    def _cancel_needless(self, share: Share) -> None:
        """If this search found a violation, cancel the random walks with higher numbers."""
        if self._found[share].broken:
            later = [other for other in self._unfinished if other.first > share.first]
            _stop(map(self._unfinished.pop, later))

    def _sum_progress(self) -> Progress:
        reports = self._reports.values()
        return Progress(
            states=sum(p.states for p in reports),
            transitions=sum(p.transitions for p in reports),
            depth=max((p.depth for p in reports), default=0),
            frontier=sum(p.frontier for p in reports),
            seconds=time.monotonic() - self._began,
        )

    def _merge_results(self, stopped: Bound | None) -> Result:
        start = self._job.start
        shares = self._tasks
        behaviour = Behaviour(start)
        for found in self._found.values():
            found.add_coverage(behaviour)
        results = [self._find_share_result(share) for share in shares]
        whole = reduce(merge_results, results)
        if any(share.walks for share in shares):
            initial_worlds = 1 if self._reports else 0  # all walks begin in the same one
            whole = replace(whole, states=initial_worlds + whole.transitions)
        violation = self._best_violation()
        if violation:
            whole = replace(whole, outcome="violation", violation=violation, stopped=None)
        elif stopped:
            whole = replace(whole, outcome="bounded", stopped=stopped)
        # A task that has begun but not answered may have run handlers that no other has.
        is_coverage_partial = not self._unfinished.keys().isdisjoint(self._reports)
        return replace(
            whole,
            seconds=time.monotonic() - self._began,
            calls=behaviour.calls,
            workers=len({task.worker for task in self._tasks.values() if task.worker}),
            behaviour=None if is_coverage_partial else behaviour,
        )

    def _find_share_result(self, share: Share) -> Result:
        """Return a search's result, or its last progress report if it returned none."""
        if share in self._found:
            return self._found[share].result
        progress = self._reports.get(share, Progress(0, 0, 0, 0, 0))
        return Result(
            "bounded", self._job.start, progress.states, progress.transitions, progress.depth,
            progress.frontier, progress.seconds, calls=0,
        )  # fmt: skip

    def _best_violation(self) -> Violation | None:
        """Return the violation of the lowest-numbered walk."""
        broken = {share: found.broken for share, found in self._found.items() if found.broken}
        if not broken:
            return None
        index, trace, minimal = broken[min(broken, key=attrgetter("first"))]
        return Violation.of(self._job.start, self._job.properties[index], trace, minimal)


def _stop(tasks: Iterable[WorkerTask]) -> None:
    for task in tasks:
        task.is_cancelled = True


def _progress_of(result: Result) -> Progress:
    return Progress(
        result.states, result.transitions, result.depth, result.frontier, result.seconds
    )
