"""The verdicts of a comparison in words, with a row for each lane.

The table is built as a list of columns, and has to fit a terminal of any width. Its room is shared
out in this order:

1. The phases of a partition. Early ones are left out if they do not fit even beside shortened names
   and verdicts.
2. The names, which leave room for brief verdicts, but are not shortened below NAME_COLUMNS.
3. The verdicts, each with its cause and its properties as far as they fit.
4. A column of outputs, if there are no phases.

A row that is still too long is cut at its end.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import Literal, get_args

from playground.session.session import Session
from playground.teaching.compare.differences import join_facts, output_facts
from playground.teaching.compare.lanes import SideBySide
from playground.teaching.compare.summaries import LaneSummary, summarize
from playground.teaching.compare.verdict_table import Service, tabulate_phases
from playground.text.elision import elide_line
from playground.text.styled_text import Cell, Line, line, line_width, make_visible
from playground.text.verdict import Verdict
from playground.views.property_rows import group_rows, merge_verdicts

Column = list[Line]
"""A heading, and then a cell for each lane."""

Form = Literal["claim", "first subject", "scope", "word"]
FORMS: tuple[Form, ...] = get_args(Form)
"""How much of a verdict a cell states, the longest form first."""

GAP = 2

NAME_COLUMNS = 30
VERDICT_COLUMNS = 22
"""The widths to which names and verdicts are shortened before early phases are left out."""

MIN_VERDICT_COLUMNS = 14
"""The width to which verdicts are shortened to keep two phases: both sides of a partition."""

MIN_OUTPUT_COLUMNS = 16

SERVICE_WORDS: dict[Service, Cell] = {
    (True, True): ("✓ both", "good"),
    (True, None): ("✓ available", "good"),
    (None, True): ("✓ consistent", "good"),
    (False, True): ("✗ unavailable", "bad"),
    (False, None): ("✗ unavailable", "bad"),
    (True, False): ("✗ inconsistent", "bad"),
    (None, False): ("✗ inconsistent", "bad"),
    (False, False): ("✗ neither", "bad"),
    (None, None): ("–", "dim"),
}
"""The cell for each pair (available, consistent). None means that there is no verdict on it."""


def draw_lane_table(
    lanes: SideBySide, chosen: int, columns: int, asking: bool = False
) -> list[Line]:
    """Return a heading and a row for each lane, with lane `chosen` (from 0) marked.

    Registers get a column for each phase of a partition, and other protocols one for their outputs.
    """
    summaries = [summary.conceal(asking) for summary in _list_summaries(lanes)]
    phases = _tabulate_services(lanes)
    names = _tabulate_names(lanes, chosen, "  available, consistent?" if phases else "")
    # The phases already tell what clients notice, so the worst news is enough beside them.
    max_verdicts = 1 if phases else None
    forms = [_tabulate_verdicts(lanes, summaries, max_verdicts, form) for form in FORMS]
    brief = forms[-1]

    room = columns + GAP  # no gap follows the last column
    phases = _keep_last_phases(phases, brief, room - min(_measure(names), NAME_COLUMNS))
    name_room = max(room - _measure_all([*phases, brief]), NAME_COLUMNS)
    names = [elide_line(name, name_room - GAP) for name in names]
    room -= _measure_all([names, *phases])
    verdicts = _choose_fitting(forms, room)
    room -= _measure(verdicts)

    table = [names, *phases, verdicts]
    if not phases and room >= MIN_OUTPUT_COLUMNS:
        outputs = [join_facts(output_facts(summary), "; ") for summary in summaries]
        if any(outputs):
            table.append([line(("last outputs", "dim")), *outputs])
    return _join_columns(table, columns)


def _list_summaries(lanes: SideBySide) -> list[LaneSummary]:
    if lanes.rows:
        return [*lanes.rows[-1].views.values()]
    return [summarize(session) for session in lanes.sessions.values()]


def _tabulate_names(lanes: SideBySide, chosen: int, heading: str) -> Column:
    names = [line((heading, "dim"))]
    for index, name in enumerate(lanes.sessions):
        names.append(name_lane(index, name, "▶ " if index == chosen else "  "))
    return names


def _tabulate_services(lanes: SideBySide) -> list[Column]:
    """Return a column for each phase of a partition, or none unless all lanes are registers."""
    return [
        [line((phase, "dim")), *(line(SERVICE_WORDS[each]) for each in services)]
        for phase, services in tabulate_phases(lanes)
    ]


def _tabulate_verdicts(
    lanes: SideBySide, summaries: Sequence[LaneSummary], max_verdicts: int | None, form: Form
) -> Column:
    """Return a column with the worst verdicts of each lane, or all if `max_verdicts` is None."""
    column = [line(("properties", "dim"))]
    for summary, session in zip(summaries, lanes.sessions.values(), strict=True):
        verdicts = [*_list_verdicts(summary, session, form)]
        column.append(join_facts(verdicts[:max_verdicts], "  "))
    return column


def _keep_last_phases(phases: list[Column], verdicts: Column, room: int) -> list[Column]:
    """Leave out early phases until the others fit beside the verdicts. The last always stays."""
    while len(phases) > 1:
        shortened = VERDICT_COLUMNS if len(phases) > 2 else MIN_VERDICT_COLUMNS
        if _measure_all(phases) + min(_measure(verdicts), shortened) <= room:
            break
        phases = phases[1:]
    return phases


def _choose_fitting(forms: Sequence[Column], room: int) -> Column:
    """Return the first form of each cell that fits, or else its last."""
    return [
        next((cell for cell in cells if _measure([cell]) <= room), cells[-1])
        for cells in zip(*forms, strict=True)
    ]


def _join_columns(table: Sequence[Column], columns: int) -> list[Line]:
    """Return the rows of a table. With room to spare, its gaps are up to twice as wide."""
    spare = max(columns - _measure_all(table), 0)
    wider = " " * min(spare // len(table), GAP)
    *leading, last = table
    padded = [[_pad(cell, _measure(column)) + line(wider) for cell in column] for column in leading]
    return [elide_line(sum(row, ()), columns) for row in zip(*padded, last, strict=True)]


def name_lane(index: int, name: str, mark: str) -> Line:
    """Return a lane's name after the key that selects it. A visible `mark` highlights both."""
    key = f"{mark}{index + 1} "
    if mark.strip():
        return line((key, "key"), (make_visible(name), "key"))
    return line((key, "dim"), (make_visible(name), "name"))


