"""Finds short runs that exercise a change, to tell which faults and inputs a search of it needs.

`findings.exercise` defines a change's targets. A fixed number of the fuzzer's steps shows which
targets runs can reach. The shortest run to a target is then shrunk like a counterexample, and the
faults that are left are those that the target needs.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import suppress
from random import Random

from playground.checking.findings.exercise import ChangeCoverage, Target
from playground.checking.fuzz.planning import Scope, make_plan
from playground.checking.fuzz.runs import phases
from playground.checking.fuzz.runs.adversary import Adversary
from playground.checking.fuzz.runs.guidance.guide import Guide
from playground.checking.fuzz.runs.limits import Limits
from playground.checking.model_checker.errors import Raised
from playground.checking.model_checker.random_runs.reach import Meter
from playground.checking.model_checker.random_runs.runner import Run, Runner, node_of
from playground.checking.model_checker.random_runs.safety import Checker
from playground.checking.model_checker.random_runs.transitions import Transitions
from playground.checking.model_checker.traces.minimise import shrink_run
from playground.checking.model_checker.traces.replay import Actions, AttemptEnded
from playground.core import Action, Ask, Crash, Deliver, Envelope, Fire, Recover, Tick
from playground.protocol import Pid
from playground.protocol.detector import Oracle
from playground.protocol.membership import NewView
from playground.session.session import Session

PROBE_STEPS = 1_500
"""The steps of the random runs. A target that is rarer is beyond a complete search too."""


class Probe:
    """Random runs from a session's state. `runs` has the shortest that reached each target."""

    def __init__(self, session: Session, scope: Scope, exercise: ChangeCoverage) -> None:
        self.plan = make_plan(session.fork(), scope)
        self.limits = Limits(self.plan)
        self.runs: dict[Target, Actions] = {}
        self._exercise = exercise
        self._random = Random(scope.seed)
        self._runner = Runner(Transitions(self.plan.start, Meter(self.plan.start)))
        self._checker = Checker(self._runner.behaviour, ())

    def sample(self) -> Iterator[None]:
        """Make the runs, and yield after each, so that the caller can keep to its time."""
        guide = Guide(self.plan, self._runner, self._random)
        steps = 0
        while steps < PROBE_STEPS:
            adversary = Adversary(Run(self._runner, self._checker), self.limits, self._random)
            with suppress(Raised):  # a search or the fuzzer reports it
                phases.begin_run(adversary, checks_liveness=False)
                guide.follow(adversary, deep=True)
                phases.explore_afresh(adversary, guide, checks_liveness=False)
            steps += len(adversary.run.log) + 1
            if not adversary.twins:  # the model has none, so their runs can't be replayed
                self._note_targets(adversary.run.log)
            yield

    def _note_targets(self, actions: Sequence[Action]) -> None:
        run = self.begin_run()
        with suppress(Raised):
            for action in actions:
                for target in self.take(run, action):
                    if target not in self.runs or len(run.log) < len(self.runs[target]):
                        self.runs[target] = tuple(run.log)

    def shrink(self, target: Target) -> Iterator[Actions]:
        """Yield ever simpler runs to a target that some run has reached."""
        yield self.runs[target]
        yield from shrink_run(lambda: _Attempt(self, self.begin_run(), target), self.runs[target])

    def split_inputs(self, actions: Actions) -> tuple[tuple[Ask, ...], bool]:
        """Return the inputs of a run that may come at any time, and whether it also has a report
        that is true only after a crash. A client's later inputs are part of its first.
        """
        start = self.begin_run()
        run = self.begin_run()
        asks = []
        for action in actions:
            if isinstance(action, Ask) and action != run.next_input(action.pid):
                asks.append(action)
            run.apply(action)
        reports = [ask for ask in asks if isinstance(ask.input, Oracle | NewView)]
        late = [ask for ask in reports if not self.limits.allows(start, ask)]
        return tuple(ask for ask in asks if ask not in late), bool(late)

    def choose_input(self, asks: Sequence[Ask]) -> Ask | None:
        """Return an input of the workload that is missing, or else a request like one of those, at
        a node that has had the fewest.
        """
        inputs = self.plan.inputs
        used = {(ask.pid, type(ask.input)) for ask in asks}
        if unused := [ask for ask in inputs.workload if (ask.pid, type(ask.input)) not in used]:
            return unused[0]
        asked = Counter(ask.pid for ask in asks)
        for request in sorted(inputs.repeats, key=lambda each: asked[each.pid]):
            serial = phases.MAX_INPUTS + len(asks)  # selects a value that no random run has
            with suppress(ValueError):  # the input's class refuses the values
                if (drawn := request.draw(self._random, serial)) not in asks:
                    return drawn
        return None

    def begin_run(self) -> Run:
        return Run(self._runner, self._checker)

    def take(self, run: Run, action: Action) -> set[Target]:
        """Take an action, and return the targets that it reaches. Raises Raised."""
        behaviour = self._runner.behaviour
        reached: set[Target] = set()
        for pid in _list_acting_nodes(run, action):
            i = self._runner.index[pid]
            reached |= self._exercise.measure(behaviour, i, run.body(pid), action, run.now)
        run.apply(action)
        return reached


def _list_acting_nodes(run: Run, action: Action) -> list[Pid]:
    """Return the nodes whose code an action may run, or whose fields it may reset."""
    if isinstance(action, Tick):
        return run.running_nodes()
    return [node_of(action)] if isinstance(action, Deliver | Fire | Ask | Crash | Recover) else []


class _Attempt:
    """A replay that ends when it reaches a target. It is a `replay.ShrinkAttempt`."""

    def __init__(self, probe: Probe, run: Run, target: Target) -> None:
        self.model = run.model
        self._probe = probe
        self._run = run
        self._target = target

    def take(self, action: Action) -> bool:
        limits = self._probe.limits
        try:
            if not limits.allows(self._run, action):
                return False
            reached = self._probe.take(self._run, action)
        except Raised:
            raise AttemptEnded(None) from None
        if self._target in reached:
            raise AttemptEnded(tuple(self._run.log))
        return True

    def in_flight(self) -> list[Envelope]:
        return self._run.network[:]

    def timers(self, pid: Pid) -> list[Fire]:
        return self._run.timers(pid)

    def fork(self) -> _Attempt:
        return _Attempt(self._probe, self._run.fork(), self._target)

    def conclude(self) -> None:
        return None
