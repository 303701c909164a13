"""Simplifies a run that failed, without leaving the model.

The search for a simpler run is that of `model_checker.traces.minimise`, which proposes edited runs.
This module tries each with the fuzzer's caches and limits, and says whether it still fails in the
same way. For a missed goal, that takes a liveness check at the end of every attempt.
"""

from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from copy import copy
from itertools import chain

from playground.checking.fuzz.runs.fuzzer import Fuzzer
from playground.checking.model_checker.errors import Raised
from playground.checking.model_checker.random_runs.runner import Run
from playground.checking.model_checker.random_runs.safety import Checker, Violated
from playground.checking.model_checker.random_runs.tally import Failure
from playground.checking.model_checker.traces.minimise import shrink_run
from playground.checking.model_checker.traces.replay import Actions, AttemptEnded, replay
from playground.core import Action, Ask, Envelope, Fire, Tick
from playground.protocol import Pid


def shrink_miss[Miss](
    fuzzer: Fuzzer, failure: Failure, find: Callable[[Run], Miss | None]
) -> Iterator[Miss]:
    """Yield how a run misses a goal, if it does, and then how ever simpler ones do. `find` says
    that for the end of a run, which it may continue.
    """
    latest: list[Miss] = []

    def misses(run: Run) -> bool:
        found = find(run)
        if found is not None:
            latest[:] = [found]
        return found is not None

    shrinker = Shrinker(fuzzer, failure, misses)
    failing = shrinker.find_failing_prefix(failure.actions)
    if failing is not None:
        for _ in chain([failing], shrinker.shrink(failing)):
            yield from latest


class Shrinker:
    """Replays parts of a failed run. `raised` is the exception of the last that had one.

    `misses` tells whether a run, which it may continue, misses the failure's goal.
    """

    def __init__(
        self, fuzzer: Fuzzer, failure: Failure, misses: Callable[[Run], bool] | None = None
    ) -> None:
        self.misses = misses
        self._runner = fuzzer.runner
        self.limits = fuzzer.limits
        self.failure = failure
        planned = fuzzer.plan.properties
        if misses:  # all goals affect how a run settles
            properties = [p for p in planned if p.kind == "eventually"]
        else:
            properties = [p for p in planned if p.kind != "eventually" and p.name == failure.name]
        self._checker = Checker(self._runner.behaviour, properties)
        self.raised: Raised | None = None

    def shrink(self, actions: Actions) -> Iterator[Actions]:
        """Yield ever simpler runs that fail in the same way."""
        return shrink_run(self._begin, actions)

    def find_failing_prefix(self, actions: Sequence[Action]) -> Actions | None:
        """Return those of the actions that can be taken, up to the failure; None without one."""
        try:
            Run(self._runner, self._checker).check()
        except Violated:  # already in the initial state
            return ()
        return replay(self._begin(), actions).failing

    def _begin(self) -> _Attempt:
        return _Attempt(self, Run(self._runner, self._checker))


class _Attempt:
    """An attempt that steps by the fuzzer's cached reactions, within its limits."""

    def __init__(self, shrinker: Shrinker, run: Run) -> None:
        self.model = run.model
        self._shrinker = shrinker
        self._run = run

    def take(self, action: Action) -> bool:
        """Take an action if it is allowed, and return whether it was. Raises AttemptEnded once the
        run fails: with its actions if that is the failure being shrunk, and otherwise with None.
        """
        try:
            if not (self._shrinker.limits.allows(self._run, action) and self._is_timely(action)):
                return False
            self._run.apply(action)
        except Violated:
            raise AttemptEnded(tuple(self._run.log)) from None
        except Raised as raised:
            if self._shrinker.failure.kind != "exception":
                raise AttemptEnded(None) from None
            self._shrinker.raised = raised
            raise AttemptEnded(raised.actions) from None
        return True

    def in_flight(self) -> list[Envelope]:
        return self._run.network[:]

    def timers(self, pid: Pid) -> list[Fire]:
        return self._run.timers(pid)

    def fork(self) -> _Attempt:
        other = copy(self)
        other._run = self._run.fork()
        return other

    def conclude(self) -> Actions | None:
        """Return the actions taken, if the run misses the same goal once its faults stop."""
        misses = self._shrinker.misses
        with suppress(Raised):
            if misses and misses(self._run.fork()):
                return tuple(self._run.log)
        return None

    def _is_timely(self, action: Action) -> bool:
        """Keep the order of inputs that the strategies keep: a client waits for its answer, and in
        rounds the workload comes first.

        Shrinking could otherwise move a workload input past the first tick, or give a busy client
        the next input of its program.
        """
        run = self._run
        workload = self._shrinker.limits.plan.inputs.workload
        if isinstance(action, Tick) and action not in run.log:  # the end of the first round
            original = self._shrinker.failure.actions
            early = original[: original.index(action)]
            return all(a in run.log for a in workload if a in early)
        if isinstance(action, Ask) and (program := run.body(action.pid).program):
            return not (program.busy and action.input == program.inputs[0])
        return True
