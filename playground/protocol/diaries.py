"""Per-node state histories, for pictures that show nodes over time."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from typing import Any

from playground.protocol.events import Event, Pid
from playground.protocol.execution import stack
from playground.protocol.observations import NodeStep, Told, Trace
from playground.protocol.role import Role


@dataclass(frozen=True)
class _StateHistory(Trace[Any]):
    entry: Callable[[Any, Event | None], Any] = field(kw_only=True)

    def see(self, node_step: NodeStep) -> Iterable[tuple[Pid, Any]]:
        parts = (part for _, part in stack(node_step.after) if isinstance(part, self.kind))
        entries = (self.entry(part, node_step.event) for part in parts)
        return [(node_step.pid, entry) for entry in entries if entry is not None]

    def longer(self, told: Told, news: Iterable[tuple[Pid, Any]]) -> Told:
        for pid, entry in news:
            previous = next((last for who, last in reversed(told) if who == pid), None)
            if entry != previous:
                told = (*told, (pid, entry))
        return told


def diary[R: Role](role: type[R], entry: Callable[[R, Event | None], Any]) -> Trace[Any]:
    """Observe `(pid, entry(node, event))` after each event at a node of this role, unless the
    entry is None or equals the node's previous one.
    """
    return _StateHistory(role, entry=entry)
