"""Every kind of report of a search or the fuzzer opens with a `Verdict`, and counts events."""

import ast
import re
import shlex
from collections.abc import Callable, Iterator
from dataclasses import replace
from pathlib import Path

import pytest

from playground.checking.fuzz.finding import Finding
from playground.checking.inputs import parse_inputs
from playground.checking.portfolio.report import answer_request
from playground.checking.search.request import SearchRequest
from playground.session.blame import Blame
from playground.session.session import Session
from playground.testing import Bounds, Faults, fuzz, load, search
from playground.text.verdict import Verdict
from tests.helpers import ROOT

MARK = "§"
STEP = re.compile(r"(?<![-.])\b[Ss]teps?\b")

COMMIT = "two_phase_commit --set participants=2"
BLOCKING = f"search {COMMIT} --crashes 1 --recoveries 0 --property decided"

CHANGES = """
from protocols.commit.two_phase_commit import *

class Same(Participant):
    def on_decision_timeout(self):
        super().on_decision_timeout()

class Idle(Participant):
    def on_decision_timeout(self):
        if self.state == "no such state":
            self.apply_outcome("commit")
        super().on_decision_timeout()

class Hopeful(Participant):
    def on_decision_timeout(self):
        self.apply_outcome("commit")
"""

WAITING = """
from playground.protocol import *

class Go(Input): ...

class Client(Role):
    is_waiting: bool = False

    @upon(Go)
    def on_go(self):
        self.is_waiting = True

@eventually()
def served(system):
    return False

def setup():
    return [Client("c")]

def model(nodes):
    return Model()

def workload(nodes):
    return [("c", Go())]
"""

REPORTS = {
    f"search {COMMIT} --timers 0": "Complete: no violation with ",
    f"search {COMMIT} --states 5": "No violation found in an incomplete search: --states 5 ",
    f"search {COMMIT} --walks 3": "No violation found with ",
    f"search {COMMIT} --auto --crashes 0 --states 50": "No violation found in an incomplete ",
    f"search {COMMIT} --set bug=vote_before_log --crashes 1": "no_unilateral_abort is violated: ",
    BLOCKING: "decided may never be reached (Termination): blocked until c recovers.",
    f"search {COMMIT} --way 'p1.state == prepared'": "Possible: p1.state == prepared.",
    f"search {COMMIT} --way 'p1.state == aborted' --timers 0": "Impossible within bounds: ",
    f"search {COMMIT} --way 'p1.state == committed' --states 3": "Unknown: no run to ",
    "search mine.py --set participants=2 --set bug=same --timers 1": "Unknown whether the change ",
    "search mine.py --set participants=2 --set bug=idle --timers 1": "Unknown whether the change ",
    "search mine.py --set participants=2 --set bug=hopeful --timers 1": "unanimity is violated (",
    f"fuzz {COMMIT} --steps 200 --jobs 1": "No violation found.\n",
    "fuzz mine.py --set bug=idle --steps 500 --jobs 1": "Unknown whether the change Idle is safe: ",
    "fuzz mine.py --set bug=hopeful --property unanimity --jobs 1": "unanimity is violated (",
    "fuzz waiting.py --steps 200 --jobs 1": "served may never be reached: blocked",
}


