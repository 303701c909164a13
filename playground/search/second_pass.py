"""Repeats a search with forgeries derived from honest runs, in addition to the protocol's own list.

A hand-written list may miss an attack. It is still searched first, because it is short enough for
deep or exhaustive searches.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

from playground.core.assumptions import tolerated_traitors
from playground.model_checker.driver import Driver, Finding, Start
from playground.model_checker.result import mark_interrupted, merge_results
from playground.search.traitors import has_listed_forgeries, unlisted_forgeries
from playground.session.session import Session

DEFAULT_MAX_STATES = 200_000
"""The default bound of the second pass.  Derived forgeries are often too many to exhaust."""

TOLERATED_WORK = 100_000
"""The limit on states times forgeries in the second pass, if the Byzantine nodes are tolerated.

Such a pass is not expected to stop early at a violation, so without a limit it would turn every
quick search into a long one.
"""

FIRST_SHARE = 0.8
"""The part of a time limit that the first pass may use."""


def search_in_two_passes(
    session: Session, driver: Driver, ask: Callable[[Driver], Finding]
) -> Finding:
    """Run a search, and repeat it with the derived forgeries if it finds no violation."""
    if not has_listed_forgeries(session) or next(iter(driver.starts())).faults.forgeries == 0:
        return driver.retry_past_failures(ask)
    bounds = driver.bounds
    seconds = bounds.seconds and min(bounds.seconds, bounds.seconds * FIRST_SHARE)
    found = replace(driver, bounds=replace(bounds, seconds=seconds)).retry_past_failures(ask)
    first = found.result
    if first.violation or first.stopped == "interrupt":
        return found
    try:
        wider = (_add_derived_forgeries(session, start) for start in driver.starts())
        if not (starts := [start for start in wider if start]):
            return found
        if not driver.walks:
            bounds = replace(bounds, states=_states_per_start(starts, bounds.states))
        again = replace(driver, starts=lambda: starts, bounds=bounds)
        second, prefix = again.retry_past_failures(ask)
    except KeyboardInterrupt:
        return Finding(mark_interrupted(first))
    if second.violation or second.stopped == "interrupt":
        return Finding(merge_results(first, second), prefix)
    both = merge_results(second, first)
    gap = f"derived forgeries in only {second.states:,} states (a higher state bound explores more)"
    result = replace(
        first,
        never_reached=both.never_reached,
        unseen=both.unseen,
        not_promised=tuple({v.property.name: v for v in both.not_promised}.values()),
        untried=first.untried if second.complete or driver.walks else (gap, *first.untried),
    )
    return Finding(result)


def _states_per_start(starts: list[Start], given: int | None) -> int:
    states = 1 + DEFAULT_MAX_STATES // len(starts) if given is None else given
    if not all(0 < len(start.world.corrupt) <= tolerated_traitors(start.world) for start in starts):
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
