"""The titles of the play screen."""

from __future__ import annotations

from itertools import product

from playground.session.session import Session
from playground.text.styled_text import Cell, Line, line, line_width, make_visible
from playground.tui.keys.actions import key_of
from playground.views.partitions import fault_summaries
from playground.views.view import describe_assumptions, status_texts

MIN_TITLE_COLUMNS = 16
"""The minimum width of the title when the title bar also lists faults."""


def cluster_title() -> str:
    """Return the title of the cluster pane, which lists keys that do not fit in the footer."""
    verbs = {
        "ask": "request",
        "crash": "crash",
        "recover": "recover",
        "cut": "partition",
        "heal": "heal",
    }
    keys = (f"[{key_of(action)}] {verb}" for action, verb in verbs.items())
    return "  ".join(keys)


def title_ends(
    session: Session, title: str, columns: int, searching: str, running: str
) -> tuple[Line, Line]:
    """Return the left and right texts of the title bar.

    If space is short, the model's summary is omitted first and the current faults last.
    """
    left = line((f" {make_visible(title)}", "strong"))
    right = _fit_status(session, searching, running, columns, line_width(left))
    name = session.protocol.name
    named = line(*left, (f" · {make_visible(name)}" if name != title else "", "dim"))
    return named if line_width(named) + 2 + line_width(right) <= columns else left, right


def _fit_status(
    session: Session, searching: str, running: str, columns: int, title_width: int
) -> Line:
    """Return the most detailed status that fits beside the title, or else the briefest one."""
    world, step, tip = session.world, session.state.step, session.history.branch.tip
    broken = len(session.outside())
    verdict: Cell = ("assumptions hold", "dim")
    if broken:
        verdict = f"{broken} assumption{'s' * (broken > 1)} broken", "warn"
    place = f"step {step} of {tip} " if tip > step else f"step {step} "

    def build_status(faults: str, model: str) -> Line:
        parts = (searching, "now"), (model, "dim"), (faults, "bad"), verdict, (running, "now")
        return line(*(cell for part in parts if part[0] for cell in (part, (" · ", "dim"))), place)

    summaries = fault_summaries(world)
    models = () if searching else (describe_assumptions(world), " · ".join(status_texts(world)))
    for faults, model in product(summaries, (*models, "")):
        status = build_status(faults, model)
        # The title is shortened for the faults, but not for the model.
        reserved = title_width if model else min(title_width, MIN_TITLE_COLUMNS)
        if reserved + 1 + line_width(status) <= columns:
            return status
    return build_status(summaries[-1], "")
