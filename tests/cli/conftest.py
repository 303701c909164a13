"""Fixtures that run the command line, in this process where that makes no difference."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any, NamedTuple

import pytest

from playground.cli.run import run

ROOT = Path(__file__).parents[2]


class Ran(NamedTuple):
    status: int
    out: str
    err: str

    @property
    def json(self) -> Any:
        return json.loads(self.out)


Cli = Callable[..., Ran]


@pytest.fixture
def cli(capfd: pytest.CaptureFixture[str]) -> Cli:
    """Run a command line in this process, without a terminal."""

    def call(*arguments: str | Path) -> Ran:
        words = [str(a) for a in arguments]
        if words[:1] in (["search"], ["fuzz"]) and "--time" not in words:
            words[1:1] = ["--time", "150"]  # so that a slow machine gives the same verdict
        status = run(words)
        out, err = capfd.readouterr()
        return Ran(status, out, err)

    return call


def environment(**more: str) -> dict[str, str]:
    # Without bytecode, each process would spend most of its time compiling.
    dropped = ("NO_COLOR", "TERM", "COLUMNS", "PYTHONDONTWRITEBYTECODE")
    kept = {k: v for k, v in os.environ.items() if k not in dropped}
    return kept | {"PYTHONPATH": str(ROOT), "TERM": "xterm-256color"} | more


def process(*arguments: str, cwd: Path | None = None, **env: str) -> Ran:
    """Run a command line in a new process, without a terminal."""
    done = subprocess.run(
        [sys.executable, "-m", "playground", *arguments],
        cwd=cwd, env=environment(**env), capture_output=True, text=True, stdin=subprocess.DEVNULL,
        check=False,
    )  # fmt: skip
    return Ran(done.returncode, done.stdout, done.stderr)


@pytest.fixture
def echo(cli: Cli, tmp_path: Path) -> Path:
    """A user's protocol, created from the template."""
    cli("new", "protocol", tmp_path / "my_echo")
    return tmp_path / "my_echo.py"


@pytest.fixture
def echo_wrong(echo: Path) -> Path:
    """The template protocol with a bug: the server sends a wrong reply."""
    text = echo.read_text(encoding="utf-8")
    slip = text.replace("self.send(Answer(text), to=src)", 'self.send(Answer("no"), to=src)')
    assert slip != text
    echo.write_text(slip, encoding="utf-8")
    return echo
