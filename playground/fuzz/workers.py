"""The Workers of a campaign: processes on this machine, or those of a Dask cluster."""

from __future__ import annotations

import os
import signal
import sys
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from math import inf
from multiprocessing import get_context
from time import monotonic
from typing import TYPE_CHECKING, Any, NamedTuple

from playground.fuzz.batches import pickle_job, serve_batch, unpickle_report
from playground.fuzz.planning import Scope
from playground.model_checker.errors import SearchError, Stopped
from playground.model_checker.walks.campaign import Batch, Budget, Report, Workers
from playground.search.cluster import connect_cluster
from playground.session.session import Session

if TYPE_CHECKING:
    from playground.model_checker.cluster.connection import Cluster, Future

PIPE_SECONDS, CLUSTER_SECONDS = 0.02, 1.0
"""The time between two looks at the reports of local workers, and of a cluster's."""

CLIENT_TIMEOUT = 60.0
"""The seconds without a word from its client after which a Dask worker abandons a job."""


@contextmanager
def open_workers(session: Session, scope: Scope, budget: Budget) -> Iterator[Workers | None]:
    """Yield the workers that the budget allows, if any, and stop their work afterwards."""
    with connect_cluster(budget.cluster, "") as cluster:
        workers: _Processes | _ClusterWorkers | None = None
        if cluster:
            workers = _ClusterWorkers(pickle_job(session, scope), cluster)
        elif budget.jobs > 1:
            with suppress(SearchError):  # one process finds the same, only later
                workers = _Processes(pickle_job(session, scope), budget.jobs)
        if workers is None:
            yield None
        else:
            with closing(workers):
                yield workers


class _Process(NamedTuple):
    process: Any
    pipe: Any

    def kill(self) -> None:
        self.process.kill()
        self.process.join()
        self.pipe.close()


class _Processes:
    """Processes beside this one. Each is started only when there is a batch for it."""

    is_local = True

    def __init__(self, job: bytes, size: int) -> None:
        self._job, self.size = job, size
        self._busy: dict[int, _Process] = {}
        self._idle: list[_Process] = []
        self._looked = -inf

    def has_room(self) -> bool:
        return len(self._busy) < self.size - 1

    def submit(self, batch: Batch) -> None:
        worker = self._busy[batch.number] = self._idle.pop() if self._idle else self._start()
        with suppress(OSError):  # `collect` reports a process that has died
            worker.pipe.send(batch)

    def _start(self) -> _Process:
        context = get_context("spawn")
        here, there = context.Pipe()
        process = context.Process(target=_serve_pipe, args=(self._job, there), daemon=True)
        with _safe_path():
            process.start()
        there.close()
        return _Process(process, here)

    def collect(self, last: float, is_final: bool) -> list[Report]:
        if monotonic() - self._looked < PIPE_SECONDS and not is_final:
            return []
        self._looked, reports = monotonic(), []
        for number, worker in list(self._busy.items()):
            if number > last:
                self._busy.pop(number).kill()
            while number in self._busy and (report := _receive(worker)):
                reports.append(report)
                if report.done:
                    self._idle.append(self._busy.pop(number))
        return reports

    def close(self) -> None:
        for worker in (*self._busy.values(), *self._idle):
            worker.kill()


@contextmanager
def _safe_path() -> Iterator[None]:
    """Keep a new interpreter from taking a file in the working directory for a standard module."""
    is_set = "PYTHONSAFEPATH" in os.environ
    os.environ.setdefault("PYTHONSAFEPATH", "1")
    try:
        yield
    finally:
        if not is_set:
            del os.environ["PYTHONSAFEPATH"]


def _receive(worker: _Process) -> Report | None:
    try:
        answer = worker.pipe.recv_bytes() if worker.pipe.poll() else None
    except (EOFError, OSError) as error:
        raise SearchError("a worker process died; use --jobs 1 to fuzz without workers") from error
    return None if answer is None else unpickle_report(answer)


def _serve_pipe(job: bytes, pipe: Any) -> None:
    signal.signal(signal.SIGINT, signal.SIG_IGN)  # the parent ends this process
    sys.stdout = sys.stderr  # what a protocol prints must not mix with the report
    with suppress(EOFError, BrokenPipeError, ConnectionResetError):  # the parent is gone
        while True:
            pipe.send_bytes(serve_batch(job, pipe.recv(), pipe.send_bytes))


class _ClusterWorkers:
    """One batch at a time for each worker of a cluster."""

    is_local = False

    def __init__(self, job: bytes, cluster: Cluster) -> None:
        self._job, self._cluster, self._name = job, cluster, cluster.name()
        self.size = len(cluster.workers)
        self._busy: dict[str, Future] = {}
        self._looked = monotonic()

    def has_room(self) -> bool:
        return len(self._busy) < self.size

    def submit(self, batch: Batch) -> None:
        free = next(worker for worker in self._cluster.workers if worker not in self._busy)
        self._busy[free] = self._cluster.submit(_serve_task, self._name, self._job, batch, at=free)

    def collect(self, last: float, is_final: bool) -> list[Report]:
        answers = []
        if monotonic() - self._looked >= CLUSTER_SECONDS or is_final:
            self._cluster.check_alive()
            for latest in self._cluster.run_everywhere(_exchange, self._name, last):
                answers += latest if isinstance(latest, list) else []
            self._looked = monotonic()
        for worker in [worker for worker, future in self._busy.items() if future.done()]:
            answers.append(self._cluster.result(self._busy.pop(worker)))
        return [*map(unpickle_report, answers)]

    def close(self) -> None:
        if self._busy:
            self._cluster.run_everywhere(_exchange, self._name, -1)
            self._cluster.cancel(self._busy.values())


class _Mailbox:
    """What a Dask worker and a client tell each other about a job while its batches run.

    last    the number of the last batch that is still wanted
    latest  the report of each running batch that the client has not fetched yet
    """

    def __init__(self) -> None:
        self.last, self.asked = inf, monotonic()
        self.latest: dict[int, bytes] = {}

    def is_abandoned(self) -> bool:
        return monotonic() - self.asked > CLIENT_TIMEOUT


_mailboxes: dict[str, _Mailbox] = {}


def _exchange(name: str, last: float) -> list[bytes]:
    """On a Dask worker, cancel the batches after number `last` and return the new reports."""
    mailbox = _mailboxes.setdefault(name, _Mailbox())
    mailbox.last, mailbox.asked = last, monotonic()
    for other in [other for other, each in list(_mailboxes.items()) if each.is_abandoned()]:
        del _mailboxes[other]
    return [report for n in list(mailbox.latest) if (report := mailbox.latest.pop(n, None))]


def _serve_task(name: str, job: bytes, batch: Batch) -> bytes:
    mailbox = _mailboxes.setdefault(name, _Mailbox())

    def send(report: bytes) -> None:
        mailbox.latest[batch.number] = report
        if batch.number > mailbox.last or mailbox.is_abandoned():
            raise Stopped

    try:
        answer = serve_batch(job, batch, send)
    finally:
        mailbox.latest.pop(batch.number, None)
    if mailbox.is_abandoned():  # a client that was only suspended must not count a partial batch
        raise SearchError("a worker lost contact with this process, and abandoned its runs")
    return answer