@pytest.fixture(autouse=True)
def marked(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Put a mark before each sentence that a `Verdict` makes."""

    def mark(method: Callable[..., str]) -> Callable[..., str]:
        return lambda *arguments: MARK + method(*arguments)

    for name in ("format_sentence", "format_counterexample"):
        monkeypatch.setattr(Verdict, name, mark(getattr(Verdict, name)))
    monkeypatch.chdir(tmp_path)
    Path("mine.py").write_text(CHANGES, encoding="utf-8")
    Path("waiting.py").write_text(WAITING, encoding="utf-8")


@pytest.mark.parametrize(("command", "opening"), REPORTS.items())
def test_a_report_opens_with_a_verdict_and_counts_events(cli, command: str, opening: str) -> None:
    printed = cli(*shlex.split(command)).out
    # Only before a counterexample does a paragraph on the effort precede the verdict.
    verdict = printed if "--way" in command or "Next: " in printed else printed.partition("\n\n")[2]
    assert verdict.startswith(MARK + opening)
    assert not STEP.search(printed) and "But " not in printed


@pytest.mark.parametrize(
    ("asked", "opening"),
    [
        (SearchRequest("search", "", {"timers": 0, "crashes": 0}), "Complete: "),
        (SearchRequest("search", "decided", {"recoveries": 0}), "The goal Termination (decided) m"),
        (SearchRequest("way", "p1.state == prepared", {}), "Possible in 2 events: "),
        (SearchRequest("way", "p1.state == aborted", {"timers": 0, "crashes": 0}), "Impossible "),
        (SearchRequest("way", "p1.state == committed", {"states": 3}), "Unknown: "),
        (SearchRequest("fuzz", "", {"time": 0}), "Unknown: no run completed a check"),
    ],
)
def test_so_does_a_report_on_the_screen(asked: SearchRequest, opening: str) -> None:
    session = Session(load("two_phase_commit"), {"participants": 2})
    report = answer_request(session, asked, parse_inputs(session))
    assert report.head.startswith(MARK + opening)
    assert not any(STEP.search(each.text) for each in report.grounds)


def test_so_does_a_result_of_the_library() -> None:
    commit = load("two_phase_commit")
    small = {"participants": 2}
    wrong = {**small, "bug": "vote_before_log"}
    crash = Faults(crashes=1, timers=1)
    results = {
        "Complete: ": search(commit, setup=small),
        "No violation found in ": search(commit, bounds=Bounds(states=5)),
        "Unknown: no property was checked": search(commit, [], setup=small),
        "unanimity is violated (": search(commit, faults=crash, setup=wrong),
        "served may never be reached: blocked": search("waiting.py"),
        "No violation found. ": fuzz(commit, 100),
        "served may never be reached": fuzz("waiting.py", 200),
    }
    for opening, result in results.items():
        assert str(result).startswith(MARK + opening) and not STEP.search(str(result))


def test_play_gives_a_saved_counterexample_its_cause_and_its_numbers(cli) -> None:
    found = cli(*shlex.split(BLOCKING), "--save", "run.toml").out
    played = cli("play", "run.toml").out
    events = re.compile(r"^[ !✗] +\d+ \w+ +(?:request|crashes).*", re.MULTILINE)
    assert "2 events:" in found and len(events.findall(found)) == 2
    assert events.findall(played) == events.findall(found)
    assert "until c recovers" in found and "until c recovers" in played


def test_a_stall_without_a_proof_is_unknown_unless_play_finds_the_goal_stuck() -> None:
    session = Session(load("two_phase_commit"), {"participants": 2})
    session.execute("ask c Begin")
    goal = session.protocol.property("decided")
    stall = Finding("no_progress", goal, "", Blame(True), 0, True, session, wait="it is missed")
    assert stall.headline().startswith(f"{MARK}Unknown whether decided is ever reached: ")
    session.execute("crash c")
    assert "blocked until c recovers" in replace(stall, wait="still").headline()


def list_texts(folder: str) -> Iterator[str]:
    """Yield the strings of a package that have several words, except for docstrings."""
    for path in (ROOT / "playground" / folder).rglob("*.py"):
        if path.name == "ruling_text.py":  # it words the one judge's decisions
            continue
        nodes = [*ast.walk(ast.parse(path.read_text(encoding="utf-8")))]
        docstrings = {each.value for each in nodes if isinstance(each, ast.Expr)}
        constants = (each for each in nodes if isinstance(each, ast.Constant))
        values = (each.value for each in constants if each not in docstrings)
        yield from (each for each in values if isinstance(each, str) and " " in each)


CHECKERS = [f"checking/{name}" for name in ("search", "fuzz", "portfolio", "model_checker")]


@pytest.mark.parametrize("folder", [*CHECKERS, "maelstrom"])
def test_no_text_of_a_checker_has_steps_or_acquits_by_itself(folder: str) -> None:
    # These are the steps of a clock and of a lesson, and a released entry of `untried` in JSON.
    other_steps = re.compile(r"time (in )?steps|began after step|^ per step$")
    texts = [text for text in list_texts(folder) if not other_steps.search(text)]
    assert texts and not [text for text in texts if STEP.search(text)]
    assert not [text for text in texts if re.search(r"BUG|[Nn]ot a bug", text)]


SPINNING = """
from playground.protocol import *

class Flip(Timer): ...

class Switch(Role):
    is_on: bool = False

    def start(self):
        self.set_timer(Flip())

    @upon(Flip)
    def on_flip(self):
        self.is_on = not self.is_on
        self.set_timer(Flip())

@eventually()
def done(system):
    return False

def setup():
    return [Switch("s")]

def model(nodes):
    return Model()

def workload(nodes):
    return []
"""


def test_a_dead_end_without_events_has_the_word_that_a_run_gets(cli) -> None:
    Path("spinning.py").write_text(SPINNING)
    found = cli("search", "spinning.py").out
    assert "The starting state already shows" in found
    assert "done may never be reached: livelock" in found
