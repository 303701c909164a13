"""Correct protocols whose authors did not have the fuzzer in mind."""

from math import inf

import pytest

from playground.checking.fuzz import campaign
from playground.checking.fuzz.planning import Scope, make_plan
from playground.checking.fuzz.runs.convergence import stall
from playground.checking.fuzz.runs.limits import Limits
from playground.checking.model_checker.packed.behaviour import Behaviour
from playground.checking.model_checker.random_runs.runner import Run, Runner
from playground.checking.model_checker.random_runs.safety import Checker
from playground.core import Ask
from playground.protocol import containment
from playground.protocol.registers import Get
from playground.testing import fuzz, load
from tests.helpers import played, session

STORE = '''"""Store: a server logs what its clients send while they hold a lock."""
from playground.protocol import *

class Lock(Input): value: str
class Unlock(Input): pass
class Put(Message): value: str
class Ack(Message): pass
class Locked(Decision): pass

class Client(Role):
    busy: bool = False

    @upon(Lock)
    def lock(self, value):
        if not self.busy:
            self.busy = True
            self.send(Put(value), to="s")

    @upon(Ack)
    def locked(self, src): self.output(Locked())

    @upon(Unlock)
    def unlock(self): self.busy = False

class Server(Role):
    log: tuple[str, ...] = ()

    @upon(Put)
    def put(self, src, value):
        self.log += (value,)
        self.send(Ack(), to=src)

def setup(): return [Server("s"), Client("c")]
def model(nodes): return MODEL
def workload(nodes): return [("c", Lock("a"), Unlock())]
def log(system): return system.all(Server)[0].log
'''
STORED = "@eventually()\ndef stored(s): return log(s) == ('a',)"


def store(folder, checked, model="Model()"):
    (folder / "store.py").write_text(STORE.replace("MODEL", model) + checked, "utf-8")
    return load(str(folder / "store.py"))


@pytest.mark.parametrize("goal", [STORED, STORED.replace("log(s)", "log(s)[:1]")])
def test_a_goal_about_the_workload_is_checked_with_the_workload_alone(tmp_path, goal):
    protocol = store(tmp_path, goal)
    result = fuzz(protocol, 1_000).check()
    assert result.report()["workload_goals"] == ["stored"]
    assert "--property stored" in result.coverage()[1]
    named = fuzz(protocol, 1_000, properties=["stored"])
    assert "inputs beyond the workload" in str(named)


def test_a_fault_still_breaks_a_goal_about_the_workload(tmp_path):
    found = fuzz(store(tmp_path, STORED, "Model(links=('lossy',))"), 2_000).violation
    assert found.kind == "dead_end" and found.hints() == []
    assert found.trace == ("ask c Lock value=a then Unlock", "drop Put c>s")


def test_a_client_finishes_one_sequence_of_inputs_before_the_next(tmp_path):
    idle = "@eventually(lasting=False)\ndef idle(s): return not s.all(Client)[0].busy"
    assert fuzz(store(tmp_path, idle), 2_000).check().effort.liveness_checks > 10


def test_a_step_property_skips_the_steps_of_other_roles(tmp_path):
    grows = "@between()\ndef grows(a, b): return not log(a) or len(log(b)) > len(log(a))"
    assert fuzz(store(tmp_path, grows), 300).violation is None


def test_the_workload_waits_for_a_client_that_is_busy_with_another_request():
    plan = make_plan(session("causal_store"), Scope())
    runner = Runner(Behaviour(plan.start, trusting=True))
    run = Run(runner, Checker(runner.behaviour, plan.properties))
    for pid in run.pids:  # the goal needs a write, and only the workload has one
        run.apply(Ask(pid, Get("y"), (Get("x"),)))
    assert stall(run, Limits(plan)) is None


PAIRED = """
from playground.protocol import *

class Lock(Input): key: str
class Work(Input): pass
class Unlock(Input): key: str
class Done(Decision): pass

class Client(Role):
    held: int = 0

    @upon(Lock)
    def lock(self, key):
        self.held += 1
        self.output(Done())

    @upon(Work)
    def work(self): self.output(Done())

    @upon(Unlock)
    def unlock(self, key):
        self.held -= 1
        self.output(Done())

def setup(): return [Client("c1")]
def model(nodes): return Model(byzantine=0, crashes=0)
def workload(nodes): return [("c1", Lock("x"), Work(), Unlock("x"))]

@always()
def paired(system: System) -> Verdict:
    return all(client.held >= 0 for client in system.all(Client))
"""


def test_a_sequence_that_is_no_transaction_keeps_its_inputs(tmp_path):
    (tmp_path / "paired.py").write_text(PAIRED)
    fuzz(load(str(tmp_path / "paired.py")), steps=300).check()


ECHO = """
from playground.protocol import *

class Go(Input): pass
class Ping(Message): n: int

class Node(Role):
    n: int = 0

    @upon(Go)
    def go(self): self.send(Ping(1), to="p2")

    @upon(Ping)
    def ping(self, src, n): self.n = n

def setup(): return [Node(pid) for pid in pids("p", 4)]
def model(nodes): return Model(byzantine=1)
def workload(nodes): return [("p1", Go())]
"""


def test_each_property_of_a_tampered_run_has_a_limit_of_its_own(tmp_path, monkeypatch):
    monkeypatch.setattr(containment, "MAX_LINES", 1_000)
    slow = "@always()\ndef {}(system): return sum(1 for _ in range(300)) > 0\n"
    (tmp_path / "heavy.py").write_text(ECHO + "".join(map(slow.format, "abc")))
    fuzz(load(str(tmp_path / "heavy.py")), steps=100).check()


@pytest.mark.parametrize("name", ["zab", pytest.param("multi_paxos", marks=pytest.mark.slow)])
def test_a_log_that_has_lost_a_forwarded_command_is_not_accused(name):
    run = played(name, "leader * p1", "run fifo 40", "ask p2 Submit command=A", "drop * p2>p1")
    scope = Scope(asks=(), vary=False, properties=("committed",))
    result = campaign.fuzz(run, scope, campaign.Budget(inf, 2_000)).check()
    assert result.effort.liveness_checks
