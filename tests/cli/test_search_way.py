"""playground search --way, and how every command reports a given state."""

import pytest

from playground.catalog import catalog
from playground.testing import search

LOGS = """\
title = "Logs"
protocol = "raft"
[setup]
p1.log = "1 2"
p2.log = "1 2"
p3.log = "1"
[[step]]
do = ["crash p1"]
"""

COUNTER = '''\
"""A counter."""
from playground.protocol import *
from playground.protocol.given import GivenStates

class Add(Input): pass

class Counter(Role):
    count: int = 0

    @upon(Add)
    def add(self):
        self.count += 1 // (9 - self.count) + 1

def setup(): return [Counter("c")]
def model(nodes): return Model()
def workload(nodes): return [("c", Add())]

@always()
def is_small(system): return system.all(Counter)[0].count != 5

given_states = GivenStates(("count",), lambda nodes, stated: nodes, lambda nodes: ())
'''


@pytest.fixture
def logs(tmp_path):
    (file := tmp_path / "logs.toml").write_text(LOGS)
    return file


@pytest.fixture
def counter(tmp_path):
    (file := tmp_path / "counter.py").write_text(COUNTER)
    return file


def unwrap(text):
    return " ".join(text.split())


def test_a_possible_condition_comes_with_a_run_that_can_be_saved(cli, logs, tmp_path):
    saved = tmp_path / "run.toml"
    for _ in range(2):  # it may replace its own file
        ran = cli("search", logs, "--way", "p2.state == leader", "--save", saved)
        assert ran.status == 0 and ran.out.startswith("Possible: p2.state == leader.")
    assert "Shortest run, 3 events" in ran.out
    replayed = cli("play", saved, "--json").json
    assert replayed["verdict"] == "pass" and replayed["state"]["p2"]["state"] == "leader"


def test_impossible_names_its_bounds_and_its_assumption(cli, logs):
    ran = cli("search", logs, "--timers", "1", "--way", "p3.state == leader")
    assert ran.status == 1 and ran.out.startswith("Impossible within bounds, if there are no old")
    for words in (
        "no recoveries",
        "at most one timeout",
        "no inputs",
        "no old messages, and no ballot or election under way",
    ):
        assert words in unwrap(ran.out)


def test_the_search_starts_after_the_script_unless_until_is_given(cli, logs):
    question = ["search", logs, "--timers", "1", "--way", "p1.state == leader"]
    assert cli(*question).status == 1
    assert cli(*question, "--until", "0").status == 0


@pytest.mark.parametrize("limit", ["--states 2", "--depth 1", "--walks 2"])
def test_a_search_that_ran_out_answers_unknown(cli, logs, limit):
    question = ["search", logs, "--way", "p3.state == leader", *limit.split()]
    ran = cli(*question)
    assert ran.status == 3 and ran.out.startswith("Unknown") and "mpossible" not in ran.out
    assert cli(*question, "--json").json["verdict"] == "unknown"


def test_a_condition_on_a_term_is_not_hidden_by_unbounded_timers(cli):
    assert cli("search", "raft", "--timers", "any", "--way", "p1.term == 5").status == 0


def test_a_run_outside_the_model_says_so(cli):
    ran = cli("search", "raft", "--crashes", "2", "--way", "p1 down and p2 down")
    assert ran.status == 0 and "outside the model" in ran.out


@pytest.mark.parametrize(
    ("flags", "message"),
    [
        (["--auto"], "can't be combined with --auto"),
        (["--symmetry", "auto"], "can't be combined with --symmetry"),
        (["--property", "validity"], "can't be combined with --property"),
        (["--do", "crash p9"], "--do 'crash p9': unknown node 'p9'"),
        (["--save", "run.py"], "use a .toml file"),
    ],
)
def test_what_does_not_fit_the_question_is_refused(cli, flags, message):
    ran = cli("search", "raft", "--way", "p1 down", *flags)
    assert ran.status == 2 and message in ran.err


def test_commands_need_a_condition(cli):
    assert "--do needs --way" in cli("search", "raft", "--do", "crash p1").err


@pytest.mark.parametrize("line", ["play", "search --depth 1", "fuzz --steps 20 --jobs 1"])
def test_a_report_shows_what_was_filled_in(cli, logs, line):
    command, *flags = line.split()
    assert "Filled in: term = 2 at p1, p2, p3" in cli(command, logs, *flags).out
    assert cli(command, logs, *flags, "--json").json["given"]["filled"]["p3.term"] == "2"


@pytest.mark.parametrize("command", ["search", "fuzz", "simulate"])
def test_a_violation_at_once_is_unreachable_and_a_later_one_may_be(cli, counter, command):
    ran = cli(command, counter, "--set", "c.count=5")
    assert ran.status == 2 and "unreachable" in ran.err and "BUG" not in ran.out + ran.err
    ran = cli(command, counter, "--set", "c.count=4")
    assert ran.status == 1 and "BUG, or the given state is unreachable" in unwrap(ran.out)


def test_an_exception_may_be_due_to_an_unreachable_state(cli, counter):
    ran = cli("search", counter, "--set", "c.count=9")
    assert ran.status == 2 and "or the given state is unreachable" in unwrap(ran.err)


def test_the_library_sees_the_past_of_a_given_state():
    setup = {"a1.accepted": "7.1 X", "a2.accepted": "7.1 X"}
    assert search(catalog.load("paxos"), setup=setup).complete


def test_bounds_that_allow_no_step_give_no_answer(cli, tmp_path):
    (file := tmp_path / "logs.toml").write_text(LOGS)
    ran = cli("search", file, "--timers", "0", "--way", "p2.commit_index > 0")
    assert ran.status == 3 and "Nothing can happen" in ran.out
