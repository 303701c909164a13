"""Checks that a goal remains reachable, by searching for a dead end or a livelock."""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial
from math import inf

from playground.core import Recover, World
from playground.core.assumptions import counted_nodes, tolerated_traitors
from playground.core.crash_bounds import tolerated_crashes, total_crashes
from playground.model_checker.alarm import pause_alarms
from playground.model_checker.caveats import sets_timers
from playground.model_checker.exhaustive.breadth_first import Search
from playground.model_checker.faults import Faults
from playground.model_checker.liveness.dead_ends import is_dead_end, is_owed
from playground.model_checker.liveness.goal_space import GoalSpace
from playground.model_checker.liveness.initial_states import InitialState, initial_states
from playground.model_checker.liveness.livelock import TIME_EXTENSION, find_livelock
from playground.model_checker.liveness.rank_shifts import ShiftDetector
from playground.model_checker.packed.behaviour import Behaviour
from playground.model_checker.packed.networks import Move, Overflow, Widths
from playground.model_checker.properties.checks import PackedViolation
from playground.model_checker.result import Bounds, Progress, Result, Violation
from playground.model_checker.start import narrow_observations, validate_bounds
from playground.model_checker.traces.trace import find_path
from playground.protocol import Clash, Property

LIVELOCK_SHARE = 5.0
"""The livelock search gets the time limit divided by this number."""

SHALLOW_STATES = 2_000
"""The number of states in the first, shallow search for a dead end."""

EXACT_STATES = 30_000
"""The states after which a goal that was not named is left to the search with one copy of each
message, if that was complete.
"""

MAX_SUSPECTS = 12
"""How many possible dead ends one search examines: the nearest, and as many of the quietest."""

MAX_CERTAIN = 500
"""How many certain dead ends one search examines for one that is within the goal's assumptions."""

BLOCKED_VERDICT = Clash("blocked: it is unreachable from here")


def find_liveness_violation(
    start: World,
    goal: Property,
    faults: Faults = Faults(),
    bounds: Bounds = Bounds(),
    *,
    copies: bool = False,
    progress: Callable[[Progress], None] = lambda _: None,
    only_owed: bool = False,
) -> Result:
    """Search for a nearby dead end, then for a fault-free livelock, then for any dead end. Raises
    the same errors as `run`, and HandlerFailed.

    only_owed  report only a dead end within the goal's own assumptions, and no livelock
    """
    began = time.monotonic()

    def search(most: int | None, share: float = 1, single: bool = False) -> Result:
        left = bounds.seconds and max(0.0, bounds.seconds - (time.monotonic() - began)) * share
        states = min(filter(None, (most, bounds.states)), default=bounds.states)
        return find_dead_end(
            start, goal, faults, replace(bounds, states=states, seconds=left), copies=copies,
            progress=progress, only_owed=only_owed, single=single,
        )  # fmt: skip

    result = search(SHALLOW_STATES)
    if result.violation is not None or result.stopped == "interrupt":
        return result
    limit = inf if bounds.seconds is None else bounds.seconds
    seconds = min(1.0, limit / LIVELOCK_SHARE / TIME_EXTENSION)
    asked = next(initial_states(start, faults))
    try:
        cycle = None if only_owed else find_livelock(asked.world, goal, Bounds(seconds=seconds))
    except KeyboardInterrupt:
        return replace(result, outcome="bounded", stopped="interrupt")
    is_open = result.stopped == "states"
    # A timer that polls or retransmits fills the network without end, so no world would ever be
    # known to be a dead end. With one copy of each message, the states are often finite.
    may_fill = not copies and start.rules.model.timing == "async" and sets_timers(result)
    if is_open and may_fill and (cycle is None or is_dead_end(cycle.world, goal)):
        single = search(None if bounds.seconds else 10 * EXACT_STATES, 1 / 2, single=True)
        if single.violation is not None or single.stopped == "interrupt":
            return single
        if single.complete and only_owed:
            exact = search(EXACT_STATES)
            return single if exact.stopped == "states" else exact
    if cycle is not None:
        cycle = replace(cycle, trace=(*asked.actions, *cycle.trace))
        return replace(result, outcome="violation", stopped=None, violation=cycle)
    return search(None) if is_open and (bounds.states or inf) > SHALLOW_STATES else result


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
    """Find a shortest trace to a world from which no fault-free path reaches the goal.

    All inputs come first, and traces within the model's crash bound are preferred. Unexplored
    worlds are assumed to reach the goal, so a reported dead end is real whatever the bounds. An
    exhausted timer budget would look like a dead end, so leave timers unbounded. Raises the same
    errors as `run`.

    single  skip the worlds with two equal messages in flight, and prove each dead end separately
    """
    start = narrow_observations(start, (goal,))
    validate_bounds(start, faults, bounds, copies)
    behaviour = Behaviour(start)
    search = partial(
        _search_dead_end, behaviour, goal, faults, bounds, copies, progress, time.monotonic(),
        only_owed, single,
    )  # fmt: skip
    allowed = tolerated_crashes(start) + max(0, tolerated_traitors(start) - len(start.corrupt))
    down = len(start.down.intersection(counted_nodes(start)))
    if total_crashes(faults.crashes) + down > allowed >= down:
        inside = search(allowed)
        if inside.violation or inside.stopped:
            return inside
        if only_owed and "crash bound" in goal.needs:  # more crashes can only add a mention
            shallow = replace(bounds, states=SHALLOW_STATES)
            beyond = _search_dead_end(
                behaviour, goal, faults, shallow, copies, progress, time.monotonic(), False, single,
                len(start.nodes),
            ).violation  # fmt: skip
            mention = (beyond,) if beyond and not is_owed(start, beyond, faults.requests) else ()
            return replace(inside, not_promised=inside.not_promised or mention)
    return search(len(start.nodes))


