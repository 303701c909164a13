"""The texts of a saved test: its failure, and the warning with which it may pass."""

from contextlib import suppress

from playground.checking.findings.saved_tests.follow import Follower, Miss
from playground.checking.findings.saved_tests.lines import list_lines
from playground.checking.findings.verdicts import (
    add_clash,
    format_failure,
    name_cause,
    settle_blame,
)
from playground.core import CannotStep
from playground.protocol import Property
from playground.session.session import Session
from playground.text.english import add_full_stop, format_count
from playground.text.errors import BadInput
from playground.text.styled_text import plain_text
from playground.text.verdict import Verdict
from playground.why import explain

MAX_UNFOLDED_STEPS = 60
"""The length up to which a run to a violation is shown step by step, even within `finish`."""


def describe_failure(failing: Follower, p: Property, saved: Follower) -> str:
    """Return what clashes, the run that leads to it, and the answer of `why`."""
    session = failing.session.fork()
    broken = next((each for each in session.state.broken if each.property == p.name), None)
    if broken is None:
        verdict = name_cause(Verdict("unknown"), p, session)
        if verdict.word == "unknown":
            verdict = verdict._replace(detail="it is still missed at the end of the run")
        head = [format_failure(add_clash(verdict, p(session.world)), p, name_first=True)]
    else:
        session.history.go(broken.step)
        verdict = Verdict("violated", detail=broken.why)
        cause = settle_blame(session, broken)
        head = [format_failure(verdict, p, name_first=True), cause.sentence()]
    shows_all = broken is not None and broken.step <= MAX_UNFOLDED_STEPS
    lines = list_lines(session, () if shows_all else failing.folds)
    run = [f"  {line.steps.start}. {line.command}" for line in lines]
    return "\n".join([*head, *_introduce_run(failing, saved), *run, *_explain(session, p)])


def _introduce_run(failing: Follower, saved: Follower) -> list[str]:
    if saved.misses:
        return [_describe_miss(saved.misses[0]), "A similar run fails:"]
    if failing is saved:
        return ["The saved run still fails:"]
    return ["The saved run no longer fails, but a similar one does:"]


def _explain(session: Session, p: Property) -> list[str]:
    with suppress(BadInput, CannotStep):  # the run is too long, or its continuation raises
        if explanation := explain(session, p.name):
            return [plain_text(row.text) for row in explanation.rows(verdict=False)]
    return []


def describe_doubt(saved: Follower, runs: int, name: str = "") -> str:
    """Return the warning for a run that could not be followed. `name` is its property, if known."""
    subject = f"failure of {name}" if name else "violation"
    verdict = Verdict("not found", (subject,), f"in {format_count(runs, 'similar run')}")
    advice = "Search again to confirm the fix, and then edit or delete the lines that have changed."
    return " ".join([_describe_miss(saved.misses[0]), verdict.format_sentence(), advice])


def _describe_miss(miss: Miss) -> str:
    return add_full_stop(f"The saved run can't be followed at {miss.line!r}: {miss.reason}")
