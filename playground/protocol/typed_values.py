"""Takes values apart by their declared types, for example to forge one part.

A value alone does not show that an int is a ballot: only the annotation of the field that holds it
does. So these functions pass a value's declared type, its `kind`, along with it, and derive the
kind of each part from the kind of the whole.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import lru_cache
from types import NoneType, UnionType
from typing import (
    Annotated,
    Any,
    Literal,
    Never,
    TypeVar,
    Union,
    get_args,
    get_origin,
    get_type_hints,
)

from playground.protocol.roles import Role
from playground.values import Map, names_of


def fields_of(kind: type[Any]) -> Mapping[str, Any]:
    """Return the fields of an event, record or role, with their types."""
    known: Any = kind  # mypy confuses a Role's __hash__ with that of its class
    return _fields_of(known)


@lru_cache(maxsize=1024)
def _fields_of(kind: Any) -> Mapping[str, Any]:
    names = kind.names() if issubclass(kind, Role) else names_of(kind)
    hints = get_type_hints(kind, include_extras=True) if names else {}
    declared = {name: hints[name] for name in names or ()}
    return {name: Any if isinstance(hint, TypeVar) else hint for name, hint in declared.items()}


def has_type(value: Any, kind: Any) -> bool:
    """Check shallowly whether a value has this type."""
    origin = get_origin(kind)
    args = get_args(kind)
    if origin is Annotated:
        return has_type(value, args[0])
    if origin is Literal:
        return value in args
    if origin in (Union, UnionType):
        return any(has_type(value, arm) for arm in args)
    if kind in (None, NoneType):
        return value is None
    if origin is tuple and Ellipsis not in args and isinstance(value, tuple):
        return len(value) == len(args)
    return kind is Any or isinstance(value, origin or kind)


def select_member(value: Any, kind: Any) -> Any:
    """Return the member of a union that the value belongs to, or Never if there is none. Any other
    type is returned unchanged.
    """
    if get_origin(kind) not in (Union, UnionType):
        return kind
    return next((arm for arm in get_args(kind) if has_type(value, arm)), Never)


def strip_type(value: Any, kind: Any) -> Any:
    """Return the type that applies to a value, without the unions and annotations around it."""
    kind = select_member(value, kind)
    return strip_type(value, get_args(kind)[0]) if get_origin(kind) is Annotated else kind


def list_parts(value: Any, kind: Any) -> Iterator[tuple[Any, Any, Any]]:
    """Yield (place, part, declared type) for the direct parts of a value. The place is an index, a
    member, a key or a field name.
    """
    if not isinstance(value, (tuple, frozenset, Map)):
        for name, declared in fields_of(type(value)).items():
            yield name, getattr(value, name), declared
        return
    args = get_args(strip_type(value, kind))
    match value:
        case tuple():
            kinds = args[:1] * len(value) if Ellipsis in args else args  # as in tuple[int, ...]
            yield from zip(range(len(value)), value, kinds, strict=False)
        case frozenset() if args:
            yield from ((member, member, args[0]) for member in value)
        case Map() if args:
            yield from ((key, held, args[1]) for key, held in value.items())


def replace_part(whole: Any, place: Any, new: Any) -> Any:
    """Return a copy of a value with a new part at a place that `list_parts` names."""
    match whole:
        case tuple():
            return (*whole[:place], new, *whole[place + 1 :])
        case frozenset():
            return whole - {place} | {new}
        case Map():
            return whole | {place: new}
    fields = {name: getattr(whole, name) for name in fields_of(type(whole))}
    return type(whole)(**{**fields, place: new})
