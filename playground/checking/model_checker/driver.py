"""Runs the searches that answer one request. The CLI, the screen and the library all use it.

No single search answers "do these properties hold?". `Driver.verify` runs up to three passes, each
of them from every `Start`, and stops at the first violation that the request cares about:

1. Safety: a breadth-first search, or random walks, for a state or step that violates a property.
2. Liveness: for each goal, a search for a dead end or a livelock (`liveness.goals`).
3. Lasting goals: if the result is still complete, a short search for a goal that is lost again.

Which passes run is decided first, in a `_Plan`. They share one time limit, and their results are
merged into one. After a lesser finding, they run again for graver ones (`severity`).

Some questions take a further search, with a limit of its own because its states may never end:

    with time steps of 1     if a timed protocol sets no timer (`_check_safety_with_time_steps`)
    without forgeries        if code raises an exception after a forgery (`retry_past_failures`)
    with derived forgeries   after the protocol's own (`checking.search.second_pass`)
    without merging ballots  after a complete search that merged some (`liveness.dead_end_search`)

The invariant is that a result never claims more than was checked. If pass 1 or 2 is cut off, or
time ends any pass, the result is not complete. A result without a violation lists in `untried` the
checks that were left out, and the bounds that are tighter than the model (`caveats`).
"""

from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field, replace
from functools import partial
from itertools import islice
from typing import Any, NamedTuple

from playground.checking.model_checker.caveats import (
    describe_untried,
    sets_timers,
    unchecked_assumptions,
)
from playground.checking.model_checker.engine import run
from playground.checking.model_checker.errors import PropertyRaised, Raised, SearchError
from playground.checking.model_checker.faults import ALL_CRASH_POINTS, TIME_HORIZON, Faults
from playground.checking.model_checker.liveness.goals import (
    MODERATE_STATES,
    find_liveness_violation,
)
from playground.checking.model_checker.liveness.lost_goals import find_lost_goal
from playground.checking.model_checker.random_runs.walk import walk
from playground.checking.model_checker.result import (
    Bounds,
    Progress,
    Result,
    SkippedCheck,
    Violation,
    cap_states,
    is_final,
    mark_cut,
    mark_interrupted,
    merge_results,
)
from playground.checking.model_checker.severity import (
    Severity,
    is_inside_promise,
    list_graver,
    rate_violation,
)
from playground.checking.model_checker.symmetry.detection import AUTO_SYMMETRY
from playground.checking.model_checker.timekeeping import limit_fixed_work, read_clock
from playground.core import Action, Forge, HandlerFailed, World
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

SECOND_LOOK_GROWTH = 2
"""A second look meets the states of the first search again, so it gets this many times as many."""

HONEST_STATES = 50_000
"""The state limit when checking whether an exception also occurs without forgeries."""

EXCEPTION_SEARCH_SHARE = 0.5
"""The part of the time limit for the safety pass if there are only goals. That pass can then find
nothing but exceptions, and must leave time for the goals.
"""


class Start(NamedTuple):
    """The starting point of a search. Each choice of Byzantine nodes has its own.

    prefix      the actions that led to `world`
    node_steps  their handler calls, which count for coverage
    is_variant  it adds faults within `start()` to an earlier start (`start_faults`)
    """

    world: World
    faults: Faults
    prefix: tuple[Action, ...] = ()
    node_steps: tuple[NodeStep, ...] = ()
    is_variant: bool = False


class DriverResult(NamedTuple):
    """A result, and the actions that precede its counterexample."""

    result: Result
    prefix: tuple[Action, ...] = ()


