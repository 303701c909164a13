"""Every way to get a verdict says what it checked, and gives the same remarks."""

import subprocess
import sys
import warnings
from itertools import count
from pathlib import Path

import pytest

from playground.catalog.catalog import load
from playground.checking.audit import metering
from playground.checking.inputs import parse_inputs
from playground.checking.portfolio import random_runs
from playground.checking.portfolio.report import answer_request
from playground.checking.search.request import SearchRequest
from playground.cli.run import run
from playground.protocol import always
from playground.session.session import Session
from playground.testing import Bounds, Faults, fuzz, search
from tests.cli.running import Ran

SOUND = '''"""A counter."""
from playground.protocol import *

CALLS = []

class Add(Input): pass

class Counter(Role):
    total: int = 0

    @upon(Add)
    def add(self):
        self.total = min(self.total + 1, 2)

def setup(): return [Counter("c")]
def model(nodes): return Model()
def workload(nodes): return [("c", Add())]

@always()
def small(system):
    return all(each.total < 3 for each in system.all(Counter))

@eventually()
def counted(system):
    return all(each.total > 0 for each in system.all(Counter))
'''

CHECK = "all(each.total < 3 for each in system.all(Counter))"
NAMESAKE = "    @upon(Add)\n    def add(self): pass\n\n    @upon(Add)\n"

SLIPS = {
    "state": ("def add(self):\n", "def add(self):\n        CALLS.append(1)\n", "CALLS"),
    "definition": ("    @upon(Add)\n", NAMESAKE, "add"),
    "result": (CHECK, "[each.total for each in system.all(Counter)]", "small"),
    "never_false": ("total < 3", "total < 3 or 4", "small"),
}
COMMANDS = {
    "search": ["search", "--timers", "0"],
    "auto": ["search", "--auto", "--timers", "0", "--time", "150"],
    "fuzz": ["fuzz", "--steps", "50", "--jobs", "1", "--time", "150"],
}

pytestmark = pytest.mark.filterwarnings("ignore::UserWarning")


def write(folder: Path, kind: str = "") -> str:
    old, new, _ = SLIPS.get(kind, ("", "", ""))
    path = folder / "counter.py"
    path.write_text(SOUND.replace(old, new) if kind else SOUND)
    return str(path)


@pytest.fixture
def command(capfd):
    def call(name, *arguments):
        return Ran(run([*COMMANDS[name], *arguments]), *capfd.readouterr())

    return call


@pytest.mark.parametrize("name", COMMANDS)
@pytest.mark.parametrize("kind", SLIPS)
def test_a_remark_stands_below_the_verdict_and_in_the_json(command, tmp_path, name, kind):
    file = write(tmp_path, kind)
    report = command(name, file, "--json").json
    remark = next(each for each in report["remarks"] if each["kind"] == kind)
    assert remark["file"] == file
    assert SLIPS[kind][2] in remark["problem"]
    assert remark["remedy"]

    ran = command(name, file)
    verdict, below = ran.out.splitlines()[:2]
    assert ran.status == 0
    assert verdict.startswith(("Complete", "No violation found"))
    assert f": counter.py:{remark['line']}: {remark['problem']}; {remark['remedy']}." in below


@pytest.mark.parametrize("kind", SLIPS)
@pytest.mark.parametrize(
    "check",
    [
        search,
        lambda file: search(file, auto=True, faults=Faults(crashes=1)),
        lambda file: fuzz(file, steps=50),
    ],
)
def test_the_library_gives_the_same_remarks(tmp_path, check, kind):
    with warnings.catch_warnings(record=True, action="always") as caught:
        result = check(write(tmp_path, kind))
    remark = next(each for each in result.remarks if each.kind == kind)
    assert str(result).splitlines()[1] == str(remark)
    assert "small" in result.checked
    assert (remark.text in [str(each.message) for each in caught]) == remark.is_warning


@pytest.mark.parametrize("kind", SLIPS)
def test_so_does_the_screen(tmp_path, kind):
    session = Session(load(write(tmp_path, kind)))
    report = answer_request(
        session, SearchRequest("search", "", {"timers": 0}), parse_inputs(session)
    )
    assert any(each.text.startswith(("Warning: counter.py:", "Note: ")) for each in report.grounds)


@pytest.mark.parametrize("name", COMMANDS)
def test_a_sound_file_gets_no_remark(command, tmp_path, name):
    assert command(name, write(tmp_path), "--json").json["remarks"] == []


def test_hidden_state_qualifies_every_later_verdict(tmp_path):
    file = write(tmp_path)
    once = "def add(self):\n        CALLS[:] = [1]\n"
    Path(file).write_text(SOUND.replace("def add(self):\n", once))
    for _ in range(2):
        assert search(file).headline.startswith("Complete under an assumption")


