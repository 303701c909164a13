"""The adversary of Fischer, Lynch and Paterson: a schedule that keeps a run undecided.

A world is bivalent if two different values can still be decided from it. The adversary serves the
nodes round-robin, each with its oldest incoming message or, if there is none, with a timer. If that
step would make the world univalent, it first takes other steps after which it does not. The run is
therefore fair, but never decides.

Bivalence is established by sampling random continuations until two of them decide differently. So a
world that counts as bivalent is, whereas one that seems univalent may have a rare second outcome.
The limits below trade the time of a step against the risk of giving up too early.
"""

from collections import deque
from collections.abc import Iterator
from random import Random
from typing import Any

from playground.core import Deliver, Drop, Fire, World, enabled_actions, step
from playground.protocol import Pid
from playground.protocol.observations import decisions
from playground.session.schedule import (
    FairSchedule,
    enabled_timers,
    pick_option,
    why_not_deliverable,
)
from playground.session.state import State
from playground.session.transitions import MessageAction, SessionAction

PlannedAction = Deliver | Fire

SAMPLED_FUTURES = 16
"""The number of random continuations to sample when looking for two different decisions."""

MAX_SAMPLE_STEPS = 200
"""The maximum length of each continuation, in steps."""

MAX_DETOURS = 400
"""The maximum number of worlds to explore for a path that stays bivalent."""


class BivalentSchedule:
    """A fair schedule that keeps the run bivalent.

    It can't predict a node's choices, so a coin toss may make the run univalent. It then falls back
    to the fair schedule.
    """

    def __init__(self) -> None:
        self._fair = FairSchedule()
        # The nodes, with the next one to be served in front.
        self._round_robin: deque[Pid] = deque()
        self._path: deque[PlannedAction] = deque()  # the planned steps; a choice cancels them
        self._settled = False  # the run has become univalent
        self._bivalent: dict[World, bool] = {}

    def next(self, state: State) -> SessionAction | None:
        if state.world.choosing:
            self._path.clear()
        elif not self._path and not self._settled:
            self._path.extend(self._plan_next_node(state))
        if not self._path:
            return self._fair.next(state)
        action = self._path.popleft()
        return _to_session_action(state, action) if isinstance(action, Deliver) else action

    def _plan_next_node(self, state: State) -> tuple[PlannedAction, ...]:
        """Return the next node's step in round-robin order, after any steps that keep it bivalent.

        Return () if no node can step, or if no explored path stays bivalent.
        """
        self._round_robin = self._round_robin or deque(state.world.rules.pids)
        world = _without_held(state)
        # Giving up is final, so a larger sample has to confirm it.
        self._settled = not (self._is_bivalent(world) or is_bivalent(world))
        if self._settled:
            return ()
        for _ in range(len(self._round_robin)):
            pid = self._round_robin[0]
            self._round_robin.rotate(-1)
            if due := _find_due_action(state, pid):
                paths = _detours(world, due)
                return next((path for path, after in paths if self._is_bivalent(after)), ())
        return ()

    def _is_bivalent(self, world: World) -> bool:
        if world not in self._bivalent:
            self._bivalent[world] = is_bivalent(world, SAMPLED_FUTURES)
        return self._bivalent[world]


def is_bivalent(world: World, futures: int = 100) -> bool:
    """Check whether two different values can still be decided, by sampling random continuations.

    A result of False may be wrong, because the samples can miss an outcome.
    """
    if not decisions(world.rules.observed):
        return False
    first = None
    for seed in range(futures):
        outcome = _sample_decision(world, Random(seed))
        if outcome is not None and first is not None and outcome != first:
            return True
        first = first or outcome
    return False


def _sample_decision(world: World, random: Random) -> tuple[Any] | None:
    """Return the first decision of a random run that fires timers only if no message can arrive.

    The value is wrapped in a tuple, because it may itself be None.
    """
    observations = decisions(world.rules.observed)
    for _ in range(MAX_SAMPLE_STEPS):
        outputs = [output for each in observations for _, output in world.seen(each)]
        if outputs:
            values = (next(iter(output)) for output in outputs)  # the first field of each
            return (min(values, key=repr),)
        if world.choosing:
            world = step(world, pick_option(world, random.random()))
            continue
        actions = list(enabled_actions(world))
        actions = [a for a in actions if isinstance(a, Deliver)] or actions
        if not actions:
            return None
        world = step(world, random.choice(actions))
    return None


def _detours(world: World, due: PlannedAction) -> Iterator[tuple[tuple[PlannedAction, ...], World]]:
    """Yield the paths that end with the step `due`, shortest first, each with its final world."""
    paths: deque[tuple[tuple[PlannedAction, ...], World]] = deque([((), world)])
    known = {world}
    while paths and len(known) < MAX_DETOURS:
        path, world = paths.popleft()
        if world.choosing:  # the adversary cannot plan beyond a node's own choice
            continue
        yield (*path, due), step(world, due)
        for action in enabled_actions(world):
            if not isinstance(action, PlannedAction) or action == due:
                continue
            after = step(world, action)
            if after not in known:
                known.add(after)
                paths.append(((*path, action), after))


def _find_due_action(state: State, pid: Pid) -> PlannedAction | None:
    """Return the delivery of this node's oldest deliverable message, or else one of its timers."""
    for flight in state.in_flight():
        if flight.envelope.dst == pid and why_not_deliverable(state, flight) is None:
            return Deliver(flight.envelope)
    return next((Fire(pid, timer) for owner, timer in enabled_timers(state) if owner == pid), None)


def _without_held(state: State) -> World:
    """Return the world without held messages, which only the user can release."""
    world = state.world
    for flight in state.in_flight():
        if flight.held:
            world = step(world, Drop(flight.envelope))
    return world


def _to_session_action(state: State, deliver: Deliver) -> MessageAction:
    """Return the session action that delivers the oldest copy of this message."""
    flights = (f for f in state.in_flight() if f.envelope == deliver.envelope and not f.held)
    return MessageAction("deliver", next(flights).key)
