"""The lines that the fuzzer reports as never run did not run."""

import sys
from contextlib import nullcontext
from pathlib import Path

import pytest

from playground.catalog.catalog import names
from playground.checking.fuzz import campaign
from playground.checking.fuzz.planning import Scope
from playground.checking.model_checker.exhaustive.coverage import LineTracer
from tests.advice import describe_violation
from tests.helpers import session
from tests.sweeps import sweep


@pytest.mark.parametrize("name", sweep(names()))
def test_no_line_that_ran_is_reported(name, monkeypatch):
    """The campaign is repeated with a tracer around all of it, in place of the fuzzer's own."""
    start, scope, budget = session(name), Scope(), campaign.Budget(600, steps=150)
    reached = campaign.fuzz(start, scope, budget).reached
    assert reached is not None, describe_violation(name)
    ran = set()

    def follow(frame, _event, _arg):
        ran.add((frame.f_code.co_name, Path(frame.f_code.co_filename).name, frame.f_lineno))
        return follow

    def enter(frame, event, arg):
        return follow(frame, event, arg) if frame.f_code.co_name in functions else None

    functions, before = {line.function for line in reached.lines}, sys.gettrace()
    monkeypatch.setattr(LineTracer, "trace", lambda _, work, *given: work(*given))
    sys.settrace(enter)
    try:
        campaign.fuzz(session(name), scope, budget)
    finally:
        sys.settrace(before)
    assert ran.isdisjoint((line.function, line.file, line.number) for line in reached.lines)
    assert bool(ran) == bool(functions)


@pytest.mark.parametrize("name", ["raft", "multi_paxos", "lease_service", "om"])
def test_the_report_is_that_of_tracing_every_call(name, monkeypatch):
    scope, budget = Scope(), campaign.Budget(600, steps=300)
    reached = campaign.fuzz(session(name), scope, budget).reached
    monkeypatch.setattr(LineTracer, "monitor", lambda _: nullcontext())
    monkeypatch.setattr(LineTracer, "trace_protocol", LineTracer.trace)
    assert campaign.fuzz(session(name), scope, budget).reached == reached