def _search_dead_end(
    behaviour: Behaviour, goal: Property, faults: Faults, bounds: Bounds, copies: bool,
    progress: Callable[[Progress], None], clock: float, only_owed: bool, single: bool,
    most_down: int,
) -> Result:  # fmt: skip
    """Search for a dead end with at most `most_down` nodes down at once."""
    initial = list(initial_states(behaviour.start, faults))
    behaviour.note(initial[0].node_steps)
    widths = Widths()
    while True:
        try:
            space = GoalSpace(behaviour, replace(faults, extra=()), copies, widths, most_down)
            begin = partial(_Search, space, goal, initial, faults, only_owed, single)
            result = begin(bounds, progress, clock).run()
            if not (result.complete and result.shifted):
                return result
            # Merging shifted worlds is wrong if a round is compared with a limit, so look for one.
            further = replace(bounds, states=2 * result.states + SHALLOW_STATES)
            plain = begin(further, progress, clock)
            plain.merges = False
            again = plain.run()
            return again if again.stopped in (None, "interrupt") else result
        except Overflow as overflow:
            widths = widths.widen(str(overflow))


class _Search(Search):
    """Explores all worlds up to the goal, then computes which of them can reach it."""

    space: GoalSpace
    merges = True

    def __init__(
        self,
        space: GoalSpace,
        goal: Property,
        initial: Sequence[InitialState],
        faults: Faults,
        only_owed: bool,
        single: bool,
        bounds: Bounds,
        progress: Callable[[Progress], None],
        clock: float,
    ) -> None:
        super().__init__(space, (goal,), bounds, progress, clock, None)
        self.goal = goal
        self.faults = faults
        self.only_owed = only_owed
        self.single = single
        self.excused: tuple[Violation, ...] = ()
        self.gaps: dict[str, None] = {}
        self.skipped: set[int] = set()
        self.first = space.pack_initial(initial[0].world, None)
        self.shifts = ShiftDetector(space)
        self.cycle = 0
        self.viable: set[int] = set()
        self.initial = {space.pack_initial(b.world, b.crashed): b.actions for b in initial}
        self.level = list(self.initial)[:1]  # a crash during an input counts as one step
        self.seen = dict.fromkeys(self.level)

    def run(self) -> Result:
        result = super().run()
        result = replace(result, not_promised=self.excused, untried=(*self.gaps,))
        return replace(result, shifted=len(self.shifts.same), cycle=self.cycle)

    def explore(self) -> None:
        super().explore()
        self.cycle = self.shifts.cycle(self.seen, self.viable)
        self.viable.update(self.level)  # unexplored worlds may lead to the goal
        self.broken = self._choose_dead_end(self._find_dead_ends())

    def _choose_dead_end(self, dead: list[int]) -> PackedViolation | None:
        """Return the first dead end that is certain and, if that is asked for, owed."""
        if self.skipped:
            self.gaps["1 copy of a message in flight"] = None
            nearest = dead[:MAX_SUSPECTS]
            rest = dead[MAX_SUSPECTS:]
            # An old message can hinder the proof, in which it may arrive any number of times.
            rest.sort(key=lambda world: (world & self.space.traffic).bit_count())
            suspects = nearest + rest[:MAX_SUSPECTS]
        else:
            known = set(dead)
            dead = [world for world in dead if self.seen[world] not in known]
            suspects = dead[:MAX_CERTAIN]
        for world in suspects:
            broken = PackedViolation(self.goal, BLOCKED_VERDICT, world)
            if not (self.skipped or self.only_owed):
                return broken
            found = self._build_violation(broken)
            left = self.faults.recoveries - sum(isinstance(a, Recover) for a in found.trace)
            if self.skipped and not is_dead_end(found.world, self.goal, left):
                self.stopped = self.stopped or "states"  # so the goal may or may not be reachable
            elif self.only_owed and not is_owed(self.space.start, found, self.faults.requests):
                self.excused = self.excused or (found,)
            else:
                return broken
        if len(suspects) < len(dead):
            self.stopped = self.stopped or "dead ends"
        return None

    def _expand(self, level: list[int]) -> int:
        """Expand a level, skipping worlds where a lasting goal holds or too many are down."""
        beyond = {world for world in level if self._is_settled(world)}
        self.viable |= beyond
        if (spans := self.space.spans) is not None:
            self.viable.update(world for world in level if spans.is_cut_off(world))
        unsettled = [world for world in level if world not in beyond]
        if self.single and self.depth:
            self.skipped.update(filter(self.space.network.has_equal_messages, unsettled))
            unsettled = [world for world in unsettled if world not in self.skipped]
        new = super()._expand(
            self.shifts.drop_repeats(unsettled, self.depth) if self.merges else unsettled
        )
        if not self.depth:
            crashed = [world for world in self.initial if world not in self.seen]
            self.seen |= dict.fromkeys(crashed)
            self.level += crashed
            new += len(crashed)
        return new

    def _is_settled(self, world: int) -> bool:
        if self.checks.holds(self.goal, world):
            self.viable.add(world)
            return self.goal.lasting
        return self.space.has_too_many_down(world)

    @pause_alarms()
    def _find_dead_ends(self) -> list[int]:
        """Propagate reachability backwards to a fixed point, and return the other worlds."""
        viable = self.viable
        space = self.space
        unknown = [
            world for world in self.seen if world not in viable and world not in self.skipped
        ]
        spread = True
        while spread:
            table = space.fault_free_table()
            spread = False
            left = []
            for world in reversed(unknown):
                like = self.shifts.same.get(world, world)
                steps = (s for mask, situations in table for s in situations[like & mask])
                if like in viable or any(space.network.after(like, s) in viable for s in steps):
                    viable.add(world)
                    spread = True
                else:
                    left.append(world)
            unknown = left[::-1]
        return unknown

    def path(self, world: int) -> list[Move]:
        """Return the moves to this world, starting with the inputs as one move."""
        moves = find_path(self.space, self.seen, world)
        while (before := self.seen[world]) is not None:
            world = before
        return [Move(self.initial[world], 0), *moves]

    def _build_violation(self, broken: PackedViolation) -> Violation:
        found = super()._build_violation(broken)
        own = f"; {found.verdict}" if isinstance(found.verdict, Clash) else ""
        return replace(found, verdict=Clash(BLOCKED_VERDICT + own), is_dead_end=True)
