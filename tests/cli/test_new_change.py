"""`playground new change` starts a file that, until it is edited, behaves like the original."""

import pickle
import shlex
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from playground.catalog import catalog
from playground.catalog.settings import parse_settings
from playground.checking.findings.exercise import ChangeCoverage
from playground.cli.new_change import ChangeDraft, Method, list_methods
from playground.session.playback.save import script_lines
from playground.session.session import Session
from playground.session.simulate import workload
from playground.text.errors import BadInput
from tests.cli.running import Cli
from tests.sweeps import sweep


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.chdir(tmp_path)
    return tmp_path


def record_run(session: Session) -> tuple[list[str], list[str], dict[str, Any]]:
    """Run the workload with a restart, and return the steps, the nodes and the verdicts."""
    pid = session.nodes[-1].pid
    inputs = [*workload(session)]
    for line in (*inputs, "run fifo 12", f"crash {pid}", f"recover {pid}", "run fifo 30"):
        try:
            session.execute(line)
        except BadInput as refusal:
            inputs.append(refusal.sentence)
    nodes = [repr(sorted(vars(node))) + repr(node) for node in session.world.nodes.values()]
    broken = {each.property: each.step for each in session.state.broken}
    return [*inputs, *script_lines(session)], nodes, broken


def compare_with_original(name: str, methods: Sequence[Method], path: Path) -> None:
    original = catalog.load(name)
    draft = ChangeDraft(original, path, methods)
    path.write_text(draft.write(), encoding="utf-8")
    setup = parse_settings(draft.settings)
    changed = Session(catalog.load(str(path)), setup)
    unchanged = Session(original, {key: value for key, value in setup.items() if key != "bug"})
    assert changed.changes
    assert not changed.mask.why
    assert {p.name for p in changed.properties} >= {p.name for p in unchanged.properties}
    model = unchanged.world.rules.model
    assert replace(changed.world.rules.model, gives_up=model.gives_up) == model
    assert record_run(changed) == record_run(unchanged)
    assert pickle.loads(pickle.dumps(changed.world.nodes)) == changed.world.nodes
    for node, twin in zip(changed.nodes, unchanged.nodes, strict=True):
        strategies = unchanged.protocol.strategies(type(twin))
        assert changed.protocol.strategies(type(node)).keys() == strategies.keys()


@pytest.mark.filterwarnings("error")
@pytest.mark.parametrize("name", sweep(catalog.names(), also="c_from_bg round_synchronizer"))
def test_unedited_copies_of_all_methods_change_nothing(name: str, folder: Path) -> None:
    methods = list_methods(catalog.load(name))
    for setting in dict.fromkeys(method.setting for method in methods):
        chosen = [method for method in methods if method.setting == setting]
        compare_with_original(name, chosen, folder / "mine.py")


def test_the_printed_command_finds_the_effect_of_an_edit(cli: Cli, folder: Path) -> None:
    created = cli("new", "change", "one_vote", "--of", "raft", "--method", "is_majority")
    file = folder / "one_vote.py"
    file.write_text(file.read_text().replace("majority([*members])", "1"))
    command = shlex.split(created.out.splitlines()[1])
    assert command == ["playground", "search", "./one_vote.py", "--set", "bug=one_vote"]
    ran = cli(*command[1:], "--timers", "2", "--json")
    assert (ran.status, ran.json["violation"]["bug"]) == (1, True)


def test_a_copy_has_no_reasons_and_still_counts_as_unedited(cli: Cli, folder: Path) -> None:
    cli("new", "change", "mine", "--of", "paxos", "--method", "promise")
    assert "explain" not in (folder / "mine.py").read_text()
    assert ChangeCoverage(Session(catalog.load("mine.py"), {"bug": "mine"})).is_copy


def test_without_a_method_the_methods_are_listed_with_their_rules(cli: Cli, folder: Path) -> None:
    ran = cli("new", "change", "mine", "--of", "paxos")
    assert ran.status == 0
    assert "Acceptor\n  promise: Phase 1b: promise to reject" in ran.out
    assert "__waits__" not in ran.out
    assert not [*folder.iterdir()]


@pytest.mark.parametrize(
    ("method", "advice"),
    [
        ("promis", "did you mean promise?"),
        ("xyzzy", "choose one from the list"),
        ("recover", "write Proposer.recover or Acceptor.recover"),
    ],
)
def test_a_wrong_method_gets_the_list(cli: Cli, folder: Path, method: str, advice: str) -> None:
    ran = cli("new", "change", "mine", "--method", method)
    assert ran.status == 2
    assert advice in ran.err
    assert "on_accepted: Phase 3" in ran.out
    assert not [*folder.iterdir()]


def test_a_method_of_an_option_comes_with_that_option(cli: Cli) -> None:
    ran = cli("new", "change", "mine", "--of", "raft", "--method", "on_pre_vote")
    assert "search ./mine.py --set prevote=true --set bug=mine" in ran.out


def test_a_change_can_extend_a_protocol_of_ones_own(cli: Cli) -> None:
    cli("new", "protocol", "greeting")
    [method, *_] = list_methods(catalog.load("greeting.py"))
    assert cli("new", "change", "mine", "--of", "greeting.py", "--method", method.title).status == 0
    ran = cli("simulate", "mine.py", "--set", "bug=mine")
    assert (ran.status, ran.err) == (0, "")
