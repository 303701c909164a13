"""Schedules, which choose the next action when the user does not.

A long run may have thousands of messages in flight that cannot be delivered, behind a partition or
to a crashed node. So the fair and the random schedule do not look at all messages in each step. A
new message gets the next key, and a schedule remembers up to which key it has looked, and which
messages were undeliverable. It must therefore be asked about consecutive states of one run.

A seed must give the same run everywhere, so the number and the order of random draws are part of
the behaviour, even where a draw is not used.
"""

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

LASTING_OBSTACLES = ("held", "down", "cut")
"""The kinds of obstacle that no ordinary step removes."""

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


def find_next_delivery(state: State, key: int) -> int | None:
    """Return the message to deliver next so that the message `key` arrives in its turn: that one,
    or else the oldest that can arrive. Return None if a fault blocks it, or none can arrive.
    """
    why = why_not_deliverable(state, state.flights[key])
    if why is None:
        return key
    if why.kind in LASTING_OBSTACLES:
        return None
    return find_oldest_deliverable(state)


def find_oldest_deliverable(state: State) -> int | None:
    return next((f.key for f in state.in_flight() if why_not_deliverable(state, f) is None), None)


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
        # The keys of older messages that could not be delivered. On FIFO or bounded links, any step
        # may free one that is queued. A blocked one stays so while the crashes and cuts do, since a
        # schedule never releases held messages.
        self._queued: list[int] = []
        self._blocked: list[int] = []
        self._obstacles: object = None  # the crashes and cuts that have blocked those
        self._first_unseen: int | None = None  # the first key that has not been examined

    def next(self, state: State) -> SessionAction | None:
        action = self.pending(state)
        return idle_action(state) if action is None else action

    def pending(self, state: State) -> SessionAction | None:
        """Return what happens without time passing: a choice, a client's input, or a delivery."""
        if state.world.choosing:
            return pick_option(state.world, Random(f"{self.seed} {state.step}").random())
        if state.world.programs and (asks := next_inputs(state.world)):
            return asks[0]
        key = self._find_older(state)
        if key is None:
            key = self._find_unseen(state)
        return None if key is None else MessageAction("deliver", key)

    def _find_older(self, state: State) -> int | None:
        """Return the oldest message that was put aside and can be delivered now."""
        obstacles = state.world.down, state.world.cuts
        if obstacles != self._obstacles:
            self._obstacles = obstacles
            self._queued = sorted(self._queued + self._blocked)
            self._blocked = []
        queued = self._queued
        self._queued = []
        for index, key in enumerate(queued):
            flight = state.flights.get(key)
            if flight is not None and not self._put_aside(state, flight):
                self._queued += queued[index:]
                return key
        return None

    def _find_unseen(self, state: State) -> int | None:
        """Return the oldest deliverable message among those that have not been examined yet."""
        if self._first_unseen is None:
            self._first_unseen = min(state.flights, default=state.keys)
        unobstructed = is_unobstructed(state.world)
        while self._first_unseen < state.keys:
            flight = state.flights.get(self._first_unseen)
            is_free = flight is not None and unobstructed and not flight.held
            if is_free or (flight is not None and not self._put_aside(state, flight)):
                return self._first_unseen
            self._first_unseen += 1
        return None

    def _put_aside(self, state: State, flight: InFlightMessage) -> bool:
        """Remember a message as queued or blocked. Return False if it can be delivered instead."""
        why = why_not_deliverable(state, flight)
        if why is None:
            return False
        keys = self._blocked if why.kind in LASTING_OBSTACLES else self._queued
        keys.append(flight.key)
        return True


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
    """How likely the faults of a random run are.

    loss       the probability that a message is dropped instead of delivered
    duplicate  the probability that one that is not dropped is duplicated instead
    crashes    the most crashes in the run, in total or per role
    recover    the share of node faults that are recoveries, while some node can recover
    """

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

    def draw_message_action(self, state: State, key: int) -> SessionAction:
        """Draw whether a deliverable message is delivered, dropped or duplicated."""
        if state.world.rules.accesses(state.flights[key].envelope):  # shared memory is reliable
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
            return self.source.draw_message_action(state, action.key)
        return action


PLACEHOLDER = -1
"""Replaces the key of a message that stays undeliverable for the rest of this run."""


