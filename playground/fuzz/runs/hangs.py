"""Decides whether a *hang* shows a bug: a run that misses a goal until clients ask again.

It does if a search would say so: the run has had exactly the workload, the goal is *owed* at its
end (no fault excuses it), and no order of messages and timers leads to it. The last two tests are
the search's own (`playground.model_checker.liveness.ruling`). If a test fails, the result is an
*acquittal*, which names the reason why the hang is no bug.

A *trial* judges one hang. It is slow and hangs are common, so `HangFilter` rations the trials.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from functools import reduce
from typing import NamedTuple

from playground.core import Action, Ask, CannotStep, Corrupt, Crash, FaultAction, World, step
from playground.fuzz.runs.convergence import Hang
from playground.fuzz.runs.plan import Acquittal, Plan
from playground.model_checker.errors import SearchError
from playground.model_checker.liveness.ruling import judge_run
from playground.protocol import Property
from playground.protocol.detector import Oracle

FREE_TRIALS = 4
STEPS_PER_TRIAL = 1_000
"""The trials that each sort of hang has from the start, and the steps of a batch that earn it one
more. A trial takes a replay and a search, which must not use up the time for runs."""

STEPS_PER_FAILED_PROOF = 50_000
"""The steps after which a sort is judged again once a search has given up on it, which is slow."""


class _Sort(NamedTuple):
    """The hangs that share an allowance."""

    goal: str
    has_fault: bool
    has_failed_node: bool


def find_acquittal(plan: Plan, goal: Property, trace: Sequence[Action]) -> Acquittal | None:
    """Return why the end of this run is no bug, or None if it is a dead end that is owed."""
    if exemption := plan.exemptions.get(goal.name):
        return exemption
    try:
        end = reduce(step, trace, plan.start)
        if _has_rest_of_workload(plan, trace, end):
            return "other_inputs"
        ruling = judge_run(plan.start, trace, goal, plan.past, plan.inputs.workload)
        if ruling.outcome == "turned_down":
            return "refused_request"  # another request has succeeded where the same one fails
        return None if ruling.outcome == "dead_end" else ruling.outcome
    except (SearchError, CannotStep):  # the random runs report a handler that raises
        return "unproved"


def judge_hang(plan: Plan, hang: Hang) -> Acquittal | None:
    """Return why a hang is no bug, or None if it is one."""
    if has_other_inputs(plan, hang):
        return "other_inputs"
    return find_acquittal(plan, hang.goal, hang.settled)


def has_other_inputs(plan: Plan, hang: Hang) -> bool:
    """Return whether the run's inputs go beyond the workload or reorder it. Such a run may rightly
    wait for more, as after one arrival too many at a barrier.
    """
    return plan.inputs.is_exceeded_by(hang.faulty) or plan.inputs.is_reordered_by(hang.faulty)


def has_request(plan: Plan, hang: Hang) -> bool:
    """Check that a goal is not missed merely because no client has got to make its request."""
    asks = (action for action in hang.faulty if isinstance(action, Ask))
    return not plan.inputs.workload or any(not isinstance(ask.input, Oracle) for ask in asks)


def _has_rest_of_workload(plan: Plan, trace: Sequence[Action], end: World) -> bool:
    """Check whether a client that is free to do so has yet to make a request of the workload."""
    unasked = Counter(plan.inputs.workload) - Counter(a for a in trace if isinstance(a, Ask))
    # A client in `programs` is still working through a sequence of inputs.
    return any(ask.pid not in {*end.down, *end.corrupt, *end.programs} for ask in unasked)


class HangFilter:
    """Judges the hangs of one batch, as far as its steps pay for that.

    Each sort of hang has an allowance of its own, so that the common and harmless ones, such as
    those after a crash, cannot crowd out one without faults.
    """

    def __init__(self, plan: Plan) -> None:
        self._plan = plan
        self._trials = Counter[_Sort]()
        self._paused_until = Counter[_Sort]()  # the step of the batch at which trials resume
        self._judged: set[tuple[_Sort, tuple[int, ...]]] = set()  # with the nodes' final states

    def forget_states(self) -> None:
        """Call this when the states of nodes get other numbers."""
        self._judged.clear()

    def is_bug(self, hang: Hang, steps: int) -> bool:
        """Judge a hang, unless one like it was, or the batch's `steps` so far allow no more."""
        has_failed_node = any(isinstance(action, Crash | Corrupt) for action in hang.faulty)
        sort = _Sort(hang.goal.name, _has_fault(hang), has_failed_node)
        allowance = FREE_TRIALS + steps // STEPS_PER_TRIAL
        if self._trials[sort] >= allowance or steps < self._paused_until[sort]:
            return False
        if (sort, hang.bodies) in self._judged or has_other_inputs(self._plan, hang):
            return False
        self._trials[sort] += 1
        self._judged.add((sort, hang.bodies))
        acquittal = find_acquittal(self._plan, hang.goal, hang.settled)
        if acquittal == "unproved":
            self._paused_until[sort] = steps + STEPS_PER_FAILED_PROOF
        return acquittal is None

    def rank(self, hang: Hang) -> tuple[int, ...]:
        """Return a key that sorts first the hang most worth showing to the user: one without
        faults, then one that keeps to the workload, then a short one.
        """
        return _has_fault(hang), has_other_inputs(self._plan, hang), len(hang.settled)


def _has_fault(hang: Hang) -> bool:
    return any(isinstance(action, FaultAction) for action in hang.faulty)