def _list_verdicts(lane: LaneSummary, session: Session, form: Form) -> Iterator[Cell]:
    """Yield a lane's verdicts, worst first."""
    if lane.violation:
        yield _format_verdict(lane.violation, form), "bad"
    missed = (row for row in lane.goal_rows if row.is_missed)
    for group in group_rows(missed):
        yield _format_verdict(merge_verdicts(group), form), group[0].tag
    if session.outside():
        yield "! assumption" if form == "word" else "! outside the model", "warn"
    yield from _list_good_news(lane)


def _format_verdict(verdict: Verdict, form: Form) -> str:
    texts = {
        "claim": verdict.format_claim(),
        "first subject": verdict._replace(subjects=verdict.subjects[:1]).format_claim(),
        "scope": verdict.format_word(),
        "word": verdict.word,
    }
    return f"{verdict.sign} {texts[form]}"


def _list_good_news(lane: LaneSummary) -> Iterator[Cell]:
    """Yield the verdicts of a lane in which nothing has failed."""
    words = {row.word for row in lane.goal_rows}
    if lane.alarms or not words <= {"open", "reached"}:
        return
    yield "✓ safe", "good"
    if "open" in words:
        yield "… goals open", "warn"
    elif words:
        yield "✓ goals reached", "good"


def _measure(column: Column) -> int:
    """Return the width of a column with the gap after it."""
    return max(map(line_width, column)) + GAP


def _measure_all(table: Iterable[Column]) -> int:
    return sum(map(_measure, table))


def _pad(cells: Line, columns: int) -> Line:
    return line(*cells, " " * (columns - line_width(cells)))
