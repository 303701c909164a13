"""A goal that waits for a client's next input, such as an unlock, is not reported as missed."""

import pytest

from playground.checking.inputs import parse_inputs
from playground.checking.model_checker.liveness.goals import find_dead_end
from playground.checking.model_checker.liveness.initial_states import initial_states
from playground.checking.model_checker.liveness.livelock import find_livelock
from playground.search import Bounds, Faults
from playground.session.session import Session
from playground.testing import fuzz, load
from tests.cli.conftest import cli as cli

LOCK = '''"""Lock: a token that two clients pass to each other on request."""
from playground.protocol import *

class Lock(Input): pass
class Unlock(Input): key: str
class Note(Input): pass
class Done(Decision): pass
class Want(Message): pass
class Token(Message): pass
class Beat(Timer): pass

class Client(Role):
    other: Pid
    token: bool = from_setup()
    state: str = "idle"
    wanted: bool = False
    noted: bool = False
    odd: bool = False

    def start(self): self.set_timer(Beat())

    @upon(Beat)
    def beat(self):
        self.odd = not self.odd
        self.set_timer(Beat())

    @upon(Lock)
    def lock(self):
        if self.state == "idle":
            self.state = "waiting"
            self.take(self.pid) if self.token else self.send(Want(), to=self.other)

    @upon(Token)
    def take(self, src):
        self.token, self.state = True, "holding"
        self.output(Done())

    @upon(Want)
    def want(self, src):
        self.wanted = True
        self.pass_on()

    @upon(Unlock)
    def unlock(self, key):
        if self.state == "holding":
            self.state = "idle"
            self.output(Done())
            self.pass_on()

    def pass_on(self):
        if self.token and self.wanted and self.state == "idle":
            self.token = self.wanted = False
            self.send(Token(), to=self.other)

    @upon(Note)
    def note(self): self.noted = True

def setup(): return [Client("a", "b", True), Client("b", "a", False)]
def model(nodes): return Model()
VISIT = Lock(), Unlock("k")

@eventually(lasting=False)
def served(s): return all(c.state != "waiting" for c in s.all(Client))
'''
OWES = 'Client.__owes__ = lambda self: Unlock("k") if self.state == "holding" else None'


def write(folder, workload, more=""):
    path = folder / "lock.py"
    path.write_text(f"{LOCK}\ndef workload(nodes): return [{workload}]\n{more}\n", "utf-8")
    return str(path)


@pytest.mark.parametrize(
    ("workload", "more"),
    [
        ('("a", *VISIT), ("b", *VISIT)', ""),
        ('("a", *VISIT), ("b", *VISIT), ("a", Note())', ""),
        ('("a", *VISIT), ("b", *VISIT), ("a", *VISIT)', ""),
        ('("a", Lock()), ("b", Lock())', OWES),
    ],
    ids=["next input", "unrelated input", "second program", "owed input"],
)
def test_the_holder_leaves(tmp_path, workload, more):
    protocol = load(write(tmp_path, workload, more))
    assert fuzz(protocol, 3_000).check().effort.liveness_checks
    session, (served,) = Session(protocol), protocol.properties
    faults = Faults(extra=parse_inputs(session))
    assert find_dead_end(session.world, served, faults).complete
    asked = next(initial_states(session.world, faults)).world
    assert find_livelock(asked, served, Bounds(), walks=30) is None


def test_an_input_that_came_too_early_is_named(cli, tmp_path):
    path = write(tmp_path, '("b", Lock()), ("b", Unlock("k")), ("a", Lock())')
    assert "had no effect then: Unlock at b" in cli("search", path, "--property", "served").out
