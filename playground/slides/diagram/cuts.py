"""How a diagram shows cut links: as walls between lifelines, or else in words.

`lifelines` has the node of each, from the top. A wall is drawn as a zigzag between two lifelines
whose nodes are on different sides of a partition.
"""

from collections.abc import Sequence
from itertools import pairwise

from playground.core import World
from playground.protocol import Pid
from playground.views.partitions import node_list, partition_of


def number_sides(world: World) -> dict[Pid, int]:
    """Return each node's side. A node that reaches several sides has none."""
    return {pid: n for n, side in enumerate(partition_of(world).sides) for pid in side}


def find_borders(world: World, lifelines: Sequence[Pid]) -> list[Pid]:
    """Return the nodes below whose lifelines a wall runs."""
    side = number_sides(world)
    pairs = pairwise(pid for pid in lifelines if pid in side)
    return [upper for upper, lower in pairs if side[upper] != side[lower]]


def describe_cuts(world: World, lifelines: Sequence[Pid]) -> str:
    """Return what the walls do not show, or would show wrongly. That is often nothing."""
    partition = partition_of(world)
    parts = []
    if partition.split and not _has_exact_walls(world, lifelines):
        parts.append(f"partition {' | '.join(map(node_list, partition.sides))}")
    if bridges := [pid for pid in partition.bridges if pid in lifelines and pid not in world.down]:
        parts.append(f"not cut off: {node_list(bridges)}")
    if links := partition.format_links(one_way="→", both_ways="↔"):
        parts.append(f"cut {' '.join(links)}")
    return " · ".join(parts)


def _has_exact_walls(world: World, lifelines: Sequence[Pid]) -> bool:
    """Check whether each side has lifelines, and these are neighbours."""
    drawn_sides = {side for pid, side in number_sides(world).items() if pid in lifelines}
    is_scattered = len(find_borders(world, lifelines)) >= len(drawn_sides)
    return len(drawn_sides) == len(partition_of(world).sides) and not is_scattered
