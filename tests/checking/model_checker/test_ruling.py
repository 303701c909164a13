"""Whether a missed goal is a bug has one answer, wherever a search begins, and `play` shares it."""

import pytest

from playground.checking.findings.counterexample import list_actions
from playground.checking.findings.ruling_text import describe_ruling
from playground.checking.inputs import parse_inputs
from playground.checking.model_checker.liveness import judge as module
from playground.checking.model_checker.liveness.judge import judge_run
from playground.checking.search.find import find_violation
from playground.checking.search.options import SearchOptions
from playground.core import Crash, Recover
from playground.session.schedule import Odds, RandomSchedule
from playground.session.session import Session
from playground.session.verdicts import run_to_end
from playground.testing import Bounds, Faults, load, search
from playground.views.causes import describe_cause
from tests.checking.fuzz.gathering import Gathering
from tests.checking.model_checker.locks import Locks

HOLD = "ask c1 Lock; deliver Acquire c1>s; deliver Answer s>c1"
WAIT = "ask c2 Lock; deliver Acquire c2>s"
USE_ONCE = f"{WAIT}; deliver Answer s>c2; ask c2 Unlock; deliver Release c2>s"


def play(protocol, script):
    session = Session(protocol)
    for line in script.split("; "):
        session.execute(line)
    return session


def judge(session, goal):
    return judge_run(session.world, (), goal, session.state.summarise_past())


@pytest.mark.parametrize(
    ("locks", "script", "outcome", "reason"),
    [
        (Locks(), f"{HOLD}; {WAIT}", "reachable", ""),
        (Locks(frees=False), f"{HOLD}; {WAIT}", "dead_end", ""),
        (Locks(refuses=True), f"{HOLD}; {WAIT}", "refused_request", "c2 repeats its request"),
        (Locks(refuses=True, frees=False), f"{HOLD}; {WAIT}", "turned_down", "right to refuse"),
        (
            Locks(owes=False, refuses=True),
            "ask c1 Lock then Unlock then Lock then Unlock; deliver Acquire c1>s; "
            f"deliver Answer s>c1; {WAIT}",
            "refused_request",
            "repeat",
        ),
        (Locks("server"), f"{HOLD}; {WAIT}; crash s", "failed_node", "s recovers and c2 repeats"),
        (Locks("server"), f"{HOLD}; crash s; ask c2 Lock", "failed_node", "once s recovers"),
        (Locks(), f"{HOLD}; {WAIT}; crash s", "not_promised", "assumption 'crash bound'"),
        # The holder's answered Lock would bring the lock back, and so would c2's earlier Unlock.
        (Locks("client"), f"{HOLD}; {WAIT}; crash c1", "dead_end", ""),
        (Locks("client", owes=False), f"{USE_ONCE}; {HOLD}; {WAIT}; crash c1", "dead_end", ""),
        (Locks("client for good"), f"{USE_ONCE}; {HOLD}; {WAIT}; crash c1", "dead_end", ""),
        (
            Locks("client"),
            f"{HOLD}; {WAIT}; ask c1 Unlock; crash c1 after=0",
            "failed_node",
            "c1 recovers and c1 repeats",
        ),
    ],
)
def test_only_a_repair_that_the_model_allows_excuses_a_hang(
    tmp_path, locks, script, outcome, reason
):
    protocol = locks.load(tmp_path)
    ruling = judge(play(protocol, script), protocol.property("served"))
    assert ruling.outcome == outcome
    assert reason in describe_ruling(ruling) if reason else describe_ruling(ruling) == ""


def test_asking_twice_is_no_excuse_without_a_failure(tmp_path):
    protocol = Gathering().load(tmp_path)
    session = play(protocol, "ask p2 Join; deliver Report p2>hub; ask p1 Join")
    assert judge(session, protocol.property("released")).is_bug
    stall = run_to_end(session.compute_outlook()).stalls["released"]
    assert describe_cause(stall) == "(one way out: p2 repeats its request)"
    assert not stall.until.is_allowed


