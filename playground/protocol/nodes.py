"""What a setup makes, and what it is made of."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from playground.protocol.events import Input, Pid
from playground.protocol.roles import Role

Nodes = Sequence[Role]


class Layers(Mapping[Pid, Role]):
    """What a setup takes from another protocol: a layer for each of its nodes.

    `def setup(n: int = 3, omega: Layers = Layers("detectors/omega"))` gets the nodes of that
    protocol, set up with the arguments that both know (here n), as `omega[pid]`.  A scenario may
    put another protocol there, by its name.
    """

    def __init__(self, protocol: str, nodes: Nodes = ()) -> None:
        self.protocol = protocol
        self._nodes = {node.pid: node for node in nodes}

    def __repr__(self) -> str:
        return self.protocol

    def __getitem__(self, pid: Pid) -> Role:
        return self._nodes[pid]

    def __iter__(self) -> Iterator[Pid]:
        return iter(self._nodes)

    def __len__(self) -> int:
        return len(self._nodes)


Ask = tuple[Pid, Input, *tuple[Input, ...]]
"""Whom to ask for what; for more than one thing after the other, each when the one before is
answered."""


def for_existing(nodes: Nodes, asks: Sequence[Ask]) -> list[Ask]:
    """The part of a workload whose nodes are in this set-up."""
    present = {node.pid for node in nodes}
    return [ask for ask in asks if ask[0] in present]


def majority(members: Sequence[object]) -> int:
    """How many of `members` are more than half of them."""
    return len(members) // 2 + 1


def pids(prefix: str, count: int) -> tuple[Pid, ...]:
    """`count` names: p1, p2, ..."""
    return tuple(f"{prefix}{i}" for i in range(1, count + 1))
