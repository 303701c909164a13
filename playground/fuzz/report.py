"""Answers a `fuzz` request from the screen."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from math import inf

from playground.core import Ask
from playground.fuzz.campaign import Budget, FuzzProgress, fuzz
from playground.fuzz.planning import Scope
from playground.model_checker.result import Progress
from playground.search.counterexample import lines, narration
from playground.search.failing_run import FailingRun
from playground.search.report import SearchReport, exception_report
from playground.search.request import SearchRequest, usual
from playground.session.session import Session

SHOWN = 60
"""Steps of the live schedule that the screen lists for a run without progress."""


def fuzz_report(
    session: Session,
    request: SearchRequest,
    asks: tuple[Ask, ...],
    progress: Callable[[Progress], None],
) -> SearchReport:
    """Fuzz a session and describe the result. `asks` are the script's remaining inputs."""
    limits = usual(session, request) | request.given
    unused = not asks and not session.state.asks
    scope = Scope(None if unused else asks, True, tuple(request.what.split()), limits["seed"] or 0)
    seconds = limits["time"]

    def relay(now: FuzzProgress) -> None:
        progress(Progress(now.effort.steps, now.effort.steps, 0, 0, now.seconds))

    try:
        result = fuzz(session, scope, Budget(inf if seconds is None else seconds), relay)
    except FailingRun as failing:
        report = exception_report(failing)
        return replace(report, grounds=report.grounds[:1])  # it need not be a shortest run
    found = result.violation
    if found is None:
        head = "No violation found. Random runs do not prove that there is none."
        return SearchReport("", head, (result.summary(), *result.coverage()))
    # The screen walks one step per line, so `run live N` is spelled out.
    steps = range(session.state.step + 1, found.session.state.step + 1)
    if found.kind == "no_progress":
        steps = steps[: len(found.trace) + SHOWN]
    return SearchReport(
        f"breaks-{found.property.name}",
        found.headline(),
        (found.assessment(), result.summary()),
        tuple(lines(found.session, steps)),
        tuple(narration(found.session, steps)),
        found.blame.bug,
    )
