"""Starts the screen in a terminal of its own, and waits for its end."""

import os
import sys
from pathlib import Path

import pexpect

from tests.tui.driver import PATIENCE

RUN = """
import sys
from playground.tui.launch import run
{before}
sys.exit(run({name!r}, {resume}, until={until}))
"""


SIZE = {"COLUMNS", "LINES"}  # those of pytest-xdist would count more than the terminal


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
        sys.executable,
        ["-c", script],
        env=env,
        dimensions=(40, 120),
        encoding="utf-8",
        timeout=PATIENCE,
    )
    return child


def ended(child: pexpect.spawn[str]) -> tuple[str, int | None]:
    """Return the app's remaining output and its exit status."""
    child.expect(pexpect.EOF)
    child.close()
    return child.before or "", child.exitstatus
