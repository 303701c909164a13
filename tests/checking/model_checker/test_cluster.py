"""Tests that a search on a cluster gives the same result as on one machine."""

import os
import signal
import socket
import subprocess
import sys
from dataclasses import replace
from importlib import import_module, reload
from types import ModuleType
from typing import Any

import psutil
import pytest

from playground.checking.model_checker.cluster import distribute
from playground.checking.model_checker.cluster.connection import connect
from playground.checking.model_checker.errors import Stopped
from playground.checking.model_checker.result import Result
from playground.checking.search.find import find_violation
from playground.checking.search.options import SearchOptions
from playground.protocol import Instant, System, Verdict, always, between
from playground.search import Bounds, Faults, Progress, SearchError, search
from protocols.leases import lease_service
from protocols.registers import abd_atomic
from protocols.synchronous import flood_set
from tests.checking.model_checker.models import Proposer, agreement, paxos
from tests.cli.installations import edit, install
from tests.cli.running import environment
from tests.helpers import session
from tests.systems import posix_only

ANY = Faults()  # any timer may fire at any time


@between()
def faithful(before: System, after: System) -> Verdict:
    """A proposer that has reached phase 2 never starts again."""
    pairs = zip(before.all(Proposer), after.all(Proposer), strict=True)
    return all(new.phase >= 2 for old, new in pairs if old.phase == 2)


@always()
def cautious(system: System) -> Verdict:
    """Raise an exception as soon as a proposer succeeds."""
    if any(p.phase == 3 for p in system.all(Proposer)):
        raise ValueError("somebody has")
    return True


def facts(result: Result) -> dict[str, Any]:
    """Return the parts of a result that depend neither on speed nor on the machine."""
    behaviour = result.behaviour
    assert behaviour is not None
    return {
        "outcome": result.outcome,
        "stopped": result.stopped,
        "states": result.states,
        "transitions": result.transitions,
        "depth": result.depth,
        "frontier": result.frontier,
        "calls": result.calls,
        "never_reached": result.never_reached,
        "unseen": result.unseen,
        "effective": behaviour.effective,
    }


def test_all_properties_share_one_search(cluster: str) -> None:
    here = search("paxos", faults=Faults(timers=0))
    there = search("paxos", faults=Faults(timers=0), cluster=cluster)
    assert there.complete and there.workers == 1
    assert facts(there) == facts(here)


@pytest.mark.parametrize(
    ("module", "faults", "setup", "depth"),
    [
        (flood_set, Faults(crashes=1, crash_points=9), {}, 9),
        (lease_service, Faults(until=Instant(12), crashes=1, duplicates=1), {}, 6),
        (abd_atomic, Faults(timers=0), {}, None),  # its properties judge histories
    ],
    ids=["rounds", "time", "history"],
)
def test_every_part_of_a_world_reaches_the_workers(
    cluster: str, module: ModuleType, faults: Faults, setup: dict[str, Any], depth: int | None
) -> None:
    here, there = (
        search(module, faults=faults, setup=setup, bounds=Bounds(depth=depth), cluster=at)
        for at in ("", cluster)
    )
    assert there.outcome == here.outcome
    assert set(there.never_reached) == set(here.never_reached)
    assert there.behaviour and here.behaviour
    assert there.behaviour.effective == here.behaviour.effective


def test_each_choice_of_traitors_is_a_search_of_its_own(cluster: str) -> None:
    # One property, since a cluster also searches once for each set of observations.
    quarry = SearchOptions(corrupt=1, forgeries=1, properties=("validity",))
    here, there = (
        find_violation(session("synchronous/sm"), replace(quarry, cluster=at))
        for at in ("", cluster)
    )
    assert (there.result.outcome, there.result.states) == (here.result.outcome, here.result.states)
    assert there.never_taken() == here.never_taken() and there.never_run() == here.never_run()


def test_the_stubborn_leader_is_found_after_18_steps_on_a_cluster(cluster: str) -> None:
    result = search(paxos(bug=True), [agreement], ANY, cluster=cluster)
    broken = result.violation
    assert broken is not None and broken.minimal == "shortest"
    assert broken.property is agreement and len(broken.trace) == 18


def test_a_property_that_raises_is_named(cluster: str) -> None:
    with pytest.raises(SearchError, match="the property cautious raised ValueError: somebody has"):
        search(paxos(acceptors=1), [cautious], ANY, cluster=cluster)


def test_walks_match_those_on_one_machine(cluster: str) -> None:
    here, there = (
        search(paxos(), [agreement], ANY, walks=1_000, seed=7, cluster=at) for at in ("", cluster)
    )
    assert there.workers == 2 and here.transitions > 10_000
    assert facts(there) == facts(here)


def test_the_lowest_numbered_walk_reports_its_violation(cluster: str) -> None:
    here, there = (
        search(paxos(bug=True), [agreement], ANY, walks=5_000, seed=2, cluster=at)
        for at in ("", cluster)
    )
    assert there.violation is not None and there.violation == here.violation


