"""Repeats a search with forgeries derived from honest runs, in addition to the protocol's own list.

A hand-written list may miss an attack. It is still searched first, because it is short enough for
deep or exhaustive searches.
"""

from collections.abc import Callable
from dataclasses import replace

from playground.checking.forgeries.traitors import has_listed_forgeries, unlisted_forgeries
from playground.checking.model_checker.driver import Driver, DriverResult, Start
from playground.checking.model_checker.result import (
    Result,
    is_final,
    mark_cut,
    mark_interrupted,
    merge_results,
)
from playground.core.assumptions import tolerated_traitors
from playground.session.session import Session
from playground.text.english import format_total

DEFAULT_MAX_STATES = 200_000
"""The default bound of the second pass.  Derived forgeries are often too many to exhaust."""

TOLERATED_WORK = 100_000
"""The limit on states times forgeries in the second pass, if the Byzantine nodes are tolerated.

Such a pass is not expected to stop early at a violation, so without a limit it would turn every
quick search into a long one. A larger bound on states, if one is given, takes its place.
"""

FIRST_SHARE = 0.8
"""The part of a time limit that the first pass may use."""


def search_in_two_passes(
    session: Session, driver: Driver, ask: Callable[[Driver], DriverResult]
) -> DriverResult:
    """Run a search, and repeat it with the derived forgeries if it finds no violation.

    `ask` runs the search on the driver that it is given. A driver has one start for each choice of
    Byzantine nodes.
    """
    if not has_listed_forgeries(session) or next(iter(driver.starts())).faults.forgeries == 0:
        return driver.retry_past_failures(ask)
    first = driver.with_time_share(FIRST_SHARE).retry_past_failures(ask)
    if is_final(first.result):
        return first
    try:
        wider = _widen_driver(session, driver)
        if wider is None:
            return first
        second = wider.retry_past_failures(ask)
    except KeyboardInterrupt:
        return DriverResult(mark_interrupted(first.result))
    if is_final(second.result):
        return DriverResult(merge_results(first.result, second.result), second.prefix)
    return DriverResult(_merge_clean_passes(first.result, second.result, bool(driver.walks)))


def _widen_driver(session: Session, driver: Driver) -> Driver | None:
    """Return the driver of the second pass, or None if no start has any further forgery."""
    widened = (_add_derived_forgeries(session, start) for start in driver.starts())
    starts = [start for start in widened if start]
    if not starts:
        return None
    bounds = driver.bounds
    if not driver.walks:
        bounds = replace(bounds, states=_states_per_start(starts, bounds.states))
    return replace(driver, starts=lambda: starts, bounds=bounds)


def _merge_clean_passes(first: Result, second: Result, is_random: bool) -> Result:
    """Keep the verdict and the numbers of the first pass, and add what the second has covered. If
    that has reached its limit on states, this is only a caveat. If time has ended it, another
    machine might have found a violation, so the whole is not complete.
    """
    # The later argument prevails, so `first` goes last: its entry for a property replaces that of
    # `second` in `by_property`, and its `behaviour` takes over the coverage of `second`.
    both = merge_results(second, first)
    untried = first.untried
    if not (second.complete or is_random):
        limit = "time limit" if second.stopped == "seconds" else "state bound"
        advice = f"a higher {limit} explores more"
        states = format_total(second.states, "state")
        untried = (f"derived forgeries in only {states} ({advice})", *untried)
    by_property = {each.property.name: each for each in both.not_promised}
    if second.stopped == "seconds":
        first = mark_cut(first, "the search with derived forgeries")
    return replace(
        first,
        never_reached=both.never_reached,
        unseen=both.unseen,
        not_promised=tuple(by_property.values()),
        untried=untried,
    )


def _states_per_start(starts: list[Start], given: int | None) -> int:
    """Return the second pass's limit on states. `given` is that of the first pass, if any.

    For example, 4 starts get 50,001 states each by default. If their Byzantine nodes are tolerated
    and each has 250 forgeries, they get only 1 + 100,000 // 1,000 = 101, or 501 if `given` is
    500,000.
    """
    states = 1 + DEFAULT_MAX_STATES // len(starts) if given is None else given
    are_tolerated = all(0 < len(s.world.corrupt) <= tolerated_traitors(s.world) for s in starts)
    if not are_tolerated:
        return states
    forgeries = sum(len(start.faults.forgeable) for start in starts)
    return min(states, 1 + max(TOLERATED_WORK, given or 0) // forgeries)


def _add_derived_forgeries(session: Session, start: Start) -> Start | None:
    faults = start.faults
    if faults.forgeries == 0:
        return None
    more = unlisted_forgeries(session, start.world.corrupt, faults.forgeable)
    wider = replace(faults, forgeable=faults.forgeable + more)
    return start._replace(faults=wider) if more else None
