"""What `why` says of the timeout and the new leader that follow a fault."""

import pytest

from playground.session import history
from playground.session.transitions import advance
from playground.session.verdicts import run_to_end
from playground.text.styled_text import plain_text
from playground.why import answer_why
from tests.why.explanations import play, read

ELECTED = "fire p1 ElectionTimeout; finish"
DEPOSED = (
    "ask c1 Call f=write value=A; deliver Request c1>r0; deliver PrePrepare r0>r1; "
    "drop PrePrepare r0>r2; drop Prepare r1>r0; drop Prepare r1>r3; finish"
)
SUBMITTED = "ask p1 Submit command=A; ask p3 Submit command=B"
CONSENSUS = "leader * p1; ask p1 Propose value=A; ask p2 Propose value=B"


def list_responses(name, script):
    lines = (line.strip() for line in read(play(name, script)).splitlines())
    return [line for line in lines if line.startswith("After ")]


@pytest.mark.parametrize(
    ("name", "script", "line"),
    [
        (
            "pbft_mac",
            DEPOSED,
            "After this fault, c1's Retry timer fired at event 15, and c1 sent Request; "
            "r1 became primary at event 55.",
        ),
        ("raft", f"{ELECTED}; crash p1; run live 30; recover p1; finish", "p2 became leader"),
        ("omega_consensus", f"{CONSENSUS}; crash p1; finish", "to follow p2 at event 8"),
        (
            "two_phase_commit",
            "ask c Begin; drop Prepare c>p1; drop Prepare c>p2; finish",
            "After these faults, c's VoteTimeout timer fired at event 6, and c decided abort.",
        ),
        (
            "viewstamped_replication",
            f"{SUBMITTED}; run live 4; cut {{p1}} | {{p2,p3}}; run live 30; heal; finish",
            "After event 7, p1's Repeat timer fired at event 8",
        ),
    ],
)
def test_the_first_timeout_and_the_new_leader_are_named_once(name, script, line, without_reasons):
    [response] = list_responses(name, script)
    assert line in response


def test_the_line_leads_to_its_first_event():
    rows = run_to_end(answer_why(play("pbft_mac", DEPOSED))).rows()
    assert [row.step for row in rows if "After this fault" in plain_text(row.text)] == [15]


def test_the_old_leader_is_not_called_a_new_one():
    script = "ask c1 Append value=A; run live 1; cut {en2} | {c1,en1,en3,en4,sm}; run live 30"
    [response] = list_responses("azure_stream", f"{script}; heal; finish")
    assert "sent SealReq" in response and "became" not in response


@pytest.mark.parametrize(
    ("name", "script"),
    [
        pytest.param("raft", f"{ELECTED}; crash p3; run live 30", id="heartbeats"),
        pytest.param("raft", "crash p3; run live 30", id="the first election"),
        pytest.param("raft", f"{ELECTED}; crash p1", id="the future"),
        pytest.param("multi_paxos", "leader * p1; finish; crash p2; finish", id="a mere suspicion"),
        pytest.param("pbft", "ask c1 Call f=write value=A; drop m1; finish", id="a retransmission"),
    ],
)
def test_what_happens_anyway_or_is_said_elsewhere_is_left_out(name, script):
    assert list_responses(name, script) == []


def test_a_run_longer_than_the_cache_is_not_replayed_for_each_command(monkeypatch):
    commands = [f"ask p2 Submit command=c{i}; run live 6" for i in range(40)]
    run = play("raft", "; ".join([ELECTED, "crash p1; run live 30; recover p1", *commands]))
    expected = run_to_end(answer_why(run)).rows()
    monkeypatch.setattr(run.history, "_cache", {run.state.step: run.state})
    replayed = []
    monkeypatch.setattr(history, "advance", lambda *call: replayed.append(1) or advance(*call))
    assert run_to_end(answer_why(run)).rows() == expected
    assert 0 < len(replayed) < 8 * run.state.step
