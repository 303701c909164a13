"""Runs a search, and looks beyond its bounds unless the user has chosen them."""

from collections.abc import Callable
from dataclasses import replace
from functools import partial

from playground.checking.audit.audit import Audit, is_audited
from playground.checking.findings.exercise import measure_search
from playground.checking.forgeries.traitors import select_forgeries
from playground.checking.model_checker.result import (
    Progress,
    Result,
    SkippedCheck,
    add_remarks,
    is_final,
    mark_cut,
)
from playground.checking.portfolio import random_runs
from playground.checking.portfolio.auto import run_auto
from playground.checking.portfolio.changed_rules import check_change, choose_options
from playground.checking.portfolio.lying_traitors import search_with_lies
from playground.checking.portfolio.outcome import PortfolioOutcome
from playground.checking.portfolio.stopwatch import Stopwatch
from playground.checking.search.find import find_violation
from playground.checking.search.options import SearchOptions
from playground.checking.search.outcome import is_large
from playground.core import Forge
from playground.session.session import Session

RESERVED_SHARE = 0.25
MAX_RESERVED_SECONDS = 10.0
"""The part of a given time limit that is kept for the random runs. Otherwise a search that cannot
be completed would check less with a generous limit than with none.
"""


def check_protocol(
    session: Session,
    options: SearchOptions,
    progress: Callable[[Progress], None] = lambda _: None,
    spent: float = 0.0,
) -> PortfolioOutcome:
    """Look for a violation from the current state. `spent` seconds of the time limit are used.

    Raises BadInput and FailingRun as `find_violation` does.
    """
    audit = Audit(session)
    found = _run_searches(session, options, progress, spent)
    is_clean = found.result.violation is None and not found.is_interrupted
    # The trial begins where the session did, and so needs more than a later search's inputs.
    asks = None if session.state.step else options.asks
    forgeries = _list_remote_forgeries(session, found.search.options)
    upheld = found.checked if is_clean else ()
    failed = found.result.violation.property if found.result.violation else None
    remarks = audit.conclude(upheld, found.dispatches, asks, forgeries, failed)
    result = add_remarks(found.search.result, remarks)
    return replace(found, search=replace(found.search, result=result))


def _list_remote_forgeries(session: Session, options: SearchOptions) -> list[Forge]:
    """Return the search's forgeries, if only other machines have handled them."""
    if options.cluster and options.forgeries != 0 and is_audited(session.protocol):
        return [*map(Forge, select_forgeries(session))]
    return []


def _run_searches(
    session: Session, options: SearchOptions, progress: Callable[[Progress], None], spent: float
) -> PortfolioOutcome:
    if session.changes:
        options = choose_options(options)
    with options.choose_clock():
        watch = Stopwatch(options.bounds.seconds, spent)
        if options.auto:
            run = check_change if session.changes else run_auto
            return run(session, options, progress, watch)
        found = _run_plain(session, options, progress, watch)
    if not session.changes:
        return found
    return replace(found, exercise=measure_search(session, found.result))


def _run_plain(
    session: Session, options: SearchOptions, progress: Callable[[Progress], None], watch: Stopwatch
) -> PortfolioOutcome:
    looks = random_runs.plan_looks(session, options) if options.allows_random_runs else []
    # In a large cluster, the runs could take many times as long as the limit that ends a search.
    may_follow_stop = bool(looks) and not is_large(session)
    reserved = _reserve_time(options) if may_follow_stop else 0.0
    search = partial(find_violation, session, progress=progress)
    found = search_with_lies(session, options, search, watch.elapsed + reserved)
    if may_follow_stop and (graver := PortfolioOutcome(found).list_graver(options)):
        looks = random_runs.plan_looks(session, replace(options, properties=graver))
        later = PortfolioOutcome(found, random_runs.take_looks(session, looks, progress, watch))
        return max(PortfolioOutcome(found), later, key=lambda each: each.severity)
    has_ended = is_final(found.result) or found.result.stopped == "cluster"
    if has_ended or not (looks and (found.result.complete or may_follow_stop)):
        return PortfolioOutcome(found)
    runs = random_runs.take_looks(session, looks, progress, watch)
    result = found.result
    if runs.has_checked_goals and not runs.finding:
        result = _note_sampled_goals(result)
    if stopped := runs.cut_by:
        steps = runs.result.effort.steps if runs.result else 0
        due = sum(look.steps for look in looks)
        result = mark_cut(result, f"the random runs after {steps:,} of {due:,} events", stopped)
    return PortfolioOutcome(replace(found, result=result), runs)


def _reserve_time(options: SearchOptions) -> float:
    """Return the seconds that a search leaves to the random runs. The default limit spares them."""
    return min(RESERVED_SHARE * (options.given_seconds or 0.0), MAX_RESERVED_SECONDS)


def _note_sampled_goals(result: Result) -> Result:
    if SkippedCheck.LIVENESS not in result.untried:  # the search has checked them too
        return result
    others = (gap for gap in result.untried if gap != SkippedCheck.LIVENESS)
    return replace(result, untried=(*others, SkippedCheck.DEAD_ENDS, SkippedCheck.LIVELOCKS))
