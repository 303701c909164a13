"""The verdicts of all lanes of a comparison, with a column for each lane."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import NamedTuple

from playground.session.session import Session
from playground.teaching.compare.lanes import SideBySide
from playground.teaching.compare.partition_status import phases
from playground.text.styled_text import Line, line
from playground.views.progress import judge_rows
from playground.views.property_rows import PropertyRow

Service = tuple[bool | None, bool | None]
"""Whether a register is available, and whether it is consistent; None if nothing shows it."""


class VerdictTable(NamedTuple):
    """A table of verdicts with a column per lane.

    about  the legend for the symbols in a cell; "" if they need none
    rows   for each row its name and its cells
    """

    about: str
    rows: Sequence[tuple[str, Sequence[Line]]]


def verdict_table(side_by_side: SideBySide) -> VerdictTable:
    """Tabulate a register's availability and consistency by phase, or else goals and violations."""
    if by_phase := _tabulate_phases(side_by_side):
        rows = [(name, [*map(_availability_cell, services)]) for name, services in by_phase]
        return VerdictTable("avail. consistent", rows)
    verdicts = [_key_verdicts(session) for session in side_by_side.sessions.values()]
    rows = [(n, [_verdict_cell(each.get(n)) for each in verdicts]) for n in _ordered_keys(verdicts)]
    return VerdictTable("", rows)


def _tabulate_phases(side_by_side: SideBySide) -> list[tuple[str, list[Service]]]:
    """Return each phase of a partition with each lane's service; [] unless all are registers."""
    by_lane = (
        phases(row.views[lane].partition_status for row in side_by_side.rows)
        for lane in side_by_side.sessions
    )
    lanes = [{name: (each.available, each.consistent) for name, each in lane} for lane in by_lane]
    names = _ordered_keys(lanes) if all(lanes) else []
    return [(name, [lane.get(name, (None, None)) for lane in lanes]) for name in names]


def _ordered_keys(tables: Iterable[Mapping[str, object]]) -> list[str]:
    """Return the distinct keys of the tables, in order of appearance."""
    return [*dict.fromkeys(name for table in tables for name in table)]


def _key_verdicts(session: Session) -> dict[str, PropertyRow]:
    """Return the verdicts on agreement, on the goals, and on any violated property."""
    rows = judge_rows(session)
    return {r.caption: r for r in rows if r.name == "agreement" or r.goal or r.has_failed}


def _availability_cell(service: Service) -> Line:
    signs = {True: ("✓", "good"), False: ("✗", "bad"), None: ("–", "dim")}
    available, consistent = service
    return line(signs[available], " ", signs[consistent])


def _verdict_cell(row: PropertyRow | None) -> Line:
    if row is None:
        return line(("–", "dim"))
    return line((f"{row.verdict.sign} {row.word}{row.aside}", row.tag))
