"""Reconstructs traces of core actions from packed worlds."""

from collections.abc import Callable, Iterable, Sequence
from functools import reduce

from playground.checking.model_checker.errors import CoreMismatch, Raised
from playground.checking.model_checker.packed.networks import PackedEdge, ParentMap
from playground.checking.model_checker.packed.space import Space
from playground.checking.model_checker.traces.causality import reorder
from playground.core import Action, Deliver, Duplicate, Envelope, World, step


def trace_back(
    space: Space, path_to: Callable[[int], list[PackedEdge]], worlds: Iterable[int], raised: Raised
) -> None:
    """Find the world in which a handler raised, and store the trace to it in the exception."""
    for world in worlds:
        try:
            for _ in space.edges(world):
                pass
        except Raised as again:
            # `moment` has the actions of the failing step. It leads to no world, so its delta is 0.
            *before, failing = actions_of(space, [*path_to(world), PackedEdge(again.moment, 0)])
            raised.actions = (*reorder(space.start, before), failing)
            return


def find_path(space: Space, seen: ParentMap, world: int) -> list[PackedEdge]:
    """Return the edges from the initial world to this one, following the parent links in `seen`."""
    edges: list[PackedEdge] = []
    while (before := seen[world]) is not None:
        edges.append(find_edge(space, before, world))
        world = before
    return edges[::-1]


def find_edge(space: Space, before: int, after: int) -> PackedEdge:
    for edge in space.edges(before):
        if space.after(before, edge) == after:
            return edge
    raise CoreMismatch("an event of the search cannot be reconstructed")


def actions_of(space: Space, edges: Sequence[PackedEdge]) -> tuple[Action, ...]:
    """Return the core actions of some edges.

    With `space.copies`, a packed message stays in flight and may arrive any number of times. The
    core needs a Duplicate for each further arrival.
    """
    actions = tuple(action for edge in edges for action in edge.actions)
    return insert_duplicates(space.start, actions) if space.copies else actions


def insert_duplicates(start: World, actions: Sequence[Action]) -> tuple[Action, ...]:
    """Insert a Duplicate wherever a message is delivered more often than it was sent."""
    done: list[Action] = []
    for action in actions:
        done.append(action)
        while (missing := _missing_envelope(start, done)) is not None:
            # Duplicate it just before its previous delivery, while it is still in flight.
            last = max(i for i, a in enumerate(done[:-1]) if a == Deliver(missing))
            done.insert(last, Duplicate(missing))
    return tuple(done)


def _missing_envelope(start: World, actions: Sequence[Action]) -> Envelope | None:
    """Return the message that the last action delivers, if it is no longer in flight by then."""
    last = actions[-1]
    if not isinstance(last, Deliver):
        return None
    world = reduce(step, actions[:-1], start)
    return None if world.network.count(last.envelope) else last.envelope
