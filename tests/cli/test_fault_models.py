"""Every command respects the faults that a model allows, and gives the same verdict on a run."""

import json
import pickle
import subprocess
import sys

import pytest

from playground.checking.model_checker import engine
from playground.checking.search.snapshot import SessionSnapshot
from playground.core import Crash
from playground.protocol import Map
from playground.session.session import Session
from playground.testing import Faults, fuzz, load, search, simulate
from playground.text.errors import BadInput
from playground.views.assumptions import describe_assumptions
from tests.cli.fault_models import CLUSTER, write

MODELS = [
    "groups={Broker: 1}",
    "groups={Broker: 1, Controller: 0}",
    "crashes=1, groups={'zk': 0}",
    "groups={('b1', 'b2', 'b3'): 1}",
    "crashes=1, among=Broker, groups={Controller: 0}",
]
VOTES = '''"""Votes: everyone votes once, and three equal votes of four decide."""
from playground.protocol import *

class Propose(Input): value: str
class Vote(Message): value: str
class Decided(Decision): value: str

class Voter(Role):
    voted: bool = False
    votes: Map[Pid, str] = Map()

    @upon(Propose)
    def vote(self, value):
        if not self.voted:
            self.voted = True
            self.send(Vote(value), to=pids("p", 4))

    @upon(Vote)
    def count(self, src, value):
        if src not in self.votes:
            self.votes |= {src: value}
            self.vote(value)
            if list(self.votes.values()).count(value) == 3:
                self.output(Decided(value))

def setup(): return [Voter(p) for p in pids("p", 4)]
def model(nodes): return Model(byzantine=1)
def workload(nodes): return [("p1", Propose("A")), ("p2", Propose("B"))]

@always(sees=[outputs(Decided)])
def agreement(s):
    correct = {v.pid for v in s.correct(Voter)}
    return len({d.value for p, d in s.seen(outputs(Decided)) if p in correct}) < 2
'''
TWO_REBOOTS = [
    "ask p4 Propose value=C", "deliver Vote p4>p2", "deliver Vote p2>p3", "deliver Vote p4>p3",
    "crash p2", "recover p2", "ask p2 Propose value=E", "deliver m10", "crash p4", "recover p4",
    "deliver m12", "deliver Vote p4>p2", "deliver Vote p1>p2",
]  # fmt: skip
COPIES = '''"""Copies: counters that converge."""
from playground.protocol import *

class Bump(Input): pass
class Value(Message): n: int

class Replica(Role):
    n: int = 0

    @upon(Bump)
    def bump(self):
        self.n += 1
        self.send(Value(self.n), to="b")

    @upon(Value)
    def merge(self, src, n): self.n = max(self.n, n)

def setup(): return [Replica("a"), Replica("b")]
def model(nodes): return Model()
def workload(nodes): return [("a", Bump())]

@eventually()
def converged(s): return len({r.n for r in s.all(Replica)}) == 1
'''


def write_scenario(folder, lines, end):
    path = folder / "run.toml"
    head = 'title = "A run"\nprotocol = "./mine.py"\nlesson = "A run."'
    path.write_text(f'{head}\n[[step]]\nsay = "Go."\ndo = {json.dumps(lines)}\n[end]\n{end}\n')
    return str(path)


@pytest.mark.parametrize("model", MODELS)
def test_no_tool_exceeds_the_bound_of_a_group(tmp_path, model):
    protocol = load(write(tmp_path, CLUSTER, model))
    available, stays_up = protocol.properties
    faults = Faults(crashes=3, recoveries=3)
    for how in ({}, {"exact": True}, {"symmetry": "auto"}, {"walks": 40}):
        assert search(protocol.module, [available], faults, **how).violation is None
        assert search(protocol.module, [stays_up], faults, **how).violation.outside == ()
    assert fuzz(protocol, 500, properties=["available"]).violation is None
    assert fuzz(protocol, 2_000, properties=["stays_up"]).violation.blame.bug
    runs = simulate(protocol, 60, schedule="random", crash=3)
    assert "available" not in str(runs.violations)


def test_counting_the_nodes_that_are_down_adds_no_states(tmp_path):
    def count_states(model):
        world = Session(load(write(tmp_path, CLUSTER, model))).world
        return engine.run(world, faults=Faults(crashes=2), exact=True).states

    assert count_states("groups={Broker: 1}") == 1 + 3
    assert count_states("groups={Broker: 1, Controller: 1}") == 1 + 4 + 3


def test_a_role_that_is_named_crashes_anyway_and_that_is_no_bug(cli, tmp_path):
    path = write(tmp_path, CLUSTER, MODELS[1])
    verdict = "Not a bug: the model excludes 1 crash of Controller (it allows none here)."
    assert verdict in cli("search", path, "--crashes", "controller=1").out
    run = write_scenario(tmp_path, ["crash b1", "crash b2"], 'available = "violated"')
    assert "not a bug: the model excludes 2 crashes of Broker" in cli("play", run).out


