"""Runs about which a statement of `why` is easily false, each with the true one."""

from playground.catalog.catalog import load
from playground.session.session import Session
from playground.why import explain
from tests.helpers import played
from tests.why.claims import list_false_claims
from tests.why.explanations import lesson, needed
from tests.why.random_runs import make_run


def explain_truthfully(session):
    found = explain(session)
    assert list_false_claims(session, found) == []
    return found


def list_kinds(found):
    return [(fault.step.number, fault.kind) for fault in found.faults]


def test_a_crash_point_that_only_the_continuation_reaches_is_a_needed_fault():
    found = explain_truthfully(played("ricart_agrawala", "crash p2 after=0", "ask p1 Enter"))
    assert needed(found) == [(1, "crash point")]
    assert "p2 is set to crash" in "\n".join(found.lines)


def test_a_crash_point_that_another_crash_replaces_is_no_crash():
    session = played("ricart_agrawala", "crash p2 after=1", "crash p2", "ask p1 Enter")
    assert list_kinds(explain_truthfully(session)) == [(1, "crash point"), (2, "crash")]


def test_a_repeated_partition_does_not_stay_in_a_run_without_faults():
    cut = "cut {p1} | {a1,a2,a3}"
    found = explain_truthfully(played("paxos", cut, cut, "ask p1 Propose value=A"))
    assert [fault.kind for fault in found.needed] == ["partition"]


def test_a_message_is_not_replayed_in_a_run_that_never_sends_it():
    found = explain_truthfully(make_run(load("chandy_lamport"), 5))
    assert "replay" in {fault.kind for fault in found.faults}


def test_a_request_that_reaches_a_crash_point_is_no_fault():
    session = played("ricart_agrawala", "ask p2 Enter", "crash p1 after=0", "ask p1 Enter")
    assert session.state.outside[0].step == 3
    assert list_kinds(explain(session)) == [(2, "crash")]


def test_a_late_timer_that_plays_no_part_is_not_needed():
    lines = "edit m2 incarnation=1", "advance 20", "run fifo 6"
    found = explain_truthfully(played("heartbeat", *lines))
    assert list_kinds(found) == [(1, "edit"), (2, "timing")] and needed(found) == [(1, "edit")]
    assert found.to_json()["faults"][1]["text"].count("Check timer at p1") == 1


def test_overtaking_a_held_message_is_not_needed_if_it_plays_no_part():
    lines = ["ask p1 Enter", "hold Request p1>p2", "forge Ack p1>p2 time=1", "deliver Ack p1>p2"]
    lines += ["forge Ack p2>p1 time=9", "ask p2 Enter", "deliver Ack p2>p1"]
    lines += ["forge Release p1>p2 time=9", "deliver Release p1>p2"]
    found = explain_truthfully(played("lamport_mutex", *lines))
    assert "reorder" in dict(list_kinds(found)).values()
    assert "reorder" not in dict(needed(found)).values()


def test_what_a_crash_in_the_middle_of_a_step_erases_is_dated_to_the_crash():
    draws = (f"choose p{n} Draw number={number}" for n, number in ((1, 2), (2, 3), (3, 1)))
    session = played("anonymous_ring", *draws, "run fifo 10", "crash p2 after=3")
    last = explain_truthfully(session).facts[-1]
    assert (last.step, last.pid, last.value) == (session.state.step, "p2", None)


def test_both_holders_of_a_token_are_facts_although_the_first_holder_would_clash_too():
    lines = ["fire p1 Pass", "duplicate m1", "deliver m1", "fire p2 Pass"]
    lines += ["deliver m1'", "deliver m2"]
    found = explain_truthfully(played("token_ring_order", *lines, setup={"bug": "no_hop"}))
    assert [(fact.step, fact.pid) for fact in found.facts] == [(5, "p2"), (6, "p3")]


def test_a_suspicion_is_not_the_request_that_a_later_output_answers():
    assert explain_truthfully(lesson("pb_late_update")).replies == []


BRITTLE = """
from playground.protocol import *

class Start(Input): pass
class Ping(Message): pass

class Node(Role):
    pings: int = 0

    @upon(Start)
    def begin(self): self.send(Ping(), to="p2")

    @upon(Ping)
    def count(self, src): self.pings += 1 // 0

    def recover(self): self.pings = -1

@always()
def natural(system): return all(node.pings >= 0 for node in system.all(Node))

def setup(): return [Node("p1"), Node("p2")]
def model(nodes): return Model(crashes=1, recovery=True)
def workload(nodes): return [("p1", Start())]
"""


def test_a_fault_is_not_called_needed_because_the_code_raises_without_it(tmp_path):
    (tmp_path / "brittle.py").write_text(BRITTLE)
    session = Session(load(str(tmp_path / "brittle.py")))
    for line in ("crash p2", "ask p1 Start", "recover p2"):
        session.execute(line)
    found = explain(session)
    assert found.needed is None and "ZeroDivisionError" in found.limit
