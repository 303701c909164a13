"""The values that a forger tries for each type: those of honest runs, and new ones.

Types that differ only in their spelling, or in marks such as `ranked`, share one pool of observed
values, and so get the same candidates. Where a type does not say what its values are, new ones are
modelled on those that were observed.

The candidates are capped, so their order matters: observed values come first, and the parts of a
message take turns. Beyond the caps, each number or other innermost part of a message gets one new
value. Dicts with the values None serve as ordered sets.
"""

from collections.abc import Callable, Collection, Iterable, Iterator
from contextlib import suppress
from enum import Enum
from functools import lru_cache
from itertools import islice
from numbers import Real
from types import NoneType
from typing import Any

from playground.checking.forgeries.message_parts import (
    COLLECTIONS,
    UntypedPart,
    ValuePart,
    list_leaves,
    split_value,
)
from playground.notation.value_types import has_fields
from playground.protocol import Message, Pid, Signed
from playground.protocol.typed_values import (
    arguments_of,
    choices_of,
    class_of,
    fields_of,
    has_mark,
    has_type,
    list_members,
    select_member,
    strip_marks,
)

MAX_VALUES = 4
"""The most observed values to try of each type, be it a kind of message or one of its parts."""

MAX_CANDIDATES = 60
"""The most candidates of one type. Each message among them is forged on many links."""

MAX_DEPTH = 4
"""The maximum depth at which a part of a message is changed."""

UNUSED_TEXT = "Z"
"""A string that honest nodes are not expected to send."""


class Candidates:
    """Generates candidate values for each type: observed ones first, then new ones.

    `words` are the values of each Literal type. In the methods, `kind` is a declared type, and
    `depth` is the number of levels into a value at which parts may still be changed.
    """

    def __init__(
        self,
        observed: Iterable[Message],
        pids: Iterable[Pid],
        corrupt: Collection[Pid],
        words: Iterable[tuple[Any, ...]],
    ) -> None:
        self._pids = tuple(pids)
        self._corrupt = corrupt
        self._words = tuple(words)
        self._seen: dict[Any, dict[Any, None]] = {}  # the observed values, by pool
        self._values: dict[tuple[Any, int], list[Any]] = {}  # the candidates, by pool and depth
        for message in observed:
            self._record_value(type(message), message)

    def messages(self, kind: type[Message]) -> list[Message]:
        """Return the candidates for a kind of message."""
        return self._add_renewed(self.values(kind, MAX_DEPTH), self._observed_values(kind))

    def variants(self, message: Message) -> list[Message]:
        """Return the message itself and versions of it with one part changed."""
        changed = self._mutate(type(message), [message], MAX_DEPTH)
        capped = islice(dict.fromkeys([message, *changed]), MAX_CANDIDATES)
        return self._add_renewed(capped, [message])

    def _add_renewed(self, found: Iterable[Message], honest: Iterable[Message]) -> list[Message]:
        """Add a message with a new value for each innermost part of these honest ones."""
        places: dict[str, list[ValuePart]] = {}
        for message in honest:
            for leaf in list_leaves(message, type(message)):
                places.setdefault(leaf.step, []).append(leaf)
        renewed = [message for leaves in places.values() for message in self._renew(leaves)]
        return list(dict.fromkeys([*found, *renewed]))

    def _renew(self, leaves: list[ValuePart]) -> list[Message]:
        """Return at most one message with a value that none of these parts has.

        A number gets the next above them, which may be far below the highest of its pool.
        """
        seen = dict.fromkeys(leaf.value for leaf in leaves)
        first = leaves[0]
        numbers = [value for value in seen if isinstance(value, Real)]
        candidates = [*_imitate(numbers), *self.values(first.kind, 1)]
        allowed = (new for new in candidates if new not in seen and has_type(new, first.kind))
        return _build_each(first.put, islice(allowed, 1))

    def values(self, kind: Any, depth: int) -> list[Any]:
        """Return candidate values of a type, observed ones first."""
        key = _find_pool(kind), depth
        if key not in self._values:
            seen = list(islice(self._observed_values(kind), MAX_VALUES))
            others = self._fresh_values(kind, depth) if depth else ()
            found = dict.fromkeys([*seen, *others, *self._mutate(kind, seen, depth)])
            self._values[key] = list(islice(found, MAX_CANDIDATES))
        return self._values[key]

    def _observed_values(self, kind: Any) -> Collection[Any]:
        """Return the values of a type that were observed in honest runs.

        For an untyped part with no observed value, return those of all untyped fields.
        """
        pool = _find_pool(kind)
        if isinstance(kind, UntypedPart) and pool not in self._seen:
            pool = Any
        return self._seen.get(pool, ())

    def _record_value(self, kind: Any, value: Any) -> None:
        known = self._seen.setdefault(_find_pool(kind), {})
        if value in known:
            return
        known[value] = None
        if isinstance(kind, UntypedPart) and has_fields(kind.whole):
            self._seen.setdefault(Any, {})[value] = None
        if len(list_members(kind)) > 1:
            self._record_value(select_member(value, kind), value)
        for part in split_value(value, kind):
            self._record_value(part.kind, part.value)

    def _mutate(self, kind: Any, seen: Iterable[Any], depth: int) -> Iterator[Any]:
        """Yield values with one part changed, taking the parts in round-robin order.

        For Vote(1, "A"), the first candidate for the term comes first, then the first for the
        value, then the second for the term. So a cap on the list does not use it up on one part.
        """
        if depth == 0:
            return
        parts = [part for whole in seen for part in split_value(whole, kind)]
        # For each part, the whole values that result from putting each candidate in its place.
        changed = [_build_each(part.put, self.values(part.kind, depth - 1)) for part in parts]
        for i in range(max(map(len, changed), default=0)):
            yield from (values[i] for values in changed if i < len(values))

    def _fresh_values(self, kind: Any, depth: int) -> Iterable[Any]:
        """Return candidate values that need not have been observed, such as a higher number."""
        cls = class_of(kind)
        seen = self._observed_values(kind)
        if len(members := list_members(kind)) > 1:
            return [value for member in members for value in self.values(member, depth)]
        if has_mark(kind, "pid"):
            return self._pids
        if choices := choices_of(kind):
            return choices
        if kind is Any or isinstance(kind, UntypedPart):
            return self._imitate_untyped(seen)
        if cls is Signed:
            return self._sign_values(fields_of(kind)["body"], depth)
        if cls in COLLECTIONS:
            is_fixed = cls is tuple and Ellipsis not in arguments_of(kind)
            return [] if is_fixed else [cls()]
        if not seen and (has_fields(cls) or issubclass(cls, tuple)):
            return self._build_records(kind, depth)
        return _imitate(seen) if seen else _invent(cls, ())

    def _imitate_untyped(self, seen: Collection[Any]) -> list[Any]:
        """Return values like those of an untyped part. One that has held a node or a Literal's
        value gets the other nodes, or the Literal's other values.
        """
        families = [each for each in (*self._words, self._pids) if not set(each).isdisjoint(seen)]
        related = [value for family in families for value in family]
        return [*related, *_imitate([value for value in seen if value not in related])]

    def _sign_values(self, body_kind: Any, depth: int) -> list[Signed]:
        bodies = self.values(body_kind, depth - 1)
        return [Signed(body, signer) for signer in self._corrupt for body in bodies]

    def _build_records(self, kind: Any, depth: int) -> list[Any]:
        """Build a record of a kind that was never observed, from candidate field values."""
        fields = {name: self.values(part, depth - 1) for name, part in fields_of(kind).items()}
        if not all(fields.values()):
            return []
        firsts = {name: values[0] for name, values in fields.items()}
        return _build_each(lambda given: class_of(kind)(**given), [firsts])


