"""The verdicts of a comparison in words, with a row for each lane.

The table is built as a list of columns, and has to fit a terminal of any width. Its room is shared
out in this order:

1. The phases of a partition. Early ones are left out if they do not fit even beside shortened names
   and verdicts.
2. The names, which leave room for brief verdicts, but are not shortened below NAME_COLUMNS.
3. The verdicts, each of which names its properties if that fits.
4. A column of outputs, if there are no phases.

A row that is still too long is cut at its end.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from functools import lru_cache

from playground.session.outlook import foresee
from playground.session.session import Session
from playground.session.state import State
from playground.session.verdicts import run_to_end
from playground.teaching.compare.differences import join_facts, output_facts
from playground.teaching.compare.lanes import SideBySide
from playground.teaching.compare.summaries import LaneSummary, summarize
from playground.teaching.compare.verdict_table import Service, tabulate_phases
from playground.text.elision import elide_line
from playground.text.styled_text import Cell, Line, line, line_width, make_visible
from playground.views.partitions import node_list
from playground.views.progress import list_cut_off, list_unanswerable, qualify_rows
from playground.views.property_rows import VERDICT_SYMBOLS, property_rows
from playground.views.violation import find_violation

Column = list[Line]
"""A heading, and then a cell for each lane."""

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


def draw_lane_table(lanes: SideBySide, chosen: int, columns: int) -> list[Line]:
    """Return a heading and a row for each lane, with lane `chosen` (from 0) marked.

    Registers get a column for each phase of a partition, and other protocols one for their outputs.
    """
    summaries = _list_summaries(lanes)
    phases = _tabulate_services(lanes)
    names = _tabulate_names(lanes, chosen, "  available, consistent?" if phases else "")
    # The phases already tell what clients notice, so the worst news is enough beside them.
    max_verdicts = 1 if phases else None
    brief = _tabulate_verdicts(lanes, summaries, max_verdicts, named=False)
    full = _tabulate_verdicts(lanes, summaries, max_verdicts, named=True)

    room = columns + GAP  # no gap follows the last column
    phases = _keep_last_phases(phases, brief, room - min(_measure(names), NAME_COLUMNS))
    name_room = max(room - _measure_all([*phases, brief]), NAME_COLUMNS)
    names = [elide_line(name, name_room - GAP) for name in names]
    room -= _measure_all([names, *phases])
    verdicts = _choose_fitting(full, brief, room)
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
    lanes: SideBySide, summaries: Sequence[LaneSummary], max_verdicts: int | None, named: bool
) -> Column:
    """Return a column with the worst verdicts of each lane, or all if `max_verdicts` is None."""
    column = [line(("properties", "dim"))]
    for summary, session in zip(summaries, lanes.sessions.values(), strict=True):
        verdicts = [*list_verdicts(summary, session, named)]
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


def _choose_fitting(full: Column, brief: Column, room: int) -> Column:
    """Return the `full` form of each cell if it fits, and otherwise the `brief` one."""
    pairs = zip(full, brief, strict=True)
    return [long if _measure([long]) <= room else short for long, short in pairs]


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


def list_verdicts(lane: LaneSummary, session: Session, named: bool) -> Iterator[Cell]:
    """Yield a lane's verdicts, worst first. With `named`, they name the failed properties."""

    def name_all(properties: Iterable[str]) -> str:
        return f"{', '.join(map(lane.short_title, properties))}: " if named else ""

    if lane.alarms:
        yield f"✗ {name_all(_order_alarms(lane, session))}violated", "bad"
    for word in ("blocked", "livelock"):
        if goals := [goal for goal, verdict in lane.goals if verdict == word]:
            text, tag = _qualify_goals(session, session.state)[word]
            yield f"{VERDICT_SYMBOLS[word]} {name_all(goals)}{text}", tag
    if session.outside():
        yield "! outside the model" if named else "! assumption", "warn"
    yield from _list_good_news(lane)


def _order_alarms(lane: LaneSummary, session: Session) -> list[str]:
    """Return the violated properties, first the one that the lane's cards are about."""
    shown = find_violation(session.state)
    first = shown.property if shown else None
    return sorted(lane.alarms, key=lambda name: name != first)


def _list_good_news(lane: LaneSummary) -> Iterator[Cell]:
    """Yield the verdicts of a lane in which nothing has failed."""
    words = {word for _, word in lane.goals}
    if lane.alarms or not words <= {"open", "reached"}:
        return
    yield "✓ safe", "good"
    if "open" in words:
        yield "… goals open", "warn"
    elif words:
        yield "✓ goals reached", "good"


@lru_cache(maxsize=16)
def _qualify_goals(session: Session, state: State) -> dict[str, Cell]:
    """Return the text for each verdict on a goal, such as "blocked for c1".

    It names the nodes whose requests will never be answered, if there are any. This simulates the
    run ahead, and so is cached by `state`.
    """
    verdicts = session.verdicts()
    outlook = run_to_end(foresee(state, session.properties, list_cut_off(state), verdicts))
    unanswered = dict.fromkeys(request.pid for request in list_unanswerable(state, outlook))
    # A node that is down waits for nothing: it is what the others wait for.
    if waiting := node_list(pid for pid in unanswered if pid not in state.world.down):
        return {word: (f"{word} for {waiting}", "bad") for word in verdicts.values()}
    # Any request left is at a node that is down. Without it, the verdict names the circumstances.
    without_requests = outlook._replace(unanswered=())
    qualified: dict[str, Cell] = {}
    for row in qualify_rows(property_rows(session, verdicts), state, without_requests):
        text, tag = row.verdict
        qualified[row.word] = text, "bad" if unanswered else tag
    return qualified


def _measure(column: Column) -> int:
    """Return the width of a column with the gap after it."""
    return max(map(line_width, column)) + GAP


def _measure_all(table: Iterable[Column]) -> int:
    return sum(map(_measure, table))


def _pad(cells: Line, columns: int) -> Line:
    return line(*cells, " " * (columns - line_width(cells)))
