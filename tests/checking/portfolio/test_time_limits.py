"""Only a given time limit cuts fixed work, the verdict says so, and the limit is kept."""

import json
import time
from itertools import count

import pytest

from playground.checking.api.fuzz import fuzz
from playground.checking.findings.folding import HURRIED
from playground.checking.inputs import parse_inputs
from playground.checking.model_checker import driver, timekeeping
from playground.checking.model_checker.exhaustive.breadth_first import Search
from playground.checking.model_checker.liveness import goals
from playground.checking.model_checker.random_runs.campaign import Campaign
from playground.checking.portfolio import random_runs
from playground.checking.portfolio.report import answer_request
from playground.checking.search import find, second_pass
from playground.checking.search.options import SearchOptions
from playground.checking.search.request import read
from playground.cli.run import run
from playground.search import Bounds, search
from playground.session.session import Session
from playground.testing import load
from tests.checking.portfolio.subjects import counter
from tests.cli.fault_models import write

CUT = "No violation found in a search that was cut short"


@pytest.fixture
def leap_at(monkeypatch):
    """Stop both clocks. The wall clock then leaps by an hour whenever a chosen function begins."""
    hours = [0]
    monkeypatch.setattr(timekeeping, "monotonic", lambda: 3600.0 * hours[0])
    monkeypatch.setattr(timekeeping, "process_time", lambda: 0.0)

    def choose(owner, name):
        original = getattr(owner, name)

        def leap(*arguments, **keywords):
            hours[0] += 1
            return original(*arguments, **keywords)

        monkeypatch.setattr(owner, name, leap)

    return choose


def ask_screen(protocol, line):
    session = Session(load(protocol))
    return answer_request(session, read(session, line), parse_inputs(session))


@pytest.fixture
def plain(capfd):
    """Run a search without --time, which the fixture `cli` would add, and return its JSON."""

    def call(*arguments):
        run(["search", *map(str, arguments), "--json"])
        return json.loads(capfd.readouterr().out)

    return call


@pytest.mark.usefixtures("full_budgets")
@pytest.mark.parametrize(
    ("protocol", "bug"),
    [
        ("rpc", "no_incarnation_check"),
        ("abd_regular", "memory_only"),
        ("causal_store", "forgets_store"),
    ],
)
def test_a_clock_that_runs_too_fast_hides_no_known_bug(plain, monkeypatch, protocol, bug):
    monkeypatch.setattr(timekeeping, "monotonic", lambda: 100 * time.monotonic())
    monkeypatch.setattr(timekeeping, "process_time", lambda: 0.0)
    report = plain(protocol, "--set", f"bug={bug}")
    assert report["fuzz"]["found"] and report["violation"]["minimal"] != "long" and report["why"]


def test_the_default_limit_ends_a_large_search_by_its_processor_time(plain, monkeypatch):
    monkeypatch.setattr(timekeeping, "monotonic", lambda: 0.0)
    monkeypatch.setattr(timekeeping, "process_time", count().__next__)
    monkeypatch.setattr(random_runs, "LOOK_STEPS", 5_000)  # enough for a run to reach the goal
    report = plain("raft", "--set", "n=7")
    assert (report["verdict"], report["stopped"]) == ("bounded", "seconds")
    assert report["fuzz"]["stopped"] == "steps" and "committed" in report["fuzz"]["checked"]


def test_no_random_runs_overrun_the_default_limit_in_a_large_cluster(plain, monkeypatch):
    monkeypatch.setattr(timekeeping, "process_time", count().__next__)
    report = plain("raft", "--set", "n=17")
    assert "fuzz" not in report and "liveness not checked" in report["untried"]


def test_a_given_limit_leaves_time_for_the_random_runs(cli, monkeypatch):
    """The clock runs only while states are explored."""
    seconds = [0.0]
    check = Search.check

    def take_a_second(search, *arguments):
        seconds[0] += type(search) is Search
        return check(search, *arguments)

    monkeypatch.setattr(timekeeping, "monotonic", lambda: seconds[0])
    monkeypatch.setattr(Search, "check", take_a_second)
    report = cli("search", "raft", "--set", "n=5", "--time", "4", "--json").json
    assert (report["stopped"], report["fuzz"]["stopped"]) == ("seconds", "steps")


def test_the_default_limit_spares_the_random_runs(plain, tmp_path, monkeypatch):
    """They take all their steps even if the search has used up the processor time."""
    seconds = [0.0]
    take_looks = random_runs.take_looks

    def begin_late(*arguments):
        seconds[0] = 3600.0
        return take_looks(*arguments)

    monkeypatch.setattr(timekeeping, "process_time", lambda: seconds[0])
    monkeypatch.setattr(random_runs, "take_looks", begin_late)
    report = plain(counter(tmp_path, "False"))
    assert report["complete"] and report["fuzz"]["steps"] >= random_runs.LOOK_STEPS


ONCE = """\"\"\"A node that is done after one step.\"\"\"
from playground.protocol import *

class Go(Input): pass
class Ping(Message): pass

class Node(Role):
    done: bool = False

    @upon(Go)
    def go(self): self.send(Ping(), to="b")

    @upon(Ping)
    def finish(self, src): self.done = True

def setup(): return [Node("a"), Node("b")]
def model(nodes): return Model(MODEL)
def workload(nodes): return [("a", Go())]

@always()
def calm(s): return True

@eventually()
def done(s): return any(n.done for n in s.all(Node))
"""

