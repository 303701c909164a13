"""Describes how the lanes of a comparison differ, in one line per lane.

A *lane* is one protocol's run. A *fact* is a short text with its style, as in ("p1 waits", "warn").
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from playground.teaching.compare.summaries import ComparisonRow, LaneSummary
from playground.teaching.compare.verdict_table import VERDICT_TAGS
from playground.text.styled_text import Cell, Line, line, make_visible
from playground.views.grouping import group_by_fact
from playground.views.property_rows import WAIVED_VERDICT


def describe_differences(row: ComparisonRow) -> list[Line]:
    """Return the verdicts that distinguish the lanes or, if none do, their outputs."""
    lanes = [*row.views.values()]
    verdicts = [tuple(_verdict_facts(lane, lanes)) for lane in lanes]
    if not row.differs:
        shared = *verdicts[0], *output_facts(lanes[0])
        return [_format_line("No difference", shared, "no output yet")]
    if len({*verdicts}) == 1:
        facts = [output_facts(lane) for lane in lanes]
        nothing = "no output yet"
    else:
        facts = verdicts
        has_violation = any(lane.broken for lane in lanes)
        nothing = "nothing is violated" if has_violation else "nothing is blocked"
    return [_format_line(name, own, nothing) for name, own in zip(row.views, facts, strict=True)]


def _verdict_facts(lane: LaneSummary, lanes: Sequence[LaneSummary]) -> Iterator[Cell]:
    if lane.alarms:
        yield f"{', '.join(map(lane.short_title, lane.alarms))}: violated", "bad"
    if lane.waived:
        yield f"{', '.join(map(lane.short_title, lane.waived))}: {WAIVED_VERDICT}", "dim"
    if waiting := lane.partition_status.waiting:
        yield f"{', '.join(waiting)} {'waits' if len(waiting) == 1 else 'wait'}", "warn"
    # To the clients of a register, a wait or a violation says all that its goals could.
    is_register = bool(lane.partition_status.totals)
    if not (is_register and (waiting or lane.broken)):
        yield from _goal_facts(lane, lanes)
    for command in lane.refused:
        yield f"refused: {command}", "refusal"


def _goal_facts(lane: LaneSummary, lanes: Sequence[LaneSummary]) -> Iterator[Cell]:
    """Yield a lane's goals that are stuck, or that have another verdict in another lane."""
    for goal, word in lane.goals:
        differs = any(dict(other.goals).get(goal, word) != word for other in lanes)
        is_stuck = word not in VERDICT_TAGS  # those are "reached", "holds" and "open"
        if differs or is_stuck:
            yield f"{lane.short_title(goal)}: {word}", VERDICT_TAGS.get(word, "bad")


def output_facts(lane: LaneSummary) -> tuple[Cell, ...]:
    return tuple((f"{who} {what}", "") for who, what in group_by_fact(lane.output_labels))


def _format_line(name: str, facts: Sequence[Cell], nothing: str) -> Line:
    """Return a name with its facts, or with the words `nothing` if it has none."""
    listed = join_facts(facts, "; ") if facts else line((nothing, "dim"))
    return line((f"{make_visible(name)}: ", "strong"), *listed)


def join_facts(facts: Sequence[Cell], separator: str) -> Line:
    cells: list[Cell] = []
    for text, tag in facts:
        cells += [(make_visible(text), tag), (separator, "dim")]
    return line(*cells[:-1])
