"""Timing and reporting helpers that all benchmarks share."""

import gc
import json
import os
import resource
import subprocess
import sys
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from statistics import median
from time import process_time
from typing import Any

from playground.catalog.catalog import load
from playground.core import Fire
from playground.session.session import Session
from playground.session.simulate import workload
from playground.values import pause_gc

ROOT = Path(__file__).parent.parent


@dataclass(frozen=True)
class Figure:
    """A measurement with its baseline from the same run, and its target.

    at_least  the target is a lower bound on `value` instead of an upper bound
    """

    what: str
    measured: str
    baseline: str
    value: float
    target: float
    unit: str = "x"
    at_least: bool = False

    @property
    def met(self) -> bool:
        return self.value >= self.target if self.at_least else self.value <= self.target

    def __str__(self) -> str:
        sign = "≥" if self.at_least else "≤"
        said = "met" if self.met else "MISSED"
        return (
            f"{self.what:<38} {self.measured:>14} {self.baseline:>20}"
            f" {self.value:>9.3g} {self.unit:<2}  {sign} {self.target:g} {self.unit:<2} {said}"
        )


HEADING = f"{'':<38} {'measured':>14} {'baseline':>20} {'':>12}  target"


def start_session(protocol: str, **setup: int) -> Session:
    """Return a session of a bundled protocol, with its workload submitted."""
    session = Session(load(protocol), setup)
    for line in workload(session):
        session.execute(line)
    return session


def flood(session: Session, in_flight: int) -> None:
    """Let Raft elect a leader, and send heartbeats until `in_flight` messages are in flight."""
    while not (beats := [t for t in session.world.timers if type(t[1]).__name__ == "Beat"]):
        session.execute("run live 1")
    while len(session.state.flights) < in_flight:
        session.history.do(Fire(*min(beats, key=repr)))


def timed(work: Callable[[], object]) -> float:
    """Return the CPU seconds that `work` takes."""
    began = process_time()
    work()
    return process_time() - began


def cpu(work: Callable[[], object]) -> float:
    """Time `work` with the garbage collector off, as it is in a session's runs."""
    gc.collect()
    with pause_gc():
        return timed(work)


def paired(
    ours: Callable[[], object], bare: Callable[[], object], times: int
) -> tuple[float, float, float]:
    """Return the median times of both functions, and the median of their ratio.

    They run alternately, so that other load on the machine affects both equally.
    """
    pairs = [(cpu(ours), cpu(bare)) for _ in range(times)]
    return (
        median(a for a, _ in pairs),
        median(b for _, b in pairs),
        median(a / b for a, b in pairs),
    )


def child(module: str, *arguments: object) -> Any:
    """Run a benchmark module in a child process and return its JSON output."""
    command = [sys.executable, "-m", module, *map(str, arguments)]
    done = subprocess.run(command, cwd=ROOT, check=True, capture_output=True, text=True)
    return json.loads(done.stdout)


def cpu_of(command: Sequence[str | Path], status: int = 0) -> float:
    """Return the CPU seconds of a command, which must exit with `status`."""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    done = subprocess.run(command, cwd=ROOT, check=False, stdout=subprocess.DEVNULL)
    if done.returncode != status:
        raise subprocess.CalledProcessError(done.returncode, command)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime - before.ru_utime + after.ru_stime - before.ru_stime


def resident() -> int:
    """Return the resident memory of this process in bytes, or its peak if that is unavailable."""
    statm = Path("/proc/self/statm")
    if statm.exists():
        return int(statm.read_text().split()[1]) * os.sysconf("SC_PAGE_SIZE")
    peak = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
    return peak if sys.platform == "darwin" else 1024 * peak