COUNTING = '''"""A restarted client reuses a number, so the server confirms what it has not done."""
from playground.protocol import *
from playground.protocol.replies import answers

class Tap(Input): pass
class Count(Message): number: int
class Done(Message): pass
@answers(Tap)
class Counted(Output): pass

class Client(Role):
    number: int = 0
    taps: int = stable(0)

    @upon(Tap)
    def tap(self):
        self.number += 1
        self.taps = min(self.taps + 1, 2)
        self.send(Count(self.number), to="s")

    @upon(Done)
    def done(self, src): self.output(Counted())

class Server(Role):
    highest: int = 0

    @upon(Count)
    def count(self, src, number):
        self.highest = max(self.highest, number)
        self.send(Done(), to=src)

def setup(): return [Server("s"), Client("c")]
def model(nodes): return Model(groups={Server: 0, Client: 1})
def workload(nodes): return [("c", Tap(), Tap())]

@eventually(lasting=False)
def counted(system): return system.all(Server)[0].highest >= system.all(Client)[0].taps
'''


def test_play_promises_no_repetition_of_a_request_that_will_be_answered(tmp_path):
    (tmp_path / "counting.py").write_text(COUNTING, "utf-8")
    protocol = load(str(tmp_path / "counting.py"))
    first_tap = "ask c Tap; deliver Count c>s; deliver Done s>c"
    session = play(protocol, f"{first_tap}; crash c; recover c; ask c Tap")
    assert judge(session, protocol.property("counted")).is_bug
    stall = run_to_end(session.compute_outlook()).stalls["counted"]
    assert describe_cause(stall) == "(one way out: c repeats its request)"
    assert not stall.until.is_allowed


def test_a_repair_that_the_trials_miss_is_found_by_the_search(tmp_path, monkeypatch):
    monkeypatch.setattr(module._RepairTrial, "settle", lambda *_: False)
    protocol = Locks("server").load(tmp_path)
    session = play(protocol, f"{HOLD}; {WAIT}; crash s")
    assert judge(session, protocol.property("served")).outcome == "failed_node"


def test_a_needed_recovery_is_told_from_one_that_another_repair_replaces():
    for name, crashed, needed in ("two_phase_commit", "c", ["c"]), ("paxos", "p1", []):
        session = Session(load(name))
        trace = (*parse_inputs(session)[:1], Crash(crashed))
        ruling = judge_run(session.world, trace, session.protocol.property("decided"))
        assert ruling.outcome == "failed_node" and ruling.release.recovers == needed


def test_a_search_judges_a_dead_end_again_after_a_recovery(tmp_path):
    excepted = 'served = served.unless("permanent crash")'
    session = Session(Locks("client", regrants=False).load(tmp_path, excepted))
    options = SearchOptions(["served"], asks=parse_inputs(session), crashes=1, only_owed=True)
    found = find_violation(session, options)
    assert found.bug and Recover in map(type, found.actions)


