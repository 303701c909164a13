"""Facts about primary-backup over Paxos: groups cost a consensus, commands do not."""

from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from playground.protocol import Input
from playground.protocol.detector import Accuse, Appoint
from playground.protocol.logs import Submit
from playground.search import Faults
from playground.session.schedule import FairSchedule, Odds, RandomSchedule
from playground.session.state import cost
from playground.session.verdicts import bugs
from protocols.replication import paxos_primary
from tests.helpers import played
from tests.protocols.searches import search

NAME = "replication/paxos_primary"

NEXT: list[tuple[str, Input]] = [("p2", Appoint("p2")), ("p2", Accuse("p1")), ("p1", Submit("A"))]
CRASH = Faults(timers=0, crashes=1, recoveries=1, crash_points=9)


@pytest.mark.parametrize(
    ("asks", "n", "faults", "states"),
    [
        pytest.param(NEXT, 3, Faults(timers=0), 6140, id="a new group"),
        pytest.param(NEXT, 2, CRASH, 781, id="a crash, and one command"),
        pytest.param(
            [*NEXT, ("p2", Submit("B"))], 2, CRASH, 13_932, id="a crash", marks=pytest.mark.slow
        ),
    ],
)
def test_no_run_breaks_a_property(asks: list[Any], n: int, faults: Faults, states: int) -> None:
    found = search(paxos_primary, None, faults, setup={"n": n}, asks=asks)
    found.check()
    assert found.states == states


@pytest.mark.parametrize("n", [1, 2, 3, 5, 7])
def test_a_command_costs_2n_minus_2_messages_and_no_consensus(n: int) -> None:
    run = played(NAME, "ask p1 Submit command=A", setup={"n": n})
    run.run(FairSchedule(), 2 * (n - 1))
    costs = cost(run.state)
    assert costs["messages"].get("Copied", 0) == n - 1
    assert costs["total"] - (n - 1) == 2 * (n - 1)  # n-1 more tell the others
    assert costs["first_decision"] == (2 if n > 1 else 0)


@settings(max_examples=8)
@given(seed=st.integers(0, 2**32))
def test_nothing_is_lost_whomever_anybody_suspects(seed: int) -> None:
    run = played(NAME, "leader * p2", "ask p1 Submit command=A")
    schedule = RandomSchedule(seed, Odds(loss=0.1, duplicate=0.1, crashes=1))
    for i in range(5):
        up = [pid for pid in run.world.rules.pids if pid not in run.world.down]
        run.execute(f"suspect {up[seed % len(up)]} {up[(seed + i + 1) % len(up)]}")
        run.execute(f"ask {up[i % len(up)]} Submit command=v{i}")
        run.run(schedule, 25)
    assert (run.outside(), bugs(run.state, run.properties)) == ([], [])


def test_the_picture_reports_no_conflict_between_a_command_and_a_group_change() -> None:
    lines = ["crash p1", "run live 60", "ask p2 Submit command=A", "run live 30"]
    run = played("paxos_primary", *lines)
    table = paxos_primary.logs_by_slot.draw(run.world)
    assert run.verdicts()["committed"] == "reached" and not table.note
