"""Runs the searches that answer one request. The CLI, the screen and the library all use it."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from functools import partial
from time import monotonic
from typing import Any, NamedTuple

from playground.core import Action, Forge, World
from playground.model_checker.caveats import describe_untried, sets_timers, unchecked_assumptions
from playground.model_checker.engine import run
from playground.model_checker.errors import PropertyRaised, Raised, SearchError
from playground.model_checker.faults import ALL_CRASH_POINTS, TIME_HORIZON, Faults
from playground.model_checker.liveness.goals import find_liveness_violation
from playground.model_checker.liveness.lost_goals import find_lost_goal
from playground.model_checker.result import (
    Bounds,
    Progress,
    Result,
    SkippedCheck,
    Violation,
    mark_interrupted,
    merge_results,
)
from playground.model_checker.walks.walk import walk
from playground.protocol import Instant, Property
from playground.protocol.observations import NodeStep
from playground.values import replace as replace_record

UNIT_STEPS = 50_000
"""The state limit of the second search of a timed protocol that sets no timers. That search
advances time in steps of 1.
"""

NAMED_GOAL_STATES = 20_000
UNNAMED_GOAL_STATES = 2_000
"""The state limits when searching for a lasting goal that becomes false again. A protocol may run
forever after reaching its goal, so this search is capped.
"""

HONEST_STATES = 50_000
"""The state limit when checking whether an exception also occurs without forgeries."""


class Start(NamedTuple):
    """The starting point of a search. Each choice of Byzantine nodes has its own.

    prefix      the actions that led to `world`
    node_steps  their handler calls, which count for coverage
    """

    world: World
    faults: Faults
    prefix: tuple[Action, ...] = ()
    node_steps: tuple[NodeStep, ...] = ()


class Finding(NamedTuple):
    """A result, and the actions that precede its counterexample."""

    result: Result
    prefix: tuple[Action, ...] = ()


@dataclass(frozen=True)
class Driver:
    """Runs searches that share their starting points, their options and one time limit.

    distribute  starts a search on a cluster with `workers` workers
    review      adds that cluster's problems to the final result
    """

    starts: Callable[[], Iterable[Start]]
    bounds: Bounds
    progress: Callable[[Progress], None]
    exact: bool = False
    copies: bool = False
    symmetry: str = ""
    walks: int = 0
    seed: int = 0
    proof_work: int | None = None
    distribute: Callable[..., Any] | None = None
    workers: int = 0
    review: Callable[[Result], Result] = lambda result: result
    began: float = field(default_factory=monotonic)

    def retry_past_failures(self, ask: Callable[[Driver], Finding]) -> Finding:
        """Run the search `ask`, and retry it if a forged message makes a handler or property raise.

        Such exceptions are tolerated only in runs that are marked as tampered, and storing that
        mark per state would double the state space. So the retry first searches without forgeries,
        where an exception is a real error, and then with every run marked as tampered.
        """
        try:
            return ask(self)
        except (Raised, PropertyRaised) as error:
            starts = list(self.starts())
            honest = [*map(_without_forgeries, starts)]
            trace = error.actions if isinstance(error, Raised) else ()
            if honest == starts or (trace and Forge not in map(type, trace)):
                raise
        found = ask(
            replace(self, starts=lambda: honest, bounds=_cap_states(self.bounds, HONEST_STATES))
        )
        if found.result.stopped == "interrupt":
            return found
        tampered = [s._replace(world=replace_record(s.world, tampered=True)) for s in starts]
        return ask(replace(self, starts=lambda: tampered))

    def verify(
        self,
        properties: tuple[Property, ...],
        liveness: bool,
        required: Callable[[Property], bool] = lambda _: True,
        only_owed: bool = False,
    ) -> Finding:
        """Check the properties, and state the limits of a result without a violation.

        liveness  also search for dead ends and livelocks of the goals among them
        required  if any other property breaks, the search notes that and continues without it
        only_owed  of those, report only dead ends within the goal's own assumptions

        If there are only goals, they are searched in that way even without `liveness`, because
        nothing else could fail.
        """
        goals = tuple(p for p in properties if p.kind == "eventually")
        only_goals = bool(goals) and goals == properties
        if only_goals and self.walks:
            raise SearchError("walks can't check a goal, and there is no other property; use fuzz")
        named = liveness and bool(goals) and not (self.walks or only_owed)
        safety = not (liveness and only_goals)
        liveness = only_goals or (liveness and bool(goals) and not self.walks)
        first = self
        if only_goals and (seconds := self.bounds.seconds):  # this pass only finds exceptions
            first = replace(self, bounds=replace(self.bounds, seconds=min(seconds, seconds / 2)))
        found = first._check_required(properties, required) if safety else None
        try:
            if found is None or (liveness and not _is_final(found.result)):
                found = self._check_liveness(goals, found.result if found else None, not named)
            if found.result.complete:
                missed = found.result.never_reached
                lasting = [g for g in goals if g.lasting and g.name not in missed]
                found = self._check_lasting([*filter(required, lasting)], found.result, named)
        except KeyboardInterrupt:
            found = Finding(mark_interrupted(found.result if found else None))
        result = found.result
        if result.violation is not None:
            return found
        world, faults, *_ = next(self._starts())
        if world.corrupt and result.complete:  # a traitor's inputs come in the runs with others
            faults = replace(faults, extra=max((s.faults.extra for s in self.starts()), key=len))
        faults = replace(faults, timers=None) if only_goals else faults
        gaps = describe_untried(world, faults, self.copies, result, liveness)
        if liveness:
            gaps += ("only a short search for livelocks" if named else SkippedCheck.LIVELOCKS,)
        gaps += () if properties else (SkippedCheck.PROPERTIES,)
        gaps += (SkippedCheck.LIVENESS,) if goals and not liveness else ()
        gaps += () if safety or not named else (SkippedCheck.SAFETY,)
        assumed = unchecked_assumptions(result, self.symmetry)
        return Finding(replace(result, untried=(*result.untried, *gaps), assumed=assumed))

    def check_safety(self, properties: tuple[Property, ...]) -> Finding:
        """Search from every start until a safety property breaks."""
        began = monotonic()
        busy = 0
        result = None
        searches = ((start, self._launch(start, properties)) for start in self._starts())
        try:
            for start, search in list(searches) if self.distribute else searches:
                with _prefix_traces(start):
                    part = _note_coverage(search(), start)
                result, busy = merge_results(result, part), busy + part.workers
                if _is_final(part) or (part.stopped == "seconds" and not self.distribute):
                    break
        except KeyboardInterrupt:
            result = mark_interrupted(result)
        assert result is not None
        if self.distribute:  # the searches ran in parallel
            result = replace(result, seconds=monotonic() - began, workers=min(busy, self.workers))
        return Finding(result, start.prefix)

    def _check_required(
        self, properties: tuple[Property, ...], required: Callable[[Property], bool]
    ) -> Finding:
        given_up = list[Violation]()
        while True:
            result, prefix = self._search_with_time(properties)
            broken = result.violation
            if broken is None or required(broken.property):
                return Finding(replace(result, not_promised=tuple(given_up)), prefix)
            given_up.append(broken)
            properties = tuple(p for p in properties if p != broken.property)

    def _search_with_time(self, properties: tuple[Property, ...]) -> Finding:
        """Search for a safety violation. If the model is timed but no timer is ever set, time would
        never advance, so search again with time steps of 1.
        """
        found = self.check_safety(properties)
        world, faults, *_ = next(self._starts())
        if not world.time or faults.grain or not found.result.complete or sets_timers(found.result):
            return found
        until = world.time.now + TIME_HORIZON if faults.until is None else faults.until
        starts = [
            start._replace(faults=replace(start.faults, grain=Instant(1), until=until))
            for start in self._starts()
        ]
        finer = replace(self, starts=lambda: starts, bounds=_cap_states(self.bounds, UNIT_STEPS))
        again = finer.check_safety(properties)
        return again if _is_final(again.result) else found

    def _check_liveness(
        self, goals: tuple[Property, ...], result: Result | None, only_owed: bool
    ) -> Finding:
        missed = dict[str, None]()
        gaps = dict[str, None]()
        for start in self._starts():
            faults = replace(start.faults, timers=None)
            for goal in goals:
                with _prefix_traces(start):
                    part = find_liveness_violation(
                        start.world, goal, faults, self._remaining_bounds(), copies=self.copies,
                        progress=self.progress, only_owed=only_owed,
                    )  # fmt: skip
                missed |= dict.fromkeys(part.never_reached)
                gaps |= dict.fromkeys(part.untried)
                result = merge_results(result, _note_coverage(part, start))
                excused = {each.property.name: each for each in reversed(result.not_promised)}
                result = replace(
                    result, never_reached=(*missed,), untried=(*gaps,),
                    not_promised=(*excused.values(),),
                )  # fmt: skip
                if _is_final(part):
                    return Finding(result, start.prefix)
            if part.stopped == "seconds":
                break
        assert result is not None
        return Finding(result)

    def _check_lasting(self, goals: list[Property], result: Result, named: bool) -> Finding:
        """Search for a run in which a goal is reached and then becomes false again.

        Unless the user `named` the goals, runs that violate an assumption or have a Byzantine node
        are ignored.
        """
        notes = dict[str, None]()
        for start in self._starts() if goals else ():
            faults = replace(start.faults, timers=None) if named else start.faults
            bounds = _cap_states(
                self._remaining_bounds(), NAMED_GOAL_STATES if named else UNNAMED_GOAL_STATES
            )
            with _prefix_traces(start):
                part = find_lost_goal(start.world, goals, faults, bounds, self.copies)
            if part.violation and not named and (part.violation.outside or start.world.corrupt):
                continue
            if _is_final(part):
                return Finding(merge_results(result, part), start.prefix)
            if named and not part.complete:
                notes["only short runs checked for a goal that is lost again"] = None
            if part.stopped == "seconds":
                break
        return Finding(replace(result, untried=(*result.untried, *notes)))

    def _launch(self, start: Start, properties: tuple[Property, ...]) -> Callable[[], Result]:
        """Prepare a search. On a cluster it starts now, otherwise when its result is requested."""
        what = start.world, properties, start.faults, self._remaining_bounds()
        how: dict[str, Any] = {
            "exact": self.exact,
            "copies": self.copies,
            "progress": self.progress,
        }
        if self.distribute:
            return partial(self.distribute(*what, walks=self.walks, seed=self.seed, **how).result)
        if self.walks:
            return partial(walk, *what, walks=self.walks, seed=self.seed, **how)
        how |= {"symmetry": self.symmetry, "proof_work": self.proof_work}
        return partial(run, *what, prove=True, **how)

    def _starts(self) -> Iterator[Start]:
        for start in self.starts():
            points = start.faults.crash_points
            points = ALL_CRASH_POINTS if points is None else points
            yield start._replace(faults=replace(start.faults, crash_points=points))

    def _remaining_bounds(self) -> Bounds:
        seconds = self.bounds.seconds
        if seconds is None or seconds < 0:  # the engine refuses a negative bound
            return self.bounds
        return replace(self.bounds, seconds=max(0.0, seconds - (monotonic() - self.began)))


def _without_forgeries(start: Start) -> Start:
    extra = tuple(action for action in start.faults.extra if not isinstance(action, Forge))
    return start._replace(faults=replace(start.faults, forgeries=0, extra=extra))


def _cap_states(bounds: Bounds, states: int) -> Bounds:
    return replace(bounds, states=min(states, bounds.states or states))


def _is_final(result: Result) -> bool:
    return result.violation is not None or result.stopped == "interrupt"


def _note_coverage(result: Result, start: Start) -> Result:
    if result.behaviour is not None:
        result.behaviour.note(start.node_steps)
    return result


@contextmanager
def _prefix_traces(start: Start) -> Iterator[None]:
    """If a handler raises in this block, prepend `start.prefix` to the exception's trace."""
    try:
        yield
    except Raised as raised:
        raised.actions = (*start.prefix, *raised.actions)
        raise
