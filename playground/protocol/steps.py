"""Observations of whole steps, for properties that must not rely on a role's own records.

A subclass of `Observation` returns facts from `see`, given one `NodeStep`. A search keeps only the
set of all facts, so `see` cannot depend on earlier steps.
"""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from typing import Any

from playground.protocol.events import Emit, Input, Pid, Send
from playground.protocol.execution import reset_all
from playground.protocol.observations import NodeStep, Observation

__all__ = ["DroppedRequests", "Emit", "NodeStep", "Observation", "Send", "reset_all"]


@dataclass(frozen=True)
class DroppedRequests(Observation[str]):
    """The clients of role `kind` that ignored a request, or ended it without a reply.

    Such a client is idle, so a goal that only asks `is_busy` would count as reached. A correct
    client adds no fact, so a search has no more states.
    """

    requests: tuple[type[Input], ...] = field(kw_only=True)
    is_busy: Callable[[Any], bool] = field(kw_only=True)

    def see(self, node_step: NodeStep) -> Iterable[tuple[Pid, str]]:
        if node_step.interrupted or not isinstance(node_step.after, self.kind):
            return ()
        owed = isinstance(node_step.event, self.requests) or self.is_busy(node_step.before)
        replied = any(type(effect) is Emit for effect in node_step.effects)
        if owed and not replied and not self.is_busy(node_step.after):
            return [(node_step.pid, "dropped a request")]
        return ()
