"""A verdict counts no input that its runs never got to, and says what held that input up."""

import pytest

from playground.session.session import Session
from playground.testing import Faults, fuzz, load, search
from tests.cli.conftest import cli as cli

STORE = """
from playground.protocol import *

{on_put}
class Put(Input): pass
class Get(Input): pass
class Ping(Message): pass
{on_stored}
class Stored({base}): pass

class Store(Role):
    has: bool = False

    @upon(Put)
    def put(self):
        self.has = True
        self.send(Ping(), to="b" if self.pid == "a" else "a")

    @upon(Ping)
    def ping(self, src):
        if self.pid == "b":
            self.send(Ping(), to=src)
        elif {replies}:
            self.output(Stored())

    @upon(Get)
    def get(self):
        self.has = False

def setup(): return [Store("a"), Store("b")]
def model(nodes): return Model({model})
def workload(nodes): return [("a", Put(), Get())]

@always()
def passive(system): return not any(each.has for each in system.all(Store) if each.pid == "b")
"""
PARTS = {"on_put": "", "on_stored": "", "base": "Output", "replies": True, "model": ""}


def write_store(folder, **parts):
    path = folder / "store.py"
    path.write_text(STORE.format(**PARTS | parts))
    return str(path)


def list_kinds(result):
    return [each.kind for each in result.remarks if each.kind != "never_false"]


def test_an_input_behind_an_undeclared_reply_is_not_counted(tmp_path):
    with pytest.warns(UserWarning, match=r"after Put are untested.*@answers\(Put\)"):
        result = search(write_store(tmp_path))
    assert result.headline.startswith("Unknown: the inputs after Put are untested")
    assert "mark the reply @answers(Put)" in result.headline
    assert list_kinds(result) == ["reply"] and result.outcome == "unknown"
    with pytest.raises(AssertionError, match="Unknown: the inputs after Put"):
        result.check()


@pytest.mark.filterwarnings("ignore")
@pytest.mark.parametrize("command", ["search", "fuzz --steps 500 --jobs 1"])
def test_an_input_that_was_never_given_makes_the_verdict_unknown(cli, tmp_path, command):
    arguments = *command.split(), write_store(tmp_path), "--ask", "a Put then Get"
    ran = cli(*arguments)
    assert ran.status == 0 and ran.out.startswith("Unknown: the inputs after Put are untested")
    assert "Complete" not in ran.out and ran.out.count("are untested") == 1
    assert cli(*arguments, "--json").json["verdict"] == "unknown"


def test_an_input_that_follows_only_a_crash_is_not_counted(tmp_path):
    path = write_store(tmp_path, model="crashes=1")
    with pytest.warns(UserWarning, match="@no_reply"):
        result = search(path, faults=Faults(crashes=1, recoveries=1))
    assert "Get" not in result.headline


@pytest.mark.filterwarnings("error")
def test_a_declared_reply_that_never_comes_gets_no_warning(tmp_path):
    result = search(write_store(tmp_path, on_stored="@answers(Put)", replies=False))
    assert result.headline.startswith("Unknown: the inputs after Put are untested, as no run")
    assert list_kinds(result) == ["never_answered"]


@pytest.mark.parametrize("model", ["", "crashes=1"])
def test_the_fuzzer_warns_even_if_a_crash_lets_the_sequence_go_on(tmp_path, model):
    with pytest.warns(UserWarning, match="@no_reply"):
        fuzz(write_store(tmp_path, model=model), 2000, asks=["a Put then Get"])


@pytest.mark.parametrize(
    "parts", [{"on_put": "@no_reply"}, {"on_stored": "@answers(Put)"}, {"base": "Decision"}]
)
def test_a_declaration_or_a_decision_lets_the_sequence_go_on(tmp_path, parts):
    result = search(write_store(tmp_path, **parts))
    assert result.headline == "Complete: no violation with one Put input and one Get input."
    assert list_kinds(result) == []


def test_the_inputs_of_a_node_that_stays_down_are_not_counted(tmp_path):
    session = Session(load(write_store(tmp_path, on_put="@no_reply")))
    session.execute("crash a")
    result = search(session.world, session.properties, asks=session.protocol.workload(()))
    assert result.headline == "Complete: no violation with no inputs and no recoveries."
