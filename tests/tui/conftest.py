"""Fixtures that give every screen test its own temporary data folder and skip needless work."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from playground.attacks import ready
from playground.tui.dialogs import long_run_screen
from playground.tui.gestures import valence as deciding
from tests.tui.clock import simulate_time, simulate_work
from tests.tui.reports import take_reports
from tests.tui.shortcuts import paint_on_demand, share_start_up


@pytest.fixture(autouse=True)
def quick_apps(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> None:
    """Run apps in simulated time, in which a run of 800 steps needs a progress dialog."""
    simulate_time(monkeypatch)
    short = "short_parts" in request.fixturenames
    simulate_work(monkeypatch, long_run_screen.QUICK_SECONDS / (40 if short else 800))
    share_start_up(monkeypatch)
    if "every_frame" not in request.fixturenames:
        paint_on_demand(monkeypatch)


@pytest.fixture
def every_frame() -> None:
    """Draw every frame, as a terminal would."""


@pytest.fixture
def short_parts() -> None:
    """Show a progress dialog after only 40 steps of a task, and make its slices as much smaller."""


@pytest.fixture
def few_attacks(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let the forge sheet try only as many attacks as in the largest runs."""
    monkeypatch.setattr(ready, "MAX_TRIALS", ready.MIN_TRIALS)


@pytest.fixture
def valence(monkeypatch: pytest.MonkeyPatch) -> None:
    """Enable the valence computation."""
    monkeypatch.setattr(deciding, "MAX_SECONDS", 150)  # a busy machine finds the same answer


@pytest.fixture(autouse=True)
def no_valence(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> None:
    """Disable the valence by default, because its process would run throughout the test."""
    if "valence" not in request.fixturenames:
        monkeypatch.setattr(deciding, "IDLE_SECONDS", 3600)


@pytest.fixture(autouse=True)
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    """Return the temporary folder for journals and crash reports, and fail if a report is left.

    An app on a terminal or a web page outlives an internal error, so nothing else may show it.
    """
    for name in ("XDG_CONFIG_HOME", "XDG_DATA_HOME", "XDG_STATE_HOME", "XDG_CACHE_HOME", "HOME"):
        monkeypatch.setenv(name, str(tmp_path))
    for name in ("WIN_PD_OVERRIDE_LOCAL_APPDATA", "USERPROFILE"):  # the same on Windows
        monkeypatch.setenv(name, str(tmp_path))
    monkeypatch.chdir(tmp_path)
    yield tmp_path
    if reports := take_reports(tmp_path):
        pytest.fail("\n".join(["the screen had an internal error:", *reports]), pytrace=False)
