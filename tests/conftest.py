"""Settings of all tests."""

from __future__ import annotations

import gc
import logging
import os
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from hypothesis import HealthCheck, settings

# A busy machine makes examples slow, which says nothing about the code.
# The examples are the same in every run, so that a failure can be reproduced.
settings.register_profile(
    "seeded", deadline=None, suppress_health_check=[HealthCheck.too_slow], derandomize=True
)
settings.load_profile("seeded")

# Else each subprocess of a test would compile the whole project again.
os.environ.pop("PYTHONDONTWRITEBYTECODE", None)

HERE = Path(__file__).parent
LONG_RUNS = (
    HERE / "docs/test_pictures.py",
    HERE / "protocols",
    HERE / "search/test_counterexamples.py",
    HERE / "search/test_engine.py",
    HERE / "search/test_goals.py",
    HERE / "side_by_side/test_compare.py",
    HERE / "session/test_history.py",
    HERE / "session/test_session.py",
    HERE / "session_search/test_showpieces.py",
    HERE / "test_walks.py",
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


SAMPLED = {
    "test_a_bug_is_found_as_the_page_says",
    "test_a_showpiece_comes_about_and_leaves_no_more_than_it_says",
    "test_a_small_search_finds_no_violation",
    "test_a_trace_is_part_of_a_world",
    "test_all_of_the_narration_is_visible_or_a_key_away",
    "test_every_page_is_complete",
    "test_every_run_is_safe",
    "test_every_template_is_valid",
    "test_for_every_protocol_each_packed_step_matches_the_core",
    "test_no_proof_hides_a_known_bug_and_the_exact_search_finds_it_too",
    "test_no_run_breaks_what_is_promised",
    "test_no_world_and_no_step_of_a_random_run_is_proved_impossible",
    "test_replaying_every_message_of_a_happy_run_breaks_nothing",
    "test_state_counts_match_the_exact_search",
    "test_the_reductions_hide_no_violation",
    "test_what_is_lost_once_is_sent_again",
    "test_with_authentication_a_forgery_is_harmless",
}
"""Long sweeps, of which `make test` runs every third case and `make slow` the others."""


@pytest.hookimpl(tryfirst=True)  # before `-m` selects by marker
def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    cases = Counter[str]()
    for item in items:
        if any(item.path.is_relative_to(place) for place in LONG_RUNS):
            item.add_marker("no_cover")
        name = item.name.partition("[")[0]
        if name in SAMPLED and not item.get_closest_marker("slow"):
            if cases[name] % 3:
                item.add_marker("slow")
            cases[name] += 1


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
