"""A search without bounds looks beyond them, and every verdict states its scope."""

import re
import shlex

import pytest

from playground.catalog.catalog import names
from playground.checking.findings.report import walk
from playground.checking.inputs import parse_inputs
from playground.checking.model_checker.errors import Stopped
from playground.checking.portfolio import random_runs
from playground.checking.portfolio.check import check_protocol
from playground.checking.portfolio.lacked import list_exceeded
from playground.checking.portfolio.report import answer_request
from playground.checking.search.options import SearchOptions
from playground.checking.search.request import read, run_request
from playground.core import Fire
from playground.protocol import Choice, Timer
from playground.search import search
from playground.session.session import Session
from playground.testing import load
from tests.checking.portfolio.subjects import COUNTER, OWN_VALUE, counter
from tests.cli.fault_models import write
from tests.sweeps import sweep


@pytest.mark.parametrize(
    ("bug", "model", "lacked"),
    [
        ("n.pings > 1", "", "a second Go input"),
        ("n.pings > 2", "", "three Go inputs"),
        ("n.alarms > 1", "", "a second timeout"),
        ("n.boots", "crashes=1", "a crash"),
        ("n.boots > 1", "crashes=1", "two crashes"),
        ("n.pid == 'b' and n.alarms", "", "a different input"),
    ],
)
def test_a_find_says_what_the_search_lacked(cli, tmp_path, bug, model, lacked):
    path = counter(tmp_path, bug, model)
    ran = cli("search", path)
    assert ran.status == 1 and f"The search lacked {lacked}." in ran.out
    assert "Complete" not in ran.out and "Shrunk counterexample" in ran.out
    report = cli("search", path, "--json").json
    assert (report["verdict"], report["complete"]) == ("violation", False)
    assert report["violation"]["bug"] and report["fuzz"]["lacked"] == [lacked]


@pytest.mark.parametrize(("timer", "lacked"), [(Timer(), ["a timeout"]), (Choice(), [])])
def test_a_choice_is_no_timeout_that_the_search_lacked(tmp_path, timer, lacked):
    start = Session(load(counter(tmp_path, "False"))).world
    assert list_exceeded(start, SearchOptions(timers=0), [Fire("a", timer)]) == lacked


def test_a_paxos_that_ignores_reported_values_lacks_a_second_proposal(cli, tmp_path):
    ran = cli("search", write(tmp_path, OWN_VALUE))
    assert ran.status == 1 and "The search lacked a second proposal." in ran.out


@pytest.mark.parametrize("saved", ["run.toml", "test_run.py"])
def test_a_find_is_saved(cli, tmp_path, saved):
    ran = cli("search", counter(tmp_path, "n.pings > 1"), "--save", tmp_path / saved)
    assert ran.status == 1
    assert len(re.findall(r"ask \w Go", (tmp_path / saved).read_text())) == 2


@pytest.mark.parametrize(
    "options",
    ["--timers 1", "--crashes 0", "--depth 99", "--states 999", "--ask 'a Go'", "--walks 9"],
)
def test_an_explicit_bound_gives_only_that_search(cli, tmp_path, options):
    ran = cli("search", counter(tmp_path, "n.pings > 1"), *shlex.split(options), "--json")
    assert ran.status == 0 and "fuzz" not in ran.json


@pytest.mark.parametrize("options", ["--property calm", "--time 99", "--exact", "--seed 2"])
def test_other_options_are_no_bounds(cli, tmp_path, options):
    ran = cli("search", counter(tmp_path, "n.pings > 1"), *options.split())
    assert ran.status == 1 and "no effect" not in ran.out


def test_the_library_and_challenges_make_only_the_search(tmp_path):
    protocol = load(counter(tmp_path, "n.pings > 1"))
    assert search(protocol).complete
    session = Session(protocol)
    goal = read(session, "search", stored=True)
    assert run_request(session, goal, parse_inputs(session)).result.complete


def test_clean_random_runs_leave_the_verdict_and_the_counts(cli, tmp_path):
    path = counter(tmp_path, "False", "crashes=1")
    plain, bounded = (cli("search", path, *more, "--json").json for more in ([], ["--timers=1"]))
    assert plain.pop("fuzz")["steps"] >= random_runs.LOOK_STEPS
    timed = {"seconds": 0, "states_per_s": 0}
    assert plain | timed == bounded | timed and plain["complete"]


@pytest.mark.parametrize(("bug", "model"), [("n.boots", ""), ("n.pings > 1", "gives_up=('calm',)")])
def test_random_runs_keep_to_what_the_model_allows_and_promises(cli, tmp_path, bug, model):
    assert cli("search", counter(tmp_path, bug, model)).status == 0


