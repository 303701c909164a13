"""The happened-before relation on the steps of a run (Lamport 1978).

Step a happens before step b if the same node took a and then b, if b concerns a message that a
sent, or by transitivity. Two steps are concurrent if neither happens before the other.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Literal

from playground.protocol import Pid
from playground.session.events import StepRecord

Order = Literal["self", "past", "future", "concurrent", "none"]

Steps = Mapping[int, tuple[StepRecord, int | None]]
"""Consecutive steps, each with its record and the step that sent its message, or None."""

GLOBAL_ACTIONS = ("tick", "advance")
"""Actions that all nodes take at once. They carry no information between nodes."""


def involved_nodes(event: StepRecord, pids: tuple[Pid, ...]) -> tuple[Pid, ...]:
    """Return the nodes that took part in a step; () for a step of the network or an adversary."""
    if event.action in GLOBAL_ACTIONS:
        return pids
    return (event.pid,) if event.pid else ()


def causal_orders(events: Steps, here: int, pids: tuple[Pid, ...]) -> dict[int, Order]:
    """Classify each of these consecutive steps relative to step `here`, which is one of them.

    Steps that no node took, such as a partition, are unordered ("none"). A causal chain between two
    steps lies between them, so steps outside the range are not needed.
    """
    found: dict[int, Order] = {}
    for n, (event, cause) in events.items():
        ordered = bool(involved_nodes(event, pids)) or cause is not None
        found[n] = "concurrent" if ordered else "none"
    _mark_past(events, range(here, min(events) - 1, -1), found, pids)
    _mark_future(events, range(here, max(events) + 1), found, pids)
    found[here] = "self"
    return found


def _mark_past(events: Steps, steps: range, found: dict[int, Order], pids: tuple[Pid, ...]) -> None:
    """Mark the causal past, walking backwards."""
    lanes = set(involved_nodes(events[steps[0]][0], pids))  # nodes whose earlier steps are in it
    senders: dict[int, set[Pid]] = {steps[0]: set()}
    for n in steps:
        event, cause = events[n]
        own = involved_nodes(event, pids)
        if n not in senders and lanes.isdisjoint(own):
            continue
        found[n] = "past"
        lanes.update(senders.get(n, ()) if event.action in GLOBAL_ACTIONS else own)
        if cause is not None:
            senders.setdefault(cause, set()).update([event.src] if event.src else [])


def _mark_future(
    events: Steps, steps: range, found: dict[int, Order], pids: tuple[Pid, ...]
) -> None:
    """Mark the causal future, walking forwards."""
    lanes = set(involved_nodes(events[steps[0]][0], pids))  # nodes whose later steps are in it
    later: dict[int, set[Pid]] = {}  # by step, the senders in the causal future
    for n in steps:
        event, cause = events[n]
        own = involved_nodes(event, pids)
        received = cause in later and (event.src in later[cause] or not later[cause])
        if n != steps[0] and not received and lanes.isdisjoint(own):
            continue
        found[n] = "future"
        lanes.update(() if event.action in GLOBAL_ACTIONS else own)
        later[n] = lanes.intersection(own)


Vector = tuple[int, ...]
"""A vector timestamp: for each node, the number of its steps up to and including this one."""


class VectorClocks:
    """The vector clocks (Fidge, Mattern 1988) of a run's steps, computed incrementally."""

    def __init__(self, pids: tuple[Pid, ...]) -> None:
        self._pids = pids
        self._now: dict[Pid, Vector] = dict.fromkeys(pids, (0,) * len(pids))
        self._of: list[Vector] = [(0,) * len(pids)]
        self._each: dict[int, dict[Pid, Vector]] = {}

    def __len__(self) -> int:
        """Return the number of steps added so far."""
        return len(self._of) - 1

    def __getitem__(self, step: int) -> Vector:
        return self._of[step]

    def of(self, step: int, pid: Pid | None) -> Vector:
        """Return a node's vector clock at a step that it took, alone or together with others."""
        return self._each[step][pid] if pid and step in self._each else self._of[step]

    def add(self, event: StepRecord, cause: int | None) -> None:
        """Add the next step. A step of the network gets the timestamp of its message."""
        carried = self.of(cause, event.src) if cause is not None else self._of[0]
        own = involved_nodes(event, self._pids)
        if event.action in GLOBAL_ACTIONS:
            self._now = {pid: self._increment(pid, self._now[pid]) for pid in own}
            self._each[len(self._of)] = dict(self._now)
            self._of.append(tuple(map(max, *self._now.values(), self._of[0])))
            return
        for pid in own:
            carried = self._increment(pid, tuple(map(max, carried, self._now[pid])))
        self._now |= dict.fromkeys(own, carried)
        self._of.append(carried)

    def _increment(self, pid: Pid, known: Vector) -> Vector:
        i = self._pids.index(pid)
        return (*known[:i], known[i] + 1, *known[i + 1 :])
