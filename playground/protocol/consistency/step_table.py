"""The transitions of a sequential object, as a table of small integers.

A search applies the same few calls to the same states again and again. So each state and each kind
of operation gets a number when it first occurs, and each transition is computed once. All states
that no response can observe share one number, which merges them in the search.
"""

from sys import getsizeof
from typing import Any, NamedTuple

from playground.protocol.consistency.errors import TooLarge
from playground.protocol.consistency.history import Invocation
from playground.protocol.consistency.lookahead import NO_POSITION, Lookahead
from playground.protocol.consistency.objects import Sequential

MAX_BYTES = 1_000_000_000
"""The limit, in bytes, on the stored states of the object."""

NO_STATE = -1
"""Stands in for the number of a state where there is none."""


class Kind(NamedTuple):
    """A class of operations with the same call and the same result."""

    call: Invocation
    result: Any


class TableEntry(NamedTuple):
    """A transition from one state by one kind of operation.

    after      the next state, or NO_STATE if the operation cannot have its result in this one
    rules_out  the position of the last invocation whose result the transition makes impossible
    """

    after: int
    rules_out: int = NO_POSITION


IMPOSSIBLE_STEP = TableEntry(NO_STATE)


class StepTable:
    """The transition table of one object, which is filled on demand."""

    def __init__(self, obj: Sequential[Any], outlook: Lookahead) -> None:
        self.obj = obj
        self.outlook = outlook
        self.unshown = NO_STATE  # the number that all unobserved states share, once there is one
        self.states: list[Any] = []  # by number
        self.kinds: list[Kind] = []  # by number
        self.rows: list[dict[int, TableEntry]] = []  # by state and kind
        self._state_numbers: dict[Any, int] = {}
        self._kind_numbers: dict[Kind, int] = {}
        self._call_numbers: dict[Invocation, int] = {}
        self._stored_bytes = 0

    def number(self, state: Any) -> int:
        """Return the number of a state. Raises TooLarge if a new one exceeds the memory limit."""
        number = self._state_numbers.get(state)
        if number is None:
            is_observable = self.outlook.shown(state)
            if not is_observable and self.unshown != NO_STATE:
                return self.unshown
            self._stored_bytes += getsizeof(state)
            if self._stored_bytes > MAX_BYTES:
                raise TooLarge(f"the states of this {self.obj.name} need more than 1 GB of memory")
            number = self._state_numbers[state] = len(self.states)
            self.states.append(state)
            self.rows.append({})
            if not is_observable:
                self.unshown = number
        return number

    def kind(self, call: Invocation, result: Any) -> tuple[int, int]:
        """Return the number of an operation's kind, and that of its call regardless of result."""
        kind = Kind(call, result)
        kind_number = self._kind_numbers.setdefault(kind, len(self.kinds))
        if kind_number == len(self.kinds):
            self.kinds.append(kind)
        call_number = self._call_numbers.setdefault(call, len(self._call_numbers))
        return kind_number, call_number

    def take(self, state: int, kind: int) -> TableEntry:
        """Return the transition from a state by a kind of operation, both given by number."""
        row = self.rows[state]
        entry = row.get(kind)
        if entry is None:
            entry = row[kind] = self._compute_entry(self.states[state], *self.kinds[kind])
        return entry

    def _compute_entry(self, state: Any, call: Invocation, result: Any) -> TableEntry:
        after, answer = self.obj.apply(state, call)
        if not self.obj.agrees(answer, result):
            return IMPOSSIBLE_STEP
        number = self.number(after)
        return TableEntry(number, self.outlook.rules_out(state, call, self.states[number]))
