"""Progress after events that every cluster meets: one node fails, a request is repeated, a member
leaves and returns."""

from collections.abc import Callable

import pytest

from playground.core.client_programs import start_client
from playground.protocol import Ask, Pid
from playground.protocol.detector import Oracle
from playground.protocol.logs import Submit, commits
from playground.session.live import LiveSchedule, SteadyStateDetector
from playground.session.session import Session
from playground.session.state import State
from playground.session.verdicts import bugs
from protocols.groups.group_membership import Member
from protocols.replication import raft
from tests.advice import describe_failing_run
from tests.helpers import played, session
from tests.protocols.sweeps import PROTOCOLS, protocols_where

MAX_STEPS = 600


def run_live(run: Session, enough: Callable[[State], bool] = lambda _: False) -> None:
    """Run the live schedule until `enough` holds or the nodes no longer change."""
    steady = SteadyStateDetector()
    run.run(LiveSchedule(run.properties, enough=lambda s: enough(s) or steady(s)), MAX_STEPS)
    assert bugs(run.state, run.properties) == [], describe_failing_run(run)


def isolate(run: Session, pid: Pid) -> None:
    others = ", ".join(other for other in run.world.rules.pids if other != pid)
    run.execute(f"cut {{{pid}}} | {{{others}}}")


def requests(run: Session) -> list[Ask]:
    return [ask for ask in run.protocol.workload(run.nodes) if not isinstance(ask[1], Oracle)]


# ---- one node fails

NEEDED = {
    "available/bayou": {"s1"},  # the primary, which commits
    "commit/tree_commit": {"p2"},  # the coordinator of a subtree
    "coordination/logical_clocks": {"p1", "p2"},  # both ends of the workload's messages
    "impossibility/atm_bank": {"bank"},
    "impossibility/first_vote": {"judge"},
    "leases/fencing": {"g", "s"},  # the only lock server, and the only storage
    "leases/lease_service": {"g"},
    "substrate/rpc": {"s"},
    "timing/round_synchronizer": {"p1", "p2", "p3"},  # each round waits for all
}
"""The nodes that a protocol has to wait for by design."""


def stalls_without(name: str, pid: Pid) -> bool:
    run = session(name)
    run.execute(f"crash {pid}")
    asks = [ask for ask in requests(run) if ask[0] != pid]
    if run.outside() or not asks:
        return False
    if run.world.rules.model.timing != "rounds":  # where requests precede round 1
        run.execute("run live 60")
    for ask in asks:
        run.history.do(start_client(*ask))
    run_live(run, run.reached)
    return not run.reached(run.state)


@pytest.mark.parametrize("name", protocols_where(lambda m: m.crashes))
def test_the_goals_are_reached_after_the_crash_of_any_one_node(name: str) -> None:
    pids = session(name).world.rules.pids
    needed = {pid for pid in pids if stalls_without(name, pid)}
    assert needed == NEEDED.get(name, set()), (
        f"the goals of {name} are missed after a crash of any of {sorted(needed)}; tolerate that "
        "crash, or exclude it in model(). NEEDED lists exactly the nodes that are needed by design"
    )


@pytest.mark.slow
@pytest.mark.parametrize("name", protocols_where(lambda m: m.timing != "rounds" and not m.delay))
def test_the_goals_are_reached_after_any_one_node_was_isolated(name: str) -> None:
    for pid in session(name).world.rules.pids:
        run = session(name)
        isolate(run, pid)
        for ask in requests(run):
            run.history.do(start_client(*ask))
        run.execute("run live 80")
        run.execute("heal")
        run_live(run, run.reached)
        if name in LOGS:  # a command that was forwarded to a deposed leader is lost
            run.execute(f"ask {run.nodes[-1].pid} Submit command=C")
            run_live(run, run.reached)
        assert run.reached(run.state) or run.outside(), (
            f"{name} misses a goal after {pid} was isolated; resend what the partition has lost, "
            "or exclude that fault in model()"
        )


# ---- replicated logs

LOGS = [
    name
    for name, protocol in PROTOCOLS.items()
    if name.startswith("replication/") and Submit in protocol.setup()[0].handlers
]


def committed(run: Session, pid: Pid) -> str:
    """Return the plain commands that a server has committed, in slot order."""
    own = sorted((c for p, c in run.world.seen(commits) if p == pid), key=lambda c: c.slot)
    return "".join(c.command for c in own if isinstance(c.command, str))


def run_until_committed(run: Session, pid: Pid, commands: str) -> None:
    run_live(run, lambda _: committed(run, pid) == commands)


def with_leader(name: str) -> Session:
    return played(name, "run live 60")


@pytest.mark.parametrize("name", LOGS)
def test_a_log_commits_every_repetition_of_a_command(name: str) -> None:
    commands = "AABAC"
    for pid in ("p1", "p2"):
        for run in (session(name), with_leader(name)):
            for command in commands:
                run.execute(f"ask {pid} Submit command={command}")
            run_until_committed(run, pid, commands)
            assert committed(run, pid) == commands, pid


