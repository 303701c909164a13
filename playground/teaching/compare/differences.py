"""Describes how the lanes of a comparison differ, in one line per lane."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from playground.teaching.compare.lanes import ComparisonRow, LaneSummary
from playground.teaching.compare.verdict_table import VERDICT_TAGS
from playground.text.styled_text import Cell, Line, line, make_visible
from playground.views.view import WAIVED_VERDICT, group_by_fact


def describe_differences(row: ComparisonRow) -> list[Line]:
    """Return the verdicts that distinguish the lanes or, if none do, their outputs."""
    lanes = [*row.views.values()]
    facts = [(*_verdict_facts(lane, lanes),) for lane in lanes]
    if not row.differs:
        return [
            _format_line("No difference", (*facts[0], *output_facts(lanes[0])), "no output yet")
        ]
    nothing = f"nothing is {'violated' if any(lane.broken for lane in lanes) else 'blocked'}"
    if len({*facts}) == 1:
        facts = [output_facts(lane) for lane in lanes]
        nothing = "no output yet"
    return [
        _format_line(name, cells, nothing) for name, cells in zip(row.views, facts, strict=True)
    ]


def _verdict_facts(lane: LaneSummary, lanes: Sequence[LaneSummary]) -> Iterator[Cell]:
    if lane.alarms:
        yield f"{', '.join(map(lane.short_title, lane.alarms))}: violated", "bad"
    if lane.waived:
        yield f"{', '.join(map(lane.short_title, lane.waived))}: {WAIVED_VERDICT}", "dim"
    if waiting := lane.partition_status.waiting:
        yield f"{', '.join(waiting)} {'waits' if len(waiting) == 1 else 'wait'}", "warn"
    # That is all that matters to the clients of a register.
    sufficient = lane.partition_status.totals and (waiting or lane.broken)
    for goal, word in () if sufficient else lane.goals:
        differs = any(dict(other.goals).get(goal, word) != word for other in lanes)
        if differs or word not in VERDICT_TAGS:
            yield f"{lane.short_title(goal)}: {word}", VERDICT_TAGS.get(word, "bad")
    for command in lane.refused:
        yield f"refused: {command}", "refusal"


def output_facts(lane: LaneSummary) -> tuple[Cell, ...]:
    return tuple((f"{who} {what}", "") for who, what in group_by_fact(lane.output_labels))


def _format_line(name: str, facts: Sequence[Cell], nothing: str) -> Line:
    cells = [cell for text, tag in facts for cell in ((make_visible(text), tag), ("; ", "dim"))]
    return line((f"{make_visible(name)}: ", "strong"), *cells[:-1] or [(nothing, "dim")])
