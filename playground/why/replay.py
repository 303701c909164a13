"""Replays a run with changes, and tells whether it still fails.

A change makes some later moves impossible. Those are skipped, so that every replay is a real run of
the protocol that follows the original schedule as far as it can. A move finds its message by
origin; if that message was not sent, it takes a new one on the same route.

A safety property fails if it is violated by the end of the schedule. A goal fails unless a fair
continuation reaches it.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from typing import NamedTuple

from playground.core import CannotStep, Deliver, Elapse, Fire, Tick
from playground.core.errors import NotEnabled
from playground.core.monitor import Monitor
from playground.protocol import Property
from playground.session.long_run import Slices
from playground.session.schedule import why_not_deliverable
from playground.session.state import Outside, State
from playground.session.transitions import (
    EditInFlight,
    MessageAction,
    SessionAction,
    Transition,
    advance,
    record_verdicts,
)
from playground.values import replace
from playground.why.continuation import continue_fairly
from playground.why.run import START, Move, Origin, RecordedRun, Route, Taken, list_origins

MAX_REPLAYED_STEPS = 40_000
"""The number of steps that all replays for one explanation may take."""

Stepper = Callable[[State, SessionAction, Monitor], Transition]
"""A replacement for `advance`."""


class OutOfSteps(Exception):
    """Raised when the replays have used up their steps."""


class Owed(NamedTuple):
    """Messages that arrive as soon as they can after move `since`.

    A message that a later move drops, duplicates or edits is left to that move. So is one that a
    later move delivers, unless it is to arrive `early`.
    """

    since: int
    includes: Callable[[Origin], bool]
    early: bool = False


@dataclass(frozen=True)
class Change:
    """How a replay differs from the run. Moves are given by index.

    omitted   moves that are left out
    steppers  moves that are taken in another way
    owed      messages that a fault had kept from arriving
    overdue   messages that arrive just before a move, which had made them late
    first     another initial state
    at_end    changes the last state, before the fair continuation
    """

    omitted: frozenset[int] = frozenset()
    steppers: Mapping[int, Stepper] = field(default_factory=dict)
    owed: tuple[Owed, ...] = ()
    overdue: Mapping[int, frozenset[Origin]] = field(default_factory=dict)
    first: State | None = None
    at_end: Callable[[State], State] | None = None


def combine(changes: Iterable[Change]) -> Change:
    parts = list(changes)
    return Change(
        frozenset(index for part in parts for index in part.omitted),
        {index: stepper for part in parts for index, stepper in part.steppers.items()},
        tuple(owed for part in parts for owed in part.owed),
        {index: late for part in parts for index, late in part.overdue.items()},
        next((part.first for part in parts if part.first), None),
        next((part.at_end for part in parts if part.at_end), None),
    )


class Rerun(NamedTuple):
    """Whether a replay fails, with its steps from the first change on.

    outside  the assumptions that it violates before the continuation
    repeats  whether the fair continuation of a blocked run would go on forever
    error    the first exception of the protocol's code, whose step was skipped, or ""
    """

    fails: bool
    steps: list[Taken]
    last: State
    outside: tuple[Outside, ...]
    repeats: bool = False
    error: str = ""


class Replayer:
    """Replays one run for one property, within a budget of steps."""

    def __init__(self, run: RecordedRun, failed: Property, blocked: bool) -> None:
        self.run, self.property, self.blocked = run, failed, blocked
        self.spent = 0
        self.monitor = Monitor([failed], run.first.world.rules.observed)
        self.known = frozenset(run.origins.values())
        self.last_use = {move.message: i for i, move in enumerate(run.moves) if move.message}
        self.last_fault = {
            move.message: index
            for index, move in enumerate(run.moves)
            if move.message and move.result.action and not isinstance(move.result.action, Deliver)
        }

    def replay(self, change: Change) -> Slices[Rerun]:
        """Replay the run with a change. Raises OutOfSteps."""
        replay = _Replay(self, change)
        for index in range(replay.begin, len(self.run.moves)):
            if replay.state.broken and not self.blocked:
                break
            yield self.spend()
            replay.follow(index)
        last = change.at_end(replay.state) if change.at_end else replay.state
        if self.blocked:
            end = yield from continue_fairly(last, self.property, len(self.run.moves), self.spend)
            fails, steps = self.property.name not in end.last.goals, replay.steps + end.steps
            outcome = Rerun(fails, steps, end.last, last.outside, end.repeats)
        else:
            outcome = Rerun(bool(last.broken), replay.steps, last, last.outside)
        return outcome._replace(error=replay.error)

    def is_remedy(self, change: Change) -> Slices[bool]:
        """Check whether a change avoids the failure, other than by making the code raise."""
        outcome = yield from self.replay(change)
        return not outcome.fails and not outcome.error

    def spend(self) -> int:
        """Count a step, and return the total. Raises OutOfSteps."""
        self.spent += 1
        if self.spent > MAX_REPLAYED_STEPS:
            raise OutOfSteps
        return self.spent


class _Replay:
    """The progress of one replay. It shares the run's states up to the first change."""

    def __init__(self, replayer: Replayer, change: Change) -> None:
        self._replayer, self._change, run = replayer, change, replayer.run
        self._moves = run.moves
        changed = [*change.omitted, *change.steppers, *change.overdue]
        changed += [owed.since for owed in change.owed]
        if run.moves and not replayer.blocked:  # the violation may be a transition
            changed.append(len(run.moves) - 1)
        self.begin = 0 if change.first else min(changed, default=len(run.moves))
        self.steps: list[Taken] = []
        self.error = ""
        if change.first:
            state, origins = change.first, dict(list_origins(START, 0, change.first))
        else:
            state = run.moves[self.begin].before if changed else run.last
            origins = run.origins
        self._keys: dict[Origin, int] = {}
        self._sent: list[Origin] = []
        self._new: dict[Route, list[Origin]] = defaultdict(list)  # those that the run did not send
        # For each condition, how much of `_sent` it has seen, and the included messages that wait.
        self._waiting: dict[Callable[[Origin], bool], tuple[int, list[Origin]]] = {}
        self._register((key, origins[key]) for key in sorted(state.flights))
        unchecked = replace(state, broken=(), goals=type(state.goals)())
        self.state = record_verdicts(unchecked, replayer.monitor.first(state.world))

    def _register(self, messages: Iterable[tuple[int, Origin]]) -> None:
        for key, origin in messages:
            self._keys[origin] = key
            self._sent.append(origin)
            if self._is_new(origin):
                self._new[origin.route].append(origin)

    def _is_new(self, origin: Origin) -> bool:
        return origin not in self._replayer.known

    def follow(self, index: int) -> None:
        """Take a move of the run, if it is still possible, and then deliver what is owed."""
        move = self._moves[index]
        if isinstance(move.action, Tick) or _is_deadline(move):
            self._deliver(index, self._is_new)
        if index in self._change.overdue:
            self._deliver(index, self._change.overdue[index].__contains__, early=True)
        if index in self._change.omitted:
            self._keep_unedited(index, move)
        elif action := self._adapt(move):
            if isinstance(action, MessageAction) and isinstance(move.result.action, Deliver):
                self._deliver_new_before(index, action.key)
            self._take(index, index, action, self._change.steppers.get(index, advance))
        for since, includes, early in self._change.owed:
            if since <= index:
                self._deliver(index, includes, early)

    def _deliver_new_before(self, index: int, key: int) -> None:
        """On a FIFO link, deliver the new messages that this one would otherwise overtake."""
        if not self.state.world.rules.model.fifo:
            return
        flights = self.state.flights
        link = flights[key].envelope.src, flights[key].envelope.dst
        ahead = {
            origin
            for origin in filter(self._is_new, self._sent)
            if (other := self._keys.get(origin, key)) < key
            and other in flights
            and (flights[other].envelope.src, flights[other].envelope.dst) == link
        }
        if ahead:
            self._deliver(index, ahead.__contains__)

    def _adapt(self, move: Move) -> SessionAction | None:
        """Return the move's action for the current state, or None if it has no counterpart."""
        action = move.action
        if isinstance(action, MessageAction | EditInFlight):
            key = self._find_message(move)
            return None if key is None else replace(action, key=key)
        return self._find_timer(action, move) if isinstance(action, Fire) else action

    def _find_timer(self, fire: Fire, move: Move) -> Fire | None:
        """Return the same timer or one of its type. It must be due if the original one was."""
        pid, timer, world = fire.pid, fire.timer, self.state.world
        if (pid, timer) not in world.timers:
            kind = pid, timer.path, type(timer.bare)
            alike = [t for owner, t in world.timers if (owner, t.path, type(t.bare)) == kind]
            if not alike:
                return None
            timer = min(alike, key=repr)
        was_due = (time := move.before.world.time) and time.is_due(pid, fire.timer)
        early = was_due and world.time and not world.time.is_due(pid, timer)
        return None if early else Fire(pid, timer)

    def _find_message(self, move: Move) -> int | None:
        assert move.message is not None
        if self._keys.get(move.message, -1) in self.state.flights:
            return self._keys[move.message]
        others = self._new[move.message.route]
        while others:
            if (key := self._keys.pop(others.pop(0), -1)) in self.state.flights:
                self._keys[move.message] = key
                return key
        return None

    def _keep_unedited(self, index: int, move: Move) -> None:
        """Let the original message take the place of an edited one."""
        if isinstance(move.action, EditInFlight) and move.message in self._keys:
            for _, edited in list_origins(index, move.before.keys, move.after):
                self._keys[edited] = self._keys.pop(move.message)

    def _deliver(self, index: int, includes: Callable[[Origin], bool], early: bool = False) -> None:
        """Deliver the included messages, but not the replies to them. See `Owed` for `early`."""
        last_use = self._replayer.last_fault if early else self._replayer.last_use
        seen, waiting = self._waiting.get(includes, (0, []))
        if seen == len(self._sent) and not waiting:
            return
        candidates, waiting = [*waiting, *filter(includes, self._sent[seen:])], []
        self._waiting[includes] = len(self._sent), waiting
        for origin in candidates:
            flight = self.state.flights.get(self._keys.get(origin, -1))
            if flight is None:
                continue
            if last_use.get(origin, START) > index or why_not_deliverable(self.state, flight):
                waiting.append(origin)
                continue
            self._replayer.spend()
            extra = len(self._moves) + len(self.steps)  # the index of no move
            self._take(index, extra, MessageAction("deliver", flight.key), advance)

    def _take(self, index: int, sender: int, action: SessionAction, stepper: Stepper) -> None:
        try:
            before, result = self.state, stepper(self.state, action, self._replayer.monitor)
        except NotEnabled:
            return
        except CannotStep as error:
            self.error = self.error or str(error)
            return
        self.state = result.state
        self.steps.append(Taken(index, before, action, result))
        self._register(list_origins(sender, before.keys, result.state))


def _is_deadline(move: Move) -> bool:
    """Check whether a move advances time in a model that bounds the delay of messages."""
    return isinstance(move.action, Elapse) and move.before.world.rules.model.delay is not None
