"""Facts about Raft: its logs agree, its leaders have it all, and it costs what the paper says."""

from dataclasses import replace
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from playground.catalog.catalog import load
from playground.protocol import Input, Map
from playground.protocol.logs import Committed, Confirm, Submit
from playground.protocol.services import Call
from playground.search import Faults
from playground.session.schedule import FairSchedule, Odds, RandomSchedule
from playground.session.session import Session
from playground.session.state import cost
from playground.session.verdicts import bugs
from protocols.replication import raft, state_machine
from protocols.replication.raft import RemoveServer
from tests.helpers import played
from tests.protocols.planting import list_failures
from tests.protocols.searches import search

NAME = "replication/raft"

A: tuple[str, Input] = ("p1", Submit("A"))
CRASH = Faults(timers=1, crashes=1, recoveries=1, crash_points=9)


@pytest.mark.parametrize(
    ("asks", "options", "faults", "states"),
    [
        pytest.param([A], {}, Faults(timers=1), 2834, id="one leader"),
        pytest.param([A], {"n": 2}, replace(CRASH, timers=2), 8_677, id="two terms and a crash"),
        pytest.param([A], {"n": 2, "prevote": True}, Faults(timers=2), 914, id="pre-vote"),
        pytest.param([A], {"n": 2, "prevote": True}, replace(CRASH, timers=2), 11_848,
                     id="pre-vote and a crash", marks=pytest.mark.slow),
        pytest.param([("p1", Confirm(1)), ("p2", Submit("A"))], {"n": 2}, Faults(timers=2), 2406,
                     id="a read"),
        pytest.param([("p1", RemoveServer("p2")), ("p2", RemoveServer("p1"))], {"n": 2},
                     Faults(timers=2), 452, id="changes of the group"),
    ],
)  # fmt: skip
def test_no_run_breaks_a_property(
    asks: list[Any], options: dict[str, Any], faults: Faults, states: int
) -> None:
    found = search(raft, None, faults, setup=options, asks=asks)
    found.check()
    assert found.states == states


@pytest.mark.slow
def test_no_run_of_three_servers_breaks_a_property_if_one_crashes() -> None:
    found = search(raft, None, CRASH, asks=[A])
    found.check()
    assert found.states == 39_722


def test_a_service_that_reads_without_writing_is_linearizable() -> None:
    setup = {"n": 2, "order": NAME, "reads": "confirmed"}
    asks = [("c1", Call("add", 1)), ("c2", Call("read"))]
    found = search(state_machine, None, Faults(timers=2), setup=setup, asks=asks)
    found.check()
    assert found.states == 11_607


def elected(n: int, **setup: Any) -> Session:
    run = played(NAME, "fire p1 ElectionTimeout", setup={"n": n, **setup})
    run.run(FairSchedule(), 4 * (n - 1))
    return run


@pytest.mark.parametrize("n", [1, 2, 3, 5, 7])
def test_an_election_a_command_and_a_read_cost_a_round_trip_each(n: int) -> None:
    run = elected(n)
    messages = [cost(run.state)["total"]]
    for line in ("ask p1 Submit command=A", "ask p1 Confirm number=1"):
        run.execute(line)
        run.run(FairSchedule(), 2 * (n - 1))
        messages.append(cost(run.state)["total"])
    assert messages == [4 * (n - 1), 6 * (n - 1), 8 * (n - 1)]
    assert str(run.state.last_outputs["p1"].output) == "Confirmed(1, 2)"


@pytest.mark.parametrize("prevote", [False, True])
@settings(max_examples=8)
@given(seed=st.integers(0, 2**32))
def test_after_any_trouble_all_logs_are_the_same(prevote: bool, seed: int) -> None:
    run = played(NAME, setup={"n": 3, "prevote": prevote})
    schedule = RandomSchedule(seed, Odds(loss=0.1, duplicate=0.1, crashes=1))
    for i in range(6):
        up = [pid for pid in run.world.rules.pids if pid not in run.world.down]
        run.execute(f"ask {up[(seed + i) % len(up)]} Submit command=v{i}")
        run.run(schedule, 20)
    for down in sorted(run.world.down):
        run.execute(f"recover {down}")
    run.execute("ask p1 Submit command=last")
    run.execute("finish")
    assert (run.outside(), bugs(run.state, run.properties)) == ([], [])
    assert run.verdicts()["committed"] == "reached"


