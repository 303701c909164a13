"""The entry point of a web worker that searches."""

import os
import pickle
from base64 import b64decode, b64encode
from collections.abc import Callable

from playground.tui.search_job import Searcher, SearchUpdate, make_progress_sender
from playground.web.wasm.paths import FILES_FOLDER

_searcher = Searcher()


def answer(request: str, report: Callable[[str], None]) -> str:
    """Return the answer to an encoded request, and `report` its progress now and then."""
    os.chdir(FILES_FOLDER)
    progress = make_progress_sender(lambda update: report(_encode(update)))
    return _encode(_searcher.answer(pickle.loads(b64decode(request)), progress))


def _encode(update: SearchUpdate) -> str:
    return b64encode(pickle.dumps(update)).decode()
