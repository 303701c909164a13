"""Finds the user's package that a protocol file belongs to, and whether the file depends on it.

A protocol file is usually imported under its plain name: `course/rings/lcr.py` as `lcr`. If it has
an import such as `from .base import Node` or `from course.rings import base`, it needs its dotted
name `course.rings.lcr` instead. `course` is then its top package. `modules.py` does the import.
"""

import ast
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from playground.files.siblings import list_siblings
from playground.shared_package import PACKAGE


class Member(NamedTuple):
    """A module of a package: its dotted name, and the folder that holds the top package."""

    name: str
    root: Path

    @property
    def top(self) -> str:
        return self.name.partition(".")[0]

    def holds(self, name: str) -> bool:
        """Check whether a dotted name is that of a file or folder of the top package."""
        path = self.root.joinpath(*name.split("."))
        return name.startswith(f"{self.top}.") and (path.is_dir() or Path(f"{path}.py").is_file())


def find_member(path: Path) -> Member | None:
    """Return a file as a module of its package, or None if it is in none."""
    path = path.resolve()
    root = path.parent
    # Go up to the first folder that is no package.
    while root.name.isidentifier() and ((root / "__init__.py").is_file() or _is_shared(root)):
        root = root.parent
    names = path.with_suffix("").relative_to(root).parts
    return Member(".".join(names), root) if len(names) > 1 else None


def _is_shared(folder: Path) -> bool:
    """Check for a `protocols` folder or a family in it, which need no `__init__.py`."""
    return PACKAGE in (folder.name, folder.parent.name)


def find_other_copy(member: Member, included: Path) -> Path | None:
    """Return a file from another copy of the package that is imported in place of this copy's.

    Two students' folders, for example, may each have a package `course`. Python keeps only the
    first under that name. Files below `included`, the playground's own folder, do not count,
    because a user's package `protocols` shares its name with the included one.
    """
    for name, module in [*sys.modules.items()]:
        if member.holds(name) and (file := getattr(module, "__file__", None)):
            path = Path(file).resolve()
            if not any(path.is_relative_to(root / member.top) for root in (member.root, included)):
                return path
    return None


def needs_package(path: Path, member: Member) -> bool:
    """Check whether a protocol, its known bugs or its strategies import from their own package.

    If they import the protocol by its plain name, it has to keep that name.
    """
    imported = [name for file in (path, *list_siblings(path)) for name in _list_imports(file)]
    if path.stem in imported:
        return False
    return any(name.startswith(".") or member.holds(name) for name in imported)


def _list_imports(file: Path) -> Iterator[str]:
    """Yield the dotted names that a file may import as modules; a relative one starts with "."."""
    try:
        tree = ast.parse(file.read_bytes())
    except OSError, SyntaxError, ValueError:  # importing it reports that
        return
    for node in ast.walk(tree):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            source = "." * node.level + (node.module or "")
            yield source
            yield from (f"{source}.{alias.name}" for alias in node.names)
