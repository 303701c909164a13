"""How the app exits on a key, a signal or an internal error, tested on a real terminal."""

import os
import signal
import sys
from pathlib import Path
from time import monotonic, sleep

import pytest

from playground.session.journal import journal
from playground.session.journal.last_session import find_latest
from tests.systems import posix_only
from tests.tui.driver import PATIENCE
from tests.tui.reports import take_reports
from tests.tui.terminals import ended, start

pytestmark = posix_only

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

NO_SCREEN = """
from playground.tui.screens.play import Play
Play.__init__ = lambda *_: 1 / 0
"""

GONE = """
import os, threading
from textual.drivers._writer_thread import WriterThread
def write(self, text, write=WriterThread.write):
    if "event 3 " in text:
        os.write(1, b"blocked")
        while True:
            threading.Event().wait(0.05)
    write(self, text)
WriterThread.write = write
from playground.tui import signals
signals.GRACE_SECONDS = 0.2
"""
"""Blocks the event loop at the third step, as the full queue of a closed terminal does.

The test signals just as this wait begins. Python may then not run the handler until the wait ends,
so it is a series of short ones.
"""

PATIENT = """
from playground.tui import signals
signals.GRACE_SECONDS = 150
"""
"""Leaves a busy machine the time to exit cleanly."""

TICKING = """
from itertools import count
from pathlib import Path
from playground.tui.gestures.auto_run import AutoRun
def tick(self, tick=AutoRun._tick, ticks=count()):
    tick(self)
    if next(ticks) == 60:
        Path("ticked").touch()
AutoRun._tick = tick
"""
"""Creates a file when a live run has had 60 occasions to draw a frame."""


@pytest.mark.parametrize("name", ["SIGTERM", "SIGHUP"])
def test_a_signal_restores_the_terminal(name: str) -> None:
    number = signal.Signals[name]
    child = start(before=PATIENT)
    child.expect_exact(" help")
    child.kill(number)
    printed, status = ended(child)
    assert OFF in printed and MOUSE_OFF in printed
    assert status == 128 + number


@pytest.mark.parametrize("name", ["SIGTERM", "SIGHUP"])
def test_a_signal_ends_an_app_that_is_blocked_on_a_closed_terminal(name: str) -> None:
    number = signal.Signals[name]
    child = start("detectors/heartbeat", before=GONE)
    child.expect_exact(" help")
    child.send("sss")
    child.expect_exact("blocked")
    child.kill(number)
    assert ended(child)[1] == 128 + number
    found = find_latest()
    assert found is not None and found.steps == 3


@pytest.mark.skipif(sys.platform != "linux", reason="only Linux can poll a terminal")
def test_the_app_ends_when_its_terminal_closes_although_its_parent_gets_the_signal() -> None:
    as_make = """
import os, signal
if os.fork():
    signal.signal(signal.SIGHUP, signal.SIG_IGN)
    os.wait()
    os._exit(7)
"""
    child = start(before=as_make)
    child.expect_exact(" help")
    child.ptyproc.fileobj.close()
    assert os.waitstatus_to_exitcode(os.waitpid(child.pid, 0)[1]) == 7
    child.ptyproc.terminated = child.ptyproc.closed = child.closed = True


def test_frames_are_drawn_and_texts_copied_in_tmux_after_a_login_without_utf_8(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "tmux").write_text(f"#!/bin/sh\ncat > {tmp_path}/copied\n")
    (tmp_path / "tmux").chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    monkeypatch.setenv("TMUX", "there")
    monkeypatch.setenv("PYTHONIOENCODING", "latin-1")
    child = start()
    child.expect_exact("──")
    child.expect_exact(" help")
    child.send(" Y")
    child.expect_exact("asked the terminal")
    child.send("q")
    assert ended(child)[1] == 0
    assert (tmp_path / "copied").read_text() == "Accept p1>a1 n=(1,p1) value=A"


