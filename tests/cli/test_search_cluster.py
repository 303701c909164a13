"""Facts about `playground search --cluster`."""

import socket
import subprocess
import sys
from pathlib import Path

import pexpect
import pytest

from tests.cli.running import ROOT, Cli, environment
from tests.cli.samples import RAISING
from tests.systems import posix_only

TWO = ("--ask", "p1 Propose value=A", "--ask", "p2 Propose value=B", "--timers", "0")
# Without --exact, a proof may end the search before it is interrupted.
LONG = ("consensus/paxos", *TWO, "--set", "acceptors=4", "--exact", "--time", "150")

RING = '''
"""Counters in a ring."""

from playground.protocol import Input, Message, Model, Role, always, upon


class Go(Input):
    pass


class Hit(Message):
    n: int


class Node(Role):
    next: str
    heard: frozenset = frozenset()

    @upon(Go)
    def go(self):
        for n in range(5):
            self.send(Hit(n), to=self.next)

    @upon(Hit)
    def hit(self, src, n):
        self.heard |= {n}


@always()
def somebody_waits(system):
    return any(len(node.heard) < 5 for node in system.all(Node) if node.pid != "a")


def setup():
    return [Node("a", "b"), Node("b", "c"), Node("c", "a")]


def model(nodes):
    return Model()


def workload(nodes):
    return [("a", Go()), ("b", Go())]
'''


@pytest.mark.slow
def test_a_protocol_from_a_file_is_searched_there(
    cli: Cli, cluster: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    Path("ring.py").write_text(RING)
    here = cli("search", "./ring.py", "--json").json
    ran = cli("search", "./ring.py", "--cluster", cluster, "--save", "found.toml", "--verbose")
    assert ran.status == 1 and "somebody_waits is violated" in ran.out
    assert "1 worker" in ran.out and "Shortest counterexample" in ran.out
    assert f"  {len(here['violation']['trace'])}. " in ran.out
    assert cli("play", "found.toml").status == 0


def test_the_same_file_may_change_between_two_searches(
    cli: Cli, cluster: str, tmp_path: Path
) -> None:
    file = tmp_path / "ring.py"
    for count in (2, 1):
        file.write_text(RING.replace("range(5)", f"range({count})").replace("< 5", "< 2"))
        ran = cli("search", file, "--cluster", cluster, "--json")
        assert (ran.status, ran.json["states"]) == (int(count == 2), (2**count + 1) ** 2)


@pytest.mark.parametrize("how", [(), ("--walks", "20")])
def test_the_run_to_a_failing_handler_is_reported(
    cli: Cli, cluster: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, how: tuple[str, ...]
) -> None:
    file = tmp_path / "counts.py"
    file.write_text(RAISING)
    ran = cli("search", file, "--cluster", cluster, *how)
    assert ran.status == 2 and ran.out == ""
    first, head, *run = ran.err.splitlines()
    assert "counts.py: Node.hit raised ValueError: two is too many, on Hit(1) at b" in first
    assert head == "The run that leads to the exception:" and run[-1].startswith(
        "Event 4 raises it: deliver "
    )


def test_coverage_gaps_are_reported_from_a_cluster(cli: Cli, cluster: str) -> None:
    small = ("consensus/paxos", "--set", "acceptors=2", *TWO)
    here, there = cli("search", *small), cli("search", *small, "--cluster", cluster)
    local = [line for line in here.out.splitlines()[4:-1] if "--auto" not in line]
    assert local == there.out.splitlines()[4:-1]


@pytest.mark.parametrize(
    ("options", "sentence"),
    [
        (
            ("--cluster", "nowhere"),
            "'nowhere' is not the address of a cluster; one looks like tcp://",
        ),
        (("--cluster", "{closed}"), "no Dask scheduler answers at {closed}; start one with"),
        (("--cluster", "{closed}", "--symmetry", "Acceptor"), "leave out the symmetry"),
        (("--cluster", "{closed}", "--property", "chosen"), "leave out the cluster"),
    ],
)
def test_bad_input_is_one_clear_sentence(cli: Cli, options: tuple[str, ...], sentence: str) -> None:
    with socket.socket() as reserved:  # bound but not listening, so it refuses connections
        reserved.bind(("127.0.0.1", 0))
        closed = f"127.0.0.1:{reserved.getsockname()[1]}"
        ran = cli("search", "consensus/paxos", *(word.format(closed=closed) for word in options))
    assert ran.status == 2 and ran.out == ""
    assert sentence.format(closed=closed) in ran.err and len(ran.err.splitlines()) == 1


def test_without_dask_the_extra_is_named(cli: Cli, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(sys.modules, "distributed", None)
    ran = cli("search", "consensus/paxos", "--cluster", "127.0.0.1:8786")
    assert ran.status == 2 and "distributed>=" in ran.err


@posix_only
@pytest.mark.slow
def test_a_terminal_sees_how_far_it_is_and_ctrl_c_reports_what_was_covered(cluster: str) -> None:
    command = ["-m", "playground", "search", *LONG, "--cluster", cluster]
    screen = pexpect.spawn(
        sys.executable, command, cwd=str(ROOT), env=environment(), encoding="utf-8", timeout=150
    )
    screen.expect("[0-9]{2},[0-9]{3} states, [0-9,]+ a second, depth [0-9]+, [0-9,]+ queued")
    screen.sendintr()
    screen.expect("it was interrupted, with [0-9,]+ states unexplored".replace(" ", r"\s+"))
    screen.expect(pexpect.EOF)
    screen.close()
    assert screen.exitstatus == 130


@pytest.mark.slow
def test_a_local_cluster_needs_no_dask(cli, monkeypatch):
    monkeypatch.setitem(sys.modules, "distributed", None)
    search = ["search", "sm", "--set", "n=3", "--corrupt", "1", "--forgeries", "1", "--json"]
    alone = cli(*search).json
    shared = cli(*search, "--cluster", "local").json
    assert shared["complete"] and shared["states"] == alone["states"]


def test_local_workers_do_not_repeat_a_warning(tmp_path: Path) -> None:
    (tmp_path / "ring.py").write_text(RING + "import warnings; warnings.warn('dou' + 'btful')")
    command = [sys.executable, "-m", "playground", "search", "./ring.py", "--depth=1"]
    done = subprocess.run(
        [*command, "--cluster=local"], cwd=tmp_path, env=environment(), capture_output=True
    )
    assert done.returncode == 0 and done.stderr.count(b"doubtful") == 1
