"""What the sweeps over searches share."""

from __future__ import annotations

from itertools import count
from types import SimpleNamespace

import pytest

from playground.model_checker.liveness import livelock
from tests.sampling import CORE

WALKS_PER_SECOND = 4


def slow_unless(quick, *values, id=None):
    return pytest.param(*values, marks=() if quick else pytest.mark.slow, id=id)


def is_core(protocol: str) -> bool:
    return protocol.rpartition("/")[2] in CORE


def count_walks_as_time(monkeypatch: pytest.MonkeyPatch) -> None:
    """Give the livelock search a clock that advances with each walk, whatever the machine."""
    clock = count(step=1 / WALKS_PER_SECOND)
    monkeypatch.setattr(livelock, "time", SimpleNamespace(monotonic=clock.__next__))
