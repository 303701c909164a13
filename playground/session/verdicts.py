"""Verdicts: the status of each property after a finite run.

A safety property holds or is violated.  A goal has one of these verdicts:

    reached   it holds, or has held
    blocked   even a fair continuation does not reach it: the run ends, or continues with only
              retransmissions and ever higher ballots
    livelock  the run has completed a cycle without reaching it: a state recurred, comparing
              ballots by rank and ignoring the time
    open      none of these yet, or it only waits for an input that users have yet to give
"""

from __future__ import annotations

from collections.abc import Callable, Generator, Iterable, Iterator, Mapping, Sequence
from typing import Any, Literal, NamedTuple, TypeVar

from playground import protocol
from playground.core import Ask, CannotStep, Elapse, Fire, RepairAction, Tick
from playground.core.client_programs import required_inputs
from playground.core.cycles import CycleDetector
from playground.core.monitor import Monitor
from playground.core.perfect_detector import crash_reports
from playground.protocol import Property
from playground.protocol.detector import Oracle
from playground.session.blame import Blame as Blame
from playground.session.blame import blame as blame
from playground.session.blame import is_guaranteed as is_guaranteed
from playground.session.environment import unsubmitted_requests
from playground.session.history import History
from playground.session.live import SettlingSchedule
from playground.session.schedule import FairSchedule, Schedule
from playground.session.state import BrokenProperty, State
from playground.session.transitions import (
    MessageAction,
    SessionAction,
    Transition,
    advance,
    is_choice,
    is_fault,
)

Status = Literal["holds", "violated", "reached", "blocked", "livelock", "open"]

FAILURES: frozenset[Status] = frozenset({"violated", "blocked", "livelock"})

FAIR_STEPS = 5_000
"""The length of the fair run that is tried before a goal is called open."""

LIVE_STEPS = 1_000
"""The length of the live run that is tried when the fair run is inconclusive."""

MAX_TIMEOUT_ROUNDS = 20
"""The number of rounds of timeouts after which a fair run is assumed to hold endless elections."""

MAX_DISCARDS = 40
"""The number of handler failures in a tampered run after which the fair schedule gives up."""

CYCLE_SEARCH_STEPS = 2_000
"""The number of recent steps that are searched for a cycle."""

CYCLE_SEARCH_MESSAGES = 50_000
"""The total number of in-flight messages to examine when searching past states for a cycle."""

T = TypeVar("T")

Computation = Generator[None, None, T]
"""A long computation that yields often, so that other work can run in between."""


def run_to_end(computation: Generator[object, None, T]) -> T:
    """Run an incremental computation to its end and return its result."""
    while True:
        try:
            next(computation)
        except StopIteration as stop:
            found: T = stop.value
            return found


def verdicts(
    history: History, properties: tuple[Property, ...], workload: Sequence[protocol.Ask] = ()
) -> Computation[dict[str, Status]]:
    """Compute the verdict of each property on the run so far."""
    state = history.state
    words = quick_verdicts(state, properties)
    unreached = [p for p in properties if words[p.name] == "open"]
    if not (state.step and unreached):  # at step 0 there has been no input yet
        return words
    future = yield from look_ahead(state, properties)
    livelocked = yield from livelocked_goals(history, {p.name for p in unreached}, future.goals)
    waiting: set[str] = set()
    if future.period is not None:
        missed = tuple(p for p in unreached if p.name not in future.goals)
        requests = (yield from unsubmitted_requests(history, workload)) if missed else []
        waiting = yield from _reached_with_inputs(future.state, missed, requests)
    stuck = (p for p in unreached if p.name not in waiting)
    return words | {p.name: future.goal_status(p, p.name in livelocked) for p in stuck}


def quick_verdicts(state: State, properties: Iterable[Property]) -> dict[str, Status]:
    """Return each property's verdict from this state alone, without simulating further steps.

    A goal is therefore either reached or open, never blocked.
    """
    broken = {b.property for b in state.broken}
    words: dict[str, Status] = {}
    for p in properties:
        if p.name in broken:
            words[p.name] = "violated"
        elif p.kind != "eventually":
            words[p.name] = "holds"
        else:
            words[p.name] = "reached" if p.name in state.goals else "open"
    return words


