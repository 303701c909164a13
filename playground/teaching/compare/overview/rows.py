"""What the overview of a comparison shows: a row for each lane, with a box for each side.

A row has marks, such as verdicts, below the lane's name. A box has pills for the nodes on that side
of the partition, and a line for each answer: a request with its outcome, or an output.

`standing` has all lanes after a step, and `lane` one of them: `lane.run` is its snapshot at that
step. `asking` says that a question to the audience is open.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from typing import Literal, NamedTuple

from playground.core import World
from playground.protocol import Pid
from playground.session.verbs import StepVerb
from playground.teaching.compare.counterparts import pair_servers
from playground.teaching.compare.overview.answers import LaneAnswer, list_answers
from playground.teaching.compare.overview.marks import is_answered_between, list_marks
from playground.teaching.compare.overview.pills import ValuePill, choose_rows, list_pills, name_idle
from playground.teaching.compare.overview.standing import LaneStanding, Standing
from playground.teaching.compare.partition_status import BETWEEN_SIDES
from playground.text.english import format_count
from playground.text.styled_text import Line, line
from playground.views.partitions import node_list, partition_of

MAX_MESSAGE_KINDS = 3
"""More kinds of message than this are only counted together."""

Fill = Literal["card", "step", "alarm"]
"""The background of a box: plain, for a request that waits in a partition, or for a stale read."""

Sides = dict[str, tuple[Pid, ...]]


class SideBox(NamedTuple):
    """A side of a partition, or all of a lane that has none; then its `label` is "".

    is_between  it is no side, and has the nodes that reach several
    """

    label: str
    pills: Sequence[ValuePill]
    lines: Sequence[Line]
    fill: Fill
    is_between: bool = False


class LaneRow(NamedTuple):
    number: int
    name: str
    marks: Sequence[Line]
    boxes: Sequence[SideBox]

    @property
    def is_empty(self) -> bool:
        return not self.marks and not any(box.pills or box.lines for box in self.boxes)


def describe_lane(standing: Standing, index: int, asking: bool) -> LaneRow:
    """Return a lane's row. While a question is open, it has no verdict that is new."""
    lane = standing.lanes[index]
    partition = partition_of(lane.run.state.world)
    answers = list_answers(lane, asking)
    if partition.split:
        numbered = {f"side {n}": side for n, side in enumerate(partition.sides, 1)}
        sides = _align(numbered, lane.run.state.world, standing.lanes[0].run.state.world)
    else:
        sides = {"": partition.sides[0]}
    boxes = [_fill_box(standing, lane, label, pids, answers) for label, pids in sides.items()]
    if is_answered_between(lane, answers):
        between = _fill_box(standing, lane, BETWEEN_SIDES, partition.bridges, answers)
        boxes.append(between._replace(is_between=True))
    marks = [*list_marks(standing, index, answers, asking)]
    return LaneRow(index + 1, lane.run.title, marks, boxes)


def _align(sides: Sides, world: World, first: World) -> Sides:
    """Order a world's sides so that each stands below the side of the `first` lane with the same
    nodes, or else with the servers at the same positions.

    If they do not correspond one to one, their order stays.
    """
    above = partition_of(first).sides
    for paired in ({pid: pid for pid in world.nodes}, pair_servers(world, first)):
        # For each side, the positions of the sides above with which it shares a node.
        places = {
            label: [n for n, other in enumerate(above) if {*map(paired.get, side)} & {*other}]
            for label, side in sides.items()
        }
        if sorted(places.values()) == [[n] for n in range(len(sides))]:
            return {label: sides[label] for label in sorted(sides, key=places.__getitem__)}
    return sides


def _fill_box(
    standing: Standing,
    lane: LaneStanding,
    label: str,
    pids: Sequence[Pid],
    answers: Sequence[LaneAnswer],
) -> SideBox:
    """Return the box of some nodes. Where no client has news, it counts the messages instead."""
    own = [*_select_answers(standing, lane, pids, answers)]
    # A side, or a value that all clients share, says more than a client's name.
    is_anonymous = standing.is_anonymous and (lane.is_split or lane.whole.store is not None)
    lines = [_word_answer(each, is_anonymous) for each in own]
    if not (standing.has_partition or lane.has_clients_news):
        lines += _describe_traffic(lane)
    pills = [*list_pills(standing, lane, pids)]
    if lane.is_split and not standing.is_anonymous:
        pills += name_idle(lane, pids, own)
    if not (pills or lane.run.state.step):  # before anything happens, introduce the nodes
        pills = [ValuePill(line((pid, "dim"))) for pid in pids]
    paint = lane.run.track.hues.paint
    painted = [pill._replace(cells=paint(pill.cells)) for pill in pills]
    return SideBox(label, painted, [*map(paint, lines)], _choose_fill(standing, own))


def _select_answers(
    standing: Standing, lane: LaneStanding, pids: Sequence[Pid], answers: Sequence[LaneAnswer]
) -> Iterator[LaneAnswer]:
    """Yield the answers at these nodes. A node whose fields are shown needs no outputs too."""
    for answer in answers:
        here = [pid for pid in answer.pids if pid in pids]
        if not (answer.is_request or answer.waits):
            here = [pid for pid in here if not choose_rows(lane, pid, standing.shown_fields)]
        if here:
            yield answer._replace(pids=here)


def _choose_fill(standing: Standing, answers: Sequence[LaneAnswer]) -> Fill:
    if any(answer.is_stale for answer in answers):
        return "alarm"
    is_held_up = standing.has_partition and any(answer.waits for answer in answers)
    return "step" if is_held_up else "card"


def _word_answer(answer: LaneAnswer, is_anonymous: bool) -> Line:
    if is_anonymous and answer.is_request:
        return answer.cells
    return line((f"{node_list(answer.pids)}: ", "dim"), *answer.cells)


def _describe_traffic(lane: LaneStanding) -> Iterator[Line]:
    """Yield the messages between nodes that have arrived in a step."""
    run = lane.run
    first = max(run.before.step, run.track.start.step) + 1
    records = map(run.track.make_record, range(first, run.state.step + 1))
    arrived = (record for record in records if record.verb is StepVerb.DELIVER)
    counts = Counter(record.kind for record in arrived if record.src != record.dst)
    kinds = [f"{count} {kind}" for kind, count in counts.items()]
    if len(kinds) > MAX_MESSAGE_KINDS:
        kinds = [format_count(counts.total(), "message")]
    if kinds:
        yield line(("delivered: ", "dim"), ", ".join(kinds))
