"""Detects goals that describe the outcome of the workload, such as "the log is a, b".

Any further request puts such a goal out of reach, which is not a bug in the protocol.
"""

from __future__ import annotations

from dataclasses import replace
from random import Random

from playground.fuzz.runs.adversary import Adversary
from playground.fuzz.runs.convergence import stall
from playground.fuzz.runs.inputs import AskTemplate, Inputs
from playground.fuzz.runs.limits import Limits
from playground.fuzz.runs.plan import Plan
from playground.fuzz.runs.settling import settle
from playground.model_checker.errors import Raised
from playground.model_checker.packed.behaviour import Behaviour
from playground.model_checker.walks.runner import Run, Runner
from playground.model_checker.walks.safety import Checker, Violated

PROBE_RUNS = 3
"""The number of requests that are tried ahead of the workload."""


def with_workload_goals(plan: Plan) -> Plan:
    """Mark the lasting goals that a fault-free run reaches only without further requests.

    A goal is *lasting* if it must stay true once it is reached.
    """
    runner = Runner(Behaviour(plan.start, trusting=True))
    only_workload = replace(plan, inputs=Inputs(plan.inputs.workload))
    # Each probe run begins with one of these further requests, or with none. Even then the two
    # plans differ, because a stalled run makes further requests if its plan has any.
    first_requests = (None, *plan.inputs.repeats[-PROBE_RUNS:])

    def is_workload_goal(name: str) -> bool:
        is_fragile = any(_misses_goal(runner, plan, name, first) for first in first_requests)
        return is_fragile and not _misses_goal(runner, only_workload, name, None)

    lasting = [p.name for p in plan.properties if p.kind == "eventually" and p.lasting]
    names = frozenset(filter(is_workload_goal, lasting))
    # The check that a goal stays reached has the goal's name, and would apply to every run.
    kept = tuple(p for p in plan.properties if p.kind == "eventually" or p.name not in names)
    return replace(plan, properties=kept, workload_goals=names)


def _misses_goal(runner: Runner, plan: Plan, name: str, first: AskTemplate | None) -> bool:
    """Return whether a fault-free run that starts with this request misses or loses the goal."""
    checker = Checker(runner.behaviour, [p for p in plan.properties if p.name == name])
    run = Run(runner, checker)
    limits = Limits(plan)
    try:
        if first is not None:
            adversary = Adversary(run, limits, Random(0))
            adversary.request(first)
            if run.model.timing != "rounds":  # there the workload must precede round 1
                settle(adversary, checker.goals)
        return stall(run, limits) is not None
    except Violated:
        return True
    except Raised:
        return False  # the random runs report it, with a shrunk counterexample
