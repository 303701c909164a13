"""What stands below a lane's name in the overview of a comparison.

These marks are short lines such as "✗ inconsistent", "cut p1>p2" or "6 messages": its verdicts, the
faults that the boxes of its sides do not show, and its cost. `standing` has all lanes at this step,
and `answers` are the requests and outputs in the lane's boxes. While `asking`, a question is open,
and only earlier verdicts are shown.
"""

from collections import Counter
from collections.abc import Iterator, Sequence

from playground.teaching.compare.costs import format_cost
from playground.teaching.compare.overview.answers import LaneAnswer, is_for_all, list_stale_reads
from playground.teaching.compare.overview.standing import LaneStanding, Standing
from playground.teaching.compare.partition_status import BETWEEN_SIDES
from playground.text.styled_text import Line, line
from playground.text.verdict import note_given_up
from playground.views.grouping import group_by
from playground.views.partitions import node_list, partition_of
from playground.views.property_rows import PropertyRow

INCONSISTENT = "✗ inconsistent"


def list_marks(
    standing: Standing, index: int, answers: Sequence[LaneAnswer], asking: bool
) -> Iterator[Line]:
    """Yield a lane's marks, the worst first. An open question gets none that is new."""
    lane = standing.lanes[index]
    failures = standing.recall_failures(index) if asking else lane.failures
    yield from _name_violations(standing, lane, failures, asking)
    if standing.has_partition and _is_judged_by_clients(lane, answers):
        yield from _judge_availability(standing.previous if asking else standing, index, answers)
    elif failures:
        yield from _name_stuck_goal(failures)
    elif not asking:
        if lane.is_split:
            yield from (_state_verdict(row, row.tag) for row in lane.unreached_goals[:1])
        yield from _name_contrast(standing, lane)
    yield from _describe_network(lane, answers)
    if standing.costs and not asking:
        yield line(format_cost(lane.run.state, standing.costs))


def _is_judged_by_clients(lane: LaneStanding, answers: Sequence[LaneAnswer]) -> bool:
    """Check whether the replies to a lane's clients say more than its goals.

    They do not for a proposal or a broadcast, which is answered at other nodes too.
    """
    if lane.whole.store:
        return True
    is_shared = any(is_for_all(request.input) for request in lane.run.state.requests)
    return not is_shared and any(answer.is_request for answer in answers)


def _name_violations(
    standing: Standing, lane: LaneStanding, failures: Sequence[PropertyRow], asking: bool
) -> Iterator[Line]:
    """Yield the violated properties. In a lesson on CAP, a stale read is just "inconsistent"."""
    violated = [row for row in failures if row.word == "violated"]
    if standing.is_about_cap and list_stale_reads(lane, asking):
        broken = lane.run.state.broken
        is_given_up = bool(broken) and all(each.given_up for each in broken)
        yield line((INCONSISTENT, "bad"), (note_given_up(is_given_up), "dim"))
    else:
        yield from (line((f"✗ {row.caption}", "bad"), (row.aside, "dim")) for row in violated)
    if violated and lane.run.state.outside and not asking:
        yield line(("! outside the model", "warn"))


def _name_stuck_goal(failures: Sequence[PropertyRow]) -> Iterator[Line]:
    """Yield the first goal that is stuck, unless a violation outweighs it."""
    first = failures[0]
    if first.word != "violated":
        yield _state_verdict(first, "bad")


def _state_verdict(row: PropertyRow, tag: str) -> Line:
    return line((f"{row.sign} {row.verdict.format_claim()}", tag))


def _judge_availability(
    known: Standing | None, index: int, answers: Sequence[LaneAnswer]
) -> Iterator[Line]:
    """Yield "unavailable" if a client waits, and the run shows that it will not be served.

    `known` is the standing that may be revealed, which for a question is the previous one.
    """
    if known is None or not any(answer.waits for answer in answers):
        return
    lane = known.lanes[index]
    if lane.is_stuck or (lane.whole.store and lane.retries_in_vain):
        yield line(("✗ unavailable", "warn"))


def _name_contrast(standing: Standing, lane: LaneStanding) -> Iterator[Line]:
    """Yield the property that the most other lanes violate, of those that this lane keeps."""
    summary = lane.summary
    goals = {goal for goal, _ in summary.goals}
    kept = summary.labels.keys() - goals - {*summary.broken}
    violated = (row.name for other in standing.lanes for row in other.summary.violations)
    for name, _ in Counter(name for name in violated if name in kept).most_common(1):
        yield line((f"✓ {summary.short_title(name)}", "good"))


def is_answered_between(lane: LaneStanding, answers: Sequence[LaneAnswer]) -> bool:
    """Return whether the nodes between the sides have answers, and so get a box of their own."""
    bridges = partition_of(lane.run.state.world).bridges
    return any(pid in bridges for answer in answers for pid in answer.pids)


def _describe_network(lane: LaneStanding, answers: Sequence[LaneAnswer]) -> Iterator[Line]:
    """Yield the faults that no box shows."""
    world = lane.run.state.world
    partition = partition_of(world)
    unboxed = () if is_answered_between(lane, answers) else partition.bridges
    for is_down, pids in group_by(world.down.__contains__, unboxed).items():
        yield line((f"{node_list(pids)} {'down' if is_down else BETWEEN_SIDES}", "dim"))
    if partition.links:
        yield line((f"cut {' '.join(partition.links)}", "warn"))
