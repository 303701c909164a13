"""What the code of roles reveals where the types of their fields say too little.

A field of type `str` does not list its values, and a map from nodes to numbers may or may not be a
vector clock. Conditions need both facts, also for a user's protocol, which declares neither. The
setting `names` needs to know which nodes the code refers to.
"""

import re
import sys
from collections.abc import Iterable, Iterator
from contextlib import suppress
from functools import lru_cache
from inspect import getsource, unwrap
from types import CodeType, FunctionType
from typing import Any, NamedTuple

from playground.notation.value_types import list_alternatives
from playground.protocol import Map, Output, Pid, Role
from playground.protocol.execution import reset_all
from playground.protocol.typed_values import arguments_of, class_of, fields_of
from playground.values import parts_of

_VECTOR_NAME = re.compile(r"v[ctv]?|\w*(vector|clock)\w*")


class Mentions(NamedTuple):
    """The strings and the kinds of output that some code names."""

    strings: frozenset[str]
    outputs: frozenset[type[Output]]


@lru_cache(maxsize=256)
def find_mentions(owner: type | FunctionType) -> Mentions:
    """Return what a function or the methods of a role name, with the functions that they call."""
    functions = [owner] if isinstance(owner, FunctionType) else [*list_methods(owner)]
    named = [] if isinstance(owner, FunctionType) else [*_list_attributes(owner)]
    for function in functions:  # the list grows during the loop
        values = [*_list_named(function.__code__, function.__globals__)]
        named += values
        functions += [f for f in values if _is_protocol_code(f) and f not in functions]
    outputs = (each for each in named if isinstance(each, type) and issubclass(each, Output))
    return Mentions(frozenset(list_strings(named)), frozenset(outputs))


def list_strings(value: Any) -> Iterator[str]:
    """Yield the strings in a value or a node, at any depth."""
    pending = [value]
    while pending:
        match part := pending.pop():
            case str():
                yield part
            case dict():
                pending += [*part, *part.values()]
            case tuple() | list() | frozenset() | set():
                pending += part
            case Role():
                pending += vars(part).values()
            case _:
                pending += (parts_of(part) or {}).values()


def list_quoted_words(role: type) -> list[str]:
    """Return the words in quotes in a role's methods, among which are the names of its states."""
    quoted = set(re.findall(r"""["']([A-Za-z][\w-]*)["']""", _read_methods(role)))
    return sorted(quoted & find_mentions(role).strings)


def is_vector(role: Role, name: str) -> bool:
    """Return whether a field is a map of counters, in which a missing entry means 0.

    It is if the role reads or names it so. A map from nodes to numbers also is, unless the role
    tells a missing entry from a present one, as a leader does who counts the replies so far.
    """
    kind = list_alternatives(fields_of(type(role))[name])[0]
    if class_of(kind) is not Map or list_alternatives(arguments_of(kind)[1]) != [int]:
        return False
    owner: type = type(role)  # mypy confuses a Role's __hash__ with that of its class
    code = _read_methods(owner)
    field = rf"self\.{name}\b"
    if _VECTOR_NAME.fullmatch(name) or re.search(rf"{field}\.get\([^,\n]*, ?0\)", code):
        return True
    if arguments_of(kind)[0] != Pid:
        return False
    has_every_entry = bool(getattr(reset_all(role), name))
    needs_entries = rf"{field}(\[|\.get\(|\.values\()|(len\(|\bin ){field}(?!\.items)"
    return has_every_entry or not re.search(needs_entries, code)


@lru_cache(maxsize=256)
def _read_methods(role: type) -> str:
    sources = []
    for method in list_methods(role):
        with suppress(OSError):  # as for a class that was typed into a console
            sources.append(getsource(method))
    return "\n".join(sources)


def _list_attributes(role: type) -> Iterator[Any]:
    """Yield the methods and defaults of a role. How it is displayed, in `__pane__`, is left out."""
    for base in role.__mro__:
        if base not in Role.__mro__:
            yield from (held for name, held in vars(base).items() if not name.startswith("__"))


def list_methods(role: type) -> Iterator[FunctionType]:
    for held in _list_attributes(role):
        method = held.fget if isinstance(held, property) else getattr(held, "__func__", held)
        if isinstance(method, FunctionType):
            yield unwrap(method)


def _list_named(code: CodeType, known: dict[str, Any]) -> Iterable[Any]:
    """Yield the constants of some code, and the globals that it names."""
    yield from (known[name] for name in code.co_names if name in known)
    for constant in code.co_consts:
        yield from _list_named(constant, known) if isinstance(constant, CodeType) else [constant]


def _is_protocol_code(value: Any) -> bool:
    if not isinstance(value, FunctionType):
        return False
    package = str(value.__module__).partition(".")[0]
    return package != "playground" and package not in sys.stdlib_module_names
