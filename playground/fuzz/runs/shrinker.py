"""Shortens a run that failed, without leaving the model."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from playground.core import Action, Ask, Deliver, Drop, Duplicate, Elapse, Tick
from playground.fuzz.runs.convergence import Stall, stall
from playground.fuzz.runs.fuzzer import Failure, Fuzzer
from playground.model_checker.errors import Raised
from playground.model_checker.traces.minimise import delta_debug
from playground.model_checker.walks.runner import Run
from playground.model_checker.walks.safety import Checker, Violated

Actions = tuple[Action, ...]


class Shrinker:
    """Replays parts of a failed run. `stall` and `raised` describe the latest failed replay."""

    def __init__(self, fuzzer: Fuzzer, failure: Failure) -> None:
        self._runner, self._limits, self._failure = fuzzer.runner, fuzzer.limits, failure
        liveness = failure.kind == "liveness"
        properties = [
            p
            for p in fuzzer.plan.properties
            if (p.kind == "eventually") == liveness and (liveness or p.name == failure.name)
        ]
        self._checker = Checker(self._runner.behaviour, properties)
        self._adapted = False
        self.stall: Stall | None = None
        self.raised: Raised | None = None

    def shrink(self, actions: Actions) -> Iterator[Actions]:
        """Yield ever shorter runs that fail in the same way."""
        while True:
            for actions in delta_debug(actions, self.find_failing_prefix):  # noqa: B020 - continues from the last
                yield actions
            results = map(self.find_failing_prefix, _simplifications(actions))
            shorter = next((r for r in results if r is not None and len(r) < len(actions)), None)
            if shorter is None:
                return
            yield (actions := shorter)

    def find_failing_prefix(self, actions: Sequence[Action]) -> Actions | None:
        """Return those of the actions that can be taken, up to the failure; None without one."""
        self._adapted = False
        found = self._replay(actions, adapt=True)
        return self._replay(actions, adapt=False) if found is None and self._adapted else found

    def _replay(self, actions: Sequence[Action], adapt: bool) -> Actions | None:
        run = Run(self._runner, self._checker)
        try:
            run.check()
            for action in actions:
                if self._limits.allows(run, action):
                    if self._is_in_turn(run, action):
                        run.apply(action)
                elif (
                    adapt
                    and (other := _redirect_action(run, action))
                    and self._limits.allows(run, other)
                ):
                    self._adapted = True
                    run.apply(other)
            return self._find_stall(run) if self._failure.kind == "liveness" else None
        except Violated:
            return tuple(run.log)
        except Raised as raised:
            if self._failure.kind != "exception":
                return None
            self.raised = raised
            return raised.actions

    def _is_in_turn(self, run: Run, action: Action) -> bool:
        """Keep the order of inputs that the strategies keep: a client waits for its answer, and in
        rounds the workload comes first."""
        if isinstance(action, Tick) and action not in run.log:
            original = self._failure.actions
            early = original[: original.index(action)]
            return all(a in run.log for a in self._limits.plan.inputs.workload if a in early)
        if isinstance(action, Ask) and (program := run.body(action.pid).program):
            return not (program.busy and action.input == program.inputs[0])
        return True

    def _find_stall(self, run: Run) -> Actions | None:
        taken = tuple(run.log)
        found = stall(run, self._limits)
        if found is None or found.goal.name != self._failure.name:
            return None
        self.stall = found
        return taken


def _redirect_action(run: Run, action: Action) -> Action | None:
    """Redirect an action to the latest message of the same kind on its link.  Removing an election
    changes the term in all later messages, which would otherwise be skipped."""
    if isinstance(action, Deliver | Drop | Duplicate):
        old = action.envelope
        for e in reversed(run.network):
            if (e.src, e.dst, type(e.message)) == (old.src, old.dst, type(old.message)):
                return type(action)(e)
    return None


def _simplifications(actions: Actions) -> Iterator[Actions]:
    """Yield changes that removing adjacent actions cannot make."""
    for i, action in enumerate(actions):
        before, after = actions[:i], actions[i + 1 :]
        if isinstance(action, Elapse) and after and isinstance(after[0], Elapse):
            yield (*before, Elapse(action.by + after[0].by), *after[1:])
        elif isinstance(action, Duplicate) and Deliver(action.envelope) in after:
            first = after.index(Deliver(action.envelope))
            yield (*before, *after[:first], *after[first + 1 :])
