"""Facts about Viewstamped Replication: a log that no disk holds, and no single crash can lose."""

from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from playground.catalog import scenarios
from playground.catalog.scenario import load as load_scenario
from playground.protocol import Input
from playground.protocol.logs import Submit
from playground.search import Faults
from playground.session.playback.former_breaches import lists_former_breaches
from playground.session.schedule import FairSchedule, Odds, RandomSchedule
from playground.session.state import cost
from playground.session.verdicts import bugs
from playground.text.errors import BadInput
from protocols.replication import viewstamped_replication as vr
from protocols.replication.viewstamped_replication import Replica
from tests.helpers import played, session
from tests.protocols.searches import search

NAME = "replication/viewstamped_replication"

A: tuple[str, Input] = ("p1", Submit("A"))


@pytest.mark.parametrize(
    ("asks", "faults", "states"),
    [
        pytest.param([A], Faults(timers=1), 16_421, id="a change of view"),
        pytest.param(
            [A], Faults(timers=0, crashes=1, recoveries=1, crash_points=9), 436, id="a recovery"
        ),
        pytest.param([A, ("p1", Submit("B"))], Faults(timers=0), 1413, id="two commands"),
    ],
)
def test_no_run_breaks_a_property(asks: list[Any], faults: Faults, states: int) -> None:
    found = search(vr, None, faults, asks=asks)
    found.check()
    assert found.states == states


@pytest.mark.slow
@pytest.mark.parametrize(("disk", "states"), [(False, 614_608), (True, 194_293)])
def test_no_change_of_view_with_a_crash_breaks_a_property(disk: bool, states: int) -> None:
    faults = Faults(timers=1, crashes=1, recoveries=1, crash_points=9)
    found = search(vr, None, faults, setup={"disk": disk}, asks=[A])
    found.check()
    assert found.states == states


@pytest.mark.parametrize("disk", [False, True])
@pytest.mark.parametrize("n", [1, 3, 5, 7])
def test_a_command_costs_2n_minus_2_messages_and_a_disk_write_only_if_asked(
    n: int, disk: bool
) -> None:
    run = played(NAME, "ask p1 Submit command=A", setup={"n": n, "disk": disk})
    run.run(FairSchedule(), 2 * (n - 1))
    costs = cost(run.state)
    assert (costs["total"], costs["stable_writes"]) == (2 * (n - 1), n if disk else 0)
    assert costs["first_decision"] == (2 if n > 1 else 0)


@pytest.mark.parametrize("n", [3, 5, 7])
def test_each_backup_sends_its_log_once_when_the_view_changes(n: int) -> None:
    run = played(NAME, "crash p1", "fire p3 ViewTimeout", setup={"n": n})
    for _ in range(3):
        run.execute("deliver * *>*")
    assert vars(run.world.nodes["p2"])["status"] == "normal"
    assert cost(run.state)["delays"] == 3
    messages = cost(run.state)["messages"]
    assert messages["DoViewChange"] + messages["StartView"] == 2 * n - 3


@pytest.mark.parametrize("n", [1, 3, 5, 7])
def test_an_operation_of_a_client_costs_2n_messages_and_4_delays(n: int) -> None:
    setup = {"n": n, "clients": 1, "order": NAME}
    run = played("replication/state_machine", "ask c1 Call f=add value=1", setup=setup)
    run.run(FairSchedule(), 2 * n)
    costs = cost(run.state)
    assert (costs["total"], costs["delays"]) == (2 * n, 4 if n > 1 else 2)
    assert str(run.state.last_outputs["c1"].output) == "Returned(1)"


@settings(max_examples=8)
@given(seed=st.integers(0, 2**32))
def test_after_a_crash_all_go_on_with_everything(seed: int) -> None:
    run = played(NAME, "ask p1 Submit command=A")
    run.run(RandomSchedule(seed, Odds(loss=0.1, duplicate=0.1, crashes=1)), 100)
    for down in sorted(run.world.down):
        run.execute(f"recover {down}")
    run.run(FairSchedule(), 200)
    assert (run.outside(), bugs(run.state, run.properties)) == ([], [])
    assert {vars(node)["status"] for node in run.world.nodes.values()} <= {"normal", "view-change"}


def test_an_even_number_of_replicas_is_refused() -> None:
    with pytest.raises(BadInput, match="2f\\+1 replicas"):
        session(NAME, {"n": 4})


def test_who_has_forgotten_everything_begins_no_view() -> None:
    run = played(NAME, "crash p2", "recover p2", "fire p3 ViewTimeout")
    run.execute("deliver StartViewChange p3>p1")
    run.execute("deliver DoViewChange *>p2")
    assert vars(run.world.nodes["p2"])["status"] == "recovering"


def test_a_new_primary_announces_the_log_that_it_has_adopted() -> None:
    """p2 has missed A, and the first call for a new view is lost."""
    run = played(
        NAME, "ask p1 Submit command=A", "deliver Prepare p1>p3", "crash p1", "fire p2 ViewTimeout",
        "drop * *>*", "fire p2 Repeat", "deliver StartViewChange p2>p3", "deliver * p3>p2",
        "deliver StartView p2>p3",
    )  # fmt: skip
    assert [replica.log for replica in run.world.up(Replica)] == [{1: "A"}] * 2


# ---- the crash bound

TWO_RESTARTS = "ask p1 Submit command=A", "crash p2", "recover p2", "crash p3", "recover p3"


@pytest.mark.parametrize(
    ("setup", "outside", "verdict"),
    [({}, ["1 crash > 0"], "blocked"), ({"n": 5}, [], "reached"), ({"disk": True}, [], "reached")],
)
def test_a_recovering_replica_counts_towards_the_crash_bound(
    setup: dict[str, Any], outside: list[str], verdict: str
) -> None:
    run = played(NAME, *TWO_RESTARTS, "run live 60", setup=setup)
    assert (run.outside(), run.verdicts()["committed"]) == (outside, verdict)


def test_a_replica_that_has_completed_its_recovery_no_longer_counts() -> None:
    recovery = "deliver Recovery p2>*", "deliver RecoveryResponse *>p2"
    assert played(NAME, "crash p2", "recover p2", *recovery, "crash p3").outside() == []


def test_a_saved_run_may_still_call_two_recovering_replicas_inside_the_model() -> None:
    assert lists_former_breaches([], played(NAME, *TWO_RESTARTS))


# ---- state transfer


def test_a_replica_that_keeps_its_log_during_a_state_transfer_loses_nothing() -> None:
    *steps, _, _ = load_scenario(scenarios.find("vr_state_transfer")).scenario.step
    run = played(NAME, *(line for step in steps for line in step.do), "crash p2")
    assert (run.world.all(Replica)[2].view, run.world.all(Replica)[2].log) == (0, {1: "A"})
    run.execute("finish")
    assert (run.state.broken, run.verdicts()["committed"]) == ((), "reached")
