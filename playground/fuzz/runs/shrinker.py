"""Simplifies a run that failed, without leaving the model.

The search for a simpler run is that of `model_checker.traces.minimise`, which proposes edited runs.
This module tries each with the fuzzer's caches and limits, and says whether it still fails in the
same way. For a missed goal, that takes a liveness check at the end of every attempt. The goal is a
*hang* if it is missed once the faults stop, and a *stall* if further requests do not help either.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from copy import copy

from playground.core import Action, Ask, Envelope, Fire, Tick
from playground.fuzz.runs.convergence import Hang, Stall, converge, stall
from playground.fuzz.runs.fuzzer import Fuzzer
from playground.model_checker.errors import Raised
from playground.model_checker.traces.minimise import shrink_run
from playground.model_checker.traces.replay import Actions, Ended, replay
from playground.model_checker.walks.runner import Run
from playground.model_checker.walks.safety import Checker, Violated
from playground.model_checker.walks.tally import Failure
from playground.protocol import Pid


class Shrinker:
    """Replays parts of a failed run. `stall`, `hang` and `raised` describe the last that failed.

    `accept` and `accept_hang` may demand more than that a run misses the same goal.
    """

    def __init__(
        self,
        fuzzer: Fuzzer,
        failure: Failure,
        accept: Callable[[Stall], bool] = lambda _: True,
        accept_hang: Callable[[Hang], bool] = lambda _: True,
    ) -> None:
        self.accept = accept
        self.accept_hang = accept_hang
        self._runner = fuzzer.runner
        self.limits = fuzzer.limits
        self.failure = failure
        planned = fuzzer.plan.properties
        # A failure of the kind "liveness" is a stall.
        if failure.kind in ("liveness", "hang"):  # all goals affect how a run settles
            properties = [p for p in planned if p.kind == "eventually"]
        else:
            properties = [p for p in planned if p.kind != "eventually" and p.name == failure.name]
        self._checker = Checker(self._runner.behaviour, properties)
        self.stall: Stall | None = None
        self.hang: Hang | None = None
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
        """Take an action if it is allowed, and return whether it was. Raises Ended once the run
        fails: with its actions if that is the failure being shrunk, and otherwise with None.
        """
        try:
            if not (self._shrinker.limits.allows(self._run, action) and self._is_in_turn(action)):
                return False
            self._run.apply(action)
        except Violated:
            raise Ended(tuple(self._run.log)) from None
        except Raised as raised:
            if self._shrinker.failure.kind != "exception":
                raise Ended(None) from None
            self._shrinker.raised = raised
            raise Ended(raised.actions) from None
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
        match self._shrinker.failure.kind:
            case "hang":
                return self._conclude_hang()
            case "liveness":
                return self._conclude_stall()
        return None

    def _conclude_stall(self) -> Actions | None:
        shrinker = self._shrinker
        try:
            found = stall(self._run.fork(), shrinker.limits)
        except Raised:
            return None
        if found is None or found.goal.name != shrinker.failure.name or not shrinker.accept(found):
            return None
        shrinker.stall = found
        return tuple(self._run.log)

    def _conclude_hang(self) -> Actions | None:
        try:
            found = converge(self._run.fork(), self._shrinker.limits, retry=False)
        except Raised:
            return None
        hang = found.find_hang(self._shrinker.failure.name)
        if hang is None or not self._shrinker.accept_hang(hang):
            return None
        self._shrinker.hang = hang
        return tuple(self._run.log)

    def _is_in_turn(self, action: Action) -> bool:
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
