"""A saved test fails after edits that leave its bug in, and passes after the fix."""

import re
import runpy
import shlex
import warnings
from pathlib import Path

import pytest

from playground.checking.findings.saved_tests import nearby
from playground.protocol import Message, Role
from playground.testing import BadInput, Faults, check_run, fuzz, load, replay, search
from tests.checking.search.known_bugs import ROWS
from tests.cli.conftest import cli as cli
from tests.sweeps import sweep

MIRROR = '''
"""A source copies its values to a mirror, which keeps the one that arrives last."""

from playground.protocol import *


class Put(Input): value: str
class Copy(Message): version: int; value: str
class Trace(Message): ...
class Flush(Timer): ...


class Source(Role):
    version: int = 0
    value: str = ""

    @upon(Put)
    def put(self, value: str) -> None:
        self.version, self.value = self.version + 1, value
        self.send(Copy(self.version, value), to="m")

    @upon(Flush)
    def flush(self) -> None:
        pass


class Mirror(Role):
    version: int = 0
    value: str = ""
    copies: int = 0

    @upon(Copy)
    def copy(self, src: Pid, version: int, value: str) -> None:
        self.copies += 1
        if True:
            self.version, self.value = version, value


def setup() -> Nodes:
    return [Source("s"), Mirror("m")]


def model(nodes: Nodes) -> Model:
    return Model(links=("reordering",))


def workload(nodes: Nodes) -> list[Ask]:
    return [("s", Put("A")), ("s", Put("B"))]


@always()
def fresh(system: System) -> Verdict:
    """A mirror that has all copies has the source's value."""
    [source], [mirror] = system.all(Source), system.all(Mirror)
    if mirror.copies == source.version and mirror.value != source.value:
        return Clash(f"m has {mirror.value}, but s has {source.value}")
    return True
'''

SEND = 'self.send(Copy(self.version, value), to="m")'
TRACE = 'self.send(Trace(), to="m")'
HARMLESS = {
    "none": [],
    "a message first": [(SEND, f"{TRACE}; {SEND}")],
    "a message last": [(SEND, f"{SEND}; {TRACE}")],
    "a timer": [(SEND, f"self.set_timer(Flush()); {SEND}")],
    "a field": [("int; value: str", "int; value: str; hops: int = 0"),
                ("int, value: str", "int, value: str, hops: int")],
    "other contents": [("Copy(self.version,", "Copy(self.version + 1,")],
    "a renamed field": [("version", "serial")],
    "a renamed message": [("Copy", "Update")],
}  # fmt: skip
FIX = ("if True:", "if version > self.version:")
SILENCE = (SEND, "pass")

NUMBERED = ["ask s Put value=A", "ask s Put value=B", "deliver m2", "deliver Copy s>m"]
"""The run as releases up to 0.4 saved it."""


@pytest.fixture
def mirror(tmp_path):
    def write(*edits):
        source = MIRROR
        for old, new in edits:
            assert old in source
            source = source.replace(old, new)
        (tmp_path / "mirror.py").write_text(source, encoding="utf-8")
        return load(tmp_path / "mirror.py")

    return write


@pytest.fixture
def saved(mirror, tmp_path):
    search(mirror()).save(tmp_path / "test_found.py")
    return tmp_path / "test_found.py"


def run_test(path: Path) -> None:
    [test] = (f for name, f in runpy.run_path(str(path)).items() if name.startswith("test_"))
    test()


@pytest.mark.parametrize("find", [search, lambda protocol: fuzz(protocol, 200)])
def test_messages_are_named_by_kind_link_and_content(find, mirror, tmp_path):
    find(mirror()).save(tmp_path / "test_found.py")
    lines = runpy.run_path(str(tmp_path / "test_found.py"))["RUN"]
    assert [line.partition(" value=")[0] for line in lines[-2:]] == [
        "deliver Copy s>m version=2",
        "deliver Copy s>m version=1",
    ]
    assert replay(mirror(), lines).bugs == ["fresh"]


@pytest.mark.parametrize("edit", HARMLESS)
def test_it_fails_after_a_harmless_edit(edit, mirror, saved):
    mirror(*HARMLESS[edit])
    with pytest.raises(AssertionError, match=r"^fresh is violated: m has ., but s has "):
        run_test(saved)


@pytest.mark.parametrize("edit", [name for name in HARMLESS if name != "a renamed message"])
def test_it_passes_in_silence_after_the_fix(edit, mirror, saved):
    mirror(FIX, *HARMLESS[edit])
    with warnings.catch_warnings(record=True) as given:
        run_test(saved)
    assert not given


def test_a_failure_prints_the_run(saved):
    with pytest.raises(AssertionError) as failure:
        run_test(saved)
    assert "The saved run still fails:\n  1. ask s Put" in str(failure.value)
    assert "\n  4. deliver Copy s>m version=1" in str(failure.value)


def test_a_run_that_cannot_be_followed_warns_in_the_test_and_always_alike(mirror, saved):
    mirror(SILENCE)
    given = []
    for _ in range(2):
        with pytest.warns(UserWarning, match="can't be followed at 'deliver Copy s>m") as caught:
            run_test(saved)
        given += caught
    first, second = given
    assert first.filename == str(saved) and str(first.message) == str(second.message)
    assert re.search(r"No failure of fresh found in \d+ similar runs", str(first.message))


def test_a_similar_run_is_found_where_the_saved_one_no_longer_fails(mirror):
    in_order = [*NUMBERED[:2], "deliver Copy s>m version=1", "deliver Copy s>m version=2"]
    with pytest.raises(AssertionError, match="no longer fails, but a similar one does"):
        check_run(mirror(), in_order, {}, "fresh")


