"""Finds the dead ends of a goal: worlds from which no fault-free path reaches it.

The search has two phases. It first explores forwards, with faults, and marks as *viable* each world
in which the goal holds. It then works backwards: a world is viable if a fault-free step leads to a
viable one. What remains at the fixed point are the dead ends, nearest first. In this example, b is
the dead end to report, and c is another:

    start ──deliver──▶ a ──deliver──▶ the goal holds
      └─────drop─────▶ b ──timer────▶ c, which has no step

The invariant is that a reported dead end is real, whatever the bounds. So a world whose future is
unknown counts as viable: one that is not expanded yet, whose time limit cuts off a step, or in
which too many nodes are down.

The exception is a `single` search, which skips the worlds with two equal messages in flight. They
do not count as viable, so what remains are only suspects, and each needs a proof of its own. A
search that stops at its limit on states gets further suspects from `lookahead`.

A periodic timer leads from every world to the time limit, also from a dead end. So a world is
*late* if nothing else makes it viable. To be complete, a search must then reach the goal from
each late world in a lookahead past that limit. One from which it does not is a suspect too.

A dead end is *owed* if it lies within the goal's own assumptions, and otherwise *excused*. A
shifted world equals an earlier one but for higher ballots (`rank_shifts`). Worlds here are packed.
"""

from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import reduce

from playground.checking.model_checker.alarm import pause_alarms
from playground.checking.model_checker.errors import Raised
from playground.checking.model_checker.exhaustive.breadth_first import Search
from playground.checking.model_checker.faults import Faults
from playground.checking.model_checker.liveness.dead_ends import find_prospect
from playground.checking.model_checker.liveness.goal_space import GoalSpace
from playground.checking.model_checker.liveness.initial_states import InitialState, initial_states
from playground.checking.model_checker.liveness.judge import judge_dead_end, judge_run
from playground.checking.model_checker.liveness.lookahead import find_suspects, reaches_later
from playground.checking.model_checker.liveness.rank_shifts import ShiftDetector
from playground.checking.model_checker.liveness.ruling import Prospect
from playground.checking.model_checker.packed.behaviour import Behaviour
from playground.checking.model_checker.packed.networks import Overflow, PackedEdge, Widths
from playground.checking.model_checker.properties.checks import PackedViolation
from playground.checking.model_checker.result import Bounds, Progress, Result, Violation, mark_cut
from playground.checking.model_checker.timekeeping import read_clock
from playground.checking.model_checker.traces.simplify import make_crashes_plain
from playground.checking.model_checker.traces.trace import find_path
from playground.core import CannotStep, Recover, World, step
from playground.protocol import Clash, Property

SHALLOW_STATES = 2_000
"""The number of states in a search that is only meant to find a nearby dead end."""

MAX_SUSPECTS = 12
"""How many suspects one search examines: the nearest, and as many with the fewest messages."""

MAX_CERTAIN = 500
"""How many certain dead ends one search examines for one that is within the goal's assumptions."""

BLOCKED_VERDICT = Clash("blocked: it is unreachable from here")


@dataclass(frozen=True)
class DeadEndQuery:
    """The input of a search for a dead end.

    copies     links duplicate: any message that was sent may arrive any number of times
    clock      the reading of the clock from which the time limit counts
    only_owed  report only a dead end within the goal's own assumptions
    single     skip the worlds with two equal messages in flight
    """

    behaviour: Behaviour
    goal: Property
    faults: Faults
    bounds: Bounds
    copies: bool
    progress: Callable[[Progress], None]
    clock: float
    only_owed: bool
    single: bool


def search_dead_end(query: DeadEndQuery, most_down: int) -> Result:
    """Search for a dead end with at most `most_down` nodes down at once."""
    behaviour = query.behaviour
    initial = list(initial_states(behaviour.start, query.faults))
    behaviour.note(initial[0].node_steps)
    behaviour.repeat_prelude = lambda: list(initial_states(behaviour.start, query.faults))
    later_faults = replace(query.faults, extra=())  # the initial states have had the inputs
    widths = Widths()
    while True:
        try:
            space = GoalSpace(behaviour, later_faults, query.copies, widths, most_down)
            result = _Search(space, query, initial, merges_shifts=True).run()
            rests_on_merging = result.complete and result.shifted
            if not rests_on_merging:
                return result
            # Merging shifted worlds is wrong if a round is compared with a limit. So search about
            # twice as far without merging, and prefer that result if it is conclusive.
            further = replace(query.bounds, states=2 * result.states + SHALLOW_STATES)
            unmerged = _Search(space, replace(query, bounds=further), initial, merges_shifts=False)
            again = unmerged.run()
            if again.stopped == "seconds":
                return mark_cut(result, "the search without merging shifted numbers")
            return again if again.stopped in (None, "interrupt") else result
        except Overflow as overflow:
            widths = widths.widen(overflow.field)  # a bit field was too narrow, so start again


