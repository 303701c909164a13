"""Shrinks a counterexample until no action can be removed."""

from __future__ import annotations

from collections.abc import Callable, Container, Iterable, Iterator, Sequence

from playground.core import Action, Deliver, NotEnabled, World, perform, why_undeliverable
from playground.core.assumptions import find_breaches
from playground.protocol import Property
from playground.protocol.model import Assumption


def shrink_trace(
    start: World, actions: Sequence[Action], broken: Property
) -> Iterator[tuple[Action, ...]]:
    """Yield ever shorter traces that violate the property, ending with a 1-minimal one.

    Large parts are removed first, then small ones. Actions that depended on a removed one become
    impossible and are dropped too. No trace violates an assumption that the original respects.
    Nothing is yielded if the original does not violate the property.
    """
    allowed = _violated_assumptions(start, actions)
    run = replay_to_violation(start, actions, broken, allowed)
    if run is None:
        return
    yield run
    yield from delta_debug(run, lambda rest: replay_to_violation(start, rest, broken, allowed))


def delta_debug(
    run: tuple[Action, ...], failing: Callable[[Sequence[Action]], tuple[Action, ...] | None]
) -> Iterator[tuple[Action, ...]]:
    """Yield ever shorter runs by delta debugging, until no single action can be removed.

    `failing` returns the part of a candidate that can be taken and still fails, or None.  Late
    actions are removed first, because fewer others depend on them.
    """
    size = max(len(run) // 2, 1)
    while True:
        end = length = len(run)
        while end > 0:
            begin = max(end - size, 0)
            shorter = failing((*run[:begin], *run[end:]))
            if shorter is not None:
                yield (run := shorter)
            end = min(begin, len(run))
        if size == 1 and len(run) == length:
            return
        size = max(min(size, len(run)) // 2, 1)


def replay_to_violation(
    start: World,
    actions: Iterable[Action],
    broken: Property,
    allowed: Container[Assumption] = (),
) -> tuple[Action, ...] | None:
    """Replay the actions up to the first violation of the property, and return those taken, or
    None. Actions that are impossible, or violate an assumption not in `allowed`, are skipped.
    """
    done: list[Action] = []
    world = start
    if broken.kind == "always" and not broken(world):
        return ()
    for action in actions:
        after = _try_step(world, action, allowed)
        if after is None:
            continue
        done.append(action)
        if not (broken(world, after) if broken.kind == "between" else broken(after)):
            return tuple(done)
        world = after
    return None


def _violated_assumptions(start: World, actions: Iterable[Action]) -> set[Assumption]:
    """Return the assumptions that a trace violates."""
    world, left = start, set[Assumption]()
    for action in actions:
        after = perform(world, action)
        left |= {breach.assumption for breach in find_breaches(world, action, after)}
        world = after.world
    return left


def _try_step(world: World, action: Action, allowed: Container[Assumption]) -> World | None:
    """Return the world after the action, or None if it is impossible or not allowed."""
    if isinstance(action, Deliver) and why_undeliverable(world, action.envelope) is not None:
        return None
    try:
        after = perform(world, action)
    except NotEnabled:
        return None
    if any(breach.assumption not in allowed for breach in find_breaches(world, action, after)):
        return None
    return after.world
