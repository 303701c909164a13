"""The verdicts of a comparison in words, with a row for each lane."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from functools import lru_cache

from playground.session.outlook import foresee
from playground.session.session import Session
from playground.session.state import State
from playground.session.verdicts import run_to_end
from playground.teaching.compare.differences import output_facts
from playground.teaching.compare.lanes import LaneSummary, SideBySide, summarize
from playground.teaching.compare.verdict_table import Service, tabulate_phases
from playground.text.elision import elide_line
from playground.text.styled_text import Cell, Line, line, line_width, make_visible
from playground.views.partitions import node_list
from playground.views.progress import list_cut_off, list_unanswerable, qualify_rows
from playground.views.view import VERDICT_SYMBOLS, property_rows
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


def draw_lane_table(lanes: SideBySide, chosen: int, columns: int) -> list[Line]:
    """Return a heading and a row for each lane, with lane `chosen` (from 0) marked.

    Registers get a column for each phase of a partition, and other protocols one for their outputs.
    """
    sessions = lanes.sessions
    views = [*(lanes.rows[-1].views.values() if lanes.rows else map(summarize, sessions.values()))]
    phases = [
        [line((name, "dim")), *(line(SERVICE_WORDS[each]) for each in services)]
        for name, services in tabulate_phases(lanes)
    ]
    names = [line(("  available, consistent?" if phases else "", "dim"))]
    names += [name_lane(n, name, "▶ " if n == chosen else "  ") for n, name in enumerate(sessions)]
    brief, full = (
        [[*list_verdicts(*each, named)] for each in zip(views, sessions.values(), strict=True)]
        for named in (False, True)
    )
    # The phases already tell what clients notice, so the worst news is enough beside them.
    verdicts = [
        line(("properties", "dim")),
        *(_join(v[: 1 if phases else None], "  ") for v in brief),
    ]
    room = columns + GAP - min(_measure(names), NAME_COLUMNS)
    while phases[1:]:
        needed = min(_measure(verdicts), VERDICT_COLUMNS if phases[2:] else MIN_VERDICT_COLUMNS)
        if sum(map(_measure, phases)) + needed <= room:
            break
        del phases[0]
    room = columns + GAP - _measure(verdicts) - sum(map(_measure, phases))
    names = [elide_line(name, max(room, NAME_COLUMNS) - GAP) for name in names]
    table = [names, *phases, verdicts]
    room = columns + GAP - sum(map(_measure, table[:-1]))
    for n, facts in enumerate(full, start=1):
        named = _join(facts[: 1 if phases else None], "  ")
        verdicts[n] = named if _measure([named]) <= room else verdicts[n]
    if not phases:
        outputs = [_join(output_facts(view), "; ") for view in views]
        if any(outputs) and room - _measure(verdicts) >= MIN_OUTPUT_COLUMNS:
            table.append([line(("last outputs", "dim")), *outputs])
    gap = " " * min(max(columns - sum(map(_measure, table)), 0) // len(table), GAP)
    padded = [
        [_pad(cell, _measure(column)) + line(gap) for cell in column] for column in table[:-1]
    ]
    return [elide_line(sum(row, ()), columns) for row in zip(*padded, table[-1], strict=True)]


def name_lane(index: int, name: str, mark: str) -> Line:
    """Return a lane's name after the key that selects it. A visible `mark` highlights both."""
    tags = ("key", "key") if mark.strip() else ("dim", "name")
    return line(*zip((f"{mark}{index + 1} ", make_visible(name)), tags, strict=True))


def list_verdicts(lane: LaneSummary, session: Session, named: bool) -> Iterator[Cell]:
    """Yield a lane's verdicts, worst first. With `named`, they name the failed properties."""

    def name_all(titles: Iterable[str]) -> str:
        return f"{', '.join(titles)}: " if named else ""

    if lane.alarms:
        shown = find_violation(session.state)  # the one that the lane's cards are about
        names = sorted(lane.alarms, key=lambda name: not (shown and name == shown.property))
        yield f"✗ {name_all(map(lane.short_title, names))}violated", "bad"
    for word in ("blocked", "livelock"):
        if goals := [lane.short_title(goal) for goal, verdict in lane.goals if verdict == word]:
            text, tag = _qualify_goals(session, session.state)[word]
            yield f"{VERDICT_SYMBOLS[word]} {name_all(goals)}{text}", tag
    if session.outside():
        yield "! outside the model" if named else "! assumption", "warn"
    words = {word for _, word in lane.goals}
    if not lane.alarms and words <= {"open", "reached"}:
        yield "✓ safe", "good"
        if words:
            yield ("… goals open", "warn") if "open" in words else ("✓ goals reached", "good")


@lru_cache(maxsize=16)
def _qualify_goals(session: Session, state: State) -> dict[str, Cell]:
    """Return each verdict of a lane with whom it affects, as far as a column has room for that."""
    words = session.verdicts()
    outlook = run_to_end(foresee(state, session.properties, list_cut_off(state), words))
    asking = dict.fromkeys(request.pid for request in list_unanswerable(state, outlook))
    # A node that is down waits for nothing: it is what the others wait for.
    if waiting := node_list(pid for pid in asking if pid not in state.world.down):
        return {word: (f"{word} for {waiting}", "bad") for word in words.values()}
    rows = qualify_rows(property_rows(session, words), state, outlook._replace(unanswered=()))
    return {row.word: (row.verdict[0], "bad") if asking else row.verdict for row in rows}


def _join(facts: Sequence[Cell], between: str) -> Line:
    cells = [cell for text, tag in facts for cell in ((make_visible(text), tag), (between, "dim"))]
    return line(*cells[:-1])


def _measure(column: Column) -> int:
    return max(map(line_width, column)) + GAP


def _pad(cells: Line, columns: int) -> Line:
    return line(*cells, " " * (columns - line_width(cells)))
