"""What `why` says of the timeouts, the new leader and the results that follow a fault."""

from playground.session import history
from playground.session.transitions import advance
from playground.session.verdicts import run_to_end
from playground.why import answer_why
from tests.why.explanations import play, read

ELECTED = "fire p1 ElectionTimeout; finish"
DEPOSED = (
    "ask c1 Call f=write value=A; deliver Request c1>r0; deliver PrePrepare r0>r1; "
    "drop PrePrepare r0>r2; drop Prepare r1>r0; drop Prepare r1>r3; finish"
)


def read_story(name, script):
    return [line.strip() for line in read(play(name, script)).splitlines()]


def test_a_protocol_without_reasons_has_its_timeouts_and_its_new_leader_told():
    lines = read_story("pbft_mac", DEPOSED)
    assert lines[:2] == ["c1's Call write A: completed.", "What happened:"]
    assert "15  on its Retry timer, c1 sends Request to r0, r1, r2 and r3" in lines
    assert "23  on its Timeout timer, r0 sends ViewChange to r1, r2 and r3" in lines
    assert "55  r1 becomes primary" in lines


def test_a_node_that_has_missed_a_message_is_followed_to_its_result():
    proposals = "; ".join(f"ask v{n} Propose value={value}" for n, value in enumerate("ABCD", 1))
    lines = read_story("tendermint", f"{proposals}; drop Proposal v1>v2; run live 40")
    assert "30  on Relay from v1, v2 outputs Decided A" in lines


def test_a_report_that_names_a_new_leader_counts_as_a_timeout():
    lines = read_story("zab", "leader * p1; ask p1 Submit command=A; finish; crash p1; run live 60")
    assert any("to follow p2, and sends" in line for line in lines)


def test_a_timeout_that_the_run_has_had_before_the_fault_is_left_out():
    lines = read_story("omega", "run live 30; crash p1; run live 40")
    assert not any("Beat timer" in line for line in lines)
    assert any("p2 becomes leader" in line for line in lines)


def test_a_stated_reason_stands_in_for_the_timeout_and_the_new_leader():
    answer = read(play("raft", f"{ELECTED}; crash p1; run live 30; recover p1; finish"))
    assert "p2 wins term 2" in answer and "becomes" not in answer and "on its" not in answer


def test_a_run_longer_than_the_cache_is_not_replayed_for_each_command(monkeypatch):
    commands = [f"ask p2 Submit command=c{i}; run live 6" for i in range(40)]
    run = play("raft", "; ".join([ELECTED, "crash p1; run live 30; recover p1", *commands]))
    expected = run_to_end(answer_why(run)).rows()
    monkeypatch.setattr(run.history, "_cache", {run.state.step: run.state})
    replayed = []
    monkeypatch.setattr(history, "advance", lambda *call: replayed.append(1) or advance(*call))
    assert run_to_end(answer_why(run)).rows() == expected
    assert 0 < len(replayed) < 8 * run.state.step