def test_an_internal_error_leaves_the_session_open_and_is_mentioned_at_the_end(home: Path) -> None:
    child = start(before=BROKEN)
    child.expect_exact(" help")
    child.send(" ")
    child.expect_exact("internal error; see ~/")
    child.send("Uq")
    printed, status = ended(child)
    after = printed.rpartition(OFF)[2]
    assert status == 0
    assert "continued after an internal error; the details are in" in " ".join(after.split())
    [report] = take_reports(home)
    assert report.count("RuntimeError: boom [red]") == 1


def test_an_app_that_cannot_start_writes_a_crash_report_and_prints_one_line(home: Path) -> None:
    printed, status = ended(start(before=NO_SCREEN))
    after = printed.rpartition(OFF)[2]
    assert status == 3
    assert "playground: internal error; the details are in" in " ".join(after.split())
    assert "Traceback" not in after
    [report] = take_reports(home)
    assert "ZeroDivisionError" in report


def test_a_run_is_resumed_after_kill_9_and_q_then_exits_with_status_0() -> None:
    child = start()
    child.expect_exact(" help")
    child.send(" ")
    child.expect_exact("1 of 11")
    child.send("x")
    child.expect_exact("was lost")
    child.kill(signal.SIGKILL)
    child.wait()
    child.close()
    found = find_latest()
    assert found is not None and found.title == "Dueling leaders"
    again = start(None, resume=True)
    again.expect_exact("was lost")
    again.send("q")
    printed, status = ended(again)
    assert OFF in printed and status == 0
    playback = journal.resume(found.path).playback
    assert playback is not None and playback.position == 1


@pytest.mark.slow
def test_no_frames_queue_for_a_terminal_that_does_not_take_them(home: Path) -> None:
    child = start("detectors/heartbeat", before=TICKING)
    child.expect_exact(" help")
    child.send("+" * 8 + "r")  # 200 steps in a second
    deadline = monotonic() + PATIENCE
    while not (home / "ticked").exists():
        assert monotonic() < deadline, "the run is blocked"
        sleep(0.05)
    child.send("rq")
    printed, status = ended(child)
    assert 10_000 < len(printed.encode()) < 130_000  # of which the system keeps 64 kB
    assert status == 0


@pytest.mark.parametrize(("until", "part"), [(2, "3 of 8"), (99, "8 of 8")])
def test_until_selects_a_part_of_a_course(until: int, part: str) -> None:
    child = start("courses/cap", until=until)
    child.expect_exact("40 minutes")
    child.send(" ")
    child.expect_exact(part)
    child.send("q")
    assert ended(child)[1] == 0


def test_plain_keys_are_requested_and_an_x10_mouse_report_is_ignored() -> None:
    child = start("paxos")
    child.expect_exact(" help")
    assert "\x1b[>25u" not in child.before
    os.write(child.child_fd, b"\x1b[MC\x8eq\x1b[MC\xe0qx")  # here q is a row, and no key
    child.expect_exact("was lost")
    child.send("q")
    assert ended(child)[1] == 0


def test_a_failure_of_the_input_thread_is_an_internal_error(home: Path) -> None:
    broken = """
from textual._xterm_parser import XTermParser
XTermParser.parse_mouse_code = lambda *_: 1 / 0
"""
    child = start(before=broken)
    child.expect_exact(" help")
    child.send("\x1b[<0;1;1M")
    printed, status = ended(child)
    assert status == 3 and "internal error" in printed and "Traceback" not in printed
    assert "--resume" not in printed  # without a move, it would continue another run
    [report] = take_reports(home)
    assert "ZeroDivisionError" in report


@pytest.mark.parametrize(("term", "is_marked"), [("xterm", True), ("xterm-256color", False)])
def test_with_16_colours_the_selected_message_has_signs(term: str, is_marked: bool) -> None:
    colours = f"import os; os.environ.update(TERM={term!r}, COLORTERM='')"
    child = start("paxos", before=colours)
    child.expect_exact("deliver")
    child.send("q")
    assert ("◀" in child.before + ended(child)[0]) == is_marked


def test_ctrl_c_quits_the_menu() -> None:
    child = start(None)
    child.expect_exact("quit")
    child.sendcontrol("c")
    assert ended(child)[1] == 0
