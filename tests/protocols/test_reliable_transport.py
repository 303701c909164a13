"""Facts about the reliable transport."""

from typing import Any

import pytest

from playground.protocol.transports import Arrived, Transmit
from playground.session.session import Session
from playground.session.state import cost
from playground.testing import BadInput, Faults, load, simulate
from protocols.substrate import reliable_transport as rt
from tests.helpers import played, session
from tests.protocols.searches import search

NAME = "substrate/reliable_transport"
ASKS = [("p1", Transmit("p2", "a")), ("p1", Transmit("p2", "b")), ("p2", Transmit("p1", "c"))]


@pytest.mark.parametrize(
    ("setup", "faults", "states"),
    [
        pytest.param({}, Faults(timers=1, drops=1, duplicates=1), 21_483, id="go-back-n"),
        pytest.param({"selective": True}, Faults(timers=1, duplicates=1), 20_938, id="selective"),
        pytest.param(
            {"window": 1, "numbers": 2}, Faults(timers=2, drops=1), 23_957, id="alternating bit"
        ),
    ],
)
def test_no_run_breaks_a_property(setup: dict[str, Any], faults: Faults, states: int) -> None:
    found = search(rt, faults=faults, setup=setup, asks=ASKS)
    found.check()
    assert found.states == states


def test_all_arrives_though_a_third_of_everything_is_lost() -> None:
    summary = simulate(load(NAME), 20, schedule="random", loss=0.3, duplicate=0.2)
    assert summary.verdicts()["delivered"] == {"reached": 20}
    assert summary.verdicts()["in_order"] == {"holds": 20}


@pytest.mark.parametrize("n", [1, 2, 5])
def test_each_message_costs_2(n: int) -> None:
    asks = [f"ask p1 Transmit to=p2 body={i}" for i in range(n)]
    run = played(NAME, *asks, "finish", setup={"window": 5})
    assert (cost(run.state)["total"], cost(run.state)["stable_writes"]) == (2 * n, 0)


def unsettled(who: str) -> Session:
    """a has arrived, but p1 does not know that.  One end crashes, and p1 sends b and c."""
    run = played(NAME, "ask p1 Transmit to=p2 body=a", "deliver Data p1>p2", "drop Ack p2>p1")
    for line in (f"crash {who}", f"recover {who}", "ask p1 Transmit to=p2 body=b", "finish"):
        run.execute(line)
    run.execute("ask p1 Transmit to=p2 body=c")
    run.execute("finish")
    return run


def test_a_sender_that_comes_back_is_not_taken_for_its_old_copies() -> None:
    run = unsettled("p1")
    assert run.verdicts()["delivered"] == "reached"
    assert run.verdicts()["at_most_once"] == "holds"


def test_when_a_receiver_comes_back_the_sender_is_told_what_may_be_lost() -> None:
    run = unsettled("p2")
    told = [output for step in run.past() for _, output in step.outputs]
    assert told == [Arrived("p1", "a"), rt.Unsure("p2", ("a", "b")), Arrived("p1", "c")]


def test_a_message_of_the_new_receiver_tells_the_sender_as_well() -> None:
    """p1 must not send a again: the last incarnation of p2 has delivered it."""
    run = played(
        NAME,
        "ask p1 Transmit to=p2 body=a",
        "deliver Data p1>p2",
        "drop Ack p2>p1",
        "crash p2",
        "recover p2",
        "ask p2 Transmit to=p1 body=b",
        "finish",
    )
    told = [output for step in run.past() for _, output in step.outputs]
    assert told == [Arrived("p1", "a"), rt.Unsure("p2", ("a",)), Arrived("p2", "b")]
    assert run.verdicts()["at_most_once"] == "holds"


@pytest.mark.parametrize(
    "setup",
    [{"n": 1}, {"window": 0}, {"window": 2, "numbers": 2}, {"numbers": 3, "selective": True}],
)
def test_what_can_not_work_is_refused(setup: dict[str, Any]) -> None:
    with pytest.raises(BadInput, match="need n >= 2, window >= 1"):
        session(NAME, setup)
