"""The base class that interprets the entries of a recorded history for one type of object."""

import json
from collections.abc import Hashable, Sequence
from dataclasses import dataclass, field
from typing import Any, ClassVar

from playground.formats.jepsen.edn import Symbol, read
from playground.formats.jepsen.entries import HistoryEntry, bare_name
from playground.formats.jepsen.maps import freeze
from playground.formats.jepsen.places import SourceText
from playground.notation.quotes import straighten_quotes
from playground.protocol.consistency.history import UNKNOWN, Operation
from playground.protocol.consistency.objects import Keyed, Sequential
from playground.text.errors import BadInput
from playground.values import Map


@dataclass
class HistoryModel:
    """A model defines an object's operations, and extracts their arguments and results.

    entries  the whole history
    init     the initial state that the user gave, if any: one for all keys, or a map by key
    """

    entries: Sequence[HistoryEntry]
    init: str | None = None
    obj: Sequential[Any] = field(init=False)
    name: ClassVar[str]
    calls: ClassVar[tuple[str, ...]]
    keyed: ClassVar[bool] = True
    """Whether values may begin with a key."""

    def __post_init__(self) -> None:
        given = None if self.init is None else parse_initial_state(self.init)
        # Keys are matched by their bare names, so that `--init` may write :x for "x".
        keys = {bare_name(e.key): e.key for e in self.entries if e.key is not None}
        if isinstance(given, Map) and any(bare_name(key) in keys for key in given):
            states = (
                (keys.get(bare_name(key), key), self.start(value).initial)
                for key, value in given.items()
            )
            self.obj = Keyed(Map(states), self.start(None))
        else:
            self.obj = self.start(given)

    def start(self, init: Hashable) -> Sequential[Any]:
        """Return the object in its initial state. `init` is None if it was omitted or nil."""
        raise NotImplementedError

    def argument(self, entry: HistoryEntry) -> Hashable:
        """Return the argument in an invocation or response, or None if it has none."""
        return None if entry.f in ("read", "dequeue") else entry.value

    def result(self, entry: HistoryEntry, op: Operation) -> Any:
        """Return the result in an `:ok` entry."""
        return UNKNOWN


def parse_initial_state(words: str) -> Hashable:
    """Parse `--init` as EDN, JSON or a bare word, which is a string. Raises BadInput."""
    words = straighten_quotes(words)
    try:
        return freeze(json.loads(words))
    except ValueError, RecursionError:
        pass
    forms = read(SourceText(words, "--init"))
    if len(forms) != 1:
        raise BadInput(f"--init needs one value, such as 0, nil or {{:x 0}}, not {words!r}")
    value = forms[0].value
    if isinstance(value, Symbol) and value.name not in ("true", "false"):
        return value.name
    return value
