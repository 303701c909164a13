"""The parts of a message that a forger may change.

A part's `kind` is its declared type. Where that says nothing, as `Any` or a bare `tuple` does, the
value itself shows what parts it has.
"""

from collections.abc import Callable, Iterator
from functools import partial
from typing import Any, NamedTuple

from playground.protocol import Map, Role, Signed
from playground.protocol.typed_values import (
    arguments_of,
    class_of,
    fields_of,
    list_parts,
    read_type,
    replace_part,
    strip_type,
)
from playground.values import naturally

COLLECTIONS = (tuple, frozenset, Map)

MEMBER_STEP = "[*]"
KEY_STEP = ".keys()"


class ValuePart(NamedTuple):
    """A part of a value.

    step  what leads to it from the whole, such as ".term" or "[0]"; a set's members share one
    put   returns the whole with another value in this part's place
    """

    step: str
    kind: Any
    value: Any
    put: Callable[[Any], Any]


class UntypedPart(NamedTuple):
    """Stands in for the type of a part that is declared as Any. `whole` is the type around it.

    Such values are tracked per part, because a payload may be a command in one record and a list
    of votes in another.
    """

    whole: Any
    step: str


def split_value(value: Any, kind: Any) -> list[ValuePart]:
    """Return the direct parts of a value, except for the signer of a `Signed[...]`."""
    if isinstance(value, Role):
        return []
    whole = type(value) if fields_of(type(value)) else kind
    parts = _list_parts(value, _find_shape(value, kind))
    return [_track_untyped(part, whole) for part in parts]


def list_leaves(value: Any, kind: Any) -> Iterator[ValuePart]:
    """Yield the innermost parts of a value, each with all the steps to it. Signed values are left
    out, because a change would void the signature.
    """
    for part in split_value(value, kind):
        if isinstance(part.value, Signed):
            continue
        leaves = list(list_leaves(part.value, part.kind))
        yield from (_lift(leaf, part) for leaf in leaves)
        if not leaves:
            yield part


def _lift(inner: ValuePart, outer: ValuePart) -> ValuePart:
    """Turn a part of `outer` into a part of the whole."""
    return inner._replace(step=outer.step + inner.step, put=lambda new: outer.put(inner.put(new)))


def _track_untyped(part: ValuePart, whole: Any) -> ValuePart:
    return part._replace(kind=UntypedPart(whole, part.step)) if part.kind is Any else part


def _find_shape(value: Any, kind: Any) -> Any:
    """Return the declared type if it describes the value's parts, and else the value's class."""
    declared = strip_type(value, kind)
    if arguments_of(declared) and isinstance(value, class_of(declared)):
        return declared
    return next((read_type(cls) for cls in COLLECTIONS if isinstance(value, cls)), type(value))


def _list_parts(value: Any, shape: Any) -> Iterator[ValuePart]:
    parts = {place: (kind, part) for place, part, kind in list_parts(value, shape)}
    if class_of(shape) is Signed and arguments_of(shape):
        del parts["by"]
    for place in naturally(parts) if isinstance(value, frozenset) else parts:
        step = _name_step(value, shape, place)
        yield ValuePart(step, *parts[place], partial(replace_part, value, place))
    if isinstance(value, Map):
        for key in value:
            yield ValuePart(KEY_STEP, arguments_of(shape)[0], key, partial(_move_entry, value, key))


def _name_step(whole: Any, shape: Any, place: Any) -> str:
    if names := list(fields_of(type(whole))):
        return f".{names[place] if isinstance(whole, tuple) else place}"
    arguments = arguments_of(shape)
    are_members_alike = Ellipsis in arguments and Any not in arguments
    return f"[{place}]" if isinstance(whole, tuple) and not are_members_alike else MEMBER_STEP


def _move_entry(entries: Map[Any, Any], key: Any, new_key: Any) -> Map[Any, Any]:
    return entries.without(key) | {new_key: entries[key]}