def _reached_with_inputs(
    state: State, goals: tuple[Property, ...], requests: list[Ask]
) -> Computation[set[str]]:
    """Return the goals that a stalled run would reach if users submitted further inputs.

    These are `requests` and the inputs that users must eventually give, such as releasing a lock.
    """
    names = {p.name for p in goals}
    reached: set[str] = set()
    last = state.step + FAIR_STEPS
    while reached < names and state.step < last:
        future = yield from look_past_inputs(state, requests or required_inputs(state.world), goals)
        if future is None:
            break
        state = future.state
        requests = []
        reached |= names & set(state.goals)
    return reached


def look_past_inputs(
    state: State, asks: Sequence[Ask], goals: tuple[Property, ...], watch: Watcher | None = None
) -> Computation[Continuation | None]:
    """Submit inputs and continue fairly. Return None if there are none, or one is refused."""
    if not asks:
        return None
    monitor = Monitor(goals, state.world.rules.observed)
    for ask in asks:
        try:
            result = advance(state, ask, monitor)
        except CannotStep:
            return None
        if watch:
            watch(state, ask, result)
        state = result.state
    return (yield from look_ahead(state, goals, watch))


def bugs(state: State, properties: tuple[Property, ...]) -> list[BrokenProperty]:
    """Return the violations that occurred although all their assumptions held."""
    by_name = {p.name: p for p in properties}
    return [b for b in state.broken if blame(state, by_name[b.property], b).bug]


class FairRun:
    """Runs the fair schedule until the run ends, repeats itself, or `enough` holds.

    The run repeats itself when some rounds of timers restore an earlier state, comparing ballots by
    rank and ignoring the time.

    period  None while running; 0 if nothing can happen; otherwise the number of distinct states of
            the nodes in the cycle, sampled once per round
    storm   it gave up on a protocol that relies on `restart_timer`, which this schedule ignores:
            each election adds to the log, so the run would neither end nor repeat itself
    """

    def __init__(self, enough: Callable[[State], bool] = lambda _: False, seed: int = 0) -> None:
        self.period: int | None = None
        self.storm = False
        self._enough = enough
        self._progress = (0, 0)  # inputs so far, and the last round that made progress
        self._fair = FairSchedule(seed)
        self._rounds: list[Any] = []
        self._cycles = CycleDetector()
        self._fired: set[Fire | Tick | Elapse] = set()
        self._discards: int | None = None  # the count before this run

    def next(self, state: State) -> SessionAction | None:
        if self._discards is None:
            self._discards = state.discards
        action = _find_due_report(state) or self._fair.next(state)
        if action is None:
            self.period = 0
        elif is_choice(action):  # the next choice may differ, so this is not a cycle
            self._cycles.clear()
        elif isinstance(action, Fire | Tick | Elapse):
            failing = state.discards - self._discards >= MAX_DISCARDS
            if self._enough(state) or self._is_repeating(state, action) or failing:
                return None
            self._fired.add(action)
        return action

    def _is_repeating(self, state: State, timer: Fire | Tick | Elapse) -> bool:
        if self._fired and timer not in self._fired:  # the round is not over yet
            return False
        self._fired.clear()
        visit = self._cycles.visit(len(self._rounds), state.world)
        if visit.since is not None:
            self.period = len({nodes for nodes, *_ in self._rounds[visit.since :]})
            return True
        if visit.is_known or state.asks != self._progress[0]:
            self._progress = state.asks, len(self._rounds)
        self._rounds.append(visit.key)
        idle_rounds = len(self._rounds) - self._progress[1]
        stalled = state.world.time is None and idle_rounds > MAX_TIMEOUT_ROUNDS
        self.storm = stalled and state.clock.hinted
        # A forgery can block a slot forever while retries add new slots, so no state repeats.
        return self.storm or (stalled and state.world.tampered and isinstance(timer, Fire))


def _find_due_report(state: State) -> Ask | None:
    """Return a report that a fail-stop model promises. In other models the user is the detector."""
    world = state.world
    due = world.rules.model.fail_stop and not world.choosing
    return next(crash_reports(world), None) if due else None


class Continuation(NamedTuple):
    """The outcome of a fair continuation: its period (see FairRun) and its last state."""

    period: int | None
    state: State

    @property
    def goals(self) -> Mapping[str, int]:
        return self.state.goals

    def goal_status(self, p: Property, cycle: bool) -> Status:
        """Return the verdict of an unreached goal, given whether the run so far has a cycle."""
        if p.name not in self.goals and self.period in (0, 1):
            return "blocked"
        if cycle or (p.name not in self.goals and self.period is not None):
            return "livelock"
        return "open"


Watcher = Callable[[State, SessionAction, Transition], None]
"""Is called with the state before each step, its action and its result."""


