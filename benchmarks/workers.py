"""What fuzzing gains from a second worker: `python -m benchmarks.workers`.

Every campaign lasts the same wall time, including the start of its workers, so the machine must be
idle. Two unrelated campaigns side by side show how much the machine itself allows: its cores may
share a cache or an execution unit.
"""

import argparse
import os
from multiprocessing import get_context

from benchmarks.cluster import start_local_cluster
from playground.catalog.catalog import load
from playground.checking.fuzz.campaign import Budget, fuzz
from playground.checking.fuzz.planning import Scope
from playground.session.session import Session

WORKERS = 2


def measure_rate(protocol: str, budget: Budget) -> float:
    """Return the steps per second of a campaign."""
    result = fuzz(Session(load(protocol)), Scope(), budget).check()
    return result.effort.steps / result.seconds


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m benchmarks.workers", description=__doc__)
    parser.add_argument("protocol", nargs="?", default="raft")
    parser.add_argument("--time", type=float, default=20, help="seconds for each of four campaigns")
    options = parser.parse_args()
    protocol, seconds = options.protocol, options.time
    print(f"{os.cpu_count()} cores, of which {os.getloadavg()[0]:.1f} were busy before")
    alone = measure_rate(protocol, Budget(seconds))
    print(f"{protocol}: {alone:,.0f} steps a second in one process", flush=True)

    def report(rate: float, how: str) -> None:
        print(f"{rate / alone:.2f} times that with {WORKERS} {how}", flush=True)

    report(measure_rate(protocol, Budget(seconds, jobs=WORKERS)), "local processes")
    with start_local_cluster(WORKERS) as address:
        report(measure_rate(protocol, Budget(seconds, cluster=address)), "Dask workers")
    with get_context("spawn").Pool(WORKERS) as pool:
        rates = pool.starmap(measure_rate, [(protocol, Budget(seconds))] * WORKERS)
    report(sum(rates), "unrelated campaigns, the limit of this machine")


if __name__ == "__main__":
    main()
