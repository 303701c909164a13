"""Speed-up of a search on two local Dask workers: `python -m benchmarks.cluster`.

Local and distributed searches do the same work, alternately, and are compared by wall time.
"""

import logging
import os
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from importlib import import_module
from statistics import median

from playground.catalog.catalog import load
from playground.checking.model_checker.result import Result
from playground.checking.search.find import find_violation
from playground.checking.search.options import SearchOptions
from playground.search import Bounds, search
from playground.session.session import Session
from protocols.consensus import paxos

WORKERS = 2
ROUNDS = 2
WALKS = 10_000

Search = Callable[[str], Result]


@contextmanager
def start_local_cluster(workers: int) -> Iterator[str]:
    """Start a Dask cluster on the loopback interface, and yield the address of its scheduler."""
    with import_module("distributed").LocalCluster(
        n_workers=workers, threads_per_worker=1, host="127.0.0.1", dashboard_address="127.0.0.1:0",
        worker_dashboard_address="127.0.0.1:0",  # workers serve HTTP even without a dashboard
        silence_logs=logging.CRITICAL,
    ) as local:  # fmt: skip
        yield local.scheduler_address


def traitors(cluster: str) -> Result:
    """Run one search for each general that may be the traitor."""
    options = SearchOptions(corrupt=1, forgeries=2, bounds=Bounds(), cluster=cluster)
    return find_violation(Session(load("synchronous/om"), {"n": 4}), options).result


def walks(cluster: str) -> Result:
    return search(paxos, bounds=Bounds(), setup={"acceptors": 5}, walks=WALKS, cluster=cluster)


def measured(name: str, wanted: Search, address: str) -> None:
    """Print the speed-up of a search, after one warm-up run on each side."""
    here, there = wanted(""), wanted(address)
    assert (here.states, here.transitions) == (there.states, there.transitions)
    pairs = [(wanted("").seconds, wanted(address).seconds) for _ in range(ROUNDS)]
    alone, shared = median(a for a, _ in pairs), median(b for _, b in pairs)
    ratio = median(a / b for a, b in pairs)
    print(
        f"{name}: {here.states:,} in {alone:.1f} s by one process, "
        f"in {shared:.1f} s by {WORKERS} workers: {ratio:.2f} times as fast",
        flush=True,
    )


def main() -> None:
    with start_local_cluster(WORKERS) as address:
        print(f"{os.cpu_count()} cores, of which {os.getloadavg()[0]:.1f} were busy before")
        measured("generals with a traitor, states", traitors, address)
        measured("random walks of paxos, steps", walks, address)


if __name__ == "__main__":
    main()
