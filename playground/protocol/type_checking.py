"""Finds the names that a module defines only under `if TYPE_CHECKING:`, for its annotations."""

import ast
import builtins
import sys
from annotationlib import get_annotations
from collections.abc import Iterator, Mapping
from contextlib import suppress
from functools import lru_cache
from types import ModuleType
from typing import Any

from playground.protocol.accidents.sources import parse_file

# Importing from these is quick and harmless. Of other packages, only loaded ones are used: an
# author may have put an import there because it is slow, circular or not installed.
_SAFE_PACKAGES = ("protocols", "typing_extensions")


@lru_cache(maxsize=64)
def find_guarded_names(module: ModuleType) -> Mapping[str, Any]:
    """Run the guarded statements on a copy of the module's names, and return that copy. A name is
    Any if its statement fails.
    """
    names = {**vars(module), "__builtins__": {**vars(builtins), "__import__": _import_if_safe}}
    file = names.get("__file__") or ""
    for block in parse_file(file).body:
        if isinstance(block, ast.If) and ast.unparse(block.test).endswith("TYPE_CHECKING"):
            for statement in block.body:
                with suppress(Exception):
                    code = compile(ast.Module([statement], []), file, "exec")
                    exec(code, names)
                for name in _list_bound_names(statement):
                    names.setdefault(name, Any)
    return names


def require_defined_names(kind: type, module: ModuleType) -> None:
    """Raise NameError for a misspelt or unimported name in the annotations of a module's class."""
    try:
        get_annotations(kind)
    except NameError as error:
        if error.name not in find_guarded_names(module):
            raise


def _import_if_safe(name: str, *arguments: Any) -> ModuleType:
    *_, level = arguments  # a relative import, which has a level, stays in a loaded package
    package = name.partition(".")[0]
    if not (level or package in _SAFE_PACKAGES or package in sys.modules):
        raise ImportError(name)
    return __import__(name, *arguments)


def _list_bound_names(statement: ast.stmt) -> Iterator[str]:
    for node in ast.walk(statement):
        if isinstance(node, ast.alias):
            yield node.asname or node.name.partition(".")[0]
        elif isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store):
            yield node.id
