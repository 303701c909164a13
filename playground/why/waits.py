"""Finds who waits for what when a goal is blocked.

A node waits for a message if it receives that message, and acts on it, in the replay that reaches
the goal without one fault, but receives nothing of that kind from that sender in the blocked run.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator
from itertools import combinations
from typing import NamedTuple

from playground.core import Corrupt, Crash, Cut, World
from playground.protocol import Pid, Property
from playground.protocol.events import Emit
from playground.session.long_run import Slices
from playground.session.state import State
from playground.values import naturally, replace
from playground.why.faults import Fault, undo_for, undo_others
from playground.why.replay import Replayer, Rerun, combine
from playground.why.run import Route, Taken, route_of
from playground.why.subsets import shrink

MAX_TRIES = 32
"""The number of sets of senders that are replayed for one wait."""


class Wait(NamedTuple):
    """Nodes that wait for a kind of message from some senders, because of the faults at `steps`.

    enough  the minimal sets of senders without whose faults the goal is reached; () if unknown
    """

    pids: tuple[Pid, ...]
    kind: str
    senders: tuple[Pid, ...]
    steps: tuple[int, ...]
    enough: tuple[tuple[Pid, ...], ...] = ()


def find_waits(
    replayer: Replayer, stalled: Rerun, faults: list[Fault], needed: list[Fault]
) -> Slices[list[Wait]]:
    """Return what each node waits for. The latest fault that affects it decides the kind."""
    moves = (Taken(i, m.before, m.action, m.result) for i, m in enumerate(replayer.run.moves))
    real = [*moves, *stalled.steps]
    awaited: dict[Pid, Route] = {}
    absent: dict[Route, set[int]] = defaultdict(set)
    world, goal = stalled.last.world, replayer.property
    stuck = yield from find_stuck(goal, stalled.last)
    # A node may miss messages although it has done its part, as on the larger side of a partition.
    done = {p for p in world.nodes if stuck and p not in stuck and not _holds(goal, world, {p})}
    clients = {request.pid for request in stalled.last.requests if request.pending}
    outputs = {*_count_outputs(real)}
    for fault in needed:
        others = [other for other in needed if other is not fault]
        repaired = yield from replayer.replay(undo_others(faults, others))
        had, could = (
            [t for t in run if t.move >= fault.position] for run in (real, repaired.steps)
        )
        arrived = {route_of(t.delivered) for t in had if t.delivered}
        owed = {*(_count_outputs(could) - _count_outputs(had))}
        never = owed - outputs
        if clients - world.down:
            owed = never  # one more output of a kind would only serve a client's request
        missing = [
            (route, taken)
            for taken in could
            if taken.delivered and (route := route_of(taken.delivered)) not in arrived
        ]
        for route, _ in missing:
            absent[route].add(fault.move.step)
        for route in _choose_awaited(missing, owed, stalled.last, repaired, fault):
            may_be_done = fault.kind == "partition" or route.dst in stalled.last.told
            may_be_done &= not _is_near(stalled.last, route, clients)
            is_done = may_be_done and route.dst in done - {pid for pid, _ in never}
            if not is_done and (route.dst not in awaited or _affects(fault)(route)):
                awaited[route.dst] = route
    groups: dict[tuple[str, tuple[Pid, ...]], set[Route]] = defaultdict(set)
    for pid, first in awaited.items():
        routes = {r for r in absent if (r.dst, r.kind) == (pid, first.kind)}
        relays = {other for other, route in awaited.items() if route.kind == first.kind}
        routes = {r for r in routes if r.src not in relays or any(_affects(f)(r) for f in faults)}
        routes.add(first)
        groups[first.kind, tuple(naturally({route.src for route in routes}))] |= routes
    found = []
    for (kind, senders), routes in groups.items():
        steps = sorted({step for route in routes for step in absent[route]})
        found.append(Wait(tuple(naturally({r.dst for r in routes})), kind, senders, tuple(steps)))
    return found


def _choose_awaited(
    missing: list[tuple[Route, Taken]],
    owed: set[tuple[Pid, type]],
    last: State,
    repaired: Rerun,
    fault: Fault,
) -> Iterator[Route]:
    """Yield the first missing message that each node acts on, if that node waits.

    A partition or a lost request cuts off both a request and its reply. It is the reply that
    someone waits for, so messages to the side with an unanswered client come first, and among
    those the replies. Any other node waits only if it has a request, or lacks an output that
    the repaired run has: one of those `owed`.
    """
    world, is_affected = last.world, _affects(fault)
    acted = [
        (route, taken)
        for route, taken in missing
        if route.dst not in {*world.down, *world.corrupt, *world.rules.memory}
        and (taken.before.world.nodes != taken.result.state.world.nodes or _count_outputs([taken]))
    ]
    direct = [route for route, _ in acted if is_affected(route)]
    clients = {request.pid for request in last.requests if request.pending}
    near = [route for route in direct if _is_near(last, route, clients)]
    replies = {*_list_replies(repaired)}
    best = [route for route in near if route in replies] or near or direct
    lost = {route_of(flight.envelope)[:3] for flight in last.flights.values()}
    if best and not near and (best[0].dst, best[0].src, best[0].kind) in lost:
        # Its receiver sends the same request, as rival candidates do, and so waits for a reply.
        best = [route for route in direct if route in replies] or best
    chosen = {route.dst: route for route in near or direct if route.kind == best[0].kind}
    # Clients may be in different phases, so each waits for its own first reply.
    chosen |= {route.dst: route for route in reversed(best) if route.dst in clients & {*chosen}}
    for route, taken in acted:
        if owed & {*_count_outputs([taken])} or (route.dst in clients and route in direct):
            own = [r for r in direct if r.dst == route.dst]
            likely = (r for r in own if r in replies or r.kind == best[0].kind)
            chosen.setdefault(route.dst, next(likely, route))
    yield from chosen.values()


def _count_outputs(steps: Iterable[Taken]) -> Counter[tuple[Pid, type]]:
    handled = (each for taken in steps for each in taken.result.step.node_steps)
    return Counter((h.pid, type(e.output)) for h in handled for e in h.effects if type(e) is Emit)


def find_enough(
    replayer: Replayer, wait: Wait, stalled: World, faults: list[Fault], needed: list[Fault]
) -> Slices[Wait]:
    """Add to a wait which of its senders would do, by replaying without their faults alone."""
    senders, enough = wait.senders, list[tuple[Pid, ...]]()

    def concerns(fault: Fault, pids: tuple[Pid, ...]) -> bool:
        return any(
            _affects(fault)(Route(src, dst, wait.kind, ())) for src in pids for dst in wait.pids
        )

    if len(senders) < 2 or not all(any(concerns(f, (s,)) for f in faults) for s in senders):
        return wait
    relevant = [fault for fault in faults if fault in needed or concerns(fault, senders)]
    subsets = (each for size in range(len(senders)) for each in combinations(senders, size + 1))
    for tries, back in enumerate(s for s in subsets if not any({*e} <= {*s} for e in enough)):
        if tries == MAX_TRIES:
            return wait
        undone = [fault for fault in relevant if concerns(fault, back)]
        changes = [undo_others(faults, relevant), *(undo_for(fault, back) for fault in undone)]
        outcome = yield from replayer.replay(combine(changes))
        # The goal may also need the senders that stay cut off, although these nodes do not.
        rest, goal = {*senders} - {*back}, replayer.property
        helps = _holds(goal, outcome.last.world, rest) and not _holds(goal, stalled, rest)
        if not outcome.error and (helps or not outcome.fails):
            enough.append(back)
    return wait._replace(enough=tuple(enough))


def _list_replies(outcome: Rerun) -> Iterator[Route]:
    """Yield the routes of the messages that answer the sender of a delivered one."""
    for taken in outcome.steps:
        if request := taken.delivered:
            yield from (route_of(e) for e in taken.result.step.sent if e.dst == request.src)


def _affects(fault: Fault) -> Callable[[Route], bool]:
    action, message = fault.move.action, fault.move.message
    if isinstance(action, Crash | Corrupt):
        return lambda route: route.src == action.pid
    if isinstance(action, Cut):
        return lambda route: route[:2] in action.links or route[1::-1] in action.links
    if message is not None:
        return lambda route: route[:3] == message.route[:3] or route[1::-1] == message.route[:2]
    return lambda _: False


def _is_near(state: State, route: Route, clients: set[Pid]) -> bool:
    """Check whether a message goes to a waiting client, or across a cut to that client's side."""
    cuts = state.world.cuts
    return any(
        client == route.dst or ((route.src, client) in cuts and (route.dst, client) not in cuts)
        for client in clients
    )


def find_stuck(goal: Property, state: State) -> Slices[list[Pid]]:
    """Return a minimal set of nodes without which the goal would hold, or [] if only all will do.

    Nodes that have output something are spared first: they have more likely done their part.
    """
    world = state.world
    pids = sorted(world.rules.pids, key=lambda pid: pid not in state.told)

    def suffices(indices: list[int]) -> Slices[bool]:
        yield 0
        return _holds(goal, world, {pids[index] for index in indices})

    for index in reversed(range(len(pids))):
        if len(pids) > 1 and (yield from suffices([index])):
            return [pids[index]]
    stuck = yield from shrink(len(pids), suffices)
    return naturally(pids[index] for index in stuck) if len(stuck) < len(pids) else []


def _holds(goal: Property, world: World, without: set[Pid]) -> bool:
    rest = tuple(pid for pid in world.rules.pids if pid not in without)
    try:
        return bool(goal(replace(world, rules=replace(world.rules, pids=rest))))
    except Exception:  # noqa: BLE001 - a check may rely on a node being there
        return False
