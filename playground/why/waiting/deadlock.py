"""Finds the cycle of a deadlock, without a wait-for graph from the protocol.

A client waits for another if, in a replay without that one's requests, it is the first to receive
an answer that it lacks. That need not let it go on, since it may wait for several others. Requests
that merely spoil each other pass this test too, so another node must also have each client on
record, as the holder of a lock or in a queue.

On links with a capacity, a node also waits for the receiver of the full link on which it has to
send. A deadlock is a cycle of either kind.

A replay without some requests is an `UnblockedRun`, and a `DeliveryProbe` delivers its messages to
a client at the `Standstill`. For example, c1 holds lock A and wants B, and c2 holds B and wants A.
Without c2's requests, c1 is granted B, so c1 waits for c2; and the other way round.
"""

import dataclasses
import re
from collections import Counter
from collections.abc import Mapping
from itertools import pairwise
from typing import NamedTuple

from playground.core import Ask, CannotStep, Deliver, Envelope, World
from playground.core.step import perform
from playground.protocol import Pid
from playground.protocol.detector import Oracle
from playground.session.long_run import Slices
from playground.session.transitions import SessionAction
from playground.values import naturally, replace, text
from playground.why.deviation import Deviation
from playground.why.facts import diff_variables
from playground.why.replay import Replayer
from playground.why.run import RecordedRun, route_of
from playground.why.waiting.probe import DeliveryProbe
from playground.why.waiting.standstill import Standstill
from playground.why.waiting.unblocked_runs import UnblockedRun, list_missing

Queue = tuple[Pid, Pid, str]
"""A link's sender and receiver, and a kind of message. The capacity applies to each queue."""


class Deadlock(NamedTuple):
    """Nodes that each wait for the next, and the last for the first.

    unblocked_runs  for each node, the replay without the requests of the next; () if links are full
    bystanders      other waiting clients, whose requests these replays leave out as well
    """

    cycle: tuple[Pid, ...]
    unblocked_runs: tuple[UnblockedRun, ...] = ()
    bystanders: tuple[Pid, ...] = ()

    @property
    def edges(self) -> list[tuple[Pid, Pid]]:
        """Each node with the one for which it waits."""
        return list(pairwise((*self.cycle, self.cycle[0])))


def find_deadlock(replayer: Replayer, standstill: Standstill) -> Slices[Deadlock | None]:
    """Return the deadlock at a standstill, if one can be confirmed. Raises OutOfSteps."""
    if queues := _find_cycle(_list_full_links(standstill.state.world)):
        return Deadlock(tuple(src for src, _, _ in queues))
    return (yield from _find_cycle_of_clients(replayer, standstill))


def _find_cycle_of_clients(replayer: Replayer, standstill: Standstill) -> Slices[Deadlock | None]:
    """Build the wait-for graph of the clients by replays, and return its cycle.

    A client that is queued behind the cycle, or shares a lock, hides an edge. So as long as there
    is no cycle, one bystander is left out of all replays, and the graph is built again.
    """
    clients = naturally(standstill.clients)
    bystanders: list[Pid] = []
    while len(clients) > 1:
        # For each client, the replay without its requests.
        runs: dict[Pid, UnblockedRun] = {}
        freed: dict[Pid, Pid] = {}  # and the client that waits for it, if any
        for blocker in clients:
            run = yield from replayer.replay(_omit_requests(replayer.run, [blocker, *bystanders]))
            runs[blocker] = UnblockedRun(run.steps, run.last)
            others = set(clients) - {blocker}
            if waiting := (yield from _find_freed(replayer, standstill, runs[blocker], others)):
                freed[blocker] = waiting
        if blockers := _find_cycle(freed):
            # `freed` leads from a client to the one that waits for it, so reverse the cycle.
            # If it is (a, b, c), then a waits for c, c for b, and b for a.
            cycle = (blockers[0], *reversed(blockers[1:]))
            if not all(_is_on_record(pid, replayer.run, standstill) for pid in cycle):
                return None
            without_next = tuple(runs[blocker] for blocker in reversed(blockers))
            return Deadlock(cycle, without_next, tuple(bystanders))
        bystander = _find_bystander(standstill, runs, freed)
        if bystander is None:
            break
        bystanders.append(bystander)
        clients.remove(bystander)
    return None


def _find_bystander(
    standstill: Standstill, runs: Mapping[Pid, UnblockedRun], freed: Mapping[Pid, Pid]
) -> Pid | None:
    """Return the first client without whose requests nothing changes for the other clients."""
    for pid, unblocked in runs.items():
        if pid not in freed and _are_unchanged(runs.keys() - {pid}, unblocked, standstill):
            return pid
    return None


def _is_on_record(pid: Pid, run: RecordedRun, standstill: Standstill) -> bool:
    """Check whether a variable of another node names this one, and has changed since the start.

    A protocol may keep the name in a value of any shape, so the value's notation is searched.
    """
    name = re.compile(rf"(?<!\w){re.escape(pid)}(?!\w)")
    changed = diff_variables(run.first.world, standstill.state.world)
    return any(variable.pid != pid and name.search(text(now)) for variable, _, now in changed)


def _omit_requests(run: RecordedRun, clients: list[Pid]) -> Deviation:
    """Return the deviation that leaves out all inputs of these clients, except detector reports."""

    def is_omitted(action: SessionAction) -> bool:
        if not isinstance(action, Ask):
            return False
        return action.pid in clients and not isinstance(action.input, Oracle)

    return Deviation(frozenset(i for i, step in enumerate(run.steps) if is_omitted(step.action)))


def _find_freed(
    replayer: Replayer, standstill: Standstill, unblocked: UnblockedRun, clients: set[Pid]
) -> Slices[Pid | None]:
    """Return the first of these clients that receives something that it lacks at the standstill."""
    probes = {pid: DeliveryProbe(replayer, standstill, unblocked, pid) for pid in clients}
    for envelope in list_missing(unblocked, standstill):
        if envelope.dst in probes and (yield from probes[envelope.dst].lacks(envelope)):
            return envelope.dst
    return None


def _are_unchanged(pids: set[Pid], unblocked: UnblockedRun, standstill: Standstill) -> bool:
    """Check whether these nodes end a replay in the same state as they do the blocked run."""
    return all(unblocked.last.world.nodes[pid] == standstill.state.world.nodes[pid] for pid in pids)


def _list_full_links(world: World) -> dict[Queue, Queue]:
    """Map each queue to the full one on which the receiver of its next message has to send."""
    model = world.rules.model
    if model.capacity is None:
        return {}
    # Without the capacity, a delivery that is now refused shows what its handler would send.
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
    route = route_of(envelope)
    return route.src, route.dst, route.kind


def _find_cycle[T](successors: Mapping[T, T]) -> tuple[T, ...]:
    """Return the cycle through the first item that lies on one, or ()."""
    for start in successors:
        path = [start]
        while path[-1] in successors and successors[path[-1]] not in path:
            path.append(successors[path[-1]])
        if successors.get(path[-1]) == start:
            return tuple(path)
    return ()
