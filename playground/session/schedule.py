"""Schedules, which choose the next action when the user does not.

A long run may have thousands of messages in flight that cannot be delivered, behind a partition or
to a crashed node. So the fair and the random schedule do not look at all messages in each step. A
new message gets the next key, and a schedule remembers up to which key it has looked, and which
messages were stuck. It must therefore be asked about consecutive states of one run.

A seed must give the same run everywhere, so the number and the order of random draws are part of
the behaviour, even where a draw is not used.
"""

from __future__ import annotations

from random import Random
from typing import Protocol

from playground.core import Crash, Elapse, Fire, Recover, SetClock, Tick, World, why_undeliverable
from playground.core.assumptions import may_be_unsent
from playground.core.choices import pending_options
from playground.core.crash_bounds import Crashes, binding_groups, budget_of, crash_budgets, has_room
from playground.core.enabled import next_inputs, time_until_due, why_link_full
from playground.core.errors import Obstacle
from playground.protocol import Instant, Pid, Timer
from playground.session.state import InFlightMessage, State
from playground.session.transitions import MessageAction, SessionAction
from playground.values import Record

HELD = Obstacle("held", "it is held", "it is held")

# These probabilities are choices. Higher ones give more faults, and fewer ordinary steps between.
NODE_FAULT_CHANCE = 0.1
"""The probability that a step tries a crash or a recovery, if the run may have crashes."""

TIME_FAULT_CHANCE = 0.3
"""The probability that a step tries to advance time or to change a clock, if there are clocks."""

DRIFT_CHANCE = 0.3
"""The share of those tries that change a clock's rate, if the model lets clocks drift."""

UNSENT_CHANCE = 0.5
"""The least probability of dropping a message that its sender's crash may have left unsent."""


def why_not_deliverable(state: State, flight: InFlightMessage) -> Obstacle | None:
    """Return why a message can't be delivered now, or None if it can."""
    if flight.held:
        return HELD
    world = state.world
    envelope = flight.envelope
    may_be_blocked = world.down or world.cuts or world.choosing or world.rules.model.capacity
    if may_be_blocked and (why := why_undeliverable(world, envelope)):
        return why
    if not world.network.is_next(envelope):
        link = f"{envelope.src}>{envelope.dst}"
        return Obstacle("order", f"older messages are ahead of it on {link}", "not first")
    return None


def is_unobstructed(world: World) -> bool:
    """Check whether every message that is not held can be delivered."""
    model = world.rules.model
    return not (world.down or world.cuts or world.choosing or model.fifo or model.capacity)


class Schedule(Protocol):
    """Chooses the next action of one run, or None when nothing can happen."""

    def next(self, state: State) -> SessionAction | None: ...


class FairSchedule:
    """Delivers the oldest deliverable message, or else fires the least recently fired timer.

    A node's pending choice comes first, and is determined by the seed and the step number.
    """

    def __init__(self, seed: int = 0) -> None:
        self.seed = seed
        self._stuck: list[int] = []  # keys of older messages that could not be delivered
        self._next: int | None = None  # the first key that has not been examined
        self._obstacles: object = None  # the crashes and cuts when `_stuck` was last examined

    def next(self, state: State) -> SessionAction | None:
        action = self.pending(state)
        return idle_action(state) if action is None else action

    def pending(self, state: State) -> SessionAction | None:
        """Return what happens without time passing: a choice, a client's input, or a delivery."""
        if state.world.choosing:
            return pick_option(state.world, Random(f"{self.seed} {state.step}").random())
        if state.world.programs and (asks := next_inputs(state.world)):
            return asks[0]
        flights = state.flights
        if self._next is None:
            self._next = min((f.key for f in state.in_flight()), default=state.keys)
        world = state.world
        model = world.rules.model
        # The stuck messages are the oldest. They need another look only if the obstacles have
        # changed, since a schedule never releases held ones. On FIFO or bounded links, any step
        # may unblock a message, so there the step number is part of what is compared.
        step = state.step if model.capacity or model.fifo else 0
        obstacles = world.down, world.cuts, step
        if self._stuck and obstacles != self._obstacles:
            self._stuck = [key for key in self._stuck if key in flights]
            for key in self._stuck:
                if why_not_deliverable(state, flights[key]) is None:
                    return MessageAction("deliver", key)
        self._obstacles = obstacles
        # Then come the messages that have not been examined yet.
        unobstructed = is_unobstructed(world)
        while self._next < state.keys:
            flight = flights.get(self._next)
            if flight is not None:
                if (unobstructed and not flight.held) or why_not_deliverable(state, flight) is None:
                    return MessageAction("deliver", self._next)
                self._stuck.append(self._next)
            self._next += 1
        return None


