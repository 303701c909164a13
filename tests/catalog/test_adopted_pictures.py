"""A protocol's history is checked only against the consistency model that it has chosen."""

import pytest

from playground.session.session import Session
from playground.testing import load

STALE = '''"""Stale: each node has a register of its own."""
from playground.protocol import *
from playground.protocol.registers import Read, Returned, Write, Written, CHOSEN

class Node(Role):
    @upon(Write)
    def write(self, value): self.output(Written(value))

    @upon(Read)
    def read(self): self.output(Returned(None))

def setup(): return [Node("a"), Node("b")]
def model(nodes): return Model()
def workload(nodes): return []
'''


@pytest.mark.parametrize(("chosen", "is_marked"), [("atomic", True), ("causal", False)])
def test_a_stale_read_is_marked_only_under_linearizability(tmp_path, chosen, is_marked):
    (tmp_path / "stale.py").write_text(STALE.replace("CHOSEN", chosen))
    session = Session(load(str(tmp_path / "stale.py")))
    session.say("ask a Write value=A")
    session.say("ask b Read")
    drawing = session.protocol.pictures[0].draw(session.world)
    marks = [bar.mark for _, bars in drawing.lanes for bar in bars]
    assert marks == (["warn", "bad"] if is_marked else ["", ""])
    assert bool(drawing.note) == is_marked
