"""Runs searches in a child process, so that the screen stays responsive.

The parent writes requests to the child's stdin and reads updates from its stdout, each as a
length-prefixed pickle. The child exits when its input closes, so it never outlives the parent.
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

from playground.catalog import catalog, program_names
from playground.catalog.catalog import ProtocolFile
from playground.core import Ask
from playground.fuzz.report import fuzz_report
from playground.model_checker.result import Progress
from playground.search.failing_run import FailingRun
from playground.search.find import compute_valence as find_valence
from playground.search.report import SearchReport, answer, exception_report, valence
from playground.search.request import read, run_request
from playground.search.snapshot import SessionSnapshot as SessionSnapshot
from playground.session.session import Session
from playground.text.errors import BadInput

LENGTH_PREFIX = struct.Struct(">I")

PROGRESS_INTERVAL = 0.2
"""The minimum time between two progress updates, in seconds."""

COMMAND = "import sys; sys.path[:] = sys.argv[1:]; import playground.tui.search_job as j; j.serve()"


class SearchTask(NamedTuple):
    """A request to the child. `line` is read by `search.request.read`; "" asks for the valence."""

    moment: SessionSnapshot
    line: str = ""


class SearchUpdate(NamedTuple):
    """A message from the child. `what` depends on `kind`:

    progress  a Progress; more updates follow
    answer    the SearchReport
    valence   the valence as text
    wrong     an error message: the request is invalid, or the search failed
    """

    kind: Literal["progress", "answer", "valence", "wrong"]
    what: Any


def argv() -> list[str]:
    """Return the command that starts a child with the same module path."""
    return [sys.executable, "-c", COMMAND, *sys.path]


def frame_message(message: Any) -> bytes:
    data = pickle.dumps(message)
    return LENGTH_PREFIX.pack(len(data)) + data


class Searcher:
    """Answers requests, each in a session restored from its snapshot."""

    def __init__(self) -> None:
        self._protocols: dict[str, ProtocolFile] = {}

    def answer(self, request: SearchTask, progress: Any) -> SearchUpdate:
        try:
            session, asks = self._begin(request.moment)
            if not request.line:
                return SearchUpdate("valence", valence(find_valence(session, asks)))
            parsed = read(session, request.line)
            if parsed.verb == "fuzz":
                return SearchUpdate("answer", fuzz_report(session, parsed, asks, progress))
            result: SearchReport = answer(
                session, parsed, run_request(session, parsed, asks, progress)
            )
        except FailingRun as failing:
            return SearchUpdate("answer", exception_report(failing))
        except BadInput as error:
            return SearchUpdate("wrong", error.sentence)
        except Exception as error:  # noqa: BLE001 - the screen reports it in one sentence
            return SearchUpdate("wrong", f"the search failed: {type(error).__name__}: {error}")
        return SearchUpdate("answer", result)

    def _begin(self, moment: SessionSnapshot) -> tuple[Session, tuple[Ask, ...]]:
        name = moment.protocol
        if name not in self._protocols:
            program_names.allow(name)  # the parent is already running it
            self._protocols[name] = catalog.load(name).whole()
        return moment.restore(self._protocols[name])


def serve() -> None:
    """Answer requests in the child process until its input closes."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    with suppress(OSError, AttributeError):
        os.nice(5)  # give the screen priority
    requests, out = sys.stdin.buffer, os.fdopen(os.dup(1), "wb")
    os.dup2(os.open(os.devnull, os.O_WRONLY), 1)  # discard what a protocol prints
    waiting: SimpleQueue[SearchTask] = SimpleQueue()
    threading.Thread(target=_listen, args=(requests, waiting), daemon=True).start()
    searcher = Searcher()
    while True:
        request = waiting.get()
        result = searcher.answer(request, _ProgressSender(out))
        _send(out, result)


def _listen(requests: BinaryIO, waiting: SimpleQueue[SearchTask]) -> None:
    while head := requests.read(LENGTH_PREFIX.size):
        if len(head) < LENGTH_PREFIX.size:
            break
        waiting.put(pickle.loads(requests.read(*LENGTH_PREFIX.unpack(head))))
    os._exit(0)


class _ProgressSender:
    """Sends progress updates, at most one every PROGRESS_INTERVAL seconds."""

    def __init__(self, out: BinaryIO) -> None:
        self._out = out
        self._next = 0.0

    def __call__(self, progress: Progress) -> None:
        now = time.monotonic()
        if now >= self._next:
            self._next = now + PROGRESS_INTERVAL
            _send(self._out, SearchUpdate("progress", progress))


def _send(out: BinaryIO, result: SearchUpdate) -> None:
    try:
        out.write(frame_message(result))
        out.flush()
    except OSError:  # the parent has exited
        os._exit(0)
