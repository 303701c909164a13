"""Tries random runs of a program in virtual time, step by step."""

from __future__ import annotations

from collections.abc import Callable
from random import Random

from playground.core import World
from playground.fuzz.programs.strategy import ProgramStrategy
from playground.fuzz.programs.subject import Subject
from playground.maelstrom.finishing import MAX_STEPS, finish
from playground.maelstrom.node import Node
from playground.maelstrom.run import SteppedRun, Violated
from playground.maelstrom.settling import Abandoned
from playground.model_checker.traces.replay import Actions
from playground.protocol import Property
from playground.values import Record

SETTLING_SHARE = 0.15
"""The share of all steps that may go into settling, where only availability depends on it."""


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


def describe_failure(run: SteppedRun, violated: Violated, length: int | None) -> ProgramFailure:
    """`length` is the number of steps before `finish`, if that has begun."""
    broken = violated.property
    actions = tuple(run.actions)
    why = broken.why(broken(run.world))
    settling = () if length is None else actions[length:]
    return ProgramFailure(broken, why, actions[:length], length is not None, run.world, settling)


class ProgramFuzzer:
    """Makes one run after another. `poll` is called often, and may raise to end the work."""

    def __init__(self, subject: Subject) -> None:
        self._subject = subject
        self._start = subject.start.world
        self.poll: Callable[[], None] = lambda: None
        self.runs = self.settled = self._steps = self._settling_steps = 0
        self.is_in_first_check = self._settles_quickly = False
        self._run: SteppedRun | None = None

    @property
    def steps(self) -> int:
        return self._steps + (len(self._run.actions) if self._run else 0)

    def attempt(self) -> ProgramFailure | None:
        """Try the next run.  Raises CannotStep."""
        subject = self._subject
        random = Random(f"{subject.seed} {self.runs}")
        self.runs += 1
        pasts = [node.past for node in self._start.all(Node) if node.past]
        known = [dict(past.children) for past in pasts]
        run = self._run = SteppedRun(self._start, subject.properties, self.poll)
        length = None
        try:
            # The first runs are short, because a short failure shrinks fast.
            phases = random.randint(1 + (self.runs > 4), min(1 + self.runs // 2, 4))
            ProgramStrategy(run, subject.workload, random, subject.asks).play(phases)
            eventual = any(each.name == "converged" for each in subject.properties)
            if eventual or self._settling_steps <= SETTLING_SHARE * self.steps:
                length = len(run.actions)
                self._settle(run, is_essential=eventual)
                self._settling_steps += len(run.actions) - length
        except Violated as violated:
            if length is not None:
                subject.checks.count_ending(run.operations)
            return describe_failure(run, violated, length)
        finally:
            self._steps = self.steps
            self._run = None
            if run.actions:
                subject.checks.count_history(run.operations)
        subject.program.stop()
        for past, children in zip(pasts, known, strict=True):
            past.children = children  # frees the run's memory
        return None

    def _settle(self, run: SteppedRun, is_essential: bool) -> None:
        """A check that is not essential gets few steps, unless the one before gave up."""
        subject = self._subject
        gave_up = ""
        is_brief = self._settles_quickly and not is_essential
        self.is_in_first_check = not self._settling_steps and not self.settled
        try:
            finish(run, subject.workload, MAX_STEPS // 20 if is_brief else MAX_STEPS)
        except Abandoned as error:
            gave_up = str(error)
        self.is_in_first_check = False
        self.settled += not gave_up
        self._settles_quickly = not gave_up
        subject.checks.count_ending(run.operations, gave_up)
