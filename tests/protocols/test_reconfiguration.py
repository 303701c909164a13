"""Facts about reconfiguration: whoever votes, there is one log."""

from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from playground.protocol import Input, Pid
from playground.protocol.detector import Appoint
from playground.protocol.logs import Submit
from playground.search import Faults
from playground.session.schedule import FairSchedule, Odds, RandomSchedule
from playground.session.verdicts import bugs
from protocols.replication import reconfiguration
from protocols.replication.reconfiguration import Acceptors
from tests.helpers import played
from tests.protocols.searches import search

NAME = "replication/reconfiguration"


def change(*servers: Pid) -> Submit:
    return Submit(Acceptors(frozenset(servers)))


LEADS: tuple[str, Input] = ("p1", Appoint("p1"))
RIVALS = [LEADS, ("p2", Appoint("p2")), ("p2", Submit("A"))]


@pytest.mark.parametrize(
    ("asks", "options", "states"),
    [
        pytest.param([*RIVALS, ("p1", change("p2"))], {"acceptors": 1}, 358, id="moves on"),
        pytest.param([*RIVALS, ("p1", change("p1", "p2"))], {"acceptors": 1}, 398, id="grows"),
        pytest.param(
            [*RIVALS, ("p1", change("p2"))], {"acceptors": 2, "alpha": 2}, 362, id="alpha"
        ),
    ],
)
def test_no_run_breaks_a_property(asks: list[Any], options: dict[str, Any], states: int) -> None:
    setup = {"n": 2, **options}
    faults = Faults(timers=0)
    found = search(reconfiguration, None, faults, setup=setup, asks=asks)
    found.check()
    assert found.states == states


def test_no_run_with_a_crash_breaks_a_property() -> None:
    faults = Faults(timers=0, crashes=1, recoveries=1, crash_points=9)
    setup = {"n": 2, "acceptors": 1}
    asks = [*RIVALS, ("p1", change("p2"))]
    found = search(reconfiguration, None, faults, setup=setup, asks=asks)
    found.check()
    assert found.states == 4_467


def test_the_old_acceptors_are_not_needed_any_more() -> None:
    lines = ["leader * p3", "ask p3 Submit command=Acceptors({p3,p4,p5})", "finish",
             "crash p1", "crash p2", "ask p3 Submit command=A"]  # fmt: skip
    run = played(NAME, *lines, setup={"n": 5})
    run.run(FairSchedule(), 100)
    assert vars(run.world.nodes["p5"])["log"][2] == "A"


@settings(max_examples=5)
@given(
    seed=st.integers(0, 2**32),
    groups=st.lists(st.sets(st.integers(1, 4), min_size=1), min_size=1, max_size=3),
)
def test_whoever_votes_and_leads_there_is_one_log(seed: int, groups: list[set[int]]) -> None:
    run = played(NAME)
    schedule = RandomSchedule(seed, Odds(loss=0.1, duplicate=0.1))
    for i, group in enumerate(groups):
        leader = f"p{(seed + i) % 4 + 1}"
        run.execute(f"leader {leader} {leader}")
        members = ",".join(f"p{i}" for i in group)
        run.execute(f"ask {leader} Submit command=Acceptors({{{members}}})")
        run.execute(f"ask {leader} Submit command=v{i}")
        run.run(schedule, 30)
    assert (run.outside(), bugs(run.state, run.properties)) == ([], [])
