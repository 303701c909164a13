"""What the first screen loads, tested on a real terminal."""

import os
import subprocess
import sys
from pathlib import Path
from time import monotonic, sleep

import pexpect
import pytest

from tests.cli.running import environment
from tests.systems import posix_only
from tests.tui.driver import PATIENCE, on_screen, playing

WATCHED = """
import gc, sys
from pathlib import Path
from textual.app import App
from playground.cli import main

def collect():
    assert gc.isenabled()
    Path({settled!r}).write_text(" ".join(sys.modules))

def display(self, screen, drawn, display=App._display):
    display(self, screen, drawn)
    if drawn is not None and not Path({first!r}).exists():
        Path({first!r}).write_text(" ".join(sys.modules))

App._display = display
gc.collect = collect
sys.argv[1:] = {arguments!r}
main()
"""
"""Records the imported modules at the first frame, and at the collection after the warm-up."""


def modules(noted: Path) -> set[str]:
    until = monotonic() + PATIENCE
    while not (noted.exists() and noted.read_text(encoding="utf-8")):
        assert monotonic() < until
        sleep(0.05)
    return set(noted.read_text(encoding="utf-8").split())


@posix_only
@pytest.mark.parametrize("arguments", [["px_duel"], []])
def test_what_the_first_screen_does_not_need_is_loaded_after_it(
    tmp_path: Path, arguments: list[str]
) -> None:
    first, settled = tmp_path / "first", tmp_path / "settled"
    script = WATCHED.format(first=str(first), settled=str(settled), arguments=arguments)
    root = str(Path(__file__).parents[2])
    child = pexpect.spawn(
        sys.executable,
        ["-c", script],
        env=os.environ | {"PYTHONPATH": root, "TERM": "xterm-256color"},
        dimensions=(40, 120),
        encoding="utf-8",
        timeout=PATIENCE,
    )
    child.expect_exact(" help")
    later = {
        "typer",
        "playground.checking.model_checker.engine",
        "playground.tui.dialogs.form_screen",
        "playground.tui.screens.compare",
    }
    assert modules(first) & later == set()
    assert modules(settled) & later == later - {"typer"}
    child.sendcontrol("q")
    child.expect(pexpect.EOF)
    child.close()
    assert child.exitstatus == 0


@pytest.mark.parametrize(
    ("screen", "needless"),
    [("menu", "playground.protocol"), ("play", "playground.protocol.consistency")],
)
def test_a_first_screen_does_not_import_what_only_protocols_need(
    screen: str, needless: str
) -> None:
    code = (
        f"import playground.tui.launch, playground.tui.screens.{screen}, sys; print(*sys.modules)"
    )
    done = subprocess.run(
        [sys.executable, "-c", code], env=environment(), capture_output=True, text=True, check=True
    )
    assert needless not in done.stdout.split()


@on_screen
async def test_a_scenario_opens_at_its_start_step_and_earlier_steps_can_be_undone() -> None:
    async with playing(until=None) as d:
        assert " · 4 of 11" in d.text() and "a1 refuses" in d.text()
        await d.press("U", "U")
        assert " · 1 of 11" in d.text()
    async with playing(until=1) as d:
        assert " · 1 of 11" in d.text()
