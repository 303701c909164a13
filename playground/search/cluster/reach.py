"""A cluster: how it is reached, and how results come from it."""

from __future__ import annotations

import asyncio
import logging
import os
import socket
import time
import warnings
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from importlib import import_module
from importlib.machinery import ModuleSpec
from importlib.util import find_spec
from typing import Any

from playground.search.errors import SearchError

Future = Any
"""Dask's promise of a result."""

PATIENCE = 5.0
"""Seconds in which a cluster must answer."""

DESERTED = 30.0
"""Seconds without any worker after which none is hoped for; a new one takes some to start."""

TICK = 0.2
"""Seconds between two looks at the clock, while tasks run."""

LOCAL = "local"
"""Instead of an address: the cores of this machine."""

NEEDED = "playground.search.cluster.share"

HOW = "start one by `dask scheduler` and `dask worker`, see docs/cluster.md"


class Cluster:
    """Carries out functions on workers.

    workers  their addresses, when it was reached
    """

    def __init__(self, dask: Any, client: Any, workers: Sequence[str]) -> None:
        self._dask = dask
        self.workers = tuple(workers)
        self._client = client
        self._name = f"playground-{os.urandom(8).hex()}"
        self._names = 0
        self._looked = self._seen = time.monotonic()

    def name(self) -> str:
        """One that nothing else on the cluster has."""
        self._names += 1
        return f"{self._name}-{self._names}"

    def submit(self, work: Callable[..., Any], *given: Any) -> Future:
        return self._client.submit(work, *given, key=self.name(), pure=False)

    def ended(self, futures: Sequence[Future]) -> list[Future]:
        """Those that have ended, when one has, or after a moment.  Raises SearchError if nobody is
        there any more who could go on."""
        try:
            with self._client.as_current():
                self._dask.wait(futures, timeout=TICK, return_when="FIRST_COMPLETED")
        except TimeoutError:
            self._look_after()
        return [future for future in futures if future.done()]

    def result(self, future: Future) -> Any:
        """What it returns.  Raises SearchError if the cluster fails."""
        try:
            return future.result()
        except self._dask.KilledWorker as error:
            raise SearchError(
                "the cluster lost one worker after the other over the same search; "
                "have they enough memory?"
            ) from error
        except (self._dask.CancelledError, OSError) as error:
            raise SearchError("the connection to the cluster was lost") from error

    def _look_after(self) -> None:
        now = time.monotonic()
        if now - self._looked < PATIENCE:
            return
        self._looked = now
        if self._client.nthreads():
            self._seen = now
        elif now - self._seen > DESERTED:
            raise SearchError("all workers of the cluster were lost")

    def everywhere(self, work: Callable[..., Any], *given: Any) -> list[Any]:
        """What it returns on all workers; it does not matter if one of them can't do it."""
        with suppress(OSError):
            return list(self._client.run(work, *given, on_error="ignore").values())
        return []

    def cancel(self, futures: Iterable[Future]) -> None:
        self._client.cancel(list(futures), force=True)


@contextmanager
def reach(address: str, symmetry: str = "", fast: bool = False) -> Iterator[Cluster]:
    """The cluster of the scheduler at `address`.  Raises SearchError if there is none, and for ways
    to search that only one process can go."""
    if symmetry:
        raise SearchError("on a cluster nodes can't be interchanged; leave out the symmetry")
    if fast:
        raise SearchError("a fast search runs in one process; leave out either fast or the cluster")
    try:
        dask: Any = import_module("distributed")
    except ImportError as error:
        said = "a search on a cluster needs Dask: pip install 'protocol-playground[cluster]'"
        raise SearchError(said) from error
    with _quiet(), _scheduler(dask, address) as address:
        workers = _workers(address)
        if not workers:
            raise SearchError(f"the cluster at {address} has no worker; {HOW}")
        client = dask.Client(address, timeout=PATIENCE, set_as_default=False)
        try:
            _able(client)
            yield Cluster(dask, client, workers)
        finally:
            client.close(timeout=PATIENCE)


@contextmanager
def _scheduler(dask: Any, address: str) -> Iterator[str]:
    """Its address.  A local one has a worker for each core, and listens on the loopback only."""
    if address != LOCAL:
        yield address
        return
    with dask.LocalCluster(
        threads_per_worker=1, host="127.0.0.1", dashboard_address="127.0.0.1:0",
        worker_dashboard_address="127.0.0.1:0",  # workers serve HTTP even without a dashboard
        silence_logs=logging.CRITICAL,
    ) as local:  # fmt: skip
        yield local.scheduler_address


def _workers(address: str) -> list[str]:
    """Asks the scheduler once, and waits for no more than that."""
    comm: Any = import_module("distributed.comm")
    try:
        host, port = comm.get_address_host_port(address)
        sensible = bool(host.strip()) and 0 < port < 1 << 16
    except ValueError:
        sensible = False
    if not sensible:
        said = f"{address!r} is not the address of a cluster; one looks like tcp://127.0.0.1:8786"
        raise SearchError(said)
    try:
        with socket.create_connection((host, port), PATIENCE):
            pass  # what refuses at once need not be waited for
        return asyncio.run(_asked(address))
    # Whoever else listens there may answer anything.
    except (OSError, ValueError, TypeError, KeyError, MemoryError) as error:
        raise SearchError(f"no Dask scheduler answers at {address}; {HOW}") from error


async def _asked(address: str) -> list[str]:
    core: Any = import_module("distributed.core")
    secure: Any = import_module("distributed.security")
    how = secure.Security().get_connection_args("client")  # of Dask's own configuration, for TLS
    async with core.rpc(address, timeout=PATIENCE, connection_args=how) as scheduler:
        known = await asyncio.wait_for(scheduler.identity(), PATIENCE)
    return sorted(known["workers"])


def _able(client: Any) -> None:
    """Raises SearchError if a worker can't run the playground: a task that it can't read would be
    the end of it, so it is asked in words of Python alone."""
    for worker, found in client.run(find_spec, NEEDED, on_error="return").items():
        if not isinstance(found, ModuleSpec):
            raise SearchError(
                f"the worker at {worker} can't run the playground; install the same version there"
            )


@contextmanager
def _quiet() -> Iterator[None]:
    """What Dask logs of lost workers is for its own operators; here the result tells."""
    names = [name for name in logging.root.manager.loggerDict if name.startswith("distributed")]
    levels = {name: logging.getLogger(name).level for name in names}
    for name in names:
        logging.getLogger(name).setLevel(logging.CRITICAL + 1)
    try:
        with warnings.catch_warnings():
            warnings.filterwarnings("ignore", module=r"distributed\.")
            yield
    finally:
        for name, level in levels.items():
            logging.getLogger(name).setLevel(level)
