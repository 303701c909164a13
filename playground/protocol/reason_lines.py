"""Finds the lines of a role's source that only state reasons, which listings and coverage omit."""

import ast
from collections.abc import Iterable


def find_reason_lines(tree: ast.AST) -> set[int]:
    """Return the lines of the calls `self.explain(t"...")`, and of branches with nothing else.

    The other lines are still valid code, so a reason stays if its block cannot be left out.
    """
    found: set[int] = set()
    for node in ast.walk(tree):
        for block in (getattr(node, name, None) for name in ("body", "orelse", "finalbody")):
            if not block or not isinstance(block, list):  # a lambda's body is an expression
                continue
            if others := [each for each in block if not _only_explains(each)]:
                found |= _list_lines(block) - _list_lines(others)
            elif isinstance(node, ast.If) and block is node.orelse:
                found.update(range(max(_list_lines(node.body)) + 1, max(_list_lines(block)) + 1))
    return found


def omit_reasons(source: str) -> str:
    """Return the source without the lines that only state reasons. Raises SyntaxError."""
    hidden = find_reason_lines(ast.parse(source))
    return "\n".join(text for n, text in enumerate(source.split("\n"), 1) if n not in hidden)


def _list_lines(block: Iterable[ast.stmt]) -> set[int]:
    return {n for each in block for n in range(each.lineno, (each.end_lineno or 0) + 1)}


def _only_explains(statement: ast.stmt) -> bool:
    match statement:
        case ast.Expr(ast.Call(ast.Attribute(ast.Name("self"), "explain"), [ast.TemplateStr()])):
            return True
        case ast.If(test, body, rest):
            assigns = any(isinstance(node, ast.NamedExpr) for node in ast.walk(test))
            return not assigns and all(map(_only_explains, [*body, *rest]))
    return False
