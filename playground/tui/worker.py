"""Runs the screen's searches in the background."""

from __future__ import annotations

import asyncio
import pickle
from collections.abc import Callable
from typing import TYPE_CHECKING, Protocol

from playground import consent
from playground.children import Child
from playground.text.errors import BadInput

if TYPE_CHECKING:
    from playground.checking.model_checker.result import Progress
    from playground.tui.search_job import ParTask, SearchTask, SearchUpdate

LOST = "the search is lost, since its process has ended"


class WorkerLost(BadInput):
    """Raised when the search process exits before it has answered."""


class SearchWorker(Protocol):
    """Answers one request at a time, without blocking the screen."""

    async def ask(
        self, request: SearchTask | ParTask, progress: Callable[[Progress], None] = ...
    ) -> SearchUpdate:
        """Return the answer to a request.  Raises WorkerLost."""

    def kill(self) -> None:
        """Cancel the current request, so that the pending `ask` raises WorkerLost."""

    async def close(self) -> None:
        """Abandon the open request, and wait until the worker has stopped."""


class ChildWorker:
    """A SearchWorker in a child process, which starts with the first request and is reused.

    Threads do all the waiting for it, so that the event loop stays free.
    """

    def __init__(self) -> None:
        self._child: Child | None = None
        self._ending: set[asyncio.Task[int]] = set()

    @property
    def pid(self) -> int | None:
        return self._child.process.pid if self._child else None

    async def ask(
        self, request: SearchTask | ParTask, progress: Callable[[Progress], None] = lambda _: None
    ) -> SearchUpdate:
        child = self._ensure_child()
        try:
            await asyncio.to_thread(child.send, (consent.copy_policy(), request))
            while True:
                update: SearchUpdate = await asyncio.to_thread(child.receive)
                if update.kind != "progress":
                    return update
                progress(update.what)
        except asyncio.CancelledError:
            child.kill()  # or the thread that waits for it would keep the app from exiting
            raise
        except (EOFError, pickle.UnpicklingError) as error:
            code = await asyncio.to_thread(child.end)
            raise WorkerLost(_describe_loss(code)) from error

    def kill(self) -> None:
        child, self._child = self._child, None
        if child is not None:
            ending = asyncio.create_task(asyncio.to_thread(child.end))
            self._ending.add(ending)
            ending.add_done_callback(self._ending.discard)

    async def close(self) -> None:
        self.kill()
        await asyncio.gather(*self._ending)

    def _ensure_child(self) -> Child:
        if self._child is None or self._child.process.poll() is not None:
            self.kill()  # closes the pipe to one that has died
            try:
                self._child = Child("playground.tui.search_job", quiet=True)
            except OSError as error:
                raise WorkerLost(LOST) from error
        return self._child


def _describe_loss(exit_code: int) -> str:
    if exit_code < 0:
        return f"{LOST} by signal {-exit_code}"
    return f"{LOST} with status {exit_code}" if exit_code else LOST


make_worker: Callable[[], SearchWorker] = ChildWorker
"""A browser has no processes, so the static site replaces this."""
