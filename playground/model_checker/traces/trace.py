"""Reconstructs traces of core actions from packed worlds."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence

from playground.core import Action, Deliver, Duplicate, Envelope, World, step
from playground.model_checker.errors import CoreMismatch, Raised
from playground.model_checker.packed.networks import Move, ParentMap
from playground.model_checker.packed.space import Space
from playground.model_checker.traces.causality import reorder


def trace_back(
    space: Space, way: Callable[[int], list[Move]], worlds: Iterable[int], raised: Raised
) -> None:
    """Find the world in which a handler raised, and store the trace to it in the exception."""
    for world in worlds:
        try:
            for _ in space.moves(world):
                pass
        except Raised as again:
            raised.actions = trace_to_failure(space, way(world), again)
            return


def trace_to_failure(space: Space, moves: Sequence[Move], raised: Raised) -> tuple[Action, ...]:
    """Return the trace of these moves, followed by the step in which the handler raised."""
    whole = actions_of(space, [*moves, Move(raised.moment, 0)])
    return (*reorder(space.start, whole[:-1]), whole[-1])


def find_path(space: Space, seen: ParentMap, world: int) -> list[Move]:
    """Return the moves from the initial world to this one, following the parent links in `seen`."""
    moves: list[Move] = []
    while (before := seen[world]) is not None:
        moves.append(find_move(space, before, world))
        world = before
    return moves[::-1]


def find_move(space: Space, before: int, after: int) -> Move:
    for move in space.moves(before):
        if space.after(before, move) == after:
            return move
    raise CoreMismatch("a step of the search cannot be reconstructed")


def actions_of(space: Space, moves: Sequence[Move]) -> tuple[Action, ...]:
    """Return the core actions that these moves consist of."""
    actions = tuple(action for move in moves for action in move.actions)
    return insert_duplicates(space.start, actions) if space.copies else actions


def insert_duplicates(start: World, actions: Sequence[Action]) -> tuple[Action, ...]:
    """Insert a Duplicate wherever a message is delivered more often than it was sent."""
    done: list[Action] = []
    for action in actions:
        done.append(action)
        while (missing := _missing_envelope(start, done)) is not None:
            last = max(i for i, a in enumerate(done[:-1]) if a == Deliver(missing))
            done.insert(last, Duplicate(missing))
    return tuple(done)


def _missing_envelope(start: World, actions: Sequence[Action]) -> Envelope | None:
    """Return the message that the last action delivers, if it is no longer in flight by then."""
    last = actions[-1]
    if not isinstance(last, Deliver):
        return None
    world = start
    for action in actions[:-1]:
        world = step(world, action)
    return None if world.network.count(last.envelope) else last.envelope
