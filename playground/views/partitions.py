"""Groups cut links into the sides of a partition and the remaining single links."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence

from playground.core import World
from playground.core.assumptions import counted_nodes
from playground.core.network import Link, find_sides
from playground.protocol import Pid
from playground.protocol.roles import is_client
from playground.values import Map, Record

CUT_OFF_LABEL, LINK_CUT_LABEL = "cut off", "link cut"


class Partition(Record):
    """The connectivity of a cluster.

    sides    groups with no link between them; a single group if there is no partition
    bridges  clients that still reach every side
    links    the other cuts: "p1>p2" in one direction, "p1<>p2" in both
    labels   a word or two for each node that is affected
    """

    sides: tuple[tuple[Pid, ...], ...]
    bridges: tuple[Pid, ...] = ()
    links: tuple[str, ...] = ()
    labels: Map[Pid, str] = Map()

    @property
    def split(self) -> bool:
        return len(self.sides) > 1

    def name_of(self, side: Sequence[Pid]) -> str:
        """Return "cut off" or "side 2", or "" for the side with the most servers."""
        label = self.labels.get(side[0], "")
        return "" if label == LINK_CUT_LABEL else label


_partition_cache: dict[object, Partition] = {}
"""A cache of the last partition, which every node's view needs at every step."""


def partition_of(world: World) -> Partition:
    if not world.cuts:
        return Partition((world.rules.pids,))
    key = world.rules, world.cuts
    if key not in _partition_cache:
        _partition_cache.clear()
        _partition_cache[key] = _compute_partition(
            world.rules.pids, world.cuts, list_servers(world)
        )
    return _partition_cache[key]


def list_servers(world: World) -> frozenset[Pid]:
    nodes = world.nodes
    return frozenset(pid for pid in counted_nodes(world) if not is_client(type(nodes[pid])))


def _compute_partition(
    pids: tuple[Pid, ...], cuts: frozenset[Link], servers: frozenset[Pid]
) -> Partition:
    def size(nodes: Sequence[Pid]) -> int:
        return len(servers.intersection(nodes))

    mutual = {(src, dst) for src, dst in cuts if (dst, src) in cuts}
    ends = {src for src, _ in mutual}
    sides = find_sides([pid for pid in pids if pid in ends], mutual)
    bridges = tuple(pid for pid in pids if pid not in ends)
    # A client that reaches every side leaves the servers split; a server that does joins them.
    if len(sides) < 2 or size(bridges):
        sides, bridges = (pids,), ()
    side_of = {pid: number for number, side in enumerate(sides, 1) for pid in side}
    rest = {(a, b) for a, b in cuts if (a, b) not in mutual or side_of[a] == side_of[b]}
    labels = {pid: LINK_CUT_LABEL for link in rest for pid in link}
    most = max(map(size, sides))
    tie = sum(size(side) == most for side in sides) > 1
    for number, side in enumerate(sides, 1):
        if tie or size(side) < most:
            labels |= dict.fromkeys(side, f"side {number}" if size(side) == most else CUT_OFF_LABEL)
    return Partition(sides, bridges, tuple(_format_links(pids, rest)), Map(labels))


def _format_links(pids: Sequence[Pid], cuts: set[Link]) -> Iterator[str]:
    degree, rest = Counter(src for src, _ in cuts), [*pids]
    for src in sorted(pids, key=lambda pid: -degree[pid]):  # the fewest entries
        rest.remove(src)
        if both := [dst for dst in rest if {(src, dst), (dst, src)} <= cuts]:
            yield f"{src}<>{node_list(both)}"
        if one_way := [dst for dst in pids if (src, dst) in cuts and (dst, src) not in cuts]:
            yield f"{src}>{node_list(one_way)}"


def node_list(pids: Iterable[Pid]) -> str:
    """Join node names, with a range for four or more in a row: "c1,p2-p5"."""
    runs: list[list[Pid]] = []
    successor = None
    for pid in pids:
        if pid != successor:
            runs.append([])
        runs[-1].append(pid)
        numbered = re.fullmatch(r"(.*?)(\d+)", pid)
        successor = f"{numbered[1]}{int(numbered[2]) + 1}" if numbered else None
    return ",".join(f"{run[0]}-{run[-1]}" if len(run) > 3 else ",".join(run) for run in runs)


def fault_summaries(world: World) -> tuple[str, str]:
    """Describe the current partition and crashes for a title bar, by name and in brief."""
    partition = partition_of(world)
    faults = []
    if partition.split:
        faults.append((f"partition {' | '.join(map(node_list, partition.sides))}", "partition"))
    if partition.links:
        faults.append((f"cut {' '.join(partition.links)}", "links cut"))
    if world.down:
        names = node_list(pid for pid in world.rules.pids if pid in world.down)
        faults.append((f"{names} down", f"{len(world.down)} down"))
    return " · ".join(full for full, _ in faults), " · ".join(brief for _, brief in faults)
