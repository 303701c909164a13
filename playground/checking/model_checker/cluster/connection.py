"""Hands out tasks to the workers that answer and that run this process's code.

The exchange runs in a thread of its own, and every call has a timeout, so no wait is endless.
In that thread, `_watch` lists the workers once a second and keeps one `_drive` coroutine for each.
A driver takes tasks from a shared queue, and polls its worker until the answer arrives. If the
worker is lost, the driver puts its task back, so a task is dropped only if it is cancelled.
A worker with other code is refused, and gets no new driver.

A worker runs its tasks in a child process, which `relay` starts and polls. The first task is a
greeting, whose reply shows whether the worker has the same code.
"""

import asyncio
import os
import pickle
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field, replace
from itertools import count
from math import inf
from threading import Thread
from time import monotonic, sleep
from typing import Any

from playground.checking.model_checker.cluster import relay
from playground.checking.model_checker.cluster.data_files import describe_other_data
from playground.checking.model_checker.cluster.job import main_imports
from playground.checking.model_checker.cluster.runner import Work
from playground.checking.model_checker.cluster.schedulers import (
    START_HINT,
    DaskScheduler,
    Scheduler,
)
from playground.checking.model_checker.cluster.sources import describe_difference, hash_new_modules
from playground.checking.model_checker.cluster.worker import greet
from playground.checking.model_checker.errors import SearchError
from playground.checking.model_checker.result import Bound, Result
from playground.checking.model_checker.timekeeping import pause_deadline

SILENCE_TIMEOUT = 10
"""The seconds without an answer after which a worker or the scheduler counts as lost."""

NO_WORKER_TIMEOUT = 30
"""The seconds without any worker after which a cluster fails. A new worker takes time to start."""

GRACE_SECONDS = 3.0
"""The longest wait for stragglers, at the beginning and at the end."""

POLL_SECONDS = 0.2
IDLE_SECONDS = 0.02
"""The time between two polls of a busy worker, and between two looks at what has arrived."""

MAX_LOSSES = 4
"""The number of workers that one task may cost."""


@dataclass(order=True)
class WorkerTask:
    """Work for one worker. A cancelled task stops at its next report, or never starts.

    report  its latest progress report, which begins anew if another worker repeats the task
    worker  the last one that has sent a report or the answer
    losses  how many workers were lost while they ran it
    """

    number: int
    work: bytes = field(repr=False)
    is_cancelled: bool = False
    report: bytes | None = None
    answer: bytes | None = None
    worker: str = ""
    is_running: bool = False
    losses: int = 0


class _Refused(Exception):
    """A worker can't run this process's code. The message continues "the worker ..."."""


