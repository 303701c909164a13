"""Settings of the model checker's tests."""

from __future__ import annotations

import pytest

from tests.model_checker.sweeps import count_walks_as_time


@pytest.fixture(autouse=True)
def _walks_as_time(monkeypatch: pytest.MonkeyPatch) -> None:
    count_walks_as_time(monkeypatch)
