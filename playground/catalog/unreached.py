"""Finds the classes in a protocol file's source that its `setup` cannot create."""

from __future__ import annotations

import ast
from collections.abc import Iterator

from playground.protocol.accidents.sources import name_callee


def find_unreached_classes(tree: ast.Module) -> frozenset[str]:
    """Return the names of the top-level classes to which `setup` does not refer, even indirectly.

    A statement that is no plain definition, such as a call, may hand a class to `setup`, so its
    names count as reached. An imported `setup` knows none of the file's classes.
    """
    classes = {each.name for each in tree.body if isinstance(each, ast.ClassDef)}
    if not any(map(_binds_setup, ast.walk(tree))):
        return frozenset(classes)
    uses: dict[str, set[str]] = {"setup": set()}
    for statement in tree.body:
        mentioned = {each.id for each in ast.walk(statement) if isinstance(each, ast.Name)}
        for name in [*_list_defined(statement)] or ["setup"]:
            uses.setdefault(name, set()).update(mentioned)
        if isinstance(statement, ast.ClassDef) and _may_be_registered(statement):
            uses["setup"].add(statement.name)
    reached = set[str]()
    pending = {"setup"}
    while pending:
        reached.add(name := pending.pop())
        pending |= uses.get(name, set()) - reached
    return frozenset(classes - reached)


def _binds_setup(node: ast.AST) -> bool:
    match node:
        case ast.FunctionDef(name="setup") | ast.Name(id="setup", ctx=ast.Store()):
            return True
    return False


def _list_defined(statement: ast.stmt) -> Iterator[str]:
    match statement:
        case ast.ClassDef(name=name) | ast.FunctionDef(name=name):
            yield name
        case ast.Assign(targets=[ast.Name(id=name)]) | ast.AnnAssign(target=ast.Name(id=name)):
            yield name


def _may_be_registered(definition: ast.ClassDef) -> bool:
    return any(name_callee(each) != "breaks" for each in definition.decorator_list)
