"""Bugs that are shallow, but need a tactic that independent random faults rarely make."""

import pytest

from playground.checking.fuzz.batches import fuzzer_for
from playground.checking.fuzz.hang_reduction import confirm_stall
from playground.checking.fuzz.planning import Scope, make_plan
from playground.checking.fuzz.runs import run_kinds
from playground.checking.fuzz.runs.convergence import MissedGoal
from playground.checking.model_checker.random_runs.tally import Tally
from playground.core import Ask, Crash
from playground.session.session import Session
from playground.testing import fuzz, load
from tests.helpers import session

CURSOR = '''
"""A reader remembers its highest ticket, and so skips a lower one that is filed late."""
from playground.protocol import *

class Go(Input): pass
class Draw(Message): pass
class Ticket(Message): number: int
class File(Message): number: int
class Next(Message): after: int
class Look(Timer): pass

class Clerk(Role):
    @upon(Go)
    def go(self): self.send(Draw(), to="office")

    @upon(Ticket)
    def file(self, src, number): self.send(File(number), to=src)

class Office(Role):
    drawn: int = 0
    filed: frozenset[int] = frozenset()

    @upon(Draw)
    def draw(self, src):
        self.drawn += 1
        self.send(Ticket(self.drawn), to=src)

    @upon(File)
    def file(self, src, number): self.filed |= {number}

    @upon(Next)
    def answer(self, src, after):
        if later := [number for number in self.filed if number > after]:
            self.send(Ticket(min(later)), to=src)

class Reader(Role):
    seen: frozenset[int] = frozenset()

    def start(self): self.set_timer(Look())

    @upon(Look)
    def look(self):
        self.send(Next(max(self.seen, default=0)), to="office")
        self.set_timer(Look())

    @upon(Ticket)
    def read(self, src, number): self.seen |= {number}

def setup(): return [Clerk("c1"), Clerk("c2"), Office("office"), Reader("reader")]
def model(nodes): return Model()
def workload(nodes): return [("c1", Go()), ("c2", Go())]

@eventually(lasting=False)
def all_read(system): return system.all(Office)[0].filed <= system.all(Reader)[0].seen
'''


@pytest.mark.parametrize("seed", range(3))
def test_one_overtaken_message_loses_a_goal(tmp_path, seed):
    (tmp_path / "cursor.py").write_text(CURSOR, "utf-8")
    assert fuzz(load(str(tmp_path / "cursor.py")), 2_500, seed=seed).violation


@pytest.mark.parametrize(
    ("name", "setup", "seed", "steps", "prefix"),
    [
        ("three_phase_commit", {"bug": "skips_phase"}, 2, 40_000, "crash"),
        (
            "primary_backup",
            {"bug": "any_epoch", "detector": "detectors/scripted"},
            1,
            10_000,
            "suspect",
        ),
        ("bracha_broadcast", {"bug": "deliver_on_echo"}, 1, 80_000, "corrupt"),
    ],
)
def test_a_node_fails_just_as_it_sends(name, setup, seed, steps, prefix):
    found = fuzz(load(name), steps, seed=seed, setup=setup).violation
    assert found.blame.bug and any(command.startswith(prefix) for command in found.trace)


def test_a_set_of_nodes_in_the_workload_is_varied():
    others = make_plan(session("raft_joint"), Scope()).inputs.others
    sets = {each for request in others for each in request.templates[0].fields.get("servers", ())}
    assert len(sets) > 3 and {len(each) for each in sets} == {3}