@posix_only
@pytest.mark.slow
def test_a_worker_that_is_killed_costs_work_and_not_the_result(
    local_cluster: Any, cluster: str
) -> None:
    victims = [worker.pid for worker in local_cluster.workers.values()]

    def hear(progress: Progress) -> None:
        if progress.states >= 2_000 and len(victims) == 2:
            os.kill(victims.pop(), signal.SIGKILL)

    there = search(paxos(), [agreement], ANY, walks=2_000, cluster=cluster, progress=hear)
    assert len(victims) == 1
    assert facts(there) == facts(search(paxos(), [agreement], ANY, walks=2_000))


@posix_only
def test_a_suspended_worker_is_named_and_does_not_block_the_end(local_cluster, cluster):
    address, victim = next((w.worker_address, w.pid) for w in local_cluster.workers.values())

    def hear(progress: Progress) -> None:
        if progress.states:
            os.kill(victim, signal.SIGSTOP)
            raise Stopped

    try:
        result = search(paxos(), [agreement], ANY, walks=10**8, cluster=cluster, progress=hear)
    finally:
        os.kill(victim, signal.SIGCONT)
    assert result.cluster_problems == (f"the worker {address} stopped answering",)
    assert result.stopped == "interrupt" and result.states > 0


@pytest.mark.parametrize(
    ("bounds", "stopped"),
    [
        (Bounds(depth=9), "depth"),
        (Bounds(seconds=0.5), "seconds"),
    ],
)
def test_every_bound_ends_a_distributed_search(
    cluster: str, monkeypatch: pytest.MonkeyPatch, bounds: Bounds, stopped: str
) -> None:
    monkeypatch.setattr(distribute, "GRACE_SECONDS", 60)  # a busy worker's answer may be late
    result = search(paxos(K=2), [agreement], ANY, bounds, cluster=cluster)
    assert (result.outcome, result.stopped) == ("bounded", stopped)
    assert result.frontier > 0


def test_a_progress_callback_may_stop_a_distributed_search(cluster: str) -> None:
    def hear(progress: Progress) -> None:
        if progress.states > 1_000:
            raise Stopped

    result = search(paxos(K=3), (), ANY, progress=hear, cluster=cluster)
    assert (result.outcome, result.stopped) == ("bounded", "interrupt")
    assert result.states > 1_000
    assert search(paxos(acceptors=1), (), ANY, cluster=cluster).complete  # the old one has ended


def test_a_property_without_a_top_level_name_cannot_be_sent(cluster: str) -> None:
    nameless = replace(agreement, name="nameless")
    with pytest.raises(SearchError, match="give it a name at the top of a module"):
        search(paxos(), [nameless], ANY, cluster=cluster)


@pytest.mark.parametrize(
    ("address", "how", "sentence"),
    [
        ("nowhere", {}, "'nowhere' is not the address of a cluster; one looks like tcp://"),
        ("{closed}", {}, "no Dask scheduler answers at {closed}; start one with"),
        ("{closed}", {"symmetry": "Acceptor"}, "leave out the symmetry"),
    ],
)
def test_an_invalid_address_gives_a_one_sentence_error(
    address: str, how: dict[str, Any], sentence: str
) -> None:
    with socket.socket() as reserved:  # bound but not listening, so it refuses connections
        reserved.bind(("127.0.0.1", 0))
        closed = f"127.0.0.1:{reserved.getsockname()[1]}"
        with pytest.raises(SearchError, match=sentence.format(closed=closed)):
            search(paxos(), [agreement], ANY, cluster=address.format(closed=closed), **how)


def test_without_dask_the_extra_is_named(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(sys.modules, "distributed", None)
    with pytest.raises(SearchError, match=r"the extra 'cluster'.* install .*distributed>="):
        search(paxos(), [agreement], ANY, cluster="127.0.0.1:8786")


def test_a_local_cluster_opens_no_port_and_leaves_no_process():
    def list_processes():
        return {psutil.Process(), *psutil.Process().children(recursive=True)}

    before = list_processes()
    with connect("local"):
        new = list_processes() - before
        assert new and not any(process.net_connections() for process in new)
    assert not any(process.is_running() for process in new)


SCRIPT = """
from playground.protocol import always
from playground.search import search
from protocols.consensus import paxos

@always()
def mine(system):
    return not any(node.promised for node in system.all(paxos.Acceptor))

if {guard}:
    print(search(paxos, [mine], cluster="local").violation.property is mine)
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("guard", "expected"), [("__name__ == '__main__'", "True"), ("True", "put its search under if")]
)
def test_local_workers_find_the_properties_of_a_script(tmp_path, guard, expected):
    (script := tmp_path / "check.py").write_text(SCRIPT.format(guard=guard))
    done = subprocess.run(
        [sys.executable, script], env=environment(), capture_output=True, text=True
    )
    assert expected in (done.stdout or done.stderr.splitlines()[-1])


@pytest.mark.parametrize("what", ["import", pytest.param("protocol", marks=pytest.mark.slow)])
def test_a_client_whose_module_was_edited_after_its_import_gets_no_verdict(
    tmp_path, monkeypatch, what
):
    install(tmp_path)
    monkeypatch.syspath_prepend(tmp_path)
    try:
        module = import_module("pick")
        edit(tmp_path, what)
        with pytest.raises(SearchError, match="as it was before its last edit; start again"):
            search(module, cluster="local")
        reload(sys.modules["pick_rule"])
        assert search(reload(module), cluster="local").violation
    finally:
        del sys.modules["pick"], sys.modules["pick_rule"]
