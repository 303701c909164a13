"""Explains the conditions of a handler with their values: "(1,p1) >= (1,p2)  is false"."""

from __future__ import annotations

import ast
from collections import deque
from collections.abc import Iterator
from copy import copy, deepcopy
from functools import partial
from types import CodeType, FrameType, FunctionType, MethodType
from typing import Any

from playground.protocol import Role
from playground.protocol.display import describe
from playground.protocol.execution import copy_in_handler
from playground.text.elision import elide
from playground.text.styled_text import format_short
from playground.values import Map, Record

UNSAFE_NODES = (ast.Await, ast.Yield, ast.YieldFrom, ast.NamedExpr)
"""Expressions that cannot be evaluated a second time without side effects."""

MAX_VALUE_LENGTH = 24
"""The maximum width of a value in a condition."""

MAX_TEXT_LENGTH = 56
"""The maximum width of a condition with its values filled in."""


class Guard(Record):
    """A condition, with a template that explains it and the code that fills each placeholder.

    parts    the operands of `a and b` or `a or b`
    rows     the number of source lines
    settles  the value of an operand that short-circuits the rest
    """

    whole: CodeType
    source: str
    template: str
    values: tuple[tuple[str, CodeType], ...]
    parts: tuple[Guard, ...] = ()
    rows: int = 1
    settles: bool = False

    def evaluate(self, frame: FrameType) -> str:
        """Evaluate and explain the condition in a frame. The result is empty if that fails."""
        names = _copy_variables(frame)
        try:
            part = self.deciding_operand(names)
            true = "true" if eval(part.whole, names) else "false"
            template = part.template
            for place, code in part.values:
                template = template.replace(place, _format_short(eval(code, names)))
        except Exception:  # noqa: BLE001 - the handler itself is about to raise it
            return ""
        if template == true or len(template) > MAX_TEXT_LENGTH:
            template = "" if part is self else part.source
        return f"{template}  is {true}".strip()

    def deciding_operand(self, names: dict[str, Any]) -> Guard:
        """Return the first operand that short-circuits the condition, or the condition itself."""
        for part in self.parts:
            if bool(eval(part.whole, names)) is self.settles:
                return part.deciding_operand(names)
        return self


def _copy_variables(frame: FrameType) -> dict[str, Any]:
    """Return a copy of a frame's variables, in which a condition can be evaluated harmlessly.

    Nodes and mutable containers are copied. Iterators and closures cannot be, so they are left out,
    and a condition that uses one stays unexplained.
    """
    names = dict(frame.f_globals)
    for name, value in frame.f_locals.items():
        if isinstance(value, Role):
            names[name] = copy_in_handler(value)
        elif isinstance(value, list | set | dict | deque):
            names[name] = copy(value)
        elif isinstance(value, Iterator | FunctionType | MethodType):
            names.pop(name, None)
        else:
            names[name] = value
    if "__class__" in names and "self" in names:
        names["super"] = partial(super, names["__class__"], names["self"])
    return names


def _format_short(value: object) -> str:
    """Format a value briefly, including a local list, set or dict."""
    match value:
        case list():
            value = tuple(value)
        case set():
            value = frozenset(value)
        case dict():
            value = Map(value)
    return elide(
        describe(value) if isinstance(value, Record) else format_short(value), MAX_VALUE_LENGTH
    )


class _Placeholders(ast.NodeTransformer):
    """Replaces subexpressions with placeholders."""

    def __init__(self, places: dict[int, str]) -> None:
        self._places = places

    def visit(self, node: ast.AST) -> ast.AST:
        place = self._places.get(id(node))
        return super().visit(node) if place is None else ast.Name(place)


def find_guards(function: ast.FunctionDef) -> dict[int, Guard]:
    """Return the conditions that a function tests or returns, by line number."""
    tests = {}
    for node in ast.walk(function):
        match node:
            case ast.If(test=test) | ast.While(test=test):
                tests[node.lineno] = test
            case ast.Return(value=ast.expr() as test) if _is_condition(test):
                tests[node.lineno] = test
    return {number: _build_guard(test) for number, test in tests.items() if _is_safe(test)}


def _is_condition(value: ast.expr) -> bool:
    match value:
        case ast.BoolOp(values=parts):  # but `a or default` is a value
            return any(map(_is_condition, parts))
        case ast.Compare() | ast.UnaryOp(op=ast.Not()):
            return True
    return False


def _is_safe(test: ast.expr) -> bool:
    return not any(isinstance(node, UNSAFE_NODES) for node in ast.walk(test))


def _build_guard(whole: ast.expr) -> Guard:
    test = deepcopy(whole)  # the transformer modifies it
    parts = list(_operands(test))
    places = {id(part): f"\0{index}\0" for index, part in enumerate(parts)}
    values = tuple((places[id(part)], _compile_expression(part)) for part in parts)
    template = ast.unparse(_Placeholders(places).visit(test))
    inner = tuple(map(_build_guard, whole.values)) if isinstance(whole, ast.BoolOp) else ()
    settles = isinstance(whole, ast.BoolOp) and isinstance(whole.op, ast.Or)
    rows = (whole.end_lineno or whole.lineno) - whole.lineno + 1
    return Guard(
        _compile_expression(whole), ast.unparse(whole), template, values, inner, rows, settles
    )


def _operands(test: ast.expr) -> Iterator[ast.expr]:
    """Yield the operands of a condition's comparisons and Boolean operators."""
    match test:
        case ast.BoolOp(values=parts):
            for part in parts:
                yield from _operands(part)
        case ast.Compare(left=left, comparators=others):
            yield from (left, *others)
        case ast.UnaryOp(op=ast.Not(), operand=part):
            yield from _operands(part)
        case _:
            yield test


def _compile_expression(part: ast.expr) -> CodeType:
    return compile(ast.Expression(part), "<condition>", "eval")
