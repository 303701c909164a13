"""Enumerates crashes in the middle of a step.

Those that are equivalent to a crash before or after the step are skipped.
"""

from __future__ import annotations

from collections.abc import Iterator

from playground.core import Action, Ask, Crash, Tick
from playground.model_checker.faults import Faults
from playground.model_checker.packed.behaviour import Behaviour, Reaction
from playground.protocol import Instant


def interrupted(
    behaviour: Behaviour, faults: Faults, i: int, body: int, action: Action, now: Instant | None,
    *, every: bool = False, loses: bool = False, pairs: bool = False,
) -> Iterator[tuple[int, Reaction]]:  # fmt: skip
    """Yield the crash points of a step of node `i`, each with the reaction that it leaves.

    A crash before the first effect usually equals a crash before the step, and one after the last
    a crash after it.  They differ if an observer sees the input, or a volatile variable.

    every  also yield the redundant points
    loses  it matters that the step consumes its message
    pairs  a property compares successive states, so a step that ends in a crash is not two steps
    """
    whole = behaviour.react(i, body, action, now)
    observed = whole.facts or whole.traced or isinstance(action, Ask | Tick)
    crash = Crash(behaviour.pids[i])
    # Unless the step writes to disk, or other nodes take it too, it looks like a plain crash.
    joint = pairs and (
        isinstance(action, Tick)
        or _crashed(behaviour, i, body, now) != _crashed(behaviour, i, whole.body, now)
    )
    for k in faults.points(whole.effects):
        # What a node sent in the round of its crash may be dropped anyway.
        inner = 0 < k < whole.effects and not isinstance(action, Tick)
        needed = every or inner or (loses and k == 0)
        needed |= joint and (k > 0 or isinstance(action, Tick))
        if not (needed or observed):
            continue
        cut = behaviour.react(i, behaviour.with_crash_point(i, body, k), action, now)
        if not behaviour.bodies[i][cut.body].down:
            return  # the node has no handler for this event
        if not needed:
            before = behaviour.react(i, body, crash, now)
            if isinstance(action, Tick) and before.traced:
                yield k, cut  # a history shows the crash among the outputs of the other nodes
                continue
            if not cut.sent and _same(cut, before):
                continue
            if behaviour.bodies[i][whole.body].down:  # a crash point was already set
                if _same(cut, whole):
                    continue
            elif _same(cut, whole, behaviour.react(i, whole.body, crash, now)) and (
                cut.sent == whole.sent or isinstance(action, Tick)
            ):
                continue
        yield k, cut


def _crashed(behaviour: Behaviour, i: int, body: int, now: Instant | None) -> int:
    """Return this node state after a crash."""
    if behaviour.bodies[i][body].down:
        return body
    return behaviour.react(i, body, Crash(behaviour.pids[i]), now).body


def _same(cut: Reaction, *steps: Reaction) -> bool:
    """Return whether taking `steps` in order gives the same node state and observations as `cut`, a
    step that a crash interrupts.
    """
    facts = zip(*(step.facts for step in steps if step.facts), strict=True)
    traced = zip(*(step.traced for step in steps if step.traced), strict=True)
    return (
        cut.body == steps[-1].body
        and (cut.facts or ()) == tuple(frozenset().union(*parts) for parts in facts)
        and cut.traced == tuple(sum(parts, ()) for parts in traced)
    )
