"""Pruning for the linearizability search, derived from all responses of a history.

The search goes through a history in time order, and would notice a wrong choice only at the read
that contradicts it. But all results are known in advance, which allows two reductions:

-  A state is shown if some response can distinguish it. All other states are merged.
-  A value that only one operation writes never comes back once it is gone. So if A is written once
   and a read that is invoked at position 9 returns it, a step that overwrites A rules out position
   9. The search drops such a step while the response that it is working on lies before position 9.
   After that the read has been invoked, and may have been linearized before the step.

A call is *hidden* if no response can observe its effect. The search need not try it in every place:
it linearizes a pending one when the state is not shown anyway, or just before a step that
overwrites it, and leaves out one whose outcome is unknown (see `frontier`).

Neither may lose a linearization: in doubt, a state counts as shown and a step rules out nothing.
If all written values are distinct, almost no search remains.

For example, a register is written once each with A, B and C. Its only read is invoked at position
9, and returns A:

    shown(A)                  True
    shown(B), shown(C)        False, so the search treats the two as one state
    hidden(write B)           True, since no response depends on it
    rules_out(A, write B, B)  9
    unexplained               NO_POSITION; had the read returned D, the position of its response
"""

from bisect import bisect_left
from collections import Counter, defaultdict
from collections.abc import Callable, Hashable, Iterator, Sequence
from dataclasses import dataclass
from itertools import zip_longest
from typing import Any, NamedTuple

from playground.protocol.consistency.decomposition import Decomposer
from playground.protocol.consistency.history import UNKNOWN, History, Invocation, Operation

NO_POSITION = -1
"""Stands in for a position in the history where there is none. It is before every real one."""


@dataclass(frozen=True)
class Lookahead:
    """The constraints that the responses of a history impose.

    shown        whether a response can distinguish this state from those that are not shown
    hidden       whether this call leads from every state to one that is not shown, and no response
                 depends on it. (While such a call is pending, anything possible from a state that
                 is not shown is possible from every other state.)
    rules_out    (state, call, next state) -> the position of the last invocation whose result this
                 step makes impossible, or NO_POSITION
    unexplained  the position of the first out-of-thin-air response, which no earlier invocation
                 can have caused, or NO_POSITION
    needless     whether an operation can be left out without changing the verdict. Unlike a hidden
                 one it may lead to a state that is shown, so an explanation must keep it
    """

    shown: Callable[[Any], bool] = lambda state: True
    hidden: Callable[[Invocation], bool] = lambda call: False
    rules_out: Callable[[Any, Invocation, Any], int] = lambda state, call, after: NO_POSITION
    unexplained: int = NO_POSITION
    needless: Callable[[Operation], bool] = lambda op: False


# ---- registers


def register_lookahead(history: History, initial: Hashable) -> Lookahead:
    """Derive a register's lookahead. A value is shown if a read or compare-and-set uses it."""
    compared = {op.value[0] for op in history if op.f == "cas" and isinstance(op.value, tuple)}
    writes = [op for op in history if _is_write(op)]
    reads = list(answered_ops(history, "read"))
    write_counts = Counter(map(_written_value, writes))
    write_counts[initial] += 1  # the initial value counts as one write of it
    last_read: dict[Hashable, int] = {}  # by value, the last invocation of a read that returned it
    for read in reads:
        last_read[read.result] = max(last_read.get(read.result, NO_POSITION), read.invoked)
    shown_values = frozenset(compared | last_read.keys())

    def hidden(call: Invocation) -> bool:
        """Return whether the call writes a value that is not shown. This is always false in a
        history with a compare-and-set, whose failure may depend on any write.
        """
        return call.f == "write" and call.value not in shown_values and not compared

    def rules_out(state: Any, call: Invocation, after: Any) -> int:
        """Return the position of the last read that this step makes impossible, or NO_POSITION. A
        value that is written only once cannot be read after it has been overwritten.
        """
        if state != after and write_counts[state] == 1:
            return last_read.get(state, NO_POSITION)
        return NO_POSITION

    unexplained = _find_unexplained_read(reads, writes, initial)
    return Lookahead(shown_values.__contains__, hidden, rules_out, unexplained)


def _find_unexplained_read(reads: History, writes: History, initial: Hashable) -> int:
    """Return the position of the first response with a value that nobody had begun to write."""
    first_write = {initial: NO_POSITION}  # by value, the first invocation of a write of it
    for write in writes:
        value = _written_value(write)
        first_write[value] = min(first_write.get(value, write.invoked), write.invoked)
    unexplained = []
    for read in reads:
        responded = read.responded or 0  # never None for an answered read; this narrows the type
        if read.result not in first_write or first_write[read.result] > responded:
            unexplained.append(responded)
    return min(unexplained, default=NO_POSITION)


def _is_write(op: Operation) -> bool:
    """Return whether the operation may have written a value."""
    if op.outcome == "fail":
        return False
    return op.f == "write" or (op.f == "cas" and op.result is not False)


def _written_value(op: Operation) -> Hashable:
    match op.f, op.value:
        case "cas", (_, new):
            return new
    return op.value


def answered_ops(history: History, f: str) -> Iterator[Operation]:
    """Yield the completed operations of the name `f` whose result is known."""
    return (op for op in history if op.f == f and op.outcome == "ok" and op.result is not UNKNOWN)


# ---- appendable strings


class ReadResult(NamedTuple):
    """A string that a read returned, split into the written values that it consists of.

    If "a" and "bc" were written, "abc" has the `pieces` "a" and "bc", and the `boundaries` 0, 1
    and 3. Both are empty unless there is exactly one way to split the text.
    """

    last_invoked: int  # the position of the last invocation of a read that returned it
    text: str
    ways: int  # the number of ways to split it, capped at 2
    pieces: tuple[str, ...]
    boundaries: frozenset[int]