def pick_option(world: World, lot: float) -> Fire:
    """Pick an option of the first pending choice, using a random number `lot` in [0, 1)."""
    pending = pending_options(world)
    chooser, first = pending[0]
    options = [option for pid, option in pending if pid == chooser and option.path == first.path]
    return Fire(chooser, options[int(lot * len(options))])


def enabled_timers(state: State) -> list[tuple[Pid, Timer]]:
    """Return the timers that may fire, least recently fired first.

    That is every set timer; with clocks, only those that are due; in rounds, each once per round.
    """
    time = state.world.time
    timers = state.world.timers
    if time is not None:
        timers = frozenset(t for t in timers if time.is_due(*t))
    elif state.world.rules.model.timing == "rounds":  # those not fired since the last tick
        timers = frozenset(t for t in timers if state.fired.get(t, 0) <= state.ticked)
    if state.world.rules.model.capacity is not None:
        world = state.world
        timers = frozenset(t for t in timers if why_link_full(world, Fire(*t)) is None)
    return sorted(timers, key=lambda t: (state.fired.get(t, 0), repr(t)))


def idle_action(state: State) -> SessionAction | None:
    """Return the action for when no message is deliverable: fire a timer, end the round, or advance
    time to the next deadline. Return None if nothing can happen.
    """
    if timers := enabled_timers(state):
        return Fire(*timers[0])
    if state.world.rules.model.timing == "rounds":
        return Tick()
    by = state.world.time.next() if state.world.time else None
    return None if by is None else Elapse(by)


class Odds(Record):
    """The probability of each fault per random step, and the crash budget in total or per role."""

    loss: float = 0.0
    duplicate: float = 0.0
    crashes: Crashes = 0
    recover: float = 0.5


class FaultSource:
    """A seeded random source that injects faults into a run."""

    def __init__(self, seed: int, odds: Odds = Odds()) -> None:
        random = Random(seed)
        self.draw = random.random
        self._bits = random.getrandbits
        self.odds = odds
        self._crashes = crash_budgets(odds.crashes)

    def draw_below(self, bound: int) -> int:
        return int(self.draw() * bound)

    def skip_draws(self, lots: int) -> None:
        """Advance the random generator as if `lots` numbers had been drawn, each of 64 bits."""
        self._bits(64 * lots)

    def draw_node_fault(self, state: State) -> SessionAction | None:
        """Draw a recovery, a crash within the budget, or None."""
        odds = self.odds
        world = state.world
        if not odds.crashes or self.draw() > NODE_FAULT_CHANCE:
            return None
        may_recover = bool(world.down) and world.rules.model.recovery
        if may_recover and self.draw() < odds.recover:
            down = sorted(world.down)
            return Recover(down[self.draw_below(len(down))])
        return self._draw_crash(world)

    def _draw_crash(self, world: World) -> Crash | None:
        """Draw a node whose budget has a crash left. One node always stays up."""
        if len(world.down) + 1 >= len(world.rules.pids) or not any(self._crashes.values()):
            return None
        budget = budget_of(world, self.odds.crashes)  # the name of each node's budget
        candidates = [p for p in budget if p not in world.down and self._crashes[budget[p]]]
        if groups := binding_groups(world, self.odds.crashes):
            candidates = [pid for pid in candidates if has_room(groups, world.down, pid)]
        if not candidates:
            return None
        pid = candidates[self.draw_below(len(candidates))]
        self._crashes[budget[pid]] -= 1
        return Crash(pid)

    def draw_time_fault(self, state: State) -> SessionAction | None:
        """Draw an early advance of time or a clock rate change, within the model, or None."""
        world = state.world
        if world.time is None or self.draw() > TIME_FAULT_CHANCE:
            return None
        drift = world.rules.model.drift
        if drift and self.draw() < DRIFT_CHANCE:
            pid = world.rules.pids[self.draw_below(len(world.rules.pids))]
            direction = self.draw_below(3) - 1  # slow, exact or fast
            return SetClock(pid, 1 + drift * direction)
        until_due = time_until_due(world)
        if not until_due:
            return None
        halves = 1 + self.draw_below(2)  # half of the time to the next deadline, or all of it
        return Elapse(until_due * Instant(halves, 2))

    def draw_message_fate(self, state: State, key: int) -> SessionAction:
        """Draw whether a deliverable message is delivered, dropped or duplicated."""
        if state.world.rules.accesses(state.flights[key].envelope):
            return MessageAction("deliver", key)
        loss = self.odds.loss
        if state.world.down and may_be_unsent(state.world, state.flights[key].envelope):
            loss = max(loss, UNSENT_CHANCE)
        if loss and self.draw() < loss:
            return MessageAction("drop", key)
        if self.odds.duplicate and self.draw() < self.odds.duplicate:
            return MessageAction("duplicate", key)
        return MessageAction("deliver", key)


