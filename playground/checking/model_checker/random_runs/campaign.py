"""The loop behind all random testing: sample within a budget, shrink a failure, and confirm it.

The fuzzer, the fuzzer of programs and `search --walks` are Samplers: they differ in how they make
runs and replay them, and leave the rest to a Campaign.

A sampler's work is a sequence of numbered *batches*, each of which depends only on its number. The
steps of the budget are dealt out to the batches in that order, and the tallies are added up in that
order, as far as the first batch with a decisive failure. So the result is the same wherever each
batch ran, unless the time runs out first.

A `Tally` is what a batch has done and found. A failure is decisive if no later batch could give a
better result, as with a safety violation; see `Campaign._record`.
"""

from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from math import inf
from time import sleep
from typing import Literal, NamedTuple, Protocol

from playground.checking.model_checker.alarm import pause_alarms
from playground.checking.model_checker.errors import Stopped
from playground.checking.model_checker.random_runs.tally import Effort, Failure, Tally
from playground.checking.model_checker.timekeeping import (
    count_seconds_left,
    is_overdue,
    read_clock,
    stop_if_overdue,
)

Poll = Callable[[], None]
"""A function that work calls often, and that may raise an exception to end it."""

Reason = Literal["seconds", "steps", "interrupt", "cluster"]

SHRINKING_SHARE = 0.25
"""The share of a given time limit that is kept for shrinking, once a run has failed. The search for
a more useful failure would otherwise always last until the deadline.
"""

IDLE_SECONDS = 0.05
"""The pause between two polls while only other processes are working."""


@dataclass(frozen=True)
class Budget:
    """The time, steps and processes that a campaign may use. Shrinking ends at the deadline.

    patience  the time after which a single call of protocol code that does not return ends it
    """

    seconds: float = 20
    steps: float = inf
    jobs: int = 1
    cluster: str = ""
    clock: Callable[[], float] = read_clock
    patience: float = inf


class Batch(NamedTuple):
    """A batch's number, and the steps of the budget that the earlier batches leave to it."""

    number: int
    allowance: float


class Reduction[R](Protocol):
    """Shrinks a failure, and then confirms it as a counterexample."""

    def shrink(self, poll: Poll) -> Iterator[int]:
        """Yield the length of the failing run whenever it changes. Stopped ends this early."""

    def confirm(self, minimal: bool) -> R:
        """Replay the run in its last form. `minimal` says whether shrinking ran to its end."""


class Sampler[R](Protocol):
    """A source of random runs."""

    def count_steps(self, number: int) -> float:
        """Return the size of a batch. An infinite batch is the last one."""

    def run_batch(self, number: int, tally: Tally, poll: Poll) -> None:
        """Run a batch up to its first safety violation. `tally` includes every finished run."""

    def reduce(self, failure: Failure) -> Reduction[R]:
        """Prepare to shrink and confirm a failure."""


class Report(NamedTuple):
    """The tally so far of a batch in another process."""

    number: int
    tally: Tally
    done: bool


class Workers(Protocol):
    """Other processes that run batches.

    size      the number of batches that run at once, including the one here if `is_local`
    is_local  the processes share this machine, so this one runs batches too
    """

    size: int
    is_local: bool

    def has_room(self) -> bool:
        """Return whether a worker is free."""

    def submit(self, batch: Batch) -> None:
        """Start a batch on a free worker."""

    def collect(self, last: float, is_final: bool) -> list[Report]:
        """Return the new reports, and cancel the batches after number `last`. Most calls may do
        nothing, to save time, but not the final one.
        """


class Status(NamedTuple):
    """A progress update.

    failed     some run has failed
    shrinking  the length of the failing run, once it is being shrunk
    decided    the failure needs no further search, but an earlier batch is still running
    """

    effort: Effort
    seconds: float
    failed: bool
    shrinking: int | None = None
    decided: bool = False

    def __str__(self) -> str:
        if self.shrinking is not None:
            return f"found a failure; shrinking it, now {self.shrinking:,} events"
        found = "; found a failure, still looking for a safety violation" if self.failed else ""
        if self.decided:
            found = "; found a violation, finishing the earlier runs (Ctrl-C skips them)"
        return f"{self.effort.runs:,} runs, {self.effort.steps:,} events{found}"


class _Enough(Exception):
    """Ends a batch, but not the campaign."""


def run_within(sampler: Sampler[object], batch: Batch, tally: Tally, poll: Poll) -> None:
    """Run a batch until it ends or has used its allowance."""

    def poll_within_allowance() -> None:
        poll()
        if tally.effort.size >= batch.allowance:
            raise _Enough

    with suppress(_Enough):
        sampler.run_batch(batch.number, tally, poll_within_allowance)


