"""The verdicts of all lanes of a comparison, as one table for an audience."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import NamedTuple

from playground.session.session import Session
from playground.session.verdicts import Status
from playground.teaching.compare.lane_view import VERDICT_TAGS
from playground.teaching.compare.lanes import SideBySide
from playground.teaching.compare.partition_status import phases
from playground.text.property_names import short_titles
from playground.text.styled_text import Line, line, make_visible, pad, width
from playground.views.view import VERDICT_SYMBOLS


class VerdictTable(NamedTuple):
    """A table of verdicts with a column per lane.

    about  the legend for the symbols in a cell; "" if they need none
    rows   for each row its name, its cells in full, and its cells as symbols only
    """

    about: str
    rows: Sequence[tuple[str, Sequence[Line], Sequence[Line]]]

    @property
    def alike(self) -> bool:
        """Whether every verdict is the same in all lanes."""
        return all(len({*cells}) == 1 for _, cells, _ in self.rows)


def verdict_table(side_by_side: SideBySide) -> VerdictTable:
    """Tabulate a register's availability and consistency by phase, or else goals and violations."""
    past = side_by_side.rows
    by_lane = [
        phases(row.views[lane].partition_status for row in past) for lane in side_by_side.sessions
    ]
    lanes = [
        {name: (status.available, status.consistent) for name, status in lane} for lane in by_lane
    ]
    if past and all(lanes):
        names = _ordered_keys(lanes)
        rows = [(name, [_availability_cell(lane.get(name)) for lane in lanes]) for name in names]
        return VerdictTable("avail. consistent", [(name, r, r) for name, r in rows])
    verdicts = [_key_verdicts(session) for session in side_by_side.sessions.values()]
    return VerdictTable(
        "",
        [
            (
                name,
                [_verdict_cell(words.get(name), brief=False) for words in verdicts],
                [_verdict_cell(words.get(name), brief=True) for words in verdicts],
            )
            for name in _ordered_keys(verdicts)
        ],
    )


def availability_lines(side_by_side: SideBySide, columns: int) -> list[Line]:
    """Tabulate availability and consistency, a row for each store; [] for other protocols."""
    table = verdict_table(side_by_side)
    if not table.about:
        return []
    legend = "Available? Consistent?"
    names = [
        f"{number} {make_visible(name)}" for number, name in enumerate(side_by_side.sessions, 1)
    ]
    each = max(len("A✓ C✓"), *(width(phase) for phase, _, _ in table.rows)) + 2
    recent = table.rows[-max((columns - len(legend)) // each, 1) :]
    first = min(max(map(width, (legend, *names))), columns - each * len(recent))
    head = pad(legend, first) + "".join(pad(f"  {phase}", each) for phase, _, _ in recent)
    lines = [line((head, "dim"))]
    for index, name in enumerate(names):
        row = line((pad(name, first), "strong"))
        for _, cells, _ in recent:
            (available, a_tag), _, (consistent, c_tag) = cells[index]
            row += line((f"  A{available}", a_tag), (pad(f" C{consistent}", each - 4), c_tag))
        lines.append(row)
    return lines


def _ordered_keys(tables: Iterable[Mapping[str, object]]) -> list[str]:
    """Return the distinct keys of the tables, in order of appearance."""
    return [*dict.fromkeys(name for table in tables for name in table)]


def _key_verdicts(session: Session) -> dict[str, Status]:
    """Return the verdicts on agreement, on the goals, and on any violated property."""
    goals = {p.name for p in session.properties if p.kind == "eventually"}
    words = session.verdicts().items()
    titles = short_titles(session.properties)
    return {titles[n]: w for n, w in words if n == "agreement" or n in goals or w == "violated"}


def _availability_cell(status: tuple[bool | None, bool | None] | None) -> Line:
    signs = {True: ("✓", "good"), False: ("✗", "bad"), None: ("–", "dim")}
    available, consistent = status or (None, None)
    return line(signs[available], " ", signs[consistent])


def _verdict_cell(word: Status | None, brief: bool) -> Line:
    if word is None:
        return line(("–", "dim"))
    tag = VERDICT_TAGS.get(word, "bad")
    return line((VERDICT_SYMBOLS[word], tag), *(() if brief else ((f" {word}", tag),)))
