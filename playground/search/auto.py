"""`search --auto`: a series of searches with rising bounds, within one time limit.

Each combination of bounds is a point in a grid, with one axis for each ladder of `auto_bounds`.
Raising one bound after the other would spend all the time on the first one that explodes. So every
search gets a limit on its states, and is queued again with a higher limit if it reaches that.
Either way, the points one step above it join the queue: a breadth-first search finds a shallow bug
long before it is complete. The series starts with the bounds of a plain search. A search that
reaches its limit is also tried with fewer inputs, timeouts or time, which lets it go deeper.

The next search is the one with the lowest limit, weighted by its steps above the start, because
most bugs need few faults, and by its steps above the completed searches, because it then has less
chance to get deep. The order depends on numbers of states alone, so only the point at which time
runs out differs between machines.

The goals have a series of their own, because their states are often infinite. The two take turns,
and if neither has completed the plain search in time, that gets the last part without a limit.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import partial
from math import inf
from operator import le
from time import monotonic

from playground.core import Corrupt
from playground.core.crash_bounds import total_crashes
from playground.model_checker.caveats import sets_timers
from playground.model_checker.result import Bound, Progress, SkippedCheck, Violation
from playground.search.auto_bounds import list_ladders
from playground.search.auto_report import AutoAttempt, AutoReport
from playground.search.find import find_violation
from playground.search.options import SearchOptions
from playground.search.outcome import SearchOutcome
from playground.search.traitors import select_forgeries, traitor_sets
from playground.session.session import Session
from playground.text.errors import BadInput

FIRST_STATES = 2_000
"""The lowest limit on the states of a search."""

GROWTH = 4
"""The factor by which the limit on states grows from one attempt to the next."""

PROOF_WORK = 15
"""The units of work for a proof, per state of the limit, lest it take most of the time."""

STEP_WEIGHT, INPUT_WEIGHT, TIME_WEIGHT = 3, 2, 0.5
"""The factors that divide a search's share of the time: for a step up a ladder, for a step to fewer
inputs, and for a step to fewer timeouts or a nearer horizon, which keeps most bugs within reach.
"""

GOALS_FROM, GOALS_AT_LATEST, GOAL_SHARE, PLAIN_FROM = 0.2, 0.48, 0.1, 0.58
"""Shares of the time: when the goals' first turn is due, when it interrupts a search, how long it
lasts, and when the plain search starts, which leaves that more than a third.
"""

NOMINAL_SECONDS = 20
"""The time of which these are shares if there is no limit."""

Point = tuple[int, ...]
"""A position on each ladder."""


def run_search(
    session: Session,
    options: SearchOptions,
    progress: Callable[[Progress], None] = lambda _: None,
    spent: float = 0.0,
) -> SearchOutcome:
    """Search as `find_violation` does, with rising bounds if `options.auto` is set.

    The outcome is then that of the search that found a violation, or else of the largest
    completed one that includes a plain search, or else of the plain search.
    """
    if not options.auto:
        return find_violation(session, options, progress, spent)
    if options.walks or options.cluster:
        other = "walks" if options.walks else "cluster"
        raise BadInput(f"auto can't be combined with {other}; leave out one of them, or use fuzz")
    series = partial(_Series, session, progress=progress, began=monotonic() - spent)
    main, goals = series(options), None
    names = [p.name for p in session.properties if p.kind == "eventually"]
    promised = [name for name in names if name not in session.world.rules.model.gives_up]
    if promised and not options.properties and len(names) < len(session.properties):
        goals = series(replace(options, properties=promised, only_owed=True, symmetry=""))
    _take_turns(main, goals)
    if goals and goals.violation and not main.violation:
        return goals.conclude()
    found = main.conclude()
    if not (goals and goals.best and found.auto) or main.violation:
        return found
    covered = goals.conclude()
    gaps = (gap for gap in found.result.untried if gap != SkippedCheck.LIVENESS)
    result = replace(
        found.result,
        untried=(*gaps, SkippedCheck.LIVELOCKS) if goals.completed else found.result.untried,
        not_promised=(*found.result.not_promised, *goals.excused.values()),
    )
    return replace(found, result=result, auto=found.auto._replace(goals=covered.auto))


def _take_turns(main: _Series, goals: _Series | None) -> None:
    """Run both series. A safety violation comes first, as a dead end is often its symptom."""
    if goals:
        main.run(until=GOALS_AT_LATEST, start_until=GOALS_FROM)
        if not main.is_final:
            goals.run(until=goals.share_used + GOAL_SHARE)
    if goals and goals.stopped == "interrupt":
        main.stopped = "interrupt"
    if not (main.covers_plain or (goals and goals.violation)):
        main.run(until=PLAIN_FROM if main.options.bounds.seconds is not None else None)
    if not main.covers_plain:
        main.run_plain()
    for each in (main, goals):
        if each and not (main.is_final or (goals and goals.violation)):
            each.run()
    if goals and goals.stopped == "interrupt":
        main.stopped = "interrupt"


class _Series:
    def __init__(
        self,
        session: Session,
        options: SearchOptions,
        progress: Callable[[Progress], None],
        began: float,
    ) -> None:
        self.session, self.options, self.progress, self.began = session, options, progress, began
        kinds = {session.protocol.property(name).kind for name in options.properties}
        if not kinds and all(p.kind == "eventually" for p in session.properties):
            kinds = {p.kind for p in session.properties}
        ladders = list_ladders(session.world, options, "eventually" in kinds)
        # A search for dead ends fires timers without limit.
        self.ladders = [x for x in ladders if x.name != "timers" or kinds != {"eventually"}]
        self.origin = tuple(ladder.start for ladder in self.ladders)
        self.queue = {self.origin: FIRST_STATES}  # with the limit on states
        self.known: set[Point] = set()
        self.completed: dict[Point, AutoAttempt] = {}
        self.excluded: dict[
            Point, AutoAttempt
        ] = {}  # their shortest violation is outside the model
        self.unfinished: AutoAttempt | None = None
        self.best: SearchOutcome | None = None
        self.rank = False, -inf, 0
        self.searches = 0
        self.can_forge: bool | None = None
        self.violation: SearchOutcome | None = None
        self.stopped: Bound | None = None
        self.excused: dict[str, Violation] = {}

    @property
    def is_final(self) -> bool:
        return self.violation is not None or self.stopped == "interrupt"

    @property
    def share_used(self) -> float:
        if (seconds := self.options.bounds.seconds) == 0:
            return inf
        return (monotonic() - self.began) / (seconds or NOMINAL_SECONDS)

    @property
    def covers_plain(self) -> bool:
        """Whether the plain search would find nothing more. With clocks or forgeries it has a
        second pass, which the limit on states may have cut short.
        """
        has_second_pass = self.session.world.time or self.options.forgeries != 0
        return not has_second_pass and any(_is_within(self.origin, p) for p in self.completed)

    def run(self, until: float | None = None, start_until: float = inf) -> None:
        """Continue the series up to a share of the time, and start no search after another."""
        while self.queue and not self.is_final and self.stopped != "seconds":
            if self.searches and until and self.share_used >= min(start_until, until):
                return
            point = min(self.queue, key=self._estimate_cost)
            limit = self.queue.pop(point)
            self.known.add(point)
            covered = any(_is_within(point, done) for done in self.completed)
            if not (covered or any(_is_within(each, point) for each in self.excluded)):
                self._attempt(point, limit, until)

    def run_plain(self) -> None:
        if not self.is_final and self.stopped != "seconds":
            self.queue.pop(self.origin, None)
            self._attempt(self.origin, None, None)

    def _attempt(self, point: Point, limit: int | None, until: float | None) -> None:
        try:
            found = self._search(point, limit, until)
        except KeyboardInterrupt:
            if self.best is None and not self.options.only_owed:
                raise
            self.stopped, self.unfinished = "interrupt", None
            return
        self.excused = {each.property.name: each for each in found.given_up} | self.excused
        if found.result.violation is None:
            stopped = self._record(point, limit, found)
            if stopped == "seconds" and until is not None and limit:  # only this turn is over
                self.queue.setdefault(point, limit)
            else:
                self.stopped = stopped or self.stopped
        elif self._has_too_many_down(found):
            self.excluded[point] = self._summarize(found)
        else:
            self.violation = found

    def _estimate_cost(self, point: Point) -> float:
        """Return a queued search's limit on states, weighted by how unpromising the search is."""
        raised = _count_steps(self.origin, point)
        gap = min((_count_steps(done, point) for done in self.completed), default=0)
        weight = float(STEP_WEIGHT ** (raised + gap))
        for ladder, n in zip(self.ladders, point, strict=True):
            factor = INPUT_WEIGHT if ladder.name == "asks" else TIME_WEIGHT
            weight *= factor ** max(0, ladder.start - n)
        return self.queue[point] * weight

    def _search(self, point: Point, limit: int | None, until: float | None) -> SearchOutcome:
        values = {x.name: x.values[n] for n, x in zip(point, self.ladders, strict=True)}
        options, world = replace(self.options, **values), self.session.world
        if world.down and world.rules.model.recovery and "recoveries" not in options.given:
            options = replace(options, recoveries=total_crashes(options.crashes) + len(world.down))
        limited = replace(options, proof_work=limit and PROOF_WORK * limit)
        if limit:
            limited = limited.limit_states(limit)
        if until is not None and options.bounds.seconds:
            limited = limited.with_bounds(seconds=options.bounds.seconds * min(1, until))
        self.searches += 1
        spent = monotonic() - self.began
        found = find_violation(self.session, limited, self.progress, spent)
        return replace(found, options=options)

    def _has_too_many_down(self, found: SearchOutcome) -> bool:
        """Return whether crashes that the series has added take the run out of the model.

        The model bounds the nodes that are down at once, and a search only the crashes of a run.
        """
        broken = found.result.violation
        added = "crashes" not in self.options.given and found.options.crashes
        if not (added and broken):
            return False
        new = set(found.outside).difference(self.session.outside())
        return any(breach.by_crashes and breach.what in new for breach in found.breaches)

    def _record(self, point: Point, limit: int | None, found: SearchOutcome) -> Bound | None:
        """Note a search without a violation, and queue the next ones. Return the user's limit that
        stopped it, if any.
        """
        result, seconds = found.result, self.options.bounds.seconds
        complete = result.stopped in (None, "depth")
        rank = complete, sum(point) if complete else -sum(point), result.states
        if rank >= self.rank and not self._is_reduced(point):
            self.best, self.rank = found, rank
        if complete:
            self.completed[point] = self._summarize(found)
            limit = max(FIRST_STATES, GROWTH * result.states)
        elif result.stopped == "states" and limit and limit < (self.options.bounds.states or inf):
            self.queue[point] = GROWTH * limit
        else:
            self.unfinished = self._summarize(found)
            return result.stopped
        for other in self._list_successors(point, found):
            if other not in self.known:
                self.queue.setdefault(other, limit)
        if self.queue and seconds is not None and monotonic() - self.began >= seconds:
            self.unfinished = None if point in self.completed else self._summarize(found)
            return "seconds"
        return None

    def _is_reduced(self, point: Point) -> bool:
        return not _is_within(self.origin, point)

    def _list_successors(self, point: Point, found: SearchOutcome) -> Iterator[Point]:
        """Yield the points to try after this one, except those that can make no difference."""
        for i, ladder in enumerate(self.ladders):
            if ladder.name == "timers" and not sets_timers(found.result):
                continue
            lower, higher = ((*point[:i], point[i] + by, *point[i + 1 :]) for by in (-1, 1))
            if 0 < point[i] <= ladder.start and point not in self.completed:
                yield lower
            states = [self.completed[p].states for p in (lower, point) if p in self.completed]
            unused = ladder.name == "drops" and len(states) == 2 and states[0] == states[1]
            if higher[i] == len(ladder.values) or unused:
                continue
            if self._is_reduced(point) and point not in self.completed:
                continue
            if ladder.name == "reports" and not (found.options.crashes or self.session.world.down):
                continue
            if ladder.name != "forgeries" or self._has_forger(found.options):
                yield higher

    def _has_forger(self, options: SearchOptions) -> bool:
        if not (options.corrupt or self.session.world.corrupt):
            return False  # forgeries would come from an external attacker
        if self.can_forge is None:
            sets = (each for each in traitor_sets(self.session, options.corrupt) if each)
            self.can_forge = bool(select_forgeries(self.session, next(sets, ())))
        return self.can_forge

    def _summarize(self, found: SearchOutcome) -> AutoAttempt:
        names = [x.name for x in self.ladders if x.name != "asks"]
        names += ["recoveries"] if found.options.recoveries != self.options.recoveries else []
        bounds = {name: getattr(found.options, name) for name in names}
        if not sets_timers(found.result):
            bounds.pop("timers", None)
        if found.result.violation and bounds.get("corrupt"):  # other traitors may take far longer
            bounds["corrupt"] = tuple(a.pid for a in found.actions if isinstance(a, Corrupt)) or 0
            if not bounds["corrupt"] and "forgeries" in bounds:
                bounds["forgeries"] = 0
        return AutoAttempt(bounds, len(found.options.asks), found.result.states, found.result.depth)

    def conclude(self) -> SearchOutcome:
        found, stopped = (self.violation, None) if self.violation else (self.best, self.stopped)
        assert found is not None
        if self.queue and not (self.violation or stopped):  # its last turn has never come
            stopped = "seconds"
        done = self.completed
        largest = [done[p] for p in done if not any(p != q and _is_within(p, q) for q in done)]
        largest.sort(key=lambda attempt: (-attempt.inputs, -attempt.states))
        report = AutoReport(
            self._summarize(found), tuple(largest), self.unfinished if stopped else None,
            tuple(self.excluded.values()), stopped, len(self.options.asks), self.searches,
            monotonic() - self.began,
        )  # fmt: skip
        result = found.result
        if not self.violation:
            result = replace(result, not_promised=(*self.excused.values(),))
        if stopped and result.stopped == "states":  # the series' own limit, not the user's
            result = replace(result, stopped=stopped)
        return replace(found, result=result, auto=report)


def _is_within(point: Point, other: Point) -> bool:
    return all(map(le, point, other))


def _count_steps(start: Point, end: Point) -> int:
    """Count the steps up that lead from `start` to a point that includes `end`."""
    return sum(max(0, b - a) for a, b in zip(start, end, strict=True))
