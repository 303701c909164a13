"""Finds which nodes of a comparison's lanes correspond, since each protocol has its own.

The *counterpart* of a node in another lane is the first of these that exists:

    the node that the same `$word` stands for    c and p1, if each is its lane's `$leader`
    the node with the same name and role         p1 in 2PC and in 3PC
    the server at the same position              S3 and p3, if each lane has one kind of server
"""

from collections.abc import Sequence
from typing import NamedTuple

from playground.catalog.comparison import LaneVariables
from playground.core import World
from playground.notation.commands import Command
from playground.protocol import Pid
from playground.session.session import Session
from playground.views.partitions import list_servers


class ScriptedLane(NamedTuple):
    """A lane's run, with its `$words` and the commands of its whole script."""

    session: Session
    words: LaneVariables
    script: Sequence[Command]


def find_counterparts(lanes: Sequence[ScriptedLane], home: int, pid: Pid) -> dict[int, Pid]:
    """Return a node of the lane `home` and its counterparts, by the indexes of their lanes."""
    found = (_find_counterpart(lanes[home], pid, lane) for lane in lanes)
    return {index: each for index, each in enumerate(found) if each is not None}


def _find_counterpart(home: ScriptedLane, pid: Pid, other: ScriptedLane) -> Pid | None:
    here, there = home.session.world, other.session.world
    declared = (other.words.get(word) for word, meaning in home.words.items() if meaning == pid)
    for meaning in declared:
        if isinstance(meaning, str) and meaning in there.nodes:
            return meaning
    if pid in there.nodes and _has_same_role(here, there, pid):
        return pid
    return pair_servers(here, there).get(pid)


def _has_same_role(one: World, other: World, pid: Pid) -> bool:
    """Check whether a node's role has the same name in both worlds, or the same members."""
    has_same_name = type(one.nodes[pid]).__name__ == type(other.nodes[pid]).__name__
    return has_same_name or list_peers(one, pid) == list_peers(other, pid)


def pair_servers(one: World, other: World) -> dict[Pid, Pid]:
    """Pair the servers of two worlds by their position, unless one has several kinds of them."""
    return dict(zip(_list_equal_servers(one), _list_equal_servers(other), strict=False))


def _list_equal_servers(world: World) -> list[Pid]:
    servers = sorted(list_servers(world), key=world.rules.pids.index)
    roles = {type(world.nodes[pid]) for pid in servers}
    return servers if len(roles) == 1 else []


def list_peers(world: World, pid: Pid) -> list[Pid]:
    """Return the nodes with the role of `pid`, including itself."""
    role = type(world.nodes[pid])
    return [each for each in world.rules.pids if type(world.nodes[each]) is role]
