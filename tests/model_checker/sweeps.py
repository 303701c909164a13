"""What the sweeps over searches share."""

from __future__ import annotations

import pytest

from playground.model_checker.liveness import livelock
from tests.sampling import CORE

LIVELOCK_WORK = 5_000


def slow_unless(quick, *values, id=None):
    return pytest.param(*values, marks=() if quick else pytest.mark.slow, id=id)


def is_core(protocol: str) -> bool:
    return protocol.rpartition("/")[2] in CORE


def shorten_livelock_search(monkeypatch: pytest.MonkeyPatch) -> None:
    """Give the livelock search less work, since it finds nothing in most of a sweep."""
    monkeypatch.setattr(livelock, "SEARCH_WORK", LIVELOCK_WORK)
