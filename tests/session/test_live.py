"""The live schedule, and what a session says when nothing can happen."""

import pytest

from playground.catalog.catalog import load
from playground.session.live import SettlingSchedule
from playground.session.playback.save import script_lines
from playground.session.session import Session
from playground.session.simulate import Plan, simulate
from playground.session.waiting import why_idle
from tests.helpers import played

RUN = "run live 250"
SUBMIT, CALL = "ask p3 Submit command=", "ask c1 Call f=write value="


def values(run, field):
    return {getattr(node, field) for node in run.world.nodes.values()}


def isolate(run, pid):
    return f"cut {{{pid}}} | {{{','.join(p for p in run.world.nodes if p != pid)}}}"


@pytest.mark.parametrize(
    ("protocol", "setup", "field", "first", "second"),
    [
        ("raft", {}, "term", 1, 2),
        ("raft_snapshots", {}, "term", 1, 2),
        ("raft_joint", {"spare": 0}, "term", 1, 2),
        ("raft", {"n": 5, "prevote": True}, "term", 1, 2),
        ("raft_lease", {}, "term", 1, 2),
        ("viewstamped_replication", {"n": 5}, "view", 0, 1),
        ("multi_paxos", {"n": 5}, "leader", "p1", "p2"),
    ],
)
def test_a_leader_stays_until_it_is_cut_off_and_then_its_successor_stays(
    protocol, setup, field, first, second
):
    run = played(protocol, RUN, setup=setup)
    assert values(run, field) == {first}
    for line in (isolate(run, "p1"), RUN, "heal", RUN):
        run.execute(line)
    assert values(run, field) == {second}


@pytest.mark.parametrize("crash", [False, True])
@pytest.mark.parametrize(
    ("protocol", "setup", "leader", "ask"),
    [
        ("raft", {"n": 5}, "p1", SUBMIT),
        ("raft_snapshots", {"n": 5}, "p1", SUBMIT),
        ("raft_joint", {"n": 5}, "p1", SUBMIT),
        ("multi_paxos", {"n": 5}, "p1", SUBMIT),
        ("paxos_primary", {"n": 5}, "p1", SUBMIT),
        ("viewstamped_replication", {"n": 5}, "p1", SUBMIT),
        ("pbft", {"f": 2}, "r0", CALL),
        ("hotstuff", {"f": 2}, "r2", CALL),
        ("hotstuff_chained", {}, "r1", CALL),
        ("virtual_synchrony", {"n": 5, "first": 5}, "p1", "ask p3 Broadcast m="),
    ],
)
def test_requests_succeed_after_the_leader_fails(protocol, setup, leader, ask, crash):
    run = played(protocol, ask + "A", RUN, setup=setup)
    for line in (f"crash {leader}" if crash else isolate(run, leader), RUN, ask + "B", RUN):
        run.execute(line)
    assert [request.reply is not None for request in run.state.requests] == [True, True]
    if not crash:
        run.execute("heal")
        run.execute(RUN)
    assert run.reached(run.state) and not run.state.broken and not run.outside()


@pytest.mark.parametrize("protocol", ["raft", "multi_paxos"])
def test_single_steps_undo_and_replay_continue_the_same_way(protocol):
    before = [SUBMIT + "A", "run live 30", "cut {p1} | {p2,p3}", "run live 60", "heal"]
    whole = played(protocol, *before, "run live 60")
    single = played(protocol, *before, *["run live 2", "undo"] * 60)
    replayed = played(protocol, *script_lines(played(protocol, *before)), "run live 60")
    assert whole.state == single.state == replayed.state


def test_one_lost_heartbeat_causes_no_election():
    run = played("raft", "run live 10", "drop AppendEntries p1>*", RUN)
    assert values(run, "term") == {1}


def test_restarting_a_timer_is_no_crash_point():
    run = played("raft", "fire p1 ElectionTimeout", "crash p2 after=2", "deliver RequestVote p1>p2")
    assert "Vote" in run.state.sent


def test_a_backlog_does_not_stall_a_healed_cluster():
    run = played("paxos", "ask p1 Propose value=A")
    for line in (isolate(run, "p1"), RUN, "heal", "run live 40"):
        run.execute(line)
    assert run.reached(run.state) and len(run.state.flights) > 500
    run.execute("run live 3000")
    assert len(run.state.flights) < 5


def test_a_detector_that_must_be_perfect_suspects_only_crashed_nodes():
    setup = {"wait": "all_or_suspected"}
    run = played("round_synchronizer", "cut {p1} | {p2,p3}", "crash p3", RUN, setup=setup)
    assert set(run.state.reports) == {("p1", "p3"), ("p2", "p3")}


