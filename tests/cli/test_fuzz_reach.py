"""A result without a violation says which values the runs reached, and which lines never ran."""

import pytest

PROTOCOL = '''"""A counter that stops at 3."""
from playground.protocol import *

class Stamp(Record):
    epoch: int
class Bump(Timer): pass
class Unsent(Message): pass

class Counter(Role):
    era: int = stable(0)
    journal: tuple[int, ...] = stable(())
    claim: tuple[int, str] = stable((5, "x"))
    stamp: Stamp = stable(Stamp(-1))
    view: int = 0

    def start(self):
        self.arm(True)

    def arm(self, first):
        if first:
            self.set_timer(Bump())
        elif self.is_below(3):
            self.set_timer(Bump())

    def is_below(self, limit):
        if limit > 3:
            return self.era <= 3
        return self.era < limit

    @upon(Bump)
    def bump(self):
        self.era += 1
        self.journal += (self.era,)
        self.claim, self.stamp = (5 + self.era, self.pid), Stamp(self.era)
        if self.era > 3:
            self.view = 1
        self.arm(False)

    @upon(Unsent)
    def listen(self, src):
        self.view = 2

def setup():
    return [Counter("c1"), Counter("c2")]

def model(nodes):
    return Model()

def workload(nodes):
    return []

@always(each=Counter)
def small(node):
    return node.is_below(4)
'''


@pytest.fixture
def counter(tmp_path):
    (path := tmp_path / "counter.py").write_text(PROTOCOL, "utf-8")
    return path


def test_the_text_names_ranges_and_only_the_lines_that_nothing_ran(cli, counter):
    out = " ".join(cli("fuzz", counter, "--steps", "300").out.split())
    assert (
        "Values reached: Counter: era 0..3, len(journal) 0..3, claim[0] 5..8, "
        "stamp.epoch -1..3, view always 0 "
        "Handlers that never ran: Counter.listen on Unsent. "
        "Lines that never ran: counter.py:36 bump: self.view = 1"
    ) in out
    assert "Never exercised in these runs: 1 handler and 1 line." in out


def test_json_has_the_same_facts(cli, counter):
    reached = cli("fuzz", counter, "--steps", "300", "--json").json["reached"]
    journal = {"role": "Counter", "variable": "journal", "measure": "length"}
    assert {**journal, "least": 0, "greatest": 3} in reached["ranges"]
    assert reached["handlers_never_run"] == ["Counter.listen on Unsent"]
    assert reached["lines_never_run"] == [
        {"file": "counter.py", "number": 36, "function": "bump", "text": "self.view = 1"}
    ]


def test_a_violation_comes_without_them(cli):
    assert cli("fuzz", "paxos", "--set", "bug=decide_on_accept", "--json").json["reached"] is None
