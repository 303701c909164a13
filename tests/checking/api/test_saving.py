"""Saved runs, which keep working when their project is moved."""

import runpy
from importlib import import_module
from pathlib import Path

import pytest

from playground.catalog import scenario
from playground.protocol import always
from playground.session.playback.portable import relate_protocol
from playground.session.playback.save import save_in_slices
from playground.session.session import Session
from playground.session.verdicts import run_to_end
from playground.testing import BadInput, Faults, fuzz, load, search
from protocols.consensus import paxos
from tests.checking.api.projects import FILE, PROTOCOLS, RELAY, forget_modules
from tests.cli.conftest import cli as cli

FINDERS = {
    "search": search,
    "auto": lambda protocol, **given: search(protocol, auto=True, **given),
    "fuzz": lambda protocol, **given: fuzz(protocol, 200, **given),
}


def assert_replays_after_a_move(cli, project, monkeypatch, name):
    assert str(project) not in (project / name).read_text()
    forget_modules(project)
    monkeypatch.chdir(project.parent)
    saved = project.rename(project.with_name("moved")) / name
    if saved.suffix == ".toml":
        assert cli("play", saved).status == 0
    else:
        [test] = (f for n, f in runpy.run_path(str(saved)).items() if n.startswith("test_"))
        with pytest.raises(AssertionError):
            test()


@pytest.mark.parametrize("name", ["tests/found.toml", "tests/test_found.py", "design/a/test_b.py"])
@pytest.mark.parametrize("form", ["absolute text", "module", "loaded"])
@pytest.mark.parametrize("finder", FINDERS)
def test_a_saved_result_moves_with_its_project(finder, form, name, cli, project, monkeypatch):
    result = FINDERS[finder](PROTOCOLS[form](), setup={"banned": ("bad", "worse")})
    (project / name).parent.mkdir(exist_ok=True)
    monkeypatch.chdir(project.parent)
    result.save(project / name)
    assert_replays_after_a_move(cli, project, monkeypatch, name)


@pytest.mark.parametrize("name", ["tests/found.toml", "tests/test_found.py", "found.toml"])
@pytest.mark.parametrize("command", [["search"], ["fuzz", "--jobs", "1"]], ids=lambda c: c[0])
def test_a_run_saved_by_a_command_moves_with_its_project(command, name, cli, project, monkeypatch):
    assert cli(*command, project / FILE, "--save", name).status == 1
    assert_replays_after_a_move(cli, project, monkeypatch, name)


def test_a_saved_session_moves_with_its_project(cli, project, monkeypatch):
    session = Session(load(project / FILE))
    session.execute("ask s Give value=a")
    run_to_end(save_in_slices(session, Path("tests/run.toml"), session.protocol.name))
    assert_replays_after_a_move(cli, project, monkeypatch, "tests/run.toml")


LAYERED = """
def setup(below: Layers = Layers("paxos")) -> Nodes:
    return list(below.values())
"""


@pytest.mark.parametrize("form", ["absolute text", "text", "path", "module", "loaded"])
@pytest.mark.parametrize("finder", ["search", "fuzz"])
def test_a_protocol_that_supplies_layers_moves_too(finder, form, cli, project, monkeypatch):
    Path("design/upper.py").write_text("from relay import *\n" + LAYERED)
    below = PROTOCOLS[form]()
    upper = import_module("upper") if form == "module" else load("design/upper.py")
    FINDERS[finder](upper, setup={"below": below}).save("tests/found.toml")
    assert scenario.load(Path("tests/found.toml")).scenario.setup == {"below": "relay.py"}
    assert cli("play", "tests/found.toml").status == 0  # beside the modules that are imported
    assert_replays_after_a_move(cli, project, monkeypatch, "tests/found.toml")


@pytest.mark.parametrize("name", ["tests/found.toml", "tests/test_found.py"])
@pytest.mark.parametrize("source", [".relay", "design.relay"])
def test_a_module_that_imports_from_its_package_moves_too(source, name, cli, project, monkeypatch):
    Path("design/__init__.py").touch()
    Path("design/variant.py").write_text(f"from {source} import *\n")
    Path("design/variant_wrong.py").write_text(
        "from playground.protocol import breaks\nfrom .variant import Receiver\n"
        "@breaks('clean')\nclass Same(Receiver): pass\n"
    )
    with monkeypatch.context() as importable:
        importable.syspath_prepend(project)
        search(import_module("design.variant"), setup={"bug": "same"}).save(name)
    assert_replays_after_a_move(cli, project, monkeypatch, name)


