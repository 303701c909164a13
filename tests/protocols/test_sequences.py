"""Inputs joined by `then`, for every pair of inputs that a node of a bundled protocol accepts."""

import pytest

from playground.core import Ask
from playground.core.client_programs import is_answered, start_client
from playground.protocol import Input, Pid
from playground.protocol.detector import Oracle
from playground.session.live import LiveSchedule, SteadyStateDetector
from playground.session.session import Session
from playground.session.simulate import Plan, simulate
from playground.session.waiting import list_unanswered
from tests.helpers import played
from tests.protocols.sequences import list_pairs, start
from tests.protocols.sweeps import PROTOCOLS

MAX_STEPS = 400


def run_pair(name: str, pid: Pid, first: Input, second: Input) -> Session:
    """Run the pair in place of the node's workload, until the second input is submitted."""
    run = start(name)
    for ask in run.protocol.workload(run.nodes):
        if ask[0] != pid or isinstance(ask[1], Oracle):
            run.history.do(start_client(*ask))
    run.history.do(start_client(pid, first, second))
    steady = SteadyStateDetector()
    live = LiveSchedule(run.properties, enough=lambda s: not s.world.programs or steady(s))
    run.run(live, MAX_STEPS)
    return run


STALLS = {
    ("coordination/lock_service", "Lock"),  # the other client of the workload keeps the lock
    ("replication/raft_lease", "Confirm"),  # only a leader confirms a read
}
"""The inputs that get no answer here, by design."""


@pytest.mark.parametrize("name", PROTOCOLS)
def test_every_pair_of_inputs_is_submitted_once_and_in_turn_or_the_run_says_why(name: str) -> None:
    for pid, first, second in list_pairs(start(name)):
        run = run_pair(name, pid, first, second)
        requests = [request for request in run.state.requests if request.pid == pid]
        if pid in run.world.programs:
            kind = type(first).__name__
            assert (name, kind) in STALLS, (
                f"{kind} at {pid} gets no answer, so an input after `then` is never submitted; "
                f"mark the output that answers it with `@answers({kind})`, or {kind} with "
                "`@no_reply` if it has none. Only if it waits by design, list it in STALLS"
            )
            missing = [u for u in list_unanswered(run.state) if u.node == pid]
            assert [u.submitted for u in missing] == [True, False]
            continue
        assert [request.input for request in requests] == [first, second]
        actions = [*run.history.actions()]
        before = run.history.at(actions.index(Ask(pid, second))).requests
        assert not (is_answered(first) and any(r.pending for r in before if r.pid == pid)), first


def submitted(run: Session) -> list[str]:
    return [type(request.input).__name__ for request in run.state.requests]


def test_another_decision_of_the_node_is_no_answer() -> None:
    """The primary's no-op commits before A does."""
    run = played("mongo_reconfig", "ask p1 Write command=A then Write command=B")
    while len(run.state.requests) == 1:
        run.execute("step")
    assert run.state.requests[0].reply is not None


def test_a_failure_is_an_answer() -> None:
    lines = ["ask c1 Deposit amount=1 then Deposit amount=2", "drop *", "fire c1 Timeout", "finish"]
    run = played("rpc", *lines, setup={"semantics": "maybe"})
    assert [type(request.reply).__name__ for request in run.state.requests] == [
        "Failed",
        "Returned",
    ]


def test_a_final_decision_answers_the_later_inputs_too() -> None:
    run = played("paxos", "ask p1 " + " then ".join(f"Propose value={v}" for v in "ABC"), "finish")
    assert submitted(run) == ["Propose"] * 3


def test_an_input_that_changes_nothing_holds_up_no_other() -> None:
    run = played("chord", "ask n0 Join then Lookup key=2", "finish")
    assert submitted(run) == ["Join", "Lookup"]
    assert [u.describe() for u in list_unanswered(run.state)] == [
        "Join at n0 has no answer: it changed nothing at n0"
    ]


def test_a_run_names_the_inputs_that_were_replaced_or_still_wait() -> None:
    lines = ["ask t1 Read key=x then Commit", "ask t1 Write key=y value=1 then Read key=y"]
    assert [u.describe() for u in list_unanswered(played("two_phase_locking", *lines).state)] == [
        "Read key=x at t1 has no answer",
        "Commit at t1 was not submitted: a later sequence replaced it",
        "Write key=y value=1 at t1 has no answer",
        "Read key=y at t1 was not submitted: t1 has output no answer to Write key=y value=1",
    ]


def test_a_simulation_counts_the_runs_in_which_an_input_has_no_answer() -> None:
    plan = Plan(PROTOCOLS["coordination/central_mutex"], asks=["c1 Enter", "c2 Enter then Leave"])
    found = simulate(plan, runs=2).report()["unanswered"]
    assert [(u["node"], u["input"], u["submitted"], u["runs"]) for u in found] == [
        ("c2", "Enter", True, 2),
        ("c2", "Leave", False, 2),
    ]
