"""Pruning for the linearizability search, derived from all responses of a history.

A state is *shown* (observable) if some response can distinguish it; all other states are merged.

If only one operation can have written the value that a later read returns, that operation may be
linearized only where it leads to the value, and the value must persist until the read is invoked. A
step that contradicts this is a dead end. If all values are distinct, almost no search remains.
"""

from __future__ import annotations

from bisect import bisect_left
from collections import Counter, defaultdict
from collections.abc import Callable, Hashable, Iterator
from dataclasses import dataclass
from itertools import zip_longest
from typing import Any, NamedTuple

from playground.protocol.consistency.history import UNKNOWN, History, Invocation, Operation

NO_POSITION = -1


@dataclass(frozen=True)
class Lookahead:
    """The constraints that the responses of a history impose.

    shown        whether a response can distinguish this state from the unobserved ones
    hidden       whether this call leads from every state to an unobserved one, and no response
                 depends on it. (While such a call is pending, anything possible from an unobserved
                 state is possible from every other state.)
    rules_out    (state, call, next state) -> the position of the last invocation whose result this
                 step makes impossible, or NO_POSITION
    unexplained  the position of the first out-of-thin-air response, which no earlier invocation
                 can have caused, or NO_POSITION
    """

    shown: Callable[[Any], bool] = lambda state: True
    hidden: Callable[[Invocation], bool] = lambda call: False
    rules_out: Callable[[Any, Invocation, Any], int] = lambda state, call, after: NO_POSITION
    unexplained: int = NO_POSITION


# ---- registers


def register_lookahead(history: History, initial: Hashable) -> Lookahead:
    """Derive a register's lookahead. A value is observable if a read or compare-and-set uses it."""
    compared = {op.value[0] for op in history if op.f == "cas" and isinstance(op.value, tuple)}
    written = Counter(map(_written_value, filter(_is_write, history)))
    written[initial] += 1
    last: dict[Hashable, int] = {}
    unexplained = []
    first = {initial: NO_POSITION}
    for op in filter(_is_write, history):
        first[_written_value(op)] = min(first.get(_written_value(op), op.invoked), op.invoked)
    for op in answered_ops(history, "read"):
        last[op.result] = max(last.get(op.result, NO_POSITION), op.invoked)
        if op.result not in first or first[op.result] > (op.responded or 0):
            unexplained.append(op.responded or 0)
    shown = frozenset(compared | last.keys())

    def hidden(call: Invocation) -> bool:
        """Return whether the call writes a value that is never observed. This is always false in a
        history with a compare-and-set, whose failure may depend on any write.
        """
        return call.f == "write" and call.value not in shown and not compared

    def rules_out(state: Any, call: Invocation, after: Any) -> int:
        """Return the position of the last read that this step makes impossible, or NO_POSITION. A
        value that is written only once cannot be read after it has been overwritten.
        """
        return (
            last.get(state, NO_POSITION) if state != after and written[state] == 1 else NO_POSITION
        )

    return Lookahead(shown.__contains__, hidden, rules_out, min(unexplained, default=NO_POSITION))


def _is_write(op: Operation) -> bool:
    return op.outcome != "fail" and (op.f == "write" or (op.f == "cas" and op.result is not False))


def _written_value(op: Operation) -> Hashable:
    match op.f, op.value:
        case "cas", (_, new):
            return new
    return op.value


def answered_ops(history: History, f: str) -> Iterator[Operation]:
    return (op for op in history if op.f == f and op.outcome == "ok" and op.result is not UNKNOWN)


# ---- appendable strings


class ReadResult(NamedTuple):
    """A string that a read returned, split into the written values that it consists of.

    `called` is the position at which the last read of this string was invoked.
    """

    called: int
    text: str
    ways: int  # the number of decompositions, capped at 2
    pieces: tuple[str, ...]  # if the decomposition is unique
    ends: frozenset[int]  # the end offsets of the pieces


