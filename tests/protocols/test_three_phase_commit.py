"""Facts about three-phase commit: what it costs, and that no crash keeps the others waiting."""

from pathlib import Path

import pytest

from playground.session.state import cost
from playground.session.verdicts import bugs
from playground.testing import BadInput, Faults, load, simulate
from protocols.commit.three_phase_commit import Site, awaited
from tests.helpers import played, session
from tests.protocols.searches import search

NAME = "commit/three_phase_commit"
COMMIT = load(NAME)


@pytest.mark.parametrize("termination", ["skeen", "quorum"])
@pytest.mark.parametrize("n", [1, 2, 3, 5])
def test_it_costs_5n_messages_5_delays_and_6_writes_in_a_row(n: int, termination: str) -> None:
    setup = {"participants": n, "termination": termination}
    costs = cost(played(NAME, "ask c Begin", "finish", setup=setup).state)
    assert (costs["total"], costs["delays"]) == (5 * n, 5)
    assert costs["write_delays"] == 6


def test_a_new_coordinator_is_not_shown_waiting_for_sites_that_have_replied() -> None:
    votes = ("ask c Begin", "deliver CanCommit c>*", "crash c", "tick", "tick")
    run = played(NAME, *votes, "deliver StateReq p1>*", "deliver StateIs *>p1")
    p1, p2 = run.world.nodes["p1"], run.world.nodes["p2"]
    assert isinstance(p1, Site) and isinstance(p2, Site) and p1.leads == "asks"
    assert (awaited(p1, {"p1"}), awaited(p2, {"p1"})) == (set(), {"p1"})


def test_whoever_refuses_aborts_all() -> None:
    run = played(NAME, "ask p2 Refuse", "ask c Begin", "finish")
    assert {
        told.output.outcome
        for told in run.state.last_outputs.values()
        if hasattr(told.output, "outcome")
    } == {"abort"}


def test_only_who_has_not_voted_may_abort_alone() -> None:
    early = played(NAME, "ask p1 LocalAbort", "ask c Begin", "finish")
    assert {vars(site)["state"] for site in early.world.nodes.values()} == {"a"}
    late = played(NAME, "ask c Begin", "deliver CANCOMMIT c>*", "ask p1 LocalAbort", "finish")
    assert {vars(site)["state"] for site in late.world.nodes.values()} == {"c"}


@pytest.mark.parametrize(("votes", "outcome"), [("p1", "a"), ("*", "c")])
def test_two_of_three_need_nobody_else(votes: str, outcome: str) -> None:
    lines = ["ask c Begin", "deliver CANCOMMIT c>*", f"deliver VOTE {votes}>c"]
    run = played(NAME, *lines, "crash c", "crash p3", "finish", setup={"termination": "quorum"})
    assert run.verdicts()["decided"] == "reached"
    assert [vars(run.world.nodes[p])["state"] for p in ("p1", "p2")] == [outcome, outcome]


@pytest.mark.slow
def test_nobody_waits_for_a_minority() -> None:
    faults = Faults(crashes={"quorumcoordinator": 1, "quorumparticipant": 1}, recoveries=0)
    decided = [COMMIT.property("decided")]
    result = search(COMMIT.module, decided, faults, setup={"termination": "quorum"})
    assert (result.complete, result.violation) == (True, None)


@pytest.mark.parametrize(
    ("n", "states"), [(2, 1_464), pytest.param(3, 10_282, marks=pytest.mark.slow)]
)
def test_nothing_breaks_if_two_sites_crash(n: int, states: int) -> None:
    result = search(
        COMMIT.module, faults=Faults(crashes=2, recoveries=0), setup={"participants": n}
    )
    assert (result.complete, result.violation, result.states) == (True, None, states)


@pytest.mark.slow
def test_nobody_waits_for_a_site_that_is_down() -> None:
    """Whoever crashes, the others decide."""
    faults = Faults(crashes=2, recoveries=0)
    result = search(COMMIT.module, faults=faults, properties=[COMMIT.property("decided")])
    assert (result.complete, result.violation) == (True, None)


@pytest.mark.slow
@pytest.mark.parametrize("termination", ["skeen", "quorum"])
def test_nothing_breaks_if_a_site_crashes_and_comes_back(termination: str) -> None:
    result = search(COMMIT.module, faults=Faults(crashes=1), setup={"termination": termination})
    assert (result.complete, result.violation) == (True, None)


@pytest.mark.parametrize("runs", [40, pytest.param(150, marks=pytest.mark.slow)])
def test_a_quorum_agrees_though_messages_get_lost_and_skeen_does_not(runs: int) -> None:
    def split(termination: str) -> int:
        setup = {"termination": termination}
        lossy = simulate(COMMIT, runs, setup=setup, schedule="random", loss=0.3, crash=1)
        return lossy.verdicts()["agreement"].get("violated", 0)

    assert split("quorum") == 0 < split("skeen")


