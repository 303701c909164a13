"""Joint consensus: quorums, requests, costs and failures during a change."""

import pytest

from playground.catalog.scenario import load
from playground.catalog.scenarios import find
from playground.search import Faults
from playground.session.schedule import FairSchedule
from playground.session.state import cost
from tests.helpers import played
from tests.protocols.searches import search

NAME = "replication/raft_joint"
RUN = "run live 150"
CHANGE = "ask p1 ChangeMembers servers={p3,p4,p5}"


def drain(run):
    while run.state.flights:
        run.run(FairSchedule(), 1)


def leading(*lines, **setup):
    """Elect p1 and commit its no-op, then play these lines."""
    run = played(NAME, "fire p1 ElectionTimeout", setup=setup)
    drain(run)
    for line in lines:
        run.execute(line)
    return run


def test_the_joint_phase_is_safe_where_a_direct_switch_is_not():
    steps = load(find("rf_joint_skipped")).scenario.step
    run = played(NAME, *(line for step in steps for line in step.do))
    assert run.world.nodes["p1"].commit_index == 1
    found = search(run.world, run.properties, Faults(timers=0), asks=[])
    found.check()
    assert found.states == 103


@pytest.mark.parametrize(("n", "new"), [(3, 2), (5, 3), (7, 3), (3, 4), (5, 7)])
def test_a_change_costs_a_round_trip_per_phase_and_one_per_new_server(n, new):
    run = leading(n=n)
    before, joining = cost(run.state)["total"], max(new - n, 0)
    run.execute(f"ask p1 ChangeMembers servers={{{','.join(f'p{i + 1}' for i in range(new))}}}")
    for pid in range(n + 1, new + 1):
        run.execute(f"deliver AppendEntries p1>p{pid}")
        run.execute(f"deliver Appended p{pid}>p1")
    drain(run)
    assert cost(run.state)["total"] - before == 2 * (n + joining - 1) + 2 * (new - 1) + 2 * joining
    assert run.world.nodes["p1"].commit_index == 3


def test_a_disjoint_configuration_takes_over_the_log():
    change = ["ask p2 ChangeMembers servers={p4,p5,p6}", "ask p2 Submit command=A", RUN]
    run = leading(*change, "cut {p1,p2,p3} | {p4,p5,p6}", "ask p6 Submit command=B", RUN, spare=3)
    assert [request.reply is not None for request in run.state.requests] == [True] * 3
    assert run.reached(run.state) and not run.state.broken


@pytest.mark.parametrize("steps", [1, 6, 12, 18])
def test_a_change_survives_a_crash_of_the_leader(steps):
    run = leading(CHANGE, f"run live {steps}", "crash p1", RUN, "ask p3 Submit command=A", RUN)
    assert run.world.nodes["p5"].configurations() == ({"p3", "p4", "p5"},)
    assert all(request.reply is not None for request in run.state.requests)
    assert run.reached(run.state) and not run.state.broken


def test_removed_servers_do_not_depose_the_leader():
    run = leading("ask p1 ChangeMembers servers={p1,p4,p5}", RUN, RUN)
    assert run.world.nodes["p2"].state == "pre-candidate"
    assert {node.term for node in run.world.nodes.values()} == {1}


@pytest.mark.parametrize(
    ("pid", "servers", "reason"),
    [
        ("p1", "{}", "no servers"),
        ("p1", "{p1}", "change in progress"),
        ("p5", "{p5}", "not a member"),
    ],
)
def test_a_refusal_gives_its_reason(pid, servers, reason):
    run = leading(CHANGE, f"ask {pid} ChangeMembers servers={servers}")
    assert run.state.last_outputs[pid].output.reason == reason
    assert [request.reply is not None for request in run.state.requests] == [False, True]


def test_a_repeated_request_is_answered_without_new_entries():
    change = "ask p1 ChangeMembers servers={p1,p2}"
    run = leading(change, change, RUN, change)
    assert len(run.world.nodes["p1"].log) == 3
    first, during, after = run.state.requests
    assert first.reply and during.ignored and after.reply


def test_a_change_stalls_without_a_majority_of_the_new_configuration():
    run = leading("crash p4", "crash p5", CHANGE, RUN)
    assert run.world.nodes["p1"].commit_index == 1
    assert run.verdicts()["reconfigured"] != "reached"


@pytest.mark.parametrize("prevote", [True, False])
def test_a_change_completes_with_and_without_prevote(prevote):
    run = leading(CHANGE, RUN, "ask p3 Submit command=A", RUN, prevote=prevote)
    assert ("PreVote" in cost(run.state)["messages"]) == prevote
    assert run.world.nodes["p5"].members() == {"p3", "p4", "p5"}
    assert "violated" not in run.verdicts().values()
    assert "A" in [command for _, command in run.world.nodes["p5"].log.values()]


def test_prevote_is_the_default_and_survives_a_crash():
    assert played(NAME).world.nodes["p1"].prevote
    run = played(
        NAME, "crash p1", "recover p1", "fire p1 ElectionTimeout", setup={"prevote": False}
    )
    assert run.world.nodes["p1"].state == "candidate"
