"""Finds livelocks: runs that cycle forever although every message arrives and every timer fires.

The search takes random walks that never step into a world where the goal holds, until a walk comes
back to an earlier world. Ballots only grow, so worlds are compared modulo the ranks of their
ballots (`playground.core.ranks`). Once a walk has found a cycle, later walks get fewer steps than
it took, so each further counterexample is shorter.

A cycle counts only if it is *fair*: it handles everything that is pending at its start. Otherwise
any protocol would have a livelock, in which a timer fires forever while a message waits.
"""

from collections import Counter
from collections.abc import Sequence
from dataclasses import replace
from random import Random
from typing import NamedTuple

from playground.checking.model_checker.alarm import pause_alarms
from playground.checking.model_checker.result import Bounds, Violation
from playground.checking.model_checker.timekeeping import read_clock
from playground.core import (
    Action,
    Ask,
    Deliver,
    Envelope,
    Fire,
    World,
    enabled_actions,
    step,
    why_undeliverable,
)
from playground.core.client_programs import required_inputs
from playground.core.cycles import CycleDetector
from playground.core.enabled import next_inputs
from playground.core.perfect_detector import crash_reports
from playground.core.ranks import numbers_in_use
from playground.protocol import Choice, Clash, Property

WALK_STEPS = 120
"""The maximum length of a walk."""

MAX_CHOICES = 3
"""The number of nondeterministic choices per node after which a random walk is abandoned. A cycle
that contains such a choice does not count as a livelock.
"""

SEARCH_WORK = 15_000
SHORTENING_WORK = 3_000
"""The work after which no further walk begins: without a cycle, and once one is known. A step that
is tried is one unit, and more in a large world. This takes a few seconds for a correct protocol.
"""

ITEMS_PER_UNIT = 100
"""How many nodes and messages in flight add one unit to a step."""

NEWEST_FIRST_SHARE = 0.6
ORDERED_SHARE = 0.9
"""The share of steps that prefer the newest message, and of those that prefer the newest or the
oldest. Order lets one exchange finish, and the remaining steps let a timer interrupt it.
"""


class Lasso(NamedTuple):
    """A trace whose last `length` steps form a cycle, in which ballot numbers may rise."""

    trace: tuple[Action, ...]
    length: int
    raises_ballots: bool


class _Stepper:
    """Takes steps, and adds up their work."""

    def __init__(self) -> None:
        self.work = 0

    def take(self, world: World, action: Action) -> World:
        self.work += 1 + (len(world.nodes) + len(world.network)) // ITEMS_PER_UNIT
        return step(world, action)


def find_livelock(
    start: World,
    goal: Property,
    bounds: Bounds = Bounds(),
    *,
    walks: int = 400,
) -> Violation | None:
    """Find a fault-free run that avoids the goal and ends in a fair cycle.

    The cycle delivers every message and fires every timer that is pending at its start, and every
    crash has been reported by then. It is found by random walks, so None proves nothing. `start`
    must record the goal's observations.
    """
    random = Random(0)  # the same world always gets the same verdict
    stepper = _Stepper()
    began = read_clock()
    best: Lasso | None = None
    for _ in range(walks):
        steps = len(best.trace) - 1 if best else (bounds.depth or WALK_STEPS)
        best = _walk(start, goal, random, steps, stepper) or best
        is_late = bounds.seconds is not None and read_clock() - began >= bounds.seconds
        if is_late or stepper.work >= (SHORTENING_WORK if best else SEARCH_WORK):
            break
    if best is None:
        return None
    message = f"livelock: the last {best.length} events return to the same state"
    if best.raises_ballots:
        message += ", apart from higher ballot numbers"
    with pause_alarms():
        found = Violation.of(start, goal, best.trace, "circle")
    return replace(
        found, verdict=Clash(message), cycle=best.length, raises_ballots=best.raises_ballots
    )


def _walk(
    start: World, goal: Property, random: Random, steps: int, stepper: _Stepper
) -> Lasso | None:
    worlds = [start]
    actions = list[Action]()
    cycles = CycleDetector()
    cycles.visit(0, start)
    sent_at = dict.fromkeys(start.network, 0)  # the step in which each message first appeared
    choices = 0
    for n in range(1, steps + 1):
        taken = _pick_avoiding_step(worlds[-1], goal, sent_at, random, stepper)
        if taken is None:
            return None
        action, world = taken
        if _is_choice(action):
            choices += 1
        if choices > MAX_CHOICES * len(world.nodes):
            return None
        for envelope in set(world.network):
            sent_at.setdefault(envelope, n)
        actions.append(action)
        worlds.append(world)
        first = cycles.visit(n, world).since
        if first is not None and _is_fair(worlds[first], actions[first:]):
            raises_ballots = numbers_in_use(worlds[first]) != numbers_in_use(world)
            return Lasso(tuple(actions), n - first, raises_ballots)
    return None


def _pick_avoiding_step(
    world: World, goal: Property, sent_at: dict[Envelope, int], random: Random, stepper: _Stepper
) -> tuple[Action, World] | None:
    """Pick a step that avoids the goal, if any. It usually delivers the newest or the oldest
    message, so that one exchange advances before another interferes.
    """
    possible = [*enabled_actions(world), *crash_reports(world)]
    random.shuffle(possible)
    draw = random.random()
    if draw < ORDERED_SHARE:
        deliveries = [action for action in possible if isinstance(action, Deliver)]
        others = [action for action in possible if not isinstance(action, Deliver)]
        newest_first = draw < NEWEST_FIRST_SHARE
        deliveries.sort(key=lambda delivery: sent_at[delivery.envelope], reverse=newest_first)
        possible = [*deliveries, *others]
    for action in possible:
        after = stepper.take(world, action)
        if not goal(after):
            return action, after
    return None


def _is_fair(world: World, cycle: Sequence[Action]) -> bool:
    """Return whether the cycle handles everything pending at its start. A cycle with a choice is
    unfair, because the choice eventually has another outcome.
    """
    if any(map(_is_choice, cycle)) or any(crash_reports(world)):
        return False
    asked = {action.pid for action in cycle if isinstance(action, Ask)}
    if any(ask.pid not in asked for ask in (*next_inputs(world), *required_inputs(world))):
        return False
    fired = {(action.pid, action.timer) for action in cycle if isinstance(action, Fire)}
    return world.timers <= fired and _delivers_all(world, cycle)


def _delivers_all(world: World, cycle: Sequence[Action]) -> bool:
    """Return whether the cycle delivers every copy of the messages that can arrive at its start."""
    arrived = Counter(action.envelope for action in cycle if isinstance(action, Deliver))
    waiting = [e for e in set(world.network) if why_undeliverable(world, e) is None]
    return all(arrived[e] >= world.network.count(e) for e in waiting)


def _is_choice(action: Action) -> bool:
    return isinstance(action, Fire) and isinstance(action.timer.bare, Choice)
