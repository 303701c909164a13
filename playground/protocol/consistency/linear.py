"""Linearizability: each operation appears to take effect between its invocation and response.

Linearizability is local (a history is linearizable if each object's subhistory is), so each key is
checked separately, by the search in `frontier`. A violation is then explained in two steps:

1. Find the shortest prefix of the history that is not linearizable. The operation whose response
   ends it is the offending one.
2. Find the states that the object could have had during that operation, to say "p1 read 1, but the
   register could only hold 2 or 3 then".

Both steps repeat the search, within limits. Reaching one makes the explanation less precise, and
never changes the verdict.

A search returns an `Ordering`, which is `possible` if it has found a linearization. Its effort
counts the configurations and operations that it tries, and with a limit on that it may raise
GaveUp. A `Lookahead`, which `obj.outlook` builds, prunes steps that would make a later response
impossible; the empty `Lookahead()` prunes nothing. Positions in the history serve as times.
"""

from bisect import bisect_left
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cached_property
from time import monotonic
from typing import Any

from playground.protocol.consistency.errors import GaveUp, OutOfTime, TooLarge
from playground.protocol.consistency.frontier import Frontier, Ordering, unwind
from playground.protocol.consistency.history import (
    CheckResult,
    History,
    Operation,
    by_key,
    format_offence,
    until,
)
from playground.protocol.consistency.lookahead import NO_POSITION, Lookahead, answered_ops
from playground.protocol.consistency.objects import Register, Sequential

EFFORT_PER_RESPONSE = 3
"""The number of configurations per response to try before switching strategy."""

SPARE_RESPONSES = 500
"""The exact search gets the effort of this many more responses, so that it can backtrack freely in
a short history.
"""

EXPLANATION_EFFORT = 30_000
"""The effort to spend on explaining a violation, in addition to a few passes over the history."""

PRUNED_EXPLANATION_EFFORT = 5 * EXPLANATION_EFFORT
"""The effort for an explanation that searches with lookahead. More explains more, but later."""

MAX_RECHECKED_OPERATIONS = 250_000
"""The operations to check again, over all values that an offending read might have returned."""

MAX_NAMED_STATES = 20
"""The most possible states that an explanation lists in full."""

EXAMPLE_STATES = 6
"""The number of states that it names if there are more. It counts the rest."""

_UPDATES = frozenset({"write", "put", "append", "add", "enqueue", "push"})
"""The operations whose result is not the state before them, which would mislead as a reason."""

_NUMBER_WIDTH = 20
"""Numbers are padded to the digits of a 64-bit integer, so that they sort by size as text."""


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
    earliest: _Prefix | None = None  # the earliest violation in any part so far
    tried = 0
    has_timed_out = False
    try:
        for part_object, part in _split_history(history, obj):
            if earliest is not None:  # only a violation before that one is of interest
                part = until(part, earliest.end - 1)
            try:
                found = _decide(part, part_object, deadline)
            except OutOfTime:
                has_timed_out = True
                continue
            tried += found.tried
            if found.possible:  # this part is linearizable
                order += unwind(found.path)
            else:
                # The whole part is the answer if Ctrl-C ends the search for a shorter prefix.
                last_response = max(op.responded or 0 for op in part)
                earliest = _Prefix(part_object, tuple(part), last_response)
                earliest = _find_shortest_prefix(part, part_object, deadline, found)
        if earliest is not None:
            is_shortest = earliest.shortest and not has_timed_out
            return _build_refutation(replace(earliest, shortest=is_shortest), tried, deadline)
    except KeyboardInterrupt:
        if earliest is None:
            raise
        unfinished = replace(earliest, shortest=False)
        refutation = _build_refutation(unfinished, tried, deadline=monotonic())
        raise InterruptedRefutation(refutation) from None
    if has_timed_out:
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
    def offender(self) -> Operation:
        return next(op for op in self.operations if op.responded == self.end)


