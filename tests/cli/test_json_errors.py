"""With --json, stdout is one object, even if a protocol prints or raises during the run."""

from pathlib import Path

import pytest
import typer

from playground.cli.app import app
from playground.cli.new import SCAFFOLD
from playground.cli.table import COMMANDS

RUNNING = [
    "play run.toml",
    "play px_happy run.toml",
    "why run.toml",
    "compare mine.py other.py --script run.toml",
    "explain mine.py",
    "simulate mine.py",
    "search mine.py",
    "search mine.py --auto",
    "search mine.py --walks 5",
    "search run.toml --until 1",
    "fuzz mine.py --steps 100 --jobs 1",
]
REPLY = "self.send(Reply(text), to=src)"
CLAIM = "return all((pid, output"
FAILURES = {
    "handler": (REPLY, "print('noise'); 1 / 0"),
    "start": ("class Server(Role):\n", "class Server(Role):\n    def start(self): 1 / 0\n"),
    "property": (CLAIM, f"system.seen(completions) and 1 / 0; {CLAIM}"),
}
MEASURE = """from playground.protocol import measure
@measure()
def cost(system): return 1 / 0
"""


@pytest.fixture
def write(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def write_files(old, new):
        source = (SCAFFOLD / "echo.py").read_text(encoding="utf-8")
        assert old in source
        Path("other.py").write_text(source, encoding="utf-8")
        Path("mine.py").write_text(source.replace(old, new), encoding="utf-8")
        steps = '[[step]]\ndo = ["ask c1 Submit text=a", "finish"]\n'
        Path("run.toml").write_text(f'title = "t"\nprotocol = "mine.py"\n{steps}')

    return write_files


def test_every_command_with_json_that_reports_a_run_is_swept():
    commands = typer.main.get_command(app(COMMANDS)).commands
    with_json = {name for name, c in commands.items() if any("--json" in p.opts for p in c.params)}
    others = {"list", "lincheck", "check", "grade"}  # the last two report an error for each file
    assert with_json - others == {line.split()[0] for line in RUNNING}


@pytest.mark.parametrize("failure", FAILURES)
@pytest.mark.parametrize("line", RUNNING)
def test_an_exception_is_reported_as_an_object(cli, write, line, failure):
    write(*FAILURES[failure])
    ran = cli(*line.split(), "--json")
    if line.startswith("compare") and failure != "start":  # the other lanes go on
        [why] = ran.json["steps"][0]["lanes"]["mine.py"]["refused"]
        assert "ZeroDivisionError" in why
        assert (ran.status, ran.json["verdict"]) == (1, "fail")
        assert [(e["lane"], e["got"]) for e in ran.json["expectations"]] == [("mine.py", why)]
    else:
        assert (ran.status, ran.json["verdict"]) == (2, "error")
        of_each_script = ["results"] if line == "play px_happy run.toml" else []
        assert list(ran.json) == ["verdict", "error", "trace", *of_each_script]
        assert "ZeroDivisionError" in ran.json["error"] and ran.json["error"] in ran.err


@pytest.mark.parametrize(("kind", "status"), [("ValueError", 0), ("KeyError", 1)])
def test_a_lane_may_decline_an_input_but_not_fail_on_it(cli, write, kind, status):
    write("self.payload = text", f"raise {kind}('no')")
    ran = cli("compare", "mine.py", "other.py", "--script", "run.toml")
    assert ran.status == status and ("Expected: no exception" in ran.out) == bool(status), ran


def test_an_exception_in_a_measure_is_reported_as_an_object(cli, write):
    write("submissions = inputs", f"{MEASURE}submissions = inputs")
    ran = cli("simulate", "mine.py", "--json")
    assert (ran.status, ran.json["verdict"]) == (2, "error") and "measure" in ran.json["error"]


@pytest.mark.parametrize("line", [line for line in RUNNING if "--auto" not in line])
def test_what_a_handler_prints_goes_to_stderr(cli, write, line):
    write(REPLY, f"print('noise'); {REPLY}")
    ran = cli(*line.split(), "--json")
    assert ran.status == 0 and "error" not in ran.json and "noise" in ran.err
