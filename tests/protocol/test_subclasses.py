"""A subclass of an included role overrides as in plain Python."""

from playground.testing import replay

MODEST = '''"""Raft with servers that decline to lead."""
from playground.protocol.roles import with_strategy
from protocols.replication import raft
from protocols.replication.raft import *

class Declining(raft.Server):
    def become_leader(self):
        self.state = "follower"

    def recover(self):
        self.become_leader()

def setup():
    return [with_strategy(node, Declining) for node in raft.setup()]
'''


def test_an_override_runs_although_its_subclass_also_calls_it(tmp_path):
    (path := tmp_path / "declining.py").write_text(MODEST, "utf-8")
    node = replay(str(path), ["fire p1 ElectionTimeout", "run fifo 4"]).nodes["p1"]
    assert (node.term, node.state) == (1, "follower")
