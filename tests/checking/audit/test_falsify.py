"""A property that is true in all scrambled states is reported, and no other."""

import sys
from textwrap import indent

import pytest

from playground.checking.audit import falsify
from playground.checking.audit.falsify import find_never_false
from playground.checking.audit.trial import make_trial
from playground.protocol.remarks import list_noted
from playground.session.session import Session
from playground.testing import load

DESK = """
import warnings
from enum import Enum
from typing import NamedTuple
from playground.protocol import *

class Borrow(Input): pass
class Want(Message): pass
class Lend(Message): ticket: int
class Got(Output): ticket: int
class Mood(Enum): CALM = "calm"; CROSS = "cross"
class Loan(NamedTuple): to: Pid; ticket: int

LIMIT = 700
got = outputs(Got)
lent = in_flight(Lend)

class Guest(Role):
    state: str = "idle"
    mood: Mood = Mood.CALM
    friend: Pid | None = None

    @upon(Borrow)
    def borrow(self):
        self.send(Want(), to="desk")

    @upon(Lend)
    def take(self, src, ticket):
        self.state = "reading" if ticket < 50 else "banned"
        self.output(Got(ticket))

class Desk(Role):
    count: int = 0
    loans: tuple[Loan, ...] = ()
    tickets: Map[Pid, int] = Map()

    @upon(Want)
    def lend(self, src):
        self.count += 1
        self.loans += (Loan(src, self.count),)
        self.tickets |= {src: self.count}
        self.send(Lend(self.count), to=src)

class Porter(Role):
    count: int = 0

def setup():
    return [Desk("desk"), Guest("g1"), Guest("g2")]

def model(nodes):
    return Model()

def workload(nodes):
    return [("g1", Borrow()), ("g2", Borrow())]
"""

HEAD = """
@always(sees=[got, lent])
def promise(system):
    (desk,), guests = system.all(Desk), system.all(Guest)
"""


@pytest.fixture
def doubt(tmp_path):
    """Return a function from the source of properties to the names of those never false."""

    def find(source):
        path = tmp_path / "desk.py"
        path.write_text(DESK + source, encoding="utf-8")
        session = Session(load(str(path)), {})
        found = find_never_false(session, make_trial(session), session.properties)
        assert list_noted([str(path)]) == []
        return [p.name for p in found]

    return find


def promising(body):
    return HEAD + indent(body, "    ") + "\n"


@pytest.mark.parametrize(
    "body",
    [
        "return all(g.state != 'Banned' for g in guests)",
        "return all(g.mood != 'cross' for g in guests)",
        "return desk.loans != [Loan('g1', 1)]",
        "return all([n > 0] for n in desk.tickets.values())",
        "return sum(g.state == 'reading' for g in guests) <= 2",
        "return all(p.count < 0 for p in system.all(Porter))",
        "return not any(isinstance(fact, Got) for fact in system.seen(got))",
        "if desk.count > 2:\n    Clash('too many')\nreturn True",
    ],
)
def test_a_property_with_a_slip_is_never_false(doubt, body):
    assert doubt(promising(body)) == ["promise"]


@pytest.mark.parametrize(
    "body",
    [
        "return all(g.state != 'banned' for g in guests)",
        "return all(g.mood is not Mood.CROSS for g in guests)",
        "return desk.count != LIMIT",
        "return len({loan.ticket for loan in desk.loans}) == len(desk.loans)",
        "return len(set(desk.tickets.values())) == len(desk.tickets)",
        "return at_most_one_per('ticket', 'has', ((f.ticket, p, p) for p, f in system.seen(got)))",
        "return all(m.ticket <= desk.count for _, _, m in system.in_flight(lent))",
        "return len(system.up(Guest)) > 0",
        "assert desk.count < 3\nreturn True",
        "if desk.count > 2:\n    raise ValueError('too many')\nreturn True",
        "return desk.count < 3 or 'too many'",
    ],
)
def test_a_property_that_can_fail_is_not_doubted(doubt, body):
    assert doubt(promising(body)) == []


@pytest.mark.parametrize(
    "body",
    [
        "return all(g.friend != 'g7' for g in guests)",
        "return desk.count >= 0 or any(False for _ in iter(int, 1))",
        "n = desk.count\nwhile n:\n    try: n -= 1\n    except Exception: pass\nreturn True",
        "if desk.count < 0:\n    desk.count = 0\n    raise SystemExit\nreturn desk.count < 3",
    ],
    ids=["always None", "endless", "endless and catching", "mutating"],
)
def test_a_property_without_a_fair_test_is_not_doubted(doubt, body):
    tracer = sys.gettrace()
    assert doubt(promising(body)) == []
    assert sys.gettrace() is tracer


def test_a_property_that_mostly_raises_is_not_doubted(doubt, monkeypatch):
    monkeypatch.setattr(falsify, "RATES", (1,))
    body = "return {0: True, 1: True, 2: True}[desk.count] and all(\n"
    body += "    {'idle': True, 'reading': True}[g.state] for g in guests)"
    assert doubt(promising(body)) == []


def test_scrambled_states_cause_no_output_warning_or_remark(doubt, capsys):
    body = "if desk.count < 0:\n    print('odd')\n    warnings.warn('odd')\n    return [0]\n"
    assert doubt(promising(body + "return True")) == ["promise"]
    assert capsys.readouterr() == ("", "")


def test_goals_steps_and_helpers_are_tested_too(doubt):
    source = """
grows = monotone(Desk, "count")
idle = never_changes(Porter, "count")

@between(each=Desk)
def keeps(old, new):
    return new.loans[: len(old.loans)] == old.loans

@between(each=Desk)
def keeps_itself(old, new):
    return old.loans[: len(old.loans)] == old.loans

@eventually()
def served(system):
    return all(g.state == "reading" for g in system.all(Guest))

@eventually()
def anyhow(system):
    return all(g.state == "reading" or "banned" for g in system.all(Guest))
"""
    assert doubt(source) == ["count_never_changes", "keeps_itself", "anyhow"]


def test_bundled_properties_are_not_tested():
    session = Session(load("primary_backup"), {})  # its lease property is vacuous without a lease
    assert find_never_false(session, make_trial(session), session.properties) == []


@pytest.mark.parametrize("name", ["paxos", "raft", "two_phase_commit", "redlock"])
def test_a_copy_of_a_core_protocol_is_not_doubted(name, monkeypatch):
    monkeypatch.setattr(falsify, "_is_own", lambda _: True)
    session = Session(load(name), {})
    assert find_never_false(session, make_trial(session), session.properties) == []
