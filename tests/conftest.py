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


SAMPLED = {
    "test_a_bug_is_found_as_the_page_says",
    "test_a_forgery_breaks_what_the_page_says",
    "test_a_monitor_agrees_with_checking_every_property",
    "test_a_run_in_place_comes_to_the_same_as_one_by_values",
    "test_a_safety_bug_is_found_shrunk_and_replayable",
    "test_a_seed_draws_what_the_plain_rule_draws",
    "test_a_showpiece_comes_about_and_leaves_no_more_than_it_says",
    "test_a_small_search_finds_no_violation",
    "test_a_trace_is_part_of_a_world",
    "test_after_any_keys_the_screen_equals_a_full_redraw",
    "test_all_of_the_narration_is_visible_or_a_key_away",
    "test_any_other_lesson_breaks_nothing_inside_its_model",
    "test_every_comparison_reads_well",
    "test_every_page_is_complete",
    "test_every_part_of_a_world_reaches_the_workers",
    "test_every_run_is_safe",
    "test_every_template_is_valid",
    "test_for_every_protocol_each_packed_step_matches_the_core",
    "test_losing_a_request_or_blocking_by_design_is_no_alarm",
    "test_no_pattern_of_crashes_breaks_a_property",
    "test_no_proof_hides_a_known_bug_and_the_exact_search_finds_it_too",
    "test_no_random_run_breaks_a_property_or_sends_before_it_writes",
    "test_no_run_breaks_a_property",
    "test_no_run_breaks_what_is_promised",
    "test_no_traitors_that_the_model_bears_break_a_property",
    "test_no_world_and_no_step_of_a_random_run_is_proved_impossible",
    "test_nothing_that_one_of_four_says_breaks_a_property",
    "test_one_arbitrary_traitor_defeats_only_three_generals_without_signatures",
    "test_replaying_every_message_of_a_happy_run_breaks_nothing",
    "test_requests_succeed_after_the_leader_fails",
    "test_service_histories_and_their_mutations_agree_with_brute_force",
    "test_state_counts_match_the_exact_search",
    "test_state_counts_match_the_reference_search",
    "test_the_exact_search_agrees_on_a_correct_protocol",
    "test_the_fair_schedule_takes_the_oldest_message_that_can_be_delivered",
    "test_the_reductions_hide_no_violation",
    "test_the_shell_completes_commands_and_names",
    "test_what_breaks_in_place_breaks_as_it_does_by_values",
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
