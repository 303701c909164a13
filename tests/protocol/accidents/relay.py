"""A small protocol with a place for an accident in each kind of function."""

from pathlib import Path
from string import Template
from textwrap import indent

TEMPLATE = Template('''"""Relay: a passes a number to b."""
from playground.protocol import *
from playground.protocol.display import Pane, label_as
from playground.protocol.measures import measure
from playground.protocol.pictures import Table, picture
$top
class Go(Input): pass
class Note(Message): n: int
class Got(Decision): n: int

def double(n):
$helper
    return 2 * n

def first(self):
$initially
    return 0

class Node(Role):
    seen: int = 0
    zero: int = initially(first)
    log: tuple[int, ...] = ()
$fields
    def start(self):
$start
        pass

    def recover(self):
$recover
        pass

    @upon(Go)
    def go(self):
        self.send(Note(1), to="b")

    @upon(Note)
    def note(self, src, n):
$handler
        self.seen = double(n)
        self.output(Got(n))

    def __pane__(self):
$pane
        return Pane(seen=self.seen)

def caption(note):
$label
    return "a note"

label_as(Note, caption)

def setup():
$setup
    return [Node("a"), Node("b")]

def model(nodes):
$model
    return Model(crashes=1)

def workload(nodes):
$workload
    return [("a", Go())]

@always()
def small(system):
$property
    return all(node.seen < 9 for node in system.all(Node))

@eventually()
def arrives(system):
$goal
    return any(node.seen for node in system.all(Node))

@measure()
def total(system):
$measure
    return 1

@picture()
def board(system):
    """The board."""
$picture
    return Table(("x",), [(1,)])
''')

DEPTHS = {"top": 0, "start": 2, "recover": 2, "handler": 2, "pane": 2}


def write_relay(folder: Path, **code: str) -> Path:
    """Write the protocol with this code in its places, and a scenario `run.toml` beside it."""
    places = {
        name: indent(code.get(name, ""), "    " * DEPTHS.get(name, 1))
        for name in TEMPLATE.get_identifiers()
    }
    file = folder / "relay.py"
    file.write_text(TEMPLATE.substitute(places))
    steps = '["ask a Go", "deliver m1", "crash a", "recover a"]'
    scenario = f'title = "Relay"\nprotocol = "./relay.py"\n[[step]]\ndo = {steps}\n'
    (folder / "run.toml").write_text(scenario)
    return file


def locate(file: Path, text: str) -> str:
    """Return "relay.py:LINE" for the last line that contains the text."""
    lines = enumerate(file.read_text().splitlines(), 1)
    return f"{file.name}:{max(number for number, line in lines if text in line)}"
