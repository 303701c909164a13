"""Commands on a real Dask cluster whose parts are killed or suspended, or run other code."""

import gc
import os
import shutil
import signal
import socket
import subprocess
import sys
import threading
import time
from contextlib import suppress
from pathlib import Path

import psutil
import pytest

from playground import testing
from playground.checking.model_checker.cluster import connection
from playground.checking.model_checker.errors import SearchError
from tests.cli.installations import EDITS, edit, install
from tests.cli.running import ROOT, environment, process
from tests.systems import posix_only

pytestmark = posix_only

COMMANDS = {"search": ("search",), "walks": ("search", "--walks", "10000000"), "fuzz": ("fuzz",)}


FAILURES = [
    ("one", "SIGSTOP", "before", "search"),
    ("one", "SIGKILL", "before", "fuzz"),
    ("one", "SIGSTOP", "during", "walks"),
    ("one", "SIGSTOP", "during", "fuzz"),
    ("one", "SIGKILL", "during", "search"),
    ("all", "SIGSTOP", "before", "walks"),
    ("all", "SIGKILL", "before", "search"),
    ("all", "SIGSTOP", "during", "search"),
    ("all", "SIGKILL", "during", "fuzz"),
    ("all", "SIGKILL", "during", "walks"),
    ("scheduler", "SIGSTOP", "before", "fuzz"),
    ("scheduler", "SIGKILL", "before", "walks"),
    ("scheduler", "SIGSTOP", "during", "search"),
    ("scheduler", "SIGKILL", "during", "fuzz"),
    ("scheduler", "SIGKILL", "during", "walks"),
]
"""Each part gets each signal at each moment, and fails during each command."""

ENDLESS = '''
"""Tokens circle forever, and no state recurs.  Handlers sleep, so that a search needs no CPU."""

import os, pathlib, time
from playground.protocol import Input, Message, Model, Role, always, upon

class Go(Input): pass
class Token(Message): n: int

class Node(Role):
    next: str
    seen: int = 1

    @upon(Go)
    def go(self):
        for n in range(4):
            self.send(Token(n), to=self.next)

    @upon(Token)
    def forward(self, src, n):
        time.sleep(0.004)
        if "BUSY_FILE" in os.environ:
            with pathlib.Path(os.environ["BUSY_FILE"]).open("a") as file:
                file.write(".")
        self.seen = (self.seen * 31 + n + 1) % 1000003
        self.send(Token(n), to=self.next)

@always()
def counted(system):
    return all(node.seen >= 0 for node in system.all(Node))

def setup(): return [Node("a", "b"), Node("b", "a")]
def model(nodes): return Model()
def workload(nodes): return [("a", Go())]
'''


class Rig:
    """A scheduler and workers on the loopback interface, each a process without a nanny."""

    def __init__(self, folder: Path) -> None:
        pytest.importorskip("distributed")
        self.folder, self.parts = folder, {}
        self.tasks: list[connection.WorkerTask] = []
        with socket.socket() as free:
            free.bind(("127.0.0.1", 0))
            self.port = free.getsockname()[1]
        self.address = f"tcp://127.0.0.1:{self.port}"

    def start(self, *workers: str, **env: str) -> None:
        """Start the scheduler and these workers, unless they are running."""
        for name in ("scheduler", *workers):
            if name in self.parts and self.parts[name].poll() is None:
                continue
            role = ["worker", self.address, "--nthreads", "1", "--no-nanny"]
            role = ["scheduler", "--port", str(self.port)] if name == "scheduler" else role
            quiet = ["--host", "127.0.0.1", "--dashboard-address", "127.0.0.1:0", "--no-dashboard"]
            log = self.folder / f"{name}.log"
            with log.open("w") as out:
                self.parts[name] = subprocess.Popen(
                    [sys.executable, "-P", "-m", "dask", *role, *quiet], stdout=out, stderr=out,
                    env=environment(BUSY_FILE=str(self.folder / f"{name}.busy"), **env),
                )  # fmt: skip
            while not any(sign in log.read_text() for sign in ("Scheduler at", "Registered to")):
                assert self.parts[name].poll() is None, log.read_text()
                time.sleep(0.1)

    def wait_until_busy(self) -> str:
        """Return a worker that is at work, once the command has heard of some progress."""
        first_reports = {}  # a task's first report may precede its first step
        while True:
            reports = {task.number: task.report for task in self.tasks if task.report}
            has_progress = any(first_reports.setdefault(n, r) != r for n, r in reports.items())
            busy = [file.stem for file in self.folder.glob("*.busy") if file.stat().st_size > 100]
            if has_progress and busy:
                return busy[0]
            time.sleep(0.1)

    def send(self, number: int, names: list[str]) -> None:
        for name in names:
            self.parts[name].send_signal(number)
            if number == signal.SIGKILL:
                self.parts.pop(name).wait()

    def stop(self) -> None:
        self.send(signal.SIGKILL, list(self.parts))


