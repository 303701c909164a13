"""A run that is built one action at a time, and ends at the first violation."""

from collections.abc import Callable, Sequence

from playground.core import Action, Deliver, Drop, Envelope, World, perform
from playground.maelstrom.clients import Client, history, pair_operations
from playground.maelstrom.node import Node
from playground.maelstrom.services import SERVICES
from playground.maelstrom.workloads.base import History
from playground.protocol import Pid, Property


class ProgramViolated(Exception):
    def __init__(self, broken: Property) -> None:
        self.property = broken


class SteppedRun:
    """A world and the actions that led to it, with the properties checked after each.

    in_flight  the messages in the network, in the order of their sending
    poll       is called before each step, and may raise to end the run
    """

    def __init__(
        self,
        world: World,
        properties: Sequence[Property] = (),
        poll: Callable[[], None] = lambda: None,
    ) -> None:
        self.poll = poll
        self.world = world
        self.actions: list[Action] = []
        self.in_flight: list[Envelope] = list(world.network)
        self._properties = properties

    def apply(self, action: Action) -> None:
        """Take one step. Raises ProgramViolated if it breaks a property, and CannotStep."""
        self.poll()
        before = self.world
        step = perform(before, action)
        self.world = step.world
        self.actions.append(action)
        if isinstance(action, Deliver | Drop):
            self.in_flight.remove(action.envelope)
        self.in_flight += [envelope for envelope in step.sent if envelope not in step.lost]
        if self.world.ghosts is not before.ghosts:  # the observations, all that the properties read
            for each in self._properties:
                if not each(self.world):
                    raise ProgramViolated(each)

    @property
    def operations(self) -> History:
        return pair_operations(self.world.told(history))

    @property
    def nodes(self) -> list[Node]:
        """The nodes that are up and have not stopped."""
        return [node for node in self.world.up(Node) if not node.stopped]

    def is_calling_service(self, node: Pid) -> bool:
        """Return whether a message between the node and a service is in flight.

        Maelstrom's faults spare the services, so the fuzzer lets no timeout overtake such a call.
        """
        ends = ({envelope.src, envelope.dst} for envelope in self.in_flight)
        return any(node in pair and not pair.isdisjoint(SERVICES) for pair in ends)

    def client(self, pid: Pid) -> Client:
        found = self.world.nodes[pid]
        assert isinstance(found, Client)
        return found
