"""The title bar of the play screen."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import product

from playground.session.session import Session
from playground.session.state import State
from playground.text.elision import elide_line
from playground.text.english import format_count
from playground.text.styled_text import Cell, Line, line, line_width, make_visible
from playground.views.partitions import fault_summaries
from playground.views.view import PropertyRow, describe_assumptions, status_texts

MIN_TITLE_COLUMNS = 24
"""The minimum width of the title when the title bar also lists faults."""


def summarize_verdicts(rows: Sequence[PropertyRow], outside: Sequence[str]) -> Cell:
    """Return the worst news about a run in a few words. The verdict bar has the details."""
    if violated := sum(row.is_alarm for row in rows):
        return f"✗ {violated} propert{'ies' if violated > 1 else 'y'} violated", "bad"
    if stuck := next((row for row in rows if row.verdict[1] == "bad"), None):
        return f"{stuck.sign} {stuck.word}", "bad"
    if outside:
        return f"{format_count(len(outside), 'assumption')} broken", "warn"
    return "✓ safe so far" if any(not row.goal for row in rows) else "", "good"


def title_ends(
    session: Session,
    state: State,
    title: str,
    place: str,
    status: Sequence[Cell],
    columns: int,
    detailed: bool,
) -> tuple[Line, Line]:
    """Return the left and right texts of the title bar. `status` is always shown.

    If space is short, the model's summary is omitted first and the current faults last.
    """
    world = state.world
    step = state.step
    tip = session.history.branch.tip
    left = line((f" {make_visible(title)}", "strong"))
    position = line((f" · {place}" if place else "", "dim"))
    count = f"event {step} of {tip} " if tip > step else f"event {step} "
    summaries = fault_summaries(world)
    models = [describe_assumptions(world, state.rebooted)] if detailed else []
    models += [" · ".join(status_texts(world)), ""]
    for faults, model in product((*summaries, ""), models):
        parts = (model, "dim"), (faults, "bad"), *status
        right = line(*(cell for part in parts if part[0] for cell in (part, ("   ", ""))))
        right += line((count, "dim"))
        # The title is shortened for the faults, but not for the model.
        reserved = line_width(left) if model else min(line_width(left), MIN_TITLE_COLUMNS)
        if reserved + line_width(position + right) < columns:
            break
    name = session.protocol.name
    named = line((f" · {make_visible(name)}" if detailed and name != title else "", "dim"))
    room = columns - line_width(position + right) - 1
    left += named if line_width(left + named) < room else ()
    return elide_line(left, room) + position, right
