"""Runs several timed runs at once. In real time they mostly wait, so threads suffice."""

import resource
from collections.abc import Callable, Generator, Iterable, Iterator, Sequence
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor, wait
from threading import Event

from playground.core import World
from playground.maelstrom.node import Node
from playground.maelstrom.timed.schedule import TimedSchedule
from playground.maelstrom.timed.trial import TimedTrial, TrialResult
from playground.maelstrom.workloads.base import Workload
from playground.protocol import Property

RUNS_PER_JOB = 4
PROCESSES_PER_JOB = 30
"""The most runs and processes for each core. More may delay the nodes until they seem faulty."""

FILES_PER_PROCESS = 6
MAX_PROCESSES = 1_000
"""The open files to allow for each process, and the most processes if files have no limit."""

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
        open_files, _ = resource.getrlimit(resource.RLIMIT_NOFILE)
        allowed = open_files // FILES_PER_PROCESS if open_files > 0 else MAX_PROCESSES
        processes = min(jobs * PROCESSES_PER_JOB, allowed)
        fitting = max(min(jobs * RUNS_PER_JOB, processes // len(nodes)), 1)
        # Runs at the same time would share a program's ports.
        is_exclusive = nodes[0].program.uncovered_wait.startswith("socket")
        self.width = fitting if nodes[0].real_time and not is_exclusive else 1
        self.busiest = 1
        self._running: dict[Future[TrialResult], TimedTrial] = {}
        self._earlier_steps = 0

    @property
    def steps(self) -> int:
        return self._earlier_steps + sum(trial.steps for trial in self._running.values())

    def run(
        self,
        schedules: Iterable[TimedSchedule],
        poll: Callable[[], None],
        is_wanted: Callable[[TimedTrial], bool] = lambda _: True,
    ) -> Generator[TrialResult]:
        """Yield the outcomes as they come. A run is cancelled once it is not wanted, and all are
        when `poll` raises or the generator is closed. Raises CannotRun.
        """
        pending = iter(schedules)
        closed = Event()
        running = self._running
        with ThreadPoolExecutor(self.width) as threads:
            try:
                while True:
                    if self._has_room():
                        if schedule := next(pending, None):
                            trial = self._prepare(schedule, closed, is_wanted)
                            running[threads.submit(trial.run)] = trial
                            self.busiest = max(self.busiest, len(running))
                        elif not running:
                            return
                    poll()
                    yield from self._collect()
            finally:
                closed.set()
                self._earlier_steps = self.steps
                self._running = {}

    def _has_room(self) -> bool:
        # Starting a runtime is the busiest part of a run, so runs start one by one.
        trials = self._running.values()
        return len(trials) < self.width and all(trial.has_booted for trial in trials)

    def _collect(self) -> Iterator[TrialResult]:
        """Wait briefly, and yield the outcomes of the runs that end without being cancelled."""
        for done in wait(self._running, POLL_SECONDS, FIRST_COMPLETED).done:
            self._earlier_steps += self._running.pop(done).steps
            if isinstance(done.exception(), _Cancelled):
                continue
            outcome = done.result()
            if outcome.abandoned:  # the machine may be overloaded
                self.width = max(self.width // 2, 1)
            yield outcome

    def _prepare(
        self, schedule: TimedSchedule, closed: Event, is_wanted: Callable[[TimedTrial], bool]
    ) -> TimedTrial:
        def poll() -> None:
            if closed.is_set() or not is_wanted(trial):
                raise _Cancelled

        trial = TimedTrial(self._start, self._workload, self._properties, schedule, poll)
        return trial
