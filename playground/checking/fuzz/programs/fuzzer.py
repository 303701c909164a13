"""Tries random runs of a program in virtual time, step by step.

A run has a few phases of requests and faults. Then it may settle: the faults stop, and every node
is asked, as in `finish`. That takes many steps, so only some runs settle, unless the workload
promises convergence. Each run has a seed of its own, and starts with new processes.
"""

from collections.abc import Callable
from random import Random

from playground.checking.fuzz.programs.strategy import ProgramStrategy
from playground.checking.fuzz.programs.subject import Subject
from playground.checking.model_checker.traces.replay import Actions
from playground.core import World
from playground.maelstrom.finishing import MAX_STEPS, finish
from playground.maelstrom.run import ProgramViolated, SteppedRun
from playground.maelstrom.settling import Abandoned
from playground.protocol import Property
from playground.values import Record

SETTLING_SHARE = 0.15
"""The share of all steps that may go into settling, where only availability depends on it."""

BRIEF_SETTLING_DIVISOR = 20
"""By how much such settling is cut short, so that one chatty run does not use up that share."""

MAX_PHASES = 4
SHORT_RUNS = 4
"""The most phases of a run, and how many runs may have only one. The first runs are short, because
a short failure shrinks fast."""


class ProgramFailure(Record):
    """A run that violates a property: during its actions, or in the `finish` after them.

    world     at the violation; None if these steps are an attempt that did not repeat it
    settling  the steps of `finish`
    """

    property: Property
    why: str
    actions: Actions
    finish: bool
    world: World | None = None
    settling: Actions = ()


def describe_failure(
    run: SteppedRun, violated: ProgramViolated, length: int | None
) -> ProgramFailure:
    """Record a run's failure. `length` is the number of steps before `finish`, if it has begun."""
    broken = violated.property
    actions = tuple(run.actions)
    why = broken.why(broken(run.world))
    settling = () if length is None else actions[length:]
    return ProgramFailure(broken, why, actions[:length], length is not None, run.world, settling)


class ProgramFuzzer:
    """Makes one run after another. `poll` is called often, and may raise to end the work.

    settled            the number of runs that have settled
    is_in_first_check  whether the first run to settle is doing so now. The caller lets it exceed
                       the budget, or a slow failure would be a pass
    _settles_quickly   whether the last run that tried to settle did so within its steps
    """

    def __init__(self, subject: Subject) -> None:
        self._subject = subject
        self._start = subject.start.world
        self.poll: Callable[[], None] = lambda: None
        self.runs = 0
        self.settled = 0
        self.is_in_first_check = False
        self._steps = 0
        self._settling_steps = 0
        self._settles_quickly = False
        self._run: SteppedRun | None = None

    @property
    def steps(self) -> int:
        return self._steps + (len(self._run.actions) if self._run else 0)

    def attempt(self) -> ProgramFailure | None:
        """Try the next run.  Raises CannotStep."""
        subject = self._subject
        random = Random(f"{subject.seed} {self.runs}")
        self.runs += 1
        run = SteppedRun(self._start, subject.properties, self.poll)
        self._run = run
        length = None  # of the run before it settles
        try:
            least_phases = 1 if self.runs <= SHORT_RUNS else 2
            phases = random.randint(least_phases, min(1 + self.runs // 2, MAX_PHASES))
            ProgramStrategy(run, subject.workload, random, subject.asks).play(phases)
            must_converge = any(each.name == "converged" for each in subject.properties)
            if must_converge or self._settling_steps <= SETTLING_SHARE * self.steps:
                length = len(run.actions)
                self._settle(run, is_essential=must_converge)
                self._settling_steps += len(run.actions) - length
        except ProgramViolated as violated:
            if length is not None:
                subject.checks.count_ending(run.operations)
            return describe_failure(run, violated, length)
        finally:
            self._steps = self.steps
            self._run = None
            if run.actions:
                subject.checks.count_history(run.operations)
        subject.forget_runs()  # which frees their memory
        return None

    def _settle(self, run: SteppedRun, is_essential: bool) -> None:
        """Settle a run. If that is not essential it gets few steps, unless the last one gave up."""
        subject = self._subject
        gave_up = ""
        is_brief = self._settles_quickly and not is_essential
        self.is_in_first_check = not self._settling_steps and not self.settled
        max_steps = MAX_STEPS // BRIEF_SETTLING_DIVISOR if is_brief else MAX_STEPS
        try:
            finish(run, subject.workload, max_steps)
        except Abandoned as error:
            gave_up = str(error)
        self.is_in_first_check = False
        if not gave_up:
            self.settled += 1
        self._settles_quickly = not gave_up
        subject.checks.count_ending(run.operations, gave_up)
