"""Explains the conditions of a handler with their values: "(1,p1) >= (1,p2) is false".

A tracer sees which line runs next, but not the values in it. So each condition is compiled again
from its source, and evaluated just before its line runs, on a copy of the frame's variables, so
that the run is not affected. Of `a and b` or `a or b`, only the operands that decide are explained.
"""

import ast
from collections import deque
from collections.abc import Iterator, Sized
from copy import copy, deepcopy
from functools import partial
from types import CodeType, FrameType, FunctionType, MethodType
from typing import Any

from playground.protocol import Role
from playground.protocol.execution import copy_in_handler
from playground.text.elision import elide, elide_or_clip
from playground.text.signatures import format_labelled
from playground.values import Map, Record, replace

UNSAFE_NODES = (ast.Await, ast.Yield, ast.YieldFrom, ast.NamedExpr)
"""Expressions that cannot be evaluated a second time without side effects."""

MAX_VALUE_LENGTH = 24
"""The maximum width of a value in a condition."""

MAX_TEXT_LENGTH = 56
"""The maximum width of a condition with its values filled in."""


class Guard(Record):
    """A condition, with a template that explains it and the code that fills each placeholder.

    whole     the code of the whole condition
    source    its text, such as "n >= self.promised"
    template  that text with a placeholder for each operand of the comparison, or for all of it
    values    each placeholder, with the code that computes its value
    parts     the operands of `a and b`, `a or b` or `not a`, which then has no template
    rows      the number of source lines
    settles   the value with which a part decides the whole: true for `or`, false for `and`
    subject   the variable whose value says it all, as in `if x` or `if x is None`
    """

    whole: CodeType
    source: str
    template: str
    values: tuple[tuple[str, CodeType], ...]
    parts: tuple[Guard, ...] = ()
    rows: int = 1
    settles: bool | None = None
    subject: str = ""

    def evaluate(self, frame: FrameType) -> str:
        """Evaluate and explain the condition in a frame. The result is empty if that fails."""
        names = _copy_variables(frame)
        try:
            return "; ".join(part.explain(names) for part in self.list_deciding(names))
        except Exception:  # noqa: BLE001 - the handler itself is about to raise it
            return ""

    def list_deciding(self, names: dict[str, Any]) -> list[Guard]:
        """Return the simple conditions that decide: one that short-circuits, or else all."""
        for part in self.parts:
            if bool(eval(part.whole, names)) is self.settles:
                return part.list_deciding(names)
        return [each for part in self.parts for each in part.list_deciding(names)] or [self]

    def explain(self, names: dict[str, Any]) -> str:
        """State what decides a simple condition, as in "self.decided is B"."""
        values = [eval(code, names) for _, code in self.values]
        if self.subject:
            return f"{self.subject} is {_format_subject(values[0])}"
        texts = [*map(_format_short, values)]
        filled = self.template
        for (place, _), text in zip(self.values, texts, strict=True):
            filled = filled.replace(place, text)
        # Values that differ but read alike would make the statement look wrong.
        is_ambiguous = len(set(texts)) < len(set(map(repr, values)))
        is_no_comparison = len(values) == 1  # filled in, it would read "true is true"
        if is_no_comparison or is_ambiguous or len(filled) > MAX_TEXT_LENGTH:
            filled = elide(self.source, MAX_TEXT_LENGTH)
        return f"{filled} is {'true' if eval(self.whole, names) else 'false'}"


def _format_subject(value: object) -> str:
    return "empty" if isinstance(value, Sized) and not value else _format_short(value)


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
    if "__class__" in names and "self" in names:  # a bare `super()` works only inside a method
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
    return elide_or_clip(format_labelled(value), MAX_VALUE_LENGTH)


class _Placeholders(ast.NodeTransformer):
    """Replaces subexpressions with placeholders. `places` has one for each, by the node's id."""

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


def _build_guard(test: ast.expr) -> Guard:
    """Compile a condition. A compound one gets a guard for each part, a simple one a template."""
    rows = (test.end_lineno or test.lineno) - test.lineno + 1
    guard = Guard(_compile_expression(test), ast.unparse(test), "", (), rows=rows)
    match test:
        case ast.BoolOp(op=operator, values=parts):
            settles = isinstance(operator, ast.Or)
            return replace(guard, parts=tuple(map(_build_guard, parts)), settles=settles)
        case ast.UnaryOp(op=ast.Not(), operand=part):
            return replace(guard, parts=(_build_guard(part),))
    copied = deepcopy(test)  # the transformer modifies it
    operands = [copied.left, *copied.comparators] if isinstance(copied, ast.Compare) else [copied]
    # No source text contains a null character, so these placeholders match nothing else.
    places = {id(part): f"\0{index}\0" for index, part in enumerate(operands)}
    values = tuple((places[id(part)], _compile_expression(part)) for part in operands)
    template = ast.unparse(_Placeholders(places).visit(copied))
    return replace(guard, template=template, values=values, subject=_find_subject(test))


def _find_subject(test: ast.expr) -> str:
    """Return the source of what a condition tests for being set, or ""."""
    match test:
        case ast.Compare(left, [ast.Is() | ast.IsNot()], [ast.Constant(None)]):
            return ast.unparse(left)
        case ast.Name() | ast.Attribute() | ast.Subscript():
            return ast.unparse(test)
    return ""


def _compile_expression(part: ast.expr) -> CodeType:
    return compile(ast.Expression(part), "<condition>", "eval")