def test_a_failure_outside_the_model_counts_only_if_the_saved_one_was(mirror):
    fifo = mirror(('("reordering",)', '("fifo",)'))
    assert replay(fifo, NUMBERED).verdicts["fresh"] == "violated"
    check_run(fifo, NUMBERED, {}, "fresh")
    with pytest.raises(AssertionError, match="Not a bug"):
        check_run(fifo, NUMBERED, {}, "fresh", bug=False)


@pytest.mark.parametrize("edit", [("Put", "Write"), ('"m"', '"n"'), ("+= 1", "//= 0")])
def test_an_unknown_input_or_node_or_an_exception_is_an_error(edit, mirror, saved):
    mirror(edit)
    with pytest.raises(BadInput, match="can't replay"):
        run_test(saved)


@pytest.mark.parametrize("edit", [name for name in HARMLESS if name != "a renamed message"])
def test_a_run_with_ids_still_finds_its_bug(edit, mirror, caplog):
    run = replay(mirror(*HARMLESS[edit]), NUMBERED, adapt=True)
    assert run.bugs == ["fresh"] and repr(run).startswith("<run: fresh violated")
    assert "m has A, but s has B" in caplog.text and "deliver Copy s>m" in caplog.text


def test_a_run_with_ids_passes_after_the_fix_and_warns_if_it_is_lost(mirror):
    assert not replay(mirror(FIX), NUMBERED, adapt=True).bugs
    with pytest.warns(UserWarning, match="No violation found in"):
        assert not replay(mirror(SILENCE), NUMBERED, adapt=True).bugs


TWO_LAYERS = """
from playground.protocol import *

class Go(Input): ...
class Ping(Message): ...

class Line(Role):
    heard: bool = False

    @upon(Go)
    def go(self) -> None:
        self.send(Ping(), to="q")

    @upon(Ping)
    def ping(self, src: Pid) -> None:
        self.heard = True

class Node(Role):
    left: Line = layer()
    right: Line = layer()

    @upon(Go)
    def go(self) -> None:
        self.request("left", Go())
        self.request("right", Go())

def setup() -> Nodes:
    return [Node(pid, Line(pid), Line(pid)) for pid in "pq"]

def model(nodes: Nodes) -> Model:
    return Model()

def workload(nodes: Nodes) -> list[Ask]:
    return [("p", Go())]

@always()
def left_first(system: System) -> Verdict:
    return all(node.left.heard or not node.right.heard for node in system.all(Node))
"""


def test_a_layer_tells_equal_messages_apart(tmp_path):
    (tmp_path / "lines.py").write_text(TWO_LAYERS, encoding="utf-8")
    search(tmp_path / "lines.py").save(tmp_path / "test_found.py")
    lines = runpy.run_path(str(tmp_path / "test_found.py"))["RUN"]
    assert lines == ["ask p Go", "deliver right.Ping p>q"]
    assert replay(tmp_path / "lines.py", lines).bugs == ["left_first"]
    assert not replay(tmp_path / "lines.py", ["ask p Go", "deliver left.Ping p>q"]).bugs


class Unread(Message): ...


def add_unread_messages(monkeypatch) -> None:
    """Make every protocol send one more message before each of its own."""
    send = Role.send

    def send_both(node, message, to):
        receivers = to if isinstance(to, str) else tuple(to)
        send(node, Unread(), receivers)
        send(node, message, receivers)

    monkeypatch.setattr(Role, "send", send_both)


def test_a_crash_within_a_handler_moves_past_a_new_effect(tmp_path, monkeypatch):
    path = tmp_path / "test_found.py"
    setup = {"bug": "reply_before_log", "proposers": 1}
    search("paxos", "PX.S5", Faults(crashes=1, recoveries=1, timers=0), setup=setup).save(path)
    assert " after=1'" in path.read_text("utf-8")
    add_unread_messages(monkeypatch)
    with pytest.raises(AssertionError, match=r"crash a\d after=2"):
        run_test(path)


SWEPT = {row.protocol: row for row in ROWS if row.states <= 100 and row.options[:1] in ("", "-")}
"""A known bug of each protocol that has one which a very short search finds."""


@pytest.mark.parametrize("name", sweep(SWEPT))
def test_a_known_bug_fails_in_spite_of_unread_messages(name, cli, tmp_path, monkeypatch):
    row = SWEPT[name]
    path = tmp_path / "test_found.py"
    options = ["--set", f"bug={row.bug}", "--property", row.property, *shlex.split(row.options)]
    assert cli("search", name, *options, "--save", path).status == 1
    assert not re.search(r"'(deliver|drop|duplicate) m\d|'run fifo", path.read_text("utf-8"))
    add_unread_messages(monkeypatch)
    with pytest.raises(AssertionError, match=row.property):
        run_test(path)


FORGETFUL = """
from protocols.consensus.paxos import *


class Mine(Proposer):
    def highest_accepted_value(self):
        return self.value
"""


def test_an_earlier_test_of_a_change_to_paxos_still_fails_by_its_property(tmp_path, monkeypatch):
    monkeypatch.setattr(nearby, "NEARBY_WORK", 100)
    (tmp_path / "mine.py").write_text(FORGETFUL)
    lines = []
    for proposer, value in (("p1", "A"), ("p2", "B")):  # it ends before anyone decides
        lines += [f"ask {proposer} Propose value={value}", f"deliver Prepare {proposer}>a1,a2"]
        lines += [f"deliver Promise a1,a2>{proposer}", f"deliver Accept {proposer}>a1,a2"]
    changed = load(tmp_path / "mine.py")
    assert replay(changed, lines, {"bug": "mine"}).bugs == []
    assert "agreement" in replay(changed, lines, {"bug": "mine"}, adapt=True).bugs
