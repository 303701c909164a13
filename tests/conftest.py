"""Settings of all tests."""

from __future__ import annotations

import gc
import logging
import os
import signal
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from hypothesis import HealthCheck, settings

from tests.sampling import assign_groups

# These helpers hold long checks, whose failures should show the values involved.
pytest.register_assert_rewrite("tests.tui.inspection", "tests.why.wait_claims")

# A busy machine makes examples slow, which says nothing about the code.
# The examples are the same in every run, so that a failure can be reproduced.
settings.register_profile(
    "seeded", deadline=None, suppress_health_check=[HealthCheck.too_slow], derandomize=True
)
settings.load_profile("seeded")

# Else each subprocess of a test would compile the whole project again.
os.environ.pop("PYTHONDONTWRITEBYTECODE", None)
sys.dont_write_bytecode = False

# A shell starts background jobs with Ctrl-C ignored, which the processes of tests would inherit.
if signal.getsignal(signal.SIGINT) is signal.SIG_IGN:
    signal.signal(signal.SIGINT, signal.default_int_handler)

HERE = Path(__file__).parent
LONG_RUNS = (
    HERE / "docs/test_pictures.py",
    HERE / "protocols",
    HERE / "model_checker/test_counterexamples.py",
    HERE / "model_checker/test_engine.py",
    HERE / "model_checker/test_goals.py",
    HERE / "teaching/compare/test_compare.py",
    HERE / "session/test_history.py",
    HERE / "session/test_session.py",
    HERE / "search/test_showpieces.py",
    HERE / "tui/test_any_keys.py",
    HERE / "tui/test_play_layout.py",
    HERE / "tui/test_long.py",
    HERE / "tui/test_mouse.py",
    HERE / "tui/test_pictures.py",
    HERE / "tui/test_redraw.py",
    HERE / "tui/test_resume.py",
    HERE / "tui/test_search_gestures.py",
)
"""Coverage would make these tests two or three times as slow, and other tests cover their lines."""


@pytest.hookimpl(tryfirst=True)  # before `-m` selects by marker
def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    paths = {item.path for item in items}
    long = {path for path in paths if any(map(path.is_relative_to, LONG_RUNS))}
    for item in items:
        if item.path in long:
            item.add_marker("no_cover")
    assign_groups(items)


def pytest_collection_finish() -> None:
    """Keep the garbage collector from rescanning ten thousand collected tests."""
    gc.collect()
    gc.freeze()
    gc.set_threshold(200_000)


@pytest.fixture(scope="module")  # idle workers poll, which would slow down all later tests
def local_cluster() -> Iterator[Any]:
    """Two workers of Dask, in processes of their own, on this machine."""
    distributed = pytest.importorskip("distributed")
    with distributed.LocalCluster(
        n_workers=2, threads_per_worker=1, processes=True, host="127.0.0.1",
        dashboard_address="127.0.0.1:0", worker_dashboard_address="127.0.0.1:0",
        silence_logs=logging.CRITICAL,
    ) as cluster:  # fmt: skip
        yield cluster


@pytest.fixture
def cluster(local_cluster: Any) -> str:
    """The address of its scheduler, when both workers are there."""
    local_cluster.wait_for_workers(2, timeout=30)
    address: str = local_cluster.scheduler_address
    return address
