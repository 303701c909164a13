"""Hashes of the code that a process has loaded, by which a worker proves that it is the same."""

from __future__ import annotations

import sys
from collections.abc import Iterator, Mapping
from contextlib import suppress
from hashlib import blake2b
from importlib.machinery import SourceFileLoader
from importlib.util import find_spec
from pathlib import Path
from types import CodeType, FunctionType, ModuleType
from typing import Any

from playground.core.persistent import CopiedMap, PersistentMap
from playground.protocol import Property

Sources = Mapping[str, tuple[str, bytes]]
"""The file and hash of each module, by name."""

PYTHON = "Python {}.{} {} the package immutables".format(
    *sys.version_info[:2], "without" if PersistentMap.__name__ == CopiedMap.__name__ else "with"
)
"""What else must be the same for the pickles of one process to be valid in another."""

LIBRARIES = {"msgspec", "platformdirs", "psutil", "tomli", "tomli_w", "typing_extensions"}
"""The playground's own dependencies, whose versions change no result."""

_hashed: dict[str, tuple[Any, tuple[str, bytes]]] = {}
_outdated: dict[str, bool] = {}  # compiling again for each worker would hold up all the others


def hash_new_modules() -> Sources:
    """Hash the modules that were loaded since the last call. A hash is kept as long as its module,
    which does not change with its file.
    """
    new = {}
    for name, names in _list_modules():
        spec = names.get("__spec__")
        file = names["__file__"]
        if name not in _hashed or _hashed[name][0] is not spec or _hashed[name][1][0] != file:
            source = getattr(names.get("__loader__"), "source", None)  # a protocol file keeps it
            new[name] = file, _hash(file, source)
            _hashed[name] = spec, new[name]
            _outdated.pop(name, None)
    return new


def _list_modules() -> Iterator[tuple[str, dict[str, Any]]]:
    for name, module in sys.modules.copy().items():
        package = name.partition(".")[0]
        is_standard = package in sys.stdlib_module_names or name.startswith("_sysconfigdata")
        if not is_standard and package not in LIBRARIES and isinstance(module, ModuleType):
            names = object.__getattribute__(module, "__dict__")  # a lazy module stays lazy
            if str(names.get("__file__")).lower().endswith(".py"):
                yield name, names


def _hash(file: str, source: bytes | None = None) -> bytes:
    try:
        source = Path(file).read_bytes() if source is None else source
    except OSError:
        return b""
    return blake2b(source.replace(b"\r\n", b"\n"), digest_size=16).digest()


def _has_other_functions(name: str, file: str) -> bool:
    """Check whether a module was edited between its import and its hash, as in a notebook."""
    module = sys.modules.get(name)
    if module is None or type(module.__loader__) is not SourceFileLoader:
        return False
    import psutil  # a browser has none

    try:
        if Path(file).stat().st_mtime < psutil.Process().create_time():
            return False
        codes = [compile(Path(file).read_bytes(), file, "exec", dont_inherit=True)]
    except (OSError, SyntaxError):
        return True
    for code in codes:
        codes += [inner for inner in code.co_consts if isinstance(inner, CodeType)]
    values = [*vars(module).values()]
    values += [member for v in values if isinstance(v, type) for member in vars(v).values()]
    values += [v.check for v in values if isinstance(v, Property)]
    own = [v.__code__ for v in values if isinstance(v, FunctionType)]
    return any(code.co_filename == file and code not in codes for code in own)


def describe_difference(python: str, theirs: Sources) -> str:
    """Say how a worker's code differs from this process's, with the remedy, or return ""."""
    if python != PYTHON:
        return f"runs {python}, but this command runs {PYTHON}; use the same on both"
    for name, (file, digest) in theirs.items():
        if name in _hashed:
            own, expected = _hashed[name][1]
            if name not in _outdated:
                _outdated[name] = _has_other_functions(name, own)
            expected = b"" if _outdated.get(name) else expected
        else:
            own = file
            with suppress(ImportError, ValueError):
                own = getattr(find_spec(name), "origin", None) or file
            expected = _hash(own)
        if digest != expected and name.partition(".")[0] == "playground":
            return f"has another version of the playground ({name} differs); install this one there"
        if digest != expected:
            if _hash(own) != expected:
                return f"can't load {own} as it was before its last edit; start again"
            return f"has another version of {own}; copy this one to {file} there"
    return ""