def test_the_membership_service_excludes_a_crashed_sequencer():
    run = played("abcast_sequencer", "crash p1", "ask p2 Broadcast m=a", RUN)
    assert run.world.nodes["p3"].members == ("p2", "p3") and run.reached(run.state)


def test_endless_traffic_does_not_starve_a_timer(tmp_path):
    (tmp_path / "rally.py").write_text('''"""Rally."""
from playground.protocol import Message, Model, Role, Timer, upon
class Ball(Message): pass
class Whistle(Timer): pass
class Player(Role):
    other: str
    over: bool = False
    def start(self):
        self.send(Ball(), to=self.other)
        self.set_timer(Whistle())
    @upon(Ball)
    def hit(self, src):
        self.send(Ball(), to=src)
    @upon(Whistle)
    def stop(self):
        self.over = True
def workload(nodes):
    return []
def model(nodes):
    return Model()
def setup():
    return [Player("a", "b"), Player("b", "a")]
''')
    run = Session(load(str(tmp_path / "rally.py")))
    run.execute(RUN)
    assert values(run, "over") == {True}


def test_timers_without_a_delay_do_not_stop_the_clocks():
    setup = {"omega": "detectors/omega", "patience": 0}
    run = played("multi_paxos", "run live 20", "cut {p1} | {p2,p3}", RUN, setup=setup)
    assert run.world.nodes["p3"].leader == "p2" and not run.outside()


def test_a_live_simulation_of_raft_holds_one_election():
    summary = simulate(Plan(load("raft"), policy="live"))
    assert summary.cost()["messages"]["RequestVote"] == 2
    assert summary.verdicts()["committed"] == {"reached": 1}


FALLBACK = """
from playground.protocol import Message, Model, Role, upon
from playground.protocol.detector import Accuse

class Alarm(Message): pass

class Node(Role):
    alarms: int = 0

    @upon(Accuse)
    def warn(self, who):
        self.send(Alarm(), to={"a", "b"} - {self.pid})

    @upon(Alarm)
    def count(self, src):
        self.alarms += 1

def setup(): return [Node("a"), Node("b"), Node("c")]
def model(nodes): return Model(crashes=1, recovery=False)
def workload(nodes): return []
"""


def test_finish_reports_a_crash_once_to_a_handler_that_only_sends(tmp_path):
    path = tmp_path / "fallback.py"
    path.write_text(FALLBACK)
    run = played(str(path), "crash c", "finish")
    assert [node.alarms for node in run.world.nodes.values()] == [1, 1, 0]
    run.execute("ask a Accuse who=b")
    run.execute("finish")
    assert [node.alarms for node in run.world.nodes.values()] == [1, 2, 0]


def test_finish_ends_where_the_fair_schedule_would_elect_forever():
    run = played("raft", "fire p1 ElectionTimeout", "deliver RequestVote p1>p3")
    run.execute("fire p3 ElectionTimeout")
    for message in ("RequestVote p3>p2", "Vote p2>p3", "AppendEntries p3>p2", "Appended p2>p3"):
        run.execute(f"deliver {message}")
    run.execute("ask p3 Transfer to=p2")
    run.execute("deliver TimeoutNow p3>p2")
    run.execute("deliver RequestVote p2>p3")
    run.execute("fire p3 ElectionTimeout")
    run.execute("finish")
    assert run.reached(run.state) and values(run, "term") == {4}


@pytest.mark.parametrize("protocol", ["raft", "viewstamped_replication"])
def test_heartbeats_are_no_livelock(protocol):
    run = played(protocol, "run live 60", "ask p1 Submit command=A")
    assert run.verdicts()["committed"] == "open"
    for line in (isolate(run, "p1"), RUN, SUBMIT + "B", RUN):
        run.execute(line)
    assert run.verdicts()["committed"] == "blocked"


READ = "ask p1 Confirm number=1"
SERVE = "deliver Heartbeat p1>*", "deliver HeartbeatReply *>p1"


@pytest.mark.parametrize(
    "reads",
    [
        [READ, *SERVE],
        [READ, READ, *SERVE],
        [READ, "ask p1 Confirm number=2", *SERVE],
        [READ, "ask p2 Confirm number=2", *SERVE],
        [READ, *SERVE, READ],
        [READ, *SERVE, READ, *SERVE],
        ["ask p1 Submit command=B", READ, *SERVE],
    ],
)
def test_reads_that_are_served_are_no_livelock(reads):
    elect = "fire p1 ElectionTimeout", "deliver RequestVote p1>*", "deliver Vote *>p1"
    commit = "ask p1 Submit command=A", "deliver AppendEntries p1>*", "deliver Appended *>p1"
    assert played("raft", *elect, *commit, *reads).verdicts()["committed"] == "open"


