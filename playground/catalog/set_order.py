"""Gives the sets in a user's protocol file a fixed order.

Python iterates over a set of strings in a different order in each process.  Fields and arguments of
handlers are `FixedSet`s, but a handler may build a set of its own, as in `for p in NAMES - {me}`.
So the file is compiled with a call around what its loops, comprehensions, unpackings and
`ITERATING_BUILTINS` iterate over. A set passed to another function, such as `str.join`, is missed.
"""

import ast
from typing import Any

from playground.values import FixedSet

HELPER_NAME = "__in_order__"
"""The global name by which the compiled file calls `in_order`."""

ITERATING_BUILTINS = frozenset(
    {"enumerate", "filter", "iter", "list", "map", "max", "min", "sorted", "tuple", "zip"}
)
"""Built-in functions whose result may depend on the order of an argument, if only in a tie."""


def in_order(value: Any) -> Any:
    """Return a set as an equal set with a fixed order, and any other value unchanged."""
    kind = type(value)
    return FixedSet(value) if kind is frozenset or kind is set else value


def with_ordered_sets(tree: ast.Module) -> ast.Module:
    """Wrap those iterated expressions in `in_order`, in place and keeping line numbers."""
    for node in list(ast.walk(tree)):
        match node:
            case ast.For() | ast.comprehension():
                node.iter = _wrap_in_order(node.iter)
            case ast.Starred(ctx=ast.Load()) | ast.Assign(targets=[ast.Tuple() | ast.List()]):
                node.value = _wrap_in_order(node.value)
            case ast.Call(func=ast.Name(id=name)) if _is_iterating_call(name, node):
                node.args = [_wrap_in_order(argument) for argument in node.args]
    return ast.fix_missing_locations(tree)


def _is_iterating_call(function: str, call: ast.Call) -> bool:
    """Check whether a call iterates over its arguments, like `max(xs)` but not `max(a, b)`."""
    return function in ITERATING_BUILTINS and not (
        function in ("max", "min") and len(call.args) > 1
    )


def _wrap_in_order(value: ast.expr) -> ast.expr:
    if isinstance(value, ast.Starred):
        return value
    return ast.copy_location(ast.Call(ast.Name(HELPER_NAME, ast.Load()), [value], []), value)
