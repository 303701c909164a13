"""The bugs that the fuzzer finds without hints, and the correct behaviour that it accepts."""

import pytest

from playground.checking.findings.failing_run import FailingRun
from playground.checking.findings.report import walk
from playground.checking.fuzz import campaign
from playground.checking.fuzz.planning import Scope
from playground.checking.model_checker.liveness import dead_ends
from playground.checking.search.snapshot import SessionSnapshot
from playground.cli.new import SCAFFOLD
from playground.testing import fuzz, load, replay
from playground.tui.search_job import Searcher, SearchTask
from tests.helpers import played


def echo(folder, right, wrong):
    source = (SCAFFOLD / "echo.py").read_text("utf-8")
    assert right in source
    (folder / "edited.py").write_text(source.replace(right, wrong), "utf-8")
    return load(str(folder / "edited.py"))


@pytest.mark.parametrize(
    ("name", "setup", "needs"),
    [
        ("two_phase_commit", {"bug": "vote_before_log", "participants": 1}, "after="),
        ("lease_service", {"bug": "no_reboot_wait"}, "recover"),
        ("lockstep_rounds", {"bug": "equal_rounds", "n": 2, "rho": "0.2", "D": 1}, "clock"),
        ("sm", {"bug": "takes_short"}, "corrupt"),
        ("raft", {"bug": "any_log_wins"}, "ElectionTimeout"),
    ],
)
def test_a_safety_bug_is_found_shrunk_and_replayable(name, setup, needs):
    found = fuzz(load(name), 50_000, setup=setup).violation
    assert found.kind == "safety" and found.minimal and len(found.trace) < 25
    assert any(needs in line for line in found.trace)
    again = replay(load(name), found.trace, setup)
    assert found.property.name in again.bugs and again.outside == []


@pytest.mark.parametrize(
    "name",
    [
        "raft",
        "paxos",
        "two_phase_commit",
        "dynamo",
        "first_vote",
        "round_synchronizer",
        "viewstamped_replication",
    ],
)
def test_losing_a_request_or_blocking_by_design_is_no_alarm(name):
    assert fuzz(load(name), 1_500).check().effort.liveness_checks > 3


def test_a_missing_retransmission_is_a_proven_dead_end(tmp_path):
    result = fuzz(echo(tmp_path, "self.set_timer(Timeout())", "pass"), 500)
    assert result.violation.kind == "dead_end"
    verbs = [line.split()[0] for line in result.violation.trace]
    assert verbs[:2] == ["ask", "drop"] or verbs[:3] == ["ask", "deliver", "drop"]
    with pytest.raises(AssertionError, match="termination may never be reached"):
        result.check()


def test_a_run_that_never_repeats_itself_leaves_the_goal_unknown(tmp_path, monkeypatch):
    monkeypatch.setattr(dead_ends, "PROOF_STATES", 300)  # the states never end, whatever the bound
    retry = '"""Retransmit, because the request or its reply may have been lost."""'
    protocol = echo(tmp_path, retry, 'self.payload += "?"; return self.set_timer(Timeout())')
    result = fuzz(protocol, 4_000, properties=["termination"])
    assert result.violation is None and result.verdict == "unknown"
    note = result.goal_notes[0]
    assert note.reason == "unproved" and "was not reached: it is still missed" in note.describe()


def test_an_exception_comes_with_a_short_run(tmp_path):
    with pytest.raises(FailingRun, match="ZeroDivisionError") as raised:
        fuzz(echo(tmp_path, "self.result = text", "1 / 0"), 300)
    assert len(raised.value.trace) == 3


def test_a_handler_may_refuse_an_invented_input(tmp_path):
    guard = '"""Send the request and start the timer. A client accepts only one request."""'
    protocol = echo(tmp_path, guard, "if text.isupper(): raise ValueError(text)")
    assert fuzz(protocol, 500).violation is None


def test_a_bft_vote_client_may_get_several_results():
    lines = ["ask c Compute x=3", "finish", "ask c Compute x=1", "finish"]
    run = replay(load("bft_vote"), lines)
    assert run.refused is None and run.verdicts["right"] == "holds"


def test_the_workload_of_dynamo_needs_no_reader():
    assert fuzz(load("dynamo"), 200, setup={"readers": 0}).violation is None


def test_a_suspected_node_counts_towards_the_crash_bound():
    assert fuzz(load("group_membership"), 2_000, setup={"n": 3}).violation is None


def test_an_unknown_excuse_is_refused():
    with pytest.raises(ValueError, match="permanent crash"):
        load("paxos").property("decided").unless("rain")


def test_the_screen_fuzzes_from_a_partition_and_walks_the_counterexample():
    session = played(
        "paxos", "ask p1 Propose value=A", "cut {p1} | {a1}", setup={"bug": "decide_on_accept"}
    )
    task = SearchTask(SessionSnapshot.of(session), "fuzz seed=1")
    report = Searcher().answer(task, lambda _: None).what
    trail = walk(session, report, session.history.branch, session.state.step)
    assert report.bug and report.lines[0] == "heal"
    assert session.state.broken and trail.last == session.state.step


def test_workers_share_the_budget_of_steps():
    result = campaign.fuzz(played("paxos"), Scope(), campaign.Budget(600, steps=4_000, jobs=2))
    assert (result.workers, result.stopped) == (2, "steps")
    assert 4_000 <= result.effort.steps < 5_000
    assert "workers" not in result.summary()  # one batch at a time was enough


def test_a_missed_goal_names_the_other_properties_that_its_run_violates(tmp_path):
    path = tmp_path / "stuck.py"
    path.write_text(
        '''"""Stuck: a node takes a request, and never answers."""
from playground.protocol import *
class Go(Input): pass
class Node(Role):
    busy: bool = False
    @upon(Go)
    def go(self): self.busy = True
def setup(): return [Node("a")]
def model(nodes): return Model()
def workload(nodes): return [("a", Go())]
@always()
def idle(s): return not s.all(Node)[0].busy
@eventually()
def answered(s): return False
'''
    )
    found = fuzz(load(str(path)), 200, properties=["answered"]).violation
    assert found.kind == "dead_end" and "The run also violates idle." in found.hints()


def test_runs_that_end_before_any_check_of_a_goal_do_not_read_as_a_pass():
    result = fuzz(load("raft"), 1)
    assert result.effort.liveness_checks == 0 and "committed" in result.unchecked
    with pytest.warns(UserWarning, match="^Unknown: no run completed a check of .*committed"):
        result.check()


def test_the_limit_on_steps_lets_the_last_run_finish_its_check_of_a_goal(tmp_path):
    path = tmp_path / "countdown.py"
    path.write_text(
        '''"""Countdown: two nodes work on a request for long, and never answer."""
from playground.protocol import *
class Go(Input): pass
class Work(Message): left: int
class Node(Role):
    @upon(Go)
    def go(self): self.send(Work(300), to="b")
    @upon(Work)
    def work(self, src, left):
        if left: self.send(Work(left - 1), to=src)
def setup(): return [Node("a"), Node("b")]
def model(nodes): return Model()
def workload(nodes): return [("a", Go())]
@eventually()
def answered(s): return False
'''
    )
    protocol = load(str(path))
    needed = fuzz(protocol, 10_000).effort.steps
    assert fuzz(protocol, needed - 200).violation.property.name == "answered"
