"""The bounds that a run needs beyond those of the plain search.

They are counted in the run, since the search that found it may have allowed more. A search with
just these bounds then confirms that typing them gives the answer, and finds a shortest run.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any

from playground.checking.findings.counterexample import spell_input
from playground.checking.portfolio.lacked import OTHER_INPUT, list_exceeded
from playground.checking.portfolio.used_bounds import count_by_role, count_used, list_crashed
from playground.checking.portfolio.way.question import WayQuestion
from playground.checking.search.auto_report import AutoAttempt
from playground.checking.search.outcome import SearchOutcome
from playground.checking.search.possibility import RaisedPath
from playground.core import (
    Action,
    Ask,
)
from playground.core.crash_bounds import total_crashes
from playground.protocol.detector import Oracle
from playground.text.english import join_words

REPEAT_STATES = 40_000
"""The most states of the search that confirms the bounds."""


def find_needs(question: WayQuestion, found: SearchOutcome) -> RaisedPath:
    """Return a path with the bounds that it needs."""
    for are_reports_inputs in (False, True) if _list_reports(question, found) else (False,):
        bounds = dict(_count_bounds(question, found, are_reports_inputs))
        options = replace(question.options, **bounds)
        if not question.may_recover:
            options = replace(options, recoveries=0)
        again = question.search(options, REPEAT_STATES)
        if again.result.violation and set(again.outside) <= set(found.outside):
            return _describe_path(question, again, are_reports_inputs, is_repeated=True)
    return _describe_path(question, found, are_reports_inputs=True, is_repeated=False)


def _describe_path(
    question: WayQuestion, found: SearchOutcome, are_reports_inputs: bool, is_repeated: bool
) -> RaisedPath:
    run = found.actions
    # Each part is compared by itself, or a fault would hide that the inputs differ.
    parts = [a for a in run if isinstance(a, Ask)], [a for a in run if not isinstance(a, Ask)]
    world = question.session.world
    needs = [noun for part in parts for noun in list_exceeded(world, question.options, part)]
    bounds = dict(_count_bounds(question, found, are_reports_inputs))
    requests = bounds.pop("asks", ())
    other = [f'"{spell_input(ask)}"' for ask in requests if ask not in question.options.asks]
    if other and needs[:1] == [OTHER_INPUT]:  # its value may be all that the question is about
        needs[0] = f"the {'input' if len(other) == 1 else 'inputs'} {join_words(other)}"
    asks = tuple(map(spell_input, requests))
    result = found.result
    attempt = AutoAttempt(
        bounds, len(asks or found.options.asks), result.states, result.depth, asks
    )
    return RaisedPath(found, tuple(needs), attempt, is_repeated)


def _list_reports(question: WayQuestion, found: SearchOutcome) -> list[Ask]:
    """Return the run's reports of a failure detector, other than those among the inputs."""
    asks = (action for action in found.actions if isinstance(action, Ask))
    return [a for a in asks if isinstance(a.input, Oracle) and a not in question.options.asks]


def _count_bounds(
    question: WayQuestion, found: SearchOutcome, are_reports_inputs: bool
) -> Iterator[tuple[str, Any]]:
    """Yield each option that the run exceeds, with the least value that allows it.

    are_reports_inputs  the failure detector errs, so its reports have to be given as inputs
    """
    yield from _count_faults(question, found)
    reports = [] if are_reports_inputs else _list_reports(question, found)
    if reports:
        yield "reports", len(reports)
    requests = [ask for ask in _list_requests(found.actions) if ask not in reports]
    if not Counter(requests) <= Counter(question.options.asks):
        yield "asks", tuple(requests)


def _count_faults(question: WayQuestion, found: SearchOutcome) -> Iterator[tuple[str, Any]]:
    world = question.session.world
    used = count_used(world, found.actions)
    traitors = used.pop("corrupt")
    for name, count in used.items():
        most = getattr(question.options, name)
        if most is not None and count > (total_crashes(most) if name == "crashes" else most):
            yield name, count
    if used["crashes"] and found.outside and world.rules.groups:  # a total keeps to their bounds
        yield "crashes", count_by_role(world, list_crashed(found.actions))
    if traitors:
        yield "corrupt", traitors


def _list_requests(run: Sequence[Action]) -> Iterator[Ask]:
    """Yield the inputs of a run, except those that an earlier one has announced with `then`."""
    announced: list[tuple[str, object]] = []
    for ask in (action for action in run if isinstance(action, Ask)):
        if (ask.pid, ask.input) in announced and not ask.then:
            announced.remove((ask.pid, ask.input))
        else:
            announced += [(ask.pid, each) for each in ask.then]
            yield ask
