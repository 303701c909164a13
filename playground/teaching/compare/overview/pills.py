"""The nodes in the overview of a comparison: their values or fields, and their condition.

A node is shown as a `ValuePill`, a rounded outline with a word in it, and a flag such as "down"
below. Nodes with equal pills share one, which lists their names. But where a store's values are
short and names do not matter, each server gets a pill of its own, so that majorities can be
counted. A slide draws that as a small circle, and a terminal as a tile below the server's name.

`standing` has all lanes after a step, and `lane` one of them: `lane.run` is its snapshot at that
step, and `lane.whole` has facts about its run so far. A lane has a `store` if its clients read and
write. The nodes are anonymous in a comparison with a partition, if the narration names none.
"""

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import NamedTuple

from playground.protocol import Pid
from playground.protocol.consistency.history import format_value
from playground.protocol.labels import SEPARATOR
from playground.protocol.role import variables
from playground.teaching.compare.overview.answers import LaneAnswer
from playground.teaching.compare.overview.standing import LaneStanding, Standing
from playground.teaching.compare.overview.store import Contents
from playground.text.styled_text import Line, line, make_visible
from playground.values import naturally
from playground.views.grouping import group_by
from playground.views.node_rows import VariableRow, spell_none
from playground.views.node_view import NodeView, node_view
from playground.views.partitions import list_servers, node_list

MAX_CIRCLE_LETTERS = 3
MAX_CIRCLES = 7
"""The longest value, and the most servers of a lane, for which each server gets a circle."""

_SELF_EXPLANATORY = re.compile(r"(?!true|false).*[^\W\d]{3}")
"""A value with three letters in a row, such as "prepared", needs no name. A Boolean does."""


class ValuePill(NamedTuple):
    """One server's value, or the names of some nodes with what they have in common."""

    cells: Line
    flag: Line = ()
    is_down: bool = False
    is_changed: bool = False
    is_leader: bool = False  # its flag says only that it leads
    name: str = ""  # of a server that has a pill of its own


def list_pills(standing: Standing, lane: LaneStanding, pids: Sequence[Pid]) -> list[ValuePill]:
    """Return the pills of the nodes on one side."""
    every_server = list_servers(lane.run.state.world)
    servers = [pid for pid in pids if pid in every_server]
    # A store's servers show their values, unless the script has chosen fields to show instead.
    if standing.fields or not lane.whole.store:
        pills = {pid: _describe_fields(lane, pid, standing.shown_fields) for pid in pids}
    else:
        pills = {pid: _describe_server(standing, lane, _view(lane, pid)) for pid in servers}
        # A slide's circles have no names, so they do not suit a narration that names a node.
        suits_step = standing.is_anonymous or (standing.has_partition and standing.is_typed)
        if suits_step and _has_short_values(lane):
            return [pill._replace(name=pid) for pid, pill in pills.items()]
    # Where there are sides, it matters which servers are on them.
    return [*_merge(pills, always_shown=servers if lane.is_split else [])]


def _merge(pills: Mapping[Pid, ValuePill], always_shown: Collection[Pid]) -> Iterator[ValuePill]:
    """Yield one pill with the names of all nodes that have it. Empty ones are usually left out."""
    shown = [pid for pid, pill in pills.items() if pill.cells or pill.flag or pid in always_shown]
    for pill, group in group_by(lambda pid: pills[pid]._replace(is_changed=False), shown).items():
        names = node_list(group) + ("  " if pill.cells else "")
        is_changed = any(pills[pid].is_changed for pid in group)
        yield pill._replace(cells=line((names, "dim"), *pill.cells), is_changed=is_changed)


def name_idle(
    lane: LaneStanding, pids: Sequence[Pid], answers: Sequence[LaneAnswer]
) -> list[ValuePill]:
    """Return the clients of a side that no answer names."""
    world = lane.run.state.world
    named = {*list_servers(world), *world.down, *(pid for each in answers for pid in each.pids)}
    idle = node_list(pid for pid in pids if pid not in named)
    return [ValuePill(line((idle, "dim")))] if idle else []


def _view(lane: LaneStanding, pid: Pid) -> NodeView:
    return lane.whole.view(pid, lane.run.before, lane.run.state)


def _has_short_values(lane: LaneStanding) -> bool:
    """Check whether a lane is a single register with few servers, whose values fit circles."""
    world = lane.run.state.world
    store = lane.whole.store
    servers = list_servers(world)
    if not store or store.has_keys or len(servers) > MAX_CIRCLES:
        return False
    copies = [store.read(world.nodes[pid]) for pid in servers]
    return all(
        copy is not None and len(_word_contents(copy, has_keys=False)) <= MAX_CIRCLE_LETTERS
        for copy in copies
    )


