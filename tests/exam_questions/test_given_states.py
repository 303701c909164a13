"""Questions that begin with a state. Each test names the source whose question it restates."""

import pytest

ELECTION = """\
title = "Who can win?"
protocol = "raft"
[setup]
n = 7
p2.log = "1 1 2 5 5 6 7"
p3.log = "1 1 2 5"
p4.log = "1 1 2 5 5 6 7 7 7"
p5.log = "1 1 2 5 5 6 7 8"
p6.log = "1 1 2 5 5 5"
p7.log = "1 1 2 3 3 3 4 4 4 4"
[[step]]
do = ["crash p1"]
"""

DELAYED_ACCEPT = """\
title = "A delayed Accept"
protocol = "paxos"
[setup]
acceptors = 5
[[step]]
do = ["ask p1 Propose value=Y", "deliver Prepare p1>a3,a4,a5", "deliver Promise *>p1"]
[[step]]
do = ["ask p2 Propose value=X", "deliver Prepare p2>a1,a2,a3", "deliver Promise *>p2"]
[[step]]
do = ["deliver Accept p2>a1,a2,a3"]
expect = { a1.accepted = "* X", a2.accepted = "* X", a3.accepted = "* X", a4.accepted = "none" }
"""

UPWARD_SCAN = """\
from protocols.replication.raft import *

class ScansUpwards(BasicServer):
    def advance_commit_index(self):
        for index in range(self.commit_index + 1, self.last_log_index() + 1):
            if self.term_at(index) != self.term:
                break
            if self.is_stored(index):
                self.commit(index)
"""


def test_only_logs_that_a_majority_finds_up_to_date_win(cli, tmp_path):
    """MIT 6.824: one of seven servers is dead. Which of the others can win the next election?"""
    (file := tmp_path / "logs.toml").write_text(ELECTION)
    answers = {}
    for pid in ("p2", "p3", "p4", "p5", "p6", "p7"):
        question = ["--do", f"fire {pid} ElectionTimeout", "--way", f"{pid}.state == leader"]
        answers[pid] = cli("search", file, *question, "--timers", "0", "--json").json["verdict"]
    assert [pid for pid in answers if answers[pid] == "possible"] == ["p2", "p4", "p5"]
    assert set(answers.values()) == {"possible", "impossible"}


@pytest.mark.parametrize(
    ("log", "reason"),
    [
        ("2 2 3 3 4", "differ in slot 3, but match in slot 5"),
        ("2 2 3 3 5 6", "differ in slot 3, but match in slot 6"),
        ("2 2 7 7 7 7 7", None),
        ("2 2 4 4 3 3", "term 3 in slot 5, after term 4"),
        ("2 2 2 2 2 2", None),
    ],
)
def test_which_logs_can_occur_beside_that_of_a_leader(cli, log, reason):
    """Diego Ongaro's Raft quiz: which follower logs can occur while this server leads term 8?"""
    settings = ["n=5", "p1.state=leader", "p1.term=8", "p1.log=2 2 4 4 4 6", f"p2.log={log}"]
    sets = [word for each in settings for word in ("--set", each)]
    ran = cli("search", "raft", *sets, "--depth", "1")
    if reason:
        assert ran.status == 2 and "unreachable" in ran.err and reason in ran.err
    else:
        assert ran.status == 0 and "does not prove that a run reaches it" in " ".join(
            ran.out.split()
        )
    assert "BUG" not in ran.out + ran.err


@pytest.mark.usefixtures("full_budgets")
def test_an_old_ballot_can_be_accepted_after_another_value_is_chosen(cli, tmp_path):
    """Diego Ongaro's Paxos quiz: three of five acceptors hold X. Can another still accept Y?"""
    way = ["--way", "a4.accepted == * Y or a5.accepted == * Y", "--timers", "0"]
    votes = [word for pid in ("a1", "a2", "a3") for word in ("--set", f"{pid}.accepted=7.1 X")]
    ran = cli(
        "search", "paxos", "--set", "acceptors=5", *votes, "--ask", "p2 Propose value=Y", *way
    )
    assert ran.out.startswith("Impossible within bounds, if there are no old messages")
    (file := tmp_path / "delayed.toml").write_text(DELAYED_ACCEPT)
    assert cli("play", file).status == 0
    assert cli("search", file, *way, "--json").json["trace"] == ["deliver Accept p1>a4"]


def test_a_leader_that_stops_at_an_older_entry_never_commits(cli, tmp_path):
    """MIT 6.824: a leader looks for entries to commit from the bottom, and stops at an old term."""
    (file := tmp_path / "scan.py").write_text(UPWARD_SCAN)
    question = ["--set", "p1.log=1", "--do", "fire p1 ElectionTimeout", "--timers", "0"]
    question += ["--ask", "p1 Submit command=A", "--way", "p1.commit_index > 0"]
    assert cli("search", "raft", *question).status == 0
    assert cli("search", file, "--set", "bug=scans_upwards", *question).status == 1
