"""The causal order of a trace, and a reordering that puts each effect next to its cause."""

from __future__ import annotations

from collections import defaultdict, deque
from collections.abc import Sequence
from typing import assert_never

from playground.core import (
    Action,
    Ask,
    Corrupt,
    Crash,
    Cut,
    Deliver,
    Drop,
    Duplicate,
    Edit,
    Elapse,
    Envelope,
    Fire,
    Forge,
    Heal,
    Recover,
    Replay,
    SetClock,
    Tick,
    World,
    perform,
)
from playground.protocol import Pid
from playground.protocol.detector import Oracle


def find_causes(start: World, actions: Sequence[Action]) -> list[set[int]]:
    """Return each action's direct dependencies: the previous action of the same node, and the send
    of its message. A global action depends on all earlier ones, and all later ones on it.
    """
    needs: list[set[int]] = []
    last: dict[Pid, int] = {}
    senders: dict[Envelope, deque[int]] = defaultdict(deque)
    barrier: int | None = None
    world = start
    for n, action in enumerate(actions):
        nodes = _affected_nodes(action, world)
        consumed = _consumed_envelope(action)
        if nodes is None:
            needs.append(set(range(n)))
            barrier = n
        else:
            needs.append({last[pid] for pid in nodes if pid in last})
            needs[n] |= set() if barrier is None else {barrier}
            if consumed is not None and senders[consumed]:
                needs[n].add(senders[consumed].popleft())
        for pid in world.rules.pids if nodes is None else nodes:
            last[pid] = n
        before, world = world, perform(world, action).world
        for envelope in set(world.network):
            grown = world.network.count(envelope) - before.network.count(envelope)
            senders[envelope].extend([n] * (grown + 1 if envelope == consumed else grown))
    return needs


def _consumed_envelope(action: Action) -> Envelope | None:
    """A duplication consumes one message and sends two, so it precedes the delivery of both."""
    return action.envelope if isinstance(action, Deliver | Drop | Duplicate) else None


def reorder(start: World, actions: Sequence[Action]) -> tuple[Action, ...]:
    """Reorder a trace for readability: a message is delivered as soon after its send as its
    dependencies allow. The last action stays last.
    """
    needs = find_causes(start, actions)
    final = len(actions) - 1
    place: dict[int, int] = {}
    order: list[int] = []
    waiting = set(range(len(actions)))
    while waiting:
        ready = [
            n for n in waiting if needs[n] <= place.keys() and (n != final or len(waiting) == 1)
        ]
        best = min(ready, key=lambda n: (-max((place[c] for c in needs[n]), default=-1), n))
        place[best] = len(order)
        order.append(best)
        waiting.remove(best)
    return tuple(actions[n] for n in order)


def _affected_nodes(action: Action, world: World) -> tuple[Pid, ...] | None:
    """Return the nodes whose steps this action must stay ordered with; None for all."""
    match action:
        case Deliver(e):
            return (e.dst,)
        case Ask(pid, Oracle(who=who)):  # the report is true only while `who` is down, or up
            return pid, who
        case Fire(pid) | Ask(pid) | Crash(pid) | Recover(pid) | SetClock(pid):
            return (pid,)
        case Drop(e):  # a crash of either end can be what permits the loss
            return e.src, e.dst
        case Duplicate(e) | Replay(e) | Forge(e) if world.rules.model.fifo:
            return e.src, e.dst
        case Duplicate() | Replay() | Forge():
            return ()
        case Edit() | Cut() | Heal() | Corrupt() | Tick() | Elapse():
            return None
    assert_never(action)
