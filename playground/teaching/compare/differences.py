"""Describes how the lanes of a comparison differ, in one line per lane."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from playground.teaching.compare.lane_view import TAGS
from playground.teaching.compare.lanes import ComparisonRow, LaneSummary
from playground.text.styled_text import Cell, Line, line, visible
from playground.views.view import at_once


def differences(row: ComparisonRow) -> list[Line]:
    """Return the verdicts that distinguish the lanes or, if none do, their outputs."""
    lanes = [*row.views.values()]
    facts = [(*_verdicts(lane, lanes),) for lane in lanes]
    if not row.differs:
        return [_line("No difference", (*facts[0], *_outputs(lanes[0])), "no output yet")]
    nothing = f"nothing is {'violated' if any(lane.broken for lane in lanes) else 'blocked'}"
    if len({*facts}) == 1:
        facts, nothing = [_outputs(lane) for lane in lanes], "no output yet"
    return [_line(name, cells, nothing) for name, cells in zip(row.views, facts, strict=True)]


def _verdicts(lane: LaneSummary, lanes: Sequence[LaneSummary]) -> Iterator[Cell]:
    if lane.broken:
        yield f"{', '.join(map(lane.short_title, lane.broken))} violated", "bad"
    if waiting := lane.partition_status.waiting:
        yield f"{', '.join(waiting)} {'waits' if len(waiting) == 1 else 'wait'}", "warn"
    sufficient = lane.partition_status.totals and (
        waiting or lane.broken
    )  # all that matters to clients
    for goal, word in () if sufficient else lane.goals:
        if word not in TAGS or any(dict(other.goals).get(goal, word) != word for other in lanes):
            yield f"{lane.short_title(goal)}: {word}", TAGS.get(word, "bad")
    for command in lane.refused:
        yield f"refused: {command}", "refusal"


def _outputs(lane: LaneSummary) -> tuple[Cell, ...]:
    return tuple((f"{who} {what}", "") for who, what in at_once(lane.outputs))


def _line(name: str, facts: Sequence[Cell], nothing: str) -> Line:
    cells = [cell for text, tag in facts for cell in ((visible(text), tag), ("; ", "dim"))]
    return line((f"{visible(name)}: ", "strong"), *cells[:-1] or [(nothing, "dim")])
