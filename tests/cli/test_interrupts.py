"""After Ctrl-C, every command prints what it has found so far, and exits with 130."""

import csv
import io
import sys
from pathlib import Path

import pytest
import typer

from playground.catalog import scenarios
from playground.cli.app import app
from playground.cli.table import COMMANDS
from tests.cli.challenges import GOOD
from tests.cli.running import process

PRESS = """
calls = iter(range(10**9))
def press(at):
    if next(calls) == at:
        raise KeyboardInterrupt
"""
STEPS = """
[[step]]
do = ["ask c1 Submit text=a"]
[[step]]
do = ["deliver Request c1>s"]
"""


@pytest.fixture
def press_at(cli, echo, monkeypatch):
    """Write files whose code gets Ctrl-C: the protocol at the given call of the server."""
    monkeypatch.chdir(echo.parent)

    def write(call: int) -> None:
        reply = "self.send(Reply(text), to=src)"
        source = echo.read_text().replace(reply, f"press({call}); {reply}")
        Path("slow.py").write_text(source + PRESS)
        Path("stuck.py").write_text(f"{source}\nraise KeyboardInterrupt")
        for name in ("slow", "stuck"):
            Path(f"{name}.toml").write_text(f'title = "t"\nprotocol = "{name}.py"\n{STEPS}')

    return write


def interrupted(cli, *line):
    ran = cli(*line, "--json")
    assert (ran.status, ran.json["stopped"]) == (130, "interrupt"), ran.err
    return ran.json


def test_every_command_prints_json_even_if_nothing_is_found_yet(cli, press_at):
    press_at(0)
    Path("h.edn").write_text("{:process 0, :type :invoke, :f :read}")
    lines = {
        **dict.fromkeys(["explain", "simulate", "search", "fuzz"], "stuck.py"),
        **dict.fromkeys(["play", "check", "why"], "stuck.toml"),
        "compare": "stuck.py paxos --script slow.toml",
        "lincheck": "h.edn --model stuck.py",
    }
    commands = typer.main.get_command(app(COMMANDS)).commands
    with_json = {n for n, c in commands.items() if "as_json" in (p.name for p in c.params)}
    assert with_json == {*lines, "grade", "list"}  # these run no user code in this process
    for name, rest in lines.items():
        assert interrupted(cli, name, *rest.split())["verdict"] == "interrupted"


def test_play_compare_and_check_report_the_steps_and_files_so_far(cli, press_at):
    press_at(0)
    done, cut = interrupted(cli, "play", "px_happy", "slow.toml", "px_duel")["results"]
    assert (done["verdict"], cut["verdict"]) == ("pass", "interrupted")
    assert [event["action"] for event in cut["events"]] == ["ask"]
    compared = interrupted(cli, "compare", "my_echo.py", "slow.py", "--script", "slow.toml")
    assert compared["verdict"] == "interrupted" and len(compared["steps"]) < 2
    checked = interrupted(cli, "check", "absent.toml", "stuck.toml")
    assert checked["verdict"] == "fail" and len(checked["results"]) == 1


def test_a_simulation_reports_its_finished_runs(cli, press_at):
    press_at(20)
    line = ("simulate", "slow.py", "--runs", "1000")
    found = interrupted(cli, *line)
    assert 0 < found["runs"] < 1000 and found["verdicts"]["validity"] == {"holds": found["runs"]}
    ran = cli(*line)
    assert ran.status == 130 and f"{found['runs']} runs with seeds" in ran.out
    assert ran.err == f"playground: Interrupted after {found['runs']} of 1000 runs.\n"
    assert len(interrupted(cli, *line, "--vary", "clients=1,2")["setups"]) == 2


@pytest.mark.parametrize(
    "line", ["search", "search --walks 99", "search --property termination", "fuzz --jobs 1"]
)
def test_a_search_reports_how_far_it_came(cli, press_at, line):
    press_at(3 if line.startswith("search") else 60)  # after the fuzzer's planning
    command, *more = line.split()
    found = interrupted(cli, command, "slow.py", "--set", "clients=9", *more)
    assert found["verdict"] == "bounded" and found.get("states", found.get("steps")) > 0


def test_lincheck_keeps_a_violation_whenever_it_is_interrupted(cli, press_at):
    events = [("write", 1, 1), ("read", "nil", 1), ("write", 2, 2), ("read", "nil", 7)]
    Path("h.edn").write_text("".join(
        f"{{:process 0, :type :invoke, :f :{f}, :value {given}}}\n"
        f"{{:process 0, :type :ok, :f :{f}, :value {got}}}\n"
        for f, given, got in events
    ))  # fmt: skip
    verdicts = []
    for call in range(6):
        Path("cell.py").write_text(
            f"{PRESS}initial = 0\ndef write(_, v):\n    return v, v\n"
            f"def read(v):\n    press({call})\n    return v, v\n"
        )
        ran = cli("lincheck", "h.edn", "--model", "cell.py", "--json")
        verdicts += [ran.json["verdict"]] * (ran.status == 130)
    assert verdicts[0] == "unknown" and verdicts[-1] == "not linearizable"
    assert verdicts == sorted(verdicts, reverse=True)


@pytest.mark.skipif(sys.platform == "win32", reason="it sends a POSIX signal")
def test_a_gradebook_marks_the_files_that_were_not_graded(tmp_path):
    task = scenarios.find("one_forged_yes").read_text()
    (tmp_path / "task.toml").write_text(task.replace("coordination/ricart_agrawala", "mutex.py"))
    (tmp_path / "mutex.py").write_text(
        "import os, signal, time\nfrom playground.protocol import Input\n"
        "from protocols.coordination.ricart_agrawala import *\n"
        "class Press(Input):\n"
        "    def __post_init__(self):\n"
        "        os.kill(os.getppid(), signal.SIGINT)\n        time.sleep(60)\n"
    )
    pressing = 'title = "t"\nprotocol = "p"\n[[step]]\ndo = ["ask p1 Press"]'
    for name, text in {"a": GOOD, "b": pressing, "c": GOOD}.items():
        (tmp_path / f"{name}.toml").write_text(text)
    files = ("a.toml", "b.toml", "c.toml")
    ran = process("grade", "--challenge", "task.toml", "--csv", *files, cwd=tmp_path)
    assert (ran.status, ran.err) == (130, "playground: Interrupted after 1 of 3 files.\n")
    rows = [(row["verdict"], row["solved"]) for row in csv.DictReader(io.StringIO(ran.out))]
    assert rows == [("solved", "1"), ("ungraded", ""), ("ungraded", "")]
