"""The check that each call of obstruction-free consensus returns."""

from collections.abc import Iterable
from typing import Any

from playground.protocol import Pid
from playground.protocol.events import Crashed
from playground.protocol.steps import Emit, NodeStep, Observation


class SilentEnds(Observation[int]):
    """Records each ballot of a role that ends without an output. The role has the fields `phase`
    and `ballot`. A correct process adds no fact, so a search has no more states.
    """

    def see(self, node_step: NodeStep) -> Iterable[tuple[Pid, int]]:
        has_crashed = node_step.interrupted or isinstance(node_step.event, Crashed | None)
        if has_crashed or not isinstance(node_step.before, self.kind):
            return ()
        old: Any = node_step.before
        new: Any = node_step.after
        has_ended = old.phase != "idle" and new.phase == "idle"
        has_returned = any(isinstance(effect, Emit) for effect in node_step.effects)
        return [(new.pid, new.ballot)] if has_ended and not has_returned else ()
