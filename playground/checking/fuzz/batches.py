"""Lets a campaign run the fuzzer of a protocol, in this process or in a worker's.

A `Campaign` gets its batches from a `Sampler`. A worker is sent the pickled session and scope as
its job, builds the same sampler from it, and sends back pickled reports on its batch.
"""

import gc
import pickle
import sys
from contextlib import suppress
from dataclasses import replace
from functools import cache, lru_cache, partial
from time import monotonic

from playground.catalog import catalog
from playground.checking.fuzz.finding import ProtocolReduction
from playground.checking.fuzz.hang_reduction import HangReduction, confirm_stall
from playground.checking.fuzz.planning import Scope, make_plan
from playground.checking.fuzz.runs.fuzzer import Fuzzer, count_batch_steps
from playground.checking.model_checker.cluster.runner import REPORT_SECONDS, Tell
from playground.checking.model_checker.errors import SearchError, Stopped
from playground.checking.model_checker.exhaustive.coverage import LineTracer
from playground.checking.model_checker.random_runs.campaign import Batch, Poll, Report, run_within
from playground.checking.model_checker.random_runs.tally import Failure, Tally
from playground.checking.search.cluster import make_loader
from playground.checking.search.snapshot import SessionSnapshot
from playground.core import CannotStep
from playground.session.session import Session
from playground.text.errors import BadInput
from playground.values import pause_gc


def fuzzer_for(session: Session, scope: Scope) -> Fuzzer:
    """Return a fuzzer for the session's present state.

    The result lists the lines of the protocol that never ran. Planning, forging and confirming a
    stall call handlers too, so they are traced as well as the runs.
    """
    lines = LineTracer(session.world.nodes.values())
    plan = lines.trace_protocol(make_plan, session.fork(), scope)  # a copy has no cached runs
    plan = replace(plan, forgeries=cache(partial(lines.trace_protocol, plan.forgeries)))
    fuzzer = Fuzzer(plan, partial(lines.trace_protocol, confirm_stall, session))
    fuzzer.meter.lines = lines
    return fuzzer


class ProtocolSampler:
    """The batches of one seed, from the present state of a session."""

    def __init__(self, session: Session, scope: Scope) -> None:
        self._session = session
        self._seed = scope.seed
        self.fuzzer = fuzzer_for(session, scope)

    def count_steps(self, number: int) -> float:
        return count_batch_steps(number)

    def run_batch(self, number: int, tally: Tally, poll: Poll) -> None:
        if number > 1:
            gc.collect()  # the collector is paused, and an earlier batch may have left cycles
        try:
            with self.fuzzer.meter.lines.monitor():
                self.fuzzer.run_batch(self._seed, number, tally, poll)
        finally:
            tally.reach = self.fuzzer.meter.read()

    def reduce(self, failure: Failure) -> ProtocolReduction | HangReduction:
        if failure.kind in ("hang", "liveness"):
            return HangReduction(self._session, self.fuzzer, failure)
        return ProtocolReduction(self._session, self.fuzzer, failure)


def pickle_job(session: Session, scope: Scope) -> bytes:
    """Pickle what workers need.  The inner part can be read only once the protocol is loaded."""
    try:
        inner = pickle.dumps((SessionSnapshot.of(session), scope))
    except (pickle.PicklingError, AttributeError, TypeError, BadInput) as error:
        raise SearchError(f"this can't be sent to another process: {error}") from error
    return pickle.dumps((make_loader(session.protocol), inner))


def serve_batch(job: bytes, batch: Batch, tell: Tell) -> bytes:
    """Run a batch on a worker, and return its last report. `tell` gets the earlier ones."""
    sampler = _unpickle_job(job)
    tally = Tally()
    reported = monotonic()

    def poll() -> None:
        nonlocal reported
        if monotonic() - reported >= REPORT_SECONDS:
            reported = monotonic()
            tally.reach = sampler.fuzzer.meter.read()
            if not tell(pickle.dumps(Report(batch.number, tally, False))):
                raise Stopped

    try:
        with suppress(Stopped), pause_gc():
            run_within(sampler, batch, tally, poll)
    except (SearchError, CannotStep, BadInput) as error:
        return pickle.dumps(str(error))
    return pickle.dumps(Report(batch.number, tally, True))


def unpickle_report(answer: bytes) -> Report:
    """Read a worker's report. Raises SearchError if it reports an error."""
    report: Report | str = pickle.loads(answer)
    if isinstance(report, str):
        raise SearchError(report)
    return report


@lru_cache(maxsize=1)
def _unpickle_job(job: bytes) -> ProtocolSampler:
    load, inner = pickle.loads(job)
    sys.modules.update(load())
    snapshot, scope = pickle.loads(inner)
    session, _ = snapshot.restore(catalog.load(snapshot.protocol, again=False).whole())
    return ProtocolSampler(session, scope)