def _decide(history: History, obj: Sequential[Any], deadline: float | None) -> Ordering:
    """Decide whether the history is linearizable. Raises OutOfTime.

    Operations of unknown outcome make refutation expensive, since each subset of them may have
    taken effect. So after a bounded attempt, this lets each take effect any number of times, which
    is cheap to search and only allows more. If even that fails, the history is refuted. If it
    succeeds, or gives up because the states grow without end, the exact search must run to its end.
    """
    outlook = obj.outlook(history)
    if outlook.unexplained != NO_POSITION:  # a result that nobody wrote needs no search
        return Ordering(False, reached=outlook.unexplained, certain=False)
    history = [op for op in history if not outlook.needless(op)]
    exact = Frontier(history, obj, deadline, outlook)
    if not exact.indeterminate:  # no operation has an unknown outcome
        return exact.search()
    responses = len(exact.responses) + SPARE_RESPONSES
    # Besides the configuration itself, each operation of unknown outcome may be tried in it.
    effort_per_configuration = len(exact.indeterminate) + 1
    with suppress(GaveUp):
        return exact.search(EFFORT_PER_RESPONSE * responses * effort_per_configuration)
    with suppress(GaveUp):
        approximate = Frontier(history, obj, deadline, outlook, reuse=True).search()
        if not approximate.possible:
            return replace(approximate, certain=False)
    return exact.search()


def _find_shortest_prefix(
    history: History, obj: Sequential[Any], deadline: float | None, found: Ordering
) -> _Prefix:
    """Find the shortest non-linearizable prefix.

    Every extension of such a prefix is non-linearizable too, so bisection applies. The response at
    which a search got stuck is usually close, so this starts there. It gallops forwards, with
    doubling strides, until a prefix fails, and only then bisects. `found` is the failed search of
    the whole history.

    If the guess is the 10th response, and the first failing prefix ends with the 15th, the probes
    are 10, 11, 13 and 17, which fails, and then 15 and 14.
    """
    ends = sorted({op.responded for op in history if op.responded is not None})
    best = _Prefix(obj, tuple(history), ends[-1])
    try:
        found = _search_unpruned(history, obj, deadline) or found
        guess = bisect_left(ends, found.reached)
        # Indices into `ends`. Prefixes below `low` are linearizable, and those above `high` not.
        # A search is `certain` if the history is linearizable up to where it got stuck.
        low = guess if found.certain else 0
        high = len(ends) - 1
        probe = guess
        stride = 1
        is_galloping = True
        while low <= high:
            prefix = until(history, ends[probe])
            if _decide(prefix, obj, deadline).possible:
                low = probe + 1
                probe = min(probe + stride, high) if is_galloping else (low + high) // 2
                stride *= 2
            else:
                best = _Prefix(obj, prefix, ends[probe])
                high = probe - 1
                # If the guess is exact, the prefix just before it confirms that in one check.
                probe = high if probe == guess else (low + high) // 2
                is_galloping = False
    except OutOfTime, TooLarge:
        return replace(best, shortest=False)
    return best


def _search_unpruned(
    history: History, obj: Sequential[Any], deadline: float | None
) -> Ordering | None:
    """Search without lookahead pruning, to locate a violation: such a search usually fails exactly
    at the first response that cannot be linearized. Return None if it exceeds its effort limit.
    """
    return _search_within(Frontier(history, obj, deadline, Lookahead()), EXPLANATION_EFFORT)


def _search_within(frontier: Frontier, extra_effort: int) -> Ordering | None:
    """Search with the effort of a few passes over the history and `extra_effort`. Return None if
    that is not enough.
    """
    try:
        return frontier.search(extra_effort + EFFORT_PER_RESPONSE * frontier.least)
    except GaveUp:
        return None


