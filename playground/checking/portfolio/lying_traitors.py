"""Lets the traitors of a search lie, unless the user has bounded their forgeries.

Silence is only one of a traitor's choices, so a search without forgeries would deny most attacks.
It still comes first, since it is far smaller, and often the only one that can be completed.
"""

from collections.abc import Callable
from dataclasses import replace

from playground.checking.model_checker.result import (
    collect_effective,
    collect_forged,
    is_final,
    mark_cut,
)
from playground.checking.portfolio.ladders import list_ladders
from playground.checking.portfolio.stopwatch import Stopwatch
from playground.checking.portfolio.time_slices import FIRST_STATES, TimeSlice
from playground.checking.search.options import SearchOptions
from playground.checking.search.outcome import SearchOutcome
from playground.session.session import Session
from playground.text.english import format_total

SILENT_SHARE = 0.75
"""The part of the time that silent traitors may take. Their states may never end."""

COUNTED_FORGERIES = 2
"""The bound where any number of forgeries is no option. Two suffice to equivocate."""


def are_lies_due(session: Session, options: SearchOptions) -> bool:
    has_traitors = bool(options.corrupt or session.world.corrupt)
    return has_traitors and options.forgeries == 0 and "forgeries" not in options.given


def search_with_lies(
    session: Session,
    options: SearchOptions,
    search: Callable[[SearchOptions], SearchOutcome],
    spent: float = 0.0,
) -> SearchOutcome:
    """Run a search and, if lies are due, repeat it with forgeries in the remaining time.

    `spent` seconds of the time limit are already used.
    """
    if not are_lies_due(session, options):
        found = search(options.deduct_time(spent))
        return replace(found, options=replace(found.options, bounds=options.bounds))
    watch = Stopwatch(options.bounds.seconds, spent)
    silent_slice = TimeSlice(end=spent + SILENT_SHARE * watch.remaining)
    silent = search(silent_slice.limit_search(options, None).deduct_time(spent))
    options = replace(silent.options, bounds=options.bounds)  # the search may have fitted inputs
    if is_final(silent.result) or silent.result.stopped == "cluster":
        return replace(silent, options=options)
    options = replace(options, forgeries=_choose_bound(session, options))
    # The choices of traitors are searched in turn, so each gets a short look before the first can
    # use up the time.
    explored = 0
    for states in (None,) if options.walks else (FIRST_STATES, None):
        lying = search(TimeSlice().limit_search(options, states).deduct_time(watch.elapsed))
        explored = max(explored, lying.result.states)
        if lying.result.stopped != "states":
            break
    return replace(_combine(silent, lying, explored), options=options)


def _choose_bound(session: Session, options: SearchOptions) -> int | None:
    selected = options.select_properties(session)
    goals = [p for p in selected if p.kind == "eventually"]
    searches_goals = bool(goals) and (bool(options.properties) or len(goals) == len(selected))
    ladders = {each.name: each for each in list_ladders(session.world, options, searches_goals)}
    return None if None in ladders["forgeries"].values else COUNTED_FORGERIES


def _combine(silent: SearchOutcome, lying: SearchOutcome, explored: int) -> SearchOutcome:
    """Return the search with forgeries if it has ended, and else the silent one, which has usually
    come further. `explored` are the states of the former.
    """
    result = lying.result
    if result.violation or result.stopped in (None, "walks", "cluster"):
        return lying
    size = format_total(explored, "state")
    if silent.result.complete:
        both = mark_cut(silent.result, f"the search with forgeries after {size}", result.stopped)
    else:
        untried = (f"a second search, with forgeries, in only {size}", *silent.result.untried)
        both = replace(silent.result, stopped=result.stopped, untried=untried)
    return replace(
        silent,
        result=both,
        unforged=lying.unforged,
        forged=collect_forged(result),
        effective=collect_effective(result),
    )
