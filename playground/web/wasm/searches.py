"""Searches in further web workers, which the page starts and reuses.

Requests and updates are the pickles that `tui.search_job` exchanges with a child process.
"""

from __future__ import annotations

import asyncio
import pickle
from base64 import b64decode, b64encode
from collections.abc import Callable
from itertools import count
from typing import TYPE_CHECKING, Any

from playground.tui.worker import WorkerLost

if TYPE_CHECKING:
    from playground.checking.model_checker.result import Progress
    from playground.tui.search_job import ParTask, SearchTask, SearchUpdate


class Searches:
    """The app's open requests, by their numbers."""

    def __init__(self, send: Callable[[str, Any], None]) -> None:
        self._send = send
        self._numbers = count(1)
        self._open: dict[int, asyncio.Queue[dict[str, Any]]] = {}

    def begin(self, request: SearchTask | ParTask) -> tuple[int, asyncio.Queue[dict[str, Any]]]:
        number = next(self._numbers)
        self._open[number] = asyncio.Queue()
        encoded = b64encode(pickle.dumps(request)).decode()
        self._send("search", {"number": number, "request": encoded})
        return number, self._open[number]

    def receive(self, message: dict[str, Any]) -> None:
        if message["number"] in self._open:
            self._open[message["number"]].put_nowait(message)

    def end(self, number: int) -> None:
        """Forget a request; the page stops its worker if that is still busy with it."""
        if (updates := self._open.pop(number, None)) is not None:
            updates.put_nowait({"lost": "it was stopped"})
            self._send("stop-search", number)


class PageWorker:
    """A SearchWorker for the static site."""

    def __init__(self, searches: Searches) -> None:
        self._searches = searches
        self._number = 0

    async def ask(
        self, request: SearchTask | ParTask, progress: Callable[[Progress], None] = lambda _: None
    ) -> SearchUpdate:
        number, updates = self._searches.begin(request)
        self._number = number
        try:
            # A message has either an update, or the reason for which the search is "lost".
            while "lost" not in (message := await updates.get()):
                update: SearchUpdate = pickle.loads(b64decode(message["update"]))
                if update.kind != "progress":
                    return update
                progress(update.what)
        finally:
            self._searches.end(number)
        raise WorkerLost(f"the search is lost: {message['lost']}")

    def kill(self) -> None:
        self._searches.end(self._number)

    async def close(self) -> None:
        self.kill()
