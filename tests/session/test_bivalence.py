"""The FLP adversary keeps any deterministic consensus undecided, in a fair run."""

import pytest

from playground.session.session import Session
from playground.testing import BadInput
from tests.helpers import played

BEN_OR = "impossibility/ben_or"
DIVIDED = "ask p1 Propose value=0", "ask p2 Propose value=0", "ask p3 Propose value=1"


def oldest(run: Session) -> int:
    """Return the age of the oldest message in flight."""
    return run.state.step - min(flight.step for flight in run.state.in_flight())


def test_nobody_decides_and_nobody_starves() -> None:
    run = played(BEN_OR, *DIVIDED, "run bivalent 150", setup={"coin": "other"})
    assert (run.state.step, run.outside(), dict(run.state.last_outputs)) == (153, [], {})
    assert oldest(run) < 30
    assert run.verdicts()["decided"] == "livelock"
    assert {flight.held for flight in run.state.in_flight()} == {False}


def test_paxos_is_kept_open_by_a_duel() -> None:
    run = played(
        "consensus/paxos", "ask p1 Propose value=A", "ask p2 Propose value=B", "run bivalent 60"
    )
    assert (dict(run.state.last_outputs), run.outside()) == ({}, [])
    assert run.verdicts()["chosen"] != "reached"


def test_it_has_no_hold_on_coins() -> None:
    run = played(BEN_OR, *DIVIDED, "run bivalent 200")
    assert run.verdicts()["decided"] == "reached"


def test_when_all_is_settled_it_is_fair() -> None:
    same = "ask p1 Propose value=1", "ask p2 Propose value=1", "ask p3 Propose value=1"
    adversary = played(BEN_OR, *same, "run bivalent 20")
    assert adversary.state == played(BEN_OR, *same, "run fifo 20").state


def test_what_the_user_holds_back_does_not_arrive() -> None:
    run = played(BEN_OR, *DIVIDED, "hold REPORT p1>p2", "run bivalent 40", setup={"coin": "other"})
    assert run.state.flight("m1").held  # type: ignore[union-attr]


def test_it_needs_a_number_of_steps() -> None:
    with pytest.raises(BadInput, match="a number of events"):
        played(BEN_OR, "run bivalent")
