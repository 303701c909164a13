"""Reads what an object holds, whatever its type, so that a later change can be noticed.

`list_parts` takes any object apart by the means that Python itself has for that: the items of a
container, attributes and slots, what a library's class gives to `pickle`, and otherwise what the
garbage collector sees. It calls no method that the user wrote. Asking a library's class as `pickle`
does leaves out what that class regards as a cache: a logger is only its name.

`read_contents` follows the parts, and lists them as plain values. Two readings with the same limit
are equal unless something in between has changed. Classes and modules are not followed, because
their variables have names of their own (see `variables`).
"""

import gc
import logging
import sys
from collections import deque
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from enum import Enum
from fractions import Fraction
from functools import cache, cached_property, lru_cache, partial
from io import BytesIO, IOBase, StringIO
from itertools import chain, islice
from types import (
    CodeType,
    FrameType,
    FunctionType,
    GeneratorType,
    MemberDescriptorType,
    ModuleType,
    NoneType,
)
from typing import Any

from msgspec import Struct
from msgspec.structs import astuple

from playground.protocol import Map, Role
from playground.protocol.accidents.sources import is_installed
from playground.protocol.containment import is_protocol_module
from playground.protocol.function_parts import read_closure
from playground.values import FixedSet

Part = tuple[str, Any]
"""A part of an object with its name, which is "" for an item of a container."""

Reader = Callable[[Any], Iterable[Part]]

ATOMS = frozenset({NoneType, bool, int, float, complex, str, bytes, range, Fraction})
"""The types whose values have no parts, and never change."""

FROZEN_CONTAINERS = frozenset({tuple, frozenset, FixedSet, Map})

MAX_PARTS = 2_000
"""The most parts to read of one variable, which takes a few milliseconds."""

MAX_ATOMS = 100_000
"""The most items to copy of a container that holds only atoms, which is a hundred times faster."""

CACHED_FUNCTION = type(cache(len))

_CONTAINERS = (dict, list, tuple, set, frozenset, deque)
_BUILT_IN_CONTAINERS = frozenset(_CONTAINERS) | FROZEN_CONTAINERS
_NOT_FOLLOWED = (type, ModuleType, CodeType, FrameType)
_PICKLING_METHODS = ("__reduce__", "__getstate__", "__getnewargs__")


@dataclass
class Contents:
    """One reading of an object.

    values  what was read, under the attributes that lead to it, as in ("disk", "vote")
    code    the functions, classes and modules that were met
    opaque  the objects that were met and cannot be read, such as a database connection
    """

    values: dict[tuple[str, ...], list[Any]] = field(default_factory=dict)
    code: list[Any] = field(default_factory=list)
    opaque: list[Any] = field(default_factory=list)
    size: int = 0

    def find_difference(self, other: Contents) -> tuple[str, ...] | None:
        """Return the attributes that lead to the first difference, or None if there is none."""
        paths = self.values | other.values
        return next((p for p in paths if self.values.get(p) != other.values.get(p)), None)


def read_contents(root: object, limit: int = MAX_PARTS) -> Contents:
    """Read an object breadth first, up to `limit` parts."""
    contents = Contents()
    met: set[int] = set()
    queue: list[tuple[tuple[str, ...], Any]] = [((), root)]  # it keeps the ids in `met` in use
    for path, value in queue:  # the list grows during the loop
        kind: Any = type(value)  # mypy confuses the hash of a class with that of its instances
        read = contents.values.setdefault(path, [])
        read.append(id(kind))
        if kind in ATOMS:
            read.append(value)
            continue
        if issubclass(kind, (*_NOT_FOLLOWED, FunctionType, CACHED_FUNCTION)):
            contents.code.append(value)
        if issubclass(kind, _NOT_FOLLOWED):
            read.append(id(value))
        elif id(value) not in met or kind in FROZEN_CONTAINERS:  # equal tuples may be one or two
            met.add(id(value))
            read.append(summary := _summarize(value))
            if is_opaque(value):
                contents.opaque.append(value)
            elif not (isinstance(summary, tuple) or is_handle(kind)):
                parts = list_parts(value, max(0, limit - len(queue)))
                queue += [((*path, name) if name else path, part) for name, part in parts]
    contents.size = len(queue)
    return contents


