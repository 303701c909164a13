"""Names what a random run has that the runs of a search did not, as in "a second proposal"."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from playground.core import (
    Action,
    Ask,
    Corrupt,
    Crash,
    Drop,
    Duplicate,
    Elapse,
    Fire,
    Forge,
    Heal,
    Recover,
    SetClock,
    World,
)
from playground.core.crash_bounds import total_crashes
from playground.fuzz.finding import Finding
from playground.model_checker.caveats import do_losses_matter
from playground.model_checker.result import SkippedCheck
from playground.model_checker.scope import name_input, spell_count
from playground.nouns import add_article
from playground.protocol.detector import Oracle
from playground.search.options import SearchOptions
from playground.search.outcome import SearchOutcome

GOAL_CHECK = "a check of the goals"

OTHER_INPUT = "a different input"
"""What a run has if it keeps to all bounds, but its inputs have other nodes or values."""


class _Bound(NamedTuple):
    """The most actions of a kind that a search had. None stands for any number."""

    kind: type[Action]
    most: int | None
    singular: str
    plural: str = ""


def list_lacked(search: SearchOutcome, found: Finding) -> list[str]:
    """Return a noun phrase for each check or bound of the search that a finding goes beyond."""
    start = search.session.world
    if found.kind != "dead_end":
        return list_exceeded(start, search.options, found.actions)
    # A search for a goal has any number of timeouts and reports.
    options = replace(search.options, timers=None)
    run = [a for a in found.actions if not (isinstance(a, Ask) and isinstance(a.input, Oracle))]
    exceeded = list_exceeded(start, options, run, is_goal=True)
    return [GOAL_CHECK, *exceeded] if SkippedCheck.LIVENESS in search.result.untried else exceeded


def list_exceeded(
    start: World, options: SearchOptions, run: Sequence[Action], is_goal: bool = False
) -> list[str]:
    """Return a noun phrase for each bound of the search that this run exceeds."""
    asks = [action for action in run if isinstance(action, Ask)]
    exceeded = [*_compare_inputs(options, asks), *_compare_faults(start, options, run, is_goal)]
    planned = Counter((ask.pid, each) for ask in options.asks for each in (ask.input, *ask.then))
    if not exceeded and not Counter((ask.pid, ask.input) for ask in asks) <= planned:
        return [OTHER_INPUT]
    return exceeded


def _compare_inputs(options: SearchOptions, asks: Sequence[Ask]) -> Iterator[str]:
    """Name the kinds of input that the run has more of than the search. Oracles count as one."""
    planned = Counter(name_input(each) for ask in options.asks for each in (ask.input, *ask.then))
    used = Counter(name_input(ask.input) for ask in asks)
    reports = {name_input(ask.input) for ask in asks if isinstance(ask.input, Oracle)}
    exceeded = [noun for noun in used if used[noun] > planned[noun]]
    yield from (_name_excess(used[n], planned[n], n) for n in exceeded if n not in reports)
    if reports.intersection(exceeded):
        yield "a report of the failure detector"


def _compare_faults(
    start: World, options: SearchOptions, run: Sequence[Action], is_goal: bool
) -> Iterator[str]:
    used = Counter(type(action) for action in run)
    for bound in _list_bounds(start, options, used, is_goal):
        if bound.most is not None and used[bound.kind] > bound.most:
            yield _name_excess(used[bound.kind], bound.most, bound.singular, bound.plural)
    if used[SetClock] > options.drifts:
        yield "clock drift"
    if used[Heal]:
        yield "the end of the partition"
    duration = sum(action.by for action in run if isinstance(action, Elapse))
    if options.horizon is not None and duration > options.horizon:
        yield f"more than {options.horizon} time units"


def _list_bounds(
    start: World, options: SearchOptions, used: Counter[type[Action]], is_goal: bool
) -> Iterator[_Bound]:
    """Yield the bounds to compare. Forgeries go without saying once a traitor has been named, and
    so do recoveries after too many crashes.
    """
    yield _Bound(Corrupt, 0, "traitor")
    if not used[Corrupt]:
        yield _Bound(Forge, options.forgeries, "forged message")
    crashes = total_crashes(options.crashes)
    yield _Bound(Crash, crashes, "crash", "crashes")
    if used[Crash] <= crashes:
        yield _Bound(Recover, options.recoveries or 0, "recovery", "recoveries")
    if start.time is None:  # with clocks, the horizon bounds the timeouts
        yield _Bound(Fire, options.timers, "timeout")
    if do_losses_matter(start, liveness=is_goal):
        yield _Bound(Drop, options.drops, "lost message")
    yield _Bound(Duplicate, options.duplicates, "duplicate")


def _name_excess(used: int, most: int, one: str, many: str = "") -> str:
    """Word a count above the bound `most`, as in "a crash", "a second crash" or "3 crashes"."""
    if used == 1:
        return add_article(one)
    if used == 2 and most == 1:
        return f"a second {one}"
    return spell_count(used, one, many)
