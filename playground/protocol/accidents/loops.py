"""Finds the loops that may never end, and measures how far a running one is from its end.

A loop counts as suspect if it is a `while`, a `for` over a list that its body extends, or if it
consumes something that is built from an endless iterator. Any other `for` or comprehension most
likely ends.

The watchdog uses both to tell a slow loop from an endless one. The distance of `while i < n` is the
difference between `i` and `n`, and that of `while queue` is the queue's length. It is read from the
running function's variables. None of the protocol's code runs for that, except `__len__` if the
variable holds a collection of its own class.
"""

import ast
import operator
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from functools import lru_cache
from inspect import getattr_static
from typing import Any, NamedTuple

from playground.protocol.accidents.sources import name_callee

_COMPREHENSIONS = (ast.ListComp, ast.SetComp, ast.DictComp, ast.GeneratorExp)

_SOURCES = ("count", "cycle", "repeat")
"""The functions of `itertools` that give endless iterators."""

_ARITHMETIC: dict[type, Callable[[int, int], int]] = {
    ast.Add: operator.add,
    ast.Sub: operator.sub,
    ast.Mult: operator.mul,
    ast.Pow: operator.pow,
}


class Loop(NamedTuple):
    """A loop, or a call that consumes an endless iterator.

    counters   the variables of the `for` loops around it, each round of which starts it anew
    is_nested  whether it holds a suspect loop, which may be the one that does not end
    """

    lines: range
    condition: ast.expr | None
    counters: tuple[str, ...]
    is_nested: bool
    is_suspect: bool


def find_loop(tree: ast.Module, first_line: int, line: int) -> Loop | None:
    """Return the loop around a line of the function that starts at `first_line`: the outermost
    suspect one, or else the outermost.
    """
    in_function = (loop for loop in _list_loops(tree) if loop.lines.start >= first_line)
    around = [loop for loop in in_function if line in loop.lines]  # outermost first
    suspects = [loop for loop in around if loop.is_suspect]
    return next(iter(suspects or around), None)


@lru_cache(maxsize=64)
def _list_loops(tree: ast.Module) -> list[Loop]:
    return list(_walk_loops(tree, (), _collect_endless_names(tree)))


def _walk_loops(node: ast.AST, counters: tuple[str, ...], endless: set[str]) -> Iterator[Loop]:
    """Yield the loops in a node, outer ones first. `counters` are the variables of the `for` loops
    around the node, and `endless` the names of endless iterators.
    """
    inner_counters = counters
    if isinstance(node, ast.For):
        inner_counters += tuple(n.id for n in ast.walk(node.target) if isinstance(n, ast.Name))
    children = ast.iter_child_nodes(node)
    inner = [loop for child in children for loop in _walk_loops(child, inner_counters, endless)]
    if isinstance(node, ast.stmt | ast.expr):
        is_suspect = _is_suspect(node, endless)
        if is_suspect or isinstance(node, (ast.For, *_COMPREHENSIONS)):
            lines = range(node.lineno, (node.end_lineno or node.lineno) + 1)
            condition = node.test if isinstance(node, ast.While) else None
            is_nested = any(x.is_suspect and x.lines.start > lines.start for x in inner)
            yield Loop(lines, condition, counters, is_nested, is_suspect)
    yield from inner


def _is_suspect(node: ast.AST, endless: set[str]) -> bool:
    if isinstance(node, _COMPREHENSIONS):
        return any(_is_endless_iterator(each.iter, endless) for each in node.generators)
    if isinstance(node, ast.For):
        return _is_endless_iterator(node.iter, endless) or _extends_its_list(node)
    if isinstance(node, ast.Call):
        return any(_is_endless_iterator(argument, endless) for argument in node.args)
    return isinstance(node, ast.While)


def _collect_endless_names(tree: ast.Module) -> set[str]:
    """Return the names in a file that stand for endless iterators, or for functions of them. One
    may be defined by another, so names are added until no more are found.
    """
    endless = set(_name_imported_sources(tree))
    bindings = [binding for node in ast.walk(tree) for binding in _list_bindings(node)]
    while (
        more := {name for name, value in bindings if _is_endless_iterator(value, endless)} - endless
    ):
        endless |= more
    return endless


def _name_imported_sources(tree: ast.Module) -> Iterator[str]:
    """Yield the names under which a file has imported `_SOURCES`, such as "itertools.count"."""
    for node in ast.walk(tree):
        if isinstance(node, ast.Import):
            modules = [each.asname or each.name for each in node.names if each.name == "itertools"]
            yield from (f"{module}.{source}" for module in modules for source in _SOURCES)
        elif isinstance(node, ast.ImportFrom) and node.module == "itertools":
            yield from (each.asname or each.name for each in node.names if each.name in _SOURCES)


def _list_bindings(node: ast.AST) -> Iterator[tuple[str, ast.expr]]:
    """Yield a variable with its value, or a function with each of its results."""
    if isinstance(node, ast.Assign):
        yield ast.unparse(node.targets[0]), node.value
    elif isinstance(node, ast.FunctionDef):
        for part in ast.walk(node):
            if isinstance(part, ast.Return | ast.YieldFrom) and part.value:
                yield node.name, part.value
                yield f"self.{node.name}", part.value


def _is_endless_iterator(value: ast.expr, endless: set[str]) -> bool:
    """Return whether an expression may be an endless iterator, given the names of such."""
    if isinstance(value, ast.Name | ast.Attribute):
        return ast.unparse(value) in endless
    if isinstance(value, ast.GeneratorExp):
        return _is_suspect(value, endless)
    if not isinstance(value, ast.Call):
        return False
    endless_arguments = [_is_endless_iterator(argument, endless) for argument in value.args]
    match name_callee(value), len(value.args):
        case "iter", 2:  # calls a function until it returns a sentinel
            return True
        case ("next" | "islice", _) | ("repeat", 2):  # take only some items
            return False
        case "zip", count if count > 0:  # ends with its shortest argument
            return all(endless_arguments)
    return _is_endless_iterator(value.func, endless) or any(endless_arguments)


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
            case ast.BoolOp(op=ast.And(), values=parts):  # any one false part ends the loop
                distances = (measure_distance(part, names) for part in parts)
                return next((found for found in distances if found is not None), None)
            case ast.expr():
                return abs(_read_number(condition, names))
    return None


def _read_number(node: ast.expr, names: Mapping[str, Any]) -> int:
    """Return an integer, or the size of a collection. For anything else, raise one of the errors
    that `measure_distance` suppresses.
    """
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
