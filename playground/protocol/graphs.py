"""Network topologies and graph algorithms.

    Model(graph=ring(pids("p", 4)))

A graph maps each node to its neighbours. Sending to any other node is an error.
"""

from collections.abc import Container, Mapping, Sequence
from math import isqrt

from playground.protocol.events import Pid
from playground.values import Map

Graph = Map[Pid, tuple[Pid, ...]]
Edge = tuple[Pid, Pid]


def complete(pids: Sequence[Pid]) -> Graph:
    """Return the complete graph, which links every pair of nodes."""
    return Map((p, tuple(q for q in pids if q != p)) for p in pids)


def ring(pids: Sequence[Pid], both_ways: bool = True) -> Graph:
    """Return a ring, which links each node to the next and the last to the first. With `both_ways`,
    each node is also linked to the previous one.
    """
    n = len(pids)
    steps = (1, -1) if both_ways and n > 2 else (1,)  # of two nodes, each has one neighbour
    return Map((p, tuple(pids[(i + step) % n] for step in steps)) for i, p in enumerate(pids))


def line(pids: Sequence[Pid]) -> Graph:
    """Return a path graph, which links each node to its predecessor and successor."""
    beside = [[*pids[max(0, i - 1) : i], *pids[i + 1 : i + 2]] for i in range(len(pids))]
    return Map(zip(pids, map(tuple, beside), strict=True))


def star(pids: Sequence[Pid]) -> Graph:
    """Return a star with the first node as its hub."""
    hub, *leaves = pids
    return Map([(hub, tuple(leaves)), *((leaf, (hub,)) for leaf in leaves)])


def hypercube(pids: Sequence[Pid]) -> Graph:
    """Return a hypercube, which links nodes whose indices differ in one bit. Needs 2^k nodes."""
    n = len(pids)
    if n.bit_count() > 1:
        raise ValueError(f"a hypercube needs 2, 4, 8, 16, ... nodes, not {n}")
    bits = [1 << k for k in range(n.bit_length() - 1)]
    return Map((p, tuple(pids[i ^ bit] for bit in bits)) for i, p in enumerate(pids))


def mesh(pids: Sequence[Pid], wraps: bool = False) -> Graph:
    """Return a grid that is as square as possible, or a torus if `wraps` is true."""
    n = len(pids)
    rows = max(k for k in range(1, isqrt(n) + 1) if n % k == 0)  # 3 for 12 nodes, 1 for 7
    width = n // rows
    nodes = list(pids)
    across = [nodes[start : start + width] for start in range(0, n, width)]
    down = [nodes[start::width] for start in range(width)]
    shape = ring if wraps else line  # the grid is the union of one for each row and each column
    graphs = [shape(members) for members in across + down if len(members) > 1]

    def list_neighbours(pid: Pid) -> tuple[Pid, ...]:
        return tuple(dict.fromkeys(other for graph in graphs for other in graph.get(pid, ())))

    return Map((pid, list_neighbours(pid)) for pid in pids)


def tree(pids: Sequence[Pid]) -> Graph:
    """Return a binary tree with the nodes in level order."""

    def list_neighbours(index: int) -> tuple[Pid, ...]:
        parent = (index - 1) // 2
        children = (2 * index + 1, 2 * index + 2)
        return tuple(pids[other] for other in (parent, *children) if 0 <= other < len(pids))

    return Map((pid, list_neighbours(index)) for index, pid in enumerate(pids))


def without(graph: Graph, broken: Container[Edge]) -> Graph:
    """Return the graph without the `broken` links."""
    return Map(
        (src, tuple(dst for dst in neighbours if (src, dst) not in broken))
        for src, neighbours in graph.items()
    )


def way(graph: Graph, src: Pid, dst: Pid) -> tuple[Pid, ...] | None:
    """Return a shortest path from `src` to `dst`, excluding `src`, or None if there is none. Ties
    go to the neighbours listed first.
    """
    paths: dict[Pid, tuple[Pid, ...]] = {src: ()}
    reached = [src]
    for pid in reached:  # breadth first: the list grows during the loop
        for neighbour in graph.get(pid, ()):
            if neighbour not in paths:
                paths[neighbour] = (*paths[pid], neighbour)
                reached.append(neighbour)
    return paths.get(dst)


def cycle[T](waits: Mapping[T, T]) -> list[T]:
    """Return a cycle in a wait-for graph, or [] if there is none."""
    for first in waits:
        chain = [first]
        while (last := waits.get(chain[-1])) is not None and last not in chain:
            chain.append(last)
        if last is not None:
            return chain[chain.index(last) :]
    return []
