"""Timing and reporting helpers that all benchmarks share."""

from __future__ import annotations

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

from benchmarks.baseline import Baseline, Delay, fifo, random
from playground.catalog.catalog import load
from playground.session.history import gc_paused
from playground.session.schedule import FairSchedule, RandomSchedule
from playground.session.session import Session

GOSSIP = Path(__file__).with_name("gossip.py")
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


def gossip(in_flight: int) -> Session:
    """Return a five-node gossip session that keeps `in_flight` messages in flight."""
    times = max(1, in_flight // 1000)
    return Session(load(str(GOSSIP)), {"each": in_flight // 5 // times, "times": times})


def schedule(policy: str) -> FairSchedule | RandomSchedule:
    return FairSchedule() if policy == "fifo" else RandomSchedule(1)


def baseline(session: Session, policy: str, in_flight: int) -> Baseline:
    """Return the baseline event loop for the session's nodes."""
    delay: Delay = fifo() if policy == "fifo" else random(in_flight)
    return Baseline(session.nodes, delay)


def timed(work: Callable[[], object]) -> float:
    """Return the CPU seconds that `work` takes."""
    began = process_time()
    work()
    return process_time() - began


def cpu(work: Callable[[], object]) -> float:
    """Time `work` with the garbage collector off, as it is in a session's runs."""
    gc.collect()
    with gc_paused():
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
