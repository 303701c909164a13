"""Searches a change with the least faults and inputs that reach it, and then with more inputs.

`findings.exercise` defines a change's targets, such as its lines. For each target that no completed
search has reached yet, the probe supplies a short run, and a search gets just the faults and inputs
of that run. So a change to `recover` is searched with a crash and a recovery, and one to a timer's
handler with a timeout.
"""

from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import replace
from math import ceil
from typing import Any

from playground.checking.findings.exercise import ChangeCoverage, Target
from playground.checking.fuzz.probe import Probe
from playground.checking.model_checker.result import Progress
from playground.checking.portfolio.known_bounds import Preset, PresetSearches, select_safety
from playground.checking.portfolio.random_runs import choose_scope
from playground.checking.portfolio.stopwatch import Stopwatch
from playground.checking.portfolio.time_slices import TimeSlice
from playground.checking.portfolio.used_bounds import count_by_role, count_used, list_crashed
from playground.checking.search.auto_report import AutoAttempt
from playground.checking.search.find import convert_errors
from playground.checking.search.options import GIVEN_INPUTS, SearchOptions
from playground.checking.search.outcome import is_large
from playground.core import (
    Action,
    World,
)
from playground.protocol import Instant
from playground.session.session import Session

FIRST_STATES = 8_000
"""The first limit on the states of a search. A larger one waits until the fuzzer has run."""

MAX_INPUTS = 4
"""The number of inputs up to which a completed search is repeated with one more."""


class ReachingBounds(PresetSearches):
    """The first time slice finds the bounds and tries each briefly, also with further inputs. Later
    time slices finish those searches.
    """

    growth = 50  # few searches compete, so starting one again would only waste time

    def __init__(
        self,
        session: Session,
        options: SearchOptions,
        progress: Callable[[Progress], None],
        watch: Stopwatch,
        exercise: ChangeCoverage,
    ) -> None:
        super().__init__(session, options, progress, watch, exercise)
        self._targets = exercise
        self._plain = select_safety(session, options)
        self._is_due = not is_large(session)
        self._probe: Probe | None = None
        self._tried: list[SearchOptions] = []  # the searches that were chosen to reach a target
        self._outlines: list[object] = []  # see `_is_new`
        self.needs_restarts = False  # whether some target needs a crash, and nodes may recover

    @property
    def can_exercise(self) -> bool:
        """Whether the change is not exercised yet, but would be by the unfinished searches."""
        missing = self._targets.missing
        is_reachable = self._probe is not None and missing <= self._probe.runs.keys()
        return bool(missing) and is_reachable and bool(self._list_unfinished())

    def _list_unfinished(self) -> list[tuple[Preset, int]]:
        """Return the queued searches that were chosen to reach a target."""
        return [each for each in self._queue if each[0].options in self._tried]

    def run(self, time_slice: TimeSlice) -> None:
        if not self._is_due:
            super().run(time_slice)
            return
        self._is_due = False
        try:
            with convert_errors(self._session, ()):
                self._begin(time_slice)
        except KeyboardInterrupt:
            self.stopped = "interrupt"

    def _begin(self, time_slice: TimeSlice) -> None:
        if self._plain is None:
            return
        scope = replace(choose_scope(self._session, self._plain), reboots=False)
        probe = self._probe = Probe(self._session, scope, self._targets)
        for _ in probe.sample():
            if not self._watch.remaining:
                break
        if not self._options.allows_random_runs:  # the user has chosen the bounds
            return
        for target in sorted(probe.runs, key=lambda each: (len(probe.runs[each]), str(each))):
            if self.violation or self.stopped or not self._watch.remaining:
                return
            if target in self._targets.missing:
                self._try_reaching(probe, target, time_slice)
        # The searches that have reached their limit wait for the last time slice.
        while self._watch.remaining and not (self.violation or self.stopped):
            small = next((each for each in self._queue if each[1] == FIRST_STATES), None)
            if small is None or time_slice.is_over(self._watch.elapsed, self._explored):
                return
            self._queue.remove(small)
            self._attempt(*small, time_slice)

    def _try_reaching(self, probe: Probe, target: Target, time_slice: TimeSlice) -> None:
        assert self._plain is not None
        run = probe.runs[target]
        for run in probe.shrink(target):  # noqa: B007 - the last one is the simplest
            if not self._watch.remaining:
                return
        self.needs_restarts |= bool(list_crashed(run)) and probe.limits.model.recovery
        asks, has_reports = probe.split_inputs(run)
        bounds = _choose_bounds(self._session.world, run)
        if has_reports:
            bounds["reports"] = None
        options = replace(self._plain, **bounds)
        if GIVEN_INPUTS not in options.given:
            options = replace(options, asks=asks)
        if not self._is_new(options):
            return
        self._tried.append(options)
        if time_slice.is_over(self._watch.elapsed, self._explored):
            self._queue.append((Preset("", options, bounds), FIRST_STATES * self.growth))
        else:
            self._attempt(Preset("", options, bounds), FIRST_STATES, time_slice)

    def finish_exercise(self) -> None:
        """Run the searches that reach a target, before any with further inputs, in all the time."""
        for each in self._list_unfinished():
            if self.can_exercise and self._watch.remaining and not (self.violation or self.stopped):
                self._queue.remove(each)
                self._queue.insert(0, (each[0], FIRST_STATES * self.growth))
                self.run(TimeSlice(states=self._explored + 1))  # a single search

    def _follow_up(self, preset: Preset) -> None:
        """Queue the same search with a further input."""
        asks = preset.options.asks
        is_open = len(asks) < MAX_INPUTS and GIVEN_INPUTS not in preset.options.given
        if is_open and self._probe and (further := self._probe.choose_input(asks)):
            options = replace(preset.options, asks=(*asks, further))
            if self._is_new(options):
                self._queue.append((preset._replace(options=options), FIRST_STATES))

    def _is_new(self, options: SearchOptions) -> bool:
        """Note a search, and return False if an earlier one differs only in its inputs' values."""
        kinds = Counter((ask.pid, type(ask.input)) for ask in options.asks)
        outline = replace(options, asks=()), kinds
        is_new = outline not in self._outlines
        self._outlines.append(outline)
        return is_new

    def list_largest(self) -> tuple[AutoAttempt, ...]:
        """Return the completed searches, except those that were repeated with a further input."""
        done = self.completed
        return tuple(each for each in done if not any(_extends(other, each) for other in done))


def _extends(larger: AutoAttempt, smaller: AutoAttempt) -> bool:
    has_more = larger.inputs > smaller.inputs and {*larger.asks} >= {*smaller.asks}
    return has_more and larger.bounds == smaller.bounds


def _choose_bounds(start: World, run: Sequence[Action]) -> dict[str, Any]:
    """Return the bounds of a small search that allows a run, by their names in `SearchOptions`."""
    used = count_used(start, run)
    bounds = {name: most for name, most in used.items() if most or name == "timers"}
    if "horizon" in used:
        bounds["horizon"] = Instant(max(1, ceil(used["horizon"])))
    if used["recoveries"] <= used["crashes"]:  # by default, each crash allows a recovery
        bounds.pop("recoveries", None)
    if used["crashes"] and len({type(node) for node in start.nodes.values()}) > 1:
        bounds["crashes"] = count_by_role(start, list_crashed(run))
    return bounds
