"""Finds the functions and methods in a protocol's file that can never run.

That is what a forgotten decorator, a misspelt hook, a wrong indentation and a repeated name have in
common. A function is in force if the playground calls it, as a handler, a property, an override or
a hook such as `setup`, or if any code names it. In doubt it counts as in force: behind a decorator
that may register it, under a condition, and where names are computed.

Only the protocol's own file is examined, since those that it imports may serve other protocols.
"""

import ast
import builtins
import functools
import re
from collections.abc import Iterator, Sequence
from inspect import getattr_static
from typing import Any, NamedTuple

from playground.catalog.changes import find_changes
from playground.catalog.source_file import WAIVER, SourceFile
from playground.protocol import Role, always, between, eventually, upon
from playground.protocol.accidents.sources import read_files, texts
from playground.protocol.declared import list_declarations
from playground.protocol.remarks import Remark
from playground.protocol.results import each_result

Function = ast.FunctionDef | ast.AsyncFunctionDef
Scope = ast.Module | ast.ClassDef | Function

_HOOKS = ("setup", "model", "workload", "forgeries", "demo")
"""The functions that the playground looks up in a protocol's module."""

_FOREIGN_HOOK = re.compile(r"main|(test|pytest_|setup_|teardown_)\w*|__\w+__")
"""The names under which pytest, an installed script or Python itself calls a function."""

_GLOBAL_TABLES = ("globals", "locals", "getmembers", "eval", "modules")
_MEMBER_TABLES = ("getattr", "vars", "__dict__", "dir", "getmembers", "methodcaller", "eval")
"""The names by which code reaches a function, or a method, whose own name it computes."""

_PROPERTY_DECORATORS = (always, between, eventually, each_result)
_INERT_DECORATORS = (
    *_PROPERTY_DECORATORS,
    *(upon, property, staticmethod, classmethod),
    *(functools.cache, functools.lru_cache, functools.cached_property),
)
"""The decorators that are known to keep a function nowhere but in their result."""


class _Definition(NamedTuple):
    """A function, what encloses it, and the values of its decorators; None for an unknown one."""

    node: Function
    scope: Scope
    decorators: list[Any]

    @property
    def name(self) -> str:
        """The name as a remark gives it, with that of a method's class."""
        if isinstance(self.scope, ast.ClassDef):
            return f"{self.scope.name}.{self.node.name}"
        return self.node.name

    @property
    def first_line(self) -> int:
        return min(each.lineno for each in (self.node, *self.node.decorator_list))

    @property
    def is_handler(self) -> bool:
        return any(each is upon for each in self.decorators)

    @property
    def is_property(self) -> bool:
        return any(each is known for each in self.decorators for known in _PROPERTY_DECORATORS)


def find_unused_functions(source: SourceFile, roles: Sequence[type[Role]]) -> Iterator[Remark]:
    for definition in _list_definitions(source, source.tree, source.tree):
        if source.has_comment(WAIVER, definition.first_line, definition.node.lineno):
            continue
        # A property that the import has made is in the record that `lost_properties` reads.
        if definition.is_property and _has_run(definition, source):
            continue
        if remark := _find_replaced(definition, source) or _find_unused(definition, source, roles):
            yield remark


def _list_definitions(source: SourceFile, parent: ast.AST, scope: Scope) -> Iterator[_Definition]:
    for node in ast.iter_child_nodes(parent):
        if isinstance(node, Function):
            decorators = [_resolve(each, source) for each in node.decorator_list]
            yield _Definition(node, scope, decorators)
        if isinstance(node, Function | ast.ClassDef):
            yield from _list_definitions(source, node, node)
        elif not isinstance(node, ast.expr) and not _is_option(node):
            yield from _list_definitions(source, node, scope)


def _is_option(node: ast.AST) -> bool:
    """Check for a statement that selects definitions. A test of `__name__` is never true here."""
    if isinstance(node, ast.If):
        return not any(getattr(each, "id", "") == "__name__" for each in ast.walk(node.test))
    return isinstance(node, ast.Match | ast.Try)


def _resolve(expression: ast.expr, source: SourceFile) -> Any:
    """Return the global that an expression names or calls, or None."""
    match expression:
        case ast.Call(func=callee):
            return _resolve(callee, source)
        case ast.Attribute(value=owner, attr=name):
            return getattr_static(_resolve(owner, source), name, None)
        case ast.Name(id=name):
            return vars(source.module).get(name, getattr(builtins, name, None))
    return None


def _has_run(definition: _Definition, source: SourceFile) -> bool:
    lines = range(definition.first_line, definition.node.lineno + 1)
    return any(each.line in lines for each in list_declarations(source.module))


def _may_be_registered(definition: _Definition) -> bool:
    inert = set(map(id, _INERT_DECORATORS))
    return any(id(each) not in inert for each in definition.decorators)