def test_a_new_server_gets_the_whole_log_and_then_counts() -> None:
    run = elected(1, spare=1)
    for line in ("ask p1 Submit command=A", "ask p1 AddServer server=p2", "finish"):
        run.execute(line)
    nodes = run.world.nodes
    assert vars(nodes["p2"])["log"] == vars(nodes["p1"])["log"]
    assert vars(nodes["p2"])["commit_index"] == 3
    run.execute("crash p2")
    run.execute("ask p1 Submit command=B")
    run.run(FairSchedule(), 20)
    assert vars(run.world.nodes["p1"])["commit_index"] == 3


def test_a_leader_that_removes_itself_leads_until_that_is_committed() -> None:
    run = elected(3)
    run.execute("ask p1 RemoveServer server=p1")
    assert vars(run.world.nodes["p1"])["state"] == "leader"
    run.run(FairSchedule(), 4)
    assert vars(run.world.nodes["p1"])["state"] == "follower"
    for line in ("fire p2 ElectionTimeout", "ask p2 Submit command=A", "finish"):
        run.execute(line)
    assert "A" in [command for _, command in vars(run.world.nodes["p3"])["log"].values()]
    assert (run.outside(), bugs(run.state, run.properties)) == ([], [])


@pytest.mark.parametrize("n", [2, 3, 5, 7])
def test_to_hand_over_costs_one_message_more_than_an_election(n: int) -> None:
    run = elected(n)
    before = cost(run.state)["total"]
    run.execute("ask p1 Transfer to=p2")
    run.run(FairSchedule(), 1 + 2 * (n - 1))
    assert vars(run.world.nodes["p2"])["state"] == "leader"
    appended = cost(run.state)["messages"]["AppendEntries"] - (n - 1)
    assert cost(run.state)["total"] - appended - before == 2 * n - 1


def test_a_leader_whose_heir_is_gone_goes_on() -> None:
    run = elected(3)
    for line in ("crash p2", "ask p1 Submit command=A", "ask p1 Transfer to=p2",
                 "ask p1 Submit command=B"):  # fmt: skip
        run.execute(line)
    assert len(vars(run.world.nodes["p1"])["log"]) == 2
    run.execute("fire p1 ElectionTimeout")
    run.run(FairSchedule(), 4)
    assert vars(run.world.nodes["p1"])["commit_index"] == 3


def test_a_leader_that_crashes_as_it_steps_down_does_not_lead_the_new_term() -> None:
    run = played(
        NAME, "fire p1 ElectionTimeout", "finish", "fire p2 ElectionTimeout",
        "deliver RequestVote p2>p1", "crash p1 after=2", "deliver Vote p1>p2",
    )  # fmt: skip
    assert run.world.all(raft.Server)[1].state == "leader"
    assert run.state.broken == ()


@pytest.mark.parametrize("prevote", [False, True])
def test_a_server_campaigns_until_its_removal_is_committed(prevote: bool) -> None:
    """p2 needs the vote of p1, whose log is longer: only p1 can win (thesis, 4.2.2)."""
    run = played(
        NAME, "fire p1 ElectionTimeout", "finish", "ask p1 RemoveServer server=p1", "drop * *>*",
        "crash p1", "recover p1", "run fifo 100",
        setup={"n": 2, "prevote": prevote},
    )  # fmt: skip
    assert run.world.all(raft.Server)[1].members() == {"p2"}


FIGURE_2 = """
from protocols.replication.raft import *

def setup(n: int = 3):
    return [BasicServer(pid, frozenset(pids("p", n)), True) for pid in pids("p", n)]
"""


@pytest.fixture
def figure_2(tmp_path):
    (file := tmp_path / "figure_2.py").write_text(FIGURE_2)
    return load(str(file))


