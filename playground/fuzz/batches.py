"""Runs numbered batches in this process, in a pool of processes, or on Dask workers.

Results are taken in the order of their numbers, so the first failure is the same however many
workers there are.  Batches are short, so workers need no channel for progress or cancellation.
"""

from __future__ import annotations

import pickle
import signal
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import lru_cache, partial
from multiprocessing import get_context
from threading import Lock
from time import monotonic, time_ns
from typing import TYPE_CHECKING, NamedTuple

from playground.catalog import catalog
from playground.fuzz.finding import confirm_stall
from playground.fuzz.planning import Scope, make_plan
from playground.fuzz.runs.fuzzer import Fuzzer, Tally
from playground.model_checker.errors import SearchError, Stopped
from playground.model_checker.exhaustive.breadth_first import pause_gc
from playground.search.cluster import make_loader
from playground.search.snapshot import SessionSnapshot
from playground.session.session import Session
from playground.text.errors import BadInput

if TYPE_CHECKING:
    from playground.model_checker.cluster.connection import Cluster

_WORKER_LOCK = Lock()
"""The threads of a Dask worker share one cached fuzzer."""


def fuzzer_for(session: Session, scope: Scope) -> Fuzzer:
    return Fuzzer(make_plan(session, scope), partial(confirm_stall, session))


class Task(NamedTuple):
    """A batch on another worker.  `result` returns its pickled Tally."""

    done: Callable[[], bool]
    result: Callable[[], bytes]


class Workers(NamedTuple):
    """A pool of workers. `submit` takes a batch number and the remaining seconds and steps."""

    size: int
    submit: Callable[[int, float, float], Task]


def pickle_job(session: Session, scope: Scope) -> bytes:
    """Pickle what workers need.  The inner part can be read only once the protocol is loaded."""
    try:
        inner = pickle.dumps((SessionSnapshot.of(session), scope))
    except (pickle.PicklingError, AttributeError, TypeError, BadInput) as error:
        raise SearchError(f"this can't be sent to another process: {error}") from error
    # The timestamp keeps a worker from reusing the fuzzer of an earlier job.
    return pickle.dumps((make_loader(session.protocol), inner, time_ns()))


@contextmanager
def on_cores(sent: bytes, count: int) -> Iterator[Workers]:
    with get_context("spawn").Pool(count, _start_process) as pool:

        def submit(number: int, seconds: float, steps: float) -> Task:
            pending = pool.apply_async(run_batch, (sent, number, seconds, steps))
            return Task(pending.ready, pending.get)

        yield Workers(count, submit)


def _start_process() -> None:
    signal.signal(signal.SIGINT, signal.SIG_IGN)  # the parent ends the pool
    sys.stdout = sys.stderr  # what a protocol prints must not mix with the report


def on_cluster(sent: bytes, cluster: Cluster) -> Workers:
    def submit(number: int, seconds: float, steps: float) -> Task:
        future = cluster.submit(run_batch, sent, number, seconds, steps)
        return Task(future.done, partial(cluster.result, future))

    return Workers(len(cluster.workers), submit)


def run_batch(sent: bytes, number: int, seconds: float, steps: float) -> bytes:
    """Run one batch on a worker and return its pickled Tally."""
    deadline, tally = monotonic() + seconds, Tally()

    def poll() -> None:
        if monotonic() > deadline or max(tally.effort.steps, tally.effort.runs) >= steps:
            raise Stopped

    with _WORKER_LOCK, suppress(Stopped), pause_gc():
        fuzzer, seed = _unpickle_job(sent)
        fuzzer.run_batch(seed, number, tally, poll)
    return pickle.dumps(tally)


@lru_cache(maxsize=1)
def _unpickle_job(sent: bytes) -> tuple[Fuzzer, int]:
    load, inner, _ = pickle.loads(sent)
    sys.modules.update(load())
    snapshot, scope = pickle.loads(inner)
    session, _ = snapshot.restore(catalog.load(snapshot.protocol, again=False).whole())
    return fuzzer_for(session, scope), scope.seed
