"""The data files that a protocol reads on a worker, which must be the same as the client's.

A worker notes each file that protocol code opens or looks for, and sends its hash with the next
reply. It wraps those functions because an audit hook would slow down every call of `id`.
"""

import builtins
import io
import os
import sys
from collections.abc import Callable, Iterable
from contextlib import suppress
from math import inf
from pathlib import Path
from time import time
from traceback import walk_stack
from typing import Any

from playground.checking.model_checker.cluster.sources import (
    LIBRARIES,
    find_own_source,
    hash_file,
    is_own_module,
)

DataFile = tuple[str, str, str, bytes]
"""The name and file of the module that reads it, its path as that module gave it, and its hash."""


def watch_data_files() -> list[DataFile]:
    """Return a list that gets each data file when it is first used, unless that is to write it."""
    found: list[DataFile] = []
    seen = set[str]()

    def watch(function: Callable[..., Any]) -> Callable[..., Any]:
        def call(file: Any, *more: Any, **options: Any) -> Any:
            if isinstance(file, str | Path) and str(file) not in seen and (by := _find_reader()):
                seen.add(str(file))
                if "r" in (more[0] if more else options.get("mode", "r")):
                    found.append((by["__name__"], by["__file__"], str(file), hash_file(file)))
            return function(file, *more, **options)

        return call

    builtins.open = io.open = watch(io.open)
    os.stat = watch(os.stat)
    return found


def _find_reader() -> dict[str, Any] | None:
    """Return the globals of the nearest caller outside the standard library, if it is a user's."""
    for frame, _ in walk_stack(sys._getframe(2)):
        package = str(frame.f_globals.get("__name__")).partition(".")[0]
        if package not in sys.stdlib_module_names and "__file__" in frame.f_globals:
            return None if is_own_module(package) or package in LIBRARIES else frame.f_globals
    return None


def describe_other_data(theirs: Iterable[DataFile]) -> str:
    """Say which data file of a worker differs from this process's, with the remedy, or else ""."""
    for module, their_source, their_file, their_digest in theirs:
        own_file = Path(their_file)
        if own_file.is_absolute():  # it may move with its module, which may be elsewhere here
            own_folder = Path(find_own_source(module, their_source)[0]).parent
            with suppress(ValueError):  # it is on another drive
                moved = own_folder / os.path.relpath(own_file, Path(their_source).parent)
                own_file = moved if moved.exists() else own_file
        if hash_file(own_file) != their_digest:
            return f"has another version of {own_file}; copy this one to {their_file} there"
        if _is_edited_since_import(own_file, module):
            return f"can't read {own_file} as it was before its last edit; load the protocol again"
    return ""


def _is_edited_since_import(file: Path, module: str) -> bool:
    """Only the loader of a protocol file knows when that was."""
    loader = getattr(sys.modules.get(module), "__loader__", None)
    return file.is_file() and getattr(loader, "loaded_at", inf) < file.stat().st_mtime < time()
