"""Settings of the model checker's tests."""

from __future__ import annotations

import pytest

from tests.model_checker.sweeps import shorten_livelock_search


@pytest.fixture(autouse=True)
def _short_livelock_search(monkeypatch: pytest.MonkeyPatch) -> None:
    shorten_livelock_search(monkeypatch)
