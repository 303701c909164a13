"""Goals that a run reaches only after further requests."""

from math import inf

import pytest

from playground.checking.findings.syntax import SHELL
from playground.checking.fuzz.batches import fuzzer_for
from playground.checking.fuzz.campaign import Budget
from playground.checking.fuzz.campaign import fuzz as fuzz_session
from playground.checking.fuzz.planning import Scope, make_plan
from playground.checking.fuzz.report import describe_verdict, fuzz_report
from playground.checking.fuzz.runs import hangs
from playground.checking.fuzz.runs.hangs import find_acquittal
from playground.checking.fuzz.runs.inputs import Inputs
from playground.checking.model_checker.liveness import dead_ends
from playground.checking.model_checker.random_runs.tally import Tally
from playground.checking.search.find import find_violation
from playground.checking.search.options import SearchOptions
from playground.checking.search.request import read
from playground.checking.search.snapshot import SessionSnapshot
from playground.core import Ask, Crash, Recover
from playground.protocol import commit
from playground.protocol.registers import Get
from playground.session.session import Session
from playground.testing import fuzz, load, replay
from tests.checking.fuzz.gathering import Gathering

SAFETY = "@always()\ndef sane(system): return True\n"

PAIRS = """
from playground.protocol import *

class Offer(Input): pass

class Matcher(Role):
    is_waiting: bool = False

    @upon(Offer)
    def offer(self): self.is_waiting = not self.is_waiting

def setup(): return [Matcher("m")]
def model(nodes): return Model()
def workload(nodes): return [("m", Offer()), ("m", Offer())]

@eventually(lasting=False)
def matched(system): return not system.all(Matcher)[0].is_waiting
"""

SHIFTS = """
from playground.protocol import *

class Order(Input): pass
class Shift(Timer): pass

class Shop(Role):
    shifts: int = 0
    is_served: bool = False

    def start(self): self.set_timer(Shift())

    @upon(Shift)
    def change(self):
        self.shifts += 1
        if self.shifts < 2:
            self.set_timer(Shift())

    @upon(Order)
    def order(self): self.is_served = self.is_served or self.shifts != 1

def setup(): return [Shop("s")]
def model(nodes): return Model()
def workload(nodes): return [("s", Order())]

@eventually()
def served(system): return system.all(Shop)[0].is_served
"""


def load_source(folder, source):
    (folder / "mine.py").write_text(source, "utf-8")
    return load(str(folder / "mine.py"))


def test_a_hang_without_faults_fails_although_a_request_would_end_it(tmp_path):
    protocol = Gathering().load(tmp_path, SAFETY)
    found = fuzz(protocol, 3_000).violation
    assert found.kind == "dead_end" and found.minimal and found.hints() == []
    assert found.trace == ("ask p2 Join", "deliver Report p2>hub", "ask p1 Join")
    woken = replay(protocol, [*found.trace, "finish", "ask p1 Join", "finish"])
    assert woken.verdicts["released"] == "reached"


def test_hangs_after_a_crash_do_not_hide_one_without(tmp_path):
    found = fuzz(Gathering("reversed", size=3, crashes=True).load(tmp_path), 3_000).violation
    assert not any("crash" in line for line in found.trace)


def test_a_hang_that_the_runs_did_not_judge_still_fails(tmp_path, monkeypatch):
    monkeypatch.setattr(hangs, "FREE_TRIALS", -10)
    result = fuzz(Gathering().load(tmp_path), 1_000)
    assert result.violation.kind == "dead_end" and result.goal_notes == ()


def test_a_hang_after_a_loss_fails_unless_the_goal_excuses_it(tmp_path):
    lossy = Gathering("none", network="lossy")
    assert "unless" not in " ".join(fuzz(lossy.load(tmp_path), 2_000).violation.hints())
    excused = lossy.load(tmp_path, 'released = released.unless("loss")')
    assert fuzz(excused, 2_000).check().goal_notes == ()


def test_a_fault_before_the_campaign_excuses_a_goal_which_is_then_not_checked(tmp_path):
    lossy = Gathering("none", network="lossy")
    session = Session(lossy.load(tmp_path, 'released = released.unless("loss")'))
    for line in ("ask p1 Join", "ask p2 Join", "drop m1"):
        session.execute(line)
    result = fuzz_session(session, Scope(asks=()), Budget(inf, 500)).check()
    assert result.unchecked == ["released"]
    found = find_violation(session, SearchOptions(properties=["released"]))
    assert found.result.violation and not found.bug


def test_a_hang_without_a_proof_is_a_note_in_every_report(tmp_path, monkeypatch):
    monkeypatch.setattr(dead_ends, "PROOF_STATES", 50)
    protocol = Gathering(poll="clock", network="clocks").load(tmp_path)
    result = fuzz(protocol, 2_000).check()
    (note,) = result.report()["goal_notes"]
    assert note["reason"] == "unproved" and note["why"] == "p1 still waits"
    assert replay(protocol, note["trace"]).verdicts["released"] == "blocked"
    assert replay(protocol, note["trace"] + note["sequel"]).verdicts["released"] == "reached"
    for text in (str(result), "\n".join(each.text for each in describe_verdict(result, SHELL))):
        assert "only after further requests: p1 still waits. Unknown whether that is a bug" in text
        assert "; ".join(note["trace"]) in text


