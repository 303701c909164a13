"""Finds the suspects among worlds whose future a breadth-first search has left open.

That search recognises a dead end only once it has explored everything behind it, and with it every
other world at that depth. So a dead end after five events may need millions of states. A lookahead
follows one world instead. It prefers the successor with the fewest messages in flight, as a calm
network would, and so usually meets the goal, or the path of an earlier lookahead, in a few steps.

A world is a *suspect* if its lookahead runs out of worlds. That is no proof: since a timer may
retransmit for ever, it forgets messages to crashed nodes, and skips worlds with two equal messages.
"""

from collections.abc import Callable, Iterable, Iterator

from playground.checking.model_checker.liveness.goal_space import GoalSpace
from playground.checking.model_checker.packed.networks import ParentMap

LOOKAHEAD_STATES = 1_000
"""The worlds after which one lookahead gives up, as it must if ballots rise without end."""

MAX_STATES = 20_000
"""The most worlds for all lookaheads of a search. Each costs several times as much as its own."""


def find_suspects(
    space: GoalSpace, worlds: Iterable[int], is_viable: Callable[[int], bool], states: int
) -> Iterator[int]:
    """Yield the suspects among `worlds`, until the lookaheads have met this many states in all."""
    cleared = set[int]()
    states = min(states, MAX_STATES)
    for start in _select_quietest(space, worlds):
        if states <= 0:
            return
        parents: ParentMap = {start: None}
        end = _look_ahead(space, parents, lambda world: world in cleared or is_viable(world))
        states -= len(parents)
        if end is None:
            yield start
        cleared.update(_list_path(parents, end))


def reaches_later(
    space: GoalSpace, start: int, viable: set[int], is_viable: Callable[[int], bool]
) -> bool:
    """Look ahead from a world, also past the time limit. If that leads to a world that `is_viable`
    accepts, add the path to `viable`.
    """
    parents: ParentMap = {start: None}
    end = _look_ahead(space, parents, is_viable, delays_time=True)
    if end is None or not is_viable(end):
        return False
    viable.update(_list_path(parents, end))
    return True


def _list_path(parents: ParentMap, end: int | None) -> Iterator[int]:
    while end is not None:
        yield end
        end = parents[end]


def _select_quietest(space: GoalSpace, worlds: Iterable[int]) -> Iterable[int]:
    """Of worlds that differ only in their messages, keep the one with the fewest ways to go on."""
    quietest = dict[int, int]()
    for world in worlds:
        nodes = world & ~space.traffic
        quietest[nodes] = min(quietest.get(nodes, world), world, key=space.count_traffic)
    return quietest.values()


def _look_ahead(
    space: GoalSpace,
    parents: ParentMap,
    is_viable: Callable[[int], bool],
    delays_time: bool = False,
) -> int | None:
    """Extend `parents` depth first, without faults. Return the world at which that has succeeded or
    given up, or None if no world is left. If it `delays_time`, no due timer starves.
    """
    network = space.network
    stack = list(parents)
    while stack:
        world = stack.pop()
        if len(parents) > LOOKAHEAD_STATES or is_viable(world):
            return world
        successors: list[int] = []
        network.advance([world], space.fault_free_table(), {}, successors)
        successors.sort(key=space.count_traffic, reverse=True)
        if delays_time:
            successors.sort(key=lambda each: space.time(each) == space.time(world))
        for each in successors:
            after = each & ~space.mask_idle_inboxes(each)
            if not (after in parents or each & network.guard or network.has_equal_messages(after)):
                parents[after] = world
                stack.append(after)
    return None
