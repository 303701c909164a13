"""The result of a step, with the record of it that sessions, views and explanations read."""

from playground.core.errors import DiscardedStep
from playground.core.network import Envelope
from playground.core.world import World
from playground.protocol import Pid
from playground.protocol.events import Emit
from playground.protocol.observations import NodeStep
from playground.values import Record


class Step(Record):
    """The result of an action: the new world, and a record of what happened."""

    world: World
    node_steps: tuple[NodeStep, ...] = ()
    sent: tuple[Envelope, ...] = ()  # in order, including those that were lost immediately
    lost: tuple[Envelope, ...] = ()  # dropped by a partition, or addressed to a crashed node
    rejected: Envelope | None = None  # failed authentication at the receiver
    discarded: tuple[DiscardedStep, ...] = ()

    def has_effect(self, before: World, pid: Pid) -> bool:
        """Return whether a node has changed, sent or output anything in this step."""
        return (
            bool(self.sent)
            or pid in self.world.down
            # Tuples compare by identity first, which is quick for what has not changed.
            or (before.nodes[pid], before.timers) != (self.world.nodes[pid], self.world.timers)
            or any(done.restarted for done in self.node_steps)
            or any(type(effect) is Emit for done in self.node_steps for effect in done.effects)
        )
