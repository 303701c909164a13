"""A protocol inherits only a picture that is about it, with the judgements that it has chosen."""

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
    session.execute("ask a Write value=A")
    session.execute("ask b Read")
    drawing = session.protocol.pictures[0].draw(session.world)
    marks = [bar.mark for _, bars in drawing.lanes for bar in bars]
    assert marks == (["warn", "bad"] if is_marked else ["", ""])
    assert bool(drawing.note) == is_marked


UPPER = '''"""Upper: a role that uses another protocol, or a failure detector."""
from playground.protocol import *
from playground.protocol.broadcast import Broadcast, Delivered
from playground.protocol.consensus import Decided, Propose
from playground.protocol.detector import Accuse

class Go(Input): pass

class Upper(Role):
    lower: Role = layer()

    @upon({handled})
    def take(self, {fields}): pass

    @upon({output}, of="lower")
    def pass_on(self, {results}): pass

def setup(lower: Layers = Layers("{lower}")): return [Upper(pid, lower[pid]) for pid in lower]
def model(nodes): return Model()
def workload(nodes): return []
'''
FIELDS = {"Go": "", "Accuse": "who", "Broadcast": "m", "Delivered": "m, sender"}
FIELDS |= {"Propose": "value", "Decided": "value"}


@pytest.mark.parametrize(
    ("handled", "output", "lower", "pictures"),
    [
        ("Go", "Delivered", "broadcast/cbcast", []),
        ("Go", "Decided", "consensus/synod_ofcons", []),
        ("Accuse", "Delivered", "broadcast/cbcast", []),
        ("Broadcast", "Decided", "consensus/synod_ofcons", ["deliveries"]),
        ("Propose", "Delivered", "broadcast/cbcast", ["proposed_and_decided"]),
    ],
)
def test_a_picture_is_of_the_nodes_problem_and_not_of_a_layers(
    tmp_path, handled, output, lower, pictures
):
    parts = {"fields": FIELDS[handled], "results": FIELDS[output], "lower": lower}
    (tmp_path / "upper.py").write_text(UPPER.format(handled=handled, output=output, **parts))
    session = Session(load(str(tmp_path / "upper.py")))
    assert [each.name for each in session.protocol.pictures] == pictures