class _Search(Search):
    """Explores all worlds up to the goal, then computes which of them can reach it.

    merges_shifts  a world that repeats another with higher ballots is not expanded
    initial        the actions that lead to each initial world
    viable         the worlds from which the goal is, or may be, reachable
    cut_off        the worlds from which the time limit cuts off a step
    excused        the first dead end that the goal's assumptions exclude
    cycle          the length of a cycle of shifted worlds that avoids the goal, or 0
    skipped        the worlds that a `single` search has not expanded
    untried        the restriction that skipping them puts on the result, in words

    From `Search`, whose `run` calls `explore`, which calls `_expand` for each level:

    seen     each visited world with its parent, or None for an initial one, nearest first
    level    the worlds that are found but not yet expanded
    broken   the dead end to report
    stopped  the bound that left the search incomplete, if any
    """

    space: GoalSpace

    def __init__(
        self,
        space: GoalSpace,
        query: DeadEndQuery,
        initial: Sequence[InitialState],
        merges_shifts: bool,
    ) -> None:
        super().__init__(space, (query.goal,), query.bounds, query.progress, query.clock, None)
        self.query = query
        self.goal = query.goal
        self.merges_shifts = merges_shifts
        self.excused: tuple[Violation, ...] = ()
        self.untried: tuple[str, ...] = ()
        self.skipped: set[int] = set()
        self.first = space.pack_initial(initial[0].world, None)
        self.shifts = ShiftDetector(space)
        self.cycle = 0
        self.viable: set[int] = set()
        self.cut_off: set[int] = set()
        self.initial = {space.pack_initial(s.world, s.crashed): s.actions for s in initial}
        self.level = [self.first]  # a crash during an input counts as one step, so it comes later
        self.seen = {self.first: None}

    def run(self) -> Result:
        result = super().run()
        result = replace(result, not_promised=self.excused, untried=self.untried)
        return replace(result, shifted=len(self.shifts.same), cycle=self.cycle)

    def explore(self) -> None:
        super().explore()
        self.cycle = self.shifts.cycle(self.seen, self.viable)
        viable_in_time = set(self.viable) if self.cut_off and not self.stopped else None
        self.viable.update(self.level, self.cut_off)  # their unknown futures may have the goal
        dead_ends = self._find_dead_ends()
        has_open_futures = self.stopped == "states" and not self.query.single
        if self.skipped:
            self.untried = ("1 copy of a message in flight",)
            candidates = self._select_suspects(dead_ends)
        else:
            dead_ends = self._select_first_on_path(dead_ends)
            candidates = dead_ends[:MAX_CERTAIN]
        self.broken = self._choose_dead_end(candidates, are_certain=not self.skipped)
        if self.broken is None and len(candidates) < len(dead_ends):
            self.stopped = self.stopped or "dead ends"
        if self.broken is None and has_open_futures:
            suspects = self._select_suspects(self._look_ahead())
            self.broken = self._choose_dead_end(suspects, are_certain=False)
        if self.broken is None and viable_in_time is not None and not self.stopped:
            examined = set(dead_ends)
            self.viable = viable_in_time
            late = [world for world in self._find_dead_ends() if world not in examined]
            self.broken = self._choose_late_dead_end(late)

    def _choose_late_dead_end(self, late: list[int]) -> PackedViolation | None:
        """Return the nearest late world that is proved to be a dead end and, if that is asked for,
        owed. Set `stopped` if one may be.
        """
        count_down = self.space.count_down
        excused = set[int]()
        suspects = 0
        for world in late:
            parent = self.seen[world]
            if parent in excused and count_down(parent) == count_down(world):
                excused.add(world)
                continue
            is_overdue = self._is_out_of_time()
            if is_overdue or suspects == MAX_SUSPECTS:
                self.stopped = "seconds" if is_overdue else "dead ends"
                break
            with suppress(Raised):  # the proof meets it too, if the run can
                if reaches_later(self.space, world, self.viable, self._is_viable):
                    continue
            suspects += 1
            broken = PackedViolation(self.goal, BLOCKED_VERDICT, world)
            prospect = self._judge_late(self._build_violation(broken))
            if prospect == "dead_end":
                return broken
            if prospect == "unproved":
                self.stopped = "horizon"
                break
            if prospect is None:
                excused.add(world)
        return None

    def _judge_late(self, suspect: Violation) -> Prospect | None:
        """Return the prospect of a suspect, or None if a dead end there would not be reported."""
        if not self.query.only_owed:
            with suppress(Raised):  # beyond the time limit, so the search has no trace to it
                return self._find_prospect(suspect)
            return "unproved"
        past = self.query.faults.history
        workload = self.query.faults.requests
        ruling = judge_run(self.space.start, suspect.trace, self.goal, past, workload)
        if ruling.is_owed:
            return "dead_end" if ruling.is_bug else "unproved"
        return None if ruling.is_excused else "reachable"

    def _is_viable(self, world: int) -> bool:
        is_known = world in self.viable or self.checks.holds(self.goal, world)
        return is_known or self.space.has_too_many_down(world)

    def _is_out_of_time(self) -> bool:
        return bool(self.bounds.seconds and read_clock() - self.clock >= self.bounds.seconds)

    def _look_ahead(self) -> list[int]:
        """Return the suspects among the worlds that count as viable, nearest first."""
        worlds = (world for world in self.seen if world in self.viable)
        suspects = set[int]()
        with suppress(Raised):  # beyond the explored worlds, so there is no trace to it
            suspects.update(find_suspects(self.space, worlds, self._ends_lookahead, self.states))
        return [world for world in self.seen if world in suspects]

    def _ends_lookahead(self, world: int) -> bool:
        space = self.space
        is_cut_off = space.time_steps is not None and space.time_steps.is_cut_off(world)
        is_viable = self.checks.holds(self.goal, world) or space.has_too_many_down(world)
        return self._is_out_of_time() or is_cut_off or is_viable

    def _select_suspects(self, dead_ends: list[int]) -> list[int]:
        """Return the nearest suspects, and those of the others with the fewest messages."""
        nearest = dead_ends[:MAX_SUSPECTS]
        others = dead_ends[MAX_SUSPECTS:]
        # An old message can hinder the proof, in which it may arrive any number of times.
        others.sort(key=self.space.count_traffic)
        return nearest + others[:MAX_SUSPECTS]

    def _select_first_on_path(self, dead_ends: list[int]) -> list[int]:
        """Return the dead ends in which a run has just lost the goal: the parent is no dead end.

        The trace to any other dead end only continues that to one of these. A crash or a recovery
        on the way may undo an excuse, though, so a few of the worlds just after one follow.
        """
        is_dead = set(dead_ends)
        first = [world for world in dead_ends if self.seen[world] not in is_dead]
        if not self.query.only_owed:
            return first
        count_down = self.space.count_down
        steps = ((self.seen[world], world) for world in dead_ends)
        later = [b for a, b in steps if a in is_dead and count_down(a) != count_down(b)]
        return first + self._select_suspects(later)

    def _choose_dead_end(self, candidates: list[int], are_certain: bool) -> PackedViolation | None:
        """Return the first dead end that is certain and, if that is asked for, owed."""
        only_owed = self.query.only_owed
        for world in candidates:
            broken = PackedViolation(self.goal, BLOCKED_VERDICT, world)
            if are_certain and not only_owed:
                return broken
            found = self._build_violation(broken)
            if not (are_certain or self._find_prospect(found) == "dead_end"):
                self.stopped = self.stopped or "states"  # so the goal may or may not be reachable
                continue
            ruling = (
                judge_dead_end(self.space.start, found, self.query.faults) if only_owed else None
            )
            if ruling is None or ruling.is_owed:
                return broken
            self.excused = self.excused or (replace(found, ruling=ruling),)
        return None

    def _find_prospect(self, suspect: Violation) -> Prospect:
        """Try to prove that a suspect is a dead end, given the recoveries that remain."""
        recovered = sum(1 for action in suspect.trace if isinstance(action, Recover))
        return find_prospect(suspect.world, self.goal, self.query.faults.recoveries - recovered)

    def _expand(self, level: list[int]) -> int:
        """Expand a level. After the first, add the initial worlds with a crash during an input."""
        count = super()._expand(self._select_to_expand(level))
        if self.depth == 0:
            crashed = [world for world in self.initial if world not in self.seen]
            self.seen |= dict.fromkeys(crashed)
            self.level += crashed
            count += len(crashed)
        return count

    def _select_to_expand(self, level: list[int]) -> list[int]:
        """Mark the worlds of a level that are viable or skipped, and return those to expand.

        a world in which                       is marked  is expanded
        a lasting goal holds                   viable     no
        a goal holds that may be lost          viable     yes
        too many nodes are down                viable     no
        the time limit cuts off a step         cut_off    yes
        equal messages fly, if `single`        skipped    no
        an earlier one repeats, if it merges   shifted    no
        """
        irrelevant = {world for world in level if self._is_future_irrelevant(world)}
        self.viable |= irrelevant
        if (time_steps := self.space.time_steps) is not None:
            self.cut_off.update(filter(time_steps.is_cut_off, level))
        to_expand = [world for world in level if world not in irrelevant]
        if self.query.single and self.depth > 0:
            self.skipped.update(filter(self.space.network.has_equal_messages, to_expand))
            to_expand = [world for world in to_expand if world not in self.skipped]
        return self.shifts.drop_repeats(to_expand, self.depth) if self.merges_shifts else to_expand

    def _is_future_irrelevant(self, world: int) -> bool:
        """Return whether a world's future does not matter: a lasting goal holds, or too many nodes
        are down. Any world in which the goal holds is marked as viable.

        A goal that is not `lasting` may become false again, so its worlds are still expanded.
        """
        if self.checks.holds(self.goal, world):
            self.viable.add(world)
            return self.goal.lasting
        return self.space.has_too_many_down(world)

    @pause_alarms()
    def _find_dead_ends(self) -> list[int]:
        """Propagate viability backwards to a fixed point. Return the worlds that are then neither
        viable nor skipped, nearest first.
        """
        viable = self.viable
        space = self.space
        unknown = [
            world for world in self.seen if world not in viable and world not in self.skipped
        ]
        while True:
            table = space.fault_free_table()
            still_unknown = []
            for world in reversed(unknown):  # deepest first, so that one pass covers a whole path
                # A shifted world was not expanded, and has the same future as the one that it
                # repeats.
                original = self.shifts.same.get(world, world)
                # Each cache has the steps that depend only on the bits under its mask.
                steps = (step for mask, cache in table for step in cache[original & mask])
                if original in viable or any(
                    space.network.after(original, step) in viable for step in steps
                ):
                    viable.add(world)
                else:
                    still_unknown.append(world)
            if len(still_unknown) == len(unknown):
                return unknown
            unknown = still_unknown[::-1]

    def path(self, world: int) -> list[PackedEdge]:
        """Return the edges to this world, starting with the inputs as one edge."""
        edges = find_path(self.space, self.seen, world)
        root = world
        while (parent := self.seen[root]) is not None:
            root = parent
        return [PackedEdge(self.initial[root], 0), *edges]

    def _build_violation(self, broken: PackedViolation) -> Violation:
        found = _prefer_plain_crashes(self.space.start, super()._build_violation(broken))
        goals_reason = f"; {found.verdict}" if isinstance(found.verdict, Clash) else ""
        verdict = Clash(BLOCKED_VERDICT + goals_reason)
        # A nearer dead end may have an unexplored future, or lack some of the inputs.
        return replace(found, verdict=verdict, is_dead_end=True, minimal="short")


def _prefer_plain_crashes(start: World, found: Violation) -> Violation:
    """Move each crash out of its event, if that leads to the same world. A crash that cuts off only
    an output leaves no mark there, but would give a client a reason to ask again.
    """
    for trace in make_crashes_plain(tuple(found.trace)):
        with suppress(CannotStep):
            if reduce(step, trace, start) == found.world:
                return _prefer_plain_crashes(start, replace(found, trace=trace))
    return found