def submit_twice_to_a_follower() -> Session:
    appoint = [f"ask p{i} Appoint who=p1" for i in (1, 2, 3)]
    return played("multi_paxos", *appoint, "run fifo 50", *["ask p2 Submit command=A"] * 2)


def test_a_repeated_command_that_overtakes_the_first_is_committed_too() -> None:
    run = submit_twice_to_a_follower()
    run.execute("deliver Resubmit p2>p1")
    run.execute("finish")
    assert committed(run, "p2") == "AA"


@pytest.mark.parametrize("name", ["Forward", "FORWARD"])
def test_the_name_of_a_message_selects_it_and_its_variant_oldest_first(name: str) -> None:
    run = submit_twice_to_a_follower()
    for left in (["Resubmit"], []):
        run.execute(f"drop {name} p2>p1")
        assert [type(f.envelope.message).__name__ for f in run.state.in_flight()] == left


@pytest.mark.slow
@pytest.mark.parametrize("name", LOGS)
@pytest.mark.parametrize("fault", ["crash", "isolate"])
def test_a_log_commits_without_any_one_server_which_later_catches_up(name: str, fault: str) -> None:
    for pid, other in (("p1", "p2"), ("p2", "p3"), ("p3", "p1")):
        run = with_leader(name)
        if fault == "crash":
            run.execute(f"crash {pid}")
        else:
            isolate(run, pid)
        run.execute("run live 200")
        run.execute(f"ask {other} Submit command=A")
        run_until_committed(run, other, "A")
        assert committed(run, other) == "A", pid
        if run.world.rules.model.recovery:
            run.execute(f"recover {pid}" if fault == "crash" else "heal")
            run_live(run, run.reached)
            assert run.reached(run.state), pid


@pytest.mark.parametrize("name", ["multi_paxos", "master_lease", "reconfiguration"])
@pytest.mark.parametrize("before", [[], ["ask p1 Submit command=A", "finish"]])
@pytest.mark.parametrize("witness", ["p1", "p3"])
@pytest.mark.parametrize("after", [[], ["crash p2"]])
def test_an_idle_leader_learns_what_a_rival_decided(
    name: str, before: list[str], witness: Pid, after: list[str]
) -> None:
    """Only p2 and the witness hear of p2's ballot, and only p2 of its decision."""
    run = with_leader(name)
    for line in before:
        run.execute(line)
    if name == "master_lease":  # the lease must expire first
        run.execute("advance 30")
    for line in (
        "leader p2 p2", f"deliver Read p2>{witness}", f"deliver Gather {witness}>p2",
        "ask p2 Submit command=B", f"deliver Impose p2>{witness}", f"deliver Ack {witness}>p2",
        "drop * p2>*", "leader p2 p1", *after,
    ):  # fmt: skip
        run.execute(line)
    assert committed(run, "p2").endswith("B") and "B" not in committed(run, "p1")
    run_live(run, run.reached)
    assert committed(run, "p1") == committed(run, "p3") == committed(run, "p2")


# ---- membership

RAFTS = [
    (name, prevote)
    for name in LOGS
    if isinstance(PROTOCOLS[name].setup()[0], raft.Server)
    for prevote in (False, True)
    if "prevote" in PROTOCOLS[name].parameters or prevote
]


def leader(run: Session) -> raft.Server:
    leaders = [server for server in run.world.up(raft.Server) if server.state == "leader"]
    return max(leaders, key=lambda server: server.term)


@pytest.mark.parametrize(("name", "prevote"), RAFTS)
@pytest.mark.parametrize("pid", ["p1", "p2", pytest.param("p3", marks=pytest.mark.slow)])
def test_a_removed_raft_server_deposes_no_leader_and_can_return(
    name: str, prevote: bool, pid: Pid
) -> None:
    setup = {"prevote": prevote} if "prevote" in PROTOCOLS[name].parameters else {}
    run = played(name, "run live 60", setup=setup)
    run.execute(f"ask {leader(run).pid} RemoveServer server={pid}")
    run.execute("run live 100")
    first = leader(run)
    assert pid not in first.members()
    for line in ("run live 150", f"crash {pid}", f"recover {pid}", "run live 150"):
        run.execute(line)
    assert (leader(run).pid, leader(run).term) == (first.pid, first.term)

    run.execute(f"ask {first.pid} AddServer server={pid}")
    run.execute("run live 150")
    run.execute(f"ask {pid} Submit command=A")
    run_until_committed(run, pid, "A")
    assert committed(run, pid) == "A" and pid in leader(run).members()


@pytest.mark.parametrize("name", ["groups/group_membership", "groups/virtual_synchrony"])
@pytest.mark.parametrize("pid", ["p1", "p2", "p3"])
def test_a_group_member_can_leave_and_return_twice(name: str, pid: Pid) -> None:
    run = session(name)
    for request in ("Leave", "Join") * 2:
        run.execute(f"ask {pid} {request}")
        run_live(run)
        views = {member.members for member in run.world.up(Member) if member.members}
        assert [pid in view for view in views] == [request == "Join"]
