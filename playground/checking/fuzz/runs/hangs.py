"""Has hangs judged, as far as the budget allows.

The fuzzer asks the judge of all commands (`model_checker.liveness.judge`), if there is
evidence that the run's inputs are enough for the goal (`enough_inputs`).

The trial of a hang is slow and hangs are common, so `HangFilter` rations the trials.
"""

from collections import Counter
from collections.abc import Sequence
from typing import NamedTuple

from playground.checking.fuzz.runs.convergence import Hang
from playground.checking.fuzz.runs.enough_inputs import list_requests
from playground.checking.fuzz.runs.plan import Acquittal, FuzzPlan
from playground.checking.model_checker.errors import SearchError
from playground.checking.model_checker.liveness.judge import judge_run
from playground.checking.model_checker.liveness.refusals import may_be_refused
from playground.core import Action, CannotStep, Corrupt, Crash, FaultAction
from playground.protocol import Property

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
    is_lone: bool  # it has one request
    has_enough_inputs: bool


def find_acquittal(
    plan: FuzzPlan, goal: Property, trace: Sequence[Action], *, as_it_is: bool = False
) -> Acquittal | None:
    """Return why the end of a run with enough inputs is no proven bug, or None if it is one. The
    rest of the workload may still come, unless the run is judged `as_it_is`.
    """
    has_any = list_requests(trace) or plan.past.requests
    as_it_is = as_it_is or bool(has_any and goal.name in plan.per_request_goals)
    needed = () if as_it_is else plan.inputs.workload
    try:
        outcome = judge_run(plan.start, trace, goal, plan.past, needed).outcome
        if outcome != "dead_end":
            return outcome
        is_in_doubt = plan.only_proven and may_be_refused(plan.start, trace, goal, plan.past)
    except SearchError, CannotStep:  # the random runs report a handler that raises
        return "unproved"
    return "turned_down" if is_in_doubt else None


def judge_hang(plan: FuzzPlan, hang: Hang) -> Acquittal | None:
    """Return why a hang is no proven bug, or None if it is one."""
    if not hang.has_enough_inputs:
        return "other_inputs"
    return find_acquittal(plan, hang.goal, hang.settled)


def is_released(plan: FuzzPlan, goal: Property, trace: Sequence[Action]) -> bool:
    """Check whether repairs other than a recovery end a stall. Rounds of requests at all clients
    may never do so, as at a lock that refuses one of them each time.
    """
    try:
        release = judge_run(plan.start, trace, goal, plan.past).release
    except SearchError, CannotStep:
        return False
    return release is not None and not release.recovers


def has_request(plan: FuzzPlan, hang: Hang) -> bool:
    """Check that a goal is not missed merely because no client has got to make its request."""
    return not plan.inputs.workload or bool(list_requests(hang.faulty))


class HangFilter:
    """Judges the hangs of one batch, as far as its steps pay for that.

    Each sort of hang has an allowance of its own, so that the common and harmless ones, such as
    those after a crash, cannot crowd out one without faults.

    undecided  the goals with a hang that is neither a proven bug nor excused
    """

    def __init__(self, plan: FuzzPlan) -> None:
        self._plan = plan
        self.undecided: set[str] = set()
        self._trials = Counter[_Sort]()
        self._paused_until = Counter[_Sort]()  # the step of the batch at which trials resume
        self._judged: set[tuple[_Sort, tuple[int, ...]]] = set()  # with the nodes' final states

    def forget_states(self) -> None:
        """Call this when the states of nodes get other numbers."""
        self._judged.clear()

    def is_bug(self, hang: Hang, steps: int) -> bool:
        """Judge a hang, unless one like it was, or the batch's `steps` so far allow no more."""
        has_failed_node = any(isinstance(action, Crash | Corrupt) for action in hang.faulty)
        is_lone = len(list_requests(hang.faulty)) == 1
        name = hang.goal.name
        is_enough = hang.has_enough_inputs
        sort = _Sort(name, _has_fault(hang), has_failed_node, is_lone, is_enough)
        allowance = FREE_TRIALS + steps // STEPS_PER_TRIAL
        if self._trials[sort] >= allowance or steps < self._paused_until[sort]:
            return False
        if (sort, hang.bodies) in self._judged or not (is_enough or self._may_raise_doubt(hang)):
            return False
        self._trials[sort] += 1
        self._judged.add((sort, hang.bodies))
        acquittal = find_acquittal(self._plan, hang.goal, hang.settled, as_it_is=not is_enough)
        if acquittal == "unproved":
            self._paused_until[sort] = steps + STEPS_PER_FAILED_PROOF
        if acquittal in (None, "unproved", "turned_down"):
            self.undecided.add(name)
        return acquittal is None and is_enough

    def _may_raise_doubt(self, hang: Hang) -> bool:
        """Check whether a hang that cannot fail is worth a trial, as no note will examine it."""
        is_new = self._plan.only_proven and hang.goal.name not in self.undecided
        return is_new and has_request(self._plan, hang) and not _has_fault(hang)


def rank_hang(hang: Hang) -> tuple[int, ...]:
    """Return a key that sorts first the hang most worth showing to the user: one without faults,
    then one with enough inputs, then a short one.
    """
    return _has_fault(hang), not hang.has_enough_inputs, len(hang.settled)


def _has_fault(hang: Hang) -> bool:
    return any(isinstance(action, FaultAction) for action in hang.faulty)
