"""MongoDB's logless reconfiguration: costs, preconditions and elections."""

import pytest

from playground.search import Faults
from playground.session.state import cost
from playground.testing import fuzz, load
from tests.helpers import played
from tests.protocols.searches import search

NAME = "replication/mongo_reconfig"
ROUND = ["deliver * p1>*", "deliver Position *>p1"]
ADD = "ask p1 AddMember server=p4"


def members(run, pid="p1"):
    return " ".join(sorted(run.world.nodes[pid].config.members))


@pytest.mark.parametrize("m", [2, 3, 5])
def test_a_write_takes_two_messages_per_member_and_a_configuration_two_per_server(m):
    run = played(NAME, *ROUND, setup={"n": 6, "members": m})
    spent = []
    for line in ("ask p1 Write command=A", "ask p1 RemoveMember server=p2"):
        before = cost(run.state)["total"]
        for each in (line, *ROUND):
            run.execute(each)
        spent.append(cost(run.state)["total"] - before)
    assert spent == [2 * (m - 1), 2 * (6 - 1)]


def test_a_change_waits_for_a_commit_in_the_primarys_term():
    run = played(NAME, ADD, "deliver Heartbeat p1>*", "deliver Position *>p1")
    assert members(run) == "p1 p2 p3"
    run.execute("finish")
    assert members(run, "p4") == "p1 p2 p3 p4"


@pytest.mark.parametrize(
    "request_", ["p2 AddMember server=p4", "p1 RemoveMember server=p1", "p2 RemoveMember server=p3"]
)
def test_an_impossible_change_is_rejected(request_):
    run = played(NAME, *ROUND, f"ask {request_}")
    assert members(run) == "p1 p2 p3"
    assert type(run.state.last_outputs[request_[:2]].output).__name__ == "Rejected"


def test_a_candidate_with_an_older_configuration_gets_it_instead_of_a_vote():
    election = ["fire p3 ElectionTimeout", "deliver RequestVote p3>p2", "deliver * p2>p3"]
    run = played(NAME, *ROUND, ADD, "deliver Heartbeat p1>p2", *election)
    assert (run.world.nodes["p3"].state, members(run, "p3")) == ("secondary", "p1 p2 p3 p4")


def test_a_new_primary_rolls_back_an_uncommitted_write():
    live = "run live 150"
    lines = [*ROUND, "cut {p1} | {p2,p3,p4}", "ask p1 Write command=A", live, "heal", live]
    run = played(NAME, *lines)
    assert {entry.command for entry in run.world.nodes["p1"].log} == {None}
    assert run.verdicts()["caught_up"] == "reached"


@pytest.mark.slow
@pytest.mark.parametrize("setup", [{}, {"bug": "no_oplog_commitment"}])
def test_only_oplog_commitment_keeps_every_election_safe_while_a_member_is_replaced(setup):
    """Random runs rarely get here: two changes while the oplog reaches only p2."""
    write = ["ask p1 Write command=A", "drop Oplog *>p3", *ROUND]
    changes = [ADD, "drop Oplog p1>*", *ROUND, "ask p1 RemoveMember server=p2"]
    run = played(NAME, *write, *changes, setup=setup)
    result = search(run.world, run.properties, Faults(timers=1))
    assert result.violation if setup else result.complete and not result.violation


@pytest.mark.slow
def test_the_fuzzer_finds_the_bug_of_the_course():
    with pytest.raises(AssertionError, match="leader_completeness"):
        fuzz(load(NAME), setup={"bug": "no_oplog_commitment"}, steps=150_000, seed=2).check()
