"""Commands run a scenario's Python file exactly where docs/command_line.md says so."""

import io
import os
import sys
from contextlib import redirect_stderr, redirect_stdout
from pathlib import Path

import pytest

from playground.catalog import catalog, plugins
from playground.cli.run import run
from playground.cli.table import COMMANDS
from tests.cli.running import environment
from tests.helpers import ROOT
from tests.received import LANE, LAYERED, MARK, PROTOCOL, SCENARIO, STEP, write

FILES = {
    "mine.py": MARK + "raise SystemExit(1)\n",  # so that a command that has run it ends at once
    "s.toml": SCENARIO.format("mine.py") + 'challenge = { goal = "search", par = 1 }\n' + STEP,
    "course.toml": 'title = "t"\n[[part]]\ntitle = "p"\nminutes = 1\nplay = "s.toml"\n',
    "pair.toml": 'title = "t"\n' + "".join(map(LANE.format, "ab")) + STEP,
    "history.edn": "{:process 0, :type :invoke, :f :read, :value nil}\n",
}

ASKING = (
    "s.toml", "play s.toml", "why s.toml", "check s.toml", "search s.toml", "fuzz s.toml",
    "export s.toml --to slides --output out", "compare pair.toml", "course course.toml",
    "check pair.toml", "check course.toml", "export course.toml --to markdown --output out",
)  # fmt: skip
NAMING = (
    "mine.py", "explain mine.py", "simulate mine.py", "search mine.py", "fuzz ./mine.py",
    "new scenario new --of=mine.py", "node mine.py --workload echo", "site out mine.py",
    "lincheck history.edn --model mine.py",
)  # fmt: skip
UNASKING = ("serve s.toml", "site out s.toml", "grade --challenge s.toml")
SAFE = (
    "grade s.toml", "lincheck history.edn", "list", "course", "schema", "locate",
    "new protocol new",
)  # fmt: skip


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("PLAYGROUND_DATA", str(tmp_path / "data"))
    monkeypatch.delenv("PLAYGROUND_TRUST")
    write(FILES)


def try_line(line):
    """Return whether a command line runs mine.py, and its output."""
    Path("was_run").unlink(missing_ok=True)
    with redirect_stdout(io.StringIO()) as out, redirect_stderr(out):
        run(line.split())
    return Path("was_run").exists(), out.getvalue()


def is_refused(line):
    was_run, output = try_line(line)
    return "refusing to run the Python file" in output and not was_run


@pytest.mark.parametrize("line", ASKING)
def test_without_a_terminal_a_command_refuses_and_names_the_remedies(line):
    was_run, output = try_line(line)
    assert not was_run
    for remedy in ("playground explain mine.py", "--allow-programs", "PLAYGROUND_TRUST"):
        assert remedy in output


@pytest.mark.parametrize("line", ASKING)
def test_the_flag_allows_it_for_one_command(line):
    assert try_line(f"{line} --allow-programs")[0]
    assert is_refused(line)


@pytest.mark.parametrize("line", NAMING)
def test_a_named_file_is_trusted_from_then_on_even_after_an_edit(line):
    assert try_line(line)[0]
    write({"mine.py": "# edited\n" + FILES["mine.py"]})
    assert try_line("check s.toml")[0]


@pytest.mark.parametrize("line", UNASKING)
def test_the_users_own_script_needs_no_consent(line):
    assert try_line(line)[0]


def test_a_solution_of_a_graded_challenge_opens_without_a_question():
    task = 'challenge = { goal = "search", par = 1 }\n'
    scenario = SCENARIO.format("own.py")
    write({"own.py": PROTOCOL, "task.toml": scenario + task, "in/solution.toml": scenario})
    assert is_refused("check in/solution.toml")
    try_line("grade --challenge task.toml in")
    assert "solution.toml: fine" in try_line("check in/solution.toml")[1]


@pytest.mark.parametrize("line", SAFE)
def test_another_command_neither_runs_it_nor_fails_early(line, monkeypatch):
    try_line("explain mine.py")
    monkeypatch.setenv("PLAYGROUND_TRUST", str(Path.cwd()))
    was_run, output = try_line(line)
    assert not was_run
    assert not output.startswith("playground:") or "refusing to run" in output, output


def test_every_command_is_tried():
    tried = {line.split()[0] for line in ASKING + NAMING + UNASKING + SAFE}
    assert tried == COMMANDS.keys() - {"open"} | {"s.toml", "mine.py"}


@pytest.mark.parametrize("command", ["check", "play", "grade", "why", "search", "compare", ""])
def test_a_file_that_a_pattern_has_matched_is_not_named(command):
    assert not try_line(f"{command} mine.py s.toml")[0]
    assert is_refused("check s.toml")


def test_the_variable_covers_the_files_below_its_folders_and_is_not_remembered(monkeypatch):
    here = Path.cwd()
    for value in ("", os.pathsep, str(here / "below"), str(here)[:-1]):
        monkeypatch.setenv("PLAYGROUND_TRUST", value)
        assert is_refused("check s.toml")
    monkeypatch.setenv("PLAYGROUND_TRUST", os.pathsep.join(["missing", str(here.parent)]))
    assert try_line("check s.toml")[0]
    monkeypatch.delenv("PLAYGROUND_TRUST")
    assert is_refused("check s.toml")


@pytest.mark.parametrize(
    "line", ["new protocol made", "new change made --of two_phase_commit --method on_vote"]
)
def test_a_file_from_new_is_trusted(line):
    assert "Created" in try_line(line)[1]
    write({"made.toml": SCENARIO.format("made.py")})
    assert "made.toml: fine" in try_line("check made.toml")[1]


