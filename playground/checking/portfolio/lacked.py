"""Names what a random run has that the runs of a search did not, as in "a second proposal"."""

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any

from playground.checking.fuzz.finding import Finding
from playground.checking.model_checker.result import SkippedCheck
from playground.checking.model_checker.scope import name_input, spell_count
from playground.checking.portfolio.used_bounds import count_used
from playground.checking.search.options import SearchOptions
from playground.checking.search.outcome import SearchOutcome
from playground.core import Action, Ask, Heal, World
from playground.core.crash_bounds import total_crashes
from playground.nouns import add_article
from playground.protocol.detector import Oracle

GOAL_CHECK = "a check of the goals"

OTHER_INPUT = "a different input"
"""What a run has if it keeps to all bounds, but its inputs have other nodes or values."""

FAULT_NOUNS = {
    "corrupt": ("traitor",),
    "forgeries": ("forged message",),
    "crashes": ("crash", "crashes"),
    "recoveries": ("recovery", "recoveries"),
    "timers": ("timeout",),
    "drops": ("lost message",),
    "duplicates": ("duplicate",),
}
"""What each bound counts, with its plural if that is irregular."""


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
    """Name the faults that the run has more of than the search. Forgeries go without saying once a
    traitor has been named, and so do recoveries after too many crashes.
    """
    used = count_used(start, run, is_goal)
    used["corrupt"] = len(used["corrupt"])
    crashes = total_crashes(options.crashes)
    bounds: dict[str, Any] = vars(options) | {
        "corrupt": 0,
        "forgeries": None if used["corrupt"] else options.forgeries,
        "crashes": crashes,
        "recoveries": None if used["crashes"] > crashes else options.recoveries or 0,
    }
    for name, nouns in FAULT_NOUNS.items():
        if bounds[name] is not None and used.get(name, 0) > bounds[name]:
            yield _name_excess(used[name], bounds[name], *nouns)
    if used["drifts"] > options.drifts:
        yield "clock drift" if start.rules.model.clock_error is None else "a clock error"
    if Heal() in run:
        yield "the end of the partition"
    if options.horizon is not None and used.get("horizon", 0) > options.horizon:
        yield f"more than {options.horizon} time units"


def _name_excess(used: int, most: int, one: str, many: str = "") -> str:
    """Word a count above the bound `most`, as in "a crash", "a second crash" or "3 crashes"."""
    if used == 1:
        return add_article(one)
    if used == 2 and most == 1:
        return f"a second {one}"
    return spell_count(used, one, many)