def look_ahead(
    state: State, properties: tuple[Property, ...], watch: Watcher | None = None
) -> Computation[Continuation]:
    """Continue fairly from a state, releasing held messages but keeping crashes and partitions.

    Stop once all goals are reached, because a protocol whose logs keep growing never repeats a
    state.
    """
    goals = [p for p in properties if p.kind == "eventually"]
    names = {p.name for p in goals}
    monitor = Monitor(goals, state.world.rules.observed)
    state = release_held(state, monitor)
    run = FairRun(lambda state: names <= set(state.goals))
    end = yield from run_schedule(run, state, monitor, FAIR_STEPS, watch)
    if run.storm or (end.clock.hinted and (run.period or 0) > 1):
        # The fair run kept deposing healthy leaders, which says nothing about the protocol.
        live = SettlingSchedule(properties, lambda s: names <= set(s.goals), by_rank=True)
        end = yield from run_schedule(live, state, monitor, LIVE_STEPS, watch)
        return Continuation(1 if live.is_steady(end) else run.period, end)
    return Continuation(run.period, end)


def release_held(state: State, monitor: Monitor) -> State:
    for flight in state.in_flight():
        if flight.held:
            state = advance(state, MessageAction("release", flight.key), monitor).state
    return state


def run_schedule(
    schedule: Schedule, state: State, monitor: Monitor, steps: int, watch: Watcher | None
) -> Computation[State]:
    """Return the state after up to `steps` steps of a schedule."""
    for _ in range(steps):
        yield
        action = schedule.next(state)
        if action is None:
            break
        try:
            result = advance(state, action, monitor)
        except CannotStep:  # a bug in a handler; it is reported if the real run gets there
            break
        if watch:
            watch(state, action, result)
        state = result.state
    return state


def livelocked_goals(
    history: History, goals: set[str], reachable: Iterable[str] = ()
) -> Computation[set[str]]:
    """Return the goals that have not been reached since the run completed a cycle without them.

    A cycle is a state that recurs while only the schedule and the users act. A cycle that changes
    no node, such as a heartbeat, does not count against `reachable` goals. Nor does one of new
    requests that only passes over another node's pending request.
    """
    memory = min(CYCLE_SEARCH_STEPS, CYCLE_SEARCH_MESSAGES // (len(history.state.flights) + 1))
    first = max(0, history.step - memory)
    world = history.at(first).world
    cycles = CycleDetector()
    last = cycles.visit(first, world).key
    rounds = history.state.world.rules.model.timing == "rounds"
    reached: dict[str, int] = {}  # the last step at which each goal held
    livelocked: set[str] = set()
    changed = dict.fromkeys(world.nodes, first)  # the last step that changed each node
    asked = first
    for step, state in _walk_states(history, first + 1):
        yield
        reached |= dict.fromkeys(state.goals, step)
        livelocked -= set(state.goals)
        old, world = world.nodes, state.world
        if world.nodes is not old:
            changed |= {pid: step for pid, node in world.nodes.items() if node != old.get(pid)}
        if isinstance(action := history.action(step), Ask):
            asked = step
            if isinstance(action.input, Oracle) and changed[action.pid] == step:
                livelocked.difference_update(reachable)  # until a state recurs despite the report
        if not is_progress(action):  # a fault or a choice breaks the cycle
            cycles.clear()
            livelocked.clear()
        if rounds and not isinstance(action, Tick):  # compare only the ends of rounds
            continue
        key, _, since = cycles.visit(step, state.world)
        if key != last and since is not None and not _find_due_report(state):
            idle = {pid for pid, at in changed.items() if at <= since}
            waiting = {request.pid for request in state.requests if request.pending} - world.down
            is_idle = idle == changed.keys() or (since < asked and waiting & idle)
            missed = goals.difference(reachable) if is_idle else goals
            livelocked |= {g for g in missed if reached.get(g, -1) < since}
        last = key
    return livelocked


def _walk_states(history: History, first: int) -> Iterator[tuple[int, State]]:
    """Yield each step and state from `first` on, replaying those that are not cached."""
    near = first
    while near <= history.step and history.at_hand(near) is None:
        near += 1
    for step, result in history.walk(first, near - 1):
        yield step, result.state
    for step in range(near, history.step + 1):
        yield step, history.at(step)


def is_progress(action: SessionAction) -> bool:
    """Check whether an action is ordinary progress, rather than a fault or a random choice."""
    return not (is_choice(action) or is_fault(action) or isinstance(action, RepairAction))
