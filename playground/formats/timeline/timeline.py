"""A timeline as it was read: operations with their columns, and the object that they act on."""

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any, Literal

from playground.protocol.consistency.containers import FifoQueue
from playground.protocol.consistency.history import UNKNOWN, Invocation
from playground.protocol.consistency.objects import (
    CasRegister,
    Keyed,
    KeyValue,
    Register,
    Sequential,
)
from playground.text.errors import Place
from playground.values import Map

NOTHING = ""
"""The value of an empty register or string, and the result of a dequeue from an empty queue."""

Value = str | tuple[str, ...]
"""All values are text, so that `W1` and `R"1"` agree. A queue and `cas` have several."""


def convert_text(text: str) -> int | str | None:
    """Return a value as a recorded history has it. Different texts stay different."""
    if re.fullmatch(r"0|-?[1-9][0-9]{0,14}", text):  # up to 15 digits are exact in JSON's doubles
        return int(text)
    return None if text == NOTHING else text


@dataclass(frozen=True)
class Call:
    """The operation inside a bar.

    f       "read", "write", "append", "cas", "enqueue" or "dequeue"
    key     None if the timeline has one object, without a name
    result  a value, for `cas` whether it succeeded, or UNKNOWN if there is none to check
    asked   whether the result is marked `?`
    """

    f: str
    key: str | None = None
    value: Value | None = None
    result: Any = UNKNOWN
    asked: bool = False


@dataclass(frozen=True)
class Bar:
    """An operation in time. `end` is None if it never returns."""

    client: str
    call: Call
    start: int
    end: int | None
    place: Place

    def precedes(self, other: Bar) -> bool:
        """Return whether this operation returned before the other was invoked.

        A client's operations always follow each other in the order of their starts.
        """
        if self.client == other.client:
            return self.start < other.start
        return self.end is not None and self.end < other.start

    def touches(self, other: Bar) -> bool:
        """Return whether this bar ends in the column in which another client's bar starts."""
        return self.client != other.client and self.end == other.start


@dataclass(frozen=True)
class Initial:
    """The initial values: `default` for every key that is not in `by_key`."""

    source: Literal["default", "file", "option"]
    default: Value = NOTHING
    by_key: Mapping[str | None, Value] = field(default_factory=dict)

    def at(self, key: str | None) -> Value:
        return self.by_key.get(key, self.default)


@dataclass(frozen=True)
class Timeline:
    """A history that was read from a drawing.

    bars       row by row, from left to right
    model      a key of `MODELS`
    skipped    the lines with text that was not read, except comments
    notes      sentences on how the text was read
    has_times  False for rows without bars, whose columns only give each client's order
    """

    bars: tuple[Bar, ...]
    model: str
    initial: Initial
    skipped: tuple[int, ...] = ()
    notes: tuple[str, ...] = ()
    has_times: bool = True

    @cached_property
    def clients(self) -> list[str]:
        return list(dict.fromkeys(bar.client for bar in self.bars))

    @cached_property
    def keys(self) -> list[str | None]:
        return list(dict.fromkeys(bar.call.key for bar in self.bars))

    @cached_property
    def asked(self) -> list[Bar]:
        return [bar for bar in self.bars if bar.call.asked]

    @cached_property
    def touching(self) -> list[tuple[Bar, Bar]]:
        return [(one, other) for one in self.bars for other in self.bars if one.touches(other)]

    def make_object(self) -> Keyed:
        """Return the sequential specification of all keys together, in their initial states."""
        empty = () if self.model == "queue" else NOTHING
        states = ((key, self.initial.at(key) or empty) for key in self.keys)
        return Keyed(Map(states), MODELS[self.model].obj)

    def make_invocation(self, call: Call) -> Invocation:
        """Return a call under the name that the model's specification has for it."""
        return Invocation(MODELS[self.model].calls[call.f], call.value, call.key)


@dataclass(frozen=True)
class ObjectModel:
    """A sequential specification, with its name for each operation of a timeline."""

    obj: Sequential[Any]
    calls: Mapping[str, str]


MODELS = {
    "register": ObjectModel(Register(NOTHING), {"read": "read", "write": "write"}),
    "cas-register": ObjectModel(
        CasRegister(NOTHING), {"read": "read", "write": "write", "cas": "cas"}
    ),
    "kv": ObjectModel(KeyValue(NOTHING), {"read": "get", "write": "put", "append": "append"}),
    "queue": ObjectModel(FifoQueue(), {"enqueue": "enqueue", "dequeue": "dequeue"}),
}
