"""Timed runs of a program as a campaign's Sampler.

A timed run follows a schedule of requests and faults on one clock, as Maelstrom's tests do, and
keeps no worlds. A `TimedTrial` carries out one. A failure is shrunk twice: first as a schedule, and
then as the steps of a session that repeats it.

The classes implement `Sampler` and `Reduction` of `model_checker/random_runs/campaign.py`.
"""

from collections.abc import Callable, Iterable, Iterator
from contextlib import closing
from dataclasses import replace
from itertools import takewhile
from math import inf

from playground.checking.fuzz.finding import Finding
from playground.checking.fuzz.programs.fuzzer import ProgramFailure
from playground.checking.fuzz.programs.pool import TrialPool
from playground.checking.fuzz.programs.reduction import ProgramReduction, limit_time
from playground.checking.fuzz.programs.subject import Subject
from playground.checking.fuzz.programs.timed_report import list_timeline
from playground.checking.fuzz.programs.timed_shrinker import shrink_schedule
from playground.checking.model_checker.errors import Stopped
from playground.checking.model_checker.random_runs.campaign import Budget, Poll, Reason
from playground.checking.model_checker.random_runs.tally import Failure, Tally
from playground.maelstrom.timed.schedule import TimedSchedule
from playground.maelstrom.timed.trial import TimedTrial, TrialResult

SHRINK_SECONDS = 60
REPLAY_SECONDS = 45
HURRIED_REPLAY_SECONDS = 3
"""The time for shrinking a schedule, and for its replay in steps: usually, and after Ctrl-C."""


class TimedSampler:
    """One batch, which ends by itself: once the budget is spent no run starts, but a run that is
    settling goes on, because only a failing one takes long.

    last  the outcome of the last run that ended
    """

    def __init__(
        self, subject: Subject, schedules: Iterable[TimedSchedule], budget: Budget
    ) -> None:
        self._subject = subject
        self._schedules = schedules
        self._budget = budget
        world = subject.start.world
        self.pool = TrialPool(world, subject.workload, subject.properties, budget.jobs)
        self.stopped: Reason | None = None
        self.last: TrialResult | None = None

    def count_steps(self, number: int) -> float:
        """Return the size of batch `number`. An infinite batch is the last one."""
        return inf

    def run_batch(self, number: int, tally: Tally, poll: Poll) -> None:
        budget = self._budget
        pool = self.pool
        deadline = budget.clock() + budget.seconds
        effort = tally.effort

        def count_and_poll() -> None:
            effort.steps = pool.steps
            if budget.clock() >= deadline:
                self.stopped = "seconds"
            elif effort.size >= budget.steps:
                self.stopped = "steps"
            poll()

        def is_wanted(trial: TimedTrial) -> bool:
            """Return whether a run may go on. One must end, or a slow start would be a pass."""
            is_first = self.last is None and budget.seconds > 0
            return self.stopped != "seconds" or trial.is_settling or is_first

        schedules = takewhile(lambda _: self.stopped is None, self._schedules)
        with closing(pool.run(schedules, count_and_poll, is_wanted)) as outcomes:
            for outcome in outcomes:
                self.last = outcome
                effort.runs += 1
                effort.steps = pool.steps
                if outcome.has_settled:
                    effort.liveness_checks += 1
                self._count_checks(outcome)
                if violation := outcome.violation:
                    tally.note(Failure("safety", violation.property.name, outcome.actions))
                    return

    def _count_checks(self, outcome: TrialResult) -> None:
        checks = self._subject.checks
        ops = outcome.operations
        if outcome.is_delayed:  # the machine may have caused the failed requests, so leave them out
            ops = [op for op in ops if op.outcome == "ok"]
        checks.count_history(ops, outcome.undecided)
        if outcome.has_settled or outcome.abandoned:
            checks.count_ending(ops, outcome.abandoned, sees_storms=False)

    def reduce(self, failure: Failure) -> _TimedReduction:
        assert self.last is not None
        return _TimedReduction(self._subject, self.pool, self.last, self._budget.clock)


class _TimedReduction:
    """Shrinks the schedule, and then repeats the run as steps, which a user can replay and undo."""

    def __init__(
        self, subject: Subject, pool: TrialPool, outcome: TrialResult, clock: Callable[[], float]
    ) -> None:
        self._subject = subject
        self._pool = pool
        self._outcome = outcome
        self._clock = clock
        self._stepped = self._prepare_steps()

    def _prepare_steps(self) -> ProgramReduction:
        """Return a reduction without steps yet. A violation without a time came after the faults
        had stopped, so a session needs `finish` to repeat it.
        """
        violation = self._outcome.violation
        assert violation is not None
        found = ProgramFailure(
            violation.property, violation.why, actions=(), finish=violation.at is None
        )
        return ProgramReduction(self._subject, found, self._clock)

    def shrink(self, poll: Poll) -> Iterator[int]:
        limited = limit_time(poll, self._clock, SHRINK_SECONDS)
        is_minimal = True
        try:
            for simpler in shrink_schedule(self._outcome, self._pool, limited):
                self._outcome = simpler
                yield len(simpler.actions)
        except Stopped:
            is_minimal = False
        except KeyboardInterrupt:  # without steps there would be nothing to save
            self._repeat(poll, HURRIED_REPLAY_SECONDS)
            raise
        self._repeat(poll, REPLAY_SECONDS)
        yield from self._stepped.shrink(poll)
        # In real time only the schedule is shrunk, so the result is minimal only if that has ended.
        if self._subject.real_time and not is_minimal:
            raise Stopped

    def _repeat(self, poll: Poll, seconds: float) -> None:
        self._stepped = self._prepare_steps()
        outcome = self._outcome
        limited = limit_time(poll, self._clock, seconds)
        self._stepped.repeat(outcome.actions, limited, outcome.stale_answers > 0)

    def confirm(self, minimal: bool) -> Finding:
        return replace(self._stepped.confirm(minimal), timeline=list_timeline(self._outcome))
