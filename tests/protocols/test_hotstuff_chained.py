"""Facts about chained HotStuff: it costs as much, and needs three blocks in a row."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from playground.catalog import scenarios
from playground.catalog.scenario import load as load_scenario
from playground.session.schedule import Odds, RandomSchedule
from playground.session.state import cost
from protocols.byzantine.hotstuff_chained import Replica
from tests.helpers import played, session

NAME = "byzantine/hotstuff_chained"
WRITE = "ask c1 Call f=write value=A"


@pytest.mark.parametrize(("f", "messages"), [(1, 29), (2, 56), (3, 83)])
def test_a_single_request_costs_as_much_as_in_hotstuff(f: int, messages: int) -> None:
    run = played(NAME, WRITE, "finish", setup={"f": f})
    assert (cost(run.state)["total"], cost(run.state)["delays"]) == (messages, 9)
    assert {replica.state for replica in run.world.all(Replica)} >= {"A"}


@settings(max_examples=6)
@given(seed=st.integers(0, 10**6), dead=st.sampled_from(["r0", "r1", "r2", "r3"]))
def test_a_dead_replica_stops_nobody(seed: int, dead: str) -> None:
    run = session(NAME, {"clients": 2})
    for line in (WRITE, "ask c2 Call f=write value=B"):
        run.execute(line)
    run.run(RandomSchedule(seed, Odds(loss=0.1, duplicate=0.1)), 40)
    run.execute(f"crash {dead}")
    run.run(RandomSchedule(seed, Odds(loss=0.1)), 40)
    run.execute("finish")
    assert (run.outside(), run.state.broken) == ([], ())
    assert run.verdicts()["answered"] == "reached"


def test_three_blocks_with_a_gap_between_their_views_decide_nothing() -> None:
    """The run that splits the variant `any_three`: here both requests are executed in one order."""
    steps = load_scenario(scenarios.find("hs_gap")).scenario.step
    lines = [line for step in steps for line in step.do]
    run = played(NAME, *lines, setup={"clients": 2})
    assert {replica.chain for replica in run.world.all(Replica)} == {()}
    run.execute("finish")
    assert (run.verdicts()["answered"], run.state.broken) == ("reached", ())
