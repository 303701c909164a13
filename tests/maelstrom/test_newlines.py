"""A message without its newline is named as such, and one whose newline comes later is accepted."""

from pathlib import Path

import pytest

from playground.testing import fuzz, load
from playground.text.errors import BadInput
from tests.maelstrom.programs import echo_program, opened, violations

UNENDED = 'n0 wrote to stdout without ending the line: {"src": "n0"'

TIMER = """
import threading, time
def tick():
    while True: time.sleep(0.3)
threading.Thread(target=tick, daemon=True).start()
"""

FORGETS = """
def print(text, flush):
    os.write(1, text.encode() + (b"" if "KIND" in text else b"\\n"))
"""

IN_PIECES = """
def print(text, flush):
    if "init_ok" in text:
        text = text.replace(" ", " " * 20_000)
    middle = text.index("}") + 1
    for piece, pause in (text[:middle], 1.5), (text[middle:], 0.1), ("\\n", 0):
        os.write(1, piece.encode())
        time.sleep(pause)
"""

STOPS = """
def print(text, flush):
    import signal, subprocess
    os.write(1, text.encode())
    subprocess.Popen(f"sleep 3; kill -CONT {os.getpid()}", shell=True)
    os.kill(os.getpid(), signal.SIGSTOP)
    os.write(1, b"\\n")
"""

IN_BOTH_TIMES = pytest.mark.parametrize("real_time", [False, True])


def write_program(printing: str) -> Path:
    program = echo_program()
    program.write_text(TIMER + printing + program.read_text())
    return program


@IN_BOTH_TIMES
def test_init_ok_without_a_newline(real_time: bool) -> None:
    with pytest.raises(BadInput, match=UNENDED):
        opened(write_program(FORGETS.replace("KIND", "init_ok")), nodes=1, real_time=real_time)


@IN_BOTH_TIMES
def test_a_later_reply_without_a_newline(real_time: bool) -> None:
    program = write_program(FORGETS.replace("KIND", "echo_ok"))
    session = opened(program, "echo", "ask c0 echo echo=1", "finish", nodes=1, real_time=real_time)
    assert violations(session)["well_behaved"].startswith(UNENDED)


@pytest.mark.slow
def test_a_timed_run_names_the_newline() -> None:
    protocol = load(f"node:echo:{write_program(FORGETS.replace('KIND', 'echo_ok'))}")
    found = fuzz(protocol, steps=1, setup={"nodes": 1, "real_time": True}).violation
    assert found.why.startswith(UNENDED)


@IN_BOTH_TIMES
def test_a_line_may_come_in_pieces(real_time: bool) -> None:
    assert violations(opened(write_program(IN_PIECES), nodes=1, real_time=real_time)) == {}


def test_a_node_that_is_held_up_before_its_newline_is_not_blamed() -> None:
    assert violations(opened(write_program(STOPS), nodes=1, real_time=True)) == {}
