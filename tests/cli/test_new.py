"""The files that `playground new` creates work without changes."""

import re
import shlex
import subprocess
import sys
from pathlib import Path

import pytest

from tests.cli.running import Cli, environment
from tests.systems import posix_only


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.chdir(tmp_path)
    return tmp_path


def test_a_protocol_can_be_simulated_and_explained(cli: Cli, folder: Path) -> None:
    assert cli("new", "protocol", "my_ring").status == 0
    assert sorted(path.name for path in folder.iterdir()) == ["my_ring.py", "test_my_ring.py"]
    ran = cli("simulate", "./my_ring.py", "--runs", "5", "--schedule", "random", "--loss", "0.3")
    assert (ran.status, ran.err) == (0, "")
    assert "# My ring: request and reply" in cli("explain", "my_ring.py").out
    assert "echo" not in (folder / "my_ring.py").read_text().lower()


def test_a_protocol_passes_its_own_test(cli: Cli, folder: Path) -> None:
    cli("new", "protocol", "my_ring")
    tested = subprocess.run(
        [sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider"],
        cwd=folder, env=environment(PYTEST_DISABLE_PLUGIN_AUTOLOAD="1"),
        capture_output=True, text=True, check=False,
    )  # fmt: skip
    assert "5 passed" in tested.stdout, tested.stdout


def test_a_scenario_can_be_played(cli: Cli, folder: Path) -> None:
    assert cli("new", "scenario", "my_lesson").status == 0
    assert cli("check", "my_lesson.toml").status == 0
    ran = cli("play", "./my_lesson.toml")
    assert ran.status == 0 and "expectations are met." in ran.out


def test_a_scenario_can_be_of_a_protocol_of_ones_own(cli: Cli, folder: Path) -> None:
    cli("new", "protocol", "my_ring")
    assert cli("new", "scenario", "my_lesson", "--of", "./my_ring.py").status == 0
    assert cli("play", "my_lesson.toml", "--json").json["properties"]["termination"] == "reached"


def test_a_scenario_can_be_of_a_protocol_that_needs_no_input(cli: Cli, folder: Path) -> None:
    assert cli("new", "scenario", "my_lesson", "--of", "heartbeat").status == 0
    assert cli("heartbeat").out.startswith("Heartbeats. A scenario of detectors/heartbeat.")


def test_what_it_suggests_to_try_works(cli: Cli, folder: Path) -> None:
    suggested = [
        line.split()[1:]
        for made in (cli("new", "protocol", "my_ring"), cli("new", "scenario", "my_lesson"))
        for line in made.out.splitlines()
        if line.startswith("  playground")
    ]
    search, *others = suggested
    assert search == ["search", "./my_ring.py", "--auto"]
    assert cli(*search, "--timers", "0").status == 0
    assert [cli(*words).status for words in others] == [0] * 3


@posix_only
@pytest.mark.parametrize(
    "arguments",
    [["protocol"], ["scenario"], ["change"], ["change", "--method", "promise"], ["programs"]],
    ids=" ".join,
)
def test_a_suggested_path_is_one_word(cli: Cli, folder: Path, arguments: list[str]) -> None:
    awkward = "Ann's (old) [1]"
    (folder / awkward).mkdir()
    made = cli("new", *arguments, f"{awkward}/mine")
    commands = re.findall(r"^  ((?:playground|python) .*)", made.out, re.MULTILINE)
    assert commands
    for command in commands:
        assert any(f"{awkward}/" in word for word in shlex.split(command)), command
