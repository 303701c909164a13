"""The verdicts of a comparison in words, with a row for each lane."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from playground.teaching.compare.differences import output_facts
from playground.teaching.compare.lanes import LaneSummary, SideBySide, summarize
from playground.teaching.compare.verdict_table import VERDICT_TAGS, Service, tabulate_phases
from playground.text.elision import elide_line
from playground.text.styled_text import Cell, Line, line, line_width, make_visible
from playground.views.view import VERDICT_SYMBOLS

Column = list[Line]
"""A heading, and then a cell for each lane."""

GAP = 2

MIN_NAME_COLUMNS, MIN_OUTPUT_COLUMNS = 20, 12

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

    Partitioned registers get a column for each phase, and other protocols one for their outputs.
    """
    sessions = lanes.sessions
    views = [*(lanes.rows[-1].views.values() if lanes.rows else map(summarize, sessions.values()))]
    phases = [
        [line((name, "dim")), *(line(SERVICE_WORDS[each]) for each in services)]
        for name, services in tabulate_phases(lanes)
        if name != "overall"
    ]
    names = [line(("   Available? Consistent?" if phases else "", "dim"))]
    names += [name_lane(n, name, n == chosen) for n, name in enumerate(sessions)]
    outside = [bool(session.outside()) for session in sessions.values()]
    brief, full = (
        [_join(_list_verdicts(*each, named), "  ") for each in zip(views, outside, strict=True)]
        for named in (False, True)
    )
    room = columns - _measure(brief)
    while phases[1:] and sum(map(_measure, phases)) + MIN_NAME_COLUMNS + GAP > room:
        del phases[0]
    room -= sum(map(_measure, phases))
    names = [elide_line(name, max(room - GAP, MIN_NAME_COLUMNS)) for name in names]
    room = columns - sum(map(_measure, (names, *phases)))
    verdicts = [line(("properties", "dim"))]
    verdicts += (
        brief if phases else [_choose(*each, room) for each in zip(full, brief, strict=True)]
    )
    table = [names, *phases, verdicts]
    outputs = [_join(output_facts(view), "; ") for view in views]
    if not phases and any(outputs) and room - _measure(verdicts) >= MIN_OUTPUT_COLUMNS:
        table.append([line(("last outputs", "dim")), *outputs])
    gap = " " * min(max(columns - sum(map(_measure, table)), 0) // len(table), GAP)
    padded = [
        [_pad(cell, _measure(column)) + line(gap) for cell in column] for column in table[:-1]
    ]
    return [elide_line(sum(row, ()), columns) for row in zip(*padded, table[-1], strict=True)]


def name_lane(index: int, name: str, chosen: bool) -> Line:
    """Return a lane's name after the key that selects it."""
    mark = f" {'▶' if chosen else ' '} {index + 1} "
    return line(
        (mark, "key" if chosen else "dim"), (make_visible(name), "key" if chosen else "name")
    )


def _list_verdicts(lane: LaneSummary, outside: bool, named: bool) -> Iterator[Cell]:
    """Yield the violations, the goals that are furthest from being reached, and a broken model."""
    if lane.broken:
        names = ", ".join(map(lane.short_title, lane.broken)) if named else len(lane.broken)
        yield f"✗ {names} violated", "bad"
    elif named or not lane.goals:
        yield "✓ safe so far", "good"
    for word in ("blocked", "livelock", "open", "reached"):
        if goals := [lane.short_title(goal) for goal, verdict in lane.goals if verdict == word]:
            if named or not lane.broken or word not in VERDICT_TAGS:
                about = f"{', '.join(goals)}:" if named else "goal" + "s" * (len(goals) > 1)
                yield f"{VERDICT_SYMBOLS[word]} {about} {word}", VERDICT_TAGS.get(word, "bad")
            break
    if outside:
        yield "! outside the model", "warn"


def _choose(full: Line, brief: Line, columns: int) -> Line:
    return full if line_width(full) <= columns else brief


def _join(facts: Iterator[Cell] | Sequence[Cell], between: str) -> Line:
    cells = [cell for text, tag in facts for cell in ((make_visible(text), tag), (between, "dim"))]
    return line(*cells[:-1])


def _measure(column: Column) -> int:
    return max(map(line_width, column)) + GAP


def _pad(cells: Line, columns: int) -> Line:
    return line(*cells, " " * (columns - line_width(cells)))
