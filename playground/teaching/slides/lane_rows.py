"""What the overview of a comparison shows: a row for each lane, with a box for each side."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import Literal, NamedTuple

from playground.protocol import Pid
from playground.protocol.consistency.history import format_value
from playground.protocol.labels import SEPARATOR
from playground.protocol.roles import variables
from playground.session.state import cost
from playground.teaching.compare.partition_status import BETWEEN_SIDES
from playground.teaching.slides.lane_answers import Answer, list_answers, list_stale_reads
from playground.teaching.slides.lane_standing import LaneStanding, Standing
from playground.teaching.slides.lane_store import Contents
from playground.text.english import format_count
from playground.text.styled_text import Line, line, make_visible
from playground.values import naturally
from playground.views.node_rows import VariableRow
from playground.views.partitions import list_servers, node_list, partition_of
from playground.views.view import VERDICT_SYMBOLS, NodeView, group_by, node_view

MAX_COIN_LETTERS, MAX_COINS = 3, 7
"""The longest value, and the most servers of a lane, for which each server gets a circle."""

MAX_MESSAGE_KINDS = 3

COST_NOUNS = {"total": "message", "delays": "delay"}

MAX_FAILURES = 2
"""Further failures of a lane mostly follow from the first."""

_SELF_EXPLANATORY = re.compile(r"(?!true|false).*[^\W\d]{3}")
"""A value with a word in it, such as "prepared", needs no name before it."""

Sides = dict[str, tuple[Pid, ...]]


class Chip(NamedTuple):
    """One server's value, or the names of some nodes with what they have in common."""

    cells: Line
    flag: Line = ()
    is_down: bool = False
    is_changed: bool = False


class SideBox(NamedTuple):
    """A side of a partition, or all of a lane that has none; then its `label` is ""."""

    label: str
    chips: Sequence[Chip]
    lines: Sequence[Line]
    fill: Literal["card", "step", "alarm"]


class LaneRow(NamedTuple):
    number: int
    name: str
    marks: Sequence[Line]
    boxes: Sequence[SideBox]

    @property
    def is_empty(self) -> bool:
        return not self.marks and not any(box.chips or box.lines for box in self.boxes)


def describe_lane(standing: Standing, index: int, asking: bool) -> LaneRow:
    """Return a lane's row. While a question is open, it has no verdict that is new."""
    lane = standing.lanes[index]
    partition = partition_of(lane.run.state.world)
    answers = list_answers(lane, asking)
    groups = {f"side {n}": side for n, side in enumerate(partition.sides, 1)}
    groups = _align(groups, standing.lanes[0]) if partition.split else {"": partition.sides[0]}
    if any(pid in partition.bridges for answer in answers for pid in answer.pids):
        groups[BETWEEN_SIDES] = partition.bridges
    boxes = [_fill_box(standing, lane, label, pids, answers) for label, pids in groups.items()]
    marks = [*_judge(standing, index, answers, asking), *_describe_network(lane)]
    marks += _describe_cost(lane, () if asking else standing.costs)
    return LaneRow(index + 1, lane.run.name, marks, boxes)


def _align(sides: Sides, first: LaneStanding) -> Sides:
    """Put each side below the one of the first lane that has the same nodes, if all have one."""
    above = partition_of(first.run.state.world).sides
    places = {
        label: [n for n, other in enumerate(above) if not {*side}.isdisjoint(other)]
        for label, side in sides.items()
    }
    if sorted(places.values()) != [[n] for n in range(len(sides))]:
        return sides
    return {label: sides[label] for label in sorted(sides, key=places.__getitem__)}


def _fill_box(
    standing: Standing,
    lane: LaneStanding,
    label: str,
    pids: Sequence[Pid],
    answers: Sequence[Answer],
) -> SideBox:
    # The fields that a script chooses for a node stand for its outputs.
    described = {pid for pid in pids if _choose_rows(lane, pid, standing.fields or ())}
    own = []
    for answer in answers:
        shown = {*pids} if answer.is_request else {*pids} - described
        if here := [pid for pid in answer.pids if pid in shown]:
            own.append(answer._replace(pids=here))
    paint = lane.run.track.hues.paint
    # In a comparison about a partition, a client's side says more than its name.
    lines = [paint(_word_answer(each, standing.has_partition)) for each in own]
    chips = [chip._replace(cells=paint(chip.cells)) for chip in _list_chips(standing, lane, pids)]
    if not (lane.has_clients_news or standing.has_partition):
        lines += _describe_traffic(lane)
    if any(each.is_stale for each in own):
        return SideBox(label, chips, lines, "alarm")
    is_held_up = standing.has_partition and any(each.waits for each in own)
    return SideBox(label, chips, lines, "step" if is_held_up else "card")