def test_locks_are_kept_from_the_vote_to_the_decision() -> None:
    lines = "ask c Begin", "deliver CANCOMMIT c>*", "ask p1 Lock tx=T2"
    run = played(NAME, *lines)
    assert "T2" not in str(run.state.last_outputs)
    run.execute("finish")
    run.execute("ask p1 Lock tx=T2")
    assert "T2" in str(run.state.last_outputs)


def test_who_was_away_does_not_count_as_a_site_that_is_up() -> None:
    lines = "ask c Begin", "deliver CANCOMMIT c>*", "crash p1", "recover p1"
    run = played(NAME, *lines, "forge StateReq p2>p1", "deliver StateReq p2>p1")
    assert "StateIs" not in cost(run.state)["messages"]


def test_who_follows_a_later_attempt_no_longer_follows_the_coordinator() -> None:
    lines = "ask c Begin", "deliver CANCOMMIT c>*", "deliver VOTE *>c", "forge Elect p2>p1 n=(1,p2)"
    run = played(NAME, *lines, setup={"termination": "quorum"})
    run.execute("deliver Elect p2>p1")
    run.execute("deliver PRECOMMIT c>p1")
    assert vars(run.world.nodes["p1"])["state"] == "w"


def test_a_transaction_needs_a_participant() -> None:
    with pytest.raises(BadInput, match="needs a participant"):
        session(NAME, {"participants": 0})


def test_a_partial_state_request_does_not_make_two_leaders():
    votes = "ask c Begin", "deliver CANCOMMIT c>*", "crash c", "tick", "tick"
    run = played(NAME, *votes, "crash p1", "deliver STATEREQ p1>p2", "drop STATEREQ p1>*")
    while not (leaders := [pid for pid in ("p2", "p3") if run.world.nodes[pid].leads]):
        run.execute("tick")
    assert leaders == ["p2"]


# ---- total failures

VOTED = "ask c Begin", "deliver CANCOMMIT c>*"


def restart(*sites: str) -> list[str]:
    return [f"{verb} {site}" for site in sites for verb in ("crash", "recover")]


@pytest.mark.parametrize("termination", ["skeen", "quorum"])
def test_all_decide_after_each_site_has_restarted_once(termination: str) -> None:
    lines = *VOTED, *restart("c", "p1", "p2", "p3"), "finish"
    run = played(NAME, *lines, setup={"termination": termination})
    assert (run.verdicts()["decided"], run.state.broken, run.outside()) == ("reached", (), [])


def test_recovered_sites_wait_for_the_site_that_may_have_committed() -> None:
    committed = *VOTED, "deliver VOTE *>c", "crash p1", "crash p2", "tick", "crash c"
    lines = *committed, "drop * c>*", "recover p1", "recover p2", "run live 30"
    run = played(NAME, *lines, setup={"participants": 2})
    assert [site.state for site in run.world.all(Site)] == ["c", "w", "w"]
    run.execute("recover c")
    run.execute("finish")
    assert [site.state for site in run.world.all(Site)] == ["c", "c", "c"]


@pytest.mark.parametrize("n", [1, pytest.param(2, marks=pytest.mark.slow)])
def test_no_total_failure_breaks_a_property(n: int) -> None:
    faults = Faults(crashes=n + 1, recoveries=n + 1)
    result = search(COMMIT.module, faults=faults, setup={"participants": n})
    assert (result.complete, result.violation) == (True, None)


# ---- planted changes

PLANTED = """
from protocols.commit.three_phase_commit import *

class Planted({role}):
    {change}

def setup():
    p = ("p1", "p2", "p3")
    return [{coordinator}("c", ("c", *p), p), *(Planted(i, ("c", *p), p) for i in p)]
"""


def plant(folder: Path, **parts: str) -> str:
    (folder / "planted.py").write_text(PLANTED.format(**parts))
    return str(folder / "planted.py")


def test_termination_notices_participants_that_wait_for_the_coordinator(tmp_path: Path) -> None:
    change = "def wait(self): pass"
    waiting = plant(tmp_path, role="Participant", coordinator="Coordinator", change=change)
    run = played(waiting, *VOTED, "crash c", "finish")
    assert (run.verdicts()["decided"], run.outside()) == ("blocked", [])


def test_a_minority_that_decides_in_a_partition_is_a_bug_of_quorum_termination(
    tmp_path: Path,
) -> None:
    change = 'def lead(self): self.decide("commit" if self.state == "p" else "abort")'
    hasty = plant(
        tmp_path, role="QuorumParticipant", coordinator="QuorumCoordinator", change=change
    )
    split = *VOTED, "deliver VOTE *>c", "crash c after=2", "deliver PRECOMMIT c>p1"
    run = played(hasty, *split, "cut {p1} | {p2,p3}", *["tick"] * 4)
    assert [bug.property for bug in bugs(run.state, run.properties)] == ["agreement"]
    assert run.outside() == []