def test_a_corrected_file_loses_its_remarks(command, tmp_path):
    assert command("search", write(tmp_path, "result"), "--json").json["remarks"]
    assert not command("search", write(tmp_path), "--json").json["remarks"]


@pytest.mark.parametrize(
    ("flags", "lines"),
    [
        (["--timers", "0"], ["Checked: small."]),
        (["--property", "counted", "--crashes", "0"], ["Checked: counted."]),
        (["--auto", "--timers", "0", "--time", "150"], ["Checked: small and counted."]),
    ],
)
def test_a_clean_verdict_names_only_what_it_checked(capfd, tmp_path, flags, lines):
    assert run(["search", write(tmp_path), *flags]) == 0
    printed = capfd.readouterr().out.splitlines()
    assert [line for line in printed if line.startswith("Checked")] == lines


def test_a_property_that_the_search_gave_up_is_not_called_checked(tmp_path):
    path = tmp_path / "counter.py"
    source = SOUND.replace("total < 3", "total < 1").replace(
        "Model()", "Model(gives_up=('small',))"
    )
    path.write_text(source)
    result = search(path)
    assert [each.property.name for each in result.not_promised] == ["small"]
    assert result.checked == ()


@pytest.mark.parametrize("name", ["search", "fuzz"])
def test_one_terminal_shows_a_remark_once(tmp_path, name):
    words = [sys.executable, "-m", "playground", *COMMANDS[name], write(tmp_path, "definition")]
    merged = subprocess.run(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    assert merged.stdout.count("never runs") == 1


def test_a_goal_of_a_plain_search_is_only_sampled(capfd, tmp_path, monkeypatch):
    monkeypatch.setattr(random_runs, "LOOK_STEPS", 100)
    assert run(["search", write(tmp_path)]) == 0
    assert "Checked: small.\nChecked only in random runs: counted.\n" in capfd.readouterr().out


LAYER = """
from protocols.broadcast import abcast_sequencer as included
from protocols.broadcast.abcast_sequencer import model, workload

SENT = []

class Counting(included.Process):
    def submit(self, item):
        SENT.append(item)
        super().submit(item)

def setup(n: int = 3):
    return [Counting(node.pid, node.members) for node in included.setup(n)]
"""


def test_a_users_layer_below_an_included_protocol_is_examined(tmp_path):
    (tmp_path / "layer.py").write_text(LAYER)
    setup = {"order": str(tmp_path / "layer.py")}
    result = search("consensus_from_abcast", setup=setup, bounds=Bounds(states=50))
    assert [remark.line for remark in result.remarks] == [5]


@pytest.mark.parametrize("kind", ["state", "definition", "result"])
def test_where_warnings_are_errors_every_verdict_fails_with_the_line(command, tmp_path, kind):
    file = write(tmp_path, kind)
    with warnings.catch_warnings(action="error"):
        for _ in range(2):
            with pytest.raises(UserWarning, match=SLIPS[kind][2]):
                search(file)
        ran = command("search", file)
    assert ran.status == 2
    assert ran.err.startswith("playground: counter.py:")


def test_a_property_that_a_test_adds_sees_only_the_states_of_the_search(tmp_path):
    protocol = load(write(tmp_path))
    seen = set()

    @always()
    def collect(system):
        seen.update(node.total for node in system.all(protocol.module.Counter))
        return [1]

    result = search(protocol, [collect], asks=[])
    assert seen == {0}
    assert [remark.kind for remark in result.remarks] == ["result"]


def test_the_guards_give_no_inputs_that_the_search_lacked(tmp_path):
    protocol = load(write(tmp_path, "state"))
    search(protocol, asks=[])
    assert protocol.module.CALLS == []


def test_slow_code_is_not_scrambled_to_the_end(tmp_path, monkeypatch):
    monkeypatch.setattr(metering, "process_time", count(step=metering.MAX_SECONDS / 2).__next__)
    assert search(write(tmp_path, "never_false")).remarks == ()


def test_a_field_that_hides_a_table_of_the_role_is_accepted_with_a_warning(tmp_path):
    path = tmp_path / "counter.py"
    path.write_text(
        SOUND.replace("    total: int = 0\n", "    total: int = 0\n    layers: tuple = ()\n")
    )
    [remark] = search(path).remarks
    assert (remark.line, remark.problem) == (
        10,
        "the field Counter.layers hides the role's own layers",
    )


def test_a_method_that_hides_the_list_of_variables_is_named(tmp_path):
    path = tmp_path / "counter.py"
    method = "    def variables(self): return self.total\n"
    path.write_text(SOUND.replace("    total: int = 0\n", f"    total: int = 0\n{method}"))
    with pytest.warns(UserWarning, match="the method Counter.variables hides the role's own"):
        load(str(path))
