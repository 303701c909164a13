"""The random runner agrees with `core.step`, and the fuzzer's tactics stay inside the model."""

from collections import Counter
from random import Random

import pytest

from playground.catalog.catalog import names
from playground.checking.fuzz.batches import fuzzer_for
from playground.checking.fuzz.planning import Scope
from playground.checking.fuzz.runs.adversary import Adversary
from playground.checking.fuzz.runs.phases import PORTFOLIO
from playground.checking.fuzz.runs.strategies import Strategy
from playground.checking.fuzz.runs.traitors import pick_corruptions
from playground.checking.model_checker.random_runs.runner import Run
from playground.checking.model_checker.random_runs.safety import Check, Checker
from playground.checking.model_checker.random_runs.walk import walk
from playground.core import perform
from playground.core.assumptions import find_breaches
from playground.search import Bounds, Faults
from tests.helpers import session
from tests.sweeps import sweep


@pytest.mark.parametrize(
    "name",
    sweep(names(), also="ben_or buffers flood_set primary_backup shared_registers sm token_mutex"),
)
def test_the_core_reaches_the_same_world_without_leaving_the_model(name):
    fuzzer = fuzzer_for(session(name), Scope())
    runner = fuzzer.runner
    checks = [Check(runner.behaviour, p) for p in fuzzer.plan.properties if p.kind != "between"]
    for seed, (phase, count) in enumerate(PORTFOLIO):
        random, run = Random(seed), Run(runner, Checker(runner.behaviour, ()))
        adversary = Adversary(run, fuzzer.limits, random)
        adversary.requests, adversary.quota = fuzzer.plan.inputs.select(random), 3
        for corruption in pick_corruptions(fuzzer.limits, random):
            adversary.attempt(corruption)
        adversary.ask_workload()
        strategy = Strategy(adversary)
        adversary.rates = adversary.rates._replace(crash_point=0.1, duplicate=0.1)
        for _ in range(count):
            phase(strategy)
        world, again = runner.start, Run(runner, run.checker)
        for action in run.log:
            step = perform(world, action)
            left = {breach.assumption for breach in find_breaches(world, action, step)}
            # The fuzzer keeps the initial crash bound, which a smaller membership may lower.
            exceeds = fuzzer.limits.crashes > run.model.crashes or callable(run.model.groups)
            assert left <= ({"crash bound"} if exceeds else set())
            world = step.world
            again.apply(action)
            if len(again.log) % 5 == 0:  # the caches of verdicts last across all runs
                for check in checks:
                    assert check.holds(again.snapshot()) == bool(check.property(world))
        assert runner.behaviour.split(world) == [run.body(pid) for pid in run.pids]
        assert Counter(world.network) == Counter(run.network)
        assert (world.ghosts, world.spoken, world.down) == (run.ghosts, run.spoken, run.down)
        assert (world.time and world.time.now) == run.now
    assert runner.steps > 20


def test_a_walk_computes_hardly_more_than_the_steps_it_takes():
    result = walk(session("raft").world, walks=2)
    assert result.calls < 1.2 * result.transitions


@pytest.mark.parametrize("bound", [{"states": 100}, {"memory": 100_000}, {"seconds": 0}])
def test_a_bound_stops_a_walk_before_its_end(bound):
    result = walk(session("raft").world, (), Faults(), Bounds(depth=10**6, **bound))
    assert [result.stopped] == list(bound) and result.transitions < 200
