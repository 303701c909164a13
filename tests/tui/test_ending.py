"""How the app exits on a key, a signal or an internal error, tested on a real terminal."""

from __future__ import annotations

import os
import select
import signal
import sys
from pathlib import Path
from time import sleep

import pexpect
import pytest

from playground.session.journal import journal
from playground.session.journal.last_session import left

RUN = """
import sys
from playground.tui.launch import run
{before}
sys.exit(run({name!r}, {resume}, until={until}))
"""
SIZE = {"COLUMNS", "LINES"}  # those of pytest-xdist would count more than the terminal
ON, OFF = "\x1b[?1049h", "\x1b[?1049l"  # the alternate screen
MOUSE_OFF = "\x1b[?1000l"
BROKEN = """
from playground.tui.screens.play import Play
def sync(self, *steps, sync=Play.sync, **more):
    sync(self, *steps, **more)
    if self.opened.session.state.step:
        raise RuntimeError("boom [red]")
Play.sync = sync
"""

GONE = """
from textual.drivers._writer_thread import WriterThread
def some(self):
    for _ in range(50):
        self._file.write(self._queue.get())
        self._file.flush()
WriterThread.run = some
from playground.tui import signals
signals.GRACE = 0.2
"""
"""Ends the writer thread, as happens when the terminal is closed."""


def start(
    name: str | None = "consensus/px_duel",
    before: str = "",
    resume: bool = False,
    until: int | None = None,
) -> pexpect.spawn[str]:
    """Start the app on its own pseudo-terminal."""
    until = 0 if name == "consensus/px_duel" else until  # from its beginning
    script = RUN.format(name=name, before=before, resume=resume, until=until)
    root = str(Path(__file__).parents[2])
    known = {name: value for name, value in os.environ.items() if name not in SIZE}
    env = known | {"PYTHONPATH": root, "TERM": "xterm-256color"}
    child = pexpect.spawn(
        sys.executable, ["-c", script], env=env, dimensions=(40, 120), encoding="utf-8", timeout=60
    )
    return child


def ended(child: pexpect.spawn[str]) -> tuple[str, int | None]:
    """Return the app's remaining output and its exit status."""
    child.expect(pexpect.EOF)
    child.close()
    return child.before or "", child.exitstatus


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGHUP])
def test_a_signal_restores_the_terminal(number: signal.Signals) -> None:
    child = start()
    child.expect_exact("narration")
    child.kill(number)
    printed, status = ended(child)
    assert OFF in printed and MOUSE_OFF in printed
    assert status == 128 + number


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGHUP])
def test_a_signal_ends_an_app_that_is_blocked_on_a_closed_terminal(
    number: signal.Signals,
) -> None:
    child = start("detectors/heartbeat", before=GONE)
    child.expect_exact(" help")
    child.send("s" * 200)
    read(child, quiet=1)
    child.kill(number)
    assert ended(child)[1] == 128 + number
    found = left()
    assert found is not None and found.steps > 30


def test_q_leaves_with_status_0() -> None:
    child = start()
    child.expect_exact("narration")
    child.send("q")
    printed, status = ended(child)
    assert OFF in printed and status == 0


def test_frames_are_drawn_and_texts_copied_in_tmux_after_a_login_without_utf_8(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "tmux").write_text(f"#!/bin/sh\ncat > {tmp_path}/copied\n")
    (tmp_path / "tmux").chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    monkeypatch.setenv("TMUX", "there")
    monkeypatch.setenv("PYTHONIOENCODING", "latin-1")
    child = start()
    child.expect_exact("╭─")
    child.expect_exact("narration")
    child.send(" Y")
    child.expect_exact("copied")
    child.send("q")
    assert ended(child)[1] == 0
    assert (tmp_path / "copied").read_text() == "Accept p1>a1 n=(1,p1) value=A"


def test_an_internal_error_writes_a_crash_report_and_prints_one_line(home: Path) -> None:
    child = start(before=BROKEN)
    child.expect_exact("narration")
    child.send(" ")
    printed, status = ended(child)
    after = printed.rpartition(OFF)[2]
    assert status == 3
    assert "playground: internal error; the details are in" in " ".join(after.split())
    assert "Traceback" not in after
    [file] = home.rglob("crash-*.txt")
    assert "RuntimeError: boom [red]" in file.read_text(encoding="utf-8")


def test_kill_9_loses_nothing_and_the_run_can_be_resumed() -> None:
    child = start()
    child.expect_exact("narration")
    child.send(" ")
    child.expect_exact("1 of 11")
    child.send("x")
    child.expect_exact("drop m7")
    child.kill(signal.SIGKILL)
    child.wait()
    child.close()
    found = left()
    assert found is not None and found.title == "Dueling leaders"
    again = start(None, resume=True)
    again.expect_exact("drop m7")
    again.send("q")
    assert ended(again)[1] == 0
    playback = journal.resume(found.path).playback
    assert playback is not None and playback.done == 1


def read(child: pexpect.spawn[str], quiet: float = 0.5) -> int:
    """Return the number of bytes printed before `quiet` seconds of silence."""
    count = 0
    while select.select([child.child_fd], [], [], quiet)[0]:
        count += len(os.read(child.child_fd, 1 << 16))
    return count


@pytest.mark.slow
def test_no_frames_queue_for_a_terminal_that_does_not_take_them() -> None:
    child = start("detectors/heartbeat")
    child.expect_exact(" help")
    read(child)
    child.send("+" * 8 + "r")  # 200 steps in a second
    sleep(3)
    child.send("r")
    assert 10_000 < read(child) < 130_000  # of which the system keeps 64 kB
    child.send("q")
    assert ended(child)[1] == 0


@pytest.mark.parametrize(("until", "part"), [(2, "3 of 8"), (99, "8 of 8")])
def test_until_selects_a_part_of_a_course(until: int, part: str) -> None:
    child = start("courses/cap", until=until)
    child.expect_exact("40 minutes")
    child.send(" ")
    child.expect_exact(part)
    child.send("q")
    assert ended(child)[1] == 0
