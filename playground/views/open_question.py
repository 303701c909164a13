"""What is kept off the screen while a question is open, because it might answer that.

The screen goes on showing what has happened: the nodes, their messages, the history, and any
violation. From that the student reasons. It holds back what the playground has concluded:

    goals     whether each is reached or stuck, and which side of a partition is served
    pictures  a note that judges the run, and the cells that a table names as conclusions
    previews  the effect of the selected event, and the valence
    reasons   those that the protocol states for the last events

Each is hidden at every question, since hiding it only where it matters would itself be a hint.
But a cell that was shown at the step before stays, and so does a livelock that the lesson has
shown. Unlike a block, it names no way out.
"""

from collections.abc import Iterable

from playground.catalog.scenario import ScenarioStep
from playground.protocol.pictures import Drawing, Table, Timeline
from playground.text.styled_text import line
from playground.values import replace
from playground.views.marks import mark_of
from playground.views.property_rows import PropertyRow
from playground.views.tables import name_row

HIDDEN_EFFECT_LINE = line(("Its effect is shown once the question is answered.", "dim"))


def hide_goals(
    rows: Iterable[PropertyRow], earlier: Iterable[ScenarioStep] = ()
) -> list[PropertyRow]:
    """Return the verdicts without those on goals. A violation stays, and so does a livelock if one
    of the `earlier` steps of the lesson has expected one.
    """
    is_taught = any("livelock" in step.expect.values() for step in earlier)
    shown = ("violated", "livelock") if is_taught else ("violated",)
    return [row for row in rows if not row.goal or row.word in shown]


def hide_conclusions(drawing: Drawing, shown: Drawing | None = None) -> Drawing:
    """Return a drawing with only what has happened, and the cells that were `shown` before."""
    if isinstance(drawing, Table) and drawing.unjudged:
        known = _index_cells(shown) if isinstance(shown, Table) else {}
        kept = {at: cell for at, cell in _index_cells(drawing).items() if known.get(at) == cell}
        rows = [
            [kept.get((name_row(row), x), cell) for x, cell in enumerate(row)]
            for row in drawing.unjudged
        ]
        drawing = replace(drawing, rows=rows)
    return replace(drawing, note="") if _has_judging_note(drawing) else drawing


def _index_cells(table: Table) -> dict[tuple[str, int], object]:
    return {(name_row(row), x): cell for row in table.rows for x, cell in enumerate(row)}


def _has_judging_note(drawing: Drawing) -> bool:
    """Tell a judgement from a legend or further data, which a question may well need.

    Those are dim or plain. But a plain note below a timeline puts its operations in order.
    """
    mark = mark_of(drawing.note)
    return mark != "dim" and (bool(mark) or isinstance(drawing, Timeline))