@pytest.fixture(scope="module")
def shared_rig(tmp_path_factory):
    yield (rig := Rig(tmp_path_factory.mktemp("cluster")))
    rig.stop()


@pytest.fixture
def rig(shared_rig, monkeypatch):
    """Two workers.  Parts that a test has killed are replaced for the next one."""
    submit = connection.Cluster.submit

    def submit_and_record(cluster, work):
        shared_rig.tasks.append(task := submit(cluster, work))
        return task

    monkeypatch.setattr(connection.Cluster, "submit", submit_and_record)
    shared_rig.tasks.clear()
    shared_rig.start("one", "two")
    for file in shared_rig.folder.glob("*.busy"):
        file.unlink()
    yield shared_rig
    for part in shared_rig.parts.values():
        for child in psutil.Process(part.pid).children():  # it would work on for a minute
            with suppress(psutil.NoSuchProcess):
                child.kill()
    shared_rig.send(signal.SIGCONT, list(shared_rig.parts))
    if "scheduler" not in shared_rig.parts:
        shared_rig.stop()


@pytest.fixture
def endless(tmp_path):
    (file := tmp_path / "endless.py").write_text(ENDLESS)
    return file


@pytest.mark.slow
@pytest.mark.parametrize(("part", "fault", "moment", "command"), FAILURES)
def test_a_command_ends_and_names_the_part_that_failed(
    cli, rig, endless, part, fault, moment, command
):
    def strike():
        busy = rig.wait_until_busy() if moment == "during" else "one"
        names = {"one": [busy], "all": ["one", "two"], "scheduler": ["scheduler"]}[part]
        rig.send(getattr(signal, fault), names)

    (striker := threading.Thread(target=strike, daemon=True)).start()
    if moment == "before":
        striker.join()
    ran = cli(*COMMANDS[command], endless, "--time", "12", "--cluster", rig.address, "--json")
    gc.collect()  # what the client has left open warns now
    assert not striker.is_alive()
    assert ran.status == (0 if part == "one" else 2), ran
    cause = "scheduler" if part == "scheduler" else "worker"
    if moment == "before" and part != "one":
        assert cause in ran.err and len(ran.err.splitlines()) == 1
    else:
        report = ran.json
        assert report["stopped"] == ("seconds" if part == "one" else "cluster")
        assert report["steps" if command == "fuzz" else "states"] > 1 and not report.get("complete")
        if (moment, fault) != ("before", "SIGKILL"):  # that worker was never part of the cluster
            assert report["cluster_problems"][0].startswith(f"the {cause} ")


@pytest.mark.slow
def test_the_search_of_a_suspended_worker_is_repeated_by_another(cli, rig, endless):
    command = "search", endless, "--states", "2000", "--cluster", rig.address, "--json"
    threading.Thread(target=lambda: rig.send(signal.SIGSTOP, [rig.wait_until_busy()])).start()
    disturbed = cli(*command).json
    assert disturbed["stopped"] == "states" and disturbed["states"] >= 2000
    assert disturbed["cluster_problems"][0].endswith("stopped answering")


@pytest.mark.parametrize("fault", ["SIGKILL", pytest.param("SIGSTOP", marks=pytest.mark.slow)])
def test_a_task_that_keeps_costing_processes_ends_the_search(cli, endless, monkeypatch, fault):
    monkeypatch.setattr(connection, "MAX_LOSSES", 2)
    is_due = f"os.getpid() != {os.getpid()} and self.seen > 10**5"
    strike = f"if {is_due}: os.kill(os.getpid(), {getattr(signal, fault)})"
    endless.write_text(ENDLESS.replace("time.sleep(0.004)", strike))
    before = psutil.Process().children()
    ran = cli("search", endless, "--walks", "100", "--cluster", "local")
    assert ran.status == 2 and "ne task has cost 2 workers" in ran.out + ran.err
    assert "never ran" not in ran.out and psutil.Process().children() == before


