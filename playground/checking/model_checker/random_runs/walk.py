"""Random walks, for state spaces that are too large to search exhaustively.

A walk starts in the first world and takes random steps (`uniform`) on a `Run`, which checks the
properties after each. No visited states are stored, so a result is never complete. Each walk draws
from a generator that is seeded with the seed and the walk's number, so it is the same on whichever
worker it runs. A violation is shrunk and confirmed by `core.step` before it is reported.
"""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from math import inf
from random import Random

from playground.checking.model_checker.errors import SearchError, Stopped
from playground.checking.model_checker.faults import Faults
from playground.checking.model_checker.packed.behaviour import Behaviour
from playground.checking.model_checker.random_runs.campaign import (
    Budget,
    Campaign,
    Poll,
    Reason,
    Status,
)
from playground.checking.model_checker.random_runs.runner import Run, Runner
from playground.checking.model_checker.random_runs.safety import Checker, Violated
from playground.checking.model_checker.random_runs.tally import Effort, Failure, Tally
from playground.checking.model_checker.random_runs.uniform import UniformStrategy
from playground.checking.model_checker.result import (
    Bound,
    Bounds,
    Minimality,
    Progress,
    Result,
    Violation,
)
from playground.checking.model_checker.start import narrow_observations, validate_bounds
from playground.checking.model_checker.traces.minimise import shrink_trace
from playground.core import Action, World
from playground.protocol import Property
from playground.protocol.observations import InFlight, OfOutputs
from playground.values import pause_gc

DEFAULT_DEPTH = 200
"""The default maximum length of a walk."""

_BOUNDS: dict[Reason | None, Bound] = {
    "steps": "states",
    "seconds": "seconds",
    "interrupt": "interrupt",
    None: "walks",
}
"""The bound that a result names, by the reason for which the campaign has stopped."""


def walk(
    start: World,
    properties: Iterable[Property] = (),
    faults: Faults = Faults(),
    bounds: Bounds = Bounds(),
    *,
    walks: int = 1_000,
    first: int = 0,
    seed: int = 0,
    exact: bool = False,
    copies: bool = False,
    progress: Callable[[Progress], None] = lambda _: None,
) -> Result:
    """Take random walks of up to `bounds.depth` steps, each drawn from all enabled steps.

    A counterexample is shrunk until it is 1-minimal. The same seed gives the same walks; `first` is
    the number of the first one. Raises the same errors as `run`.

    exact   make every core action a separate step, including those irrelevant to safety
    copies  links duplicate: any message that was sent may arrive any number of times
    """
    properties = tuple(properties)
    start = narrow_observations(start, properties)
    validate_bounds(start, faults, bounds, copies)
    if faults.reports != 0:
        raise SearchError("random walks give no reports; leave them out, or use fuzz")
    walker = _Walker(
        start, properties, faults, bounds, range(first, first + walks), seed, exact, copies
    )
    steps = inf if bounds.states is None else bounds.states
    seconds = inf if bounds.seconds is None else bounds.seconds

    def relay(status: Status) -> None:
        taken = status.effort.steps
        progress(Progress(taken + 1, taken, walker.depth, 0, status.seconds))

    campaign = Campaign(walker, Budget(seconds, steps), relay)
    with pause_gc():
        campaign.sample()
        return walker.build_result(campaign, campaign.conclude())


@dataclass
class _Reduction:
    """Shrinks a walk by replays in the core, each of which confirms it."""

    start: World
    broken: Property
    actions: tuple[Action, ...]

    def shrink(self, poll: Poll) -> Iterator[int]:
        for shorter in shrink_trace(self.start, self.actions, self.broken):
            self.actions = shorter
            yield len(shorter)

    def confirm(self, minimal: bool) -> Violation:
        kind: Minimality = "1-minimal" if minimal else "long"
        return Violation.of(self.start, self.broken, self.actions, kind)


@dataclass
class _Walker:
    """Takes the walks with these `numbers` as a single batch, and records what they covered.

    It is a `campaign.Sampler`, which documents `count_steps`, `run_batch` and `reduce`.
    """

    start: World
    properties: tuple[Property, ...]
    faults: Faults
    bounds: Bounds
    numbers: range
    seed: int
    exact: bool
    copies: bool

    def __post_init__(self) -> None:
        self.depth = 0
        self._finished = 0  # the walks that have been taken to their end
        self._runner = Runner(Behaviour(self.start))
        self._checker = Checker(self._runner.behaviour, self.properties)
        self._unreached = self._checker.goals
        observed = self.start.rules.observed
        self._unobserved = {o for o in observed if not isinstance(o, InFlight | OfOutputs)}
        self._broken: Property | None = None
        self._is_full = False  # whether the memory limit was reached

    def count_steps(self, number: int) -> float:
        return inf

    def run_batch(self, number: int, tally: Tally, poll: Poll) -> None:
        def poll_within_memory() -> None:
            poll()
            limit = self.bounds.memory
            if limit is not None and self._runner.behaviour.bytes + self._checker.bytes >= limit:
                self._is_full = True
                raise Stopped

        self._runner.poll = poll_within_memory
        for each in self.numbers:
            run = Run(self._runner, self._checker)
            random = Random(f"{self.seed} {each}")
            strategy = UniformStrategy(run, self.faults, random, self.exact, self.copies)
            try:
                self._take(run, strategy, tally.effort)
            except Violated as violated:
                self._broken = violated.property
                tally.note(Failure("safety", violated.property.name, tuple(run.log)))
                return
            self._finished += 1
            poll_within_memory()

    def reduce(self, failure: Failure) -> _Reduction:
        assert self._broken is not None
        return _Reduction(self.start, self._broken, failure.actions)

    def _take(self, run: Run, strategy: UniformStrategy, effort: Effort) -> None:
        """Take one walk. Raises Violated, Raised or Stopped."""
        try:
            run.check()
            self._note_goals(run)
            for depth in range(self.bounds.depth or DEFAULT_DEPTH):
                if not strategy.step():
                    break
                effort.steps += 1
                self.depth = max(self.depth, depth + 1)
                self._note_goals(run)
        finally:
            observed = zip(self.start.rules.observed, run.ghosts, strict=True)
            self._unobserved -= {observation for observation, facts in observed if facts}

    def _note_goals(self, run: Run) -> None:
        if self._unreached:
            state = run.snapshot()
            self._unreached = [goal for goal in self._unreached if not goal.holds(state)]

    def build_result(self, campaign: Campaign[Violation], violation: Violation | None) -> Result:
        behaviour = self._runner.behaviour
        steps = campaign.tally.effort.steps
        stopped = "memory" if self._is_full else _BOUNDS[campaign.stopped]
        safety = [p for p in self.properties if p.kind != "eventually"]
        return Result(
            outcome="violation" if violation else "bounded",
            start=behaviour.start,
            states=steps + 1,
            transitions=steps,
            depth=self.depth,
            frontier=0,
            seconds=campaign.seconds,
            calls=behaviour.calls,
            stopped=None if violation else stopped,
            violation=violation,
            never_reached=tuple(goal.property.name for goal in self._unreached),
            unseen=tuple(p.name for p in safety if p.sees and self._unobserved.issuperset(p.sees)),
            behaviour=behaviour,
            walks=self._finished,
        )
