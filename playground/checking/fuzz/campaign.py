"""Fuzzes a session until something fails or the budget is spent."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import AbstractContextManager
from dataclasses import replace
from math import inf
from typing import TYPE_CHECKING, NamedTuple

from playground.catalog.program_names import is_program
from playground.checking.findings.counterexample import list_actions
from playground.checking.findings.failing_run import FailingRun
from playground.checking.fuzz.batches import ProtocolSampler
from playground.checking.fuzz.coverage import summarize_reach
from playground.checking.fuzz.finding import Finding
from playground.checking.fuzz.goal_notes import SuspectReview, note_stall, review_suspects
from playground.checking.fuzz.initiator import find_initiators
from playground.checking.fuzz.planning import (
    Scope,
    list_fault_kinds,
    make_plan,
    may_describe_workload,
)
from playground.checking.fuzz.result import FuzzResult, OutsideFailure
from playground.checking.fuzz.runs.enough_inputs import has_further_inputs, list_requests
from playground.checking.fuzz.runs.workload_goals import is_missed_by_requests
from playground.checking.fuzz.workers import open_workers
from playground.checking.model_checker.alarm import Alarm
from playground.checking.model_checker.random_runs.campaign import Budget, Campaign, Status
from playground.checking.model_checker.random_runs.tally import Effort
from playground.checking.model_checker.timekeeping import count_seconds_left, keep_deadline
from playground.checking.search.find import convert_errors
from playground.checking.search.outcome import is_large
from playground.core import Action, Heal
from playground.session.blame import NOT_A_BUG, UNDECLARED_CRASH, Blame
from playground.session.session import Session
from playground.text.errors import BadInput
from playground.values import pause_gc

if TYPE_CHECKING:
    from playground.maelstrom.timed.schedule import Load

__all__ = ["Budget", "FuzzProgress", "OutOfTime", "fuzz", "keep_time"]

FuzzProgress = Status

LEAST_SHARE = 0.1
"""The share of the budget that remains after a failure outside the model, within a given limit."""

INVENTED = Blame(bug=False, ruling=f"{NOT_A_BUG} if the goal is only about the workload")


class OutOfTime(BadInput):
    """The time limit has passed before the first run."""


def keep_time(session: Session, seconds: float | None) -> AbstractContextManager[None]:
    """Hold a block to the time limit that the user has given. A program is exempt: its timed run
    follows that limit, and only several slow replays can confirm its failure.
    """
    return keep_deadline(None if is_program(session.protocol.name) else seconds)


def fuzz(
    session: Session,
    scope: Scope,
    budget: Budget = Budget(),
    progress: Callable[[Status], None] = lambda _: None,
    load: Load | None = None,
) -> FuzzResult:
    """Look for a bug from the present state, which does not change.  Raises BadInput, and its
    subclass FailingRun if a handler raises an exception. `load` adds a timed run to the short runs
    of a program."""
    start = session.fork()
    if session.world.cuts:  # runs make their own partitions, and goals need this one to end
        start.history.do(Heal())
    if not is_program(session.protocol.name):
        return _fuzz_within_model(session, start, scope, budget, progress)
    from playground.checking.fuzz.programs.campaign import fuzz_program
    from playground.checking.fuzz.programs.subject import Subject

    return fuzz_program(Subject(session, start, scope), budget, load, progress)


def _fuzz_within_model(
    session: Session,
    start: Session,
    scope: Scope,
    budget: Budget,
    progress: Callable[[Status], None],
) -> FuzzResult:
    """Fuzz a protocol. If the failure needs an undeclared crash or a second initiator, set it
    aside, and spend the rest of the budget without those: it must not hide a bug.
    """
    began = budget.clock()
    effort = Effort()
    try:
        result = _fuzz_past_requests(session, start, scope, budget, progress)
        found = result.violation
        effort = result.effort
        if not (found and (excuse := _find_excuse(start, scope, found.session))):
            return result
        name: str | None = found.property.name
        headline = found.headline()
        run = found.fold(may_pad=False)
    except FailingRun as failing:
        if not (excuse := _find_excuse(start, scope, failing.run.session, failing.last)):
            raise
        name = None
        headline = f"Then {failing.trace[-1]} fails: {failing}."
        run = failing.run
    aside = OutsideFailure(name, headline, run, excuse.cause, excuse.advice, excuse.is_doubtful)
    spent = budget.clock() - began
    rest = _deduct(budget, spent, effort)
    result = _fuzz_within_model(session, start, excuse.narrower, rest, progress)
    if result.outside and result.outside.is_doubtful:  # it may be a bug, so it matters more
        aside = result.outside
    return replace(
        result, outside=aside, effort=effort + result.effort, seconds=spent + result.seconds
    )


class _Excuse(NamedTuple):
    """Why a failure is set aside (see `OutsideFailure`), and the scope that excludes it."""

    cause: str
    advice: str
    narrower: Scope
    is_doubtful: bool = False


def _find_excuse(start: Session, scope: Scope, end: Session, *raising: Action) -> _Excuse | None:
    """Examine the failing run from `start` to `end`, and the action that then raises, if any."""
    if scope.reboots and _has_undeclared_crash(end, start.state.step):
        return _Excuse("a crash", UNDECLARED_CRASH, replace(scope, reboots=False))
    initiators = None if scope.initiators else find_initiators(start, scope.asks)
    if initiators and initiators.is_exceeded_by([*_list_run(start, end), *raising]):
        narrower = replace(scope, initiators=initiators)
        return _Excuse("a second initiator", initiators.describe(), narrower, is_doubtful=True)
    return None


def _list_run(start: Session, end: Session) -> tuple[Action, ...]:
    return list_actions(end, range(start.state.step + 1, end.state.step + 1))


def _deduct(budget: Budget, spent: float, effort: Effort) -> Budget:
    least_seconds = min(budget.seconds * LEAST_SHARE, max(count_seconds_left(), 0.0))
    return replace(
        budget,
        seconds=max(budget.seconds - spent, least_seconds),
        steps=max(budget.steps - effort.size, budget.steps * LEAST_SHARE),
    )


def _fuzz_past_requests(
    session: Session,
    start: Session,
    scope: Scope,
    budget: Budget,
    progress: Callable[[Status], None],
) -> FuzzResult:
    """Fuzz a protocol. If invented requests alone make a goal fail, go on and check it with the
    workload, unless the user has named it to see that run.
    """
    first = _fuzz_protocol(session, start, scope, budget, progress)
    found = first.violation
    if found is None or not _is_invented(start, scope, found):
        return first
    if scope.are_goals_named:
        return replace(first, violation=replace(found, blame=INVENTED))
    scope = replace(scope, workload_goals=scope.workload_goals | {found.property.name})
    rest = _deduct(budget, first.seconds, first.effort)
    later = _fuzz_past_requests(session, start, scope, rest, progress)
    return replace(later, effort=first.effort + later.effort, seconds=first.seconds + later.seconds)


def _is_invented(start: Session, scope: Scope, found: Finding) -> bool:
    """Check whether a goal has failed only through requests beyond the workload."""
    goal = found.property
    if goal.name in scope.workload_goals or not may_describe_workload(start, goal):
        return False
    plan = make_plan(start, scope)
    run = _list_run(start, found.session)
    requests = list_requests(run)
    return has_further_inputs(plan, run) and is_missed_by_requests(plan, goal.name, requests)


def _has_undeclared_crash(session: Session, first: int) -> bool:
    """Return whether a node crashes after step `first`, in a model that declares no crashes."""
    breaches = (each.breach.assumption for each in session.state.outside if each.step > first)
    return not session.world.rules.model.declares_crashes and "crash bound" in breaches


def _fuzz_protocol(
    session: Session,
    start: Session,
    scope: Scope,
    budget: Budget,
    progress: Callable[[Status], None],
) -> FuzzResult:
    """Run one campaign from `start`, which is `session` after any partition has healed."""
    healing = (Heal(),) if session.world.cuts else ()
    with convert_errors(session.fork(), healing), pause_gc():
        sampler, campaign, problems = _sample_protocol(start, scope, budget, progress)
        with sampler.fuzzer.meter.lines.monitor():
            review = _conclude(start, sampler, campaign)
    found = review.finding
    if found and healing:  # the run begins at `start`, so from `session` it must heal first
        found = replace(found, first=session.state.step, actions=(*healing, *found.actions))
    notes = tuple(replace(note, first=session.state.step) for note in review.notes)
    fuzzer = sampler.fuzzer
    reach = campaign.tally.reach
    planned = fuzzer.plan.properties
    goals = tuple(p.name for p in planned if p.kind == "eventually")
    untested = () if found or campaign.tally.effort.liveness_checks else goals
    return FuzzResult(
        session=session.fork(),
        violation=found,
        stopped=None if found else campaign.stopped or "steps",
        seed=scope.seed,
        effort=campaign.tally.effort,
        seconds=campaign.seconds,
        workers=campaign.workers,
        busy_workers=campaign.busy,
        faults=tuple(list_fault_kinds(fuzzer.limits)),
        checked=tuple(dict.fromkeys(p.name for p in planned if p.name not in untested)),
        workload_goals=tuple(sorted(fuzzer.plan.workload_goals)),
        reached=None if found or reach is None else summarize_reach(start, fuzzer, reach),
        cluster_problems=problems,
        goal_notes=notes,
        unexamined=review.skipped,
        lemmas={name: (*healing, *run) for name, run in campaign.tally.lemmas.items()},
        untested=untested,
        dispatches=reach.dispatches if reach else frozenset(),
    )


def _conclude(
    start: Session, sampler: ProtocolSampler, campaign: Campaign[Finding]
) -> SuspectReview:
    """Return a campaign's failure, or else the notes on its goals."""
    found = campaign.conclude()
    if found and not found.is_out_of_events:
        return SuspectReview(found)
    suspects = [] if campaign.stopped == "interrupt" else campaign.tally.suspects
    review = review_suspects(start, sampler.fuzzer, suspects)
    return review._replace(notes=(note_stall(found), *review.notes)) if found else review