def string_lookahead(history: History, initial: Hashable) -> Lookahead:
    """Derive a string's lookahead. A string is observable if it is a prefix of a read result."""
    called: dict[str, int] = {}
    for op in answered_ops(history, "get"):
        called[str(op.result)] = max(called.get(str(op.result), NO_POSITION), op.invoked)
    texts = sorted(called)
    together = "\0".join(t for t, u in zip_longest(texts, texts[1:]) if not (u or "").startswith(t))

    def shown(state: Any) -> bool:
        at = bisect_left(texts, str(state))
        return at < len(texts) and texts[at].startswith(str(state))

    def hidden(call: Invocation) -> bool:
        if call.f == "append":
            return str(call.value) not in together
        return call.f == "put" and not shown(call.value)

    written = Counter(
        str(op.value) for op in history if op.outcome != "fail" and op.f in ("put", "append")
    )
    decomposer = _Decomposer(frozenset(written) - {""}, str(initial))
    answers = [ReadResult(called[text], text, *decomposer.solve(text)) for text in texts]
    made = {answer.text for answer in answers if answer.ways}
    unexplained = (
        op.responded for op in answered_ops(history, "get") if str(op.result) not in made
    )
    rules_out = Lookahead.rules_out
    if not any(op.f == "put" and op.value == "" for op in history):  # else it may restart anytime
        rules_out = _make_prefix_rule(written, str(initial), [a for a in answers if a.ways == 1])
    return Lookahead(
        shown, hidden, rules_out, min((s or 0 for s in unexplained), default=NO_POSITION)
    )


def _make_prefix_rule(
    written: Counter[str], begin: str, answers: list[ReadResult]
) -> Callable[[Any, Invocation, Any], int]:
    """Build the `Lookahead.rules_out` function for a string. If the appended values are distinct,
    the results of reads reveal the order in which they were appended.
    """
    written[begin] += 1
    parts: dict[str, list[ReadResult]] = defaultdict(list)
    for answer in answers:
        for piece in answer.pieces:
            parts[piece].append(answer)
    grown: dict[str, list[ReadResult]] = {}

    def growing(here: str) -> list[ReadResult]:
        """Return the read results that can only be reached by appending to `here`."""
        if here not in grown:
            grown[here] = [
                a
                for a in answers
                if a.text.startswith(here)
                and (written[a.pieces[0]] == 1 and len(here) in a.ends if here else not a.text)
            ]
        return grown[here]

    def rules_out(state: Any, call: Invocation, after: Any) -> int:
        piece = str(call.value)
        there = str(after)
        needing = parts[piece] if written[piece] == 1 and call.f != "get" else []
        lost = (a.called for a in (*needing, *growing(str(state))) if not a.text.startswith(there))
        return max(lost, default=NO_POSITION)

    return rules_out


class _Decomposer:
    """Decomposes strings into written pieces, reusing work on the previous string's prefix."""

    def __init__(self, pieces: frozenset[str], begin: str) -> None:
        self.pieces = pieces
        self.begin = begin
        self.lengths = sorted(set(map(len, pieces)))
        self.text = ""
        self.ways = [1]  # decompositions of text[:i], capped at 2
        self.last = [0]  # the length of the last piece, if unique

    def solve(self, text: str) -> tuple[int, tuple[str, ...], frozenset[int]]:
        """Return the number of decompositions and, if it is 1, the pieces and their end offsets."""
        self._keep_prefix(text)
        for end in range(len(self.ways), len(text) + 1):
            fits = [n for n in self.lengths if n <= end and text[end - n : end] in self.pieces]
            ways = sum(self.ways[end - n] for n in fits)
            last = next((n for n in fits if self.ways[end - n]), 0)
            if end == len(self.begin) and text.startswith(self.begin):
                ways, last = ways + 1, end
            self.ways.append(min(ways, 2))
            self.last.append(last)
        if self.ways[-1] != 1:
            return self.ways[-1], (), frozenset()
        ends = [len(text)]
        found = []
        while ends[-1]:
            start = ends[-1] - self.last[ends[-1]]
            found.append(text[start : ends[-1]])
            ends.append(start)
        return 1, tuple(reversed(found)), frozenset(ends)

    def _keep_prefix(self, text: str) -> None:
        """Keep the results for the prefix that `text` shares with the previous string."""
        same = min(len(text), len(self.text))
        if text[:same] != self.text[:same]:
            same = next(i for i in range(same) if text[i] != self.text[i])
        del self.ways[same + 1 :], self.last[same + 1 :]
        self.text = text
