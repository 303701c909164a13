"""Finds the properties that a user's files declare, but that are never checked.

A protocol's properties are the globals of its module, one for each name. Any other property that
was made during the import is lost, unless the file shows that this is meant:

- A checked property or a function of the file refers to it, and so may evaluate it.
- It is in a collection from which another property has been selected.
- A `del` statement removes it, or its line has the waiver.

Another file is a library, from which a protocol takes what it wants. Its properties are lost only
if the protocol takes none of them, although it takes its roles or has no other use for it.
"""

import ast
import sys
from collections.abc import Collection, Iterable, Iterator, Sequence
from functools import partial
from pathlib import Path
from types import FunctionType, MethodType, ModuleType
from typing import Any

from playground.catalog.idle_members import list_names
from playground.catalog.source_file import WAIVER, SourceFile
from playground.protocol import Property, Role
from playground.protocol.containment import is_protocol_module
from playground.protocol.declared import Declaration, list_declarations
from playground.protocol.function_parts import read_closure
from playground.protocol.remarks import Remark

MAX_VISITED = 20_000
"""The number of objects that are searched for references to properties."""

Identity = tuple[int, str, int]
"""What a property shares with its copies, such as those of `known_as` and `unless`."""


def find_lost_properties(source: SourceFile, checked: Sequence[Property]) -> Iterator[Remark]:
    module = source.module
    used = _list_reachable([*checked, *_list_functions(module)])
    kept = {_identify(each) for each in (*used, *_list_passed_over(module, checked))}
    for lost in _list_lost(source, kept):
        yield _describe_own(source, lost, checked)
    names = {each.name for each in checked}
    for sibling in _list_siblings(source):
        declared = [each.property for each in list_declarations(sibling)]
        is_taken = any(_identify(each) in kept or each.name in names for each in declared)
        if not is_taken and not _supplies_only_parts(sibling, module):
            yield from _describe_imported(SourceFile(sibling), Path(source.path).name)


def _identify(declared: Property) -> Identity:
    return id(declared.check), declared.kind, id(declared.each)


def _list_lost(source: SourceFile, kept: Collection[Identity]) -> list[Declaration]:
    """Return the first declaration of each property that is neither kept nor waived."""
    deleted = {
        node.id
        for node in source.nodes
        if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Del)
    }
    first: dict[Identity, Declaration] = {}
    for each in list_declarations(source.module):
        first.setdefault(_identify(each.property), each)
    return [
        each
        for identity, each in first.items()
        if identity not in kept and each.property.name not in deleted
        if not source.has_comment(WAIVER, each.line)
    ]


def _describe_own(source: SourceFile, lost: Declaration, checked: Sequence[Property]) -> Remark:
    name = lost.property.name
    holders = [key for key, value in vars(source.module).items() if value is lost.property]
    if any(each.name == name for each in checked):
        cause = f"another one has the same name, {name}" if holders else "another has the same name"
        remedy = "give each a function with a name of its own"
    else:
        cause = "no global variable holds it"
        remedy = f"keep it at the top level under a name of its own, or mark it with {WAIVER}"
    problem = f"the property {holders[0] if holders else name} is never checked, because {cause}"
    return Remark("definition", source.path, lost.line, problem, remedy)


def _describe_imported(sibling: SourceFile, protocol: str) -> Iterator[Remark]:
    for lost in _list_lost(sibling, kept=()):
        name = lost.property.name
        problem = f"the property {name} is never checked, because it is no global of {protocol}"
        remedy = f"write there: from {sibling.module.__name__} import {name}"
        yield Remark("definition", sibling.path, lost.line, problem, remedy)


def _list_siblings(source: SourceFile) -> list[ModuleType]:
    """Return the modules beside a file that it imports, except those that are protocols."""
    imported = [value for value in vars(source.module).values() if type(value) is ModuleType]
    origins = [node.module for node in source.nodes if isinstance(node, ast.ImportFrom)]
    imported += [sys.modules[name] for name in origins if name and name in sys.modules]
    folder = Path(source.path).resolve().parent
    return [
        module
        for module in dict.fromkeys(imported)
        if list_declarations(module) and "setup" not in vars(module)
        if Path(vars(module).get("__file__") or "/").resolve().parent == folder
    ]


def _supplies_only_parts(sibling: ModuleType, module: ModuleType) -> bool:
    """Check whether a module takes classes or functions from its sibling, but no role."""
    named = [
        value for value in vars(module).values() if issubclass(type(value), type | FunctionType)
    ]
    taken = [value for value in named if value.__module__ == sibling.__name__]
    return bool(taken) and not any(isinstance(v, type) and issubclass(v, Role) for v in taken)


def _list_functions(module: ModuleType) -> list[FunctionType]:
    """Return a module's functions, without the wrappers that have taken another's name."""
    named = vars(module).items()
    return [f for name, f in named if type(f) is FunctionType and f.__code__.co_name == name]


def _list_passed_over(module: ModuleType, checked: Sequence[Property]) -> Iterator[Property]:
    """Yield the properties in global collections that also hold a checked one."""
    identities = set(map(_identify, checked))
    for name, value in vars(module).items():
        if type(value) in (list, tuple, dict) and not name.startswith("__"):
            held = _list_reachable([value], follows_code=False)
            if identities.intersection(map(_identify, held)):
                yield from held


def _list_reachable(roots: Iterable[Any], follows_code: bool = True) -> list[Property]:
    """Return the properties to which these objects refer, however indirectly."""
    pending = list(roots)
    visited: dict[int, Any] = {}
    while pending and len(visited) < MAX_VISITED:
        value = pending.pop()
        if id(value) not in visited and not issubclass(type(value), int | float | str):
            visited[id(value)] = value
            pending += _list_items(value)
            pending += _list_callees(value) if follows_code else []
    return [value for value in visited.values() if issubclass(type(value), Property)]


def _list_items(value: Any) -> Iterable[Any]:
    """Return what a built-in collection holds, without running any code of a subclass."""
    if issubclass(type(value), dict):
        return dict.values(value)
    kinds: tuple[Any, ...] = (list, tuple, set, frozenset)
    return next((kind.__iter__(value) for kind in kinds if issubclass(type(value), kind)), ())


def _list_callees(value: Any) -> Iterable[Any]:
    if issubclass(type(value), Property):
        return [value.check, value.instead]
    if type(value) is partial:
        return [value.func, value.args, value.keywords]
    if type(value) is MethodType:
        return [value.__func__, value.__self__]
    return _list_references(value) if type(value) is FunctionType else ()


def _list_references(function: FunctionType) -> list[Any]:
    """Return a function's defaults, its closure, and the globals and members that it names."""
    found: list[Any] = [function.__defaults__, function.__kwdefaults__]
    found += read_closure(function).values()
    if is_protocol_module(str(function.__globals__.get("__name__"))):
        names = list_names(function.__code__)
        found += [value for name, value in function.__globals__.items() if name in names]
        owners = [vars(each) for each in found if issubclass(type(each), type | ModuleType)]
        found += [value for owner in owners for name, value in owner.items() if name in names]
    return found