@lru_cache(maxsize=1024)
def _find_pool(kind: Any) -> Any:
    """Return what identifies a type, without any mark but that of a node."""
    if isinstance(kind, UntypedPart):
        return kind._replace(whole=_find_pool(kind.whole))
    if len(members := list_members(kind)) > 1:
        return frozenset(map(_find_pool, members))
    if arguments := arguments_of(kind):
        return class_of(kind), *map(_find_pool, arguments)
    return Pid if has_mark(kind, "pid") else strip_marks(kind)


def _imitate(seen: Collection[Any]) -> list[Any]:
    """Return new values of the classes that were observed."""
    return [value for cls in dict.fromkeys(map(type, seen)) for value in _invent(cls, seen)]


def _invent(cls: type[Any], seen: Collection[Any]) -> list[Any]:
    """Return all values of a class that has few, a number above those seen, or an unused string."""
    if values := list_all_values(cls):
        return values
    if issubclass(cls, str):
        return _build_each(cls, [UNUSED_TEXT])
    if issubclass(cls, Real):
        numbers: list[Any] = [value for value in seen if isinstance(value, Real)]
        return _build_each(cls, [max(numbers, default=0) + 1])
    return []


def list_all_values(cls: type[Any]) -> list[Any]:
    """Return the values of `bool`, of None's class or of an enum, and none for any other class."""
    if issubclass(cls, Enum):
        return list(cls)
    constants: dict[type, list[Any]] = {bool: [False, True], NoneType: [None]}
    return constants.get(cls, [])


def _build_each(build: Callable[[Any], Any], arguments: Iterable[Any]) -> list[Any]:
    """Return what `build` makes of each argument that it accepts."""
    built = []
    for argument in arguments:
        with suppress(Exception):  # a user's class may check its values, and raise anything
            built.append(build(argument))
    return built
