"""Checks that a goal remains reachable, by searching for a dead end or a livelock.

`dead_end_search` finds the former, and `livelock` the latter, in which the goal may well be
reachable. The state space is often infinite, so the cheap searches come first:

1. a shallow search for a dead end;
2. random walks that look for a livelock;
3. a search of a moderate, fixed size;
4. if timers may fill the network, a search that keeps one copy of each message;
5. the full search for a dead end, with the time that is left.

Each of them reports only real failures. If that is a lesser one, the driver takes a second look.
"""

from collections.abc import Callable
from dataclasses import replace
from math import inf

from playground.checking.model_checker.caveats import count_tolerated_down, sets_timers
from playground.checking.model_checker.faults import Faults
from playground.checking.model_checker.liveness.dead_end_search import (
    SHALLOW_STATES,
    DeadEndQuery,
    search_dead_end,
)
from playground.checking.model_checker.liveness.initial_states import initial_states
from playground.checking.model_checker.liveness.judge import judge_dead_end
from playground.checking.model_checker.liveness.livelock import find_livelock
from playground.checking.model_checker.packed.behaviour import Behaviour
from playground.checking.model_checker.result import (
    Bounds,
    Progress,
    Result,
    Violation,
    cap_states,
    is_final,
    mark_cut,
)
from playground.checking.model_checker.start import narrow_observations, validate_bounds
from playground.checking.model_checker.timekeeping import limit_fixed_work, read_clock
from playground.core import World
from playground.core.assumptions import counted_nodes
from playground.core.crash_bounds import total_crashes
from playground.protocol import Property

LIVELOCK_SHARE = 0.5
LIVELOCK_SHARE_BY_TIME = 0.2
"""The most of the remaining time that the livelock search gets, so that some is left for dead ends.
It gets less in a series, where every search repeats it.
"""

SINGLE_COPY_SHARE = 0.5
SINGLE_COPY_STATES = 300_000
"""The limit of the search with one copy of each message, which may be infinite too: this part of
the remaining time or, without a time limit, this number of states.
"""

MODERATE_STATES = 30_000
"""The limit of a search that takes a second or two. A search looks ahead only when it stops at a
limit on states, so this one also finds dead ends that the full one would miss.
"""


def find_liveness_violation(
    start: World,
    goal: Property,
    faults: Faults = Faults(),
    bounds: Bounds = Bounds(),
    *,
    copies: bool = False,
    progress: Callable[[Progress], None] = lambda _: None,
    only_owed: bool = False,
    by_time: bool = False,
) -> Result:
    """Search for a nearby dead end, then for a fault-free livelock, then for any dead end. Raises
    the same errors as `run`, and HandlerFailed.

    only_owed  report only a dead end within the goal's own assumptions, and no livelock
    copies     the network lets each message arrive never, or repeatedly
    by_time    the livelock search has no fixed size, so running out of time does not cut it
    """
    began = read_clock()

    def search(max_states: int | None, time_share: float = 1, single: bool = False) -> Result:
        limits = _narrow_bounds(bounds, began, max_states, time_share)
        return find_dead_end(
            start, goal, faults, limits, copies=copies, progress=progress, only_owed=only_owed,
            single=single,
        )  # fmt: skip

    shallow = search(SHALLOW_STATES)
    if is_final(shallow) or shallow.stopped == "seconds":
        return shallow
    share = LIVELOCK_SHARE_BY_TIME if by_time else LIVELOCK_SHARE
    seconds = limit_fixed_work(_narrow_bounds(bounds, began, None, share).seconds)
    end = inf if seconds is None or only_owed or by_time else read_clock() + seconds
    try:
        livelock = None if only_owed else _find_livelock_after_inputs(start, goal, faults, seconds)
    except KeyboardInterrupt:
        return replace(shallow, outcome="bounded", stopped="interrupt")
    if livelock is not None:
        return replace(shallow, outcome="violation", stopped=None, violation=livelock)
    is_cut = read_clock() >= end
    # A timer that polls or retransmits fills the network without end, so no world would ever be
    # known to be a dead end. With one copy of each message, the states are often finite.
    may_fill_network = not copies and start.rules.model.timing == "async" and sets_timers(shallow)
    found = _search_deeper(search, shallow, bounds, may_fill_network, only_owed)
    return mark_cut(found, "the search for livelocks") if is_cut else found


