"""Checks a change to a protocol: with every method of `--auto`."""

from collections.abc import Callable
from dataclasses import replace

from playground.checking.model_checker.result import Progress
from playground.checking.portfolio.auto import run_auto
from playground.checking.portfolio.lessons import search_lessons
from playground.checking.portfolio.outcome import PortfolioOutcome
from playground.checking.portfolio.stopwatch import Stopwatch
from playground.checking.search.options import SearchOptions
from playground.session.session import Session

DEFAULT_SECONDS = 15.0
"""The time limit of a search that was not asked to be `auto`."""


def choose_options(options: SearchOptions) -> SearchOptions:
    """Make a search without bounds an automatic one. Few changes matter with just the workload, so
    a plain search would pass most of them.
    """
    if options.auto or options.cluster or not options.allows_random_runs:
        return options
    automatic = replace(options, auto=True, crashes=0, recoveries=None)
    if "time" in options.given:
        return automatic
    seconds = min(options.bounds.seconds or DEFAULT_SECONDS, DEFAULT_SECONDS)
    return automatic.with_bounds(seconds=seconds)


def check_change(
    session: Session, options: SearchOptions, progress: Callable[[Progress], None], watch: Stopwatch
) -> PortfolioOutcome:
    """Search from the lessons of related bugs, and then run `auto`."""
    if not options.properties and (hit := search_lessons(session, options, progress, watch)):
        search, lesson = hit
        return PortfolioOutcome(search, lesson=lesson)
    return run_auto(session, options, progress, watch)
