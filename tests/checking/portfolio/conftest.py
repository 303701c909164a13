import pytest

from playground.checking.portfolio import auto, random_runs
from tests.cli.conftest import cli as cli


@pytest.fixture
def brief_auto(monkeypatch):
    shorten_auto(monkeypatch)


def shorten_auto(monkeypatch):
    """End `--auto` after fixed work: a short time slice of each search, and the random runs."""

    def fuzz_briefly(session, options, progress, watch, end, _steps, restarts):
        return random_runs.fuzz_everything(session, options, progress, watch, end, 1_500, restarts)

    monkeypatch.setattr(auto, "FIRST_SLICE_STATES", 500)
    monkeypatch.setattr(auto, "fuzz_everything", fuzz_briefly)
    monkeypatch.setattr(auto._Portfolio, "run_last_slices", lambda _: None)