def _describe_server(standing: Standing, lane: LaneStanding, view: NodeView) -> ValuePill:
    """Return the pill of a store's server, with the value that it holds."""
    store = lane.whole.store
    assert store and view.node and view.before
    flag = _flag_fault(view) or _flag_true_variable(lane, view)
    is_leader = standing.has_partition and view.leads and not flag  # its side matters
    if is_leader:
        flag = _flag_leader(view)
    contents = store.read(view.node)
    if not view.up or contents is None:
        return ValuePill((), flag, not view.up, is_leader=is_leader)
    cells = line((_word_contents(contents, store.has_keys), "strong"))
    is_changed = contents != store.read(view.before)
    return ValuePill(cells, flag, is_changed=is_changed, is_leader=is_leader)


def _word_contents(contents: Contents, has_keys: bool) -> str:
    """Word what a server stores: "A", or "x=A y=B|C" with keys and conflicting values."""
    by_key = group_by(lambda pair: pair[0], naturally(contents))
    values = {key: "|".join(format_value(v) for _, v in pairs) for key, pairs in by_key.items()}
    words = (f"{key}={value}" if has_keys else value for key, value in values.items())
    return make_visible(" ".join(words)) or "–"


def choose_rows(lane: LaneStanding, pid: Pid, names: Sequence[str]) -> list[VariableRow]:
    """Return a node's rows with these names. A name that no card has is that of a variable."""
    if not names:
        return []
    view = _view(lane, pid)
    rows = {row.name: row for row in view.rows}
    if not rows.keys() >= {*names}:
        cards = (_view(lane, other) for other in lane.run.state.world.rules.pids)
        on_cards = {row.name for card in cards for row in card.rows}
        rows |= {row.name: row for row in view.extra_rows if row.name not in on_cards}
    return [rows[name] for name in names if name in rows]


def _describe_fields(lane: LaneStanding, pid: Pid, names: Sequence[str]) -> ValuePill:
    """Return the pill of a node with the named fields, except those that have stayed empty."""
    view = _view(lane, pid)
    flag = _flag_fault(view)
    if not view.up:
        return ValuePill((), flag, is_down=True)
    chosen = choose_rows(lane, pid, names)
    # `was` is the earlier value of a field that has changed, and otherwise None.
    rows = [row for row in chosen if not row.is_empty or row.was is not None]
    if not flag and _is_notable_leader(lane, view, has_fields=bool(rows)):
        flag = _flag_leader(view)
    if not rows:
        return ValuePill((), flag)
    is_changed = any(row.was is not None for row in rows)
    return ValuePill(
        _word_fields(rows, is_only_field=len(chosen) == 1), flag, is_changed=is_changed
    )


def _word_fields(rows: Sequence[VariableRow], is_only_field: bool) -> Line:
    if is_only_field and _SELF_EXPLANATORY.match(rows[0].now):
        return line(rows[0].now)
    return line(" · ".join(f"{row.name}: {spell_none(row.now)}" for row in rows))


def _is_notable_leader(lane: LaneStanding, view: NodeView, has_fields: bool) -> bool:
    """Check for a leader with a loyal rival, or a new one of which nothing else is shown."""
    if not view.leads:
        return False
    return _has_rival(lane, view) or (not has_fields and _has_begun_to_lead(lane, view))


def _flag_fault(view: NodeView) -> Line:
    """Return the flag "down" or "traitor", or no flag."""
    if not view.up:
        return line(("down", "dim"))
    return line(("traitor", "bad")) if view.corrupt else ()


def _flag_true_variable(lane: LaneStanding, view: NodeView) -> Line:
    """Return a flag with the name of a true variable that the status or the script mentions."""
    named = {*view.status.split(), *lane.run.track.expected}
    for name, value, _ in variables(view.node) if view.node else ():
        if value is True and name in named:
            return line((name.replace("_", " "), "warn"))
    return ()


def _flag_leader(view: NodeView) -> Line:
    """Return what a node calls itself if it leads: it may be a primary, or hold a lock."""
    return line((view.status.partition(SEPARATOR)[0].lower(), "good")) if view.leads else ()


def _has_begun_to_lead(lane: LaneStanding, leader: NodeView) -> bool:
    before = lane.run.before
    return leader.pid in before.world.nodes and not node_view(leader.pid, None, before).leads


def _has_rival(lane: LaneStanding, leader: NodeView) -> bool:
    others = (_view(lane, pid) for pid in lane.run.state.world.rules.pids if pid != leader.pid)
    return any(view.leads and not view.corrupt for view in others)