def _find_replaced(definition: _Definition, source: SourceFile) -> Remark | None:
    """Return a remark if a later function takes the name before anything has used it."""
    node = definition.node
    if definition.scope is source.tree and node.name in _HOOKS:  # appending one is a way to edit
        return None
    body = definition.scope.body
    later = body[body.index(node) + 1 :] if node in body else []
    namesake = next((f for f in later if isinstance(f, Function) and f.name == node.name), None)
    if namesake is None or (_may_be_registered(definition) and not definition.is_handler):
        return None
    # Code outside functions runs at once, and so gets the earlier definition.
    earlier = [each for each in later[: later.index(namesake)] if not isinstance(each, Function)]
    running = [*earlier, *namesake.decorator_list, namesake.args]
    if any(getattr(each, "id", "") == node.name for part in running for each in ast.walk(part)):
        return None
    noun = "handler" if definition.is_handler else "function"
    replaced = f"the {noun} of that name on line {node.lineno}"
    problem = f"{definition.name} replaces {replaced}, which never runs"
    return Remark("definition", source.path, namesake.lineno, problem, "rename one of them")


def _find_unused(
    definition: _Definition, source: SourceFile, roles: Sequence[type[Role]]
) -> Remark | None:
    if isinstance(definition.scope, ast.ClassDef):
        is_unused = _is_unused_method(definition, definition.scope, source, roles)
    else:
        is_unused = _is_unused_function(definition, source)
    if not is_unused:
        return None
    return Remark("definition", source.path, definition.node.lineno, *_describe(definition))


def _describe(definition: _Definition) -> tuple[str, str]:
    """Return the problem and the remedy."""
    name = definition.name
    is_method = isinstance(definition.scope, ast.ClassDef)
    takes_self = [each.arg for each in definition.node.args.args[:1]] == ["self"]
    if definition.is_property:
        problem = f"the property {name} is never checked, because no global variable holds it"
        return problem, "define it at the top level of the file"
    if definition.is_handler:
        remedy = "define it directly in a role's class, with @upon as its first decorator"
        return f"{name} is declared with @upon, but is no role's handler", remedy
    if is_method:
        remedy = "call it, add @upon(...), or name it start or recover if it is meant as that hook"
    elif takes_self:
        remedy = "define it directly in a role's class"
    else:
        remedy = "call it, or add @always() if it is a property"
    return f"nothing uses {name}, so it never runs", f"{remedy}; else mark it with {WAIVER}"


def _is_unused_function(definition: _Definition, source: SourceFile) -> bool:
    name = definition.node.name
    is_global = definition.scope is source.tree
    if is_global and (name in _HOOKS or _FOREIGN_HOOK.fullmatch(name)):
        return False
    if _may_be_registered(definition) or _is_named(definition, source):
        return False
    return not (is_global and source.is_used_nearby(name))


def _is_unused_method(
    definition: _Definition, scope: ast.ClassDef, source: SourceFile, roles: Sequence[type[Role]]
) -> bool:
    name = definition.node.name
    owner = vars(source.module).get(scope.name)
    if scope not in source.tree.body or not isinstance(owner, type):
        return False
    if sum(getattr(each, "name", "") == scope.name for each in source.tree.body) > 1:
        return False  # the global may be the other class
    heirs = [role for role in roles if owner in role.__mro__]
    if not heirs:  # it may be a mixin of a role that is no global, or another kind of class
        is_used = source.list_uses(scope.name) or source.is_used_nearby(scope.name)
        return definition.is_handler and not is_used
    if any(_is_called_by_role(name, owner, role, definition.is_handler) for role in heirs):
        return False
    if definition.is_handler:
        return True
    if _FOREIGN_HOOK.fullmatch(name) or _may_be_registered(definition):
        return False
    if set(heirs) <= set(find_changes(source.module, roles)):  # `idle_members` judges a change
        return False
    return not (_is_named(definition, source) or _is_named_elsewhere(name, source))


def _is_called_by_role(name: str, owner: type, role: type[Role], is_handler: bool) -> bool:
    """Check whether a method of a role's class `owner` handles an event, or overrides a member."""
    if getattr_static(vars(owner).get(name), "__upon__", None):
        return True
    others = [base for base in role.__mro__ if base is not owner]
    overrides = any(name in vars(base) for base in others)
    return (overrides and not is_handler) or name in role.handlers.values()


def _is_named(definition: _Definition, source: SourceFile) -> bool:
    """Check whether the file may refer to a function, outside that function itself."""
    is_declared = definition.is_handler or definition.is_property
    tables = _MEMBER_TABLES if isinstance(definition.scope, ast.ClassDef) else _GLOBAL_TABLES
    if not is_declared and any(map(source.list_uses, tables)):
        return True
    node = definition.node
    own_lines = range(definition.first_line, (node.end_lineno or node.lineno) + 1)
    return any(line not in own_lines for line in source.list_uses(node.name))


def _is_named_elsewhere(method: str, source: SourceFile) -> bool:
    """Check whether a file that this one imports, or one that imports it, may call a method."""
    access = re.compile(rf"[.\"']{method}\b")
    imported = read_files(source.module) - {source.path}
    return any(access.search(texts[file]) for file in imported) or source.is_used_nearby(method)
