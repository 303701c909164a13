"""The Workers of a campaign: processes on this machine, or those of a Dask cluster."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from functools import partial
from math import inf
from time import monotonic
from typing import TYPE_CHECKING

from playground.checking.fuzz.batches import pickle_job, serve_batch, unpickle_report
from playground.checking.fuzz.planning import Scope
from playground.checking.model_checker.errors import SearchError, Stopped
from playground.checking.model_checker.random_runs.campaign import Batch, Budget, Report
from playground.checking.search.cluster import connect_cluster
from playground.session.session import Session

if TYPE_CHECKING:
    from playground.checking.model_checker.cluster.connection import Cluster, WorkerTask

LOOK_SECONDS = 0.02
"""The time between two looks at the reports of workers."""


@contextmanager
def open_workers(session: Session, scope: Scope, budget: Budget) -> Iterator[BatchWorkers | None]:
    """Yield the workers that the budget allows, if any, and stop their work afterwards."""
    workers = None
    with connect_cluster(budget.cluster, "") as cluster, ExitStack() as stack:
        if cluster:
            workers = BatchWorkers(pickle_job(session, scope), len(cluster.workers), cluster, stack)
        elif budget.jobs > 1:
            with suppress(SearchError):  # one process finds the same, only later
                workers = BatchWorkers(pickle_job(session, scope), budget.jobs, None, stack)
        yield workers


class BatchWorkers:
    """One batch at a time for each worker of a cluster. If that fails, the campaign stops.

    Without a cluster, processes beside this one are started once there is a batch for them.

    It implements `Workers` of `random_runs.campaign`. `job` is the pickled session and scope, and
    `stack` closes the processes that are started here.
    """

    def __init__(self, job: bytes, size: int, cluster: Cluster | None, stack: ExitStack) -> None:
        self._job = job
        self.size = size
        self.cluster = cluster
        self._stack = stack
        self.is_local = cluster is None
        self._busy: dict[int, WorkerTask] = {}  # by the number of the batch
        self._steps: dict[int, int] = {}  # the most steps that each batch has reported
        self._looked = -inf  # when `collect` last read the reports

    def has_room(self) -> bool:
        others = self.size - 1 if self.is_local else self.size  # this process runs batches too
        return len(self._busy) < others

    def submit(self, batch: Batch) -> None:
        if self.cluster is None:
            from playground.checking.model_checker.cluster.connection import Cluster
            from playground.checking.model_checker.cluster.schedulers import Scheduler

            self.cluster = Cluster(Scheduler(self.size - 1))
            self._stack.callback(self.cluster.close)
        self._busy[batch.number] = self.cluster.submit(partial(serve_batch, self._job, batch))

    def collect(self, last: float, is_final: bool) -> list[Report]:
        """Return the new reports, and cancel the batches after `last`. Raises Stopped."""
        if monotonic() - self._looked < LOOK_SECONDS and not is_final:
            return []
        self._looked = monotonic()
        reports = []
        for number, task in list(self._busy.items()):
            if number > last:
                task.is_cancelled = True
                del self._busy[number]
            elif news := task.answer or task.report:
                report = unpickle_report(news)
                task.report = None
                if report.done:
                    del self._busy[number]
                # If a worker is lost, another repeats its batch from the start. Those reports are
                # ignored until they have caught up with the first attempt's.
                if report.done or report.tally.effort.size >= self._steps.get(number, 0):
                    self._steps[number] = report.tally.effort.size
                    reports.append(report)
        if self.cluster and self.cluster.failure and not reports:
            raise Stopped
        return reports
