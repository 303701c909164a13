"""The verdicts of all lanes of a comparison as text, with a column for each lane."""

from playground.session.session import Session
from playground.teaching.compare.lanes import SideBySide
from playground.teaching.compare.partition_status import phases
from playground.text.styled_text import make_visible, pad, width
from playground.views.progress import judge_rows

SIGNS = {True: "✓", False: "✗", None: "–"}


def format_verdicts(lanes: SideBySide) -> str:
    """Tabulate a register's availability and consistency by phase, or else goals and violations."""
    columns = [_judge_phases(lanes, name) for name in lanes.sessions]
    legend = "avail. consistent"
    missing = "– –"
    if not all(columns):
        columns = [*map(_judge_properties, lanes.sessions.values())]
        legend = ""
        missing = "–"
    names = dict.fromkeys(name for column in columns for name in column)
    rows = [[legend, *lanes.sessions]]
    rows += [[name, *(column.get(name, missing) for column in columns)] for name in names]
    rows = [[*map(make_visible, row)] for row in rows]
    widths = [max(map(width, column)) + 2 for column in zip(*rows, strict=True)]
    return "".join("".join(map(pad, row, widths)).rstrip() + "\n" for row in rows)


def _judge_phases(lanes: SideBySide, lane: str) -> dict[str, str]:
    """Return a lane's service in each phase of a partition; nothing unless it is a register."""
    past = phases(row.views[lane].partition_status for row in lanes.rows)
    return {name: f"{SIGNS[each.available]} {SIGNS[each.consistent]}" for name, each in past}


def _judge_properties(session: Session) -> dict[str, str]:
    """Return the verdicts on agreement, on the goals, and on any violated property."""
    rows = (r for r in judge_rows(session) if r.name == "agreement" or r.goal or r.has_failed)
    verdicts = {row.caption: row.verdict._replace(scope="") for row in rows}
    return {name: f"{v.sign} {v.format_word()}{v.aside}" for name, v in verdicts.items()}
