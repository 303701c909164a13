"""Which reasons are heard, and how they are put into words."""

import pytest

from playground.catalog.catalog import load
from playground.session.reasons import find_wait, list_reasons
from playground.session.session import Session
from tests.helpers import played

COUNTER = '''"""Counts greetings."""
from playground.protocol import *

class Go(Input): pass
class Hello(Message): pass

class Node(Role):
    others: frozenset[Pid]
    heard: frozenset[Pid] = frozenset()

    @upon(Go)
    def go(self):
        self.explain({reason})
        self.send(Hello(), to=self.others)

    def __waits__(self) -> Waits:
        {wait}

def setup():
    return [Node(pid, frozenset({{"p1", "p2", "p3"}} - {{pid}})) for pid in ("p1", "p2", "p3")]

def model(nodes):
    return Model(crashes=1)

def workload(nodes):
    return [("p1", Go())]

@always()
def fine(system):
    return True
'''

SUBCLASS = '''"""Paxos with acceptors of its own."""
from protocols.consensus import paxos
from protocols.consensus.paxos import *

class Mine(paxos.Acceptor{keyword}):
{body}

def setup():
    nodes = paxos.setup()
    return [Mine(n.pid, n.acceptors, n.learners) if type(n) is Acceptor else n for n in nodes]
'''

REFUSAL = (
    "ask p1 Propose value=A; ask p2 Propose value=B; deliver Prepare p2>a1; deliver Prepare p1>a1"
)
STALE = "a1 refuses ballot (1,p1): it has promised the higher (1,p2)"


def list_last(session):
    step = session.state.step
    before = session.history.at(step - 1)
    return [*map(str, list_reasons(before, session.history.action(step)))]


def play_source(tmp_path, source, script, **setup):
    (path := tmp_path / "mine.py").write_text(source)
    session = Session(load(str(path)), setup)
    for line in script.split("; "):
        session.execute(line)
    return session


def play_counter(tmp_path, reason='t"goes"', wait="yield from ()", script="ask p1 Go"):
    return play_source(tmp_path, COUNTER.format(reason=reason, wait=wait), script)


@pytest.mark.parametrize(
    ("reason", "text"),
    [
        ('t"greets {self.others:and}, all {self.others:#}"', "p1 greets p2 and p3, all 2"),
        ('t"has heard {self.heard:and}"', "p1 has heard nobody"),
        ('t"takes {2 / 3:.2f} of {self.pid!r}"', "p1 takes 0.67 of 'p1'"),
        ('t"lists {7:and}"', "p1 lists 7"),
        ('f"is {self.pid}."', "p1 is p1"),
    ],
)
def test_values_are_put_into_words(tmp_path, reason, text):
    assert list_last(play_counter(tmp_path, reason)) == [text]


@pytest.mark.parametrize(
    ("wait", "text"),
    [
        ('yield t"lacks {self.others:and}"; yield t"more"', "p1 lacks p2 and p3"),
        ('return t"lacks all"', "p1 lacks all"),
        ("yield 1 / 0", "p1 has a __waits__ that raises ZeroDivisionError('division by zero')"),
        ("return None", "None"),
    ],
)
def test_the_first_wait_is_quoted(tmp_path, wait, text):
    assert str(find_wait(play_counter(tmp_path, wait=wait).world, "p1")) == text


def test_a_step_that_a_crash_cuts_short_has_no_reason(tmp_path):
    script = "crash p1 after=1; ask p1 Go"
    session = play_counter(tmp_path, wait='yield t"waits"', script=script)
    assert "p1" in session.world.down
    assert list_last(session) == []
    assert find_wait(session.world, "p1") is None


def test_an_included_role_speaks():
    assert list_last(played("paxos", *REFUSAL.split("; "))) == [STALE]


def test_a_traitor_is_silent():
    assert list_last(played("paxos", "corrupt a1", *REFUSAL.split("; "))) == []


def test_a_change_is_silent_even_if_it_asks_to_keep_the_reasons(tmp_path):
    source = (
        "from protocols.consensus.paxos import *\n"
        "class Idle(Acceptor, keeps_reasons=True):\n"
        "    def recover(self): pass\n"
    )
    assert list_last(play_source(tmp_path, source, REFUSAL, bug="idle")) == []


def test_no_known_bug_speaks():
    for name in ("paxos", "raft", "pbft", "two_phase_commit"):
        assert all(bug.role._is_altered for bug in load(name).bugs.values())


@pytest.mark.parametrize(("keyword", "reasons"), [("", []), (", keeps_reasons=True", [STALE])])
def test_a_subclass_in_another_file_keeps_reasons_only_if_it_says_so(tmp_path, keyword, reasons):
    source = SUBCLASS.format(keyword=keyword, body="    pass")
    assert list_last(play_source(tmp_path, source, REFUSAL)) == reasons


@pytest.mark.parametrize(
    "member",
    [
        "    def explain(self):\n        return 'mine'\n    def tell(self): return self.explain()",
        "    explain: str = 'mine'\n    def tell(self): return self.explain",
    ],
)
def test_a_role_may_have_its_own_explain_beside_inherited_reasons(tmp_path, member):
    session = play_source(tmp_path, SUBCLASS.format(keyword="", body=member), REFUSAL)
    assert session.world.nodes["a1"].tell() == "mine"
    assert "PrepareRefused" in {type(each.message).__name__ for each in session.world.network}


def test_a_handler_may_be_called_explain(tmp_path):
    source = COUNTER.format(reason="", wait="pass").replace("self.explain()", "pass")
    session = play_source(tmp_path, source.replace("def go", "def explain"), "ask p1 Go")
    assert len(session.state.flights) == 2
