"""An observation for goals that ask a client whether it is idle: a client that forgets its request
is idle too.
"""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from typing import Any

from playground.protocol.events import Emit, Input, Pid
from playground.protocol.observations import NodeStep, Observation


@dataclass(frozen=True)
class DroppedRequests(Observation[str]):
    """The clients of role `kind` that ignored a request, or ended it without a reply.

    A correct client adds no fact, so a search has no more states.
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