def test_an_included_module_is_saved_by_its_name(cli, tmp_path):
    faults = Faults(timers=0, forgeries=1)
    result = search(paxos, "validity", faults, setup={"proposers": 1, "acceptors": 1})
    result.save(tmp_path / "forged.toml")
    assert scenario.load(tmp_path / "forged.toml").scenario.protocol == "consensus/paxos"
    assert cli("play", tmp_path / "forged.toml").status == 0


def test_a_saved_test_passes_once_the_protocol_is_fixed(project):
    search(FILE).save("tests/test_found.py")
    Path(FILE).write_text(RELAY.replace("|= {value}", '|= {value} - {"bad"}'))
    assert runpy.run_path("tests/test_found.py")["test_clean_survives_this_run"]() is None


@pytest.mark.parametrize("finder", ["search", "fuzz"])
def test_what_no_file_could_replay_is_refused(finder, project):
    find = FINDERS[finder]

    @always()
    def silent(system):
        return not any(r.values for r in system.all(import_module("relay").Receiver))

    with pytest.raises(BadInput, match="found no run to save"):
        find(FILE, properties="small").save("found.toml")
    with pytest.raises(BadInput, match="can't refer to silent"):
        find(import_module("relay"), properties=silent).save("found.toml")
    with pytest.raises(BadInput, match="is the protocol itself"):
        find(FILE).save(FILE)
    with pytest.raises(BadInput, match="can't be written"):
        find(FILE).save("missing/found.toml")
    assert Path(FILE).read_text() == RELAY and not Path("found.toml").exists()


def test_a_search_from_a_world_or_with_any_python_value_is_not_saved(project):
    result = search(FILE, setup={"banned": object()})
    with pytest.raises(BadInput, match="no file can hold its setup argument banned"):
        result.save("found.toml")
    relay = load(FILE).module
    world = Session(load(relay)).world
    with pytest.raises(BadInput, match="search the protocol instead of a world"):
        search(world, relay.clean, asks=("s", relay.Give("bad"))).save("found.toml")


def test_a_path_that_shares_only_the_root_stays_absolute(tmp_path):
    elsewhere = str(Path(tmp_path.anchor, "elsewhere", "relay.py"))
    assert relate_protocol(elsewhere, tmp_path) == elsewhere
    assert relate_protocol(elsewhere, tmp_path, always=True).startswith("../")


def test_so_does_that_of_a_program(tmp_path):
    elsewhere = f"node:echo:{Path(tmp_path.anchor, 'elsewhere', 'echo.py')} -- fast"
    assert relate_protocol(elsewhere, tmp_path) == elsewhere
    related = relate_protocol(elsewhere, tmp_path, always=True)
    assert related.startswith("node:echo:../")
    assert related.endswith("/elsewhere/echo.py -- fast")


TOGGLE = """
from playground.protocol import *

class Flip(Input): pass

class Lamp(Role):
    is_on: bool = False

    @upon(Flip)
    def flip(self): self.is_on = not self.is_on

def setup(): return [Lamp("l")]
def model(nodes): return Model()
def workload(nodes): return [("l", Flip()), ("l", Flip()), ("l", Flip())]

@eventually()
def lit(system): return system.all(Lamp)[0].is_on
"""


@pytest.mark.parametrize("command", [["search"], ["fuzz", "--jobs", "1"]], ids=lambda c: c[0])
def test_the_saved_test_of_a_lost_goal_fails(command, cli, project, monkeypatch):
    (project / "lamp.py").write_text(TOGGLE)
    ran = cli(*command, project / "lamp.py", "--property", "lit", "--save", "tests/test_lit.py")
    assert ran.status == 1 and "no longer holds" in ran.out
    assert_replays_after_a_move(cli, project, monkeypatch, "tests/test_lit.py")