class Campaign[R]:
    """Call `sample`, then `conclude`. `progress` may raise Stopped, which acts like Ctrl-C.

    stopped  why sampling ended, unless a failure or the end of the batches did
    seconds  the time that sampling took
    workers  the number of processes that were available to it
    busy     the most that ran batches at the same time
    """

    def __init__(
        self, sampler: Sampler[R], budget: Budget, progress: Callable[[Status], None]
    ) -> None:
        self._sampler = sampler
        self._budget = budget
        self._progress = progress
        self._began = budget.clock()
        self._next = Batch(0, budget.steps)
        self._tallies: dict[int, Tally] = {}
        self._running: set[int] = set()  # the numbers of the batches in other processes
        self._decisive = inf  # the number of the first batch with a decisive failure
        self._others = Tally()  # the sum of all batches but the one that runs here
        self._here = Tally()  # that of the batch that runs in this process
        self._workers: Workers | None = None
        self.stopped: Reason | None = None
        self.seconds = 0.0
        self.workers = 1
        self.busy = 1

    @property
    def tally(self) -> Tally:
        numbers = sorted(number for number in self._tallies if number <= self._decisive)
        return sum((self._tallies[number] for number in numbers), Tally())

    def sample(self, workers: Workers | None = None) -> None:
        """Run batches until a decisive failure, or the end of the budget or of the batches."""
        self._began = self._budget.clock()
        try:
            # Most bugs show in the first batch, before a new process could have started. So local
            # workers are hidden from `_poll`, which would start them, until that batch has ended.
            self._workers = None if workers is None or workers.is_local else workers
            self._run_here()
            self._workers = workers
            while self._has_next() or self._is_awaiting_batch():
                self.workers = workers.size if workers else 1
                if self._has_next() and (workers is None or workers.is_local):
                    self._run_here()
                else:
                    self._poll()
                    sleep(IDLE_SECONDS)
            if self._decisive == inf and self.tally.effort.size >= self._budget.steps:
                self.stopped = "steps"
        except KeyboardInterrupt, Stopped:
            self.stopped = self.stopped or ("seconds" if is_overdue() else "interrupt")
        self.seconds = self._budget.clock() - self._began

    @pause_alarms()
    def conclude(self) -> R | None:
        """Shrink and confirm the failure, if there is one. Ctrl-C and the deadline end only the
        shrinking.
        """
        tally = self.tally
        if tally.failure is None:
            return None
        reduction = self._sampler.reduce(tally.failure)
        length = len(tally.failure.actions)
        minimal = False

        def poll() -> None:
            stop_if_overdue()
            self._progress(Status(tally.effort, self._budget.clock() - self._began, True, length))

        with suppress(KeyboardInterrupt, Stopped):
            for shorter in reduction.shrink(poll):
                length = shorter
            minimal = True
        return reduction.confirm(minimal)

    def _has_next(self) -> bool:
        return self._decisive == inf and self._next.allowance > 0

    def _is_awaiting_batch(self) -> bool:
        """Return whether another process runs a batch that still counts for the result."""
        return any(number <= self._decisive for number in self._running)

    def _take_next(self) -> Batch:
        """Return the next batch, and deduct its size from the steps that are left."""
        batch = self._next
        size = self._sampler.count_steps(self._next.number)
        self._next = Batch(batch.number + 1, 0 if size == inf else batch.allowance - size)
        return batch

    def _run_here(self) -> None:
        """Run the next batch in this process, until it ends or an earlier one is decisive."""
        batch = self._take_next()
        tally = self._here = Tally()

        def poll() -> None:
            self._poll()
            if batch.number > self._decisive:
                raise _Enough

        try:
            run_within(self._sampler, batch, tally, poll)
        finally:
            self._here = Tally()
            self._record(Report(batch.number, tally, True))

    def _record(self, report: Report) -> None:
        """Keep a batch's tally. A safety violation is decisive, as is an exception in the first
        batch. A stall or a rare exception is often a symptom of a safety bug, whose counterexample
        is more useful, unless the sampler says that the matter is settled.
        """
        number, tally, done = report
        self._tallies[number] = tally
        if done:
            self._running.discard(number)
        if (
            tally.has_found("safety")
            or tally.settled
            or (number == 0 and tally.has_found("exception"))
        ):
            self._decisive = min(self._decisive, number)
        self._others = self.tally

    def _poll(self) -> None:
        """Serve the workers, report progress, and raise Stopped once the time is up."""
        seconds = self._budget.clock() - self._began
        is_late = seconds >= self._budget.seconds
        if (workers := self._workers) is not None:
            for report in workers.collect(self._decisive, is_late):
                self._record(report)
            while not is_late and self._has_next() and workers.has_room():
                batch = self._take_next()
                workers.submit(batch)
                self._running.add(batch.number)
                self.workers = workers.size
                running_here = 1 if workers.is_local else 0
                self.busy = max(self.busy, len(self._running) + running_here)
        others = self._others
        here = self._here
        failed = others.failure is not None or here.failure is not None
        effort = others.effort + here.effort
        self._progress(Status(effort, seconds, failed, decided=self._decisive < inf))
        if is_late or (failed and self._is_time_to_shrink(seconds)):
            self.stopped = "seconds"
            raise Stopped

    def _is_time_to_shrink(self, seconds: float) -> bool:
        """Check whether little is left of a given limit, after sampling for these seconds."""
        left = count_seconds_left()
        return left < SHRINKING_SHARE * (seconds + left)
