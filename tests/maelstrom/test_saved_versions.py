"""A saved run replays with the values that its program saw."""

import json
from pathlib import Path

import pytest

from playground.catalog import scenario
from playground.session.journal.journal import Journal, resume
from playground.session.playback.playback import Playback
from playground.session.playback.portable import spell_setup
from playground.session.playback.save import as_scenario, write
from playground.session.session import Session
from playground.testing import load, replay
from tests.maelstrom.programs import echo_program, opened


@pytest.fixture
def session() -> Session:
    return opened(echo_program(name="node.py"), nodes=1)


def test_a_saved_scenario_keeps_its_version(session: Session) -> None:
    path = Path("run.toml").resolve()
    write(as_scenario(session, "A run"), path)
    assert Playback(scenario.load(path)).session.nodes[0].shims == 3
    path.write_text(path.read_text().replace("shims = 3\n", ""))
    assert Playback(scenario.load(path)).session.nodes[0].shims == 1


@pytest.mark.parametrize("is_scripted", [False, True])
def test_a_journal_keeps_its_version(session: Session, is_scripted: bool) -> None:
    source = 'title = "A run"\nprotocol = "node:echo:node.py"\nsetup = {nodes = 1}'
    playback = Playback(scenario.parse(source, Path("run.toml").resolve())) if is_scripted else None
    session = playback.session if playback else session
    journal = Journal.begin(session, playback, Path.cwd(), ["ask c0 echo echo=1"])
    journal.store()
    journal.close()
    assert session.nodes[0].shims == resume(journal.path).session.nodes[0].shims == 3
    header = json.loads(journal.path.read_text().splitlines()[0])
    del header["setup"]["shims"]
    journal.path.write_text(json.dumps(header) + "\n")
    assert resume(journal.path).session.nodes[0].shims == 1


def test_a_saved_test_keeps_its_version(session: Session) -> None:
    program = load(session.protocol.place)
    assert spell_setup(program, session.setup)["shims"] == 3
    assert replay(program, [], {"nodes": 1, "shims": 1}).nodes["n0"].shims == 1


def test_a_test_that_names_no_version_gets_the_newest(session: Session) -> None:
    """With the first, `finish` fails a correct program whose retries are slow."""
    assert replay(load(session.protocol.place), [], {"nodes": 1}).nodes["n0"].shims == 3


def test_a_run_of_shims_2_keeps_the_old_versions_that_its_lww_kv_offered():
    program = echo_program("""
        if src == "c0":
            for value in range(3):
                send("lww-kv", type="write", key="x", value=value)
            send("lww-kv", type="read", key="x")
    """)
    deliveries = [f"deliver write * value={value}" for value in range(3)]
    lines = "ask c0 echo echo=a", "deliver echo *", *deliveries, "deliver read *"
    session = opened(program, "echo", *lines, nodes=1, shims=2)
    session.execute("choose lww-kv Answer stale=3")
    assert "error" in {type(each.message).__name__ for each in session.world.network}
