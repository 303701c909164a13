"""No child process imports a module from the working directory."""

import asyncio
import re
import subprocess
import sys
from pathlib import Path

import pytest

from playground.checking.model_checker.cluster.connection import connect
from playground.maelstrom.runtimes import language_of
from playground.teaching.grading.worker import UNLIMITED, Worker
from playground.tui import worker as screen
from playground.tui.search_job import SearchTask, SessionSnapshot
from playground.web.server.child import run_child
from tests.cli.running import ROOT, environment
from tests.helpers import session
from tests.systems import posix_only

NAMES = {*sys.stdlib_module_names, "msgspec", "playground", "psutil", "sitecustomize", "textual"}

STARTERS = {
    "children.py",
    "maelstrom/runtimes.py",  # runs shims as scripts, and probes a program's own interpreter
    "extras.py",  # only suggests pip, with -P
    "web/site/runtime.py",  # runs pip, with -P
}


def scatter(folder: Path, names: set[str]) -> None:
    for name in names:
        (folder / f"{name}.py").write_text(f"open('{name}.ran', 'w').close()")


def grade() -> None:
    worker = Worker()
    assert worker.run(int, UNLIMITED) == 0
    worker.close()


def use_cluster() -> None:
    with connect("local") as cluster:  # `fuzz --jobs` has the same workers
        assert cluster.workers


async def search_from_screen() -> None:
    worker, task = screen.ChildWorker(), SearchTask(SessionSnapshot.of(session("consensus/paxos")))
    assert (await worker.ask(task)).kind == "valence"
    await worker.close()


async def serve() -> None:
    start = {"arrival": {"width": 80, "height": 24}}
    async with run_child("audience", start, Path.cwd()) as child:
        assert await anext(child.messages())


def probe_program() -> None:
    Path("node").write_text(f"#!{sys.executable}\n")
    Path("node").chmod(0o755)
    assert language_of(Path("node").absolute()) == "Python"


@pytest.mark.parametrize(
    "start",
    [
        grade,
        use_cluster,
        pytest.param(probe_program, marks=posix_only),
        *(pytest.param(each, marks=pytest.mark.slow) for each in (search_from_screen, serve)),
    ],
)
def test_a_child_leaves_the_working_directory_alone(start, tmp_path, monkeypatch):
    scatter(tmp_path, NAMES)
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(sys, "path", list(filter(None, sys.path)))
    if running := start():
        asyncio.run(running)
    assert not list(tmp_path.glob("*.ran"))


@pytest.mark.slow
@pytest.mark.parametrize("options", [["-m"], ["-P", "-m"]])
def test_so_does_python_m_playground_with_its_workers(tmp_path, options):
    probe = "import runpy, sys; print(*sys.modules)"  # Python needs these before any of our code
    early = subprocess.run([sys.executable, "-c", probe], capture_output=True, text=True).stdout
    scatter(tmp_path, NAMES if "-P" in options else NAMES - {"playground", *early.split()})
    command = [sys.executable, *options, "playground", "search", "paxos", "--cluster", "local"]
    command += ["--timers", "1", "--time", "300"]  # a cluster's default limit is in wall time
    done = subprocess.run(command, cwd=tmp_path, env=environment(), capture_output=True, text=True)
    assert "Complete" in done.stdout and not list(tmp_path.glob("*.ran"))


def test_the_package_loads_no_other_module_before_its_main_corrects_the_path():
    probe = (
        "import os, runpy, sys; early = {*sys.modules}; import playground; "
        "print(*{name.partition('.')[0] for name in {*sys.modules} - early})"
    )
    command = [sys.executable, "-S", "-c", probe]  # of what `site` may load, only `os` is certain
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=True)
    assert done.stdout.split() == ["playground"]


def test_python_is_started_in_no_other_way():
    other_way = re.compile(
        r"sys\.executable|(import|from) multiprocessing|ProcessPool|LocalCluster"
    )
    files = (path for path in (ROOT / "playground").rglob("*.py") if "shims" not in path.parts)
    found = [path for path in files if other_way.search(path.read_text(encoding="utf-8"))]
    assert {path.relative_to(ROOT / "playground").as_posix() for path in found} == STARTERS
