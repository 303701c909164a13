"""Refuses mutable defaults of a role's fields, and recommends a declaration that works.

Left to itself, `dataclass` recommends `default_factory`, but states must be immutable.
"""

from collections.abc import Hashable, Mapping, Sequence, Set
from dataclasses import MISSING, Field
from functools import partial
from typing import Any, NoReturn

from playground.protocol.typed_values import annotations_of, arguments_of
from playground.protocol.written_types import read_annotations
from playground.values import FROZENDICT, NO_FROZENDICT


def check_defaults(role: type[Any]) -> None:
    """Raise TypeError for a field of this class body whose default is mutable."""
    for name, annotation in read_annotations(role).items():
        declared = vars(role).get(name)
        value = _default_value(declared)
        is_constant = "ClassVar" in str(annotation)
        if type(value) is FROZENDICT and not is_constant:
            _refuse(f"{role.__name__}.{name} {NO_FROZENDICT}")
        if isinstance(value, Hashable) or is_constant:
            continue
        on_disk = isinstance(declared, Field) and "stable" in declared.metadata
        problem = f"{role.__name__}.{name} can't hold a mutable {type(value).__name__}"
        message = f"{problem}; {_suggest_replacement(role, name, value, on_disk)}"
        if isinstance(declared, Field) and declared.default_factory is not MISSING:
            # A factory is harmless as long as setup() passes a value, so it fails only when used.
            declared.default_factory = partial(_refuse, message)
        else:
            _refuse(message)


def _refuse(message: str) -> NoReturn:
    raise TypeError(message)


def _default_value(declared: object) -> Any:
    if not isinstance(declared, Field):
        return declared
    factory = declared.default_factory
    return _default_value(declared.default) if factory is MISSING else factory()


def _suggest_replacement(role: type[Any], name: str, value: object, on_disk: bool) -> str:
    """Explain how to declare and update an immutable field that starts with this value."""
    items = _format_item_types(role, name)
    if isinstance(value, bytearray):
        kind = "bytes"
        update = "+= data"
    elif isinstance(value, Mapping):
        kind = f"Map[{items}]" if items else "Map"
        update = "|= {key: value}"
    elif isinstance(value, Set):
        kind = f"frozenset[{items}]" if items else "frozenset"
        update = "|= {item}"
    elif isinstance(value, Sequence):
        kind = f"tuple[{items}, ...]" if items else "tuple"
        update = "+= (item,)"
    else:
        return f"make {type(value).__name__} a Record, and assign a new one to change it"
    default = f"stable({_format_literal(value)})" if on_disk else _format_literal(value)
    source = " (import Map from playground.protocol)" if _contains_mapping(value) else ""
    return f"declare `{name}: {kind} = {default}` and update it with `self.{name} {update}`{source}"


def _format_item_types(role: type[Any], name: str) -> str:
    """Return "str, int" for `dict[str, int]`, or "" unless all are plain, immutable classes."""
    kinds = [kind for kind in arguments_of(annotations_of(role)[name]) if kind is not Ellipsis]
    if all(isinstance(kind, type) and kind is not Any and kind.__hash__ for kind in kinds):
        return ", ".join(kind.__name__ for kind in kinds)
    return ""


def _format_literal(value: object) -> str:
    """Return Python source for the immutable equivalent of a value."""
    if isinstance(value, bytearray | bytes):
        return repr(bytes(value))
    if isinstance(value, Mapping):
        pairs = ", ".join(f"{key!r}: {_format_literal(each)}" for key, each in value.items())
        return f"Map({{{pairs}}})" if pairs else "Map()"
    if isinstance(value, Set):
        return f"frozenset({{{', '.join(sorted(map(repr, value)))}}})" if value else "frozenset()"
    if isinstance(value, Sequence) and not isinstance(value, str):
        return f"({', '.join(map(_format_literal, value))}{',' if len(value) == 1 else ''})"
    return repr(value)


def _contains_mapping(value: object) -> bool:
    """Return whether the value's immutable equivalent is written with a `Map`."""
    if isinstance(value, Sequence) and not isinstance(value, str):
        return any(map(_contains_mapping, value))
    return isinstance(value, Mapping)