def test_a_periodic_timer_on_a_clock_prevents_no_proof(tmp_path):
    found = fuzz(Gathering(poll="idle", network="clocks").load(tmp_path), 2_000).violation
    assert found.kind == "dead_end"


def test_the_screen_gets_the_run_of_a_note(tmp_path, monkeypatch):
    monkeypatch.setattr("playground.checking.fuzz.report.Budget", lambda seconds: Budget(inf, 500))
    session = Session(load_source(tmp_path, PAIRS))
    report = fuzz_report(session, read(session, "fuzz"), (), lambda _: None)
    assert report.name == "waits-matched" and not report.bug
    assert report.lines == ("ask m Offer",)
    assert any("only after further requests" in each.text for each in report.grounds)


def test_a_request_beyond_the_workload_may_wait_for_another(tmp_path):
    (note,) = fuzz(load_source(tmp_path, PAIRS), 500).check().goal_notes
    assert note.reason == "other_inputs"


def test_a_request_that_is_ignored_may_have_to_be_repeated(tmp_path):
    (note,) = fuzz(load_source(tmp_path, SHIFTS), 1_000).check().goal_notes
    assert note.reason == "refused_request"


def test_a_crash_before_the_campaign_still_allows_a_repeated_request(tmp_path):
    session = Session(Gathering("none", crashes=True).load(tmp_path))
    for line in ("ask p1 Join", "ask p2 Join", "deliver m1", "crash hub", "recover hub"):
        session.execute(line)
    result = fuzz_session(session, Scope(asks=()), Budget(inf, 500)).check()
    assert [note.reason for note in result.goal_notes] == ["failed_node"]


def test_notes_with_harmless_reasons_show_one_run():
    result = fuzz(load("paxos"), 3_000).check()
    assert len(result.goal_notes) == 2 and str(result).count("The run:") == 1


@pytest.mark.parametrize(
    ("order", "is_reordered"),
    [((0, 1, 2), False), ((2, 0, 1), False), ((1, 0), True), ((1,), False)],
)
def test_only_the_order_at_one_node_counts_as_the_workloads(order, is_reordered):
    workload = Ask("a", Get("x")), Ask("a", Get("y")), Ask("b", Get("x"))
    assert Inputs(workload).is_reordered_by(workload[n] for n in order) == is_reordered


def test_a_goal_may_wait_for_the_part_of_the_workload_that_a_session_lacks(tmp_path):
    session = Session(Gathering("none").load(tmp_path))
    session.execute("ask p1 Join")
    result = fuzz_session(session, Scope(asks=()), Budget(inf, 500)).check()
    assert [note.reason for note in result.goal_notes] == ["other_inputs"]


def test_a_refused_request_may_have_to_be_replaced_by_another():
    result = fuzz(load("atm_bank"), 5_000, setup={"balance": 100}).check()
    assert [note.reason for note in result.goal_notes] == ["turned_down"]


def test_an_ignored_request_may_have_to_be_replaced_by_another():
    session = Session(load("two_phase_commit"))
    plan = make_plan(session, Scope())
    run = (Crash("c"), Recover("c"), *plan.inputs.workload)
    assert find_acquittal(plan, commit.decided, run) == "turned_down"
    # The protocol's own goal accepts a transaction that never began.
    assert find_acquittal(plan, session.protocol.property("decided"), run) == "reachable"


@pytest.mark.parametrize("has_history", [True, False], ids=["command", "screen"])
def test_a_request_from_before_the_campaign_may_be_repeated(has_history):
    session = Session(load("paxos"))
    session.execute("ask p1 Propose value=A")
    if not has_history:
        session, _ = SessionSnapshot.of(session).restore(session.protocol)
    plan = make_plan(session, Scope(asks=()))
    run = Crash("p1"), Recover("p1")
    assert find_acquittal(plan, session.protocol.property("decided"), run) == "failed_node"


def test_a_snapshot_knows_the_faults_before_it():
    session = Session(load("paxos"))
    for line in ("ask p1 Propose value=A", "crash p1", "recover p1"):
        session.execute(line)
    restored, _ = SessionSnapshot.of(session).restore(session.protocol)
    plan = make_plan(restored, Scope(asks=()))
    assert find_acquittal(plan, session.protocol.property("decided"), ()) == "failed_node"


def test_a_batch_reports_a_missed_goal_whatever_its_process_has_run_before(tmp_path):
    """Otherwise a campaign's result would depend on which worker gets which batch."""
    fuzzer = fuzzer_for(Session(Gathering().load(tmp_path)), Scope())
    first = Tally()
    again = Tally()
    for tally in (first, again):
        fuzzer.run_batch(0, 0, tally, lambda: None)
    assert first.failure is not None
    assert again.failure == first.failure
    assert again.effort == first.effort
