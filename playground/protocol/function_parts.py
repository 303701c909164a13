"""Reads what a function refers to, without calling it."""

import dis
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from inspect import getattr_static
from types import CodeType, FunctionType
from typing import Any


def list_codes(code: CodeType) -> Iterator[CodeType]:
    """Yield some code, and that of all functions and comprehensions within it."""
    yield code
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from list_codes(constant)


def list_names_used(code: CodeType) -> list[str]:
    """Return the globals and attributes that some code names, also in the functions within it."""
    return [name for each in list_codes(code) for name in each.co_names]


def read_closure(function: FunctionType) -> dict[str, Any]:
    """Return the variables of enclosing functions that a function uses."""
    values = {}
    for name, cell in zip(function.__code__.co_freevars, function.__closure__ or (), strict=True):
        with suppress(ValueError):  # the variable has no value yet
            values[name] = cell.cell_contents
    return values


def list_values_read(function: FunctionType) -> Iterator[Any]:
    """Yield a function's defaults, and the outer values that it names. Of `ring.Elected`, that is
    only the attribute.
    """
    yield from function.__defaults__ or ()
    yield from (function.__kwdefaults__ or {}).values()
    scope = function.__globals__ | read_closure(function)
    for code in list_codes(function.__code__):
        value = None
        for instruction in dis.get_instructions(code):
            if instruction.opname == "LOAD_ATTR":
                value = getattr_static(value, instruction.argval, None)
            elif instruction.opname != "EXTENDED_ARG":
                yield value
                is_name = instruction.opname in ("LOAD_GLOBAL", "LOAD_DEREF")
                value = scope.get(instruction.argval) if is_name else None


def find_names(functions: Iterable[object], methods: Sequence[FunctionType] = ()) -> set[str]:
    """Return the global and attribute names in the code of these functions, of the functions that
    they refer to, and of those among `methods` that they name.
    """
    pending = list(functions)
    seen = set[object]()
    names = set[str]()
    while pending:
        function = pending.pop()
        if isinstance(function, FunctionType) and function not in seen:
            seen.add(function)
            used = set(list_names_used(function.__code__))
            names |= used
            pending += map(function.__globals__.get, used)
            pending += [method for method in methods if method.__name__ in used]
            pending += read_closure(function).values()
    return names