def test_imports_and_declared_layers_are_trusted_but_not_the_layers_of_a_scenario():
    write({"lab/top.py": LAYERED, "lab/base.py": PROTOCOL, "lab/net.py": PROTOCOL})
    assert "refusing" not in try_line("simulate lab/top.py --runs 1")[1]
    for name in ("top", "base", "net"):
        write({"t.toml": SCENARIO.format(f"lab/{name}.py")})
        assert "t.toml: fine" in try_line("check t.toml")[1]
    write({"t.toml": SCENARIO.format("lab/top.py") + 'setup = { net = "../mine.py" }\n'})
    assert is_refused("check t.toml")
    assert try_line("simulate lab/top.py --set net=mine.py")[0]


@pytest.mark.skipif(os.name != "posix", reason="links need privileges")
def test_a_link_to_a_trusted_file_does_not_run_the_bugs_beside_it():
    scenario = SCENARIO.format("own.py") + 'setup = { bug = "any" }\n'
    write({"own.py": PROTOCOL, "in/own_wrong.py": MARK, "in/s.toml": scenario})
    try_line("explain own.py")
    Path("in/own.py").symlink_to("../own.py")
    assert is_refused("check in/s.toml")


def receive_sibling(ending):
    """Trust own.py, and then put a file beside it, with scenarios that need it and that do not."""
    plain = SCENARIO.format("own.py")
    write({"own.py": PROTOCOL, "plain.toml": plain})
    try_line("explain own.py")
    needs = {"_wrong": 'setup = { bug = "any" }', "_traitor": 'step = [{ do = ["corrupt c any"] }]'}
    write({f"own{ending}.py": MARK, "needs.toml": plain + needs[ending]})


@pytest.mark.parametrize("ending", ["_wrong", "_traitor"])
@pytest.mark.parametrize(
    "line", ["play needs.toml", "why needs.toml", "search plain.toml", "fuzz plain.toml --jobs 2"]
)
def test_a_sibling_that_arrives_later_runs_once_its_protocol_is_named_again(ending, line):
    receive_sibling(ending)
    was_run, output = try_line(line)
    assert not was_run and f"own{ending}.py" in output and "run playground explain" in output
    try_line("simulate own.py --runs 1")
    assert try_line("play needs.toml")[0]


def test_grading_trusts_only_the_siblings_that_were_there_at_first():
    task = 'setup = { bug = "any" }\nchallenge = { goal = "search", par = 1 }\n'
    write({"own.py": PROTOCOL, "own_wrong.py": MARK, "task.toml": SCENARIO.format("own.py") + task})
    assert try_line("grade --challenge task.toml")[0]
    write({"own_traitor.py": MARK})
    assert is_refused("grade --challenge task.toml")
    assert "own_traitor" not in Path("data/trusted.txt").read_text("utf-8")


def test_a_sibling_that_does_not_run_needs_no_consent_and_gains_none():
    receive_sibling("_wrong")
    assert "plain.toml: fine" in try_line("check plain.toml")[1]
    assert is_refused("check needs.toml")


def test_the_siblings_of_an_import_are_trusted_as_they_were_when_it_was_first_imported():
    write({"top.py": LAYERED, "base.py": PROTOCOL, "net.py": PROTOCOL, "base_wrong.py": MARK})
    try_line("simulate top.py --runs 1")
    write({"net_wrong.py": MARK})
    try_line("simulate top.py --runs 1")
    for name, is_trusted in ("base", True), ("net", False):
        write({"t.toml": SCENARIO.format(f"{name}.py") + 'setup = { bug = "any" }\n'})
        assert try_line("check t.toml")[0] == is_trusted


@pytest.mark.parametrize("end", ["", " ", "\r\n"])
def test_a_record_keeps_its_entries_however_an_editor_has_ended_it(end):
    write({"own.py": PROTOCOL, "t.toml": SCENARIO.format("own.py")})
    try_line("explain own.py")
    record = Path("data/trusted.txt")
    record.write_bytes(record.read_bytes().strip() + end.encode())
    try_line("explain mine.py")
    assert "t.toml: fine" in try_line("check t.toml")[1] and try_line("check s.toml")[0]


def test_included_and_installed_files_and_calls_from_python_need_no_consent(monkeypatch):
    included = (ROOT / "protocols/commit/two_phase_commit.py").as_posix()
    write({"t.toml": SCENARIO.format(included), "own.py": PROTOCOL})
    assert "t.toml: fine" in try_line("check t.toml")[1]
    assert catalog.load("own.py").name == "own.py"
    monkeypatch.setattr(plugins, "find_scripts", lambda: {"lab/s": Path("s.toml").resolve()})
    assert try_line("check s.toml")[0]


def test_a_named_file_runs_although_the_record_cannot_be_written():
    write({"data": "no folder"})
    assert try_line("explain mine.py")[0]


@pytest.mark.skipif(os.name != "posix", reason="it needs a pseudo-terminal")
@pytest.mark.parametrize("answer", ["", "y"])
def test_a_terminal_asks_once_and_remembers_only_consent(answer):
    import pexpect

    arguments = ["-m", "playground", "check", "s.toml", "pair.toml"]
    terminal = pexpect.spawn(sys.executable, arguments, env=environment(), timeout=120)
    terminal.expect(r"run the Python file \S*mine\.py.*\[y/N\]")
    assert not Path("was_run").exists()
    terminal.sendline(answer)
    assert terminal.expect([pexpect.EOF, r"y/N"]) == 0
    assert Path("was_run").exists() == bool(answer)
    assert is_refused("check s.toml") != bool(answer)
