"""Long work shows a progress bar on a terminal, and the bar disturbs no other output."""

import sys
from pathlib import Path
from typing import Any

import pexpect
import pytest

from playground.cli.progress_bar import ProgressBar
from tests.cli.running import Cli, environment
from tests.systems import posix_only

SHOW_CURSOR = "\x1b[?25h"
ERASE_LINE = "\x1b[2K"


def spawn(*body: str, delay: float = 0, redirect: str = "", shell: str = "-c", **env: str) -> Any:
    """Run statements under a bar, on a terminal. `input()` is work that ends when a test says."""
    setup = f"import sys; from playground.cli import progress_bar as p; p.DELAY_SECONDS = {delay}"
    code = f"{setup}\nwith p.ProgressBar('working') as bar: {'; '.join(body)}"
    return pexpect.spawn(
        "sh", [shell, f'exec "$0" -c "$1" {redirect}', sys.executable, code],
        env=environment(NO_COLOR="1", **env), encoding="utf-8", timeout=60,
    )  # fmt: skip


def finish(screen: Any) -> str:
    """End the work, and return the output that no `expect` has consumed."""
    screen.sendline()
    return str(screen.read())


@posix_only
def test_the_bar_appears_during_one_long_call_and_is_erased() -> None:
    screen = spawn("input()", "bar.update('files', 3, 7)", "input()")
    screen.expect(r"working [^\r]* \d:\d\d:\d\d\x1b")
    screen.sendline()
    screen.expect(r"files [^\r]* 3/7")
    ending = finish(screen)
    assert SHOW_CURSOR in ending
    assert ending.endswith(ERASE_LINE)


@posix_only
def test_ctrl_c_restores_the_cursor_before_the_error() -> None:
    screen = spawn("input()")
    screen.expect("working")
    screen.sendintr()
    screen.expect("Traceback")
    assert SHOW_CURSOR in screen.before
    assert screen.before.endswith(ERASE_LINE)


@posix_only
@pytest.mark.parametrize("stream", ["stdout", "stderr"])
def test_a_line_takes_the_place_of_the_bar_unchanged(stream: str) -> None:
    line = "[bold] a\tb " * 20
    screen = spawn("input()", f"print({line!r}, file=sys.{stream})")
    screen.expect("working")
    assert f"{ERASE_LINE}{line}\r\n" in finish(screen)


@posix_only
def test_redirected_output_stays_in_its_file(tmp_path: Path) -> None:
    screen = spawn("input()", "print('result')", redirect=f"> '{tmp_path}/out'")
    screen.expect("working")
    assert "result" not in finish(screen)
    assert (tmp_path / "out").read_text() == "result\n"


@posix_only
def test_the_bar_makes_way_for_a_prompt_and_returns() -> None:
    screen = spawn(
        "from playground.cli import confirm",
        "from types import SimpleNamespace", "input()",
        "confirm._ask_consent(SimpleNamespace(action='run it'))", "input()",
    )  # fmt: skip
    screen.expect("working")
    screen.sendline()
    screen.expect_exact(f"{ERASE_LINE}This would run it")
    screen.expect_exact("[y/N] ")
    screen.sendline("y")
    screen.expect("working")
    assert screen.before.startswith("y\r\n")
    finish(screen)


@posix_only
@pytest.mark.parametrize(
    "setting", [{"delay": 600}, {"TERM": "dumb"}, {"redirect": "2>/dev/null"}], ids=str
)
def test_quick_work_or_no_terminal_means_no_bar(setting: dict[str, Any]) -> None:
    screen = spawn("print(input(), 'done')", **setting)
    assert finish(screen) == "\r\n done\r\n"


@posix_only
def test_a_job_in_the_background_draws_no_bar() -> None:
    screen = spawn("import time; time.sleep(1)", "print('done')", redirect="& wait", shell="-mc")
    assert "working" not in (output := screen.read())
    assert "done" in output


@pytest.fixture
def updates(monkeypatch: pytest.MonkeyPatch) -> list[tuple[Any, ...]]:
    """Return the arguments of all updates of bars."""
    seen: list[tuple[Any, ...]] = []
    monkeypatch.setattr(ProgressBar, "update", lambda _, *state: seen.append(state))
    return seen


@pytest.mark.parametrize(
    ("command", "state"),
    [
        ("simulate paxos --runs 3", ("runs", 2, 3)),
        ("check px_happy px_duel", ("checking files", 1, 2)),
        ("why px_happy", ("looking for the cause",)),
        ("export px_happy --to text", ("exporting",)),
    ],
)
def test_a_command_says_how_far_it_is(
    cli: Cli, updates: list[Any], command: str, state: Any
) -> None:
    assert cli(*command.split()).status == 0
    assert updates[-1] == state


def test_lincheck_has_a_bar(cli: Cli, updates: list[Any], tmp_path: Path) -> None:
    (tmp_path / "history").write_text("C1: |--Wx1--| |--Rx1--|\n")
    assert cli("lincheck", str(tmp_path / "history")).status == 0
    assert updates == [("checking the history",)]


def test_the_parts_of_a_course_are_counted(cli: Cli, updates: list[Any], tmp_path: Path) -> None:
    course = tmp_path / "course.toml"
    course.write_text(
        'title = "Two"\n' + '[[part]]\nminutes = 5\nplay = "consensus/px_happy"\n' * 2
    )
    assert cli("check", str(course)).status == 0
    assert ("checking parts", 1, 2) in updates
    assert cli("export", str(course), "--to", "slides", "-o", str(tmp_path / "out")).status == 0
    assert ("playing parts", 1, 2) in updates