def test_the_basic_server_alone_elects_replicates_and_fails_over(figure_2):
    run = Session(figure_2)
    for line in ("fire p1 ElectionTimeout", "ask p2 Submit command=A", "finish", "crash p1",
                 "fire p3 ElectionTimeout", "ask p3 Submit command=B", "deliver RequestVote p3>p2",
                 "deliver Vote p2>p3", "deliver AppendEntries p3>p2", "deliver Appended p2>p3",
                 "fire p3 Beat", "deliver AppendEntries p3>p2"):  # fmt: skip
        run.execute(line)
    p2, p3 = run.world.up(raft.BasicServer)
    assert (p2.state, p3.state, p2.commit_index) == ("follower", "leader", 4)
    assert [*p2.log.values()] == [(1, None), (1, "A"), (2, None), (2, "B")]


def test_the_basic_server_alone_is_safe_in_two_terms_with_a_crash(figure_2):
    found = search(figure_2.module, None, replace(CRASH, timers=2), setup={"n": 2}, asks=[A])
    found.check()
    assert found.states == 8_677  # as many as with the extensions, which these runs do not use
    assert not found.never_reached


def test_the_rules_of_figure_2_are_not_overridden_by_the_extensions():
    """So the screen and `why` show the paper's code for a step of the full server."""
    for name in raft.BasicServer.handlers.values():
        assert getattr(raft.Server, name) is getattr(raft.BasicServer, name)


def test_the_thesis_already_waits_for_the_previous_membership_change() -> None:
    run = elected(4, bug="change_before_commit")
    for server in ("p4", "p3"):
        run.execute(f"ask p1 RemoveServer server={server}")
    assert run.world.nodes["p1"].members() == {"p1", "p2", "p3"}


# ---- planted changes


ELECT_P1 = "fire p1 ElectionTimeout; deliver RequestVote p1>*; deliver Vote *>p1"
REPLICATE = "deliver AppendEntries p1>*; deliver Appended *>p1"


class Backwards(raft.Server):
    def commit(self, index: int) -> None:
        for slot in range(index, self.commit_index, -1):
            self.output(Committed(slot, self.command_at(slot)))
        self.commit_index = max(index, self.commit_index)


class LogInMemory(raft.Server):
    log: Map[int, raft.Entry] = Map()


def test_slots_that_one_step_commits_in_the_wrong_order_are_noticed() -> None:
    script = f"ask p1 Submit command=A; {ELECT_P1}; {REPLICATE}"
    assert list_failures(NAME, Backwards, script) == {"no_gaps"}


def test_a_committed_entry_that_does_not_survive_restarts_is_noticed() -> None:
    restarts = "; ".join(f"crash {pid}; recover {pid}" for pid in ("p1", "p2", "p3"))
    first, second = (f"ask p1 Submit command={c}; {ELECT_P1}; {REPLICATE}" for c in "AB")
    assert "same_log" in list_failures(NAME, LogInMemory, f"{first}; {restarts}; {second}")


def test_without_a_no_op_an_old_entry_waits_for_the_next_command() -> None:
    script = f"{ELECT_P1}; ask p1 Submit command=A; deliver AppendEntries *; crash p1; recover p1"
    run = played(NAME, *script.split("; "), "run live 100", setup={"noop": False})
    assert run.verdicts()["committed"] == "blocked"
    run.execute("ask p1 Submit command=B")
    run.execute("run live 100")
    assert run.verdicts()["committed"] == "reached"


def test_a_leader_that_crashes_as_it_steps_down_has_not_led_the_new_term() -> None:
    election = "fire p1 ElectionTimeout", "run fifo 8", "fire p2 ElectionTimeout"
    deposing = "deliver RequestVote p2>p1", "crash p1 after=2", "deliver Vote p1>p2"
    run = played("raft", *election, *deposing, setup={"bug": "forget_vote"})
    assert run.world.nodes["p2"].state == "leader" and run.world.nodes["p1"].term == 2
    assert not run.state.broken
