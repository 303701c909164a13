"""Shows why requests fail in runs that violate no property.

A history has only the name of an error. Its text and the node's log come from a replay in steps,
which can also be saved. That replay sends the request alone, and if it then succeeds, after ever
more of the requests that came before it. They go one at a time, so a race is not repeated.
"""

from collections.abc import Iterable, Iterator
from contextlib import suppress
from itertools import permutations

from playground.checking.fuzz.programs.checks import Complaint
from playground.checking.fuzz.programs.step_shrinker import adapt_ask
from playground.checking.fuzz.programs.subject import Subject
from playground.checking.model_checker.errors import Stopped
from playground.checking.model_checker.random_runs.campaign import Poll
from playground.core import Ask, CannotStep, Cut
from playground.maelstrom.clients import Operation
from playground.maelstrom.finishing import finish, send_and_wait
from playground.maelstrom.run import SteppedRun
from playground.maelstrom.settling import Abandoned

EARLIER_REQUESTS = (0, 4, 16, 64, 256)
"""How many of the requests before a failed one each further replay repeats."""


def repeat_failure(subject: Subject, complaint: Complaint, poll: Poll) -> SteppedRun | None:
    """Return a run whose last request fails as that of the complaint did, if one is found."""
    with suppress(Abandoned, CannotStep, Stopped, KeyboardInterrupt):
        for run, earlier in _list_starts(subject, complaint, poll):
            if _fails_again(subject, complaint, run, earlier):
                return run
    return None


def _list_starts(
    subject: Subject, complaint: Complaint, poll: Poll
) -> Iterator[tuple[SteppedRun, Iterable[Operation]]]:
    """Yield a new run for each replay, with the operations to repeat before the failed one."""
    yield SteppedRun(subject.start.world, poll=poll), ()
    earlier = complaint.ops[:-1]
    for count in EARLIER_REQUESTS:
        subject.forget_runs()  # in real time, a run cannot branch off from an earlier one
        run = SteppedRun(subject.start.world, poll=poll)
        finish(run, subject.workload)  # which lets the nodes elect a leader
        yield run, earlier[-count:] if count else ()
        if count >= len(earlier):
            return


def _fails_again(
    subject: Subject, complaint: Complaint, run: SteppedRun, earlier: Iterable[Operation]
) -> bool:
    failed = complaint.ops[-1]
    for op in earlier:
        if ask := adapt_ask(run, subject.workload, Ask(op.client, op.request)):
            send_and_wait(run, ask)
    last = adapt_ask(run, subject.workload, Ask(failed.client, failed.request))
    if last is None:
        return False
    links = permutations((node.pid for node in run.nodes), 2)
    if cut := frozenset(link for link in links if complaint.partition.separates(*link)):
        run.apply(Cut(cut))
    send_and_wait(run, last)
    repeated = run.operations[-1]
    return repeated.outcome != "ok" and repeated.error == failed.error
