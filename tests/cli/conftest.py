"""Fixtures that run the command line, in this process where that makes no difference."""

import pickle
from pathlib import Path

import pytest

from playground.cli.run import run
from playground.teaching.grading import jobs
from playground.teaching.grading.worker import Worker
from tests.cli.running import Cli, Ran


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


@pytest.fixture
def grading_here(monkeypatch: pytest.MonkeyPatch) -> None:
    """Grade in this process, without limits on time and memory. Jobs and results are pickled."""

    def run_job(_worker, job, _limits):
        result = pickle.loads(pickle.dumps(job))()
        return pickle.loads(pickle.dumps(result))

    monkeypatch.setattr(Worker, "run", run_job)
    # A worker's cache would end with its command, and tests edit a challenge between two.
    monkeypatch.setattr(jobs, "_load_task", jobs._load_task.__wrapped__)


@pytest.fixture
def echo(cli: Cli, tmp_path: Path) -> Path:
    """A user's protocol, created from the template."""
    cli("new", "protocol", tmp_path / "my_echo")
    return tmp_path / "my_echo.py"


@pytest.fixture
def echo_wrong(echo: Path) -> Path:
    """The template protocol with a bug: the server sends a wrong reply."""
    text = echo.read_text(encoding="utf-8")
    slip = text.replace("self.send(Reply(text), to=src)", 'self.send(Reply("no"), to=src)')
    assert slip != text
    echo.write_text(slip, encoding="utf-8")
    return echo