class _Plan(NamedTuple):
    """The passes that a request needs.

        properties        without `liveness`                with `liveness`
        no goal           safety                            safety
        goals and others  safety                            safety, and liveness unless it walks
        only goals        safety (exceptions) and liveness  liveness

    only_goals       there is a goal, and no safety property
    are_goals_named  the user asked for the goals, so livelocks count, and so do failures in runs
                     that the goals' own assumptions exclude
    """

    properties: tuple[Property, ...]
    goals: tuple[Property, ...]
    only_goals: bool
    checks_safety: bool
    checks_liveness: bool
    are_goals_named: bool

    def list_checked(self) -> list[str]:
        """Name the properties. Only goals can be left out, since any others get a safety pass."""
        return [p.name for p in self.properties if self.checks_liveness or p not in self.goals]

    def list_skipped_checks(self) -> Iterator[str]:
        if self.are_goals_named:
            yield SkippedCheck.LONG_LIVELOCKS
        elif self.checks_liveness:
            yield SkippedCheck.LIVELOCKS
        if not self.properties:
            yield SkippedCheck.PROPERTIES
        if self.goals and not self.checks_liveness:
            yield SkippedCheck.LIVENESS
        if self.are_goals_named and not self.checks_safety:
            yield SkippedCheck.SAFETY


