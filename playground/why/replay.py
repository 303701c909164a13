"""Replays a run with changes, and tells whether it still fails.

A change makes some later moves impossible. Those are skipped, so that every replay is a real run of
the protocol that follows the original schedule as far as it can. A move finds its message by
origin; if that message was not sent, it takes a new one on the same route.

A safety property fails if it is violated by the end of the schedule. A goal fails unless a fair
continuation reaches it.

A change of order leaves the schedule more easily than other changes do, and a replay that has left
it avoids any failure. So such a replay delivers new messages in search of the one that a move
needs, and a safety property must also survive a fair continuation.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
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
from playground.session.verdicts import FairRun
from playground.values import replace
from playground.why.continuation import continue_fairly
from playground.why.run import START, Move, Origin, RecordedRun, Route, Taken, list_origins

MAX_REPLAYED_STEPS = 40_000
"""The number of steps that all replays for one explanation may take."""

SETTLING_STEPS = 100
"""The length of the fair continuation in which a reordered run must not violate the property."""

MAX_CHAIN = 24
"""The most messages that are delivered in one go because each may trigger others."""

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


class Flip(NamedTuple):
    """Messages that arrive just before a move, although in the run they arrive later or never.

    causes   the later moves that they depend on, which are taken first
    relayed  whether the messages that follow from them arrive before that move too
    """

    before: int
    messages: tuple[Origin, ...]
    causes: tuple[int, ...] = ()
    relayed: bool = False


@dataclass(frozen=True)
class Change:
    """How a replay differs from the run. Moves are given by index.

    omitted   moves that are left out
    steppers  moves that are taken in another way
    owed      messages that a fault had kept from arriving
    overdue   messages that arrive just before a move, which had made them late
    first     another initial state
    at_end    changes the last state, before the fair continuation
    flip      puts a race into its other order
    prompt    the move from which on every message arrives at once, unless a fault befalls it
    """

    omitted: frozenset[int] = frozenset()
    steppers: Mapping[int, Stepper] = field(default_factory=dict)
    owed: tuple[Owed, ...] = ()
    overdue: Mapping[int, frozenset[Origin]] = field(default_factory=dict)
    first: State | None = None
    at_end: Callable[[State], State] | None = None
    flip: Flip | None = None
    prompt: int | None = None

    @property
    def reorders(self) -> bool:
        return self.prompt is not None or self.flip is not None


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

    def __init__(
        self, run: RecordedRun, failed: Property, blocked: bool, watched: Sequence[Property] = ()
    ) -> None:
        """`watched` are further properties, whose verdicts the states of a replay record."""
        self.run = run
        self.property = failed
        self.blocked = blocked
        self.spent = 0
        self.monitor = Monitor([failed, *watched], run.first.world.rules.observed)
        self.known = frozenset(run.origins.values())
        self.last_use = {move.message: i for i, move in enumerate(run.moves) if move.message}
        self.arrival = {move.message: i for i, move in enumerate(run.moves) if move.delivered}
        self.last_fault = {
            move.message: index
            for index, move in enumerate(run.moves)
            if move.message and move.result.action and not isinstance(move.result.action, Deliver)
        }

    def replay(self, change: Change) -> Slices[Rerun]:
        """Replay the run with a change. Raises OutOfSteps."""
        replay = _Replay(self, change)
        for index in range(replay.begin, len(self.run.moves)):
            if self._is_violated(replay.state) and not self.blocked:
                break
            yield self.spend()
            replay.follow(index)
        if change.reorders:
            replay.release_all()
            yield from () if self.blocked else self._settle(replay)
        last = change.at_end(replay.state) if change.at_end else replay.state
        if self.blocked:
            end = yield from continue_fairly(last, self.property, len(self.run.moves), self.spend)
            fails = self.property.name not in end.last.goals
            steps = replay.steps + end.steps
            outcome = Rerun(fails, steps, end.last, last.outside, end.repeats)
        else:
            outcome = Rerun(self._is_violated(last), replay.steps, last, last.outside)
        return outcome._replace(error=replay.error)

    def _is_violated(self, state: State) -> bool:
        return any(broken.property == self.property.name for broken in state.broken)

    def _settle(self, replay: _Replay) -> Slices[None]:
        schedule = FairRun()
        for _ in range(SETTLING_STEPS):
            action = None if self._is_violated(replay.state) else schedule.next(replay.state)
            if action is None or not replay.take_extra(len(self.run.moves), action):
                break
            yield self.spent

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
        self._replayer = replayer
        self._change = change
        run = replayer.run
        self._moves = run.moves
        changed = [*change.omitted, *change.steppers, *change.overdue]
        changed += [owed.since for owed in change.owed]
        changed += [change.flip.before] if change.flip else []
        changed += [] if change.prompt is None else [change.prompt]
        if run.moves and not replayer.blocked:  # the violation may be a transition
            changed.append(len(run.moves) - 1)
        self.begin = 0 if change.first else min(changed, default=len(run.moves))
        self.steps: list[Taken] = []
        self.error = ""
        self._done: set[int] = set()  # the moves that have been taken ahead of their turn
        if change.first:
            state = change.first
            origins = dict(list_origins(START, 0, change.first))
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
        flip = self._change.flip
        if flip and flip.before == index:
            self._hasten(flip)
        if self._change.prompt is not None:
            self._deliver_chains(index, 0)
        if isinstance(move.action, Tick) or _is_deadline(move):
            self._deliver(index, self._is_new)
        if index in self._change.overdue:
            self._deliver(index, self._change.overdue[index].__contains__, early=True)
        if index in self._change.omitted:
            self._keep_unedited(index, move)
        elif index not in self._done:
            self._repeat(index, index)
        for since, includes, early in self._change.owed:
            if since <= index:
                self._deliver(index, includes, early)

    def _repeat(self, index: int, repeated: int) -> None:
        move = self._moves[repeated]
        if move.message and self._change.reorders:
            self._catch_up(index, move)
        if action := self._adapt(move):
            if isinstance(action, MessageAction) and isinstance(move.result.action, Deliver):
                keeps_order = self._change.reorders and not move.breaches
                self._deliver_ahead(index, action.key, only_new=not keeps_order)
            self._take(index, repeated, action, self._change.steppers.get(repeated, advance))

    def _hasten(self, flip: Flip) -> None:
        """Deliver the messages of a flip, after their causes and those ahead on a FIFO link."""
        for cause in flip.causes:
            self._replayer.spend()
            self._repeat(flip.before, cause)
            self._done.add(cause)
        known = len(self._sent)
        for origin in flip.messages:
            self._deliver_ahead(flip.before, self._keys.get(origin, -1), only_new=False)
            self._deliver_now(flip.before, origin)
        if flip.relayed:
            self._deliver_chains(flip.before, known)

    def _deliver_chains(self, index: int, known: int) -> None:
        """Deliver the messages after the first `known` ones, and those that follow from them."""
        last = len(self.steps) + MAX_CHAIN
        while known < len(self._sent) and len(self.steps) < last:
            fault = self._replayer.last_fault.get(self._sent[known], START)
            if fault < index or fault in self._change.omitted:
                self._deliver_now(index, self._sent[known])
            known += 1

    def _catch_up(self, index: int, move: Move) -> None:
        """Deliver new messages until the one that a move acts on has been sent."""
        for _ in range(MAX_CHAIN):
            if move.message in self._keys or self._find_message(move) is not None:
                return
            new = (origin for origin in self._sent if self._is_new(origin))
            if not any(self._deliver_now(index, origin) for origin in new):
                return

    def _deliver_now(self, index: int, origin: Origin) -> bool:
        """Deliver a message if that is possible, in place of any later move that delivers it."""
        key = self._keys.get(origin, -1)
        if key in self.state.flights and self.state.flights[key].held:
            self.take_extra(index, MessageAction("release", key))
        flight = self.state.flights.get(key)
        if flight is None or why_not_deliverable(self.state, flight):
            return False
        self._replayer.spend()
        arrival = self._replayer.arrival.get(origin)
        return self._take(index, arrival, MessageAction("deliver", key), advance)

    def release_all(self) -> None:
        for flight in self.state.in_flight():
            if flight.held:
                self.take_extra(len(self._moves), MessageAction("release", flight.key))

    def _deliver_ahead(self, index: int, key: int, only_new: bool) -> None:
        """On a FIFO link, deliver the messages that this one would otherwise overtake."""
        flights = self.state.flights
        if not self.state.world.rules.model.fifo or key not in flights:
            return
        link = flights[key].envelope.src, flights[key].envelope.dst
        ahead = [
            origin
            for origin in self._sent
            if origin.route[:2] == link and self._keys.get(origin, key) < key
        ]
        if not only_new:
            for origin in ahead:
                self._deliver_now(index, origin)
        elif new := {*filter(self._is_new, ahead)}:
            self._deliver(index, new.__contains__)

    def _adapt(self, move: Move) -> SessionAction | None:
        """Return the move's action for the current state, or None if it has no counterpart."""
        action = move.action
        if isinstance(action, MessageAction | EditInFlight):
            key = self._find_message(move)
            return None if key is None else replace(action, key=key)
        return self._find_timer(action, move) if isinstance(action, Fire) else action

    def _find_timer(self, fire: Fire, move: Move) -> Fire | None:
        """Return the same timer or one of its type. It must be due if the original one was."""
        pid = fire.pid
        timer = fire.timer
        world = self.state.world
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
            self.take_extra(index, MessageAction("deliver", flight.key))

    def take_extra(self, index: int, action: SessionAction) -> bool:
        """Take a step that repeats no move of the run."""
        self._replayer.spend()
        return self._take(index, None, action, advance)

    def _take(
        self, index: int, repeated: int | None, action: SessionAction, stepper: Stepper
    ) -> bool:
        try:
            before = self.state
            result = stepper(self.state, action, self._replayer.monitor)
        except NotEnabled:
            return False
        except CannotStep as error:
            self.error = self.error or str(error)
            return False
        sender = len(self._moves) + len(self.steps) if repeated is None else repeated
        self.state = result.state
        self.steps.append(Taken(index, before, action, result, repeated))
        self._register(list_origins(sender, before.keys, result.state))
        return True


def _is_deadline(move: Move) -> bool:
    """Check whether a move advances time in a model that bounds the delay of messages."""
    return isinstance(move.action, Elapse) and move.before.world.rules.model.delay is not None
