"""The ways to list workers and call functions on them. The caller enforces timeouts."""

import logging
import os
import socket
import time
import warnings
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from importlib import import_module
from typing import Any

from playground.checking.model_checker.errors import SearchError

TIMEOUT = 5.0
"""The timeout for connecting to a scheduler, in seconds."""

START_HINT = "start one with `dask scheduler` and `dask worker`, see docs/cluster.md"


class Scheduler:
    """The cores of this machine, which need neither Dask nor a port."""

    address = "local"

    def __init__(self, size: int = 0) -> None:
        # Only some systems can tell which of the cores this process may use.
        cores = getattr(os, "sched_getaffinity", lambda _: range(os.cpu_count() or 1))(0)
        self._size = size or len(cores)

    @contextmanager
    def silence(self) -> Iterator[None]:
        yield

    async def open(self) -> None:
        pass

    async def list_workers(self) -> list[str]:
        return [f"local-{i + 1}" for i in range(self._size)]

    async def call(self, worker: str, function: Callable[..., Any], *given: Any) -> Any:
        """Call a function on a worker. Raises OSError if that can't be reached."""
        result = function(*given)
        return None if result is None else await result  # only a coroutine function has a result

    async def close(self) -> None:
        pass


class DaskScheduler(Scheduler):
    """The workers of a Dask cluster. Raises SearchError if its scheduler can't be reached.

    Work does not travel as Dask tasks: the scheduler would keep those with a silent worker for
    five minutes, and move them to workers that nobody has checked.
    """

    def __init__(self, address: str) -> None:
        try:
            self._dask: Any = import_module("distributed")
        except ImportError as error:
            raise SearchError(f"Dask can't be imported: {error}") from error
        self.address = address
        self._client: Any = None
        self._placeholders: dict[str, Any] = {}
        try:
            host, port = self._dask.comm.get_address_host_port(address)
            sensible = bool(host.strip()) and 0 < port < 1 << 16
        except ValueError:
            sensible = False
        if not sensible:
            example = "one looks like tcp://127.0.0.1:8786"
            raise SearchError(f"{address!r} is not the address of a cluster; {example}")
        try:
            socket.create_connection((host, port), TIMEOUT).close()  # Dask would keep retrying
        except (OSError, ValueError) as error:
            raise SearchError(f"no Dask scheduler answers at {address}; {START_HINT}") from error

    @contextmanager
    def silence(self) -> Iterator[None]:
        """Silence Dask's logs about lost workers and other versions; the result reports them."""
        known = logging.root.manager.loggerDict
        noisy = ("asyncio", "distributed", "tornado")
        levels = {n: logging.getLogger(n).level for n in (*known, *noisy) if n.startswith(noisy)}
        for name in levels:
            logging.getLogger(name).setLevel(logging.CRITICAL + 1)
        try:
            with warnings.catch_warnings():
                warnings.filterwarnings("ignore", module=r"distributed\.")
                yield
        finally:
            for name, level in levels.items():
                logging.getLogger(name).setLevel(level)

    async def open(self) -> None:
        how = {"timeout": TIMEOUT, "set_as_default": False, "asynchronous": True}
        self._client = self._dask.Client(self.address, **how)
        await self._client

    async def list_workers(self) -> list[str]:
        return sorted(await self._client.nthreads())

    async def call(self, worker: str, function: Callable[..., Any], *given: Any) -> Any:
        # Without any task, Dask would retire the worker, or end at its --idle-timeout.
        if worker not in self._placeholders or self._placeholders[worker].done():
            self._placeholders[worker] = self._client.submit(
                time.sleep, 1, workers=[worker], pure=False
            )
        return (await self._client.run(function, *given, workers=[worker]))[worker]

    async def close(self) -> None:
        self._placeholders.clear()
        try:
            await self._client.close()
        finally:  # if a silent scheduler made that time out, its finalizer must not try again
            self._client.status = "closed"
