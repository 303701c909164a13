"""Fixtures that give every screen test its own temporary data folder and skip needless work."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from textual.css.model import RuleSet
from textual.css.stylesheet import Stylesheet

from playground.tui.dialogs import long_run_screen
from playground.tui.gestures import valence as deciding
from tests.tui.idle import be_patient, paint_on_demand


@pytest.fixture(autouse=True)
def patient_pilots(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> None:
    be_patient(monkeypatch)
    if "every_frame" not in request.fixturenames:
        paint_on_demand(monkeypatch)


@pytest.fixture
def every_frame() -> None:
    """Draw every frame, as a terminal would."""


_parsed: dict[object, list[RuleSet]] = {}


@pytest.fixture(autouse=True)
def parsed_once(monkeypatch: pytest.MonkeyPatch) -> None:
    """Share parsed style sheets between apps, and byte code between child processes."""
    parse = Stylesheet._parse_rules

    def remembered(sheet: Stylesheet, *source: Any, **how: Any) -> list[RuleSet]:
        key = source, *how.items(), *sheet._variables.items()
        if key not in _parsed:
            _parsed[key] = parse(sheet, *source, **how)
        return _parsed[key]

    monkeypatch.setattr(Stylesheet, "_parse_rules", remembered)
    monkeypatch.delenv("PYTHONDONTWRITEBYTECODE", raising=False)


@pytest.fixture
def short_parts(monkeypatch: pytest.MonkeyPatch) -> None:
    """Make even short tasks show a progress dialog, and run them in small slices."""
    monkeypatch.setattr(long_run_screen, "SHORT", 0.05)
    monkeypatch.setattr(long_run_screen, "PART", 0.02)
    monkeypatch.setattr(long_run_screen, "PAUSE", 0.002)


@pytest.fixture
def valence(monkeypatch: pytest.MonkeyPatch) -> None:
    """Enable the valence computation."""
    monkeypatch.setattr(deciding, "LONGEST", 150)  # a busy machine finds the same answer


@pytest.fixture(autouse=True)
def no_valence(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> None:
    """Disable the valence by default, because its process would run throughout the test."""
    if "valence" not in request.fixturenames:
        monkeypatch.setattr(deciding, "IDLE", 3600)


@pytest.fixture(autouse=True)
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Return the temporary folder for journals and crash reports."""
    for name in ("XDG_CONFIG_HOME", "XDG_DATA_HOME", "XDG_STATE_HOME", "XDG_CACHE_HOME", "HOME"):
        monkeypatch.setenv(name, str(tmp_path))
    monkeypatch.chdir(tmp_path)
    return tmp_path
