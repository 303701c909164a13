"""Detects goals that describe the outcome of the workload, such as "the log is a, b".

The fuzzer invents requests beyond the workload. Say that the workload appends a and b, and the
fuzzer adds c. The log is now a, b, c, and that goal is out of reach, although the protocol is
right. The goal "all logs are equal" survives.

The two kinds are told apart by experiment. If a run without any fault reaches a goal with the
workload alone, and misses it with a further request, the request is to blame. The fuzzer then
checks that goal only in runs that keep to the workload. `with_workload_goals` makes a few such runs
before a campaign, and `is_missed_by_requests` repeats the test with the requests of a failure.
"""

from collections.abc import Sequence
from dataclasses import replace
from itertools import islice, permutations
from random import Random

from playground.checking.fuzz.runs.adversary import Adversary
from playground.checking.fuzz.runs.convergence import stall
from playground.checking.fuzz.runs.inputs import AskTemplate, Inputs
from playground.checking.fuzz.runs.limits import Limits
from playground.checking.fuzz.runs.plan import FuzzPlan
from playground.checking.fuzz.runs.settling import settle
from playground.checking.model_checker.errors import Raised
from playground.checking.model_checker.packed.behaviour import Behaviour
from playground.checking.model_checker.random_runs.runner import Run, Runner
from playground.checking.model_checker.random_runs.safety import Checker, Violated
from playground.core import Ask

_Requests = Sequence[AskTemplate | Ask]

PROBE_RUNS = 3
"""The number of requests that are tried ahead of the workload."""

MAX_ORDERS = 24
"""The orders in which the requests of a failure are tried: all, for up to four of them."""


def with_workload_goals(plan: FuzzPlan, own: Sequence[str]) -> FuzzPlan:
    """Mark the lasting goals that a fault-free run reaches only without further requests.

    The user's `own` goals need not be lasting, and are also tried with a request in the middle of
    the workload.
    """
    runner = Runner(Behaviour(plan.start, trusting=True))
    only_workload = replace(plan, inputs=Inputs(plan.inputs.workload))
    # Each probe run begins with one of these further requests, or with none. Even then the two
    # plans differ, because a stalled run makes further requests if its plan has any.
    first_requests = [(), *([each] for each in plan.inputs.repeats[-PROBE_RUNS:])]

    def is_workload_goal(name: str) -> bool:
        is_fragile = any(_misses_goal(runner, plan, name, first) for first in first_requests)
        return is_fragile and not _misses_goal(runner, only_workload, name, ())

    lasting = [p.name for p in plan.properties if p.kind == "eventually" and p.lasting]
    names = plan.workload_goals.union(filter(is_workload_goal, lasting))
    if further := plan.inputs.repeats[-1:]:
        requests: _Requests = [*plan.inputs.workload, *further]
        names |= {name for name in own if is_missed_by_requests(plan, name, requests)}
    # The check that a goal stays reached has the goal's name, and would apply to every run.
    kept = tuple(p for p in plan.properties if p.kind == "eventually" or p.name not in names)
    return replace(plan, properties=kept, workload_goals=names)


def is_missed_by_requests(plan: FuzzPlan, name: str, requests: _Requests) -> bool:
    """Check that a goal which the workload reaches is missed or lost with these requests, even if
    they come one at a time and without faults.
    """
    runner = Runner(Behaviour(plan.start, trusting=True))
    plan = replace(plan, inputs=Inputs(plan.inputs.workload))
    orders = islice(permutations(requests), MAX_ORDERS)
    # An order in which the workload fails by itself says nothing about the further requests.
    return any(
        _misses_goal(runner, plan, name, order)
        and not _misses_goal(runner, plan, name, _keep_workload(plan, order))
        for order in orders
    )


def _keep_workload(plan: FuzzPlan, requests: _Requests) -> _Requests:
    return [*dict.fromkeys(ask for ask in requests if ask in plan.inputs.workload)]


def _misses_goal(runner: Runner, plan: FuzzPlan, name: str, first: _Requests) -> bool:
    """Return whether a fault-free run that starts with these requests misses or loses the goal."""
    checker = Checker(runner.behaviour, [p for p in plan.properties if p.name == name])
    run = Run(runner, checker)
    limits = Limits(plan)
    adversary = Adversary(run, limits, Random(0))
    try:
        for request in first:
            if isinstance(request, Ask):
                adversary.handle_event(request)
            else:
                adversary.request(request)
            if run.model.timing != "rounds":  # there the workload must precede round 1
                settle(adversary, checker.goals)
        return stall(run, limits) is not None
    except Violated:
        return True
    except Raised:
        return False  # the random runs report it, with a shrunk counterexample