def _summarize(value: Any) -> tuple[Any, ...] | int | None:
    """Return a container's length, or a copy of it if it holds only atoms. None for any other."""
    kind: Any = type(value)
    base = _find_container(kind)
    if base is None:
        return None
    length: int = base.__len__(value)
    if kind not in _BUILT_IN_CONTAINERS:
        return length
    items = tuple(islice(_iterate(base, value), MAX_ATOMS))
    if not ATOMS.issuperset(map(type, items)):
        return length
    return length, frozenset(items) if base in (set, frozenset) else items


def list_parts(value: object, limit: int = MAX_PARTS) -> list[Part]:
    """Return the first parts of an object."""
    kind: Any = type(value)
    if kind is tuple or kind is FixedSet:  # the most common case needs no readers
        return [("", item) for item in islice(_find_container(kind).__iter__(value), limit)]
    parts: list[Part] = []
    for reader in _choose_readers(kind):
        with suppress(Exception):  # a library's class may refuse in any way
            parts += islice(reader(value), limit - len(parts))
    return parts


@lru_cache(maxsize=1024)
def _choose_readers(kind: Any) -> list[Reader]:
    """Return the functions that together list the parts of a class's instances."""
    if kind is FunctionType:
        return [_list_function_parts]
    attributes = partial(_list_attributes, _list_slots(kind))
    if base := _find_container(kind):
        items = partial(_list_items, base)
        return [items] if kind in _BUILT_IN_CONTAINERS else [attributes, items]
    if issubclass(kind, Struct) and not kind.__dictoffset__:
        return [lambda record: zip(kind.__struct_fields__, astuple(record), strict=True)]
    if issubclass(kind, Role | Struct):
        return [attributes]
    if issubclass(kind, Enum):
        return [attributes, lambda member: [("", member._value_)]]
    if kind is CACHED_FUNCTION or _is_from_playground(kind):
        return [_list_wrapped]
    pickled: list[Reader] = [
        partial(_list_pickled, method) for method in _find_pickling_methods(kind)
    ]
    if is_own(kind):
        return [attributes, *pickled]
    has_attributes = kind.__dictoffset__ and kind.__module__ != "builtins"
    return pickled or [partial(_omit_names, attributes) if has_attributes else _list_referents]


def _omit_names(reader: Reader, value: object) -> Iterator[Part]:
    """List parts without their names, which are a library's own business."""
    return (("", part) for _, part in reader(value))


@lru_cache(maxsize=1024)
def _find_container(kind: Any) -> Any:
    return next((base for base in _CONTAINERS if issubclass(kind, base)), None)


def _iterate(base: Any, container: Any) -> Iterator[Any]:
    """Iterate over a container as its built-in base does; over a dict's keys and values in turn."""
    return chain.from_iterable(dict.items(container)) if base is dict else base.__iter__(container)


def _list_items(base: Any, container: Any) -> Iterator[Part]:
    return (("", item) for item in _iterate(base, container))


def _list_slots(kind: type) -> list[tuple[str, Any]]:
    """Return a class's slots, except those in which the playground caches a hash or the like."""
    return [
        (name, slot)
        for base in kind.__mro__
        for name, slot in vars(base).items()
        if type(slot) is MemberDescriptorType
        and not is_reserved(name)
        and not (name.startswith("_") and _is_from_playground(base))
    ]


def _list_attributes(slots: list[tuple[str, Any]], value: object) -> Iterator[Part]:
    for name, slot in slots:
        with suppress(AttributeError):  # the slot is empty
            yield name, slot.__get__(value)
    kind: Any = type(value)
    if kind.__dictoffset__:
        cached = list_cached_properties(kind)
        for name, part in [*object.__getattribute__(value, "__dict__").items()]:
            if not (is_reserved(name) or (name in cached and _is_mere_cache(cached[name], part))):
                yield name, part


def _is_mere_cache(cached: cached_property[Any], result: object) -> bool:
    """Check whether the result of a `cached_property`, which appears on its first use, is no state.
    Only one of the user's that can change is.
    """
    return is_frozen(result) or not is_own(cached.func)


@lru_cache(maxsize=1024)
def list_cached_properties(kind: Any) -> dict[str, cached_property[Any]]:
    members = (member for base in reversed(kind.__mro__) for member in vars(base).items())
    return {name: member for name, member in members if type(member) is cached_property}