def test_an_exception_beyond_the_bounds_qualifies_the_verdict(cli, tmp_path):
    source = COUNTER.replace("BUG", "False").replace("pings += 1", "pings += 1 // (1 - self.pings)")
    ran = cli("search", write(tmp_path, source))
    assert ran.status == 0 and re.search("did not finish: .*ZeroDivisionError", ran.out)
    assert ran.out.startswith("Unknown: a failure has ended the random runs")
    assert cli("search", write(tmp_path, source), "--auto").status == 2


def test_an_interrupt_of_the_random_runs_keeps_the_search(tmp_path):
    session = Session(load(counter(tmp_path, "False")))

    def interrupt(progress):
        if progress.states > 1000:
            raise Stopped

    found = check_protocol(session, SearchOptions(asks=parse_inputs(session)), interrupt)
    assert found.is_interrupted and found.result.frontier == 0
    assert not found.result.complete and found.result.cut.startswith("the random runs after")


def test_the_screen_finds_it_from_its_state_and_can_walk_the_run(tmp_path):
    session = Session(load(counter(tmp_path, "n.pings > 1")))
    session.execute("ask a Go")
    report = answer_request(session, read(session, "search"))
    assert report.bug and any(re.search("lacked .* Go input", each.text) for each in report.grounds)
    walk(session, report, session.history.branch, session.state.step)
    assert session.verdicts() == {"calm": "violated"}


def test_random_runs_skip_a_property_whose_assumptions_the_user_has_broken(tmp_path):
    session = Session(load(counter(tmp_path, "n.pings > 2")))
    session.execute("forge Ping a>b")
    assert check_protocol(session, SearchOptions()).random is None


@pytest.mark.parametrize(
    ("arguments", "scope"),
    [
        (
            "paxos --set acceptors=1 --timers 0",
            "with one proposal, no duplicates and no timeouts",
        ),
        (
            "paxos --timers 0 --crashes 1",
            "with one proposal, at most one crash, no duplicates and no timeouts",
        ),
        ("om --forgeries 0", "with one Command input, no crashes and no traitors"),
    ],
)
def test_a_verdict_leads_with_its_scope(cli, arguments, scope):
    assert f"Complete: no violation {scope}." in cli("search", *arguments.split()).out.splitlines()


def test_a_proof_names_its_inputs(cli):
    asks = ["--ask", "p1 Propose value=A", "--ask", "p2 Propose value=B"]
    out = cli("search", "paxos", *asks, "--timers", "0").out
    assert 'these runs, for the inputs "p1 Propose value=A" and "p2 Propose value=B" alone' in out


@pytest.mark.parametrize("name", sweep(names(), also="lamport_mutex"))
def test_the_screen_names_no_flags(name, monkeypatch):
    monkeypatch.setattr(random_runs, "LOOK_STEPS", 50)
    monkeypatch.setattr(random_runs, "AUTO_STEPS", 50)
    session = Session(load(name))
    for line in ("search states=20", "search auto states=5 time=any crashes=0"):
        request = read(session, line)
        report = answer_request(session, request, parse_inputs(session))
        texts = [str(request), report.head, *(each.text for each in report.grounds)]
        assert [text for text in texts if re.search(r"--\w", text)] == []


@pytest.mark.parametrize("command", ["search", "fuzz"])
def test_a_broken_lemma_says_how_to_find_a_broken_promise(cli, tmp_path, command):
    path = write(tmp_path, OWN_VALUE)
    ran = cli(command, path, "--property", "P2c")
    advice = re.search("is a lemma: .* use (--auto .*)[.]", ran.out)
    assert ran.status == 1 and advice
    violation = cli("search", path, *advice[1].split(), "--json").json["violation"]
    assert (violation["property"], violation["only_lemma"]) == ("agreement", False)


def test_a_lemma_that_fails_with_a_promise_gets_no_such_note(cli, tmp_path):
    lemma = "\n@always(lemma=True)\ndef quiet(s): return not any(n.pings for n in s.all(Node))\n"
    path = write(tmp_path, COUNTER.replace("BUG", "n.pings") + lemma)
    report = cli("search", path, "--property", "quiet", "--json").json
    assert report["violation"]["only_lemma"] is False


@pytest.mark.parametrize("name", names())
def test_a_protocol_with_lemmas_also_has_a_promise(name):
    safety = [p for p in load(name).properties if p.kind != "eventually"]
    assert not all(p.lemma for p in safety)


def test_a_single_state_is_counted_in_the_singular(cli, tmp_path):
    path = write(tmp_path, COUNTER.replace("BUG", "False").replace('[("a", Go())]', "[]"))
    assert "1 state, 0 transitions" in cli("search", path, "--timers", "0").out
    assert "1 state, complete" in str(search(path))
    assert "1 transition," in cli("search", path, "--ask", "a Go", "--depth", "1").out
