"""The answer for a run in which nothing has failed: its open requests, and its faults' fates."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, NamedTuple

from playground.session.long_run import Slices
from playground.session.session import Session
from playground.views.grouping import group_by
from playground.views.progress import describe_cut_off
from playground.why.analysis import MAX_STEPS
from playground.why.phrases import describe_faults
from playground.why.rows import MARGIN, Row, cite, make_heading, make_row
from playground.why.run import read_run
from playground.why.survival.fates import list_fates
from playground.why.survival.findings import Fate
from playground.why.survival.wording import describe_fate, describe_others
from playground.why.unanswered import examine_unanswered
from playground.why.wording import NO_FAILURE, describe_unknown

MAX_FATES = 8
"""How many faults are listed one by one. Of more, one stands for all with its kind and outcome."""


class Survival(NamedTuple):
    """An answer as rows, which are empty if there is nothing to explain.

    fates  those of all faults but the ones that keep a request unanswered
    """

    rows: list[Row]
    fates: list[Fate]

    def list_fates_as_json(self) -> list[dict[str, Any]]:
        return [
            {
                "step": fate.fault.move.step,
                "kind": fate.fault.kind,
                "text": describe_faults([fate.fault]),
                "outcome": fate.outcome,
                "sentence": describe_fate(fate),
                "seen_at": fate.step,
            }
            for fate in self.fates
        ]


def explain_survival(session: Session) -> Slices[Survival]:
    """Explain a run for which `explain` has found no failure."""
    state = session.state
    rows, blamed = yield from examine_unanswered(session)
    if not state.has_faults:
        return Survival(_add_verdict(session, rows), [])
    fates: list[Fate] = []
    if state.step > MAX_STEPS:
        listed = [
            make_row((f"Faults are followed only in runs of up to {MAX_STEPS:,} events.", "dim"))
        ]
    else:
        run = yield from read_run(session, state.step)
        positions = {fault.position for fault in blamed}
        found = yield from list_fates(session, run)
        fates = [fate for fate in found if fate.fault.position not in positions]
        # A failover may succeed although its crash has cost a request.
        crashes = (f for f in found if f.fault.position in positions and f.fault.kind == "crash")
        survived = [fate for fate in crashes if fate.outcome == "bypassed"]
        rows += [make_row(describe_fate(fate), step=fate.step) for fate in survived[:1]]
        listed = [*_describe_fates(fates, are_others=bool(blamed))]
    return Survival(_add_verdict(session, rows + listed), fates)


def _add_verdict(session: Session, rows: list[Row]) -> list[Row]:
    """Begin an answer, unless it is empty, with who is cut off, and that nothing has failed."""
    if not rows:
        return []
    cut_off = describe_cut_off(session.state)
    opening = (f"{cut_off}. " if cut_off else "", "warn")
    if unknown := describe_unknown(session):
        safe = make_row(opening, ("No property is violated.", "good"))
        return [safe, make_row((unknown, "warn")), *rows]
    return [make_row(opening, (NO_FAILURE, "good")), *rows]


def _describe_fates(fates: list[Fate], are_others: bool) -> Iterator[Row]:
    if not fates:
        return
    other = "other " if are_others else ""
    faults = f"{len(fates):,} {other}faults" if len(fates) > 1 else f"{other}fault"
    yield make_heading(f"What became of the {faults}:")
    groups = [[fate] for fate in fates]
    if len(fates) > MAX_FATES:
        groups = [*group_by(lambda fate: (fate.fault.kind, fate.outcome), fates).values()]
    for first, *rest in groups:
        step = first.fault.move.step
        yield cite(step, (describe_faults([first.fault]), "warn"))
        yield make_row(" " * MARGIN, describe_fate(first), step=first.step or step, indent=MARGIN)
        if rest:
            more = (describe_others(rest), "dim")
            yield make_row(" " * MARGIN, more, step=rest[0].fault.move.step, indent=MARGIN)
