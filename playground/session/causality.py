"""The happened-before relation on the steps of a run (Lamport 1978).

Step a happens before step b if the same node took a and then b, if b concerns a message that a
sent, or by transitivity. Two steps are concurrent if neither happens before the other.

One pass finds the past of a step. It walks backwards and keeps the nodes that are known to be in
that past: every earlier step of such a node is in it, and so is the step that sent a message which
one of these steps concerns. The future is found likewise, walking forwards. A tick or an advance of
time counts as a separate step of each node, so it connects none of them.
"""

from collections.abc import Mapping
from typing import Literal

from playground.protocol import Pid
from playground.session.step_record import StepRecord
from playground.session.verbs import StepVerb

Order = Literal["self", "past", "future", "concurrent", "none"]

Steps = Mapping[int, tuple[StepRecord, int | None]]
"""Consecutive steps, each with its record and the step that sent its message, or None."""

GLOBAL_ACTIONS = (StepVerb.TICK, StepVerb.ADVANCE)
"""Actions that all nodes take at once. They carry no information between nodes."""


def involved_nodes(record: StepRecord, pids: tuple[Pid, ...]) -> tuple[Pid, ...]:
    """Return the nodes that took part in a step; () for a step of the network or an adversary."""
    if record.verb in GLOBAL_ACTIONS:
        return pids
    return (record.pid,) if record.pid else ()


def causal_orders(events: Steps, here: int, pids: tuple[Pid, ...]) -> dict[int, Order]:
    """Classify each of these consecutive steps relative to step `here`, which is one of them.

    Steps that no node took, such as a partition, are unordered ("none"). A causal chain between two
    steps lies between them, so steps outside the range are not needed.
    """
    found: dict[int, Order] = {}
    for n, (record, cause) in events.items():
        ordered = bool(involved_nodes(record, pids)) or cause is not None
        found[n] = "concurrent" if ordered else "none"
    _mark_past(events, range(here, min(events) - 1, -1), found, pids)
    _mark_future(events, range(here, max(events) + 1), found, pids)
    found[here] = "self"
    return found


def _mark_past(events: Steps, steps: range, found: dict[int, Order], pids: tuple[Pid, ...]) -> None:
    """Mark the causal past of the first of `steps`, which lead backwards."""
    here = steps[0]
    start, _ = events[here]
    reached = set(involved_nodes(start, pids))  # the nodes whose earlier steps are in the past
    # The steps whose message a step in the past concerns, each with the nodes that sent one. Of a
    # tick, only those nodes join `reached`. `here` is listed so that it counts even without a node.
    senders: dict[int, set[Pid]] = {here: set()}
    for n in steps:
        record, cause = events[n]
        nodes = involved_nodes(record, pids)
        if n not in senders and reached.isdisjoint(nodes):
            continue
        found[n] = "past"
        reached.update(senders.get(n, ()) if record.verb in GLOBAL_ACTIONS else nodes)
        if cause is not None:
            senders.setdefault(cause, set())
            if record.src:
                senders[cause].add(record.src)


def _mark_future(
    events: Steps, steps: range, found: dict[int, Order], pids: tuple[Pid, ...]
) -> None:
    """Mark the causal future of the first of `steps`, which lead forwards."""
    here = steps[0]
    start, _ = events[here]
    reached = set(involved_nodes(start, pids))  # the nodes whose later steps are in the future
    senders: dict[int, set[Pid]] = {}  # by step in the future, those of its nodes that are reached
    for n in steps:
        record, cause = events[n]
        nodes = involved_nodes(record, pids)
        # A step of the network has no nodes, and every message that it makes is in the future.
        is_caused = cause in senders and (record.src in senders[cause] or not senders[cause])
        if n != here and not is_caused and reached.isdisjoint(nodes):
            continue
        found[n] = "future"
        if record.verb not in GLOBAL_ACTIONS:
            reached.update(nodes)
        senders[n] = reached.intersection(nodes)


Vector = tuple[int, ...]
"""A vector timestamp: for each node, the number of its steps up to and including this one."""


class VectorClocks:
    """The vector clocks (Fidge, Mattern 1988) of a run's steps, computed incrementally."""

    def __init__(self, pids: tuple[Pid, ...]) -> None:
        self._pids = pids
        self._now: dict[Pid, Vector] = dict.fromkeys(pids, (0,) * len(pids))
        self._by_step: list[Vector] = [(0,) * len(pids)]
        self._by_node: dict[int, dict[Pid, Vector]] = {}  # only for the steps of all nodes

    def __len__(self) -> int:
        """Return the number of steps added so far."""
        return len(self._by_step) - 1

    def __getitem__(self, step: int) -> Vector:
        return self._by_step[step]

    def of(self, step: int, pid: Pid | None) -> Vector:
        """Return a node's vector clock at a step that it took, alone or together with others."""
        return self._by_node[step][pid] if pid and step in self._by_node else self._by_step[step]

    def add(self, record: StepRecord, cause: int | None) -> None:
        """Add the next step. A step of the network gets the timestamp of its message."""
        zero = self._by_step[0]
        stamp = self.of(cause, record.src) if cause is not None else zero
        nodes = involved_nodes(record, self._pids)
        if record.verb in GLOBAL_ACTIONS:
            self._now = {pid: self._increment(pid, self._now[pid]) for pid in nodes}
            self._by_node[len(self._by_step)] = dict(self._now)
            # The step itself gets the maximum over all nodes. `zero` gives `max` a second argument.
            self._by_step.append(tuple(map(max, *self._now.values(), zero)))
            return
        for pid in nodes:
            stamp = self._increment(pid, tuple(map(max, stamp, self._now[pid])))
        self._now |= dict.fromkeys(nodes, stamp)
        self._by_step.append(stamp)

    def _increment(self, pid: Pid, known: Vector) -> Vector:
        i = self._pids.index(pid)
        return (*known[:i], known[i] + 1, *known[i + 1 :])
