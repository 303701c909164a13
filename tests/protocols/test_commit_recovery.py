"""Every commit protocol survives a crash between a disk write and the output that reports it."""

from typing import Any

import pytest

from playground.protocol.events import Write
from tests.helpers import played


@pytest.mark.parametrize(
    ("name", "first", "setup"),
    [
        ("two_phase_commit", "c", {}),
        ("three_phase_commit", "c", {}),
        ("three_phase_commit", "c", {"termination": "quorum"}),
        ("paxos_commit", "p1", {}),
        ("tree_commit", "p1", {}),
        ("consensus_commit", "p1", {}),
    ],
)
def test_a_site_that_crashes_right_after_a_write_decides_after_recovery(
    name: str, first: str, setup: dict[str, Any]
) -> None:
    lines = f"commit/{name}", f"ask {first} Begin", "finish"
    run = played(*lines, setup=setup)
    writes = [
        step
        for step, result in run.history.walk(1, run.state.step)
        for done in result.step.node_steps
        if done.pid == "p2" and any(isinstance(effect, Write) for effect in done.effects)
    ]
    assert writes
    for step in writes:
        crash = f"goto {step}", "crash p2 after=1", "recover p2"
        run = played(*lines, *crash, "ask p2 Lock tx=other", "finish", setup=setup)
        assert (run.state.broken, run.verdicts()["decided"]) == ((), "reached")


@pytest.mark.parametrize("name", ["tree_commit", "consensus_commit"])
def test_a_vote_that_only_reached_the_disk_counts(name: str) -> None:
    crash = "duplicate m1", "deliver m1", "crash p2 after=1", "recover p2"
    run = played(f"commit/{name}", "ask p1 Begin", *crash, "finish", setup={"n": 3})
    assert (run.state.broken, run.verdicts()["decided"]) == ((), "reached")