FURTHER_CHECKS = [
    ("", "", random_runs, "take_looks", "the random runs after 0 of 2,550 events"),
    ("", "", Campaign, "_run_here", "the random runs after"),
    ("", "", driver.Driver, "_check_lasting", "the search for a goal that is lost again"),
    ("", "--property done", goals, "find_livelock", "the search for livelocks"),
    ("'timed'", "", driver, "sets_timers", "the search with time steps"),
]


@pytest.mark.parametrize(("model", "options", "owner", "function", "check"), FURTHER_CHECKS)
def test_only_a_given_limit_cuts_a_further_check(
    cli, plain, tmp_path, leap_at, model, options, owner, function, check
):
    target = write(tmp_path, ONCE, model), *options.split()
    leap_at(owner, function)
    assert plain(*target)["complete"]
    report = cli("search", *target, "--time", "60", "--json").json
    assert (report["verdict"], report["stopped"]) == ("bounded", "seconds")
    assert report["cut"].startswith(check) and not report["complete"]
    ran = cli("search", *target, "--time", "60")
    assert ran.status == 0 and f"{CUT}: --time 60 stopped {check}" in ran.out
    assert "Complete" not in ran.out


def test_a_second_pass_that_time_ends_is_no_complete_search(cli, leap_at):
    leap_at(second_pass, "_widen_driver")
    ran = cli("search", "om", "--corrupt", "l1", "--forgeries", "1", "--time", "60")
    assert f"{CUT}: --time 60 stopped the search with derived forgeries." in ran.out


def test_the_screen_says_that_its_limit_has_cut_the_random_runs(tmp_path, leap_at):
    path = counter(tmp_path, "n.pings > 1")
    leap_at(random_runs, "take_looks")
    assert ask_screen(path, "search").bug
    assert ask_screen(path, "search time=60").head.startswith(f"{CUT}: time=60 stopped the random")


def test_the_library_says_that_its_limit_has_cut_a_check(tmp_path, leap_at):
    path = write(tmp_path, ONCE)
    leap_at(driver.Driver, "_check_lasting")
    assert search(path).complete
    with pytest.raises(AssertionError, match=f"{CUT}: the time limit stopped the search for a"):
        search(path, bounds=Bounds(seconds=60)).check()


def test_walks_say_how_many_were_taken(cli, tmp_path):
    arguments = "search", counter(tmp_path, "False"), "--walks", "999", "--states", "20"
    taken = cli(*arguments, "--json").json["walks"]
    assert (
        0 < taken <= 20 and f"--states 20 stopped the walks after {taken}." in cli(*arguments).out
    )


LATE_FINDS = [
    "search abd_regular --set bug=memory_only",
    "search two_phase_commit --set bug=vote_before_log --crashes 1 --walks 5000",
    "fuzz central_mutex --set bug=crowded --jobs 1",
    "fuzz ben_or --set bug=waits_for_all --steps 1000 --jobs 1",
]


@pytest.mark.usefixtures("full_budgets")
@pytest.mark.parametrize("command", LATE_FINDS)
def test_a_find_at_the_deadline_is_reported_unshrunk_and_replays(cli, tmp_path, leap_at, command):
    leap_at(Campaign, "conclude")
    saved = tmp_path / "run.toml"
    ran = cli(*command.split(), "--time", "60", "--save", saved)
    assert ran.status == 1 and HURRIED in ran.out
    assert cli("play", saved).status == 0  # it ends as the file expects
    violation = cli(*command.split(), "--time", "60", "--json").json["violation"]
    assert (violation["minimal"], violation["hurried"]) == ("long", True)


def test_a_shortest_run_at_the_deadline_only_lacks_its_explanation(cli, leap_at):
    leap_at(find, "replay_actions")
    report = cli("search", "central_mutex", "--set", "bug=crowded", "--time", "60", "--json").json
    violation = report["violation"]
    assert (violation["minimal"], violation["hurried"], report["why"]) == ("shortest", True, None)


@pytest.mark.usefixtures("full_budgets")
def test_the_screen_and_the_library_keep_the_deadline_too(tmp_path, leap_at):
    path = counter(tmp_path, "n.pings > 1", "crashes=1")  # an unshrunk run may have a crash
    leap_at(Campaign, "conclude")
    for line, is_hurried in [("fuzz", False), ("fuzz time=60", True), ("search time=60", True)]:
        report = ask_screen(path, line)
        assert report.bug and (HURRIED in [each.text for each in report.grounds]) == is_hurried
    assert "only partly shrunk" in str(fuzz(path, seconds=60))
    assert fuzz(path).violation.minimal


def test_only_doubtful_runs_that_the_deadline_leaves_unexamined_are_named(cli, leap_at):
    limits = "--steps", "5000", "--jobs", "1", "--time", "60", "--json"
    leap_at(Campaign, "conclude")
    report = cli("fuzz", "atm_bank", "--set", "balance=100", *limits).json
    assert "paid" in report["unexamined"] and report["goal_notes"] == []
    assert report["verdict"] == "unknown"
    assert cli("fuzz", "two_phase_commit", *limits).json["verdict"] == "bounded"


@pytest.mark.usefixtures("full_budgets")
def test_a_very_large_set_up_gets_fewer_random_steps():
    sessions = (Session(load("central_mutex"), {"clients": n}) for n in (2, 63, 127))
    looks = (random_runs.plan_looks(session, SearchOptions()) for session in sessions)
    steps = [[look.steps for look in each] for each in looks]
    assert steps == [[20_000, 10_000, 4_000], [20_000, 10_000, 4_000], [10_000, 5_000, 2_000]]