def _find_pickling_methods(kind: type) -> list[Callable[[Any], Any]]:
    """Return the method by which a library's class, or such a base, describes an instance."""
    bases = [vars(base) for base in kind.__mro__[:-1] if not is_own(base)]
    return [base[name] for name in _PICKLING_METHODS for base in bases if name in base][:1]


def _list_pickled(method: Callable[[Any], Any], value: object) -> list[Part]:
    described = method(value)
    if type(described) is str:  # only a name, as for a built-in function
        return _list_referents(value)
    return [("", described)]


def _list_referents(value: object) -> list[Part]:
    """List what a built-in object refers to, and what it shows of its position."""
    shown = []
    if type(value) is GeneratorType and value.gi_frame:
        shown.append(value.gi_frame.f_lasti)
    referents = [each for each in gc.get_referents(value) if each is not type(value)]
    is_plain = ATOMS.issuperset(map(type, referents))  # so `repr` runs no code of the user's
    text = repr(value).partition(" at 0x")[0] if is_plain else ""
    return [("", part) for part in (*shown, text, *referents)]


def _list_function_parts(function: FunctionType) -> Iterator[Part]:
    """Yield a function's defaults, the variables of its closure, and its attributes."""
    if not is_own(function):
        yield from _list_wrapped(function)
        return
    code = function.__code__
    parameters = reversed(code.co_varnames[: code.co_argcount])
    yield "", code
    yield from zip(parameters, reversed(function.__defaults__ or ()), strict=False)
    yield from (function.__kwdefaults__ or {}).items()
    yield from read_closure(function).items()
    yield from _list_attributes([], function)


def _list_wrapped(wrapper: Any) -> Iterator[Part]:
    """Yield the functions inside a library's function or an object of the playground, such as a
    property. The rest of it is not the user's state.
    """
    held = [*getattr(wrapper, "__dict__", {}).items()]
    wrapper_kind: Any = type(wrapper)
    if wrapper_kind is FunctionType:
        held += read_closure(wrapper).items()
    for name, part in held:
        kind = type(part)
        is_code = kind in (FunctionType, CACHED_FUNCTION, partial) or _is_from_playground(kind)
        if is_code and callable(part) and name not in list_cached_properties(wrapper_kind):
            yield "", part


def is_opaque(value: Any) -> bool:
    """Check for a handle of something outside Python's objects, such as a file or a database.

    A stream that can only be written holds no state.
    """
    kind: Any = type(value)
    if not is_handle(kind):
        return False
    if any(value is stream for stream in (sys.stdout, sys.stderr, sys.__stdout__, sys.__stderr__)):
        return False
    with suppress(Exception):  # it may be closed
        return not isinstance(value, IOBase) or value.readable()
    return False


@lru_cache(maxsize=1024)
def is_handle(kind: Any) -> bool:
    """Check for a library's class with a method `close`, whose state `list_parts` cannot read."""
    if issubclass(kind, GeneratorType | StringIO | BytesIO | logging.Handler):
        return False
    libraries = [base for base in kind.__mro__ if not (is_own(base) or _is_from_playground(base))]
    return any("close" in vars(base) for base in libraries)


def is_frozen(value: object, depth: int = 8) -> bool:
    """Check whether a value is made of immutable types throughout."""
    kind = type(value)
    if kind in ATOMS or issubclass(kind, Enum):
        return True
    if not (depth and (kind in FROZEN_CONTAINERS or issubclass(kind, Struct))):
        return False
    return all(is_frozen(part, depth - 1) for _, part in list_parts(value))


def is_reserved(name: object) -> bool:
    """Check for a name such as `__slotnames__` or `_member_map_`, which Python sets as it likes."""
    return type(name) is not str or (name[-1:] == "_" and name[:1] == "_" and len(name) > 2)


def is_own(code: Any) -> bool:
    """Check whether a function, class or module belongs to a protocol, and not to a library."""
    if type(code) is FunctionType:  # a decorator may have copied another's `__module__`
        return is_own_namespace(code.__globals__)
    module = code if isinstance(code, ModuleType) else sys.modules.get(code.__module__)
    return is_own_namespace(vars(module) if module else {"__name__": code.__module__})


def is_own_namespace(namespace: dict[str, Any]) -> bool:
    """Work like `is_own` for the globals of a module."""
    is_library = is_installed(str(namespace.get("__file__")))
    return is_protocol_module(str(namespace.get("__name__"))) and not is_library


def _is_from_playground(kind: type) -> bool:
    return kind.__module__.partition(".")[0] == "playground"
