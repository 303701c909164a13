"""The run of a missed goal holds all that it needs: it tells a known bug from the correct code."""

import json
import re
import runpy
import shlex

import pytest

from playground.catalog import scenario
from playground.catalog.bugs import search_arguments
from playground.checking.findings.saved_tests.follow import Follower
from playground.checking.findings.saved_tests.script import Script
from playground.session.budget import WorkBudget
from playground.session.playback.playback import Playback
from playground.session.verdicts import look_ahead_with_owed_inputs, run_to_end
from playground.testing import check_run, load
from tests.checking.search.known_bugs import ROWS, name_of
from tests.cli.conftest import cli as cli
from tests.sweeps import slow_unless

GOAL_ROWS = [r for r in ROWS if load(r.protocol).property(r.property).kind == "eventually"]

QUICK = ("omega_consensus", "central_mutex", "/reliable_broadcast")

NEED_A_LESSON = ("no_relay", "no_incarnation")
"""The bugs that random runs from the default set-up miss. Those start where their searches do."""

BEYOND_THE_FUZZER = ("forgotten_value", "no_check_quorum")

EXEMPTION = re.compile(r"unless\(|recovery=False|lasting=False")


def sweep(rows):
    return [slow_unless(r.protocol.endswith(QUICK), r, id=name_of(r)) for r in rows]


def follow_in_correct_protocol(path, goal):
    """Return whether the protocol without its bug reaches the goal, with no further repair."""
    source = re.sub(r"^bug = .*\n", "", path.read_text("utf-8"), flags=re.MULTILINE)
    file = scenario.parse(source, path)
    lines = [line for step in file.scenario.step for line in step.do]
    file.scenario.step = [scenario.ScenarioStep()]
    file.scenario.end = {}
    end = Follower(Script(Playback(file).session, lines)).follow().session
    goals = (end.protocol.property(goal),)
    return (
        goal in run_to_end(look_ahead_with_owed_inputs(end.state, goals, None, WorkBudget())).goals
    )


def check_report(cli, folder, arguments, goal):
    path = folder / "found.toml"
    found = cli(*arguments, "--save", path)
    assert found.status == 1
    assert not EXEMPTION.search(found.out), found.out
    assert cli("play", path).status == 0  # it meets its expectations
    assert scenario.load(path).scenario.end[goal] in ("blocked", "livelock"), found.out
    assert follow_in_correct_protocol(path, goal), found.out


@pytest.mark.parametrize("row", sweep(GOAL_ROWS))
def test_a_searched_run_does_not_block_the_correct_protocol(row, cli, tmp_path):
    arguments = shlex.split(search_arguments(row.protocol, row.bug, row.property, row.options))
    check_report(cli, tmp_path, ["search", *arguments], row.property)


@pytest.mark.parametrize("row", sweep(r for r in GOAL_ROWS if r.bug not in BEYOND_THE_FUZZER))
def test_a_random_run_does_not_block_the_correct_protocol(row, cli, tmp_path):
    start = [row.protocol, "--set", f"bug={row.bug}"]
    if row.bug in NEED_A_LESSON:
        start = shlex.split(row.options)[:3]
    arguments = ["fuzz", *start, "--property", row.property, "--steps", "30000", "--jobs", "1"]
    check_report(cli, tmp_path, arguments, row.property)


RELAY = """
from playground.protocol import *
from playground.protocol.detector import Accuse
from playground.protocol.membership import NewView

class Order(Input): pass
class Work(Message): pass
class Done(Message): pass

class Client(Role):
    server: Pid = stable("s1")
    has_ordered: bool = stable(False)
    is_done: bool = stable(False)

    @upon(Order)
    def order(self):
        if not self.has_ordered:
            self.has_ordered = True
            self.send(Work(), to=self.server)

    @upon(Done)
    def finish(self, src): self.is_done = True

    def resume(self):
        if self.has_ordered and IS_CORRECT: self.send(Work(), to=self.server)

    REPAIR

class Server(Role):
    @upon(Work)
    def work(self, src): self.send(Done(), to=src)

    @upon(NewView)
    def install(self, members): pass

def setup(): return [Client("c"), Server("s1"), Server("s2")]
def model(nodes): return MODEL
def workload(nodes): return [("c", Order())]

@eventually()
def done(system): return system.all(Client)[0].is_done
"""

