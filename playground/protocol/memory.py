"""Shared memory: nodes that only do what others ask of them.

A `Memory` never crashes and never lies.  What passes between it and a process is an access and no
message: none is lost, doubled or forged, and none counts as a message or a delay.  But an access
takes time: it begins when the process asks, takes effect when the memory reacts, and ends when the
process has its answer.

Algorithms on registers need not know whether the registers are memory or are simulated by messages:

    def setup(n: int = 2, memory: Layers = Layers("registers/shared_registers")) -> Nodes:
        write, read = client_of(memory, Write), client_of(memory, Read)
        return [*hosts(memory), *(Process(pid, write, read) for pid in pids("p", n))]

with

    class Process(Role):
        writer: Role
        reader: Role
        registers: Map[Pid, Role] = layers(register_of)

There is a register for each process then, which that one writes and all read:
`self.request("registers", "p1", Read())`, and `@upon(Returned, of="registers")`.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from playground.protocol.display import Pane, as_pairs, describe, pane_of
from playground.protocol.events import Input, Pid
from playground.protocol.fields import layers
from playground.protocol.nodes import Layers
from playground.protocol.roles import Role, with_fields
from playground.values import Map


class Memory(Role):
    """A node that is memory."""


class Host(Role):
    """Stores a part of each register."""

    cell: Role
    registers: Map[Pid, Role] = layers(lambda self, owner: at(self.cell, self.pid))

    def __pane__(self) -> Pane:
        """Each register is represented by the first row of its own pane."""
        panes = {owner: pane_of(register) for owner, register in self.registers.items()}
        return Pane(
            registers=as_pairs(panes, lambda pane: describe(next(iter(pane.rows.values()), None)))
        )


class MemoryHost(Memory, Host):
    """Memory that holds all registers."""


def register_of(process: Any, owner: Pid) -> Role:
    """How a process uses a register: it writes its own, and reads those of others."""
    return at(process.writer if owner == process.pid else process.reader, process.pid)


def at(role: Role, pid: Pid) -> Role:
    """The same role, at another node."""
    return with_fields(role, {"pid": pid})


def client_of(memory: Layers, asked: type[Input]) -> Role:
    """The role by which a process asks this of a register."""
    found: Role = next(role for role in memory.values() if asked in role.handlers)
    return found


def hosts(memory: Layers) -> Iterable[Role]:
    """The nodes that store registers."""
    for pid, role in memory.items():
        if not any(issubclass(event, Input) for event in role.handlers):
            yield (MemoryHost if isinstance(role, Memory) else Host)(pid, role)
