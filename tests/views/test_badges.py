"""The incremental check of detector classes agrees with `classes` on the whole run."""

from contextlib import suppress

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from playground.protocol.detector import classes
from playground.session import oracle
from playground.session.oracle import DetectorChecker, scenes
from playground.session.session import Session
from playground.text.errors import BadInput
from playground.text.styled_text import plain_text
from playground.views.property_rows import detector_badges
from tests.helpers import played

LINES = (
    "suspect p1 p2", "suspect p3 p2", "trust p1 p2", "leader * p3", "leader p1 p1", "crash p2",
    "crash p3", "recover p2", "undo", "undo 3", "redo", "finish",
)  # fmt: skip


def whole(session: Session) -> tuple[str, ...]:
    return classes(scenes(session.history))


@settings(max_examples=60, deadline=None)
@given(st.lists(st.sampled_from(LINES), max_size=12))
def test_a_checker_follows_every_step_and_undo(lines: list[str]) -> None:
    run = played("detectors/scripted")
    witness = DetectorChecker(run.history)
    for line in lines:
        with suppress(BadInput):
            run.execute(line)
        assert witness.collect_opinions().classes() == whole(run)


def test_a_false_suspicion_leaves_only_the_classes_that_allow_it() -> None:
    run = played("detectors/scripted", "leader * p1")
    witness = DetectorChecker(run.history)
    assert plain_text(detector_badges(witness.judge_classes())).endswith("✓P ✓S ✓◇P ✓◇S ✓Ω ")
    run.execute("suspect p1 p2")
    assert plain_text(detector_badges(witness.judge_classes())).endswith("✗P ✓S …◇P ✓◇S ✓Ω ")
    run.execute("trust p1 p2")
    assert plain_text(detector_badges(witness.judge_classes())).endswith("✗P ✓S ✓◇P ✓◇S ✓Ω ")


def test_a_checker_gives_up_on_a_run_that_is_too_long(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    run = played("detectors/scripted", "leader * p1", "leader * p2", "crash p3")
    monkeypatch.setattr(oracle, "MAX_STEPS", 3)
    assert DetectorChecker(run.history).judge_classes() == {}


def test_a_protocol_without_a_detector_needs_no_checker() -> None:
    assert not DetectorChecker(played("consensus/paxos").history).needed
    assert DetectorChecker(played("consensus/omega_consensus").history).needed


@pytest.mark.parametrize(
    ("protocol", "moves", "badges"),
    [
        ("omega", "crash p1; run live 30", "✓Ω"),
        ("heartbeat", "crash p3", "…P …S …◇P …◇S"),
        ("heartbeat", "forge Heartbeat p1>p2 incarnation=1 seq=1; deliver m7", "✗P ✓S ✓◇P ✓◇S"),
    ],
)
def test_a_class_is_shown_if_it_applies_and_fails_only_if_it_is_ruled_out(protocol, moves, badges):
    verdicts = DetectorChecker(played(protocol, *moves.split("; ")).history).judge_classes()
    assert plain_text(detector_badges(verdicts)) == f"detector so far {badges} "
