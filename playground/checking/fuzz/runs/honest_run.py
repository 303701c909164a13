"""Looks for a run without traitors that violates the same property as one with them.

Shrinking edits a run, so it cannot remove a traitor whose part the honest nodes would have to play
in quite another order. A short campaign can, if the bug is not hard to find.
"""

from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace

from playground.checking.fuzz.runs.fuzzer import Fuzzer
from playground.checking.fuzz.runs.plan import FuzzPlan
from playground.checking.model_checker.random_runs.tally import Tally
from playground.checking.model_checker.traces.replay import Actions
from playground.checking.model_checker.traces.simplify import cost_of

MIN_LENGTH = 15
"""The length below which a run is easy to follow, even with a traitor."""

BUDGET_PER_STEP = 200
"""The steps of fuzzing for each step of the run. A longer run has more to gain."""


class _Spent(Exception):
    """The budget is used up. Unlike Stopped, this does not end the shrinking."""


def find_honest_run(
    plan: FuzzPlan, name: str, shrunk: Actions, poll: Callable[[], None]
) -> Actions | None:
    """Return a run without traitors that violates this property, if `shrunk` has one and the search
    finds it. The seed is fixed, so the result depends on the arguments alone.
    """
    in_rounds = plan.start.rules.model.timing == "rounds"  # there, honest nodes have one order
    if in_rounds or len(shrunk) < MIN_LENGTH or not cost_of(shrunk).traitors:
        return None
    properties = tuple(p for p in plan.properties if p.name == name)
    fuzzer = Fuzzer(replace(plan, traitors={}, properties=properties), lambda _: None)
    left = BUDGET_PER_STEP * len(shrunk)
    batch = 0

    def poll_within_budget() -> None:
        poll()
        if tally.effort.size > left:
            raise _Spent

    with suppress(_Spent):
        while left > 0:
            tally = Tally()
            fuzzer.run_batch(0, batch, tally, poll_within_budget)
            if tally.failure is not None and tally.has_found("safety"):
                return tally.failure.actions
            left -= tally.effort.size
            batch += 1
    return None
