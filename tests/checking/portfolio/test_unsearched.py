"""`--auto` says "Complete" only once it has searched the faults of the model."""

import re
from dataclasses import replace

import pytest

from playground.checking.audit.trial import list_workload
from playground.checking.model_checker.result import collect_effective
from playground.checking.portfolio.rising_bounds import RisingBounds
from playground.checking.portfolio.stopwatch import Stopwatch
from playground.checking.search.find import find_violation
from playground.checking.search.options import SearchOptions
from playground.session.session import Session
from playground.testing import load, search
from tests.checking.portfolio.subjects import counter


def allow_only(monkeypatch, is_allowed):
    """Let time run out before any search that is not allowed."""
    attempt = RisingBounds._attempt

    def attempt_if_allowed(series, point, limit, time_slice):
        values = {
            each.name: each.values[at] for each, at in zip(series.ladders, point, strict=True)
        }
        if is_allowed(values) and values["timers"] < 3:
            attempt(series, point, limit, time_slice)
        series.queue.pop(point, None)
        if not series.queue:
            series.stopped = "seconds"

    monkeypatch.setattr(RisingBounds, "_attempt", attempt_if_allowed)


@pytest.mark.parametrize(
    ("model", "most", "faults"),
    [("crashes=1", 0, "crashes"), ("crashes=2, recovery=False", 1, "two crashes")],
)
def test_the_first_line_names_the_crashes_that_time_left_out(
    cli, tmp_path, monkeypatch, brief_auto, model, most, faults
):
    allow_only(monkeypatch, lambda values: values["crashes"] <= most)
    path = counter(tmp_path, "False", model)
    ran = cli("search", path, "--auto")
    assert ran.status == 0
    assert re.match(rf"No violation found: --time \d+ stopped the searches with {faults}", ran.out)
    report = cli("search", path, "--auto", "--json").json
    assert (report["verdict"], report["complete"]) == ("bounded", False)
    result = search(path, auto=True).check()
    assert result.headline.endswith(f"stopped the searches with {faults}.") and not result.complete


def test_one_search_with_the_models_crashes_is_enough(cli, tmp_path, monkeypatch, brief_auto):
    allow_only(monkeypatch, lambda values: values["crashes"] <= 1)
    assert cli("search", counter(tmp_path, "False", "crashes=1"), "--auto").out.startswith(
        "Complete"
    )


def test_a_reduced_search_with_crashes_does_not_count(tmp_path):
    session = Session(load(counter(tmp_path, "False", "crashes=1")))
    series = RisingBounds(session, SearchOptions(auto=True), lambda _: None, Stopwatch(None))
    series.run_plain()
    reduced = tuple(int(each.name == "crashes") for each in series.ladders)
    series.completed[reduced] = series.completed[series.origin]
    assert series.conclude().auto.unsearched == ("crashes",)


def test_a_handler_that_another_search_ran_is_not_called_idle(tmp_path):
    session = Session(load(counter(tmp_path, "False", "crashes=1")))
    idle = find_violation(session, SearchOptions())
    busy = find_violation(session, SearchOptions(asks=tuple(list_workload(session))))
    assert set(busy.never_taken()) < set(idle.never_taken())
    both = replace(idle, effective=collect_effective(busy.result))
    assert both.never_taken() == busy.never_taken()
