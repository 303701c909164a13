"""A Maelstrom program as a protocol, whose messages are only known at run time."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, cast

from playground.catalog.program_names import program_name
from playground.catalog.protocol_file import ProtocolFile
from playground.core import Action, Envelope, World
from playground.maelstrom.definition import ProgramProtocol
from playground.maelstrom.fallback import create_startable
from playground.maelstrom.finishing import finish
from playground.maelstrom.messages import JsonMessage, classes_with_fields, line_of
from playground.maelstrom.node import Node
from playground.maelstrom.run import SteppedRun
from playground.maelstrom.settling import Abandoned
from playground.protocol import Event, Map, Message, Nodes, Pid
from playground.protocol.pictures import Picture
from playground.text.errors import BadInput

MAX_SHOWN_LENGTH = 1000
"""The most characters of a message that stand in for its preview."""


@dataclass(frozen=True)
class ProgramFile(ProtocolFile):
    module: ProgramProtocol

    @property
    def place(self) -> str:
        program = self.module.program
        return program_name(self.module.requests.name, program.path, program.arguments)

    def program_hash(self) -> str:
        return self.module.program.fingerprint

    def setup_to_start(self, arguments: Mapping[str, Any]) -> Nodes:
        return create_startable(lambda more: self.setup({**arguments, **more}))

    def include_standby(self, setup: Mapping[str, Any]) -> Mapping[str, Any] | None:
        return {**setup, "services": "all"} if setup.get("services", "auto") == "auto" else None

    @property
    def events(self) -> Map[str, type[Event]]:
        """The events by name, including the latest class of each message type seen so far."""
        seen = {kind.__name__: kind for kind in self.module.program.kinds}
        return Map({**seen, **{event.__name__: event for event in self._all_events}})

    @property
    def pictures(self) -> tuple[Picture, ...]:
        return self.module.requests.pictures

    def _import_sibling(self, ending: str) -> None:
        """Return None: a program has no bug or strategy modules, so nothing is imported."""

    def namesakes[E: Event](
        self, base: type[E], name: str, fields: Collection[str] = ()
    ) -> list[type[E]]:
        """Return the event classes with this name, starting with one that has exactly these fields.

        A program declares no message types, so any name and fields are accepted.
        """
        if base is not Message:
            return super().namesakes(base, name, fields)
        return cast(list[type[E]], classes_with_fields(name, fields, self.module.program.kinds))

    def finish(self, world: World) -> Sequence[Action]:
        run = SteppedRun(world)
        try:
            finish(run, self.module.requests)
        except Abandoned as error:
            raise BadInput(f"finish gave up, because {error}; try fewer nodes") from None
        return run.actions

    def hosts_program(self, world: World, pid: Pid) -> bool:
        return isinstance(world.nodes[pid], Node)

    def no_preview(self, world: World, envelope: Envelope) -> tuple[str, ...]:
        """Return the text that replaces the preview of a delivery that has not been tried before.

        A preview would change the state of the node's process, which only a replay could restore.
        """
        node = world.nodes[envelope.dst]
        message = envelope.message
        if not (isinstance(node, Node) and isinstance(message, JsonMessage)) or node.stopped:
            return ()
        line = line_of(envelope.src, envelope.dst, message)
        # The children of a node's past are its recorded reactions to the next line of input.
        if node.past is None or line in node.past.children:
            return ()
        return (
            f"{node.pid} reads {line[:MAX_SHOWN_LENGTH]}",
            "to see what it does, deliver it and undo",
        )
