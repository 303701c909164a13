"""What would release a stuck goal: the repairs of the present state after which a run reaches it.

A protocol does not say what it waits for, so this is found by experiment. A *trial* applies some
repairs to the state and continues fairly, as the goal's verdict did without them. Every answer is
therefore a real run, though it names one way out, and not the only one. Ever larger sets of repairs
are tried, and the first that reaches the goal loses each repair that it does not need. If it has a
repeated request, the end of a fault is preferred, and then a pending timeout.

`why` asks another question, namely which faults of the run's past a failure needs.
"""

from collections.abc import Iterator
from itertools import product

from playground.core import CannotStep, Fire, Heal, Recover
from playground.core.monitor import Monitor
from playground.core.repairs import (
    Release,
    Repair,
    Repeat,
    Reports,
    is_allowed,
    list_fault_ends,
    list_omissions,
    list_repeats,
)
from playground.protocol import Pid, Property
from playground.session.budget import WorkBudget
from playground.session.live import LiveSchedule
from playground.session.schedule import enabled_timers, find_oldest_deliverable
from playground.session.state import State
from playground.session.transitions import SessionAction, advance
from playground.session.verdicts import (
    LIVE_STEPS,
    Computation,
    FairOutcome,
    look_ahead_with_owed_inputs,
    run_schedule,
)

TRIAL_SHARE = 0.5
"""The part of the remaining budget that one trial may spend, so that an endless one leaves some."""


class Trials:
    """Tries repairs on one state. All its stuck goals share the trials, and one budget."""

    def __init__(
        self, state: State, properties: tuple[Property, ...], goals: tuple[Property, ...]
    ) -> None:
        self._state = state
        self._properties = properties
        self._goals = goals
        self._monitor = Monitor(goals, state.world.rules.observed)
        self._budget = WorkBudget()
        self._results: dict[tuple[Repair, ...], FairOutcome | None] = {}
        self.fault_ends = Release(state.world, list_fault_ends(state.world))
        is_report_due = _Oracle(properties).next(state) is not None
        self.due_reports = Release(state.world, (Reports(),) if is_report_due else ())
        # The end of a fault may itself be news to the failure detector.
        self._later_reports = (Reports(),) if is_report_due or state.reports else ()

    def find_release(self, goal: str) -> Computation[Release | None]:
        """Return repairs after which the goal is reached, or None if no trial reaches it."""
        first = yield from self._find_first(goal, self._list_candidates())
        if not first:
            return None
        natural = yield from self._find_first(goal, self._list_without_repeats(first))
        repairs = natural or first
        are_allowed = yield from self._are_allowed(repairs)
        substitutes = yield from self._find_substitutes(goal, repairs)
        return Release(self._state.world, repairs, are_allowed, substitutes, bool(natural))

    def _find_first(
        self, goal: str, candidates: Iterator[tuple[Repair, ...]]
    ) -> Computation[tuple[Repair, ...]]:
        """Return what the goal needs of the first candidate that reaches it, or else ()."""
        for repairs in filter(None, candidates):
            if (yield from self.reaches(goal, repairs)):
                return (yield from self._keep_needed(goal, repairs))
        return ()

    def _find_substitutes(
        self, goal: str, repairs: tuple[Repair, ...]
    ) -> Computation[tuple[Pid, ...]]:
        """Return the other crashed nodes whose recovery can replace one among these repairs."""
        recovered = Release(self._state.world, repairs).recovers
        others = [pid for pid in self.fault_ends.recovers if pid not in recovered]
        found = []
        for old, new in product(recovered, others):
            swapped = tuple(Recover(new) if each == Recover(old) else each for each in repairs)
            if new not in found and (yield from self.reaches(goal, swapped)):
                found.append(new)
        return tuple(found)

    def _are_allowed(self, repairs: tuple[Repair, ...]) -> Computation[bool]:
        """Check repairs as `judge_run` does: a client needs its reason to ask again once the run
        has settled, since a request that is open now may yet be answered or refused.
        """
        others = tuple(each for each in repairs if not isinstance(each, Repeat))
        future = yield from self.run(others)
        settled = future.state if future else self._state
        past = settled.summarise_past()
        return all(is_allowed(each, settled.world, past) for each in repairs)

    def _list_candidates(self) -> Iterator[tuple[Repair, ...]]:
        """Yield the sets of repairs to try: first those that leave the faults in place, then those
        that heal the network, and last those that also recover the nodes.
        """
        reports = self.due_reports.repairs
        repeats = list_repeats(self._state.requests, self._state.world)
        yield reports
        yield (*reports, *repeats)
        heal = (Heal(),) if self.fault_ends.heals else ()
        for ends in filter(None, [heal, self.fault_ends.repairs]):
            yield ends
            yield (*ends, *self._later_reports)
            yield (*ends, *self._later_reports, *repeats)

    def _list_without_repeats(self, repairs: tuple[Repair, ...]) -> Iterator[tuple[Repair, ...]]:
        """Yield what to try in place of repairs that have a repeated request."""
        others = tuple(each for each in repairs if not isinstance(each, Repeat))
        if others == repairs:
            return
        may_recover = self._state.world.rules.model.recovery
        ends = (each for each in self.fault_ends.repairs if may_recover or each == Heal())
        yield (*ends, *self._later_reports)
        # A fair run fires the timers too, but only once no message can arrive.
        if find_oldest_deliverable(self._state) is not None:
            yield from ((*others, Fire(*timer)) for timer in enabled_timers(self._state))

    def _keep_needed(
        self, goal: str, repairs: tuple[Repair, ...]
    ) -> Computation[tuple[Repair, ...]]:
        """Leave out one repair at a time while the goal is still reached, recoveries first."""
        for repair in list_omissions(repairs):
            fewer = tuple(each for each in repairs if each != repair)
            if fewer and (yield from self.reaches(goal, fewer)):
                repairs = fewer
        return repairs

    def reaches(self, goal: str, repairs: tuple[Repair, ...]) -> Computation[bool]:
        future = yield from self.run(repairs)
        return future is not None and goal in future.goals

    def run(self, repairs: tuple[Repair, ...]) -> Computation[FairOutcome | None]:
        """Return the fair continuation after these repairs, or None if one can't be made."""
        if repairs not in self._results:
            repaired = yield from self.apply(Release(self._state.world, repairs))
            self._results[repairs] = (yield from self._continue(repaired)) if repaired else None
        return self._results[repairs]

    def apply(self, release: Release) -> Computation[State | None]:
        """Return the state just after these repairs, or None if one can't be made."""
        state = self._state
        for repair in release.repairs:
            if isinstance(repair, Reports):
                state = yield from give_reports(
                    state, self._properties, self._monitor, self._budget
                )
                continue
            actions = release.list_asks(repair) if isinstance(repair, Repeat) else [repair]
            try:
                for action in actions:
                    state = advance(state, action, self._monitor).state
            except CannotStep:
                return None
        return state

    def _continue(self, state: State) -> Computation[FairOutcome]:
        budget = self._budget.share(TRIAL_SHARE)
        return look_ahead_with_owed_inputs(state, self._goals, None, budget)


def give_reports(
    state: State,
    properties: tuple[Property, ...],
    monitor: Monitor,
    budget: WorkBudget | None = None,
) -> Computation[State]:
    """Return the state after the failure detector's reports that are due."""
    return run_schedule(_Oracle(properties), state, monitor, LIVE_STEPS, budget=budget)


class _Oracle(LiveSchedule):
    """Gives the reports that are due in a live run, and takes no other step."""

    def next(self, state: State) -> SessionAction | None:
        return self.report(state)