@dataclass(frozen=True)
class Driver:
    """Runs searches that share their starting points, their options and one time limit.

    distribute  starts a search on a cluster with `workers` workers
    review      adds that cluster's problems to the final result
    walks       if not 0, this many random walks replace the search for safety violations
    by_time     the search is one of a series that shares its time, and has no fixed size

    `exact`, `copies`, `symmetry` and `proof_work` are passed on to `engine.run`.

    The safety pass has three levels, each of which may repeat the next:

        _check_required_safety         repeats without a property that may break
        _check_safety_with_time_steps  repeats with time advancing, if it never did
        check_safety                   searches once from every start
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
    by_time: bool = False
    review: Callable[[Result], Result] = lambda result: result
    began: float = field(default_factory=read_clock)

    def with_time_share(self, share: float) -> Driver:
        """Return a driver that may use only this part of the time limit."""
        seconds = self.bounds.seconds
        if seconds is None or seconds <= 0:  # the error for a negative bound quotes it as given
            return self
        return replace(self, bounds=replace(self.bounds, seconds=seconds * share))

    def retry_past_failures(self, ask: Callable[[Driver], DriverResult]) -> DriverResult:
        """Run the search `ask`, and retry it if a forged message makes a handler or property raise.

        Such exceptions are tolerated only in runs that are marked as tampered, and storing that
        mark per state would double the state space. So the retry first searches without forgeries,
        where an exception is a real error, and then with every run marked as tampered.
        """
        try:
            return ask(self)
        except (Raised, PropertyRaised) as error:
            starts = list(self.starts())
            honest_starts = [_without_forgeries(start) for start in starts]
            trace = error.actions if isinstance(error, Raised) else ()
            is_honest_run = bool(trace) and Forge not in map(type, trace)
            if honest_starts == starts or is_honest_run:
                raise
        honest_bounds = cap_states(self.bounds, HONEST_STATES)
        # This search is run only to raise a real error. The next one has the answer.
        found = ask(replace(self, starts=lambda: honest_starts, bounds=honest_bounds))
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
    ) -> DriverResult:
        """Check the properties, and state the limits of a result without a violation.

        liveness   also search for dead ends and livelocks of the goals among them
        required   if any other property breaks, the search notes that and continues without it
        only_owed  for goals, report only dead ends within the goal's own assumptions

        If there are only goals, their dead ends are searched for even without `liveness`, because
        nothing else could fail.
        """
        plan = self._make_plan(properties, liveness, only_owed)
        found = self._run_passes(plan, required)
        broken = found.result.violation
        if broken is None:
            return DriverResult(self._add_caveats(found.result, plan))
        has_other_starts = next(islice(self.starts(), 1, None), None)
        if broken.minimal == "shortest" and has_other_starts:  # one of them may have a shorter run
            broken = replace(broken, minimal="short")
            found = found._replace(result=replace(found.result, violation=broken))
        return self._look_again(found, broken, plan)

    def _look_again(self, found: DriverResult, broken: Violation, plan: _Plan) -> DriverResult:
        """Check what could fail in a graver way, and return the worst that is known then."""
        goals = plan.goals if plan.are_goals_named else ()
        safety = [p for p in plan.properties if p.kind != "eventually"]
        unchecked = goals if broken.property.kind == "eventually" else (*safety, *goals)
        past = next(self._prepare_starts()).faults.history
        severity = self._rate(found.result)
        graver = list_graver(broken.property, severity, unchecked, found.result.start, past)
        if not graver:
            return found
        states = max(MODERATE_STATES, SECOND_LOOK_GROWTH * found.result.states)
        driver = replace(self, bounds=cap_states(self.bounds, states))
        # An exception behind a finding may be its symptom, so the finding explains more.
        with suppress(KeyboardInterrupt, SearchError, HandlerFailed):
            later = driver.verify(graver, liveness=True, only_owed=True)
            return later if self._rate(later.result) > severity else found
        return found

    def _rate(self, result: Result) -> Severity:
        broken = result.violation
        if broken is None:
            return Severity.NONE
        faults = next(self._prepare_starts()).faults
        return rate_violation(broken, is_inside_promise(result.start, broken, faults))

    def _make_plan(
        self, properties: tuple[Property, ...], liveness: bool, only_owed: bool
    ) -> _Plan:
        goals = tuple(p for p in properties if p.kind == "eventually")
        only_goals = bool(goals) and goals == properties
        if only_goals and self.walks:
            raise SearchError("walks can't check a goal, and there is no other property; use fuzz")
        is_liveness_requested = liveness and bool(goals) and not self.walks
        return _Plan(
            properties,
            goals,
            only_goals,
            checks_safety=not (liveness and only_goals),
            checks_liveness=is_liveness_requested or only_goals,
            are_goals_named=is_liveness_requested and not only_owed,
        )

    def _run_passes(self, plan: _Plan, required: Callable[[Property], bool]) -> DriverResult:
        found = None
        if plan.checks_safety:
            driver = self.with_time_share(EXCEPTION_SEARCH_SHARE) if plan.only_goals else self
            found = driver._check_required_safety(plan.properties, required)
            if is_final(found.result):
                return found
        try:
            if plan.checks_liveness:
                found = self._check_liveness(plan, found.result if found else None)
            assert found is not None  # every plan has one of the first two passes
            if found.result.complete:
                unreached = found.result.never_reached
                lasting = [g for g in plan.goals if g.lasting and g.name not in unreached]
                promised = [goal for goal in lasting if required(goal)]
                found = self._check_lasting(promised, found.result, plan.are_goals_named)
        except KeyboardInterrupt:
            return DriverResult(mark_interrupted(found.result if found else None))
        return found

    def _add_caveats(self, result: Result, plan: _Plan) -> Result:
        """Add what the searches left out, and what they assumed, to a result without violation."""
        start = next(self._prepare_starts())
        faults = start.faults
        if start.world.corrupt:
            # A traitor gets no inputs, but it got them in the searches with other traitors.
            for each in self.starts():
                faults = replace(faults, extra=max(faults.extra, each.faults.extra, key=len))
                if not result.complete and each.world.corrupt == result.start.corrupt:
                    break  # the search ended here
        if plan.only_goals:  # the search for a goal does not bound timeouts
            faults = replace(faults, timers=None)
        bounds = describe_untried(start.world, faults, self.copies, result, plan.checks_liveness)
        untried = (*result.untried, *bounds, *plan.list_skipped_checks())
        assumed = unchecked_assumptions(result, self.symmetry)
        given_up = {each.property.name for each in result.not_promised}
        checked = tuple(name for name in plan.list_checked() if name not in given_up)
        return replace(result, untried=untried, assumed=assumed, checked=checked)

    def check_safety(self, properties: tuple[Property, ...]) -> DriverResult:
        """Search from every start until a safety property breaks."""
        began = read_clock()
        busy_workers = 0
        result = None
        searches: Iterable[tuple[Start, Callable[[], Result]]]
        searches = ((start, self._launch(start, properties)) for start in self._prepare_starts())
        try:
            if self.distribute:
                searches = list(searches)  # launch them all before waiting for the first
            for start, search in searches:
                if _is_in_excess(start, result):
                    break
                with _prefix_traces(start):
                    part = _note_coverage(search(), start)
                result = merge_results(result, part)
                busy_workers += part.workers
                if is_final(part) or (part.stopped == "seconds" and not self.distribute):
                    break
        except KeyboardInterrupt:
            result = mark_interrupted(result)
        assert result is not None
        if self.distribute:  # the searches ran in parallel, so their times do not add up
            workers = min(busy_workers, self.workers)
            result = replace(result, seconds=read_clock() - began, workers=workers)
        return DriverResult(result, start.prefix)  # a violation ends the loop at its own start

    def _check_required_safety(
        self, properties: tuple[Property, ...], required: Callable[[Property], bool]
    ) -> DriverResult:
        """Check safety, and begin again without each property that breaks but is not required."""
        given_up = list[Violation]()
        while True:
            result, prefix = self._check_safety_with_time_steps(properties)
            broken = result.violation
            if broken is None or required(broken.property):
                return DriverResult(replace(result, not_promised=tuple(given_up)), prefix)
            given_up.append(_add_start_crashes(broken, prefix))
            properties = tuple(p for p in properties if p != broken.property)

    def _check_safety_with_time_steps(self, properties: tuple[Property, ...]) -> DriverResult:
        """Search for a safety violation. If the model is timed but no timer is ever set, time would
        never advance, so search again with time steps of 1.
        """
        found = self.check_safety(properties)
        first = next(self._prepare_starts())
        time = first.world.time
        if not time or not found.result.complete:
            return found
        if first.faults.grain or sets_timers(found.result):  # time did advance, by steps or timers
            return found
        until = time.now + TIME_HORIZON if first.faults.until is None else first.faults.until
        starts = [
            start._replace(faults=replace(start.faults, grain=Instant(1), until=until))
            for start in self._prepare_starts()
        ]
        finer = replace(self, starts=lambda: starts, bounds=_fix_size(self.bounds, UNIT_STEPS))
        again = finer.check_safety(properties)
        if again.result.stopped == "seconds":
            return DriverResult(mark_cut(found.result, "the search with time steps"))
        return again if is_final(again.result) else found

    def _check_liveness(self, plan: _Plan, result: Result | None) -> DriverResult:
        """Search from every start for a dead end or a livelock of each goal, and merge the results
        into `result`, which is that of the safety pass.
        """
        # Each search concerns one goal, so these are collected here. The dicts are ordered sets.
        never_reached = dict.fromkeys(goal.name for goal in plan.goals)
        untried = dict[str, None]()
        for start in self._prepare_starts():
            if _is_in_excess(start, result):
                break
            faults = replace(start.faults, timers=None)  # a spent budget would look like a dead end
            for goal in plan.goals:
                with _prefix_traces(start):
                    part = find_liveness_violation(
                        start.world, goal, faults, self._remaining_bounds(), copies=self.copies,
                        progress=self.progress, only_owed=not plan.are_goals_named,
                        by_time=self.by_time,
                    )  # fmt: skip
                if goal.name not in part.never_reached:
                    never_reached.pop(goal.name, None)
                excused = (_add_start_crashes(each, start.prefix) for each in part.not_promised)
                part = replace(part, not_promised=tuple(excused))
                untried |= dict.fromkeys(part.untried)
                result = merge_results(result, _note_coverage(part, start))
                result = replace(
                    result,
                    never_reached=() if is_final(part) else tuple(never_reached),
                    untried=tuple(untried),
                    not_promised=_keep_first_per_property(result.not_promised),
                )
                if is_final(part):
                    return DriverResult(result, start.prefix)
            if part.stopped == "seconds":  # the last goal's search has run out of time
                break
        assert result is not None
        return DriverResult(result)

    def _check_lasting(self, goals: list[Property], result: Result, named: bool) -> DriverResult:
        """Search for a run in which a goal is reached and then becomes false again.

        Unless the user `named` the goals, runs that violate an assumption or have a Byzantine node
        are ignored.
        """
        if not goals:
            return DriverResult(result)
        notes = dict[str, None]()
        max_states = NAMED_GOAL_STATES if named else UNNAMED_GOAL_STATES
        for start in self._prepare_starts():
            faults = replace(start.faults, timers=None) if named else start.faults
            bounds = _fix_size(self._remaining_bounds(), max_states)
            with _prefix_traces(start):
                part = find_lost_goal(start.world, goals, faults, bounds, self.copies)
            is_excused = part.violation and (part.violation.outside or start.world.corrupt)
            if is_excused and not named:
                continue
            if is_final(part):
                return DriverResult(merge_results(result, part), start.prefix)
            if named and not part.complete:
                notes[SkippedCheck.LATE_LOSSES] = None
            if part.stopped == "seconds":
                result = mark_cut(result, "the search for a goal that is lost again")
                break
        return DriverResult(replace(result, untried=(*result.untried, *notes)))

    def _launch(self, start: Start, properties: tuple[Property, ...]) -> Callable[[], Result]:
        """Prepare a search. On a cluster it starts now, otherwise when its result is requested."""
        arguments = start.world, properties, start.faults, self._remaining_bounds()
        options: dict[str, Any] = {
            "exact": self.exact,
            "copies": self.copies,
            "progress": self.progress,
        }
        if self.distribute:
            launched = self.distribute(*arguments, walks=self.walks, seed=self.seed, **options)
            return partial(launched.result)
        if self.walks:
            return partial(walk, *arguments, walks=self.walks, seed=self.seed, **options)
        # A fault sets its node apart, so a declared symmetry would be refused.
        symmetry = AUTO_SYMMETRY if self.symmetry and start.is_variant else self.symmetry
        options |= {"symmetry": symmetry, "proof_work": self.proof_work}
        return partial(run, *arguments, prove=True, **options)

    def _prepare_starts(self) -> Iterator[Start]:
        """Yield the starts. One that does not bound its crash points gets all of them."""
        for start in self.starts():
            points = start.faults.crash_points
            points = ALL_CRASH_POINTS if points is None else points
            yield start._replace(faults=replace(start.faults, crash_points=points))

    def _remaining_bounds(self) -> Bounds:
        seconds = self.bounds.seconds
        if seconds is None or seconds < 0:  # the engine refuses a negative bound
            return self.bounds
        return replace(self.bounds, seconds=max(0.0, seconds - (read_clock() - self.began)))


def _fix_size(bounds: Bounds, states: int) -> Bounds:
    """Return the bounds of a further check that explores at most this many states."""
    return replace(cap_states(bounds, states), seconds=limit_fixed_work(bounds.seconds))


def _is_in_excess(start: Start, result: Result | None) -> bool:
    """Check for a start with several crashes, in a search that can no longer be complete.

    Those starts come last, and may be thousands, each with its own limit on states.
    """
    return len(start.world.rules.cut_starts) > 1 and result is not None and not result.complete


def _add_start_crashes(broken: Violation, prefix: tuple[Action, ...]) -> Violation:
    """Return a violation with its whole run, if that begins with a crash in `start()`."""
    if not broken.world.rules.cut_starts:
        return broken
    return replace(broken, trace=(*prefix, *broken.trace))


def _without_forgeries(start: Start) -> Start:
    extra = tuple(action for action in start.faults.extra if not isinstance(action, Forge))
    return start._replace(faults=replace(start.faults, forgeries=0, extra=extra))


def _keep_first_per_property(violations: tuple[Violation, ...]) -> tuple[Violation, ...]:
    by_name = {each.property.name: each for each in reversed(violations)}
    return tuple(by_name.values())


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
