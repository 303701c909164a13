"""Runs several timed runs at once. In real time they mostly wait, so threads suffice."""

from __future__ import annotations

import resource
from collections.abc import Callable, Generator, Iterable, Sequence
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor, wait
from threading import Event

from playground.core import World
from playground.maelstrom.node import Node
from playground.maelstrom.timed.schedule import Schedule
from playground.maelstrom.timed.trial import Trial, TrialResult
from playground.maelstrom.workloads.base import Workload
from playground.protocol import Property

RUNS_PER_JOB = 4
PROCESSES_PER_JOB = 30

POLL_SECONDS = 0.02


class _Cancelled(Exception):
    pass


class TrialPool:
    """Runs up to `width` trials at once. `busiest` is the most that it has had."""

    def __init__(
        self, start: World, workload: Workload, properties: Sequence[Property], jobs: int
    ) -> None:
        self._start = start
        self._workload = workload
        self._properties = properties
        nodes = start.all(Node)
        open_files = resource.getrlimit(resource.RLIMIT_NOFILE)[0]
        processes = min(jobs * PROCESSES_PER_JOB, open_files // 6 if open_files > 0 else 1_000)
        fitting = max(min(jobs * RUNS_PER_JOB, processes // len(nodes)), 1)
        self.width = fitting if nodes[0].real_time else 1
        self.busiest = 1
        self._running: dict[Future[TrialResult], Trial] = {}
        self._earlier_steps = 0

    @property
    def steps(self) -> int:
        return self._earlier_steps + sum(trial.steps for trial in self._running.values())

    def run(
        self,
        schedules: Iterable[Schedule],
        poll: Callable[[], None],
        is_wanted: Callable[[Trial], bool] = lambda _: True,
    ) -> Generator[TrialResult, None, None]:
        """Yield the outcomes as they come. A run is cancelled once it is not wanted, and all are
        when `poll` raises or the generator is closed. Raises CannotRun.
        """
        pending = iter(schedules)
        closed = Event()
        running = self._running
        with ThreadPoolExecutor(self.width) as threads:
            try:
                while True:
                    # Starting a runtime is the busiest part of a run, so runs start one by one.
                    if len(running) < self.width and all(t.has_booted for t in running.values()):
                        if schedule := next(pending, None):
                            trial = self._prepare(schedule, closed, is_wanted)
                            running[threads.submit(trial.run)] = trial
                            self.busiest = max(self.busiest, len(running))
                        elif not running:
                            return
                    poll()
                    for done in wait(running, POLL_SECONDS, FIRST_COMPLETED).done:
                        self._earlier_steps += running.pop(done).steps
                        if not isinstance(done.exception(), _Cancelled):
                            if done.result().abandoned:  # the machine may be overloaded
                                self.width = max(self.width // 2, 1)
                            yield done.result()
            finally:
                closed.set()
                self._earlier_steps = self.steps
                self._running = {}

    def _prepare(
        self, schedule: Schedule, closed: Event, is_wanted: Callable[[Trial], bool]
    ) -> Trial:
        def poll() -> None:
            if closed.is_set() or not is_wanted(trial):
                raise _Cancelled

        trial = Trial(self._start, self._workload, self._properties, schedule, poll)
        return trial
