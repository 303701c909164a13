"""The entry point of the web worker that runs the app."""

import json
import os
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any

from playground.config import Config
from playground.folders import DATA_VARIABLE
from playground.tui import worker
from playground.web.visitor.app import visit
from playground.web.visitor.host import VisitorHost
from playground.web.visitor.page import Arrival, WebPage
from playground.web.wasm.paths import DATA_FOLDER, FILES_FOLDER, HOME, MANIFEST
from playground.web.wasm.searches import PageWorker, Searches
from playground.web.wasm.storage import Storage


class StoringPage(WebPage):
    """A page that keeps the visitor's files in the browser's storage."""

    def __init__(
        self, send: Callable[[str, Any], None], arrival: Arrival, storage: Storage
    ) -> None:
        super().__init__(send, arrival)
        self._storage = storage

    def before_frame(self) -> None:
        if changes := self._storage.changes():
            self.send("store", changes)


class BrowserHost(VisitorHost):
    def __init__(self, page: WebPage, manifest: dict[str, list[str]]) -> None:
        super().__init__(page, manifest["listed"], manifest["files"])

    def announce_report(self, path: Path) -> str:
        """Download the report, since its file is lost with the page."""
        self._page.download(path.name, path.read_text(encoding="utf-8"))
        return f"downloaded {path.name}"


async def main(start: str, post: Callable[[str], None], listen: Callable[[Any], None]) -> None:
    """Run the app.  `post` sends a message to the page, and `listen` takes their receiver."""
    given = json.loads(start)
    manifest = json.loads(Path(MANIFEST).read_text(encoding="utf-8"))
    os.environ[DATA_VARIABLE] = DATA_FOLDER
    os.chdir(FILES_FOLDER)
    storage = Storage(Path(HOME), [Path(DATA_FOLDER), Path(FILES_FOLDER)], given["stored"])
    arrival = Arrival(**given["arrival"])
    page = StoringPage(lambda *message: post(json.dumps(message)), arrival, storage)
    searches = Searches(page.send)
    worker.make_worker = partial(PageWorker, searches)

    def receive(message: str) -> None:
        kind, value = json.loads(message)
        if kind == "searched":
            searches.receive(value)
        elif kind == "stored":
            storage.adopt(value)
        else:
            page.inbox.put_nowait((kind, value))

    listen(receive)
    await visit(page, BrowserHost(page, manifest), Config())
