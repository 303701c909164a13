"""The worker side: runs one search, and reports its progress."""

import pickle
from dataclasses import replace
from itertools import islice
from math import inf
from time import monotonic
from typing import Any, NamedTuple

from playground.checking.model_checker.cluster.job import Job, unpickle_job
from playground.checking.model_checker.cluster.runner import REPORT_SECONDS, Tell
from playground.checking.model_checker.engine import run
from playground.checking.model_checker.errors import Raised, SearchError, Stopped
from playground.checking.model_checker.exhaustive.coverage import MAX_RERUNS
from playground.checking.model_checker.packed.behaviour import Behaviour
from playground.checking.model_checker.packed.body import Body
from playground.checking.model_checker.packed.dispatches import Dispatch
from playground.checking.model_checker.random_runs.walk import walk
from playground.checking.model_checker.result import Bounds, Minimality, Progress, Result
from playground.core import Action
from playground.protocol import Instant, Message, Role
from playground.protocol.events import Event


class Share(NamedTuple):
    """One worker's part of a job: `walks` random walks from `first`, or 0 for a whole search."""

    walks: int = 0
    first: int = 0
    seed: int = 0


class SentViolation(NamedTuple):
    """A picklable violation. `place` is the index of the property in the job."""

    place: int
    trace: tuple[Action, ...]
    minimal: Minimality


class Findings(NamedTuple):
    """The picklable result of a worker's search.

    result     the result without the parts that cannot be pickled
    calls      the node transitions explored, up to one more than the coverage limit
    effective  the (role, event type) pairs that had an effect
    """

    result: Result
    broken: SentViolation | None
    calls: list[tuple[int, Body, Action, Instant | None]]
    effective: set[tuple[type[Role], type[Event]]]
    forged: set[Message]
    dispatches: set[Dispatch]

    def add_coverage(self, behaviour: Behaviour) -> None:
        behaviour.effective |= self.effective
        behaviour.forged |= self.forged
        behaviour.dispatches.found |= self.dispatches
        for call in self.calls:
            behaviour.record_call(*call)


def greet(_: Tell) -> bytes:
    """Do nothing, as the first task of a child. Unpickling this function imports this module, and
    so loads the engine before a time limit begins.
    """
    return b""


def execute(sent: bytes, share: Share, bounds: Bounds, tell: Tell) -> bytes:
    """Run a share of the pickled job `sent`, and return its findings or its error."""
    job = unpickle_job(sent)
    try:
        return pickle.dumps(_collect_findings(job, _search(job, share, bounds, tell)))
    except Raised as raised:
        return pickle.dumps((str(raised), raised.moment, raised.actions))
    except SearchError as error:
        return pickle.dumps(error)


def _search(job: Job, share: Share, bounds: Bounds, tell: Tell) -> Result:
    reported = -inf

    def report_progress(progress: Progress) -> None:
        nonlocal reported
        if monotonic() - reported >= REPORT_SECONDS:
            reported = monotonic()
            if not tell(pickle.dumps(progress)):
                raise Stopped

    if share.walks:
        return walk(
            job.start, job.properties, job.faults, bounds, walks=share.walks, first=share.first,
            seed=share.seed, exact=job.exact, copies=job.copies, progress=report_progress,
        )  # fmt: skip
    return run(
        job.start, job.properties, job.faults, bounds, exact=job.exact, copies=job.copies,
        prove=True, progress=report_progress,
    )  # fmt: skip


def _collect_findings(job: Job, result: Result) -> Findings:
    behaviour = result.behaviour
    violation = result.violation
    assert behaviour is not None
    broken = None
    if violation is not None:
        place = job.properties.index(violation.property)
        broken = SentViolation(place, violation.trace, violation.minimal)
    return Findings(
        replace(result, start=job.start, violation=None, behaviour=None),
        broken,
        list(islice(behaviour.cached_calls(), MAX_RERUNS + 1)),
        behaviour.effective,
        behaviour.forged,
        behaviour.dispatches.found,
    )


def unpickle_findings(answer: bytes) -> Findings:
    """Unpickle a worker's reply, and re-raise the error if its search failed."""
    found: Findings | SearchError | tuple[str, Any, Any] = pickle.loads(answer)
    if isinstance(found, Findings):
        return found
    if isinstance(found, SearchError):
        raise found
    message, moment, actions = found  # the parts of a `Raised`, which can't be unpickled itself
    raised = Raised(message, moment[-1])
    raised.moment = moment
    raised.actions = actions
    raise raised