STARVING = """
from playground.protocol import *
from playground.protocol.replies import answers

class Read(Input): pass
class Write(Input): pass
class Try(Message): pass
class Reply(Message): ok: bool
class Retry(Timer): pass

@answers(Read)
class Granted(Output): pass

class Reader(Role):
    is_locked: bool = False

    @upon(Read)
    def lock(self) -> None:
        self.is_locked = True
        self.set_timer(Retry())

    @upon(Retry)
    def unlock(self) -> None:
        self.is_locked = False
        self.output(Granted())

    @upon(Try)
    def reply(self, src: Pid) -> None:
        self.send(Reply(not self.is_locked), to=src)

class Writer(Role):
    state: str = "idle"

    @upon(Write)
    def write(self) -> None:
        self.retry()

    @upon(Retry)
    def retry(self) -> None:
        self.state = "trying"
        self.send(Try(), to="r")

    @upon(Reply)
    def learn(self, src: Pid, ok: bool) -> None:
        self.state = "done" if ok else "refused"
        if not ok:
            self.set_timer(Retry())

def setup(): return [Reader("r"), Writer("w")]
def model(nodes): return Model()
def workload(nodes): return [("w", Write())]

@eventually()
def written(system): return all(w.state == "done" for w in system.up(Writer))
"""


def test_reads_that_starve_a_writer_are_a_livelock(tmp_path):
    (tmp_path / "starving.py").write_text(STARVING, "utf-8")
    cycle = "ask r Read", "deliver Try w>r", "fire r Retry", "deliver Reply r>w", "fire w Retry"
    run = played(str(tmp_path / "starving.py"), "ask w Write", *cycle, *cycle)
    assert run.verdicts()["written"] == "livelock"


def test_an_isolated_candidate_is_no_livelock():
    run = played("raft", "run live 60", setup={"n": 5})
    for line in (isolate(run, "p5"), SUBMIT + "A", "run live 80"):
        run.execute(line)
    assert run.verdicts()["committed"] == "blocked"


@pytest.mark.parametrize("protocol", ["multi_paxos", "viewstamped_replication", "paxos_primary"])
def test_committed_waits_for_an_open_command(protocol):
    run = played(protocol, SUBMIT + "A", "finish", "ask p1 Submit command=B", "drop * p1>*")
    assert not run.reached(run.state)
    run.execute("finish")
    assert "B" in run.world.nodes["p2"].log.values() and run.reached(run.state)


@pytest.mark.parametrize(
    ("protocol", "lines", "said"),
    [
        ("pbft", [], "`ask` submits a request"),
        ("multi_paxos", ["crash p1"], "failure detector: `run live 100`"),
        ("cbcast", ["ask p1 Broadcast m=a", "hold * p1>p2", RUN], "held: `release`"),
        ("cbcast", ["cut p1>p2", "ask p1 Broadcast m=a", RUN], "partition: `heal`"),
        ("ricart_agrawala", ["ask p1 Enter", "ask p2 Enter", RUN], "p1 is waiting for Leave"),
        ("ricart_agrawala", ["crash p2", "ask p1 Enter", RUN], "p2 is down: `recover`"),
        ("ricart_agrawala", ["ask p1 Enter", "drop * p1>*"], "p1 is waiting for a result"),
    ],
)
def test_an_idle_run_says_what_helps(protocol, lines, said):
    run = played(protocol, *lines)
    assert said in why_idle(run.state, run.properties)


def test_nodes_that_only_return_to_earlier_states_are_cycling_and_not_steady():
    run = played("raft", "cut {p1} | {p2} | {p3}")
    live = SettlingSchedule(run.properties, lambda _: live.is_steady.is_cycling, by_rank=True)
    run.run(live, 200)
    assert live.is_steady.is_cycling and not live.is_steady(run.state)
    assert run.state.step < 100


def test_the_program_of_a_client_that_turns_silent_does_not_stop_the_run():
    run = played("lamport_mutex", "ask p2 Enter then Leave", "deliver *", "deliver *")
    assert run.world.programs["p2"].busy is False
    run.execute("corrupt p2 silent")
    run.execute("run live 30")
    assert not run.state.flights and "p2" in run.world.programs