@pytest.fixture
def own_rig(tmp_path):
    yield (rig := Rig(tmp_path))
    rig.stop()


@pytest.mark.slow
@pytest.mark.parametrize("what", EDITS)
def test_a_long_lived_worker_searches_the_edited_code(own_rig, tmp_path, what):
    own_rig.start("one", PYTHONPATH=(path := install(tmp_path / "mine")))
    search = "search", "mine/pick", "--cluster", own_rig.address
    assert process(*search, PYTHONPATH=path).status == 0
    edit(tmp_path / "mine", what)
    for how in ((), ("--walks", "10")):
        assert "agreement is violated" in process(*search, *how, PYTHONPATH=path).out


@pytest.mark.slow
@pytest.mark.parametrize(
    ("what", "remedy"),
    [
        ("protocol", "pick.py there"),
        ("import", "pick_rule.py there"),
        ("missing", "needs the same packages and files"),
        ("playground", "(playground.core.step differs); install this one there"),
        ("older", "install this version of the playground there, and restart it"),
    ],
)
def test_a_worker_with_other_code_is_refused_with_the_remedy(own_rig, tmp_path, what, remedy):
    here, there, other = install(tmp_path / "a"), install(tmp_path / "b"), tmp_path / "b"
    if what in EDITS:
        edit(other, what)  # its code has a bug, which must not be reported
    elif what == "missing":
        (other / "pick_rule.py").unlink()
    else:
        shutil.copytree(ROOT / "playground", copy := other / "playground")
        (copy / "core/step.py").write_text((copy / "core/step.py").read_text() + "\n# changed\n")
        if what == "older":
            (copy / "checking/model_checker/cluster/relay.py").unlink()
    own_rig.start("one", PYTHONPATH=there)
    at = "mine/pick", "--cluster", own_rig.address, "--time", "100"
    for command in COMMANDS.values():
        ran = process(*command, *at, PYTHONPATH=here)
        assert ran.status == 2 and remedy in ran.out + ran.err, ran
    own_rig.start("two", PYTHONPATH=here)
    ran = process("search", *at, PYTHONPATH=here)
    assert ran.status == 0 and "Complete" in ran.out


READS_LIMIT = """
import json, pathlib
from playground.protocol import Input, Model, Role, always, upon

LIMIT = json.loads((pathlib.Path(__file__).parent / "limit.json").read_text())

class Go(Input): pass

class Node(Role):
    count: int = 0

    @upon(Go)
    def go(self): self.count += 1

@always(each=Node)
def small(node): return node.count < LIMIT

def setup(): return [Node("a")]
def model(nodes): return Model()
def workload(nodes): return [("a", Go())]
"""


@pytest.mark.slow
def test_a_worker_with_another_data_file_is_refused(own_rig, tmp_path):
    here, there = install(tmp_path / "here"), install(tmp_path / "there")
    for folder, limit in (("here", 1), ("there", 2)):
        (tmp_path / folder / "pick.py").write_text(READS_LIMIT)
        (tmp_path / folder / "limit.json").write_text(str(limit))
    own_rig.start("one", PYTHONPATH=there)
    at = "mine/pick", "--cluster", own_rig.address, "--time", "100"
    for command in (COMMANDS["search"], COMMANDS["walks"]):
        ran = process(*command, *at, PYTHONPATH=here)
        assert ran.status == 2 and "limit.json there" in ran.out + ran.err, ran
    (tmp_path / "there" / "limit.json").write_text("1")
    assert "small is violated" in process("search", *at, PYTHONPATH=here).out


def test_a_data_file_that_was_edited_after_loading_gets_no_verdict(tmp_path, monkeypatch):
    monkeypatch.syspath_prepend(tmp_path)
    (tmp_path / "counts.py").write_text(READS_LIMIT)
    (tmp_path / "limit.json").write_text("1")
    protocol = testing.load(str(tmp_path / "counts.py"))
    assert testing.search(protocol, cluster="local").violation
    (tmp_path / "limit.json").write_text("2")
    with pytest.raises(SearchError, match=r"limit\.json as it was before its last edit"):
        testing.search(protocol, cluster="local")
    assert testing.search(testing.load(str(tmp_path / "counts.py")), cluster="local").complete
