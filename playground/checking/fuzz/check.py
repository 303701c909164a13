"""Fuzzes for a verdict: a campaign, and the guards that test what its result assumes."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import TYPE_CHECKING

from playground.checking.audit.audit import Audit
from playground.checking.fuzz.campaign import Budget, FuzzProgress, fuzz
from playground.checking.fuzz.planning import Scope
from playground.checking.fuzz.result import FuzzResult
from playground.session.session import Session

if TYPE_CHECKING:
    from playground.maelstrom.timed.schedule import Load


def check_by_fuzzing(
    session: Session,
    scope: Scope,
    budget: Budget,
    progress: Callable[[FuzzProgress], None] = lambda _: None,
    load: Load | None = None,
) -> FuzzResult:
    """Do what `fuzz` does, and add the remarks on a user's protocol."""
    audit = Audit(session)
    result = fuzz(session, scope, budget, progress, load)
    is_clean = result.violation is None and result.stopped != "interrupt"
    asks = None if scope.vary else scope.asks
    upheld = result.checked if is_clean else ()
    failed = result.violation.property if result.violation else None
    remarks = audit.conclude(upheld, result.dispatches, asks, failed=failed)
    return replace(result, remarks=remarks)
