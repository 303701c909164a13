"""Describes how the lanes of a comparison differ, in one line per lane.

Each difference is a short text with its style, as in ("p1 waits", "warn").
"""

from collections.abc import Iterable, Iterator, Sequence

from playground.teaching.compare.summaries import ComparisonRow, LaneSummary
from playground.text.styled_text import Cell, Line, line, make_visible
from playground.views.grouping import group_by_fact
from playground.views.property_rows import (
    WAIVED_VERDICT,
    PropertyRow,
    group_rows,
    merge_verdicts,
    merge_violations,
)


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
    yield from violation_facts(lane)
    if waiting := lane.partition_status.waiting:
        yield f"{', '.join(waiting)} {'waits' if len(waiting) == 1 else 'wait'}", "warn"
    # To the clients of a register, a wait or a violation says all that its goals could.
    is_register = bool(lane.partition_status.totals)
    if not (is_register and (waiting or lane.broken)):
        yield from goal_facts(_select_goals(lane, lanes))
    for command in lane.refused:
        yield f"refused: {command}", "refusal"


def _select_goals(lane: LaneSummary, lanes: Sequence[LaneSummary]) -> Iterator[PropertyRow]:
    """Yield a lane's goals that are stuck, or that have another word in another lane."""
    words = {(row.name, row.word) for other in lanes for row in other.goal_rows}
    for row in lane.goal_rows:
        if row.has_failed or any(name == row.name and word != row.word for name, word in words):
            yield row


def violation_facts(lane: LaneSummary) -> Iterator[Cell]:
    for verdict in merge_violations(lane.violations):
        yield verdict.format_claim(), "bad"
    if lane.waived:
        yield f"{WAIVED_VERDICT}: {', '.join(map(lane.short_title, lane.waived))}", "dim"


def goal_facts(rows: Iterable[PropertyRow]) -> list[Cell]:
    return [(merge_verdicts(group).format_claim(), group[0].tag) for group in group_rows(rows)]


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
