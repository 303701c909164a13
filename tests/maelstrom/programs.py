"""Small programs for tests, and sessions in which they run."""

import sys
from pathlib import Path
from textwrap import dedent, indent
from typing import Any

import psutil

from playground.maelstrom import reactions
from playground.session.session import Session
from playground.testing import load

EXAMPLES = Path(reactions.__file__).parent / "examples"


ECHO = """\
import json, os, sys, time

def send(dest, **body):
    print(json.dumps({{"src": me, "dest": dest, "body": body}}), flush=True)

for line in sys.stdin:
    request = json.loads(line)
    me, src, body = request["dest"], request["src"], request["body"]
    if body["type"] == "init":
        send(src, type="init_ok", in_reply_to=body["msg_id"])
        continue
{action}
    if body["type"] == "echo":
        send(src, type="echo_ok", in_reply_to=body["msg_id"], echo=body["echo"])
"""


def echo_program(action: str = "pass", name: str = "node.py") -> Path:
    """Write an echo server that runs `action` for each message after init."""
    path = Path(name).resolve()
    path.write_text(ECHO.format(action=indent(dedent(action), "    ")))
    return path


def opened(program: str | Path, workload: str = "echo", *lines: str, **setup: Any) -> Session:
    """Open an example, or a program with an absolute path, and execute commands."""
    session = Session(load(f"node:{workload}:{EXAMPLES / program}"), setup)
    for line in lines:
        session.execute(line)
    return session


def wait_for_end(processes: list[psutil.Process]) -> None:
    """If one lives on, the test's time limit ends the wait."""

    def is_running(process: psutil.Process) -> bool:
        try:
            return process.status() != psutil.STATUS_ZOMBIE
        except psutil.NoSuchProcess:
            return False

    while any(map(is_running, processes)):
        psutil.wait_procs(processes, timeout=0.05)


def counts(session: Session) -> dict[str, int]:
    return dict(session.protocol.module.program.counts)


def violations(session: Session) -> dict[str, str]:
    return {broken.property: broken.why for broken in session.state.broken}


def wrap(program):
    wrapper = Path("run").resolve()
    wrapper.write_text(f"#!/bin/sh\nexec '{sys.executable}' '{program}'\n")
    wrapper.chmod(0o755)
    return wrapper


ASKS_FOR_A_TIMESTAMP = 'if src[0] == "c": send("-".join(["lin", "tso"]), type="ts", msg_id=1)'


WRONG_ONCE = """
    once = os.path.join(os.path.dirname(__file__), "once")  # outlasts the run
    if not os.path.exists(once):
        open(once, "w").close()
        body["echo"] = "wrong"
"""
