"""Runs the screen's searches in the background."""

from __future__ import annotations

import asyncio
import pickle
import subprocess
from collections.abc import Callable
from contextlib import suppress
from typing import TYPE_CHECKING, Protocol

from playground.children import LENGTH_PREFIX, frame_message, make_command
from playground.text.errors import BadInput

if TYPE_CHECKING:
    from playground.model_checker.result import Progress
    from playground.tui.search_job import SearchTask, SearchUpdate

GRACE_SECONDS = 2.0
"""Seconds that a process gets to exit before it is killed."""


class WorkerLost(BadInput):
    """Raised when the search process exits before it has answered."""


class SearchWorker(Protocol):
    """Answers one request at a time, without blocking the screen."""

    async def ask(
        self, request: SearchTask, progress: Callable[[Progress], None] = ...
    ) -> SearchUpdate:
        """Return the answer to a request.  Raises WorkerLost."""

    def kill(self) -> None:
        """Cancel the current request, so that the pending `ask` raises WorkerLost."""

    async def close(self) -> None:
        """Abandon the open request, and wait until the worker has stopped."""


class Worker:
    """A SearchWorker in a child process, which starts with the first request and is reused."""

    def __init__(self) -> None:
        self._process: asyncio.subprocess.Process | None = None
        self._kills = 0
        self._ending: set[asyncio.Task[None]] = set()

    @property
    def pid(self) -> int | None:
        return self._process.pid if self._process else None

    async def ask(
        self, request: SearchTask, progress: Callable[[Progress], None] = lambda _: None
    ) -> SearchUpdate:
        process = None
        try:
            process = await self._ensure_process()
            assert process.stdin is not None and process.stdout is not None
            process.stdin.write(frame_message(request))
            await process.stdin.drain()
            while True:
                told = await _read_update(process.stdout)
                if told.kind != "progress":
                    return told
                progress(told.what)
        except (OSError, EOFError, asyncio.IncompleteReadError, pickle.UnpicklingError) as error:
            how = await self._describe_exit(process)
            raise WorkerLost(f"the search is lost, since its process has ended{how}") from error

    def kill(self) -> None:
        process, self._process = self._process, None
        self._kills += 1
        if process is not None:
            ending = asyncio.create_task(_end(process))
            self._ending.add(ending)
            ending.add_done_callback(self._ending.discard)

    async def close(self) -> None:
        self.kill()
        await asyncio.gather(*self._ending)

    async def _ensure_process(self) -> asyncio.subprocess.Process:
        process, kills = self._process, self._kills
        if process is None or process.returncode is not None:
            process = await asyncio.create_subprocess_exec(
                *make_command("playground.tui.search_job"),
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=subprocess.DEVNULL,
            )
            if kills != self._kills:  # killed while it was starting
                await _end(process)
                raise WorkerLost("the search was stopped as it began")
            self._process = process
        return process

    async def _describe_exit(self, process: asyncio.subprocess.Process | None) -> str:
        """End the process, and describe its exit status."""
        if process is None:
            return ""
        if self._process is process:
            self._process = None
        await _end(process)
        code = process.returncode or 0
        return f" by signal {-code}" if code < 0 else f" with status {code}" if code else ""


async def _end(process: asyncio.subprocess.Process) -> None:
    """End a process by closing its input.  Killing is the last resort: asyncio may then miss the
    exit status and print a warning."""
    if process.stdin is not None:
        process.stdin.close()
    try:
        await asyncio.wait_for(process.wait(), GRACE_SECONDS)
    except TimeoutError:
        with suppress(ProcessLookupError):
            process.kill()
        await process.wait()


async def _read_update(stream: asyncio.StreamReader) -> SearchUpdate:
    head = await stream.readexactly(LENGTH_PREFIX.size)
    told: SearchUpdate = pickle.loads(await stream.readexactly(*LENGTH_PREFIX.unpack(head)))
    return told
