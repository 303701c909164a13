"""Loads a Maelstrom program as a protocol, whose messages are only known at run time."""

from __future__ import annotations

import os
import sys
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, TypeVar, cast

from playground.catalog.catalog import ProtocolFile
from playground.catalog.program_names import program_name, split_name
from playground.core import Action, Envelope, World
from playground.maelstrom.definition import ProgramProtocol
from playground.maelstrom.errors import CannotRun
from playground.maelstrom.fallback import create_startable
from playground.maelstrom.finishing import finish
from playground.maelstrom.messages import JsonMessage, classes_with_fields, line_of
from playground.maelstrom.node import Node
from playground.maelstrom.reactions import Program
from playground.maelstrom.run import SteppedRun
from playground.maelstrom.settling import Abandoned
from playground.maelstrom.sources import source_files
from playground.maelstrom.workloads import WORKLOADS
from playground.protocol import Event, Map, Message, Nodes, Pid
from playground.protocol.pictures import Picture
from playground.text.errors import BadInput, describe_unknown

E = TypeVar("E", bound=Event)


def load_program(name: str, folder: Path | None) -> ProgramFile:
    """Load node:WORKLOAD:PATH, where PATH starts at `folder`.  Raises BadInput."""
    workload, written, arguments = split_name(name, folder or Path())
    if workload not in WORKLOADS:
        raise BadInput(describe_unknown("workload", workload, WORKLOADS))
    if os.name != "posix" or sys.platform == "emscripten":
        raise BadInput("programs as nodes need Linux or macOS; on Windows, use WSL")
    path = (folder or Path()) / written
    try:
        if not written or "\0" in written or not (path.is_file() or path.is_dir()):
            raise BadInput(f"the program {path} does not exist")
        if path.is_dir() and not source_files(path.resolve()):
            raise BadInput(f"the program {path} is a folder without Go files or a Cargo.toml")
        program = Program(path.resolve(), arguments, workload)
    except CannotRun as error:
        raise BadInput(str(error)) from None
    except OSError as error:
        raise BadInput(f"the program {path} cannot be read: {error.strerror}") from None
    module = ProgramProtocol(program, WORKLOADS[workload])
    return ProgramFile(program_name(workload, path, arguments), module)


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

    def namesakes(self, base: type[E], name: str, fields: Collection[str] = ()) -> list[type[E]]:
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
        if node.past is None or line in node.past.children:
            return ()
        return (f"{node.pid} reads {line[:1000]}", "to see what it does, deliver it and undo")