class RandomSchedule:
    """Picks a deliverable message, a timer or an input at random, and injects faults by their odds.

    With clocks, time also advances at random while messages are in flight.

    Messages are drawn from a pool, a list of keys, until one is deliverable. The entry drawn is:

        a deliverable message         returned; it goes back in if the step leaves it in flight
        one that is gone              thrown away
        one that is blocked for now   put back
        one that is blocked for good  put back as PLACEHOLDER, so that it is not examined again

    The schedule never heals a link or releases a message. So a message is blocked for good if the
    odds allow no crashes, and thus no recoveries, and `is_blocking_stable` holds. It still has an
    entry, because the size of the pool affects the later draws, and so the run that a seed gives.
    """

    def __init__(self, seed: int, odds: Odds = Odds()) -> None:
        self._source = FaultSource(seed, odds)
        self._pool: list[int] = []
        self._first_unseen = 0  # the first key that has never been in the pool
        self._last_drawn = PLACEHOLDER  # the key that the last draw took out of the pool, if any
        self._key_count = 0  # the number of entries that are not PLACEHOLDER

    def next(self, state: State) -> SessionAction | None:
        source = self._source
        world = state.world
        if world.choosing:
            return pick_option(world, source.draw())
        if source.odds.crashes and (action := source.draw_node_fault(state)):
            return action
        if world.time is not None and (action := source.draw_time_fault(state)):
            return action
        key = self._draw_message(state)
        local: list[SessionAction] = []  # what nodes can do without a message
        if world.timers:
            local += [Fire(*timer) for timer in enabled_timers(state)]
        if world.programs:
            local += next_inputs(world)
        if local:
            # Each weighs as much as the drawn message, or an entry of the pool, even a blocked one.
            choices = len(local) + len(self._pool) + 1
            if key is None or source.draw_below(choices) < len(local):
                return local[source.draw_below(len(local))]
        if key is None:
            return idle_action(state)
        if world.down or source.odds.loss or source.odds.duplicate:
            return source.draw_message_action(state, key)
        return MessageAction("deliver", key)

    def _draw_message(self, state: State) -> int | None:
        """Draw the key of a deliverable message, or None if there is none."""
        pool = self._pool
        flights = state.flights
        draw = self._source.draw
        world = state.world
        unobstructed = is_unobstructed(world)
        is_blocked_for_good = not self._source.odds.crashes and is_blocking_stable(world)
        self._refill_pool(state, sort_out_blocked=is_blocked_for_good and not unobstructed)
        put_back: list[int] = []
        while self._key_count:
            # Remove a random entry, by moving the last one into its place.
            i = int(draw() * len(pool))
            key, pool[i] = pool[i], pool[-1]
            pool.pop()
            if key == PLACEHOLDER:
                put_back.append(key)
                continue
            self._key_count -= 1
            flight = flights.get(key)
            if flight is None:  # it is gone
                continue
            if (unobstructed and not flight.held) or why_not_deliverable(state, flight) is None:
                break
            put_back.append(PLACEHOLDER if is_blocked_for_good else key)
        else:
            # Only placeholders are left. Skip the numbers that drawing each of them would use.
            self._source.skip_draws(len(pool))
            key = PLACEHOLDER
        pool += put_back
        if not is_blocked_for_good:  # else all that were put back are placeholders
            self._key_count += len(put_back)
        self._last_drawn = key
        return None if key == PLACEHOLDER else key

    def _refill_pool(self, state: State, sort_out_blocked: bool) -> None:
        """Add the newly sent messages to the pool, and the last drawn one if it is still in flight.

        With `sort_out_blocked`, those that are undeliverable go in as PLACEHOLDER right away.
        """
        flights = state.flights
        first = self._first_unseen
        # The first call may come late in a run, when most earlier keys are no longer in flight.
        new = [*range(first, state.keys)] if first else [f.key for f in state.in_flight()]
        self._first_unseen = state.keys
        if self._last_drawn in flights:  # the step duplicated it, or was a timer or an input
            new.insert(0, self._last_drawn)
        if sort_out_blocked:
            for i, key in enumerate(new):
                flight = flights.get(key)
                if flight is not None and why_not_deliverable(state, flight) is not None:
                    new[i] = PLACEHOLDER
        self._pool += new
        self._key_count += len(new) - new.count(PLACEHOLDER)


def is_blocking_stable(world: World) -> bool:
    """Check whether, in this model, only a recovery or a heal can unblock a blocked message.

    This is false with FIFO links, rounds, bounded delays or bounded link capacity.
    """
    model = world.rules.model
    has_deadlines = model.timing == "rounds" or model.delay is not None
    return not (model.fifo or has_deadlines) and model.capacity is None
