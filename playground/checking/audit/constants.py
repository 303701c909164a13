"""Collects the constants that a protocol's code names, which a short run may never produce."""

from collections.abc import Iterable, Iterator
from functools import partial
from types import FunctionType
from typing import Any, NamedTuple

from playground.protocol import Property
from playground.protocol.containment import is_protocol_module
from playground.protocol.function_parts import list_codes, read_closure
from playground.values import fixed


class Constants(NamedTuple):
    texts: list[str]
    numbers: list[float]
    classes: list[type]


def collect_constants(roots: Iterable[object]) -> Constants:
    """Return the constants in these functions or values, and in the functions that they name."""
    visited: dict[int, Any] = {}  # holding an object keeps its id from being reused
    todo = list(roots)
    while todo:
        each = todo.pop()
        if id(each) not in visited:
            visited[id(each)] = each
            todo += _list_named(each)
    found = visited.values()
    texts = dict.fromkeys(each for each in found if type(each) is str)
    numbers = dict.fromkeys(each for each in found if type(each) in (int, float))
    return Constants([*texts], [*numbers], [each for each in found if isinstance(each, type)])


def list_members(cls: type) -> list[object]:
    """Return the methods and class attributes that protocol code has given to a class."""
    bases = (base for base in cls.__mro__ if is_protocol_module(base.__module__))
    members = (member for base in bases for member in vars(base).items())
    return [value for name, value in members if not name.startswith("__")]


def _list_named(holder: object) -> Iterable[object]:
    match holder:
        case FunctionType() if is_protocol_module(str(holder.__module__)):
            return _list_named_by_function(holder)
        case Property():
            return [holder.check]
        case partial():
            return [holder.func, holder.args, holder.keywords]
        case property():
            return [holder.fget]
        case staticmethod() | classmethod():
            return [holder.__func__]
        case dict():
            return holder.items()
        case tuple() | list():
            return holder
        case set() | frozenset():
            return list(fixed(frozenset(holder)))
    return ()


def _list_named_by_function(function: FunctionType) -> Iterator[object]:
    yield function.__defaults__
    yield vars(function).get("__wrapped__")
    yield from read_closure(function).values()
    for code in list_codes(function.__code__):
        yield from code.co_consts
        yield from map(function.__globals__.get, code.co_names)