def string_lookahead(history: History, initial: Hashable) -> Lookahead:
    """Derive the lookahead of a string that `put` replaces and `append` extends.

    A string is shown if it is a prefix of a read's result. A result also reveals an order: if
    "a" and "b" are each appended once, and a read returned "ab", then "b" must directly follow "a".
    """
    reads = list(answered_ops(history, "get"))
    write_counts = Counter(
        str(op.value) for op in history if op.outcome != "fail" and op.f in ("put", "append")
    )
    results = _decompose_results(reads, frozenset(write_counts) - {""}, str(initial))
    shown, hidden = _make_visibility_rules([result.text for result in results])
    impossible = {result.text for result in results if result.ways == 0}
    # These reads are all answered, so `or 0` only narrows the type.
    unexplained = (read.responded or 0 for read in reads if str(read.result) in impossible)
    first_unexplained = min(unexplained, default=NO_POSITION)
    if any(op.f == "put" and op.value == "" for op in history):
        # The string may start again from nothing, so no step is taken to rule out a result.
        return Lookahead(shown, hidden, unexplained=first_unexplained)
    write_counts[str(initial)] += 1
    unambiguous = [result for result in results if result.ways == 1]
    return Lookahead(shown, hidden, _make_prefix_rule(write_counts, unambiguous), first_unexplained)


def _make_visibility_rules(
    texts: list[str],
) -> tuple[Callable[[Any], bool], Callable[[Invocation], bool]]:
    """Build `Lookahead.shown` and `Lookahead.hidden` for a string, from the sorted read results."""
    all_read_text = _join_longest(texts)

    def shown(state: Any) -> bool:
        at = bisect_left(texts, str(state))  # the first text with this prefix, if there is one
        return at < len(texts) and texts[at].startswith(str(state))

    def hidden(call: Invocation) -> bool:
        if call.f == "append":
            return str(call.value) not in all_read_text
        return call.f == "put" and not shown(call.value)

    return shown, hidden


def _decompose_results(reads: History, pieces: frozenset[str], initial: str) -> list[ReadResult]:
    """Return the distinct results of the reads, sorted by their text."""
    last_read: dict[str, int] = {}
    for read in reads:
        text = str(read.result)
        last_read[text] = max(last_read.get(text, NO_POSITION), read.invoked)
    decomposer = Decomposer(pieces, initial)
    return [
        ReadResult(last_read[text], text, *decomposer.decompose(text)) for text in sorted(last_read)
    ]


def _join_longest(texts: Sequence[str]) -> str:
    """Join sorted texts into one in which to look for a substring of any. A text that is a prefix
    of the next adds none, and is left out.
    """
    pairs = zip_longest(texts, texts[1:], fillvalue="")
    return "\0".join(text for text, following in pairs if not following.startswith(text))


def _make_prefix_rule(
    write_counts: Counter[str], results: list[ReadResult]
) -> Callable[[Any, Invocation, Any], int]:
    """Build the `Lookahead.rules_out` function for a string, from the unambiguous read results.

    A step rules out a result that depends on it, unless the string is a prefix of that result after
    the step. There are two kinds of dependence. In the examples, "a", "b" and "c" are each written
    once, and a read returns "ab".

    1. The step is the only write of one of the result's pieces (`by_piece`). Appending "b" to ""
       rules out "ab", since the only "b" is then in the wrong place.
    2. The result can only grow from the state before the step (`list_growing_from`). In the state
       "a", both appending "c" and putting "c" rule out "ab", since "a" cannot be written again.

    The history must have no `put` of "". `string_lookahead` does without this rule if it has one.
    """
    by_piece: dict[str, list[ReadResult]] = defaultdict(list)
    for result in results:
        for piece in result.pieces:
            by_piece[piece].append(result)
    by_state: dict[str, list[ReadResult]] = {}  # the cache of `list_growing_from`

    def list_growing_from(state: str) -> list[ReadResult]:
        """Return the read results that can only be reached by appending to `state`."""
        if state not in by_state:
            by_state[state] = [
                result
                for result in results
                if result.text.startswith(state) and must_grow_from(state, result)
            ]
        return by_state[state]

    def must_grow_from(prefix: str, result: ReadResult) -> bool:
        """Return whether a result must grow from this prefix of it, once the string holds that.

        A result splits in only one way, so a prefix that ends at a boundary was built from the
        result's own pieces. If the first has only one write, that is used up, and the result cannot
        be begun again. Any other prefix proves nothing: if "a" and "ab" are each put once, the
        string may go from "a" to anything else, and still become "ab".
        """
        if not prefix:
            # No operation empties the string again, so a read of "" needs this state. Any other
            # result has yet to get its first piece, which a `put` may write over any state.
            return not result.text
        # The result is not empty, as it begins with `prefix`, and is unambiguous. So it has pieces.
        cannot_restart = write_counts[result.pieces[0]] == 1
        return cannot_restart and len(prefix) in result.boundaries

    def rules_out(state: Any, call: Invocation, after: Any) -> int:
        """Return the position of the last read whose result depends on this step, but is lost."""
        piece = str(call.value)
        is_only_write = write_counts[piece] == 1 and call.f != "get"
        with_piece = by_piece[piece] if is_only_write else []
        dependent = (*with_piece, *list_growing_from(str(state)))
        new_text = str(after)
        lost = (result.last_invoked for result in dependent if not result.text.startswith(new_text))
        return max(lost, default=NO_POSITION)

    return rules_out