def _word_answer(answer: Answer, is_anonymous: bool) -> Line:
    if is_anonymous and answer.is_request:
        return answer.cells
    return line((f"{node_list(answer.pids)}: ", "dim"), *answer.cells)


def _describe_traffic(lane: LaneStanding) -> Iterator[Line]:
    """Yield the messages of a step in which no client sees anything."""
    earlier = lane.run.before.sent
    counts = {kind: count - earlier.get(kind, 0) for kind, count in lane.run.state.sent.items()}
    sent = [f"{count} {kind}" for kind, count in counts.items() if count > 0]
    if len(sent) > MAX_MESSAGE_KINDS:
        sent = [format_count(sum(counts.values()), "message")]
    if sent:
        yield line(("sent: ", "dim"), ", ".join(sent))


# ---- nodes


def _list_chips(standing: Standing, lane: LaneStanding, pids: Sequence[Pid]) -> Iterator[Chip]:
    servers = [pid for pid in pids if pid in list_servers(lane.run.state.world)]
    if standing.fields or not lane.whole.store:
        chips = {
            pid: _describe_fields(lane, pid, standing.fields or standing.checked) for pid in pids
        }
    else:
        chips = {pid: _describe_server(lane, _view(lane, pid)) for pid in servers}
        if standing.has_partition and _has_short_values(lane):
            yield from chips.values()
            return
    # Where there are sides, it matters which servers are on them.
    placed = servers if lane.is_split else []
    shown = [pid for pid, chip in chips.items() if chip.cells or chip.flag or pid in placed]
    for chip, group in group_by(lambda pid: chips[pid]._replace(is_changed=False), shown).items():
        names = node_list(group) + ("  " if chip.cells else "")
        is_changed = any(chips[pid].is_changed for pid in group)
        yield chip._replace(cells=line((names, "dim"), *chip.cells), is_changed=is_changed)


def _view(lane: LaneStanding, pid: Pid) -> NodeView:
    return node_view(pid, lane.run.before, lane.run.state)


def _has_short_values(lane: LaneStanding) -> bool:
    world = lane.run.state.world
    store = lane.whole.store
    servers = list_servers(world)
    if not store or store.has_keys or len(servers) > MAX_COINS:
        return False
    copies = [store.read(world.nodes[pid]) for pid in servers]
    return all(
        copy is not None and len(_word_contents(copy, False)) <= MAX_COIN_LETTERS for copy in copies
    )


def _describe_server(lane: LaneStanding, view: NodeView) -> Chip:
    store = lane.whole.store
    assert store and view.node and view.before
    flag = _find_fault(view) or _find_raised(lane, view)
    if lane.whole.has_partition:  # it matters on which side the leader is
        flag = flag or _name_office(view)
    contents = store.read(view.node)
    if not view.up or contents is None:
        return Chip((), flag, not view.up)
    cells = line((_word_contents(contents, store.has_keys), "strong"))
    return Chip(cells, flag, is_changed=contents != store.read(view.before))


def _word_contents(contents: Contents, has_keys: bool) -> str:
    by_key = group_by(lambda pair: pair[0], naturally(contents))
    values = {key: "|".join(format_value(v) for _, v in pairs) for key, pairs in by_key.items()}
    words = (f"{key}={value}" if has_keys else value for key, value in values.items())
    return make_visible(" ".join(words)) or "–"


def _choose_rows(lane: LaneStanding, pid: Pid, names: Sequence[str]) -> list[VariableRow]:
    return lane.run.track.diagram.wording.choose_rows(_view(lane, pid), names) if names else []