GROUPS = '''
"""Fails on any input but those of the same shape as the workload's."""
from playground.protocol import *

class Pair(Input): nodes: frozenset[Pid]
class Mixed(Input): nodes: frozenset[Pid]
class Post(Input): nodes: frozenset[Pid]; value: str

class Server(Role): pass

class Client(Role):
    posted: frozenset[str] = frozenset()

    @upon(Pair)
    def pair(self, nodes): assert len(nodes) == 2

    @upon(Mixed)
    def mixed(self, nodes): assert "c" in nodes and len(nodes) == 2

    @upon(Post)
    def post(self, nodes, value):
        assert value not in self.posted
        self.posted |= {value}

def setup(): return [Client("c"), *map(Server, pids("s", 3))]
def model(nodes): return Model()
def workload(nodes):
    two = frozenset({"s1", "s2"})
    return [("c", Pair(two)), ("c", Mixed(frozenset({"c", "s1"}))), ("c", Post(two, "A"))]

@always()
def harmless(system): return True
'''

ROUNDS = '''
"""Needs its workload before round 1, and takes another input that names a node."""
from playground.protocol import *

class Go(Input): pass
class Greet(Input): who: Pid

class Node(Role):
    ready: bool = False
    greeted: bool = False

    @upon(Go)
    def go(self): self.ready = True

    @upon(Greet)
    def greet(self, who): self.greeted = True

    @upon(Tick)
    def tick(self): assert self.ready

def setup(): return [Node("p1"), Node("p2")]
def model(nodes): return Model(timing="rounds")
def workload(nodes): return [(node.pid, Go()) for node in nodes]

@always()
def harmless(system): return True
'''


@pytest.mark.parametrize("source", [GROUPS, ROUNDS], ids=["sets", "rounds"])
def test_made_up_inputs_keep_to_what_the_workload_shows(tmp_path, source):
    (tmp_path / "fine.py").write_text(source, "utf-8")
    assert fuzz(load(str(tmp_path / "fine.py")), 3_500).violation is None


PULSE = '''
"""A follower waits for the order for as long as the leader sends anything."""
from playground.protocol import *

class Order(Message): pass
class Pulse(Message): pass

class Node(Role):
    patient: bool = True
    done: bool = False

    @upon(Tick)
    def tick(self):
        if self.pid == "p1":
            self.send(Pulse(), to=["p2", "p3", "p4"])
            self.send(Order(), to=[] if self.done else ["p2", "p3", "p4"])
        self.done |= self.pid == "p1" or not self.patient
        self.patient = False

    @upon(Pulse)
    def pulse(self, src): self.patient |= src == "p1"

    @upon(Order)
    def order(self, src): self.done |= src == "p1"

def setup(): return [*map(Node, pids("p", 4))]
def model(nodes): return Model(timing="rounds", byzantine=1)
def workload(nodes): return []

@eventually()
def all_done(system): return all(node.done for node in system.correct(Node))
'''


def test_a_traitor_may_prevent_progress_by_not_falling_silent(tmp_path):
    (tmp_path / "pulse.py").write_text(PULSE, "utf-8")
    assert fuzz(load(str(tmp_path / "pulse.py")), 40_000, seed=2).violation.kind == "dead_end"


def test_an_operator_finds_the_flaw_in_membership_changes(monkeypatch):
    monkeypatch.setattr(run_kinds, "OPERATED_SHARE", 1e4)  # the other runs would only take time
    start = Session(load("raft"), {"n": 4, "noop": False, "bug": "change_before_commit"})
    tally = Tally()
    # One batch finds it with each of the seeds 0 to 11, so the seed only affects the time.
    fuzzer_for(start, Scope()).run_batch(4, 1, tally, lambda: None)
    asks = [action for action in tally.failure.actions if isinstance(action, Ask)]
    assert {type(ask.input).__name__ for ask in asks} == {"RemoveServer"}
    assert len({ask.pid for ask in asks}) > 1


def test_no_goal_is_owed_once_a_new_configuration_tolerates_no_crash():
    start = Session(load("mongo_reconfig"), {"n": 3})
    asks = make_plan(start, Scope()).inputs.workload
    [removal] = [ask for ask in asks if type(ask.input).__name__ == "RemoveMember"]
    stall = MissedGoal(start.protocol.property("caught_up"), (Crash("p3"), removal), (asks[:2],))
    assert confirm_stall(start, stall) is None