def _search_deeper(
    search: Callable[..., Result],
    found: Result,
    bounds: Bounds,
    may_fill_network: bool,
    only_owed: bool,
) -> Result:
    """Run ever larger searches, as long as the last one has stopped at its limit on states."""
    most_states = bounds.states or inf
    if found.stopped == "states" and most_states > SHALLOW_STATES:
        found = search(MODERATE_STATES)
    if found.stopped == "states" and may_fill_network:
        max_states = None if bounds.seconds else SINGLE_COPY_STATES
        single = search(max_states, SINGLE_COPY_SHARE, single=True)
        if is_final(single) or (single.complete and only_owed):
            return single
    if found.stopped == "states" and most_states > MODERATE_STATES:
        found = search(None)
    return found


def _narrow_bounds(
    bounds: Bounds, began: float, max_states: int | None, time_share: float
) -> Bounds:
    """Return the bounds with at most these states, and with a share of the time that is left."""
    if bounds.seconds:
        seconds_left = max(0.0, bounds.seconds - (read_clock() - began))
        bounds = replace(bounds, seconds=seconds_left * time_share)
    return bounds if max_states is None else cap_states(bounds, max_states)


def _find_livelock_after_inputs(
    start: World, goal: Property, faults: Faults, seconds: float | None
) -> Violation | None:
    after_inputs = next(initial_states(start, faults))
    livelock = find_livelock(after_inputs.world, goal, Bounds(seconds=seconds))
    if livelock is None:
        return None
    return replace(livelock, trace=(*after_inputs.actions, *livelock.trace))


def find_dead_end(
    start: World,
    goal: Property,
    faults: Faults = Faults(),
    bounds: Bounds = Bounds(),
    *,
    copies: bool = False,
    progress: Callable[[Progress], None] = lambda _: None,
    only_owed: bool = False,
    single: bool = False,
) -> Result:
    """Find a short trace to a world from which no fault-free path reaches the goal.

    All inputs come first, and traces within the model's crash bound are preferred. Unexplored
    worlds are assumed to reach the goal, so a reported dead end is real whatever the bounds. An
    exhausted timer budget would look like a dead end, so leave timers unbounded. Raises the same
    errors as `run`.

    single  skip the worlds with two equal messages in flight, and prove each dead end separately
    """
    start = narrow_observations(start, (goal,))
    validate_bounds(start, faults, bounds, copies)
    behaviour = Behaviour(start)
    clock = read_clock()
    query = DeadEndQuery(
        behaviour, goal, faults, bounds, copies, progress, clock, only_owed, single
    )
    tolerated = count_tolerated_down(start)
    down = len(start.down.intersection(counted_nodes(start)))
    # The search starts within the crash bound, but its budget of crashes can take it beyond.
    may_leave_crash_bound = down <= tolerated < down + total_crashes(faults.crashes)
    if may_leave_crash_bound:
        inside = search_dead_end(query, most_down=tolerated)
        if inside.violation or inside.stopped:
            return inside
        if only_owed and "crash bound" in goal.needs:  # more crashes can't show a bug
            excused = _find_excused_dead_end(query)
            return replace(inside, not_promised=inside.not_promised or excused)
    return search_dead_end(query, most_down=len(start.nodes))


def _find_excused_dead_end(query: DeadEndQuery) -> tuple[Violation, ...]:
    """Look briefly for a dead end beyond the crash bound, which a report mentions as no bug."""
    start = query.behaviour.start
    bounds = replace(query.bounds, states=SHALLOW_STATES)
    shallow = replace(query, bounds=bounds, clock=read_clock(), only_owed=False)
    found = search_dead_end(shallow, most_down=len(start.nodes)).violation
    if found is None or (ruling := judge_dead_end(start, found, query.faults)).is_owed:
        return ()
    return (replace(found, ruling=ruling),)