class FaultySchedule(Record):
    """Wraps a schedule and injects random faults."""

    schedule: Schedule
    source: FaultSource

    def next(self, state: State) -> SessionAction | None:
        if fault := self.source.draw_node_fault(state):
            return fault
        action = self.schedule.next(state)
        if isinstance(action, MessageAction):
            return self.source.draw_message_fate(state, action.key)
        return action


STUCK_KEY = -1
"""The placeholder for a message that stays undeliverable for the rest of this run."""


class RandomSchedule:
    """Picks uniformly among deliverable messages and timers, and injects faults by their odds.

    With clocks, time also advances at random while messages are in flight.

    The schedule draws until it finds a deliverable message, and puts the others back. Nothing heals
    or releases during a run, so the many messages that stay stuck are kept only as placeholders.
    """

    def __init__(self, seed: int, odds: Odds = Odds()) -> None:
        self._source = FaultSource(seed, odds)
        self._keys: list[int] = []  # keys of messages in flight, stale keys, and STUCK_KEY
        self._known = 0  # the first key that has not been added to the list
        self._drawn = -1  # the key that was drawn last; no other is missing from the list
        self._candidates = 0  # the number of entries that are not STUCK_KEY

    def next(self, state: State) -> SessionAction | None:
        source = self._source
        world = state.world
        if world.choosing:
            return pick_option(world, source.draw())
        if source.odds.crashes and (action := source.draw_node_fault(state)):
            return action
        if world.time is not None and (action := source.draw_time_fault(state)):
            return action
        key = self._draw(state)
        local: list[SessionAction] = []  # what nodes can do without a message
        if world.timers:
            local += [Fire(*timer) for timer in enabled_timers(state)]
        if world.programs:
            local += next_inputs(world)
        if local:
            # Each is as likely as a message: one of those in the list, or the drawn one.
            choices = len(local) + len(self._keys) + 1
            if key is None or source.draw_below(choices) < len(local):
                return local[source.draw_below(len(local))]
        if key is None:
            return idle_action(state)
        if world.down or source.odds.loss or source.odds.duplicate:
            return source.draw_message_fate(state, key)
        return MessageAction("deliver", key)

    def _draw(self, state: State) -> int | None:
        """Draw the key of a deliverable message, or None if there is none."""
        keys = self._keys
        flights = state.flights
        draw = self._source.draw
        world = state.world
        unobstructed = is_unobstructed(world)
        stays_stuck = not self._source.odds.crashes and is_blocking_stable(world)
        self._add_new_messages(state, stays_stuck and not unobstructed)
        put_back: list[int] = []
        while self._candidates:
            # Remove a random entry, by moving the last one into its place.
            i = int(draw() * len(keys))
            key, keys[i] = keys[i], keys[-1]
            keys.pop()
            if key == STUCK_KEY:
                put_back.append(key)
                continue
            self._candidates -= 1
            flight = flights.get(key)
            if flight is None:  # it is no longer in flight, and leaves the list
                continue
            if (unobstructed and not flight.held) or why_not_deliverable(state, flight) is None:
                break
            put_back.append(STUCK_KEY if stays_stuck else key)
        else:
            # Only placeholders are left. Drawing them one by one would take a number each.
            self._source.skip_draws(len(keys))
            key = STUCK_KEY
        keys += put_back
        if not stays_stuck:  # else all that were put back are placeholders
            self._candidates += len(put_back)
        self._drawn = key
        return None if key == STUCK_KEY else key

    def _add_new_messages(self, state: State, stays_stuck: bool) -> None:
        """Add newly sent messages to the list from which deliveries are drawn.

        If `stays_stuck` is set, undeliverable messages will stay so, and are listed as STUCK_KEY.
        """
        flights = state.flights
        known = self._known
        # The first call may come late in a run, when most earlier keys are no longer in flight.
        new = [*range(known, state.keys)] if known else [f.key for f in state.in_flight()]
        self._known = state.keys
        if self._drawn in flights:  # it was drawn but is still in flight
            new.insert(0, self._drawn)
        if stays_stuck:
            for i, key in enumerate(new):
                flight = flights.get(key)
                if flight is not None and why_not_deliverable(state, flight) is not None:
                    new[i] = STUCK_KEY
        self._keys += new
        self._candidates += len(new) - new.count(STUCK_KEY)


def is_blocking_stable(world: World) -> bool:
    """Check whether, in this model, only a recovery or a heal can unblock a blocked message.

    This is false with FIFO links, rounds, bounded delays or bounded link capacity.
    """
    model = world.rules.model
    has_deadlines = model.timing == "rounds" or model.delay is not None
    return not (model.fifo or has_deadlines) and model.capacity is None
