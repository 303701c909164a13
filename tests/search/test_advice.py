"""A report suggests an exemption only where the model leaves room for it, and names its price."""

import pytest

from playground.testing import fuzz, load

COPIES = '''"""Copies: a client stores a value at three servers, and waits for all of them."""
from playground.protocol import *

class Store(Input): pass
class Put(Message): pass
class Ack(Message): pass
class Again(Timer): pass

class Client(Role):
    acks: frozenset[Pid] = frozenset()

    @upon(Store)
    def store(self): self.ask_all()

    @upon(Again)
    def ask_all(self):
        if len(self.acks) < 3:
            self.send(Put(), to=pids("s", 3))
            self.set_timer(Again())

    @upon(Ack)
    def count(self, src): self.acks |= {src}

class Server(Role):
    is_stored: bool = stable(False)

    @upon(Put)
    def put(self, src):
        self.is_stored = True
        self.send(Ack(), to=src)

def setup(): return [Client("c"), *map(Server, pids("s", 3))]
def model(nodes): return Model(groups={Server: 1, Client: 0}, OPTIONS)
def workload(nodes): return [("c", Store())]

@eventually()
def stored(system): return len(system.all(Client)[0].acks) == 3
'''


def load_copies(folder, options="", more=""):
    (folder / "copies.py").write_text(COPIES.replace("OPTIONS", options) + more, "utf-8")
    return load(str(folder / "copies.py"))


def test_a_goal_that_waits_for_a_recovery_gets_the_exemption_with_its_price(tmp_path):
    declaration = 'stored = stored.unless("permanent crash")'
    (hint,) = fuzz(load_copies(tmp_path), 8_000).violation.hints()
    assert f"{declaration}; that gives up the goal whenever any node stays down" in hint
    assert fuzz(load_copies(tmp_path, more=declaration), 8_000).violation is None


def test_the_exemption_keeps_the_excuses_that_a_goal_has(tmp_path):
    protocol = load_copies(tmp_path, more='stored = stored.unless("traitor")')
    assert 'stored.unless("permanent crash", "traitor")' in str(fuzz(protocol, 8_000))


@pytest.mark.parametrize("options", ["recovery=False", "resilience=2"])
def test_no_exemption_is_suggested_for_a_crash_that_the_model_tolerates(tmp_path, options):
    assert fuzz(load_copies(tmp_path, options), 8_000).violation.hints() == []


def test_no_exemption_is_suggested_if_a_recovery_would_not_help(tmp_path):
    sulks = """
class Sulky(Server):
    def recover(self): self.is_sulking = True

    is_sulking: bool = False

    @upon(Put)
    def put(self, src):
        if not self.is_sulking: super().put(src)

def setup(): return [Client("c"), *map(Sulky, pids("s", 3))]
"""
    assert fuzz(load_copies(tmp_path, more=sulks), 8_000).violation.hints() == []