def _sample_protocol(
    session: Session, scope: Scope, budget: Budget, progress: Callable[[Status], None]
) -> tuple[ProtocolSampler, Campaign[Finding], tuple[str, ...]]:
    """Plan and run a campaign, and also return the problems of its workers. Raises OutOfTime if a
    large cluster leaves no time for a run.
    """
    problems: tuple[str, ...] = ()
    alarm = Alarm(min(budget.seconds, budget.patience))
    campaign = None
    try:
        with alarm.watch(is_large(session) and budget.seconds < inf):
            sampler = ProtocolSampler(session, scope)
            campaign = Campaign(sampler, budget, progress)
            with open_workers(session, scope, budget) as workers:
                campaign.sample(workers)
                if workers and workers.cluster:
                    is_late = campaign.stopped == "seconds" and not workers.is_local
                    problems = workers.cluster.conclude(is_late)
                    if workers.cluster.failure and campaign.stopped in ("seconds", "interrupt"):
                        campaign.stopped = "cluster"
    except KeyboardInterrupt:  # from the user, or from the alarm when the time is up
        if campaign is None and alarm.cause is None:
            raise
        if campaign is None:
            raise OutOfTime(
                f"planning runs of {len(session.nodes):,} nodes alone exceeds the time limit; "
                "raise it, or choose a smaller size"
            ) from None
        campaign.stopped = "interrupt"
    if alarm.cause and campaign.stopped == "interrupt":
        campaign.stopped = "seconds"
    return sampler, campaign, problems
