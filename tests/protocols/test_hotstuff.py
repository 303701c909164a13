"""Facts about HotStuff: what it costs, beside PBFT, and what a lying leader can do to it."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from playground.catalog import scenarios
from playground.catalog.scenario import load as load_scenario
from playground.checking.inputs import parse_inputs
from playground.checking.search.find import find_violation
from playground.checking.search.options import SearchOptions
from playground.session.schedule import FairSchedule, Odds, RandomSchedule
from playground.session.state import cost
from playground.text.errors import BadInput
from protocols.byzantine.hotstuff import Orderer, Replica
from tests.helpers import played, session

NAME = "byzantine/hotstuff"
WRITE = "ask c1 Call f=write value=A"


@pytest.mark.parametrize(("f", "messages"), [(1, 29), (2, 56), (3, 83)])
def test_a_request_costs_9n_less_7_messages_and_9_delays(f: int, messages: int) -> None:
    run = played(NAME, WRITE, "finish", setup={"f": f})
    assert messages == 9 * (3 * f + 1) - 7
    assert (cost(run.state)["total"], cost(run.state)["delays"]) == (messages, 9)


def test_no_three_lies_of_the_leader_break_a_property() -> None:
    run = session(NAME, {"clients": 2})
    properties = ["HS.S1", "HS.S2", "HS.S3"]
    quarry = SearchOptions(
        properties=properties, asks=parse_inputs(run), corrupt=("r1",), forgeries=3, timers=0
    )
    result = find_violation(run, quarry).result
    assert (result.complete, result.violation) == (True, None)


@settings(max_examples=4)
@given(seed=st.integers(0, 10**6), liar=st.sampled_from(["r1 revisionist", "r2 revisionist", "r0"]))
def test_no_leader_that_forgets_the_past_undoes_it(seed: int, liar: str) -> None:
    run = session(NAME, {"clients": 2})
    for line in (f"corrupt {liar}", WRITE, "ask c2 Call f=write value=B"):
        run.execute(line)
    run.run(RandomSchedule(seed, Odds(loss=0.1, duplicate=0.1)), 80)
    run.execute("finish")
    assert (run.outside(), run.state.broken) == ([], ())
    assert run.verdicts()["answered"] == "reached"


def test_a_certificate_needs_different_signers() -> None:
    """r1 signs alone, and its vote counts once."""
    vote = "Vote(1, prepare, ())"
    forged = f"forge PreCommit r1>r2 qc={{Signed({vote}, r1)}}"
    run = played(NAME, "corrupt r1", forged, "deliver PreCommit r1>r2")
    assert run.world.all(Replica)[2].prepared == frozenset()


def test_a_first_certificate_that_nobody_else_has_does_not_stop_the_next_leader() -> None:
    """The run that costs the variant `two_phases` a view: here r1 votes, and that is enough."""
    steps = load_scenario(scenarios.find("hs_two_phases")).scenario.step[:3]
    lines = [line for step in steps for line in step.do]
    run = played(NAME, *lines, setup={"clients": 2})
    assert {vote.by for vote in run.world.all(Replica)[2].prepared} == {"r1", "r2", "r3"}


def test_there_is_at_least_one_client() -> None:
    with pytest.raises(BadInput, match="at least 1"):
        session(NAME, {"clients": 0})


@pytest.mark.parametrize(
    ("name", "lie"),
    [
        (NAME, "Prepare r0>r2 v=4000 chain=() high={}"),
        (f"{NAME}_chained", "Generic r0>r2 chain=(Block(4000, -),) justify={}"),
    ],
)
def test_no_leader_of_a_distant_view_lures_a_replica_away(name: str, lie: str) -> None:
    """The other two honest replicas would be no quorum until they got there."""
    run = played(name, "corrupt r0 silent", f"forge {lie}", "deliver *")
    assert run.world.all(Orderer)[2].v == 1


def test_a_new_leader_does_not_repeat_a_request_of_the_chain_that_it_extends() -> None:
    timeouts = [f"fire r{i} Timeout" for i in range(4)]
    run = played(NAME, WRITE, *["deliver *"] * 4, "drop * *>*", *timeouts, "finish")
    assert {len(replica.chain) for replica in run.world.all(Replica)} == {1}
    assert not run.world.timers


@pytest.mark.parametrize(
    ("name", "proposal"),
    [
        ("hotstuff", "Prepare r1>r0 v=1 high={} chain=(%s,)"),
        ("hotstuff_chained", "Generic r1>r0 justify={} chain=(Block(1, %s),)"),
    ],
)
@pytest.mark.parametrize(("signer", "votes"), [("r1", 0), ("c1", 1)])
def test_only_requests_that_a_client_signed_get_votes(name, proposal, signer, votes):
    forged = proposal % f"Signed(Operation(write, X, 1), {signer})"
    run = played(f"byzantine/{name}", "corrupt r1", "corrupt c1", f"forge {forged}", "deliver *")
    assert len(run.state.flights) == votes


def test_a_replayed_decision_does_not_shorten_the_timeout() -> None:
    decided = "ask c1 Call f=write value=A", *["deliver *"] * 7, "duplicate Decide r1>r3"
    applied = "deliver Decide r1>r0,r2", "deliver m22"
    waiting = "ask c1 Call f=write value=B", "fire c1 Retry", "deliver Request c1>*"
    timeouts = *(f"fire r{i} Timeout" for i in range(4)), "deliver NewView *>r3", "fire r3 Timeout"
    run = played(NAME, *decided, *applied, *waiting, *timeouts)
    run.execute("deliver Decide r1>r3")
    assert run.world.all(Replica)[3].failed == 1


@pytest.mark.parametrize("name", ["hotstuff", "hotstuff_chained"])
def test_the_next_leader_serves_a_client_that_a_leader_has_ignored(name: str) -> None:
    ignored = "corrupt r1", "ask c1 Call f=write value=A", "drop Request c1>r1", "fire c1 Retry"
    served = "drop Request c1>r1", "deliver Request c1>*", "ask c2 Call f=write value=B"
    run = played(f"byzantine/{name}", *ignored, *served, setup={"clients": 2})
    run.run(FairSchedule(), 120)
    assert run.world.all(Orderer)[2].replies.keys() == {"c1", "c2"}
    assert [replica.failed for replica in run.world.all(Orderer)] == [0] * 4
