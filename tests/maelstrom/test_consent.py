"""A file never starts a program unless the user agrees."""

import json
import subprocess
import sys
from pathlib import Path

import pexpect
import pytest

from playground import consent
from playground.catalog import catalog
from playground.children import make_command
from playground.session.journal.journal import Journal, resume
from playground.text.errors import BadInput
from playground.tui.screens.menu_preview import first_screen
from tests.cli.running import Cli, environment
from tests.maelstrom.programs import echo_program, opened

STARTED = Path("started")
STEP = '[[step]]\ndo = ["finish"]\n'
SCENARIO = """\
title = "A program"
protocol = "node:echo:node.py"
setup = { nodes = 1 }
[[step]]
do = ["ask c0 echo echo=1", "finish"]
"""


@pytest.fixture(autouse=True)
def files(isolated: None) -> None:
    program = echo_program()
    program.write_text(f"open({str(STARTED.resolve())!r}, 'w').close()\n{program.read_text()}")
    Path("run.toml").write_text(SCENARIO)
    challenge = '[challenge]\ngoal = "search"\npar = 1\n[[step]]'
    Path("challenge.toml").write_text(SCENARIO.replace("[[step]]", challenge))
    Path("solution.toml").write_text(f'solves = "challenge.toml"\n{SCENARIO}')
    lane = '[[lane]]\nname = "{}"\nprotocol = "node:echo:node.py"\n'
    Path("sides.toml").write_text(f'title = "Sides"\n{lane.format("a")}{lane.format("b")}{STEP}')
    Path("course.toml").write_text('title = "Course"\n[[part]]\nminutes = 1\nplay = "run.toml"\n')


@pytest.mark.parametrize(
    "line",
    [
        "run.toml",
        "play run.toml",
        "play run.toml --json",
        "export run.toml --to mermaid",
        "fuzz run.toml",
        "search run.toml",
        "simulate node:echo:node.py",
        "explain node:echo:node.py",
        "compare sides.toml",
        "course course.toml",
    ],
)
def test_a_command_refuses_without_consent(cli: Cli, line: str) -> None:
    ran = cli(*line.split())
    assert ran.status == 2 and "refusing to start the program" in ran.err
    assert not STARTED.exists()


@pytest.mark.parametrize("line", ["play run.toml --allow-programs", "--allow-programs run.toml"])
def test_the_flag_gives_consent_for_one_command(cli: Cli, line: str) -> None:
    assert cli(*line.split()).status == 0 and STARTED.exists()
    assert cli("play", "run.toml").status == 2


@pytest.mark.parametrize("command", ["grade solution.toml", "serve run.toml"])
def test_the_flag_is_refused_where_programs_never_start(cli: Cli, command: str) -> None:
    ran = cli(*command.split(), "--allow-programs")
    assert ran.status == 2 and "never starts a program" in ran.err


def test_a_named_program_is_remembered_except_where_programs_never_start(cli: Cli) -> None:
    cli("node", "node.py", "--workload", "echo")
    STARTED.unlink()
    assert "fine in form" in cli("check", "run.toml", "--allow-programs").out
    assert cli("search", "run.toml").status == 2 and not STARTED.exists()
    assert cli("play", "run.toml").status == 0 and STARTED.exists()


def test_consent_to_arguments_holds_only_in_its_folder(monkeypatch: pytest.MonkeyPatch) -> None:
    interpreter = Path(sys.executable)
    consent.trust(interpreter, ["node.py"])
    Path("other").mkdir()
    with consent.set_policy():
        consent.require(interpreter, ["node.py"])
        monkeypatch.chdir("other")
        with pytest.raises(consent.NotAllowed):
            consent.require(interpreter, ["node.py"])


def test_check_validates_the_form_without_the_program(cli: Cli) -> None:
    ran = cli("check", "run.toml", "sides.toml", "course.toml", "challenge.toml")
    assert ran.status == 0 and "run.toml: fine in form" in ran.out
    Path("run.toml").write_text(SCENARIO.replace("finish", "finnish"))
    assert "did you mean finish" in cli("check", "run.toml").err
    assert not STARTED.exists()


def test_grade_starts_no_program_even_for_a_trusted_challenge(cli: Cli) -> None:
    ran = cli("grade", "solution.toml", "--challenge", "challenge.toml")
    assert "refusing to start the program" in " ".join((ran.out + ran.err).split())
    assert not STARTED.exists()


@pytest.mark.slow
def test_the_process_of_a_visitor_refuses_a_listed_scenario() -> None:
    arrival = {"width": 80, "height": 24, "link": "?open=run.toml"}
    start = {"arrival": arrival, "listed": ["run.toml"], "files": ["run.toml", "node.py"]}
    command, pipe = make_command("playground.web.server.main", "main"), subprocess.PIPE
    with subprocess.Popen(command, stdin=pipe, stdout=pipe, text=True) as visitor:
        print(json.dumps(["visitor", start]), file=visitor.stdin, flush=True)
        place = next(value for kind, value in map(json.loads, visitor.stdout) if kind == "place")
    assert place["link"] == ""  # the menu
    assert not STARTED.exists()


def test_a_journal_and_a_menu_preview_start_nothing() -> None:
    with consent.set_policy():
        session = opened(Path("node.py").resolve(), nodes=1)
        journal = Journal.begin(session, None)
        session.execute("ask c0 echo echo=1")
        journal.close()
    STARTED.unlink()
    with pytest.raises(BadInput, match="refusing to start"):
        resume(journal.path)
    assert first_screen(str(Path("run.toml").resolve())) == ()
    assert not STARTED.exists()
    with consent.set_policy(everything=True):
        assert resume(journal.path).session.state.step == 1


def test_consent_covers_only_the_named_program() -> None:
    consent.allow(echo_program(name="other.py"))
    with pytest.raises(consent.NotAllowed):
        catalog.load("node:echo:node.py")


@pytest.mark.parametrize(("answer", "status"), [("", 2), ("y", 0)])
def test_a_terminal_asks_first_and_remembers(cli: Cli, answer: str, status: int) -> None:
    terminal = pexpect.spawn(
        sys.executable, ["-m", "playground", "play", "run.toml"], env=environment(), timeout=120
    )
    terminal.expect(r"start the program \S*node\.py.*\[y/N\]")
    assert not STARTED.exists()
    terminal.sendline(answer)
    terminal.expect(pexpect.EOF)
    terminal.close()
    assert (terminal.exitstatus, STARTED.exists()) == (status, not status)
    assert cli("play", "run.toml").status == status


def test_other_commands_do_not_import_the_package() -> None:
    code = (
        "import sys; from playground.cli.run import run; import playground.tui.launch;"
        "run(['fuzz', 'two_generals', '--steps=1', '--jobs=1']); run(['play', 'px_duel']);"
        "sys.exit('playground.maelstrom' in sys.modules)"
    )
    done = subprocess.run([sys.executable, "-c", code], env=environment(), capture_output=True)
    assert (done.returncode, done.stderr) == (0, b"")
