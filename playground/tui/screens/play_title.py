"""The title bar of the play screen."""

from collections.abc import Iterable, Sequence
from itertools import product

from playground.session.session import Session
from playground.session.state import State
from playground.text.elision import elide_line
from playground.text.english import format_count
from playground.text.styled_text import Cell, Line, line, line_width, make_visible
from playground.views.assumptions import describe_assumptions, status_texts
from playground.views.partitions import fault_summaries
from playground.views.property_rows import PropertyRow

MIN_TITLE_COLUMNS = 24
"""The minimum width of the title when the title bar also lists faults."""


def summarize_verdicts(rows: Sequence[PropertyRow], outside: Sequence[str]) -> Cell:
    """Return the worst news about a run in a few words. The verdict bar has the details."""
    if violated := sum(1 for row in rows if row.is_alarm):
        noun = "properties" if violated > 1 else "property"
        return f"✗ {violated} {noun} violated", "bad"
    for row in rows:
        if row.tag == "bad":  # a goal that is stuck
            return f"{row.sign} {row.word}", "bad"
    if outside:
        return f"{format_count(len(outside), 'assumption')} broken", "warn"
    has_safety_property = any(not row.goal for row in rows)
    return ("✓ safe so far" if has_safety_property else ""), "good"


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
    step = state.step
    tip = session.history.branch.tip
    left = line((f" {make_visible(title)}", "strong"))
    position = line((f" · {place}" if place else "", "dim"))
    count = f"event {step} of {tip} " if tip > step else f"event {step} "
    for faults, model in _list_summaries(state, detailed):
        right = _space_out([(model, "dim"), (faults, "bad"), *status]) + line((count, "dim"))
        # The title is shortened for the faults, but not for the model.
        reserved = line_width(left) if model else min(line_width(left), MIN_TITLE_COLUMNS)
        if reserved + line_width(position + right) < columns:
            break
    room = columns - line_width(position + right) - 1
    if detailed and session.protocol.name != title:
        with_name = left + line((f" · {make_visible(session.protocol.name)}", "dim"))
        if line_width(with_name) < room:
            left = with_name
    return elide_line(left, room) + position, right


def _list_summaries(state: State, detailed: bool) -> Iterable[tuple[str, str]]:
    """Return the pairs of summaries of the faults and of the model, the preferred ones first."""
    world = state.world
    faults = [*fault_summaries(world), ""]
    models = [" · ".join(status_texts(world)), ""]
    if detailed:
        models.insert(0, describe_assumptions(world, state.rebooted))
    return product(faults, models)


def _space_out(cells: Iterable[Cell]) -> Line:
    """Return the cells that have a text, each followed by a gap."""
    spaced: list[Cell] = []
    for text, tag in cells:
        if text:
            spaced += [(text, tag), ("   ", "")]
    return tuple(spaced)