def test_a_node_that_never_fails_is_spared_among_its_role(tmp_path):
    protocol = load(write(tmp_path, CLUSTER, "crashes=2, groups={'b1': 0}"))
    found = search(protocol.module, faults=Faults(crashes=Map({"broker": 2}))).violation
    assert set(found.trace) == {Crash("b2"), Crash("b3")}


def test_a_snapshot_reaches_a_process_that_has_not_loaded_the_protocol(tmp_path):
    snapshot = SessionSnapshot.of(Session(load(write(tmp_path, CLUSTER, MODELS[-1]))))
    read = "import pickle, sys; pickle.load(sys.stdin.buffer)"
    subprocess.run([sys.executable, "-c", read], input=pickle.dumps(snapshot), check=True)


def test_the_screen_and_the_page_show_the_groups(cli, tmp_path):
    path = write(tmp_path, CLUSTER, MODELS[1])
    session = Session(load(path))
    session.execute("crash b2")
    assert "crashes Broker 1/1, Controller 0/0" in describe_assumptions(session.world)
    page = " ".join(cli("explain", path).out.split())
    assert "Controller never fails. Down at a time: at most 1 of Broker" in page
    groups = json.loads(cli("explain", path, "--json").out)["model"]["groups"]
    assert groups == {"Broker": 1, "Controller": 0}


@pytest.mark.parametrize(
    ("model", "error"),
    [
        ("groups={'Broker': 1}", "unknown node 'Broker'; use a role's class, or choose from zk"),
        ("groups={Broker: -1}", "groups must map roles or node names to numbers"),
        ("groups={int: 1}", "the model's groups name int, which is not a role"),
        ("groups=[Broker]", "groups must map roles or node names to numbers"),
        ("crashes={Broker: 1}", "crashes must be a number; write groups="),
        ("byzantine=1, among=Broker, groups={Broker: 0}", "leave the role that may be Byzantine"),
    ],
)
def test_a_mistake_in_the_groups_is_explained(tmp_path, model, error):
    with pytest.raises(BadInput, match=error):
        Session(load(write(tmp_path, CLUSTER, model)))


def test_the_fuzzer_crashes_only_traitors_if_the_model_has_no_crashes(tmp_path):
    result = fuzz(load(write(tmp_path, VOTES)), 3_000)
    assert result.violation is None and "crashes" not in result.report()["faults"]


def test_reboots_in_turn_exceed_the_byzantine_bound(cli, tmp_path):
    write(tmp_path, VOTES)
    ran = cli("play", write_scenario(tmp_path, TWO_REBOOTS, 'outside = ["byzantine bound"]'))
    assert "not a bug: the model excludes 2 crashes (it allows 1 here)" in ran.out
    saved_earlier = write_scenario(tmp_path, TWO_REBOOTS, 'agreement = "violated"\noutside = []')
    ran = cli("play", saved_earlier)
    assert ran.status == 0 and "what earlier versions reported" in ran.out + ran.err


def test_a_goal_that_is_lost_again_gets_a_hint_everywhere(cli, tmp_path):
    path = write(tmp_path, COPIES.replace("@eventually(", "@eventually(lasting=True, "))
    run = write_scenario(tmp_path, ["ask a Bump"], "")
    commands = ("fuzz", path, "--jobs", "1"), ("search", path), ("simulate", path), ("play", run)
    reports = [cli(*command).out for command in commands]
    reports += [str(fuzz(load(path), 500)), str(search(load(path).module))]
    for report in reports:
        assert "lasting=False" in report and "BUG" not in report


def test_groups_without_a_crash_are_explained(cli, tmp_path):
    page = cli("explain", write(tmp_path, CLUSTER, "groups={Controller: 0}")).out
    assert "Controller never fails. No other node crashes." in " ".join(page.split())


FORGETFUL = '''"""Forgetful: a node keeps a flag."""
from playground.protocol import *

class Set(Input): pass

class Node(Role):
    flag: bool = False

    @upon(Set)
    def set(self): self.flag = True
    # more

def setup(): return [Node("a"), Node("b")]
def model(nodes): return Model(crashes=1)
def workload(nodes): return [("a", Set())]

flags = ever(Node, "flag")

@always(sees=[flags])
def kept(s): return all(n.flag or (n.pid, True) not in s.seen(flags) for n in s.up(Node))
'''


@pytest.mark.parametrize("command", [("fuzz",), ("search", "--auto")])
@pytest.mark.parametrize("provision", ["", "term: int = stable(0)", "def recover(self): pass"])
def test_a_recovery_without_any_provision_gets_a_hint(cli, tmp_path, command, provision):
    ran = cli(*command, write(tmp_path, FORGETFUL.replace("# more", provision)))
    assert ran.status == 1 and ("no role has a stable field" in ran.out) == (not provision)
    assert "recovery=False" not in ran.out
