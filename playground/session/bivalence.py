"""The adversary of Fischer, Lynch and Paterson: a schedule that keeps a run undecided.

A world is bivalent if either of two values can still be decided in it.  The adversary serves the
nodes in turn, each with the oldest message that is on its way to it or, if there is none, with a
timer.  If that step would settle the outcome, others come first, after which it does not.  So every
message arrives, every node goes on, and nothing is ever decided.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Iterator
from random import Random
from typing import Any

from playground.core import Deliver, Drop, Fire, World, enabled, step
from playground.protocol import Pid
from playground.protocol.observations import decisions
from playground.session.schedule import FairSchedule, drawn, ripe, why_not
from playground.session.state import State
from playground.session.transitions import MessageAction, SessionAction

Move = Deliver | Fire

FUTURES = 16
"""How many random futures of a way are tried, to find two that end differently."""

FAR = 200
"""How many steps each of them takes at most."""

DETOURS = 400
"""How many worlds are looked at for a way round a step that settles the outcome."""


class BivalentSchedule:
    """It can't foresee what a node chooses: a coin may settle the outcome.  Then nothing is left to
    be kept open, and it goes on as the fair schedule."""

    def __init__(self) -> None:
        self._fair = FairSchedule()
        self._turns: deque[Pid] = deque()
        self._way: deque[Move] = deque()  # what comes next, if nobody chooses in between
        self._settled = False
        self._bivalent: dict[World, bool] = {}

    def next(self, state: State) -> SessionAction | None:
        if state.world.choosing:
            self._way.clear()
        elif not self._way and not self._settled:
            self._way.extend(self._next_turn(state))
        if not self._way:
            return self._fair.next(state)
        move = self._way.popleft()
        return _of_session(state, move) if isinstance(move, Deliver) else move

    def _next_turn(self, state: State) -> tuple[Move, ...]:
        """The next node takes a step, if need be after others; () if no node can, or if every way
        that was looked at settles the outcome."""
        self._turns = self._turns or deque(state.world.rules.pids)
        world = _without_held(state)
        self._settled = not (self._open(world) or bivalent(world))
        for _ in range(0 if self._settled else len(self._turns)):
            self._turns.rotate(-1)
            if due := _due(state, self._turns[-1]):
                ways = _detours(world, due)
                return next((way for way, after in ways if self._open(after)), ())
        return ()

    def _open(self, world: World) -> bool:
        if world not in self._bivalent:
            self._bivalent[world] = bivalent(world, FUTURES)
        return self._bivalent[world]


def bivalent(world: World, futures: int = 100) -> bool:
    """Do two of so many random futures end with different decisions?  If so, it is certain."""
    first = None
    for seed in range(futures if decisions(world.rules.observed) else 0):
        outcome = _outcome(world, Random(seed))
        if outcome is not None and first is not None and outcome != first:
            return True
        first = first or outcome
    return False


def _outcome(world: World, random: Random) -> tuple[Any] | None:
    """What is decided first if everything arrives in a random order, and timers fire when nothing
    is under way."""
    seen = decisions(world.rules.observed)
    for _ in range(FAR):
        if told := sorted((next(iter(d)) for o in seen for _, d in world.seen(o)), key=repr):
            return (told[0],)
        if world.choosing:
            world = step(world, drawn(world, random.random()))
            continue
        actions = list(enabled(world))
        actions = [a for a in actions if isinstance(a, Deliver)] or actions
        if not actions:
            return None
        world = step(world, random.choice(actions))
    return None


def _detours(world: World, due: Move) -> Iterator[tuple[tuple[Move, ...], World]]:
    """The ways that end with what is due, the shortest first, and where they lead."""
    ways: deque[tuple[tuple[Move, ...], World]] = deque([((), world)])
    known = {world}
    while ways and len(known) < DETOURS:
        way, world = ways.popleft()
        if world.choosing:
            continue
        yield (*way, due), step(world, due)
        for move in enabled(world):
            if isinstance(move, Move) and move != due and (after := step(world, move)) not in known:
                known.add(after)
                ways.append(((*way, move), after))


def _due(state: State, pid: Pid) -> Move | None:
    """The oldest message to this node that can arrive, or else one of its timers."""
    for flight in state.in_flight():
        if flight.envelope.dst == pid and why_not(state, flight) is None:
            return Deliver(flight.envelope)
    return next((Fire(*timer) for timer in ripe(state) if timer[0] == pid), None)


def _without_held(state: State) -> World:
    """The world as if what is held were lost: nobody but the user lets it go."""
    world = state.world
    for flight in state.in_flight():
        if flight.held:
            world = step(world, Drop(flight.envelope))
    return world


def _of_session(state: State, deliver: Deliver) -> MessageAction:
    """The oldest copy of that message."""
    flights = (f for f in state.in_flight() if f.envelope == deliver.envelope and not f.held)
    return MessageAction("deliver", next(flights).key)
