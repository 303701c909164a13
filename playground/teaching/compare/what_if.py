"""Turns a what-if about one lane's node into commands for all lanes of a comparison.

    crash S3 in lane 1       each lane crashes its counterpart of S3; also recover and isolate
    write at S3 in lane 1    a client on that node's side writes a new value; also read at

A what-if has this spelling because links and followers replay a comparison from its commands.
A write or a read copies the first one in the lane's own script, which knows its kind of request.
"""

import re
from collections.abc import Iterable, Mapping, Sequence
from itertools import count
from string import ascii_uppercase
from typing import Literal, NamedTuple, cast, get_args

from playground.notation.commands import AskCommand
from playground.notation.node_names import name_text, parse_name
from playground.notation.syntax_trees import BareWord
from playground.protocol import Pid
from playground.session.node_faults import NodeFault, spell_node_fault
from playground.teaching.compare.counterparts import ScriptedLane, find_counterparts, list_peers
from playground.teaching.compare.partition_status import read_register_events
from playground.text.english import join_words
from playground.text.errors import BadInput, describe_unknown
from playground.views.partitions import partition_of

WhatIfVerb = Literal[NodeFault, "write at", "read at"]

_SPELLING = re.compile(rf"({'|'.join(get_args(WhatIfVerb))}) (.+) in lane (\d{{1,3}})")


class WhatIf(NamedTuple):
    """A fault at a node, or a request on its side. `lane` is the index of the node's lane."""

    verb: WhatIfVerb
    pid: Pid
    lane: int

    def __str__(self) -> str:
        return f"{self.verb} {name_text(self.pid)} in lane {self.lane + 1}"


class LaneCommands(NamedTuple):
    """The command of each lane that takes part, by its index, and a summary of them.

    settles  the lanes then play on, until each request has its answer or waits
    """

    commands: Mapping[int, str]
    summary: str
    settles: bool = False


def parse_what_if(line: str) -> WhatIf | None:
    match = _SPELLING.fullmatch(line.strip())
    if match is None:
        return None
    return WhatIf(cast("WhatIfVerb", match[1]), parse_name(match[2]), int(match[3]) - 1)


def plan_what_if(asked: WhatIf, lanes: Sequence[ScriptedLane]) -> LaneCommands:
    """Return the commands that answer a what-if. Raises BadInput."""
    if asked.lane not in range(len(lanes)):
        raise BadInput(f"there is no lane {asked.lane + 1}; choose from 1 to {len(lanes)}")
    pids = lanes[asked.lane].session.world.rules.pids
    if asked.pid not in pids:
        raise BadInput(describe_unknown("node", asked.pid, pids))
    nodes = find_counterparts(lanes, asked.lane, asked.pid)
    if asked.verb == "write at" or asked.verb == "read at":
        return _plan_requests(lanes, nodes, is_write=asked.verb == "write at")
    commands = {
        index: spell_node_fault(asked.verb, lanes[index].session.world, pid)
        for index, pid in nodes.items()
    }
    summary = f"{asked.verb} {_name_nodes(nodes.values())}"
    if len(commands) < len(lanes):
        summary += "; the others have no counterpart"
    return LaneCommands(commands, summary)


def _name_nodes(pids: Iterable[Pid]) -> str:
    return join_words([*dict.fromkeys(pids)], "or")


def takes_requests(lanes: Iterable[ScriptedLane]) -> bool:
    """Check whether all lanes are stores, whose scripts show how to write and to read."""
    return all(
        read_register_events(lane.session, lane.session.world) is not None
        and _find_request(lane, is_write=True)
        and _find_request(lane, is_write=False)
        for lane in lanes
    )


def _plan_requests(
    lanes: Sequence[ScriptedLane], nodes: Mapping[int, Pid], is_write: bool
) -> LaneCommands:
    if not takes_requests(lanes):
        raise BadInput(
            "to write or read, all lanes must be stores that the script writes and reads"
        )
    value = _choose_value(lanes) if is_write else None
    requests = {index: _make_request(lanes[index], pid, value) for index, pid in nodes.items()}
    commands = {index: str(request) for index, request in requests.items() if request}
    side = f"on the side of {_name_nodes(nodes.values())}"
    if not commands:
        raise BadInput(f"no client is running {side}; choose a node on another side")
    summary = f"write {value} {side}" if is_write else f"read {side}"
    if len(commands) < len(lanes):
        summary += "; the others have no client there"
    return LaneCommands(commands, summary, settles=True)


def _list_requests(lane: ScriptedLane) -> list[AskCommand]:
    return [command for command in lane.script if isinstance(command, AskCommand)]


def _find_request(lane: ScriptedLane, is_write: bool) -> AskCommand | None:
    """Return the script's first write, which is a request with a value, or its first read."""
    alike = (each for each in _list_requests(lane) if ("value" in dict(each.fields)) == is_write)
    return next(alike, None)


def _choose_value(lanes: Sequence[ScriptedLane]) -> str:
    """Return the first letter that neither a script nor the user has written."""
    scripted = (dict(each.fields).get("value") for lane in lanes for each in _list_requests(lane))
    asked = (request.input for lane in lanes for request in lane.session.state.requests)
    used = {*map(str, scripted), *(str(getattr(each, "value", "")) for each in asked)}
    values = (letter * length for length in count(1) for letter in ascii_uppercase)
    return next(value for value in values if value not in used)


def _make_request(lane: ScriptedLane, pid: Pid, value: str | None) -> AskCommand | None:
    """Return a write of `value`, or else a read, on the side of `pid`; None without a client."""
    write = _find_request(lane, is_write=True)
    model = _find_request(lane, is_write=value is not None)
    assert write and model
    client = _choose_client(lane, model.pid, pid)
    if client is None:
        return None
    fields = dict(model.fields)
    if value is not None:
        fields["value"] = BareWord(value)
    elif "key" in fields:  # a read is about what is written
        fields["key"] = dict(write.fields).get("key", fields["key"])
    return AskCommand(client, model.input, tuple(fields.items()))


def _choose_client(lane: ScriptedLane, like: Pid, near: Pid) -> Pid | None:
    """Return a running node with the role of `like` on the side of `near`, if possible that one.

    An idle one comes first, since a busy one would give up its earlier request.
    """
    world = lane.session.world
    side = next((side for side in partition_of(world).sides if near in side), (near,))
    able = [pid for pid in list_peers(world, like) if pid in side and pid not in world.down]
    busy = {request.pid for request in lane.session.state.requests if request.pending}
    return min(able, key=lambda pid: (pid in busy, pid != near), default=None)
