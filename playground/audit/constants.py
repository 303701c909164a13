"""Collects the constants that a protocol's code names, which a short run may never produce."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from types import CodeType, FunctionType

from playground.protocol import Property
from playground.protocol.containment import is_protocol_module
from playground.values import fixed

Constant = str | int | float


def list_constants(roots: Iterable[object]) -> list[Constant]:
    """Return the texts and numbers in these functions and classes, and in all that they name."""
    found: list[Constant] = []
    visited: dict[int, object] = {}  # holding an object keeps its id from being reused
    todo = list(roots)
    while todo:
        each = todo.pop()
        if id(each) in visited:
            continue
        visited[id(each)] = each
        if type(each) in (str, int, float):
            found.append(each)  # type: ignore[arg-type]  # mypy cannot narrow by `type() in`
        else:
            todo += _list_named(each)
    return list(dict.fromkeys(found))


def _list_named(holder: object) -> Iterable[object]:
    match holder:
        case FunctionType() if is_protocol_module(str(holder.__module__)):
            return _list_named_by_function(holder)
        case type() if is_protocol_module(holder.__module__):
            members = [value for name, value in vars(holder).items() if not name.startswith("__")]
            return [*holder.__bases__, *members]
        case Property():
            return [holder.check]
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
    for cell in function.__closure__ or ():
        try:
            yield cell.cell_contents
        except ValueError:  # the variable has no value yet
            continue
    for code in _list_codes(function.__code__):
        yield from code.co_consts
        yield from map(function.__globals__.get, code.co_names)


def _list_codes(code: CodeType) -> Iterator[CodeType]:
    yield code
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from _list_codes(constant)
