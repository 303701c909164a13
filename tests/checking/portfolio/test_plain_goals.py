"""The random runs of a plain search fail a goal only in a proven dead end that is a bug."""

from math import ceil

import pytest

from playground.catalog import scenario, scenarios
from playground.catalog.catalog import names
from playground.checking.findings.report import walk
from playground.checking.inputs import parse_inputs, remaining_inputs
from playground.checking.portfolio import random_runs
from playground.checking.portfolio.report import answer_request
from playground.checking.portfolio.stopwatch import Stopwatch
from playground.checking.search.options import SearchOptions
from playground.checking.search.request import read
from playground.search import search
from playground.session.playback.playback import Playback
from playground.session.session import Session
from playground.testing import load
from tests.advice import describe_violation
from tests.checking.fuzz.permit import PERMIT
from tests.cli.fault_models import write
from tests.sweeps import is_core, pick_core

NOTICE = '''"""Notice: a sender repeats a note until it is acknowledged."""
from playground.protocol import *

class Go(Input): pass
class Note(Message): pass
class Ack(Message): pass
class Resend(Timer): pass

class Sender(Role):
    is_sent: bool = stable(False)
    is_done: bool = stable(False)

    @upon(Go)
    def go(self):
        if not self.is_sent:
            self.is_sent = True
            self.resend()

    def recover(self): self.resend()

    @upon(Resend)
    def resend(self):
        if self.is_sent and not self.is_done:
            self.send(Note(), to="b")
            self.set_timer(Resend())

    @upon(Ack)
    def finish(self, src): self.is_done = True

class Receiver(Role):
    has_note: bool = stable(False)
    boots: int = stable(0)

    def recover(self): self.boots += 1

    @upon(Note)
    def take(self, src):
        if ACKNOWLEDGES:
            self.send(Ack(), to=src)
        self.has_note = True

def setup(): return [Sender("a"), Receiver("b")]
def model(nodes): return Model(links=("lossy",), MODEL)
def workload(nodes): return [("a", Go())]

@eventually()
def done(s): return all(n.is_done for n in s.all(Sender))
'''

CALM = "\n@always()\ndef calm(s): return {}\n"
ALWAYS_CALM = CALM.format("True")
SAMPLED = "dead ends sought only in random runs"


def notice(folder, model="", *, hangs=True, more=ALWAYS_CALM):
    """If it `hangs`, a repeated note is not acknowledged, so one lost Ack blocks the sender."""
    source = NOTICE.replace("ACKNOWLEDGES", "not self.has_note" if hangs else "True")
    return write(folder, source + more, model)


def test_a_dead_end_is_reported_with_what_the_search_lacked(cli, tmp_path):
    path = notice(tmp_path)
    ran = cli("search", path, "--save", tmp_path / "run.toml")
    assert ran.status == 1 and "done may never be reached" in ran.out and "Complete" not in ran.out
    assert "The search lacked a check of the goals and a lost message." in ran.out
    assert cli("play", tmp_path / "run.toml").status == 0  # it ends as the file expects
    report = cli("search", path, "--json").json
    assert (report["verdict"], report["violation"]["kind"]) == ("violation", "dead_end")
    assert report["violation"]["bug"] and report["fuzz"]["checked"] == ["done", "calm"]


@pytest.mark.parametrize("options", [[], ["--property=done"]])
def test_a_search_of_the_goal_lacks_only_the_fault(cli, tmp_path, options):
    sends_once = NOTICE.replace("self.set_timer(Resend())", "pass").replace("ACKNOWLEDGES", "True")
    report = cli("search", write(tmp_path, sends_once), *options, "--json").json
    assert report["fuzz"]["lacked"] == ["a lost message"]


def test_the_screen_finds_it_and_can_walk_the_run(tmp_path):
    session = Session(load(notice(tmp_path)))
    report = answer_request(session, read(session, "search"), parse_inputs(session))
    assert report.bug and "may never be reached" in report.head
    walk(session, report, session.history.branch, session.state.step)
    assert session.verdicts()["done"] in ("blocked", "livelock")


def test_clean_runs_do_not_make_the_goals_complete(cli, tmp_path):
    path = notice(tmp_path, hangs=False)
    assert "; goals only in random runs." in cli("search", path).out
    report = cli("search", path, "--json").json
    assert report["complete"] and "liveness not checked" not in report["untried"]


def test_goals_stay_unchecked_without_random_runs(cli, tmp_path):
    path = notice(tmp_path)
    assert "liveness not checked" in cli("search", path, "--timers=1", "--json").json["untried"]
    assert "liveness not checked" in search(path).check().untried


def test_naming_a_safety_property_leaves_out_the_goals(cli, tmp_path):
    report = cli("search", notice(tmp_path), "--property", "calm", "--json").json
    assert report["complete"] and report["fuzz"]["checked"] == ["calm"]
    assert SAMPLED not in report["untried"]


def test_a_goal_that_the_model_gives_up_is_not_called_checked(cli, tmp_path):
    report = cli("search", notice(tmp_path, "gives_up=('done',)"), "--json").json
    assert report["complete"] and "liveness not checked" in report["untried"]


def test_a_hang_that_does_not_count_leaves_the_runs_all_their_steps(cli, tmp_path):
    excuse = ALWAYS_CALM + 'done = done.unless("loss")'
    report = cli("search", notice(tmp_path, more=excuse), "--json").json
    assert report["complete"] and report["fuzz"]["steps"] >= 1.7 * random_runs.LOOK_STEPS


def test_waiting_for_a_recovery_is_no_failure(cli, tmp_path):
    assert cli("search", notice(tmp_path, "crashes=1", hangs=False)).status == 0


