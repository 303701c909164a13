"""Linearizability: each operation appears to take effect between its invocation and response.

Linearizability is local (a history is linearizable if each object's subhistory is), so each key is
checked separately. A violation is reported with the shortest prefix that is not linearizable.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import cached_property
from time import monotonic
from typing import Any

from playground.protocol.consistency.frontier import (
    Frontier,
    GaveUp,
    Ordering,
    OutOfTime,
    TooLarge,
    unwind,
)
from playground.protocol.consistency.history import (
    CheckResult,
    History,
    Operation,
    by_key,
    format_operation,
    until,
)
from playground.protocol.consistency.lookahead import NO_POSITION, Lookahead
from playground.protocol.consistency.objects import Sequential


@dataclass(frozen=True)
class LinearizabilityResult(CheckResult):
    """The result of `linearizable`.

    order     if it holds, a linearization of the operations that took effect, key by key
    prefix    if not, the shortest non-linearizable prefix of the operations on one key; pending
              operations have the outcome "info", and the offending operation is last
    shortest  whether the prefix is known to be the shortest; false if time ran out
    possible  the states that the object could have had during the offending operation
    tried     the number of configurations visited
    """

    order: tuple[Operation, ...] = ()
    prefix: tuple[Operation, ...] = ()
    shortest: bool = True
    possible: tuple[Any, ...] = ()
    tried: int = 0


class InterruptedRefutation(KeyboardInterrupt):
    """Ctrl-C after a history was refuted, while its shortest failing prefix was being sought."""

    def __init__(self, result: LinearizabilityResult) -> None:
        super().__init__()
        self.result = result


def linearizable(
    history: History, obj: Sequential[Any], seconds: float | None = None
) -> LinearizabilityResult:
    """Check whether some order of all operations explains all results and respects real time.

    obj      the sequential specification of each key
    seconds  the time limit, after which the verdict is unknown
    """
    deadline = None if seconds is None else monotonic() + seconds
    order: list[Operation] = []
    worst: _Prefix | None = None
    tried = 0
    late = False
    try:
        for one, part in _split_history(history, obj):
            if worst is not None:
                part = until(part, worst.end - 1)
            try:
                found = _decide(part, one, deadline)
            except OutOfTime:
                late = True
                continue
            tried += found.tried
            if found.possible:
                order += unwind(found.path)
            else:
                worst = _Prefix(one, tuple(part), max(op.responded or 0 for op in part))
                worst = _find_shortest_prefix(part, one, deadline, found)
        if worst is not None:
            return _build_refutation(
                replace(worst, shortest=worst.shortest and not late), tried, deadline
            )
    except KeyboardInterrupt:
        if worst is None:
            raise
        refutation = _build_refutation(replace(worst, shortest=False), tried, monotonic())
        raise InterruptedRefutation(refutation) from None
    if late:
        clash = f"no answer within {seconds:g} seconds"
        return LinearizabilityResult(None, clash, tried=tried, exhausted=True)
    return LinearizabilityResult(True, order=tuple(order), tried=tried)


def _split_history(
    history: History, obj: Sequential[Any]
) -> Iterator[tuple[Sequential[Any], History]]:
    """Yield the independent subhistories, each with its object."""
    for key, part in by_key(history).items():
        yield from obj.at(key).parts(part)


@dataclass(frozen=True)
class _Prefix:
    """The shortest known non-linearizable prefix. It ends with the response at position `end`."""

    obj: Sequential[Any]
    operations: tuple[Operation, ...]
    end: int
    shortest: bool = True

    @cached_property
    def clash(self) -> Operation:
        return next(op for op in self.operations if op.responded == self.end)


def _decide(history: History, obj: Sequential[Any], deadline: float | None) -> Ordering:
    """Decide whether the history is linearizable. Raises OutOfTime.

    Operations of unknown outcome make refutation expensive, so after a bounded attempt this tries
    to refute the over-approximation in which they may take effect repeatedly.
    """
    outlook = obj.outlook(history)
    if outlook.unexplained != NO_POSITION:
        return Ordering(False, reached=outlook.unexplained, certain=False)
    exact = Frontier(history, obj, deadline, outlook)
    if not exact.indeterminate:
        return exact.search()
    try:
        return exact.search(
            EFFORT_PER_RESPONSE * (len(exact.stages) + 500) * (len(exact.indeterminate) + 1)
        )
    except GaveUp:
        loose = Frontier(history, obj, deadline, outlook, reuse=True).search()
        return exact.search() if loose.possible else replace(loose, certain=False)


EFFORT_PER_RESPONSE = 3
"""The number of configurations per response to try before switching strategy."""

EXPLANATION_EFFORT = 30_000
"""The effort to spend on explaining a violation, in addition to a few passes over the history."""

MAX_RECHECKED_OPERATIONS = 250_000
"""The operations to check again, over all values that an offending read might have returned."""

MAX_NAMED_STATES = 20
"""Of more possible states than this, an explanation names six."""


def _find_shortest_prefix(
    history: History, obj: Sequential[Any], deadline: float | None, found: Ordering
) -> _Prefix:
    """Find the shortest non-linearizable prefix.

    Every extension of such a prefix is non-linearizable too, so bisection applies. The first guess
    is usually close, so the search gallops from there.
    """
    ends = sorted({op.responded for op in history if op.responded is not None})
    best = _Prefix(obj, tuple(history), ends[-1])
    try:
        found = _search_unpruned(history, obj, deadline) or found
        middle = bisect_left(ends, found.reached)
        low = middle if found.certain else 0
        high = len(ends) - 1
        step = 1
        while low <= high:
            cut = until(history, ends[middle])
            if _decide(cut, obj, deadline).possible:
                low = middle + 1
                middle = min(low + step - 1, high) if step else (low + high) // 2
                step *= 2
            else:
                best = _Prefix(obj, cut, ends[middle])
                high = middle - 1
                middle = high if step == 1 else (low + high) // 2
                step = 0
    except (OutOfTime, TooLarge):
        return replace(best, shortest=False)
    return best


def _search_unpruned(
    history: History, obj: Sequential[Any], deadline: float | None
) -> Ordering | None:
    """Search without lookahead pruning, to locate a violation: such a search usually fails exactly
    at the first response that cannot be linearized. Return None if it exceeds its effort limit.
    """
    plain = Frontier(history, obj, deadline, Lookahead())
    try:
        return plain.search(EXPLANATION_EFFORT + EFFORT_PER_RESPONSE * plain.least)
    except GaveUp:
        return None


def _build_refutation(prefix: _Prefix, tried: int, deadline: float | None) -> LinearizabilityResult:
    clash = prefix.clash
    try:
        found = _try_candidate_reads(prefix, deadline) or _find_possible_states(prefix, deadline)
    except (OutOfTime, TooLarge):
        found = None
    others = [op for op in prefix.operations if op is not clash and op.outcome != "fail"]
    order = (*sorted(others, key=lambda op: op.invoked), clash)
    sentence = _describe_violation(prefix, found)
    possible = tuple(map(prefix.obj.value, found.states)) if found else ()
    return LinearizabilityResult(
        False, sentence, (clash,), (), order, prefix.shortest, possible=possible, tried=tried
    )


def _try_candidate_reads(prefix: _Prefix, deadline: float | None) -> Ordering | None:
    """Find the values that a read in place of the violation could return; None if that takes too
    long. Each check keeps all pruning, so concurrent writes that nobody reads cost little.
    """
    obj = prefix.obj
    clash = prefix.clash
    reads = obj.list_candidate_reads(prefix.operations, clash) if clash.outcome == "ok" else None
    if not reads or len(reads) * len(prefix.operations) > MAX_RECHECKED_OPERATIONS:
        return None
    others = [op for op in prefix.operations if op is not clash]
    states = []
    for read in reads:
        frontier = Frontier([*others, read], obj, deadline)
        try:
            found = frontier.search(EXPLANATION_EFFORT * 5 + EFFORT_PER_RESPONSE * frontier.least)
        except GaveUp:
            return None
        if found.possible:
            states.append(read.result)
    return Ordering(False, reached=prefix.end, states=tuple(states)) if states else None


def _find_possible_states(prefix: _Prefix, deadline: float | None) -> Ordering | None:
    """Find the states that the object could have at the violation; None if that takes too long.

    The result is exact for a short history. The fallbacks are the states that other responses
    observe, and then the over-approximation that reuses operations of unknown outcome.
    """
    obj = prefix.obj
    ops = prefix.operations
    clash = prefix.clash
    plain = Lookahead()
    others = obj.outlook([op for op in ops if op is not clash])
    for outlook, reuse, effort in (plain, False, 1), (others, False, 5), (plain, True, 1):
        frontier = Frontier(ops, obj, deadline, outlook, reuse)
        try:
            found = frontier.search(
                EXPLANATION_EFFORT * effort + EFFORT_PER_RESPONSE * frontier.least
            )
        except GaveUp:
            continue
        return found if found.reached == prefix.end else None
    return None


def _describe_violation(prefix: _Prefix, found: Ordering | None) -> str:
    obj = prefix.obj
    clash = prefix.clash
    if clash.outcome == "fail":
        return (
            f"{format_operation(clash)} and failed, but other results require that it took effect"
        )
    unexplained = obj.outlook(prefix.operations).unexplained == prefix.end
    if not found or (unexplained and not found.states):
        why = f"was never {obj.put}" if unexplained else "no linearization explains"
        return f"{format_operation(clash)}, which {why}"
    could = _describe_states(clash, obj, found)
    if unexplained:
        return f"{format_operation(clash)}, which was never {obj.put}: {could}"
    return f"{format_operation(clash)}, but {could} then"


def _describe_states(clash: Operation, obj: Sequential[Any], found: Ordering) -> str:
    """Describe the possible states, as in "the register could only hold 2 or 3"."""
    it = "it" if clash.key is not None else f"the {obj.name}"
    words = map(obj.words, found.states)
    choice = sorted(words, key=lambda word: word.zfill(20) if word.isdigit() else word)
    if len(choice) > MAX_NAMED_STATES:
        choice[6:] = [f"one of {len(choice) - 6} other values"]
    if found.unshown:
        choice.append("a value that was never read")
    *most, last = choice
    values = f"{', '.join(most)} or {last}" if most else last
    return f"{it} could only {obj.verb} {values}"
