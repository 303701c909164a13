"""Finds and replaces the marked values in a node, message or timer: ranked numbers and times.

Only the declared type of a field shows that it holds a ballot or a time. Reading annotations is
slow, so those of each class are translated once into a `_Shape`. A step changes a small part of one
node, so the results for records and collections are cached, and the cost of a growing log is one
look-up for each entry. Whatever contains no marked value stands for itself.
"""

from collections.abc import Iterable, Mapping
from functools import lru_cache
from itertools import chain, cycle
from typing import Any, NamedTuple

from playground.protocol import Instant, ranked
from playground.protocol.events import deadline, moment
from playground.protocol.typed_values import (
    arguments_of,
    class_of,
    fields_of,
    has_mark,
    list_members,
    make_type_check,
)
from playground.values import Map

TIME_ORIGIN = Instant(0)

CACHED_PARTS = 1 << 14
"""Enough for the records and collections of a few large worlds."""

COLLECTIONS = (tuple, frozenset, Map)


class Contained(NamedTuple):
    """What a value contains, at any depth.

    numbers  its ranked numbers, without those up to 0, which mean "none"
    size     the number of its parts, including itself
    """

    numbers: frozenset[int] = frozenset()
    has_times: bool = False
    size: int = 1


UNMARKED = Contained()
TIME = Contained(has_times=True)


class _Shape:
    """What a declared type says about marks. Shapes are compared by identity."""

    def __init__(self, kind: Any) -> None:
        self.kind = kind
        self.cls = class_of(kind)
        members = list_members(kind)
        is_union = len(members) > 1
        self.members = [(make_type_check(each), _Shape(each)) for each in members if is_union]
        self.parts = [_Shape(arg) for arg in arguments_of(kind) if arg is not Ellipsis]
        self.is_ranked = has_mark(kind, ranked)
        self.is_deadline = has_mark(kind, deadline)
        self.is_time = self.is_deadline or has_mark(kind, moment)

    def select(self, value: Any) -> _Shape:
        """Return the shape that applies to a value, which for a union is that of one member."""
        if not self.members:
            return self
        return next((shape for fits, shape in self.members if fits(value)), UNDECLARED)


UNDECLARED = _Shape(Any)


def survey(value: Any, shape: _Shape = UNDECLARED) -> Contained:
    """Return what a value contains."""
    if value is None or type(value) is str:
        return UNMARKED
    shape = shape.select(value)
    if isinstance(value, int):
        return Contained(frozenset([value])) if value > 0 and shape.is_ranked else UNMARKED
    return TIME if shape.is_time else _survey_parts(value, shape)


@lru_cache(maxsize=CACHED_PARTS)
def _survey_parts(value: Any, shape: _Shape) -> Contained:
    found = [survey(part, part_shape) for part, part_shape in _list_parts(value, shape)]
    if not found:
        return Contained(size=1 + len(value)) if isinstance(value, COLLECTIONS) else UNMARKED
    numbers, times, sizes = zip(*found, strict=True)
    return Contained(frozenset().union(*numbers), any(times), 1 + sum(sizes))


def normalise(
    value: Any, numbers: Mapping[int, int], now: Instant = TIME_ORIGIN, shape: _Shape = UNDECLARED
) -> Any:
    """Return a hashable stand-in for a value, in which its ranked numbers are replaced according to
    `numbers`, and its times by their offsets from `now`.
    """
    contents = survey(value, shape)
    if not (contents.numbers or contents.has_times):
        return value
    if isinstance(value, int):
        return numbers[value]
    shape = shape.select(value)
    if shape.is_time:
        return max(value - now, 0) if shape.is_deadline else value - now
    # Passing only what applies to this value lets worlds share the cached result.
    own_numbers = tuple((number, numbers[number]) for number in contents.numbers)
    return _normalise_parts(value, own_numbers, now if contents.has_times else None, shape)


@lru_cache(maxsize=CACHED_PARTS)
def _normalise_parts(
    value: Any, own_numbers: tuple[tuple[int, int], ...], now: Instant | None, shape: _Shape
) -> Any:
    numbers = dict(own_numbers)
    origin = TIME_ORIGIN if now is None else now
    parts = [normalise(part, numbers, origin, each) for part, each in _list_parts(value, shape)]
    if isinstance(value, frozenset):
        return frozenset(parts)
    return tuple(parts) if isinstance(value, COLLECTIONS) else (type(value).__name__, *parts)


def _list_parts(value: Any, shape: _Shape) -> Iterable[tuple[Any, _Shape]]:
    """Return the direct parts of a value with their shapes. Each key of a map precedes its value.

    A collection whose type does not declare its parts has none.
    """
    if shape.cls in COLLECTIONS and isinstance(value, COLLECTIONS):
        parts = chain.from_iterable(value.items()) if isinstance(value, Map) else value
        return zip(parts, cycle(shape.parts))
    is_generic = shape.parts and shape.cls is type(value)  # as a `Signed[Ballot]` is
    kind: Any = shape.kind if is_generic else type(value)
    return [(getattr(value, name), field) for name, field in _list_fields(kind)]


@lru_cache(maxsize=1024)
def _list_fields(kind: Any) -> list[tuple[str, _Shape]]:
    return [(name, _Shape(declared)) for name, declared in fields_of(kind).items()]