def test_a_violation_comes_before_a_dead_end(cli, tmp_path):
    rebooted_twice = CALM.format("all(n.boots < 2 for n in s.all(Receiver))")
    report = cli("search", notice(tmp_path, "crashes=1", more=rebooted_twice), "--json").json
    assert report["violation"]["property"] == "calm"


PAIRS = '''"""Pairs: a node serves its arrivals two at a time."""
from playground.protocol import *

class Arrive(Input): pass

class Node(Role):
    arrivals: int = 0

    @upon(Arrive)
    def arrive(self): self.arrivals += 1

def setup(): return [Node("a")]
def model(nodes): return Model()
def workload(nodes): return [("a", Arrive()), ("a", Arrive())]

@always()
def calm(s): return True

@eventually(lasting=False)
def paired(s): return all(n.arrivals % 2 == 0 for n in s.all(Node))
'''


@pytest.mark.parametrize("arrivals", [1, 3])
@pytest.mark.parametrize("until", ["0", "1"])
def test_a_script_may_leave_a_goal_waiting_for_an_input(cli, tmp_path, arrivals, until):
    write(tmp_path, PAIRS)
    script = f'title = "t"\nprotocol = "./mine.py"\n[[step]]\ndo = {["ask a Arrive"] * arrivals}'
    (tmp_path / "run.toml").write_text(script, "utf-8")
    assert cli("search", tmp_path / "run.toml", "--until", until).status == 0


DOUBT = "Unknown whether it is a bug that a random run missed"
UNDECLARED = PERMIT.replace("@answers(Take, refusal=True)", "")


@pytest.mark.parametrize(
    "source",
    [
        PAIRS,
        PERMIT.format(is_freed=False),
        UNDECLARED.format(is_freed=True),
        UNDECLARED.replace("@answers(Take)", "").format(is_freed=True),
    ],
    ids=["other inputs", "refused for good", "undeclared refusal", "nothing declared"],
)
@pytest.mark.filterwarnings("ignore:the property calm is never checked")  # PAIRS has one too
def test_a_hang_that_the_runs_cannot_decide_is_the_first_line(cli, tmp_path, source):
    path = write(tmp_path, source + ALWAYS_CALM)
    ran = cli("search", path)
    assert ran.status == 0 and ran.out.startswith(DOUBT) and "Next: playground fuzz" in ran.out
    assert cli("search", path, "--json").json["fuzz"]["unexamined"]


def test_a_declared_refusal_leaves_no_doubt(cli, tmp_path):
    ran = cli("search", write(tmp_path, PERMIT.format(is_freed=True) + ALWAYS_CALM))
    assert ran.status == 0 and DOUBT not in ran.out


@pytest.mark.parametrize("command", ["fuzz --steps=1000", "search --property=served"])
@pytest.mark.parametrize("is_freed", [True, False])
def test_a_refusal_is_suggested_only_if_asking_again_helps(cli, tmp_path, command, is_freed):
    source = UNDECLARED.replace("@answers(Take)", "").format(is_freed=is_freed)
    ran = cli(*command.split(), write(tmp_path, source))
    assert ran.status == 1 and ("refusal=True" in ran.out) == is_freed


def take_looks(session, asks, steps=None):
    """Make the random runs of a plain search, or only `steps` of those for the goals."""
    looks = random_runs.plan_looks(session, SearchOptions(asks=asks))
    if steps:
        looks = [look._replace(steps=steps) for look in looks if look.scope.only_proven]
    return random_runs.take_looks(session, looks, lambda _: None, Stopwatch(None))


@pytest.mark.parametrize("name", pick_core(names(), also="tendermint"))
def test_no_goal_of_a_bundled_protocol_is_accused(name):
    session = Session(load(name))
    runs = take_looks(session, parse_inputs(session), steps=200)
    assert (runs.finding, runs.obstacle) == (None, "")


@pytest.mark.slow
@pytest.mark.parametrize("name", names())
def test_the_random_runs_accuse_no_bundled_protocol(name, full_budgets, monkeypatch):
    """Only a core protocol gets as many steps as in a user's search."""
    if not is_core(name):
        monkeypatch.setattr(random_runs, "LOOK_STEPS", 3_000)
    session = Session(load(name))
    runs = take_looks(session, parse_inputs(session))
    assert runs.finding is None, describe_violation(name)
    assert runs.obstacle == ""


def list_accusations(lesson, steps, shares=(0, 0.5, 1)):
    """Return the dead ends that are found after these shares of a lesson's steps."""
    playback = Playback(scenario.load(scenarios.find(lesson)))
    accusations = []
    for until in sorted({ceil(share * playback.total) for share in shares}):
        while playback.position < until:
            playback.next()
        found = take_looks(playback.session, remaining_inputs(playback), steps).finding
        if found and found.kind == "dead_end":
            accusations.append((until, found.property.name, found.trace))
    return accusations


CORRECT_LESSONS = [
    name
    for name, path in scenarios.files().items()
    if "bug" not in scenario.load(path).scenario.setup and name != "consensus/leader_decides"
]


def test_a_lesson_whose_model_allows_a_fatal_crash_has_a_dead_end():
    assert {goal for _, goal, _ in list_accusations("leader_decides", steps=300)} == {"decided"}


@pytest.mark.parametrize(
    "lesson", ["tpc_block", "px_duel", "lease_drift", "sequencer_normal", "bully_normal"]
)
def test_no_goal_is_accused_from_the_middle_of_some_lessons(lesson):
    assert list_accusations(lesson, steps=200) == []


@pytest.mark.slow
@pytest.mark.parametrize("lesson", CORRECT_LESSONS)
def test_no_goal_is_accused_from_the_middle_of_a_lesson(lesson):
    assert list_accusations(lesson, steps=300, shares=[0.5]) == []
