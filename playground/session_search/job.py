"""Searches in a process of their own, so that whoever asks for one is free for other things.

The parent writes requests to the child's standard input and reads what it tells from its standard
output, each a pickle after its length.  The child ends with its input, so it never outlives the
parent.
"""

from __future__ import annotations

import os
import pickle
import signal
import struct
import sys
import threading
import time
from contextlib import suppress
from queue import SimpleQueue
from typing import Any, BinaryIO, Literal, NamedTuple

from playground.catalog import catalog
from playground.catalog.catalog import ProtocolFile
from playground.core import Ask
from playground.search.result import Progress
from playground.session.session import Session
from playground.session_search.failing_run import FailingRun
from playground.session_search.find import valence as find_valence
from playground.session_search.fuzz.screen import fuzz_report
from playground.session_search.search_report import SearchReport, answer, troubled, valence
from playground.session_search.search_request import pursue, read
from playground.session_search.snapshot import SessionSnapshot as SessionSnapshot
from playground.text.errors import BadInput

LENGTH = struct.Struct(">I")

PACE = 0.2
"""Seconds between two words about the progress."""

COMMAND = (
    "import sys; sys.path[:] = sys.argv[1:]; import playground.session_search.job as j; j.serve()"
)


class SearchTask(NamedTuple):
    """line: what to search for, as `aims` reads it; "" for the valence."""

    moment: SessionSnapshot
    line: str = ""


class SearchUpdate(NamedTuple):
    """progress  there is more to come
    answer    of a search
    valence   in words
    wrong     a sentence: it makes no sense, or it has failed
    """

    kind: Literal["progress", "answer", "valence", "wrong"]
    what: Any


def argv() -> list[str]:
    """The command that starts a child, which finds the same modules."""
    return [sys.executable, "-c", COMMAND, *sys.path]


def framed(message: Any) -> bytes:
    data = pickle.dumps(message)
    return LENGTH.pack(len(data)) + data


class Searcher:
    """Answers requests, each from a session that begins at its moment."""

    def __init__(self) -> None:
        self._protocols: dict[str, ProtocolFile] = {}

    def answer(self, request: SearchTask, progress: Any) -> SearchUpdate:
        try:
            session, asks = self._begin(request.moment)
            if not request.line:
                return SearchUpdate("valence", valence(find_valence(session, asks)))
            aim = read(session, request.line)
            if aim.verb == "fuzz":
                return SearchUpdate("answer", fuzz_report(session, aim, asks, progress))
            told: SearchReport = answer(session, aim, pursue(session, aim, asks, progress))
        except FailingRun as trouble:
            return SearchUpdate("answer", troubled(trouble))
        except BadInput as error:
            return SearchUpdate("wrong", error.sentence)
        except Exception as error:  # noqa: BLE001 - the screen tells of it in one sentence
            return SearchUpdate("wrong", f"the search has failed: {type(error).__name__}: {error}")
        return SearchUpdate("answer", told)

    def _begin(self, moment: SessionSnapshot) -> tuple[Session, tuple[Ask, ...]]:
        name = moment.protocol
        if name not in self._protocols:
            self._protocols[name] = catalog.load(name).whole()
        return moment.restore(self._protocols[name])


def serve() -> None:
    """What the child does, until its input ends."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    with suppress(OSError, AttributeError):
        os.nice(5)  # the screen goes first
    requests, out = sys.stdin.buffer, os.fdopen(os.dup(1), "wb")
    os.dup2(os.open(os.devnull, os.O_WRONLY), 1)  # what a protocol prints does not get in the way
    waiting: SimpleQueue[SearchTask] = SimpleQueue()
    threading.Thread(target=_listen, args=(requests, waiting), daemon=True).start()
    searcher = Searcher()
    while True:
        request = waiting.get()
        told = searcher.answer(request, _Teller(out))
        _say(out, told)


def _listen(requests: BinaryIO, waiting: SimpleQueue[SearchTask]) -> None:
    while head := requests.read(LENGTH.size):
        if len(head) < LENGTH.size:
            break
        waiting.put(pickle.loads(requests.read(*LENGTH.unpack(head))))
    os._exit(0)


class _Teller:
    """Tells of the progress, but not too often."""

    def __init__(self, out: BinaryIO) -> None:
        self._out = out
        self._next = 0.0

    def __call__(self, progress: Progress) -> None:
        now = time.monotonic()
        if now >= self._next:
            self._next = now + PACE
            _say(self._out, SearchUpdate("progress", progress))


def _say(out: BinaryIO, told: SearchUpdate) -> None:
    try:
        out.write(framed(told))
        out.flush()
    except OSError:  # nobody listens any more
        os._exit(0)
