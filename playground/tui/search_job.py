"""Runs searches in a child process, so that the screen stays responsive."""

import os
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any, Literal, NamedTuple

from playground import consent
from playground.catalog import catalog, program_names, scenario
from playground.catalog.catalog import ProtocolFile
from playground.checking.audit.audit import Audit
from playground.checking.findings.failing_run import FailingRun
from playground.checking.findings.report import exception_report
from playground.checking.model_checker.result import Progress
from playground.checking.portfolio.report import answer_request
from playground.checking.search.find import compute_valence as find_valence
from playground.checking.search.report import valence
from playground.checking.search.request import read
from playground.checking.search.snapshot import SessionSnapshot as SessionSnapshot
from playground.children import connect_to_parent
from playground.core import Ask
from playground.session.session import Session
from playground.text.errors import BadInput

PROGRESS_INTERVAL = 0.2
"""The minimum time between two progress updates, in seconds."""


class SearchTask(NamedTuple):
    """A request to the child. `line` is read by `search.request.read`; "" asks for the valence."""

    snapshot: SessionSnapshot
    line: str = ""
    script: tuple[str, ...] = ()  # the commands so far, if the search replays them


class ParTask(NamedTuple):
    """A request for the par of the challenge that the screen has read from `path`."""

    path: Path
    source: str


class SearchUpdate(NamedTuple):
    """A message from the child. `what` depends on `kind`:

    progress  a Progress; more updates follow
    answer    the SearchReport
    valence   the valence as text
    par       the number of moves
    wrong     an error message: the request is invalid, or the search failed
    """

    kind: Literal["progress", "answer", "valence", "par", "wrong"]
    what: Any


class Searcher:
    """Answers requests, each in a session restored from its snapshot."""

    def __init__(self) -> None:
        self._protocols: dict[str, ProtocolFile] = {}
        self._audits: dict[str, Audit] = {}

    def answer(self, request: SearchTask | ParTask, progress: Any) -> SearchUpdate:
        try:
            if isinstance(request, ParTask):
                return SearchUpdate("par", _compute_par(request))
            session, asks = self._begin(request.snapshot)
            if not request.line:
                return SearchUpdate("valence", valence(find_valence(session, asks)))
            command = read(session, request.line)
            result = answer_request(session, command, asks, progress, request.script)
        except FailingRun as failing:
            return SearchUpdate("answer", exception_report(failing))
        except BadInput as error:
            return SearchUpdate("wrong", error.sentence)
        except Exception as error:  # noqa: BLE001 - the screen reports it in one sentence
            return SearchUpdate("wrong", f"the search failed: {type(error).__name__}: {error}")
        return SearchUpdate("answer", result)

    def _begin(self, snapshot: SessionSnapshot) -> tuple[Session, tuple[Ask, ...]]:
        name = snapshot.protocol
        if name not in self._protocols:
            program_names.allow(name)  # the parent is already running it
            self._protocols[name] = catalog.load(name).whole()
        session, asks = snapshot.restore(self._protocols[name])
        if name in self._audits:
            # An earlier request without a verdict may have changed hidden state for good.
            self._audits[name].conclude(())
        else:
            self._audits[name] = Audit(session)
        return session, asks


def _compute_par(request: ParTask) -> int:
    # Imported late: other searches start sooner without them.
    from playground.teaching.grading.challenge import Task
    from playground.teaching.grading.par import compute_par

    return compute_par(Task(scenario.parse(request.source, request.path)))


def serve() -> None:
    """Answer requests in the child process until its input closes."""
    with suppress(OSError, AttributeError):
        os.nice(5)  # give the screen priority
    parent = connect_to_parent()
    searcher = Searcher()
    while True:
        policy, request = parent.receive()
        with consent.use_policy(policy):
            parent.send(searcher.answer(request, make_progress_sender(parent.send)))


def make_progress_sender(send: Callable[[SearchUpdate], None]) -> Callable[[Progress], None]:
    """Return a function that sends the progress of one search, at most every PROGRESS_INTERVAL."""
    due = 0.0

    def report(progress: Progress) -> None:
        nonlocal due
        if (now := time.monotonic()) >= due:
            due = now + PROGRESS_INTERVAL
            send(SearchUpdate("progress", progress))

    return report
