"""Raft's snapshots: compaction, InstallSnapshot and recovery."""

import pytest

from playground.catalog.scenario import load
from playground.catalog.scenarios import find
from playground.search import Faults
from playground.session.state import cost
from playground.text.errors import BadInput
from tests.helpers import played
from tests.protocols.searches import search

NAME = "replication/raft_snapshots"
RUN = "run live 120"


def after(scenario, steps, *lines):
    """Play the first steps of a scenario without its bug, then these lines."""
    script = [line for step in load(find(scenario)).scenario.step[:steps] for line in step.do]
    return played(NAME, *script, *lines, setup={"threshold": 0})


@pytest.mark.parametrize(
    ("scenario", "steps", "states"), [("rf_snapshot_vote", 2, 97), ("rf_snapshot_suffix", 3, 497)]
)
def test_the_correct_rules_are_safe_where_a_bug_is_not(scenario, steps, states):
    run = after(scenario, steps)
    found = search(run.world, run.properties, Faults(timers=1), asks=[])
    found.check()
    assert found.states == states


def test_a_matching_snapshot_keeps_later_entries():
    p3 = after("rf_snapshot_suffix", 4).world.nodes["p3"]
    assert (p3.snapshot.last_index, p3.log) == (1, {2: (1, "A")})


def test_a_new_leader_replaces_a_conflicting_log_with_its_snapshot():
    lost = [f"ask p1 Submit command={command}" for command in "WXYZ"]
    run = played(NAME, RUN, "cut {p1} | {p2,p3}", *lost, RUN, "ask p3 Submit command=B", RUN)
    assert len(run.world.nodes["p1"].log) == 5
    for line in ("drop * *>*", "heal", "fire p2 Beat", "deliver InstallSnapshot p2>p1"):
        run.execute(line)
    p1 = run.world.nodes["p1"]
    assert (p1.state, p1.value, p1.log, run.state.broken) == ("follower", "B", {}, ())


def test_old_messages_do_not_roll_a_follower_back():
    run = after("rf_snapshot", 4, "ask p3 Compact")
    before = run.world.nodes["p3"]
    for number in range(1, run.state.numbers + 1):
        run.execute(f"replay m{number}")
    run.execute("deliver * p1>p3")
    assert run.world.nodes["p3"] == before


def test_a_snapshot_from_an_old_term_is_rejected():
    late = ["fire p1 Beat", "fire p3 ElectionTimeout", "deliver InstallSnapshot p1>p3"]
    nodes = after("rf_snapshot", 2, *late, "deliver Appended p3>p1").world.nodes
    assert (nodes["p3"].commit_index, nodes["p1"].state) == (0, "follower")


def test_a_snapshot_keeps_the_committed_configuration_only():
    lines = [RUN, "ask p1 AddServer server=p4", RUN, "ask p1 RemoveServer server=p2"]
    run = played(NAME, *lines, "ask p1 Compact", "ask p4 Compact", setup={"spare": 1})
    p1, p4 = run.world.nodes["p1"], run.world.nodes["p4"]
    assert p1.snapshot.members == p4.members() == {"p1", "p2", "p3", "p4"}
    assert (p1.members(), p4.log) == ({"p1", "p3", "p4"}, {})
    assert run.state.requests[-1].reply is not None


@pytest.mark.parametrize(("n", "commands"), [(3, 1), (3, 8), (5, 4)])
def test_a_snapshot_costs_one_write_and_its_installation_two_messages(n, commands):
    lines = [f"ask p1 Submit command=c{i}" for i in range(commands)]
    lines += ["fire p1 ElectionTimeout", "deliver RequestVote p1>*", "deliver Vote *>p1"]
    lines += ["drop * p1>p3", "deliver AppendEntries p1>*", "deliver Appended *>p1"]
    run = played(NAME, *lines, setup={"n": n, "threshold": 0})
    before = cost(run.state)
    for line in ("ask p1 Compact", "fire p1 Beat", "deliver InstallSnapshot p1>p3"):
        run.execute(line)
    now, heartbeats = cost(run.state), n - 2
    assert now["total"] - before["total"] == heartbeats + 2
    assert now["stable_writes"] - before["stable_writes"] == 2
    assert run.world.nodes["p3"].commit_index == commands + 1


def test_the_threshold_bounds_the_log():
    run = played(NAME, RUN, setup={"n": 1})
    for i in range(2, 12):
        run.execute(f"ask p1 Submit command=c{i}")
        assert len(run.world.nodes["p1"].log) == i % 3


def test_a_state_machine_refuses_a_log_that_discards_commands():
    with pytest.raises(BadInput, match="discards commands"):
        played("state_machine", setup={"order": NAME})


def test_a_skipped_restore_leaves_a_gap():
    lines = ["crash p3", "ask p1 Submit command=A", RUN, "drop * *>p3", "recover p3", RUN]
    setup = {"bug": "skip_restore", "threshold": 2}
    verdicts = played(NAME, *lines, "ask p1 Submit command=B", RUN, setup=setup).verdicts()
    assert verdicts["no_gaps"] == verdicts["state_matches_log"] == "violated"
