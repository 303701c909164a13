"""Facts about First Vote: it is safe, and has a step at which one crash blocks everybody."""

import pytest

from playground.protocol import upon
from playground.session.bivalence import is_bivalent
from playground.session.state import cost
from playground.testing import BadInput, Faults, load
from protocols.impossibility.first_vote import Result, Voter
from tests.helpers import played, session
from tests.protocols.planting import list_failures
from tests.protocols.searches import search

NAME = "impossibility/first_vote"
VOTES = "ask q1 Propose value=0", "ask q2 Propose value=1"


@pytest.mark.parametrize("voters", [1, 2, 5])
def test_it_costs_2_messages_for_each_voter_and_2_delays(voters: int) -> None:
    asks = [f"ask q{i} Propose value=0" for i in range(1, voters + 1)]
    run = played(NAME, *asks, "finish", setup={"voters": voters})
    assert (cost(run.state)["total"], cost(run.state)["delays"]) == (2 * voters, 2)


def test_nothing_breaks_whoever_crashes() -> None:
    faults = Faults(crashes=1, recoveries=0, duplicates=1)
    result = search(load(NAME).module, faults=faults)
    assert (result.complete, result.violation) == (True, None)


def test_the_first_vote_that_arrives_is_the_critical_step() -> None:
    run = played(NAME, *VOTES)
    assert is_bivalent(run.world)
    for vote, outcome in (("q1", "0"), ("q2", "1")):
        after = played(NAME, *VOTES, f"deliver Vote {vote}>judge")
        assert not is_bivalent(after.world)
        after.execute("finish")
        assert {told.output.value for told in after.state.last_outputs.values()} == {outcome}  # type: ignore[attr-defined]


def test_a_crash_of_the_judge_blocks_the_others() -> None:
    run = played(NAME, *VOTES, "deliver Vote q1>judge", "crash judge after=1", "finish")
    assert (run.verdicts()["decided"], run.outside()) == ("blocked", [])


def test_somebody_has_to_vote() -> None:
    with pytest.raises(BadInput, match="must be at least 1"):
        session(NAME, {"voters": 0})


# ---- planted changes


class Deaf(Voter):
    @upon(Result)
    def obey(self, src: str, value: str) -> None:
        pass


def test_a_voter_that_never_decides_is_noticed() -> None:
    assert list_failures(NAME, Deaf, f"{VOTES[0]}; finish") == {"decided"}


def test_a_crashed_voter_blocks_nobody_if_another_votes() -> None:
    assert played(NAME, "crash q1", VOTES[1], "finish").verdicts()["decided"] == "reached"