def _build_refutation(prefix: _Prefix, tried: int, deadline: float | None) -> LinearizabilityResult:
    """Return the false verdict for a prefix, with the possible states if they are found in time."""
    offender = prefix.offender
    try:
        found = _try_candidate_reads(prefix, deadline) or _find_possible_states(prefix, deadline)
    except OutOfTime, TooLarge:
        found = None
    others = [op for op in prefix.operations if op is not offender and op.outcome != "fail"]
    others.sort(key=lambda op: op.invoked)
    return LinearizabilityResult(
        holds=False,
        clash=_describe_violation(prefix, found),
        operations=(offender,),
        prefix=(*others, offender),
        shortest=prefix.shortest,
        possible=tuple(map(prefix.obj.value, found.states)) if found else (),
        tried=tried,
    )


def _try_candidate_reads(prefix: _Prefix, deadline: float | None) -> Ordering | None:
    """Find the values that a read in place of the violation could return, by checking the prefix
    once for each candidate. Each check keeps all pruning, so concurrent writes that nobody reads
    cost little.

    Return None if the offending operation did not succeed, the object lists no candidates, none of
    them fits, or the checks take too long.
    """
    obj = prefix.obj
    offender = prefix.offender
    if offender.outcome != "ok":
        return None
    reads = obj.list_candidate_reads(prefix.operations, offender)
    if not reads or len(reads) * len(prefix.operations) > MAX_RECHECKED_OPERATIONS:
        return None
    others = [op for op in prefix.operations if op is not offender]
    states = []
    for read in reads:
        found = _search_within(Frontier([*others, read], obj, deadline), PRUNED_EXPLANATION_EFFORT)
        if found is None:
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

    def search(lookahead: Lookahead, effort: int, reuse: bool = False) -> Ordering | None:
        return _search_within(Frontier(ops, obj, deadline, lookahead, reuse), effort)

    lookahead_of_others = obj.outlook([op for op in ops if op is not prefix.offender])
    found = (
        search(Lookahead(), EXPLANATION_EFFORT)
        or search(lookahead_of_others, PRUNED_EXPLANATION_EFFORT)
        or search(Lookahead(), EXPLANATION_EFFORT, reuse=True)
    )
    # A search that got stuck at another response has the states of the wrong moment.
    return found if found and found.reached == prefix.end else None


def _describe_violation(prefix: _Prefix, found: Ordering | None) -> str:
    """Explain the offending operation. `found` has the states that were possible, if known."""
    obj = prefix.obj
    offender = _find_write_with_result(prefix) or prefix.offender
    offence = format_offence(offender)
    if offender.outcome == "fail":
        return f"{offence} and failed, but other results require that it took effect"
    is_out_of_thin_air = obj.outlook(prefix.operations).unexplained == offender.responded
    if is_out_of_thin_air:
        sentence = f"{offence}, which was never {obj.put}"
        if found and found.states:
            sentence += f": {_describe_states(offender, obj, found)}"
        return sentence
    if found and offender.f not in _UPDATES:
        return f"{offence}, but {_describe_states(offender, obj, found)} then"
    return f"{offence}, which no linearization explains"


def _find_write_with_result(prefix: _Prefix) -> Operation | None:
    """Find a write to a register that has returned something. The search checks a write's result
    only once its value is read, so the prefix may end with a read that is not at fault.
    """
    if not isinstance(prefix.obj, Register):
        return None
    writes = answered_ops(prefix.operations, "write")
    return next((op for op in writes if op.result is not None), None)


def _describe_states(offender: Operation, obj: Sequential[Any], found: Ordering) -> str:
    """Describe the possible states, as in "the register could only hold 2 or 3"."""
    noun = "register" if isinstance(obj, Register) else obj.name  # also if it offers cas
    subject = "it" if offender.key is not None else f"the {noun}"
    choices = sorted(map(obj.words, found.states), key=_pad_number)
    if len(choices) > MAX_NAMED_STATES:
        choices[EXAMPLE_STATES:] = [f"one of {len(choices) - EXAMPLE_STATES} other values"]
    if found.unshown:
        choices.append("a value that was never read")
    *others, last = choices
    values = f"{', '.join(others)} or {last}" if others else last
    return f"{subject} could only {obj.verb} {values}"


def _pad_number(word: str) -> str:
    return word.zfill(_NUMBER_WIDTH) if word.isdigit() else word
