"""Types and helpers for a protocol's setup() and workload()."""

from collections.abc import Iterator, Mapping, Sequence

from playground.protocol.events import Input, Pid
from playground.protocol.role import Role

Nodes = Sequence[Role]
"""The nodes that setup() returns."""


class Layers(Mapping[Pid, Role]):
    """The nodes of another protocol, which setup() uses as layers.

    In `def setup(n: int = 3, omega: Layers = Layers("detectors/omega"))`, `omega[pid]` is a node of
    that protocol, set up with the arguments that both share (here n). A scenario may substitute
    another protocol by name.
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
"""A node and the inputs to give it, each after the previous one has been answered."""


def for_existing(nodes: Nodes, asks: Sequence[Ask]) -> list[Ask]:
    """Return the part of a workload that addresses nodes in this setup."""
    present = {node.pid for node in nodes}
    return [ask for ask in asks if ask[0] in present]


def majority(members: Sequence[object]) -> int:
    """Return the size of the smallest majority of `members`."""
    return len(members) // 2 + 1


def pids(prefix: str, count: int) -> tuple[Pid, ...]:
    """Return `count` node names, such as p1, p2, p3."""
    return tuple(f"{prefix}{i}" for i in range(1, count + 1))
