"""The entry point of a web worker that searches."""

from __future__ import annotations

import os
import pickle
from base64 import b64decode, b64encode
from collections.abc import Callable
from time import monotonic

from playground.model_checker.result import Progress
from playground.tui.search_job import PROGRESS_INTERVAL, Searcher, SearchUpdate
from playground.web.wasm.paths import FILES_FOLDER

_searcher = Searcher()


def answer(request: str, report: Callable[[str], None]) -> str:
    """Return the answer to an encoded request, and `report` its progress now and then."""
    os.chdir(FILES_FOLDER)
    due = 0.0

    def progress(seen: Progress) -> None:
        nonlocal due
        if monotonic() >= due:
            due = monotonic() + PROGRESS_INTERVAL
            report(_encode(SearchUpdate("progress", seen)))

    return _encode(_searcher.answer(pickle.loads(b64decode(request)), progress))


def _encode(update: SearchUpdate) -> str:
    return b64encode(pickle.dumps(update)).decode()
