"""Finds the files that hold a protocol's code, and keeps their text as it was when first used."""

import ast
import linecache
import re
import sys
from collections.abc import Iterator
from contextlib import suppress
from functools import lru_cache
from importlib.util import resolve_name
from types import FunctionType, ModuleType

from playground.protocol.containment import is_protocol_module
from playground.protocol.written_types import read_annotations

_INSTALLATION_FOLDERS = ("site-packages", "dist-packages")

_FROM_IMPORT = re.compile(r"\n *(?:lazy )?from ([\w.]+) import")  # "^" is much slower

texts: dict[str, str] = {}
"""The text of each file. An author may edit a file while its old code still runs."""


def read_files(owner: object) -> frozenset[str]:
    """Add the files of a role, function or module to `texts`, with the author's other files that
    they import, and return their names. Installed libraries are left out.
    """
    parts = owner.__mro__ if isinstance(owner, type) else (owner,)
    todo = [module for part in parts for module in _find_home(part)]
    packages = {_name_package(module) for module in todo}
    files: set[str] = set()
    while todo:
        module = todo.pop()
        file = vars(module).get("__file__")
        if not file or file in files:
            continue
        if is_installed(file) and _name_package(module) not in packages:
            continue
        files.add(file)
        read_file(file)
        todo += {home for value in [*vars(module).values()] for home in _find_home(value)}
        todo += _list_imported(module, texts[file])
    return frozenset(files)


def is_installed(file: str) -> bool:
    """Return whether a file belongs to an installed package."""
    return any(folder in file for folder in _INSTALLATION_FOLDERS)


def read_file(file: str) -> None:
    """Add the present text of a file to `texts`."""
    linecache.checkcache(file)
    texts[file] = "".join(linecache.getlines(file))


def _find_home(value: object) -> Iterator[ModuleType]:
    """Yield a module, or the module that defines a class or function, if it is protocol code."""
    if isinstance(value, type | FunctionType):
        value = sys.modules.get(value.__module__)
    if isinstance(value, ModuleType) and is_protocol_module(value.__name__):
        yield value


def _list_imported(module: ModuleType, text: str) -> Iterator[ModuleType]:
    """Yield the modules from which a module imports names: a value does not show its origin."""
    for name in _FROM_IMPORT.findall(f"\n{text}"):
        with suppress(ImportError, KeyError):
            yield from _find_home(sys.modules[resolve_name(name, module.__package__)])


def _name_package(module: ModuleType) -> str:
    return module.__name__.partition(".")[0]


def parse_file(file: str) -> ast.Module:
    """Return the syntax tree of a file, which is empty if the file has no valid source."""
    return _parse(texts.get(file) or "".join(linecache.getlines(file)))


@lru_cache(maxsize=64)
def _parse(text: str) -> ast.Module:
    try:
        return ast.parse(text)
    except SyntaxError, ValueError:
        return ast.Module([], [])


def find_definition(file: str, dotted_name: str) -> int:
    """Return the line that defines a name such as `Voter.given`, or as much of it as it can."""
    line = 1
    node: ast.AST = parse_file(file)
    for name in dotted_name.split("."):
        # The walk is breadth first, so a definition comes before an assignment in a function.
        found = next((each for each in ast.walk(node) if _name_bound(each) == name), None)
        if found is not None:
            node = found
            line = getattr(found, "lineno", line)
    return line


def _name_bound(node: ast.AST) -> str:
    match node:
        case ast.ClassDef(name=name) | ast.FunctionDef(name=name):
            return name
        case ast.Name(id=name, ctx=ast.Store()) | ast.Attribute(attr=name, ctx=ast.Store()):
            return name
        case ast.alias():
            return node.asname or node.name
    return ""


def cite_member(kind: type, name: str) -> str:
    """Return " (ring.py:12)" for a field or method that protocol code declares, and else ""."""
    for base in kind.__mro__:
        file = getattr(sys.modules.get(base.__module__), "__file__", None)
        is_declared = name in vars(base) or name in read_annotations(base)
        if file and is_declared and is_protocol_module(base.__module__):
            return f" ({name_place(file, find_definition(file, f'{base.__name__}.{name}'))})"
    return ""


def name_place(file: str, line: int) -> str:
    """Return a line's location without the folders, as in "ring.py:12"."""
    name = file.replace("\\", "/").rpartition("/")[2]
    return f"{name}:{line}"


def name_callee(node: ast.AST) -> str:
    """Return the name of the function, method or class that a node calls, or ""."""
    callee = node.func if isinstance(node, ast.Call) else None
    if isinstance(callee, ast.Name):
        return callee.id
    return callee.attr if isinstance(callee, ast.Attribute) else ""
