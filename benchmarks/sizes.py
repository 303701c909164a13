"""How the time of whole commands grows when their input is four times as large."""

import sys
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple

import tomli_w

from benchmarks.installed import as_installed
from benchmarks.measure import ROOT, Figure, cpu_of

LARGER = 4
LINEAR, QUADRATIC = 1.1 * LARGER, LARGER**2
TIMES = 3

ECHO = str(ROOT / "playground/cli/scaffold/echo.py")
PROPOSE, SUBMIT = "ask p1 Propose value=A", "ask c1 Submit text=hi"


def _scenario(protocol: str, lines: Sequence[str], **setup: int) -> str:
    steps = [{"do": [line]} for line in lines]
    return tomli_w.dumps({"title": "Size", "protocol": protocol, "setup": setup, "step": steps})


def ballots(steps: int) -> str:
    """Return a Paxos scenario in which the leader's promises are always lost."""
    retry = ["deliver Prepare p1>*", "drop Promise *", "fire p1 Retry"]
    return _scenario("paxos", [PROPOSE, *retry * (steps // 3)])


def losses(steps: int) -> str:
    """Return a scenario of the `playground new` template in which every request is lost."""
    return _scenario(ECHO, [SUBMIT, *["drop Request c1>s", "fire c1 Timeout"] * (steps // 2)])


def pile(steps: int) -> str:
    """Return a scenario of the template in which every request stays in flight."""
    return _scenario(ECHO, [SUBMIT, *["fire c1 Timeout"] * steps])


def acceptors(count: int) -> str:
    """Return a failure-free Paxos scenario with `count` acceptors."""
    return _scenario("paxos", [PROPOSE, "finish"], acceptors=count)


def stale_read(writes: int) -> str:
    """Return a history that reads the first of many values after the last is written."""
    calls = [*(("write", value) for value in range(writes)), ("read", 0)]
    return "".join(
        f"{{:process 0, :type :{kind}, :f :{f}, :value {value}}}\n"
        for f, value in calls
        for kind in ("invoke", "ok")
    )


class Job(NamedTuple):
    command: str
    unit: str
    source: Callable[[int], str]
    size: int
    growth: float = LINEAR
    status: int = 0


JOBS = (
    Job("play", "steps of Paxos", ballots, 1_000),
    Job("play", "steps of Echo", losses, 1_000),
    Job("play", "messages in flight", pile, 1_000),
    Job("play", "acceptors", acceptors, 100, QUADRATIC),  # properties read all nodes at each step
    Job("export --to itf", "steps", losses, 1_000),
    Job("export --to text", "steps", losses, 1_000),
    Job("lincheck", "writes", stale_read, 5_000, status=1),
)


def seconds(job: Job, size: int) -> float:
    """Return the minimum CPU time of a job over several runs."""
    with TemporaryDirectory() as folder:
        file = Path(folder, "job.toml")
        file.write_text(job.source(size), encoding="utf-8")
        command = [sys.executable, "-m", "playground", *job.command.split(), str(file)]
        return min(cpu_of(command, job.status) for _ in range(TIMES))


def figures(scale: float) -> Iterator[Figure]:
    with as_installed():
        for job in JOBS:
            size = max(3, int(job.size * scale))
            usual, large = seconds(job, size), seconds(job, LARGER * size)
            what = f"{job.command}, {LARGER * size:,} {job.unit}"
            yield Figure(
                what, f"{large:.2f} s", f"{size:,}: {usual:.2f} s", large / usual, job.growth
            )