@pytest.mark.parametrize("seed", range(6))
@pytest.mark.parametrize(
    "subject",
    [
        Locks("server"),
        Locks("client", owes=False),
        Locks("client for good", refuses=True),
        Gathering(crashes=True),
        "two_phase_commit",
        "central_mutex",
    ],
    ids=str,
)
def test_a_run_is_judged_alike_from_each_of_its_states_and_by_play(tmp_path, subject, seed):
    protocol = load(subject) if isinstance(subject, str) else subject.load(tmp_path)
    session = Session(protocol)
    for ask in parse_inputs(session):
        session.history.do(ask)
    session.run(RandomSchedule(seed, Odds(loss=0.05, crashes=1)), 4 + 3 * seed)
    trace = list_actions(session, range(1, session.state.step + 1))
    stalls = run_to_end(session.compute_outlook()).stalls
    for goal in (p for p in session.properties if p.kind == "eventually"):
        ruling = judge(session, goal)
        for middle in (0, len(trace) // 2):
            state = session.history.at(middle)
            other = judge_run(state.world, trace[middle:], goal, state.summarise_past())
            assert (other.outcome, other.waiver) == (ruling.outcome, ruling.waiver)
        stall = stalls.get(goal.name)
        if ruling.is_bug:
            assert stall and not describe_cause(stall).startswith("until")
        if ruling.release:  # `play` tries one order of events, and may name no cause
            assert stall and not stall.despite
            assert not stall.until or stall.until.recovers == ruling.release.recovers
            assert not stall.until or stall.until.is_allowed


@pytest.mark.parametrize(
    ("script", "outcome"),
    [
        ("crash p1 after=1; ask p1 Broadcast m=A", "dead_end"),
        ("crash p1", "not_promised"),  # nobody is left to begin
    ],
)
def test_the_agreement_of_a_broadcast_is_owed_although_its_only_sender_has_crashed(script, outcome):
    session = Session(load("uniform_reliable_broadcast"), {"bug": "delivers_at_once"})
    for line in script.split("; "):
        session.execute(line)
    goal = session.protocol.property("uniform_agreement")
    past = session.state.summarise_past()
    assert judge_run(session.world, (), goal, past, parse_inputs(session)).outcome == outcome


def test_a_search_judges_the_run_in_which_the_holder_had_its_answer(tmp_path):
    session = Session(Locks("client").load(tmp_path))
    options = SearchOptions(["served"], asks=parse_inputs(session), crashes=1)
    found = find_violation(session, options)
    assert found.bug
    assert all(a.after is None for a in found.actions if isinstance(a, Crash))


SESSIONS = '''"""A restart of the server ends the session, so its client logs in again."""
from playground.protocol import *
from playground.protocol.replies import answers

class Login(Input): pass
class Save(Input): pass
class Open(Message): pass
class Store(Message): pass
class Done(Message): is_stored: bool
@answers(Login)
class Welcome(Output): pass
@answers(Save)
class Saved(Output): pass

class Client(Role):
    is_waiting: bool = False

    @upon(Login)
    def login(self): self.send(Open(), to="s")

    @upon(Save)
    def save(self):
        self.is_waiting = True
        self.send(Store(), to="s")

    @upon(Done)
    def done(self, src, is_stored):
        self.is_waiting &= not is_stored
        self.output(Saved() if is_stored else Welcome())

class Server(Role):
    is_open: bool = False

    @upon(Open)
    def open(self, src):
        self.is_open = True
        self.send(Done(False), to=src)

    @upon(Store)
    def store(self, src):
        if self.is_open:
            self.send(Done(True), to=src)

def setup(): return [Server("s"), Client("c")]
def model(nodes): return Model(groups={Server: 1, Client: 0})
def workload(nodes): return [("c", Login(), Save())]

@eventually(lasting=False)
def saved(system): return not system.all(Client)[0].is_waiting
'''


def test_a_client_may_start_its_requests_over(tmp_path):
    path = tmp_path / "sessions.py"
    path.write_text(SESSIONS, "utf-8")
    protocol = load(str(path))
    script = "ask c Login; deliver Open c>s; deliver Done s>c; crash s; recover s; ask c Save"
    ruling = judge(play(protocol, script), protocol.property("saved"))
    assert describe_ruling(ruling) == "not a bug: it can be reached once c repeats its requests"


def test_an_election_may_be_called_again_after_the_leader_has_crashed():
    session = play(load("bully"), "ask p1 Elect; finish; crash p3")
    assert judge(session, session.protocol.property("elected")).outcome == "failed_node"


def test_an_election_may_be_called_again_if_a_crashed_leader_answers_it():
    faults = Faults(crashes=1, until=12)
    found = search("bully", setup={"n": 2}, faults=faults, auto=True, bounds=Bounds(states=3_000))
    assert found.violation is None


LED_BY_P1 = "leader * p1; run fifo 40"
LOST_FORWARD = "ask p2 Submit command=A; drop * p2>p1"
DEPOSED = "ask p1 Submit command=A; drop *; cut {p1} | {p2, p3}; leader * p2; run fifo 40; heal"


@pytest.mark.parametrize(
    ("name", "script"),
    [
        *(
            (name, f"{LED_BY_P1}; {LOST_FORWARD}")
            for name in ("zab", "multi_paxos", "reconfiguration")
        ),
        *((name, f"{LED_BY_P1}; {DEPOSED}") for name in ("zab", "multi_paxos")),
        ("viewstamped_replication", LOST_FORWARD),
    ],
)
def test_a_log_may_lose_a_command_although_no_node_fails(name, script):
    session = play(load(name), script)
    ruling = judge(session, session.protocol.property("committed"))
    assert ruling.outcome == "refused_request"
    assert "repeats its request" in describe_ruling(ruling)