CRASH_STOP = 'Model(groups={"s1": 1}, recovery=False)'

REPAIRS = {
    "suspect c s1": (
        CRASH_STOP,
        "@upon(Accuse)\n    def switch(self, who): self.server = 's2'; self.resume()",
    ),
    "ask c NewView": (
        CRASH_STOP,
        "@upon(NewView)\n    def switch(self, members): self.server = members[-1]; self.resume()",
    ),
    "recover c": ('Model(groups={"c": 1})', "def recover(self): self.resume()"),
}
"""The model and the client's handler for each repair in which a bug may lie, by its command."""


def write_relay(folder, repair, is_correct):
    model, handler = REPAIRS[repair]
    source = RELAY.replace("MODEL", model).replace("REPAIR", handler)
    (folder / "relay.py").write_text(source.replace("IS_CORRECT", str(is_correct)), "utf-8")
    return folder / "relay.py"


COMMANDS = {
    "fuzz": ("--steps", "3000", "--jobs", "1"),
    "search": ("--property", "done", "--crashes", "1"),
}


@pytest.mark.parametrize("repair", REPAIRS)
@pytest.mark.parametrize(
    ("verb", "options"), [*COMMANDS.items(), ("search", ("--auto",))], ids=[*COMMANDS, "auto"]
)
def test_the_repair_in_which_a_bug_lies_is_a_step_of_its_run(verb, options, repair, cli, tmp_path):
    path = tmp_path / "found.toml"
    found = cli(verb, write_relay(tmp_path, repair, False), *options, "--save", path, "--json")
    assert any(line.startswith(repair) for line in json.loads(found.out)["violation"]["trace"])
    assert scenario.load(path).scenario.end["done"] == "blocked"
    write_relay(tmp_path, repair, True)
    assert follow_in_correct_protocol(path, "done")


@pytest.mark.parametrize("repair", REPAIRS)
@pytest.mark.parametrize("verb", COMMANDS)
def test_a_saved_test_passes_once_the_repair_works(verb, repair, cli, tmp_path):
    path = tmp_path / "test_found.py"
    cli(verb, write_relay(tmp_path, repair, False), *COMMANDS[verb], "--save", path)
    test = runpy.run_path(str(path))["test_done_survives_this_run"]
    with pytest.raises(AssertionError, match="done"):
        test()
    write_relay(tmp_path, repair, True)
    test()


def test_a_repair_that_ends_the_dead_end_is_left_out(cli):
    bounds = ["--set", "participants=2", "--crashes", "1", "--recoveries", "0"]
    found = cli("search", "two_phase_commit", "--property", "decided", *bounds)
    assert "until c recovers" in found.out and "with repairs" not in found.out


TURNS = """
from playground.protocol import *

class Play(Input): pass
class Move(Message): pass
class Played(Decision): pass

class Player(Role):
    moves: int = 0

    @upon(Play)
    def play(self): self.send(Move(), to="t")

    @upon(Move)
    def move(self, src):
        self.moves += 1
        self.output(Played())

class Table(Role):
    @upon(Move)
    def echo(self, src): self.send(Move(), to=src)

def setup(): return [Player("p"), Table("t")]
def model(nodes): return Model()
def workload(nodes): return [("p", Play(), Play())]

@eventually(lasting=False)
def even(system): return system.all(Player)[0].moves == 2
"""


def test_a_similar_run_with_an_input_too_many_does_not_fail_a_saved_test(tmp_path):
    (tmp_path / "turns.py").write_text(TURNS, "utf-8")
    lines = ["ask p Play then Play", "deliver Move p>t", "deliver Move t>p", "ask p Play", "finish"]
    check_run(load(str(tmp_path / "turns.py")), lines, {}, "even", reached=True)
