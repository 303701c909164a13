"""Finds the cycle of a deadlock, without a wait-for graph from the protocol.

A client waits for another if, in a replay without that one's requests, it is the first to receive
an answer that it lacks. That need not let it go on, since it may wait for several others. Requests
that merely spoil each other pass this test too, so another node must also have each client on
record, as the holder of a lock or in a queue.

On links with a capacity, a node also waits for the receiver of the full link on which it has to
send. A deadlock is a cycle of either kind.
"""

from __future__ import annotations

import dataclasses
import re
from collections import Counter
from collections.abc import Mapping
from typing import NamedTuple, TypeVar

from playground.core import Ask, CannotStep, Deliver, Envelope, World
from playground.core.step import perform
from playground.protocol import Pid
from playground.protocol.detector import Oracle
from playground.session.long_run import Slices
from playground.values import naturally, replace, text
from playground.why.facts import list_changes
from playground.why.replay import Change, Replayer
from playground.why.run import RecordedRun, route_of
from playground.why.waiting.repairs import Repair, list_missing
from playground.why.waiting.standstill import Standstill
from playground.why.waiting.trial import Trial

T = TypeVar("T")

Queue = tuple[Pid, Pid, str]
"""A link's sender and receiver, and a kind of message. The capacity applies to each queue."""


class Deadlock(NamedTuple):
    """Nodes that each wait for the next, and the last for the first.

    repairs     for each node, the replay without the requests of the next; () if links are full
    bystanders  other waiting clients, whose requests these replays leave out as well
    """

    cycle: tuple[Pid, ...]
    repairs: tuple[Repair, ...] = ()
    bystanders: tuple[Pid, ...] = ()


def find_deadlock(replayer: Replayer, standstill: Standstill) -> Slices[Deadlock | None]:
    """Return the deadlock at a standstill, if one can be confirmed. Raises OutOfSteps."""
    if queues := _find_cycle(_list_full_links(standstill.state.world)):
        return Deadlock(tuple(src for src, _, _ in queues))
    return (yield from _find_cycle_of_clients(replayer, standstill))


def _find_cycle_of_clients(replayer: Replayer, standstill: Standstill) -> Slices[Deadlock | None]:
    clients = naturally(standstill.clients)
    bystanders: list[Pid] = []
    while len(clients) > 1:
        repairs: dict[Pid, Repair] = {}
        freed: dict[Pid, Pid] = {}
        for blocker in clients:
            rerun = yield from replayer.replay(_omit_requests(replayer.run, [blocker, *bystanders]))
            repairs[blocker] = repair = Repair(rerun.steps, rerun.last)
            if pid := (
                yield from _find_freed(replayer, standstill, repair, {*clients} - {blocker})
            ):
                freed[blocker] = pid
        if blockers := _find_cycle(freed):
            cycle = (blockers[0], *reversed(blockers[1:]))
            if not all(_is_on_record(pid, replayer.run, standstill) for pid in cycle):
                return None
            return Deadlock(cycle, (*map(repairs.__getitem__, reversed(blockers)),), (*bystanders,))
        # A client that is queued behind the cycle, or shares a lock, hides an edge. It can be left
        # out if that changes nothing for the others.
        idle = (pid for pid in clients if pid not in freed)
        unnoticed = [p for p in idle if _are_unchanged({*clients} - {p}, repairs[p], standstill)]
        if not unnoticed:
            break
        bystanders.append(unnoticed[0])
        clients.remove(unnoticed[0])
    return None


def _is_on_record(pid: Pid, run: RecordedRun, standstill: Standstill) -> bool:
    """Check whether a variable of another node names this one, and has changed since the start."""
    name = re.compile(rf"(?<!\w){re.escape(pid)}(?!\w)")
    changes = list_changes(run.first.world, standstill.state.world)
    return any(variable.pid != pid and name.search(text(now)) for variable, _, now in changes)


def _omit_requests(run: RecordedRun, clients: list[Pid]) -> Change:
    requests = (
        index
        for index, move in enumerate(run.moves)
        if isinstance(ask := move.action, Ask) and not isinstance(ask.input, Oracle)
        if ask.pid in clients
    )
    return Change(frozenset(requests))


def _find_freed(
    replayer: Replayer, standstill: Standstill, repair: Repair, clients: set[Pid]
) -> Slices[Pid | None]:
    """Return the first of these clients that receives something that it lacks at the standstill."""
    trials = {pid: Trial(replayer, standstill, repair, pid) for pid in clients}
    for envelope in list_missing(repair, standstill):
        if envelope.dst in trials and (yield from trials[envelope.dst].lacks(envelope)):
            return envelope.dst
    return None


def _are_unchanged(pids: set[Pid], repair: Repair, standstill: Standstill) -> bool:
    return all(repair.last.world.nodes[pid] == standstill.state.world.nodes[pid] for pid in pids)


def _list_full_links(world: World) -> dict[Queue, Queue]:
    """Map each queue to the full one on which the receiver of its next message has to send."""
    model = world.rules.model
    if model.capacity is None:
        return {}
    unbounded = replace(
        world, rules=replace(world.rules, model=dataclasses.replace(model, capacity=None))
    )
    lengths = Counter(map(_find_queue, world.network))
    needs: dict[Queue, Queue] = {}
    for envelope in sorted(world.network.heads(), key=_find_queue):
        try:
            sent = perform(unbounded, Deliver(envelope)).sent
        except CannotStep:
            continue
        if full := [queue for queue in map(_find_queue, sent) if lengths[queue] >= model.capacity]:
            needs[_find_queue(envelope)] = full[0]
    return needs


def _find_queue(envelope: Envelope) -> Queue:
    return route_of(envelope)[:3]


def _find_cycle(successors: Mapping[T, T]) -> tuple[T, ...]:
    """Return the cycle through the first item that lies on one, or ()."""
    for start in successors:
        path = [start]
        while path[-1] in successors and successors[path[-1]] not in path:
            path.append(successors[path[-1]])
        if successors.get(path[-1]) == start:
            return tuple(path)
    return ()
