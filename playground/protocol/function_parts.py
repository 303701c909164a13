"""Reads what a function refers to, without calling it."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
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
