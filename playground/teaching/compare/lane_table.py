"""The verdicts of a comparison in words, with a row for each lane.

It heads a comparison without a partition. The table is built as a list of columns, and has to fit a
terminal of any width. Its room is shared out in this order:

1. The names, which leave room for brief verdicts, but are not shortened below NAME_COLUMNS.
2. The properties that are violated, since those tell such lanes apart.
3. A column of outputs, or of costs if the step checks those.
4. The causes and the goals of the other verdicts.

A row that is still too long is cut at its end.
"""

from collections.abc import Iterable, Iterator, Sequence
from typing import Literal, get_args

from playground.catalog.comparison import Lane
from playground.session.playback.waivers import list_expected_failures
from playground.session.session import Session
from playground.teaching.compare.differences import join_facts, output_facts
from playground.teaching.compare.lanes import SideBySide
from playground.teaching.compare.summaries import LaneSummary, summarize
from playground.text.elision import elide_line
from playground.text.styled_text import Cell, Line, line, line_width, make_visible, width
from playground.text.verdict import Verdict
from playground.views.property_rows import group_rows, merge_verdicts, merge_violations

Column = list[Line]
"""A heading, and then a cell for each lane."""

Form = Literal["claim", "first subject", "scope", "word"]
FORMS: tuple[Form, ...] = get_args(Form)
"""How much of a verdict a cell states, the longest form first."""

GAP = 2

NAME_COLUMNS = 30
"""The width to which names are shortened before verdicts are."""

MIN_OUTPUT_COLUMNS = 16

MAX_TITLE_SHARE = 0.35
"""The share of the width that leaves room for a verdict between a title and a partition's wall."""


def draw_lane_table(
    lanes: SideBySide, chosen: int, columns: int, asking: bool = False
) -> list[Line]:
    """Return a heading and a row for each lane, with lane `chosen` (from 0) marked."""
    summaries = [summary.conceal(asking) for summary in list_summaries(lanes)]
    names = _tabulate_names(lanes, chosen, columns)
    forms = [_tabulate_verdicts(lanes, summaries, form) for form in FORMS]
    brief = forms[-1]

    room = columns + GAP  # no gap follows the last column
    name_room = max(room - _measure(brief), NAME_COLUMNS)
    names = [elide_line(name, name_room - GAP) for name in names]
    room -= _measure(names)
    results = _tabulate_results(lanes, summaries, asking)
    fullest = _choose_fitting(forms, room)
    violated = (cell for cell, lane in zip(fullest[1:], summaries, strict=True) if lane.violations)
    least = _measure([*brief, *violated])
    if not any(results[1:]) or room - least < MIN_OUTPUT_COLUMNS:
        return _join_columns([names, fullest], columns)
    fits_whole = _measure(results) <= room - least
    if not fits_whole and room - _measure(fullest) >= MIN_OUTPUT_COLUMNS:
        return _join_columns([names, fullest, results], columns)  # they are cut either way
    verdict_room = max(room - _measure(results), least)
    return _join_columns([names, _choose_fitting(forms, verdict_room), results], columns)


def list_summaries(lanes: SideBySide) -> list[LaneSummary]:
    """Return each lane's summary as the screen shows it, which in mid-lesson awaits no input."""
    summaries = lanes.rows[-1].views if lanes.rows else _summarize_start(lanes)
    if lanes.over or not all(turn.complete for turn in lanes.turns):
        return [*summaries.values()]
    expectations = lanes.rows[-1].expectations if lanes.rows else []
    deferred = []
    for name, summary in summaries.items():
        table = {each.what: each.expected for lane, each in expectations if lane == name}
        expected = list_expected_failures(lanes.sessions[name].properties, [table])
        deferred.append(summary.defer(expected))
    return deferred


def _summarize_start(lanes: SideBySide) -> dict[str, LaneSummary]:
    return {name: summarize(session) for name, session in lanes.sessions.items()}


def _tabulate_names(lanes: SideBySide, chosen: int, columns: int) -> Column:
    names = [line()]
    for index, lane in enumerate(lanes.lanes):
        names.append(name_lane(index, fit_title(lane, columns), "▶ " if index == chosen else "  "))
    return names


def _tabulate_verdicts(lanes: SideBySide, summaries: Sequence[LaneSummary], form: Form) -> Column:
    """Return a column with the verdicts of each lane."""
    column = [line(("properties", "dim"))]
    for summary, session in zip(summaries, lanes.sessions.values(), strict=True):
        verdicts = [*_list_verdicts(summary, session, form)]
        column.append(join_facts(verdicts, "  "))
    return column


def _tabulate_results(lanes: SideBySide, summaries: Sequence[LaneSummary], asking: bool) -> Column:
    """Return the lanes' costs, unless these might answer a question, or else their outputs."""
    if lanes.rows and lanes.rows[-1].costs and not asking:
        return [line(("cost so far", "dim")), *map(line, lanes.rows[-1].costs.values())]
    outputs = (join_facts(output_facts(summary), "; ") for summary in summaries)
    return [line(("last outputs", "dim")), *outputs]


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


def fit_title(lane: Lane, columns: int) -> str:
    """Return a lane's title if a screen of this width has room for it, or else a shorter name."""
    fits = width(lane.heading) <= max(columns * MAX_TITLE_SHARE, width(lane.name))
    return lane.heading if fits else lane.name


def name_lane(index: int, name: str, mark: str) -> Line:
    """Return a lane's name after the key that selects it. A visible `mark` highlights both."""
    key = f"{mark}{index + 1} "
    if mark.strip():
        return line((key, "key"), (make_visible(name), "key"))
    return line((key, "dim"), (make_visible(name), "name"))


def _list_verdicts(lane: LaneSummary, session: Session, form: Form) -> Iterator[Cell]:
    """Yield a lane's verdicts, worst first."""
    for verdict in merge_violations(lane.violations):
        yield _format_verdict(verdict, form), "bad"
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
        "scope": verdict.format_word() + verdict.aside,
        "word": verdict.word + verdict.aside,
    }
    return f"{verdict.sign} {texts[form]}"


def _list_good_news(lane: LaneSummary) -> Iterator[Cell]:
    """Yield the verdicts of a lane in which nothing has failed."""
    words = {row.word for row in lane.goal_rows}
    if lane.violations or not words <= {"open", "reached"}:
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