class Cluster:
    """A connection that runs tasks on workers.

    workers  the addresses of those that were listed on connecting, and had shown no problem
    failure  why no further task will run, or ""
    stopped  what ended the last search that had unfinished tasks
    """

    def __init__(self, scheduler: Scheduler) -> None:
        self.workers: list[str] = []
        self.failure = ""
        self.stopped: Bound | None = None
        self._scheduler = scheduler
        self._numbers = count()
        self._waiting: asyncio.PriorityQueue[WorkerTask] = asyncio.PriorityQueue()
        self._listed: list[str] = []  # the workers that the scheduler knows
        self._ready: set[str] = set()  # those that have answered the greeting, and are not lost
        self._refused: set[str] = set()
        self._problems: dict[str, str] = {}  # the latest of each worker, or of the scheduler
        self._calls: dict[object, tuple[str, float]] = {}  # whom each open call awaits, since when
        self._loop = asyncio.new_event_loop()
        self._main = self._loop.create_task(self._connect_and_watch())
        self._thread = Thread(target=self._run_event_loop, daemon=True)
        self._thread.start()

    def wait_for_workers(self) -> None:
        """Wait for the first usable worker, and briefly for the others. Raises SearchError."""
        ends = inf
        while not self.failure and monotonic() < ends:
            if self._listed and all(w in self._ready or w in self._problems for w in self._listed):
                break  # every greeting has succeeded or failed
            # The grace period begins when the first worker is ready.
            ends = min(ends, monotonic() + GRACE_SECONDS) if self._ready else inf
            sleep(IDLE_SECONDS)
        self.workers = [w for w in self._listed if w in self._ready or w not in self._problems]
        if self.failure or not self.workers:
            raise SearchError("; ".join(self._list_problems()))

    def submit(self, work: Work) -> WorkerTask:
        task = WorkerTask(next(self._numbers), pickle.dumps(work))
        self._loop.call_soon_threadsafe(self._waiting.put_nowait, task)
        return task

    def conclude(self, is_late: bool) -> tuple[str, ...]:
        """Return what went wrong, once the open calls are answered or overdue. If the time is up
        and no worker answers, the cluster has failed.
        """
        silent = self._find_silent()
        if self._scheduler.address in silent:
            self._problems.clear()  # all calls pass through it, so the workers are not to blame
            self._record_problem(self._scheduler.address, "stopped answering")
            answering = set[str]()
        else:
            for worker in sorted(silent):
                self._record_problem(worker, "stopped answering")
            answering = self._ready - silent
        if is_late and not answering:
            self.failure = self.failure or "no worker answers"
        return self._list_problems()

    def _find_silent(self) -> set[str]:
        """Wait briefly for the calls that are open now, and return who has not answered one."""
        calls = self._calls.copy()
        while calls and not self.failure:
            if monotonic() > max(since for _, since in calls.values()) + GRACE_SECONDS:
                break
            sleep(IDLE_SECONDS)
            calls = {key: call for key, call in calls.items() if key in self._calls}
        return set() if self.failure else {who for who, _ in calls.values()}

    def review(self, result: Result) -> Result:
        """Add what went wrong to a search's result. Raises SearchError if it covered nothing."""
        problems = self.conclude(self.stopped == "seconds")
        # Some tasks are unfinished, so a clean result may only be a bounded one.
        if self.stopped and not result.violation and result.stopped != "interrupt":
            if self.failure and not result.states:
                raise SearchError("; ".join(problems))
            if self.failure or not result.complete:
                stopped = "cluster" if self.failure else self.stopped
                result = replace(result, outcome="bounded", stopped=stopped)
        if self.stopped and problems:  # a lost worker may have reached what the others did not
            result = replace(result, behaviour=None, never_reached=(), unseen=())
        return replace(result, cluster_problems=problems)

    def close(self) -> None:
        self._loop.call_soon_threadsafe(self._main.cancel)
        self._thread.join(GRACE_SECONDS)

    def _record_problem(self, who: str, what: str) -> None:
        role = "scheduler at" if who == self._scheduler.address else "worker"
        self._problems[who] = f"the {role} {who} {what}"

    def _list_problems(self) -> tuple[str, ...]:
        return tuple(filter(None, (*self._problems.copy().values(), self.failure)))

    def _run_event_loop(self) -> None:
        with asyncio.Runner(loop_factory=lambda: self._loop) as runner:
            runner.run(asyncio.wait([self._main]))

    async def _await_answer(self, who: str, call: Awaitable[Any]) -> Any:
        """Await a call. Raises OSError. The timeout counts waits of a second, instead of reading
        the clock, so that time in which this process is suspended does not count.
        """
        future = asyncio.ensure_future(call)
        self._calls[future] = who, monotonic()
        try:
            for _ in range(SILENCE_TIMEOUT):
                done, _pending = await asyncio.wait([future], timeout=1)
                if done:
                    return future.result()
                if who not in (self._scheduler.address, *self._listed):  # the worker has left
                    raise ConnectionError
            raise TimeoutError
        finally:
            future.cancel()
            del self._calls[future]

    async def _connect_and_watch(self) -> None:
        """Connect and watch the workers, until `close` cancels this. Then release them."""
        drivers: dict[str, asyncio.Task[None]] = {}
        address = self._scheduler.address
        try:
            await self._await_answer(address, self._scheduler.open())
            await self._watch(drivers)
            await asyncio.Event().wait()  # until `close`
        except Exception as error:  # noqa: BLE001 - another service on that port may send anything
            self._problems.clear()
            how = "stopped answering" if isinstance(error, TimeoutError) else "was lost"
            lost = f"the scheduler at {address} {how}; restart it and its workers"
            absent = f"no Dask scheduler answers at {address}; {START_HINT}"
            self.failure = lost if drivers else absent
            await asyncio.Event().wait()  # for `close`, which must not interrupt the cleaning up
        finally:
            for driver in drivers.values():
                driver.cancel()
            await asyncio.gather(*drivers.values(), return_exceptions=True)
            with suppress(Exception):
                await asyncio.wait_for(self._scheduler.close(), 1)

    async def _watch(self, drivers: dict[str, asyncio.Task[None]]) -> None:
        """Keep a driver running for each worker, also for new ones, until the cluster fails."""
        address = self._scheduler.address
        seconds_alone = 0
        while not self.failure:
            self._listed = await self._await_answer(address, self._scheduler.list_workers())
            usable = [worker for worker in self._listed if worker not in self._refused]
            seconds_alone = 0 if self._ready else seconds_alone + 1
            # Without drivers, there has never been a usable worker.
            if not (usable or drivers):
                self.failure = f"the cluster at {address} has no worker; {START_HINT}"
            elif (self._listed and not usable) or seconds_alone > NO_WORKER_TIMEOUT:
                self.failure = "no worker is left"
            for worker in usable:
                if worker not in drivers or drivers[worker].done():
                    drivers[worker] = asyncio.create_task(self._drive(worker))
            await asyncio.sleep(1)

    async def _drive(self, worker: str) -> None:
        """Start a child on a worker, and give it tasks until it is lost or refused."""
        name = os.urandom(8).hex()
        greeting = WorkerTask(-1, pickle.dumps(greet))
        task = greeting

        async def call(function: Callable[..., Any], *given: Any) -> Any:
            request = self._scheduler.call(worker, function, name, *given)
            return await self._await_answer(worker, request)

        try:
            await call(relay.start)
            await self._run_task(worker, call, task)
            self._ready.add(worker)
            while True:
                try:
                    task = await asyncio.wait_for(self._waiting.get(), 1)
                except TimeoutError:
                    await call(relay.poll, [], 0)  # a child that nobody polls is ended
                else:
                    if not task.is_cancelled:
                        await self._run_task(worker, call, task)
        except Exception as error:  # noqa: BLE001 - a worker with other code may raise anything
            self._ready.discard(worker)
            if task.is_running and task is not greeting:
                task.is_running = False
                if isinstance(error, OSError):  # the worker was lost, and not refused
                    task.losses += 1
                self._waiting.put_nowait(task)
            if task.losses >= MAX_LOSSES:
                self.failure = f"one task has cost {MAX_LOSSES} workers; check their memory"
            with suppress(Exception):  # if the scheduler is at fault, `_watch` says so
                await self._await_answer(self._scheduler.address, self._scheduler.list_workers())
                self._blame(worker, error)
        finally:
            with suppress(Exception):
                await asyncio.wait_for(self._scheduler.call(worker, relay.stop, name), 1)

    def _blame(self, worker: str, error: Exception) -> None:
        """Record why a worker has failed. Unless it was only lost, refuse it from now on."""
        if isinstance(error, TimeoutError):
            self._record_problem(worker, "stopped answering")
        elif isinstance(error, OSError):
            lost_only_child = type(error) is ChildProcessError
            self._record_problem(worker, str(error) if lost_only_child else "was lost")
        else:
            advice = "install this version of the playground there, and restart it"
            unable = f"can't run the playground ({type(error).__name__}: {error}); {advice}"
            self._record_problem(worker, str(error) if isinstance(error, _Refused) else unable)
            self._refused.add(worker)

    async def _run_task(self, worker: str, call: Callable[..., Any], task: WorkerTask) -> None:
        """Send a task to a worker's child, and poll until its answer arrives. Check each reply
        for a difference in code. Raises OSError or _Refused.
        """
        messages: list[object] = [task.work]
        task.is_running = True
        while task.answer is None:
            if task.is_cancelled:
                messages.append(None)
            replies = await call(relay.poll, messages, POLL_SECONDS)
            messages = []
            if replies is None:
                raise ChildProcessError("lost its process, which was killed, suspended or crashed")
            for python, sources, data_files, kind, data in replies:
                difference = describe_difference(python, sources) or describe_other_data(data_files)
                if difference or kind == "failure":
                    raise _Refused(difference or data.decode())
                task.worker = worker
                if kind == "report":
                    task.report = data
                else:
                    task.answer = data
        task.is_running = False


@contextmanager
def connect(address: str, symmetry: str = "") -> Iterator[Cluster]:
    """Connect to the scheduler at `address`, or use this machine's cores for "local". Raises
    SearchError if no worker is usable, or if `symmetry` is set, which needs a single process.
    """
    if symmetry:
        raise SearchError("symmetry reduction needs a single process; leave out the symmetry")
    if main_imports:
        raise SearchError("must import this script; put its search under if __name__ == '__main__'")
    hash_new_modules()
    is_local = address == Scheduler.address
    with pause_deadline():
        scheduler = Scheduler() if is_local else DaskScheduler(address)
    with scheduler.silence():
        cluster = Cluster(scheduler)
        try:
            with pause_deadline():
                cluster.wait_for_workers()
            yield cluster
        finally:
            cluster.close()
