"""A program that misbehaves gets one sentence, and the session survives."""

import os
import subprocess
import sys
from pathlib import Path

import psutil
import pytest

from playground.maelstrom.process import LIMITS
from playground.text.errors import BadInput
from tests.cli.running import environment
from tests.maelstrom.programs import echo_program, opened, violations, wait_for_end

ASK = "ask c0 echo echo=bad", "deliver *"


@pytest.mark.parametrize(
    ("action", "sentence"),
    [
        ("print('got it', flush=True)", "printed `got it` to stdout, which is not JSON; log to"),
        ("print('\\x1b[2J', flush=True)", "printed ` [2J` to stdout"),
        ("print('{}'); continue", "wrote to stdout without flushing it"),
        ("print('{}', end='', flush=True); continue", "wrote to stdout without ending the line"),
        ("sys.exit(3)", "exited with status 3"),
        ("body['nothing']", "exited with status 1: KeyError: 'nothing'"),
        ("os.abort()", "was killed by a signal"),
        ("os.close(1); continue", "closed its output"),
        ("while True: pass", "computed for 0.2 s without waiting (an endless loop?)"),
        ("while True: print('x', file=sys.stderr)", "computed for 0.2 s"),
        ("os.read(os.pipe()[0], 1)", "blocked in a call that virtual time does not cover"),
        ("while True: send('c0', type='x')", "sent over 2,000 messages in one event"),
        ("send('c0', type='x', x='x' * 10**7)", "wrote over 4 MB to stdout in one event"),
        ("me = ''; send('c0', type='x'); continue", 'sent x with "src": "", which is not a node'),
        ("send('n9', type='x')", "sent x to `n9`, which is not a node"),
    ],
)
def test_misbehaviour_is_a_violation_that_can_be_undone(
    action: str, sentence: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    program = echo_program("if body['echo'] == 'bad':\n    " + action)
    session = opened(program, nodes=1)
    with monkeypatch.context() as patch:
        patch.setattr(LIMITS, "cpu_seconds", 0.2 if "computed" in sentence else 60)
        patch.setattr(LIMITS, "blocked_seconds", 0.3 if sentence.startswith(("bl", "cl")) else 60)
        for line in ASK:
            session.execute(line)
    assert violations(session)["well_behaved"].startswith(f"n0 {sentence}")
    for line in ("undo 2", "ask c0 echo echo=good", "finish"):
        session.execute(line)
    assert violations(session) == {}


@pytest.mark.parametrize(
    ("source", "sentence"),
    [
        ("print('Starting', flush=True); input(); input()", "n0 printed `Starting`"),
        ("import sys\nfor _ in sys.stdin: print('{}')", "n0 wrote to stdout without flushing it"),
        ("input(); input()", "n0 did not answer init with init_ok"),
        ("import time\nwhile True: time.sleep(1)", "n0 did not answer init"),
        ("def broken(", "n0 exited with status 1: SyntaxError"),
        ("", "n0 exited with status 0"),
    ],
)
def test_a_program_that_cannot_start_is_explained(source: str, sentence: str) -> None:
    Path("node.py").write_text(source)
    with pytest.raises(BadInput, match=sentence):
        opened(Path("node.py").resolve(), nodes=1)


def test_a_line_longer_than_a_pipe_arrives() -> None:
    session = opened(echo_program(), "echo", f"ask c0 echo echo={'x' * 300_000}", nodes=1)
    session.execute("run fifo 2")
    assert len(session.state.requests[-1].reply.result) == 300_000


def test_nodes_that_answer_each_other_for_ever_are_a_storm() -> None:
    program = echo_program("send('n1' if me == 'n0' else 'n0', type='ping')")
    session = opened(program, "echo", *ASK, "finish", nodes=2)
    assert "a message storm" in violations(session)["quiescent"]


def test_a_replay_that_differs_refuses_the_step_and_keeps_the_past() -> None:
    program = echo_program("""
        with open(__file__ + ".count", "a") as file:
            file.write("x")
        body["echo"] = os.path.getsize(file.name)
    """)
    session = opened(program, "echo", *ASK, *ASK, "undo 3", "ask c0 echo echo=other", nodes=1)
    world = session.world
    with pytest.raises(
        BadInput, match=r'not deterministic.*input 2 \(echo\).*"echo": 3.*"echo": 1'
    ):
        session.execute("deliver echo c0>n0")
    assert session.world == world
    session.execute("goto b1")


def test_an_edit_during_a_session_is_not_blamed_on_nondeterminism() -> None:
    session = opened(echo_program(), "echo", *ASK, "undo 2", nodes=1)
    Path("node.py").write_text("")
    session.execute("ask c0 echo echo=other")
    with pytest.raises(BadInput, match="has been edited since it was opened"):
        session.execute("deliver *")


def test_no_process_or_directory_outlives_a_killed_playground() -> None:
    """Not even a program that spins, or its own child."""
    program = echo_program("""
        import subprocess
        subprocess.Popen(["sleep", "600"])
        with open(__file__ + ".spins", "w") as file: file.write(os.getcwd())
        while True: pass
    """)
    os.mkfifo("node.py.spins")
    command = [sys.executable, "-m", "playground", "node", str(program), "-wecho", "--nodes=1"]
    with subprocess.Popen(command, env=environment(), stdout=subprocess.DEVNULL) as playground:
        directory = Path(Path("node.py.spins").read_text())
        children = psutil.Process(playground.pid).children(recursive=True)
        playground.kill()
    assert len(children) == 4  # the watchdog, the cleaner, the node, and its child
    wait_for_end(children)
    assert not directory.parent.exists()


def test_a_silent_program_with_a_timer_is_asked_whether_it_flushes() -> None:
    program = echo_program()
    timer = "import threading as t; t.Timer(20, int).start(); t.Timer(3600, int).start()\n"
    program.write_text(timer + program.read_text().replace(", flush=True", ""))
    with pytest.raises(BadInput, match="did not answer init with init_ok; is stdout flushed"):
        opened(program, nodes=1)


def test_topology_ok_may_not_repeat_the_topology():
    program = echo_program("send(src, **body | dict(type='topology_ok', in_reply_to=2))")
    with pytest.raises(BadInput, match='topology_ok that has the key "topology"'):
        opened(program, "broadcast", nodes=1)
