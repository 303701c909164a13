"""Runs a search, and looks beyond its bounds unless the user has chosen them."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

from playground.model_checker.result import Progress, mark_cut
from playground.portfolio import random_runs
from playground.portfolio.auto import run_auto
from playground.portfolio.changed_rules import check_change, choose_options
from playground.portfolio.outcome import PortfolioOutcome
from playground.portfolio.stopwatch import Stopwatch
from playground.search.exercise import measure_search
from playground.search.find import find_violation
from playground.search.options import SearchOptions
from playground.session.session import Session


def check_protocol(
    session: Session,
    options: SearchOptions,
    progress: Callable[[Progress], None] = lambda _: None,
    spent: float = 0.0,
) -> PortfolioOutcome:
    """Look for a violation from the current state. `spent` seconds of the time limit are used.

    Raises BadInput and FailingRun as `find_violation` does.
    """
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
    found = find_violation(session, options, progress, watch.elapsed)
    if not (found.result.complete and options.allows_random_runs):
        return PortfolioOutcome(found)
    runs = random_runs.fuzz_safety(session, options, progress, watch)
    if runs and (stopped := runs.cut_by):
        steps = runs.result.effort.steps if runs.result else 0
        due = random_runs.count_look_steps(session)
        check = f"the random runs after {steps:,} of {due:,} events"
        found = replace(found, result=mark_cut(found.result, check, stopped))
    return PortfolioOutcome(found, runs)
