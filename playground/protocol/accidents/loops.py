"""Finds the loops that may never end, and measures how far a running one is from its end.

A `for` over a collection or a range always ends, however long it takes. That leaves every `while`,
a `for` or comprehension over an endless iterator, and a `for` over a list that its body extends.
"""

from __future__ import annotations

import ast
import operator
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from functools import lru_cache
from inspect import getattr_static
from typing import Any, NamedTuple

from playground.protocol.accidents.sources import name_callee

_COMPREHENSIONS = (ast.ListComp, ast.SetComp, ast.DictComp, ast.GeneratorExp)

_ARITHMETIC: dict[type, Callable[[int, int], int]] = {
    ast.Add: operator.add,
    ast.Sub: operator.sub,
    ast.Mult: operator.mul,
    ast.Pow: operator.pow,
}


class Loop(NamedTuple):
    """A loop that may never end.

    counters   the variables of the `for` loops around it, each round of which starts it anew
    is_nested  whether it holds another such loop, which may be the one that does not end
    sleeps     whether it waits, and so uses little processor time
    """

    lines: range
    condition: ast.expr | None
    counters: tuple[str, ...]
    is_nested: bool
    sleeps: bool


def find_loop(tree: ast.Module, first_line: int, line: int) -> Loop | None:
    """Return the outermost such loop around a line of the function that starts at `first_line`."""
    around = (loop for loop in _list_loops(tree) if line in loop.lines)
    return next((loop for loop in around if loop.lines.start >= first_line), None)


@lru_cache(maxsize=64)
def _list_loops(tree: ast.Module) -> list[Loop]:
    endless = {
        ast.unparse(node.targets[0])
        for node in ast.walk(tree)
        if isinstance(node, ast.Assign) and _is_endless(node.value, set())
    }
    return list(_find_loops(tree, (), endless))


def _find_loops(node: ast.AST, counters: tuple[str, ...], endless: set[str]) -> Iterator[Loop]:
    """Yield the loops in a node, outer ones first. `endless` names the endless iterators."""
    inner_counters = counters
    if isinstance(node, ast.For):
        inner_counters += tuple(n.id for n in ast.walk(node.target) if isinstance(n, ast.Name))
    children = ast.iter_child_nodes(node)
    inner = [loop for child in children for loop in _find_loops(child, inner_counters, endless)]
    if isinstance(node, ast.stmt | ast.expr) and _may_not_end(node, endless):
        lines = range(node.lineno, (node.end_lineno or node.lineno) + 1)
        condition = node.test if isinstance(node, ast.While) else None
        sleeps = any(name_callee(part) == "sleep" for part in ast.walk(node))
        yield Loop(lines, condition, counters, bool(inner), sleeps)
    yield from inner


def _may_not_end(node: ast.AST, endless: set[str]) -> bool:
    if isinstance(node, _COMPREHENSIONS):
        return any(_is_endless(each.iter, endless) for each in node.generators)
    if isinstance(node, ast.For):
        return _is_endless(node.iter, endless) or _extends_its_list(node)
    return isinstance(node, ast.While)


def _is_endless(iterated: ast.expr, endless: set[str]) -> bool:
    if not isinstance(iterated, ast.Call):
        return isinstance(iterated, ast.Name) and iterated.id in endless
    match ast.unparse(iterated.func).removeprefix("itertools."), iterated.args:
        case ("count" | "cycle", _) | ("repeat", [_]) | ("iter", [_, _]):
            return True
        case "enumerate", [inner, *_]:
            return _is_endless(inner, endless)
    return False


def _extends_its_list(loop: ast.For) -> bool:
    if not isinstance(loop.iter, ast.Name):
        return False
    for node in ast.walk(loop):
        match node:
            case (
                ast.AugAssign(target=ast.Name(id=name))
                | ast.Attribute(value=ast.Name(id=name), attr="append" | "extend" | "insert")
            ) if name == loop.iter.id:
                return True
    return False


def measure_distance(condition: ast.expr | None, names: Mapping[str, Any]) -> int | None:
    """Return how far a condition such as `i < n` or `queue` is from being false, if that is known.

    A distance is a natural number, so a loop that keeps lowering it ends.
    """
    with suppress(LookupError, AttributeError, TypeError, ArithmeticError):
        match condition:
            case ast.Compare(left=left, ops=[_], comparators=[right]):
                return abs(_read_number(left, names) - _read_number(right, names))
            case ast.BoolOp(op=ast.And(), values=parts):
                distances = (measure_distance(part, names) for part in parts)
                return next((found for found in distances if found is not None), None)
            case ast.expr():
                return abs(_read_number(condition, names))
    return None


def _read_number(node: ast.expr, names: Mapping[str, Any]) -> int:
    """Return an integer, or the size of a collection. Raises TypeError for anything else."""
    match node:
        case ast.BinOp(left, op, right):
            return _ARITHMETIC[type(op)](_read_number(left, names), _read_number(right, names))
        case ast.Call(func=ast.Name(id="len"), args=[sized]):
            return len(_read_value(sized, names))
    value = _read_value(node, names)
    return value if isinstance(value, int) else len(value)


def _read_value(node: ast.expr, names: Mapping[str, Any]) -> Any:
    """Look a value up without calling a method, which might be the code that loops."""
    match node:
        case ast.Constant(value):
            return int(value) if isinstance(value, float) else value
        case ast.Name(id=name):
            return names[name]
        case ast.Attribute(value=owner, attr=name):
            holder = _read_value(owner, names)
            with suppress(AttributeError, KeyError):
                return object.__getattribute__(holder, "__dict__")[name]
            return getattr_static(holder, name)
    raise TypeError("the value is computed")
