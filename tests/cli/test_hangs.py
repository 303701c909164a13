"""The report on a user's protocol that misses a goal shows recorded facts."""

import json
from pathlib import Path

import pytest

from playground.catalog.catalog import load
from playground.session.session import Session
from playground.testing import check_run
from playground.why import explain

RETRY = """\
from playground.protocol import *
class Go(Input): pass
class Ping(Message): pass
class Pong(Message): pass
class Again(Timer): pass

class Client(Role):
    tries: int = 0
    done: bool = False

    @upon(Go)
    def go(self):
        self.retry()

    @upon(Again)
    def retry(self):
        self.tries = 1
        self.send(Ping(), to="s")
        self.set_timer(Again())

    @upon(Pong)
    def finish(self, src):
        self.done = True

    def __waits__(self):
        yield t"lacks a Pong"

class Server(Role):
    is_open: bool = False

    @upon(Ping)
    def answer(self, src):
        if self.accepts():
            self.send(Pong(), to=src)

    def accepts(self):
        return self.is_open

def setup(): return [Client("c"), Server("s")]
def model(nodes): return Model()
def workload(nodes): return [("c", Go())]

@eventually()
def done(system): return all(c.done for c in system.all(Client))
"""

RETRY_FACTS = (
    "s ← c m",
    "c: tries 1 · done false",
    "timers: Again",
    "c lacks a Pong",
    "last event: c handles Again, in Client.retry (mine.py:16)",
    "s: is_open false",
    "last event: s receives Ping from c, in Server.answer (mine.py:32)",
    "it ended in accepts (mine.py:37): return self.is_open",
    "Handlers that never ran:\n       Client.finish (mine.py:22), for Pong\n",
)

LAYERED = """\
from playground.protocol import *
from playground.protocol.broadcast import Broadcast
class Delivered(Output): m: str; sender: Pid

class Member(Role):
    net: Role = layer()
    heard: bool = False

    def start(self):
        self.request("net", Broadcast("hello"))

    @upon(Delivered, of="net")
    def hear(self, m, sender):
        self.heard = True

def setup(n: int = 2, net: Layers = Layers("broadcast/best_effort_broadcast")):
    return [Member(pid, net[pid]) for pid in net]
def model(nodes): return Model()
def workload(nodes): return []

@eventually()
def heard(system): return all(m.heard for m in system.all(Member))
"""


@pytest.fixture(autouse=True)
def _work_in_own_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def write(source, *replacements):
    for old, new in replacements:
        assert old in source
        source = source.replace(old, new)
    Path("mine.py").write_text(source)


def explain_after(*commands):
    session = Session(load("mine.py"))
    for command in commands:
        session.execute(command)
    return explain(session)


@pytest.mark.parametrize("command", ["search --states 50", "fuzz --jobs 1"])
def test_a_hang_shows_every_node_and_the_handlers_that_never_ran(cli, command):
    write(RETRY)
    found = cli(*command.split(), "mine.py", "--save", "found.toml")
    assert found.status == 1
    for report in (found.out, cli("why", "found.toml").out):
        assert [fact for fact in RETRY_FACTS if fact not in report] == []
        assert "would hold without" not in report and "Who waits" not in report


def test_a_dead_end_at_the_start_is_run_to_its_end_and_explained_when_saved(cli):
    write(LAYERED)
    found = cli("search", "mine.py", "--auto", "--save", "found.toml").out
    saved = cli("why", "found.toml").out
    assert "The starting state already shows" in found
    assert saved.startswith("Blocked: heard not reached.")
    namesake = "the Delivered in this run is the class from playground.protocol.broadcast"
    for report in (found, saved):
        assert "p2 ← p1 m1" in report
        assert f"Member.hear (mine.py:13), for mine.Delivered; {namesake}" in report


def test_a_dead_end_in_which_nothing_can_happen_is_explained(cli):
    write(RETRY, ('[("c", Go())]', "[]"))
    assert cli("search", "mine.py", "--auto", "--save", "found.toml").status == 1
    saved = cli("why", "found.toml").out
    assert "The nodes at the start:" in saved and "Client.go (mine.py:12), for Go" in saved


