"""Looks for a random run to a condition, with every fault and request that the model allows."""

from collections.abc import Callable, Iterator

from playground.checking.fuzz.runs.fuzzer import Fuzzer, count_batch_steps
from playground.checking.fuzz.runs.plan import FuzzPlan
from playground.checking.fuzz.runs.shrinker import Shrinker
from playground.checking.model_checker.errors import SearchError, Stopped
from playground.checking.model_checker.packed.behaviour import Behaviour
from playground.checking.model_checker.random_runs.campaign import Budget, Campaign, Poll, Status
from playground.checking.model_checker.random_runs.tally import Failure, Tally
from playground.checking.model_checker.result import Result, Violation
from playground.core import Action
from playground.values import pause_gc

SHRINK_STEPS = 60_000
"""The step budget for shrinking. A search with the bounds of the run usually replaces it."""


def fuzz_path(
    plan: FuzzPlan,
    seed: int,
    budget: Budget,
    progress: Callable[[Status], None],
    inspect: Callable[[Behaviour], None],
) -> Result:
    """Make random runs until one violates the plan's only property. The result counts events as
    states, like that of random walks. Raises the errors of a search.

    inspect  gets the nodes' states after each batch of runs
    """
    campaign = Campaign(_PathSampler(plan, seed, inspect), budget, progress)
    with pause_gc():
        campaign.sample()
        reached = campaign.conclude()
    steps = campaign.tally.effort.steps
    return Result(
        outcome="violation" if reached else "bounded",
        start=plan.start,
        states=steps,
        transitions=steps,
        depth=len(reached.trace) if reached else 0,
        frontier=0,
        seconds=campaign.seconds,
        calls=0,
        stopped=None if reached or campaign.stopped == "steps" else campaign.stopped,
        violation=reached,
    )


class _PathSampler:
    """A `campaign.Sampler` whose only failures are the path and an exception in a handler."""

    def __init__(self, plan: FuzzPlan, seed: int, inspect: Callable[[Behaviour], None]) -> None:
        self._seed = seed
        self._inspect = inspect
        self._fuzzer = Fuzzer(plan, lambda _: None)

    def count_steps(self, number: int) -> float:
        return count_batch_steps(number)

    def run_batch(self, number: int, tally: Tally, poll: Poll) -> None:
        self._fuzzer.run_batch(self._seed, number, tally, poll)
        self._inspect(self._fuzzer.runner.behaviour)

    def reduce(self, failure: Failure) -> _PathReduction:
        return _PathReduction(self._fuzzer, failure)


class _PathReduction:
    """Shrinks a path, and confirms it by a replay in the core."""

    def __init__(self, fuzzer: Fuzzer, failure: Failure) -> None:
        self._fuzzer = fuzzer
        self._shrinker = Shrinker(fuzzer, failure)
        fuzzer.runner.steps = 0
        fuzzer.runner.poll = lambda: None
        actions = self._shrinker.find_failing_prefix(failure.actions)
        if actions is None:
            raise SearchError("a run cannot be repeated; a handler is not deterministic")
        if self._shrinker.raised:
            raise self._shrinker.raised
        self._actions: tuple[Action, ...] = actions

    def shrink(self, poll: Poll) -> Iterator[int]:
        runner = self._fuzzer.runner

        def poll_within_budget() -> None:
            poll()
            if runner.steps > SHRINK_STEPS:
                raise Stopped

        runner.poll = poll_within_budget
        for simpler in self._shrinker.shrink(self._actions):
            self._actions = simpler
            yield len(simpler)

    def confirm(self, minimal: bool) -> Violation:
        plan = self._fuzzer.plan
        (never,) = plan.properties
        return Violation.of(plan.start, never, self._actions, "1-minimal" if minimal else "long")
