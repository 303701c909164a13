"""Every command that loads a file with an unselected change says so, and how to select it."""

import shlex
from pathlib import Path

import pytest

from playground.cli.export import RUN_FORMATS
from playground.cli.table import COMMANDS
from tests.cli.running import Cli

SOURCE = """from protocols.consensus.paxos import *
class BigStep(Proposer):
    def lead(self):
        self.round += 9
        super().lead()
"""

SCRIPT = '[[step]]\ndo = ["ask p1 Propose value=A", "finish"]\n'

WITH_JSON = [
    "search mine.py --timers 0",
    "search run.toml --timers 0",
    "fuzz mine.py --steps 50 --jobs 1",
    "fuzz run.toml --steps 50 --jobs 1",
    "simulate mine.py",
    "play run.toml",
    "why run.toml",
    "check run.toml",
    "explain mine.py",
    "compare run.toml mine.py paxos",
]

WITHOUT_JSON = [
    "open mine.py",
    "open run.toml",
    "new scenario other --of mine.py",
    "new change other --of mine.py",
    "export run.toml --to slides -o slides",
    *(f"export run.toml --to {name}" for name in RUN_FORMATS),
]


@pytest.fixture(autouse=True)
def files(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    Path("mine.py").write_text(SOURCE)
    head = 'title = "Run"\nprotocol = "mine.py"\n'
    Path("run.toml").write_text(head + SCRIPT)
    Path("chosen.toml").write_text(f'{head}[setup]\nbug = "BigStep"\n{SCRIPT}')


def test_the_sweep_has_every_command_that_runs_a_protocol_file() -> None:
    swept = {line.split()[0] for line in (*WITH_JSON, *WITHOUT_JSON)}
    on_the_screen = {"course", "serve", "site"}
    others = {
        "list",
        "node",
        "lincheck",
        "schema",
        "locate",
        "grade",
    }
    assert swept | on_the_screen | others == COMMANDS.keys()


@pytest.mark.parametrize("line", [*WITH_JSON, *WITHOUT_JSON])
def test_the_text_names_the_change_and_its_setting(cli: Cli, line: str) -> None:
    ran = cli(*shlex.split(line.removeprefix("open ")))
    printed = " ".join((ran.out + ran.err).split())
    assert "No node runs BigStep" in printed
    assert "--set bug=big_step" in printed or 'bug = "big_step"' in printed


@pytest.mark.parametrize("line", WITH_JSON)
def test_json_names_the_change(cli: Cli, line: str) -> None:
    assert '"unused_changes": {"names": ["big_step"]' in cli(*shlex.split(line), "--json").out


@pytest.mark.parametrize("line", [each for each in WITH_JSON if "explain" not in each][:-1])
def test_a_selected_change_gets_no_warning(cli: Cli, line: str) -> None:
    line = line.replace("run.toml", "chosen.toml").replace("mine.py", "mine.py --set bug=big_step")
    ran = cli(*shlex.split(line))
    assert (ran.status, ran.err) == (0, "")
    assert "No node runs" not in ran.out


@pytest.mark.parametrize("command", ["search mine.py --timers 0", "fuzz mine.py --steps 50"])
def test_a_clean_verdict_is_followed_by_what_it_leaves_out(cli: Cli, command: str) -> None:
    assert "BigStep" in cli(*command.split()).out.splitlines()[1]
