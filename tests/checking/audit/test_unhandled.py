"""The search and the fuzzer report the messages and timers that no receiver handles."""

import pytest

from playground.testing import Faults, fuzz, search

pytestmark = pytest.mark.filterwarnings("ignore::UserWarning")

POST = '''"""Post: a sender, a receiver and a bystander."""
from playground.protocol import *
from playground.protocol.channels import Arrived, Transmit

class Go(Input): pass
class Card(Message): pass
class Note(Card): pass
class Box(Message): note: Note
class Wake(Timer): pass

class Sender(Role):
    def start(self): pass
    def recover(self): pass

    @upon(Go)
    def go(self): self.send(Card(), to="r")

class Receiver(Role):
    cards: int = stable(0)

    @upon(Card)
    def take(self, src): self.cards = 1

    @upon(Box)
    def unpack(self, src, note): pass

class Pipe(Role):
    @upon(Transmit)
    def transmit(self, to, body): self.send(Box(body), to)

    @upon(Box)
    def arrive(self, src, note): self.output(Arrived(src, note))

class Host(Role):
    app: Role = layer(over="pipe")
    pipe: Pipe = layer()

def setup(): return [Sender("s"), Receiver("r"), Role("b")]
def model(nodes): return Model(crashes=1)
def workload(nodes): return [("s", Go())]

@always(each=Receiver)
def few(receiver): return receiver.cards < 2
'''
SEND = 'self.send(Card(), to="r")'
LAYERED = (
    '[Sender("s"), Receiver("r"), Role("b")]',
    '[Host(n.pid, n, Pipe(n.pid)) for n in (Sender("s"), Receiver("r"))]',
)
CHECKERS = {
    "search": lambda file: search(file, faults=Faults(crashes=1, recoveries=1)),
    "fuzz": lambda file: fuzz(file, 500),
}


@pytest.fixture(params=CHECKERS)
def check(request, tmp_path):
    """Return a function that gives the problem and the line of each remark on an edited file."""

    def run(*edits):
        source = POST
        for old, new in edits:
            assert old in source
            source = source.replace(old, new)
        (tmp_path / "post.py").write_text(source)
        remarks = CHECKERS[request.param](tmp_path / "post.py").remarks
        lines = source.splitlines()
        return [(r.problem, lines[r.line - 1]) for r in remarks if r.kind == "definition"]

    return run


@pytest.mark.parametrize(
    ("old", "new", "problem"),
    [
        (SEND, 'self.send(Note(), to="r")', "Note where it arrives: it was sent only to Receiver"),
        (SEND, 'self.send(Card(), to=["b", "s"])', "it was sent only to Role and Sender"),
        (SEND, "self.set_timer(Wake())", "Wake where it arrives: it was set only by Sender"),
        ("start(self): pass", 'start(self): self.send(Note(), "r")', "handles Note"),
        ("recover(self): pass", 'recover(self): self.send(Note(), "r")', "handles Note"),
    ],
)
def test_an_event_that_no_receiver_handles_gets_a_remark_at_its_line(check, old, new, problem):
    [(found, line)] = check((old, new))
    assert problem in found and new in line


def test_a_message_through_a_transport_needs_a_handler_too(check):
    assert check(LAYERED) == []
    [(problem, _)] = check(LAYERED, (SEND, 'self.send(Note(), to="r")'))
    assert problem == "no role handles Note where it arrives: it was sent only to Host"


@pytest.mark.parametrize(
    "new",
    [
        'self.send(Card(), to=["b", "r"])',
        'self.send(Box(Note()), to="r")',
        'self.send(Note(), to="r")  # no handler',
    ],
)
def test_bystanders_contents_and_waived_messages_get_no_remark(check, new):
    assert check((SEND, new)) == []
