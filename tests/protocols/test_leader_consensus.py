"""Leader election and consensus come to the same: each can be made of the other."""

from typing import Any

import pytest

from playground.testing import Faults, load, simulate
from tests.helpers import played
from tests.protocols.searches import search

CONSENSUS = load("consensus/leader_consensus")
ELECTION = load("coordination/leader_by_consensus")


def test_an_elected_leader_decides_for_all() -> None:
    result = search(CONSENSUS.module, faults=Faults(duplicates=1, timers=0))
    assert (result.complete, result.violation) == (True, None)


def test_a_consensus_elects_one_leader_whoever_crashes() -> None:
    summary = simulate(ELECTION, 30, schedule="random", loss=0.2, crash=1)
    assert not summary.violations


@pytest.mark.parametrize("below", ["consensus/synod_ofcons", "consensus/leader_consensus"])
def test_any_consensus_will_do(below: str) -> None:
    run = played(ELECTION.name, "ask p2 Elect", "finish", setup={"consensus": below})
    assert {vars(node)["leader"] for node in run.world.nodes.values()} == {"p2"}


def test_and_any_election() -> None:
    setup: dict[str, Any] = {"election": ELECTION.name}
    run = played(CONSENSUS.name, "ask p2 Propose value=B", "finish", setup=setup)
    assert {vars(node)["decision"] for node in run.world.nodes.values()} == {"B"}
