"""Enumerates the orders of a timeline's operations that explain its results.

The checker for recorded histories finds one order for each key, and needs all invocations and
responses in one sequence. A timeline needs more: every result of a `?`, one order for all keys, and
an order in time that is only partial. If two clients each end one operation and start the next in
the same column, each first operation precedes its own successor but not the other's, and no
sequence of events says that. Timelines are small, so this is the plain search of Wing and Gong: add
any operation whose predecessors are placed, and visit each state once.
"""

from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from time import monotonic
from typing import Any, NamedTuple

from playground.formats.timeline.timeline import NOTHING, Bar, Timeline
from playground.protocol.consistency.history import UNKNOWN

MAX_STATES = 100_000
"""The limit for one search, which reaches it in about a second."""

MAX_OUTCOMES = 2_000
"""The limit on the combinations of results of all `?`."""

Precedence = Callable[[Bar, Bar], bool]
Order = tuple[Bar, ...]
Outcomes = dict[tuple[Any, ...], Order]
"""Each possible combination of results of the `?`, in the order of the bars, with an order that
gives it. Without a `?`, the only combination is (). Empty if no order explains the timeline."""

_UNREADABLE = "\n"
"""Stands for every string that no read returns, however it is continued. No value has a newline."""


class LimitReached(Exception):
    """The search has stopped without an answer. The message gives the limit."""


class _State(NamedTuple):
    """The situation after some operations have been placed in an order.

    placed   those operations, as a set with a bit for each
    values   the value of each key after them
    results  the result of each `?`, or None while it is not placed
    """

    placed: int
    values: tuple[Any, ...]
    results: tuple[Any, ...]


@dataclass
class OrderSearch:
    """Searches that share a deadline. `states` counts the states of all of them."""

    precedes: Precedence
    deadline: float
    states: int = 0

    def find_outcomes(self, timeline: Timeline) -> Outcomes:
        """Return all outcomes of a timeline. Raises LimitReached."""
        steps = _Steps(timeline, self.precedes)
        outcomes: Outcomes = {}
        for results, path in self._explore(steps):
            if results not in outcomes:
                outcomes[results] = steps.fill_in(path, results)
            if not results:  # without a `?`, one order is enough
                break
            if len(outcomes) > MAX_OUTCOMES:
                raise LimitReached(
                    f"there are more than {MAX_OUTCOMES:,} possible results; ask with fewer ?, "
                    "or write a result in its place to check that one"
                )
        return outcomes

    def _explore(self, steps: _Steps) -> Iterator[tuple[tuple[Any, ...], tuple[int, ...]]]:
        """Yield the results and the order of each state in which all that return are placed.

        An operation that never returns may never take effect, so an order need not have it.
        """
        seen = {steps.first}
        stack: list[tuple[_State, tuple[int, ...]]] = [(steps.first, ())]
        while stack:
            state, path = stack.pop()
            self.states += 1
            self._check_limits(len(seen))
            if state.placed & steps.required == steps.required:
                yield state.results, path
                continue
            for index, after in steps.list_successors(state):
                if after not in seen:
                    seen.add(after)
                    stack.append((after, (*path, index)))

    def _check_limits(self, states: int) -> None:
        if states > MAX_STATES:
            raise LimitReached(
                f"so many operations overlap that their orders have over {MAX_STATES:,} states; "
                "draw fewer, or write the history in EDN or JSON, without ?"
            )
        if monotonic() > self.deadline:
            raise LimitReached("the time limit was reached; allow more with --time S")


class _Steps:
    """The steps from one state to the next. Operations are numbered as in `timeline.bars`.

    slots         for each operation, the index of its key in a state's `values`
    asked         the operations whose result is `?`
    required      the operations that return, and so must be placed, as a set of bits
    predecessors  for each operation, the set of those that must be placed before it
    candidates    the operations that are worth placing
    first         the state in which none is placed
    """

    def __init__(self, timeline: Timeline, precedes: Precedence) -> None:
        self.bars = bars = timeline.bars
        self.obj = timeline.make_object()
        self.invocations = [timeline.make_invocation(bar.call) for bar in bars]
        self.slots = [timeline.keys.index(bar.call.key) for bar in bars]
        self.asked = [index for index, bar in enumerate(bars) if bar.call.asked]
        self.required = self._select(lambda bar: bar.end is not None)
        self.predecessors = [
            sum(1 << index for index, one in enumerate(bars) if precedes(one, bar)) for bar in bars
        ]
        # A read that never returns neither has a result nor changes one.
        useful = [i for i, bar in enumerate(bars) if bar.end is not None or bar.call.f != "read"]
        # The stack tries the last candidate first, which is the leftmost of those that return. So
        # an order follows the drawing where it can, and tries open-ended operations last.
        self.candidates = sorted(useful, key=lambda i: (bars[i].end is not None, -bars[i].start))
        values = tuple(self.obj.initial[key] for key in timeline.keys)
        self.first = _State(0, values, (None,) * len(self.asked))

    def _select(self, wanted: Callable[[Bar], bool]) -> int:
        return sum(1 << index for index, bar in enumerate(self.bars) if wanted(bar))

    def list_successors(self, state: _State) -> list[tuple[int, _State]]:
        """Return each operation that may be placed next, with the state after it."""
        successors = []
        missing = ~state.placed  # bit i is set if operation i is not placed yet
        for index in self.candidates:
            is_unplaced = missing >> index & 1
            is_ready = is_unplaced and not missing & self.predecessors[index]
            if is_ready and (after := self._apply(state, index)):
                call = self.bars[index].call
                # A read that fits now changes nothing, so placing it later gives no other outcome.
                if call.f == "read" and not call.asked:
                    return [(index, after)]
                successors.append((index, after))
        return successors

    def _apply(self, state: _State, index: int) -> _State | None:
        """Return the state after an operation, or None if it would have another result."""
        call = self.bars[index].call
        slot = self.slots[index]
        # `obj` is a store of all keys, and `each` is the specification of a single key.
        value, result = self.obj.each.apply(state.values[slot], self.invocations[index])
        result = NOTHING if result is None else result
        if call.result is not UNKNOWN and call.result != result:
            return None
        if call.f == "append" and not self._may_be_read(call.key, value):
            value = _UNREADABLE  # n concurrent appends then have 2^n states instead of n!
        results = state.results
        if call.asked:
            results = _replace_item(results, self.asked.index(index), result)
        return _State(state.placed | 1 << index, _replace_item(state.values, slot, value), results)

    def _may_be_read(self, key: str | None, value: str) -> bool:
        """Check whether some read of the key may return this string, or a continuation of it.

        If the only read returns "abc", that holds for "ab". "ba" and "ca" are equally useless, so
        the states with them can be merged.
        """
        calls = (bar.call for bar in self.bars if bar.call.f == "read" and bar.call.key == key)
        return any(
            call.asked or (call.result is not UNKNOWN and call.result.startswith(value))
            for call in calls
        )

    def fill_in(self, path: tuple[int, ...], results: tuple[Any, ...]) -> Order:
        """Return the bars of a path, each `?` replaced by its result."""
        bars = list(self.bars)
        for index, result in zip(self.asked, results, strict=True):
            call = replace(bars[index].call, result=result, asked=False)
            bars[index] = replace(bars[index], call=call)
        return tuple(bars[index] for index in path)


def _replace_item(items: tuple[Any, ...], index: int, item: Any) -> tuple[Any, ...]:
    return (*items[:index], item, *items[index + 1 :])
