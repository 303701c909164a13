"""Commands run a scenario's Python file exactly where docs/command_line.md says so."""

import io
from contextlib import chdir, redirect_stderr, redirect_stdout
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest

from playground.cli.run import run
from playground.cli.table import COMMANDS

SCENARIO = 'title = "t"\nprotocol = "mine.py"\n'
LANE = '[[lane]]\nname = "{}"\nprotocol = "mine.py"\n'
STEP = '[[step]]\nsay = "s"\n'
FILES = {
    # It fails, so that a command that has run it ends at once.
    "mine.py": 'open("was_run", "w").close()\nraise SystemExit(1)\n',
    "s.toml": SCENARIO + 'challenge = { goal = "search", par = 1 }\n' + STEP,
    "course.toml": 'title = "t"\n[[part]]\ntitle = "p"\nminutes = 1\nplay = "s.toml"\n',
    "pair.toml": 'title = "t"\n' + "".join(map(LANE.format, "ab")) + STEP,
    "history.edn": "{:process 0, :type :invoke, :f :read, :value nil}\n",
}

RUNNING = (
    "s.toml", "play s.toml", "why s.toml", "check s.toml", "search s.toml", "fuzz s.toml",
    "export s.toml --to slides --output out", "compare pair.toml", "course course.toml",
    "serve s.toml", "site out s.toml", "explain mine.py", "simulate mine.py",
    "new scenario new --of mine.py", "node mine.py --workload echo", "grade --challenge s.toml",
    "lincheck history.edn --model mine.py",
)  # fmt: skip
SAFE = (
    "grade s.toml", "lincheck history.edn", "list", "course", "schema", "locate",
    "new protocol new",
)  # fmt: skip


def try_line(line: str) -> tuple[bool, str]:
    """Return whether a command line runs mine.py, and its output."""
    with TemporaryDirectory() as folder, chdir(folder):
        for name, text in FILES.items():
            Path(name).write_text(text, encoding="utf-8")
        with redirect_stdout(io.StringIO()) as out, redirect_stderr(out):
            run(line.split())
        return Path("was_run").exists(), out.getvalue()


@pytest.mark.parametrize("line", RUNNING)
def test_a_command_that_loads_the_file_runs_it(line):
    was_run, output = try_line(line)
    assert was_run, output


@pytest.mark.parametrize("line", SAFE)
def test_another_command_neither_runs_it_nor_fails_early(line):
    was_run, output = try_line(line)
    assert not was_run
    assert not output.startswith("playground:") or "refusing to run" in output, output


def test_every_command_is_tried():
    assert {line.split()[0] for line in RUNNING + SAFE} == COMMANDS.keys() - {"open"} | {"s.toml"}
