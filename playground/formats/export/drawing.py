"""Exports the space-time diagram of a run as text, as the screen shows it."""

from playground.session.session import Session
from playground.text.styled_text import make_visible, plain_text
from playground.views.diagram import diagram_line
from playground.views.diagram_grid import DiagramGrid
from playground.views.picture_export import picture_lines
from playground.views.step_log import StepLog

COLUMNS = 120


def as_text(session: Session) -> str:
    """Return the diagram as text: the node names, then one line per step so far."""
    log = StepLog(session)
    grid = DiagramGrid.fit(session.world.rules.pids, COLUMNS, session.state.step)
    rows = [grid.head()]
    rows += [diagram_line(grid, log[n], 0) for n in range(1, session.state.step + 1)]
    if picture := picture_lines(session, COLUMNS):
        rows += [(), *picture]
    return "".join(f"{make_visible(plain_text(row)).rstrip()}\n" for row in rows)
