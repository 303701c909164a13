"""Groups cut links into the sides of a partition and the remaining single links.

The network stores only directed cuts, but people think in sides. Two running servers are on
different sides only if the link between them is cut in both directions, and no chain of running
servers joins them. Every cut is reported exactly once: as part of the *wall*, which is drawn
between two sides, or as a single link.

After `cut {s1} | {s2,s3}`, the sides are s1 and s2,s3, and s1 is "cut off" because its side has
fewer servers. A client that the command leaves out still reaches both sides, so it bridges them.
"""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence

from playground.core import World
from playground.core.assumptions import counted_nodes
from playground.core.network import Link, find_sides
from playground.protocol import Pid
from playground.protocol.role import is_client
from playground.values import Map, Record

CUT_OFF_LABEL = "cut off"
LINK_CUT_LABEL = "link cut"

MAX_LISTED_NEIGHBOURS = 3
"""The most consecutive names that are listed. More are written as a range."""


class LinkCut(Record):
    """The cut links from one node to some others. If `is_mutual`, those back are cut too."""

    src: Pid
    dsts: tuple[Pid, ...]
    is_mutual: bool


class Partition(Record):
    """The connectivity of a cluster.

    sides    groups whose running servers are cut off from each other; one without a partition
    bridges  the clients and crashed servers that have links to several sides, and join none
    singles  the cuts that are no part of a wall between two sides
    labels   a word or two for each node that is affected
    names    "cut off" or "side 2" for each node of a side that has a name (see `name_of`)
    cut_off  the nodes of the sides that have fewer servers than another
    """

    sides: tuple[tuple[Pid, ...], ...]
    bridges: tuple[Pid, ...] = ()
    singles: tuple[LinkCut, ...] = ()
    labels: Map[Pid, str] = Map()
    names: Map[Pid, str] = Map()
    cut_off: frozenset[Pid] = frozenset()

    @property
    def split(self) -> bool:
        return len(self.sides) > 1

    @property
    def links(self) -> tuple[str, ...]:
        """The single cuts as text: "p1>p2" in one direction, "p1<>p2,p3" in both."""
        return self.format_links(one_way=">", both_ways="<>")

    def format_links(self, one_way: str, both_ways: str) -> tuple[str, ...]:
        return tuple(
            f"{cut.src}{both_ways if cut.is_mutual else one_way}{node_list(cut.dsts)}"
            for cut in self.singles
        )

    def name_of(self, side: Sequence[Pid]) -> str:
        """Return "cut off" or "side 2", or "" for a side with more servers than every other."""
        return self.names.get(side[0], "")


_partition_cache: dict[object, Partition] = {}
"""A cache of the last partition, which every node's view needs at every step."""


def partition_of(world: World) -> Partition:
    if not world.cuts:
        return Partition((world.rules.pids,))
    key = world.rules, world.cuts, world.down
    if key not in _partition_cache:
        _partition_cache.clear()
        _partition_cache[key] = _compute_partition(world)
    return _partition_cache[key]


def list_servers(world: World) -> frozenset[Pid]:
    nodes = world.nodes
    return frozenset(pid for pid in counted_nodes(world) if not is_client(type(nodes[pid])))


def _compute_partition(world: World) -> Partition:
    pids = world.rules.pids
    servers = list_servers(world)
    mutual = {(src, dst) for src, dst in world.cuts if (dst, src) in world.cuts}
    sides, bridges = _divide(pids, mutual, servers - world.down)
    single_links = {*world.cuts} - _find_walls(sides, mutual)
    names, cut_off = _name_sides(sides, servers)
    labels = {pid: LINK_CUT_LABEL for link in single_links for pid in link} | names
    singles = tuple(_group_cuts(pids, single_links))
    return Partition(sides, bridges, singles, Map(labels), Map(names), frozenset(cut_off))


def _find_walls(sides: Sequence[Sequence[Pid]], mutual: set[Link]) -> set[Link]:
    """Return the cuts that run between two sides. A bridge is on none."""
    side_of = {pid: side for side in sides for pid in side}
    return {(a, b) for a, b in mutual if a in side_of and b in side_of and b not in side_of[a]}


def _name_sides(
    sides: Sequence[Sequence[Pid]], servers: frozenset[Pid]
) -> tuple[dict[Pid, str], set[Pid]]:
    """Return a partition's `names` and `cut_off`. Sides that tie for most servers are numbered."""
    sizes = [len(servers.intersection(side)) for side in sides]
    most = max(sizes)
    names: dict[Pid, str] = {}
    cut_off: set[Pid] = set()
    for number, (side, size) in enumerate(zip(sides, sizes, strict=True), 1):
        if size < most:
            names |= dict.fromkeys(side, CUT_OFF_LABEL)
            cut_off.update(side)
        elif sizes.count(most) > 1:
            names |= dict.fromkeys(side, f"side {number}")
    return names, cut_off


def _divide(
    pids: tuple[Pid, ...], mutual: set[Link], running_servers: frozenset[Pid]
) -> tuple[tuple[tuple[Pid, ...], ...], tuple[Pid, ...]]:
    """Return the sides and the bridges that are left by `mutual`, the cuts in both directions.

    Only a running server passes news on, so the connected groups of those are the cores of the
    sides. Nodes that reach none of them form further cores. Every other node belongs to the one
    core that it reaches, or is a bridge if it reaches several.

    Say s1 and s2 are cut from each other, c1 from s2, c2 from no server, and c3 from all nodes. The
    cores are s1, s2 and c3. Then c1 joins s1, and c2 is a bridge.
    """

    def reaches(pid: Pid, group: Iterable[Pid]) -> bool:
        """Check for a link that works at least one way. A node reaches its own group."""
        return any((pid, other) not in mutual for other in group)

    # Without a running server, the nodes at the ends of the cuts stand in for them.
    relays = running_servers or {src for src, _ in mutual}
    strays = [pid for pid in pids if not reaches(pid, relays)]
    cores = find_sides([pid for pid in pids if pid in relays or pid in strays], mutual)
    members: dict[tuple[Pid, ...], list[Pid]] = {}
    bridges = []
    for pid in pids:
        reached = [core for core in cores if reaches(pid, core)]
        if len(reached) == 1:
            members.setdefault(reached[0], []).append(pid)
        else:
            bridges.append(pid)
    if len(members) < 2:
        return (pids,), ()
    return tuple(map(tuple, members.values())), tuple(bridges)


def _group_cuts(pids: Sequence[Pid], cuts: set[Link]) -> Iterator[LinkCut]:
    """Yield one entry for a node's cuts in both directions, and one for its others."""
    degree = Counter(src for src, _ in cuts)
    rest = [*pids]  # a mutual cut is listed only at the end that comes first
    for src in sorted(pids, key=lambda pid: -degree[pid]):  # most cuts first, for few entries
        rest.remove(src)
        if both := [dst for dst in rest if {(src, dst), (dst, src)} <= cuts]:
            yield LinkCut(src, tuple(both), is_mutual=True)
        if one_way := [dst for dst in pids if (src, dst) in cuts and (dst, src) not in cuts]:
            yield LinkCut(src, tuple(one_way), is_mutual=False)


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
    return ",".join(
        f"{run[0]}-{run[-1]}" if len(run) > MAX_LISTED_NEIGHBOURS else ",".join(run) for run in runs
    )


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