def _describe_fields(lane: LaneStanding, pid: Pid, names: Sequence[str]) -> Chip:
    view = _view(lane, pid)
    flag = _find_fault(view)
    if not view.up:
        return Chip((), flag, is_down=True)
    if view.leads and _is_office_news(lane, view):
        flag = flag or _name_office(view)
    chosen = _choose_rows(lane, pid, names)
    rows = [row for row in chosen if not row.is_empty]
    if not rows:
        return Chip((), flag)
    if len(chosen) == 1 and _SELF_EXPLANATORY.match(rows[0].now):
        text = rows[0].now
    else:
        text = " · ".join(f"{row.name}: {row.now}" for row in rows)
    return Chip(line(text), flag, is_changed=any(row.was is not None for row in rows))


def _find_fault(view: NodeView) -> Line:
    if not view.up:
        return line(("down", "dim"))
    return line(("traitor", "bad")) if view.corrupt else ()


def _find_raised(lane: LaneStanding, view: NodeView) -> Line:
    """Return a Boolean variable that is true, if the node's status or the script names it."""
    named = {*view.status.split(), *lane.run.track.expected}
    for name, value, _ in variables(view.node) if view.node else ():
        if value is True and name in named:
            return line((name.replace("_", " "), "warn"))
    return ()


def _name_office(view: NodeView) -> Line:
    """Return what a node calls itself if it leads: it may be a primary, or hold a lock."""
    return line((view.status.partition(SEPARATOR)[0].lower(), "good")) if view.leads else ()


def _is_office_news(lane: LaneStanding, leader: NodeView) -> bool:
    """Return whether a node has just begun to lead, or is not the only one."""
    run = lane.run
    if leader.pid in run.before.world.nodes and not node_view(leader.pid, None, run.before).leads:
        return True
    return sum(_view(lane, pid).leads for pid in run.state.world.rules.pids) > 1


# ---- marks


def _judge(
    standing: Standing, index: int, answers: Sequence[Answer], asking: bool
) -> Iterator[Line]:
    """Yield a lane's failures, or the verdicts that it passes where another lane fails.

    In a partition, what clients see replaces the verdicts that it explains.
    """
    lane = standing.lanes[index]
    failures = standing.recall_failures(index) if asking else lane.failures
    violated = [name for name, word in failures.items() if word == "violated"]
    stuck = [name for name in failures if name not in violated]
    has_clients = lane.whole.store or any(answer.is_request for answer in answers)
    is_about_service = standing.has_partition and has_clients
    if standing.is_about_cap and list_stale_reads(lane, asking):
        yield line(("✗ inconsistent", "bad"))
    elif violated:
        for name in violated[:MAX_FAILURES]:
            yield line((f"✗ {lane.summary.short_title(name)}", "bad"))
    elif stuck and not is_about_service:
        word = failures[stuck[0]]
        yield line((f"{VERDICT_SYMBOLS[word]} {lane.summary.short_title(stuck[0])}: {word}", "bad"))
    if stuck and is_about_service and any(answer.waits for answer in answers):
        yield line(("✗ unavailable", "warn"))
    if not (asking or failures or is_about_service):
        yield from _name_contrast(standing, lane)


def _name_contrast(standing: Standing, lane: LaneStanding) -> Iterator[Line]:
    """Yield the first property that another lane violates, if this lane keeps it."""
    summary = lane.summary
    goals = dict(summary.goals)
    for other in standing.lanes:
        for name in other.summary.alarms[:1]:
            if name in summary.labels and name not in summary.broken and name not in goals:
                yield line((f"✓ {summary.short_title(name)}", "good"))
                return


def _describe_network(lane: LaneStanding) -> Iterator[Line]:
    """Yield the faults that no box shows."""
    world = lane.run.state.world
    partition = partition_of(world)
    if down := [pid for pid in partition.bridges if pid in world.down]:
        yield line((f"{node_list(down)} down", "dim"))
    if partition.links:
        yield line((f"cut {' '.join(partition.links)}", "warn"))


def _describe_cost(lane: LaneStanding, measures: Sequence[str]) -> Iterator[Line]:
    if measures:
        costs = cost(lane.run.state)
        yield line(", ".join(format_count(costs[each], COST_NOUNS[each]) for each in measures))
