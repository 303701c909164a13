"""Facts about PBFT with early answers: what they cost, and that reads see what has returned."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from playground.session.schedule import Odds, RandomSchedule
from playground.session.state import cost
from tests.helpers import played, session

NAME = "byzantine/pbft_tentative"
WRITE, READ = "ask c1 Call f=write value=A", "ask c2 Call f=read"


@pytest.mark.parametrize(("f", "write", "read"), [(1, 29, 8), (2, 92, 14), (3, 191, 20)])
def test_a_write_costs_as_much_as_in_pbft_but_4_delays_and_a_read_2n_and_2_delays(
    f: int, write: int, read: int
) -> None:
    written = cost(played(NAME, WRITE, "finish", setup={"f": f}).state)
    assert (written["total"], written["delays"]) == (write, 4)
    looked = cost(played(NAME, READ, "finish", setup={"f": f}).state)
    assert (looked["total"], looked["delays"]) == (read, 2)


@settings(max_examples=5)
@given(seed=st.integers(0, 10**6), liar=st.sampled_from(["r0", "r1", "r3"]))
def test_a_read_sees_every_write_that_has_returned_though_one_replica_is_silent(
    seed: int, liar: str
) -> None:
    run = session(NAME, {"clients": 3})
    for line in (WRITE, READ, "ask c3 Call f=write value=B"):
        run.execute(line)
    run.run(RandomSchedule(seed, Odds(loss=0.1, duplicate=0.1)), 60)
    run.execute(f"corrupt {liar} silent")
    for line in ("finish", READ, "finish"):
        run.execute(line)
    assert (run.outside(), run.state.broken) == ([], ())
    assert run.verdicts()["linearizable"] == "holds"
