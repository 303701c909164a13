"""What the conditions of a handler came to: "(1,p1) >= (1,p2)  is false"."""

from __future__ import annotations

import ast
from collections import deque
from collections.abc import Iterator, Mapping
from copy import copy, deepcopy
from functools import partial
from types import CodeType, FrameType, FunctionType, MethodType
from typing import Any, NamedTuple

from playground.protocol import Role
from playground.protocol.display import describe
from playground.protocol.roles import twin
from playground.text.elision import elide
from playground.text.styled_text import short
from playground.values import Map, Record

RISKY = (ast.Await, ast.Yield, ast.YieldFrom, ast.NamedExpr)
"""What can't be looked at twice without anything else happening."""

LONGEST = 24
"""Columns of a value in a condition."""

WHOLE = 56
"""Columns of a condition with its values, beyond which nobody reads them."""


class GuardResult(NamedTuple):
    """What a condition comes to, and with which value of a name it would come to the opposite, if
    that is so simple."""

    said: str = ""
    wants: Mapping[str, Any] = Map()


class Guard(Record):
    """A condition, how it is told, and what stands in that for a value, with the value's code.

    parts    of `a and b`, or of `a or b`
    rows     lines of source that it has
    settles  what one of these has to be so that the others do not matter
    equals   of `name == other`, or `!=`: the name, and the code of the other side
    """

    whole: CodeType
    source: str
    told: str
    values: tuple[tuple[str, CodeType], ...]
    parts: tuple[Guard, ...] = ()
    rows: int = 1
    settles: bool = False
    equals: tuple[tuple[str, CodeType], ...] = ()

    def look(self, frame: FrameType) -> GuardResult:
        """With the values that it has there; nothing is said if it has none."""
        names = _aside(frame)
        try:
            part = self.decisive(names)
            true = "true" if eval(part.whole, names) else "false"
            told = part.told
            for place, code in part.values:
                told = told.replace(place, _short(eval(code, names)))
            wants = {name: eval(code, names) for name, code in part.equals}
        except Exception:  # noqa: BLE001 - the handler itself is about to raise it
            return GuardResult()
        if told == true or len(told) > WHOLE:
            told = "" if part is self else part.source
        return GuardResult(f"{told}  is {true}".strip(), wants)

    def decisive(self, names: dict[str, Any]) -> Guard:
        """Itself, or the first of its parts that settles it."""
        for part in self.parts:
            if bool(eval(part.whole, names)) is self.settles:
                return part.decisive(names)
        return self


def _aside(frame: FrameType) -> dict[str, Any]:
    """Return the names that a condition sees, such that evaluating it cannot change the step.

    Nodes and mutable containers are copied. Iterators and closures cannot be, so a condition that
    uses one stays unexplained.
    """
    names = dict(frame.f_globals)
    for name, value in frame.f_locals.items():
        if isinstance(value, Role):
            names[name] = twin(value)
        elif isinstance(value, list | set | dict | deque):
            names[name] = copy(value)
        elif isinstance(value, Iterator | FunctionType | MethodType):
            names.pop(name, None)
        else:
            names[name] = value
    if "__class__" in names and "self" in names:
        names["super"] = partial(super, names["__class__"], names["self"])
    return names


def _short(value: object) -> str:
    """Also of a list or a set that a method has just made."""
    match value:
        case list():
            value = tuple(value)
        case set():
            value = frozenset(value)
        case dict():
            value = Map(value)
    return elide(describe(value) if isinstance(value, Record) else short(value), LONGEST)


class _Told(ast.NodeTransformer):
    """Puts names in the place of what has a value."""

    def __init__(self, places: dict[int, str]) -> None:
        self._places = places

    def visit(self, node: ast.AST) -> ast.AST:
        place = self._places.get(id(node))
        return super().visit(node) if place is None else ast.Name(place)


def guards(function: ast.FunctionDef) -> dict[int, Guard]:
    """Return the conditions that a function tests or returns, by line number."""
    tests = {}
    for node in ast.walk(function):
        match node:
            case ast.If(test=test) | ast.While(test=test):
                tests[node.lineno] = test
            case ast.Return(value=ast.expr() as test) if _is_condition(test):
                tests[node.lineno] = test
    return {number: _guard(test) for number, test in tests.items() if _plain(test)}


def _is_condition(value: ast.expr) -> bool:
    match value:
        case ast.BoolOp(values=parts):  # but `a or default` is a value
            return any(map(_is_condition, parts))
        case ast.Compare() | ast.UnaryOp(op=ast.Not()):
            return True
    return False


def _plain(test: ast.expr) -> bool:
    return not any(isinstance(node, RISKY) for node in ast.walk(test))


def _guard(whole: ast.expr) -> Guard:
    test = deepcopy(whole)  # which is written over
    parts = list(_parts(test))
    places = {id(part): f"\0{index}\0" for index, part in enumerate(parts)}
    values = tuple((places[id(part)], _code(part)) for part in parts)
    told = ast.unparse(_Told(places).visit(test))
    inner: tuple[Guard, ...] = ()
    equals: tuple[tuple[str, CodeType], ...] = ()
    match whole:
        case ast.BoolOp(values=conditions):
            inner = tuple(map(_guard, conditions))
        case ast.Compare(left, [ast.Eq() | ast.NotEq()], [right]):
            sides = (left, right), (right, left)
            equals = tuple((a.id, _code(b)) for a, b in sides if isinstance(a, ast.Name))
    settles = isinstance(whole, ast.BoolOp) and isinstance(whole.op, ast.Or)
    rows = (whole.end_lineno or whole.lineno) - whole.lineno + 1
    return Guard(_code(whole), ast.unparse(whole), told, values, inner, rows, settles, equals)


def _parts(test: ast.expr) -> Iterator[ast.expr]:
    """What is compared, or is true or false by itself."""
    match test:
        case ast.BoolOp(values=parts):
            for part in parts:
                yield from _parts(part)
        case ast.Compare(left=left, comparators=others):
            yield from (left, *others)
        case ast.UnaryOp(op=ast.Not(), operand=part):
            yield from _parts(part)
        case _:
            yield test


def _code(part: ast.expr) -> CodeType:
    return compile(ast.Expression(part), "<condition>", "eval")
