"""The causal order of a trace, and a reordering that puts each effect next to its cause.

A breadth-first search interleaves unrelated exchanges, which is hard to follow. Any order that
respects the happens-before relation gives each node the same events, so `reorder` sorts the trace
topologically, and always continues with the action whose latest cause is the most recent.
"""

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
    last: dict[Pid, int] = {}  # each node's latest action
    senders: dict[Envelope, deque[int]] = defaultdict(deque)  # of the copies in flight
    barrier: int | None = None  # the latest global action
    world = start
    for n, action in enumerate(actions):
        nodes = _affected_nodes(action, world)
        consumed = _consumed_envelope(action)
        if nodes is None:
            needs.append(set(range(n)))
            barrier = n
        else:
            needs.append({last[pid] for pid in nodes if pid in last})
            if barrier is not None:
                needs[n].add(barrier)
            if consumed is not None and senders[consumed]:
                needs[n].add(senders[consumed].popleft())
        for pid in world.rules.pids if nodes is None else nodes:
            last[pid] = n
        before = world
        world = perform(world, action).world
        # Record this action as the sender of each copy that it has added. Consuming one hides one.
        for envelope in set(world.network):
            sent = world.network.count(envelope) - before.network.count(envelope)
            if envelope == consumed:
                sent += 1
            senders[envelope].extend([n] * sent)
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
    place: dict[int, int] = {}  # the new position of each action so far, by its old one
    order: list[int] = []
    waiting = set(range(len(actions)))

    def rank(n: int) -> tuple[int, int]:
        latest_cause = max((place[cause] for cause in needs[n]), default=-1)
        return -latest_cause, n

    while waiting:
        candidates = waiting if len(waiting) == 1 else waiting - {final}
        best = min((n for n in candidates if needs[n] <= place.keys()), key=rank)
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
