"""Bugs that are shallow, but need a move that independent random faults rarely make."""

import pytest

from playground.core import Ask, Crash
from playground.fuzz import finding
from playground.fuzz.batches import fuzzer_for
from playground.fuzz.planning import Scope, make_plan
from playground.fuzz.runs import fuzzer
from playground.fuzz.runs.convergence import Stall
from playground.model_checker.walks.tally import Tally
from playground.session.session import Session
from playground.testing import fuzz, load
from tests.helpers import session

CURSOR = '''
"""A reader remembers its highest ticket, and so skips a lower one that is filed late."""
from playground.protocol import *

class Go(Input): pass
class Draw(Message): pass
class Ticket(Message): number: int
class File(Message): number: int
class Next(Message): after: int
class Look(Timer): pass

class Clerk(Role):
    @upon(Go)
    def go(self): self.send(Draw(), to="office")

    @upon(Ticket)
    def file(self, src, number): self.send(File(number), to=src)

class Office(Role):
    drawn: int = 0
    filed: frozenset[int] = frozenset()

    @upon(Draw)
    def draw(self, src):
        self.drawn += 1
        self.send(Ticket(self.drawn), to=src)

    @upon(File)
    def file(self, src, number): self.filed |= {number}

    @upon(Next)
    def answer(self, src, after):
        if later := [number for number in self.filed if number > after]:
            self.send(Ticket(min(later)), to=src)

class Reader(Role):
    seen: frozenset[int] = frozenset()

    def start(self): self.set_timer(Look())

    @upon(Look)
    def look(self):
        self.send(Next(max(self.seen, default=0)), to="office")
        self.set_timer(Look())

    @upon(Ticket)
    def read(self, src, number): self.seen |= {number}

def setup(): return [Clerk("c1"), Clerk("c2"), Office("office"), Reader("reader")]
def model(nodes): return Model()
def workload(nodes): return [("c1", Go()), ("c2", Go())]

@eventually(lasting=False)
def all_read(system): return system.all(Office)[0].filed <= system.all(Reader)[0].seen
'''


@pytest.mark.parametrize("seed", range(3))
def test_one_overtaken_message_loses_a_goal(tmp_path, seed):
    (tmp_path / "cursor.py").write_text(CURSOR, "utf-8")
    assert fuzz(load(str(tmp_path / "cursor.py")), 2_500, seed=seed).violation


@pytest.mark.parametrize(
    ("name", "setup", "seed", "steps", "move"),
    [
        ("three_phase_commit", {"bug": "skips_phase"}, 2, 600, "crash"),
        (
            "primary_backup",
            {"bug": "any_epoch", "detector": "detectors/scripted"},
            1,
            300,
            "suspect",
        ),
        ("bracha_broadcast", {"bug": "deliver_on_echo"}, 1, 300, "corrupt"),
    ],
)
def test_a_node_fails_just_as_it_sends(name, setup, seed, steps, move):
    found = fuzz(load(name), steps, seed=seed, setup=setup).violation
    assert found.blame.bug and any(command.startswith(move) for command in found.trace)


def test_a_set_of_nodes_in_the_workload_is_varied():
    others = make_plan(session("raft_joint"), Scope()).inputs.others
    sets = {each for request in others for each in request.templates[0].fields.get("servers", ())}
    assert {frozenset({"p1"}), frozenset({"p2", "p3"})} <= sets


def test_an_operator_finds_the_flaw_in_membership_changes(monkeypatch):
    monkeypatch.setattr(fuzzer, "OPERATED_SHARE", 1e4)  # the other runs would only take time
    start = Session(load("raft"), {"n": 4, "noop": False, "bug": "change_before_commit"})
    tally = Tally()

    def poll():
        assert tally.effort.steps < 2_500

    fuzzer_for(start, Scope()).run_batch(4, 1, tally, poll)
    asks = [action for action in tally.failure.actions if isinstance(action, Ask)]
    assert {type(ask.input).__name__ for ask in asks} == {"RemoveServer"}
    assert len({ask.pid for ask in asks}) > 1


def test_no_goal_is_owed_once_a_new_configuration_tolerates_no_crash():
    start = Session(load("mongo_reconfig"), {"n": 3})
    asks = make_plan(start, Scope()).inputs.workload
    [removal] = [ask for ask in asks if type(ask.input).__name__ == "RemoveMember"]
    stall = Stall(start.protocol.property("caught_up"), (Crash("p3"), removal), (asks[:2],))
    assert finding.confirm_stall(start, stall) is None