def test_a_handler_that_has_run_only_at_the_start_or_in_another_has_run():
    write(
        RETRY,
        ("@upon(Go)\n    def go", "def start"),
        ("        self.set_timer(Again())\n", ""),
        ('[("c", Go())]', "[]"),
    )
    lines = explain_after("step").lines
    assert not any("Client.retry" in line for line in lines)
    assert any("Client.finish" in line for line in lines)


def test_a_hang_that_counts_its_attempts_shows_facts_although_its_verdict_is_unknown(cli):
    write(RETRY, ("tries: int = 0", "tries: tuple = ()"), ("tries = 1", "tries += (1,)"))
    Path("run.toml").write_text('title = "t"\nprotocol = "mine.py"\n[[step]]\ndo = ["ask c Go"]\n')
    report = cli("why", "run.toml").out
    assert report.startswith("Unknown") and "events: not shown" in report
    assert len(report.splitlines()) < 100
    assert json.loads(cli("why", "run.toml", "--json").out)["why"] is None
    for text in (report, cli("fuzz", "mine.py", "--jobs", "1").out):
        assert "it ended in accepts (mine.py:37): return self.is_open" in text


def test_the_continuation_releases_a_held_message(cli):
    write(RETRY)
    steps = '[[step]]\ndo = ["ask c Go", "hold m1"]\n'
    Path("run.toml").write_text(f'title = "t"\nprotocol = "mine.py"\n{steps}')
    assert "4 s ← c m1 Ping" in cli("why", "run.toml").out


def test_a_row_cites_no_step_that_the_run_has_yet_to_take():
    write(RETRY)
    assert {row.step for row in explain_after("ask c Go").rows()} == {1, None}


def test_the_saved_test_of_a_dead_end_at_the_start_fails_until_it_is_fixed():
    write(LAYERED)
    with pytest.raises(AssertionError, match="heard may never be reached"):
        check_run(load("mine.py"), [], {}, "heard")
    write(LAYERED, ("\nclass Delivered(Output): m: str; sender: Pid", ", Delivered"))
    check_run(load("mine.py"), [], {}, "heard")


@pytest.mark.parametrize("wraps", ["", "@functools.wraps(handler)"])
def test_a_decorated_handler_has_run_even_if_its_decorator_returns(wraps):
    guard = f"""import functools
def guard(handler):
    {wraps}
    def check(self, src):
        return None
    return check
"""
    decorated = ("@upon(Ping)", "@upon(Ping)\n    @guard")
    write(RETRY, decorated, ("class Go", f"{guard}class Go"))
    report = "\n".join(explain_after("ask c Go").lines)
    assert "it ended in check (mine.py:6): return None" in report and "for Ping" not in report


def test_a_message_without_a_handler_is_a_last_event():
    write(RETRY, ("@upon(Ping)", "@upon(Pong)"))
    report = "\n".join(explain_after("ask c Go").lines)
    assert "last event: s receives Ping from c; no handler runs" in report


def test_a_crash_is_a_last_event_and_hides_no_handler():
    write(RETRY)
    report = "\n".join(explain_after("ask c Go", "step", "crash s").lines)
    assert "3  last event: s crashes\n    2  earlier: s receives Ping from c, in Server" in report


def test_json_still_names_the_stuck_nodes():
    write(RETRY)
    assert explain_after("ask c Go").to_json()["stuck"] == ["c"]


def test_a_violation_names_its_handler():
    write(f"{RETRY}\n@always()\ndef idle(system): return not system.all(Client)[0].tries\n")
    lines = explain_after("ask c Go").lines
    assert "    1  c sets tries to 1 (on Go), in Client.go (mine.py:12)" in lines


def test_a_violation_without_a_fact_of_its_own_event_names_that_handler_too():
    write(f"{RETRY}\n@always()\ndef idle(system): return not system.all(Client)[0].tries\n")
    found = explain_after("ask c Go")
    found.facts = []
    assert "    1  c gets the request Go, in Client.go (mine.py:12)" in found.lines
