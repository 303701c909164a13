"""A report suggests no exemption for a fault that the model allows."""

import re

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


@pytest.mark.parametrize("options", ["", "resilience=2"])
def test_a_wait_for_a_minority_is_explained_without_an_exemption(tmp_path, options):
    (hint,) = fuzz(load_copies(tmp_path, options), 60_000).violation.hints()
    assert re.fullmatch(r"A majority is running without s\d, so the wait is a failure\.", hint)


def test_a_goal_that_waits_by_design_can_be_exempted(tmp_path):
    protocol = load_copies(tmp_path, more='stored = stored.unless("permanent crash")')
    assert fuzz(protocol, 8_000).violation is None


def test_no_recovery_is_mentioned_if_the_model_has_none(tmp_path):
    assert fuzz(load_copies(tmp_path, "recovery=False"), 8_000).violation.hints() == []


def test_no_recovery_is_mentioned_if_it_would_not_help(tmp_path):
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
