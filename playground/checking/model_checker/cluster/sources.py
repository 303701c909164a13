"""Hashes of the code that a process has loaded, by which a worker proves that it is the same.

Jobs name their classes and functions, and carry no code. A worker with another version of a file
would therefore search another protocol, without any error. So each process hashes the source of
every module that it loads, apart from the standard library and LIBRARIES. A worker sends its new
hashes with each reply, and the client compares them with its own before it uses that reply.
"""

import sys
from collections.abc import Iterator, Mapping
from contextlib import suppress
from hashlib import blake2b
from importlib.machinery import SourceFileLoader
from importlib.util import find_spec
from pathlib import Path
from types import CodeType, FunctionType, ModuleType
from typing import Any, NamedTuple

from playground.protocol import Property

Sources = Mapping[str, tuple[str, bytes]]
"""The file and hash of each module, by name."""

PYTHON = f"Python {sys.version_info.major}.{sys.version_info.minor}"
"""What else must be the same for the pickles of one process to be valid in another."""

LIBRARIES = {"msgspec", "platformdirs", "psutil", "tomli", "tomli_w", "typing_extensions"}
"""The playground's own dependencies, whose versions change no result."""


class _HashedModule(NamedTuple):
    """A module's hash. Its `spec` is another object once the module has been loaded again."""

    spec: object
    file: str
    digest: bytes


_hashed: dict[str, _HashedModule] = {}
_outdated: dict[str, bool] = {}  # compiling again for each worker would hold up all the others


def hash_new_modules() -> Sources:
    """Hash the modules that were loaded since the last call. A hash is kept as long as its module,
    which does not change with its file.
    """
    new = {}
    for name, names in _list_modules():
        spec = names.get("__spec__")
        file = names["__file__"]
        known = _hashed.get(name)
        if known is None or known.spec is not spec or known.file != file:
            source = getattr(names.get("__loader__"), "source", None)  # a protocol file keeps it
            digest = hash_file(file, source)
            new[name] = file, digest
            _hashed[name] = _HashedModule(spec, file, digest)
            _outdated.pop(name, None)
    return new


def is_own_module(name: str) -> bool:
    return name.partition(".")[0] == "playground"


def _list_modules() -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield the name and the globals of each loaded module that is to be hashed."""
    for name, module in sys.modules.copy().items():
        package = name.partition(".")[0]
        is_standard = package in sys.stdlib_module_names or name.startswith("_sysconfigdata")
        if not is_standard and package not in LIBRARIES and isinstance(module, ModuleType):
            names = object.__getattribute__(module, "__dict__")  # a lazy module stays lazy
            if str(names.get("__file__")).lower().endswith(".py"):
                yield name, names


def hash_file(file: str | Path, source: bytes | None = None) -> bytes:
    """Return the hash of a file, or of its `source` if given; b"" if it can't be read."""
    try:
        if source is None:  # a device has no size, and may have no end
            source = Path(file).read_bytes() if Path(file).stat().st_size else b""
    except OSError:
        return b""
    return blake2b(source.replace(b"\r\n", b"\n"), digest_size=16).digest()


def _has_other_functions(name: str, file: str) -> bool:
    """Check whether a module was edited between its import and its hash, as in a notebook."""
    module = sys.modules.get(name)
    loader: object = module and module.__loader__
    if module is None or type(loader) is not SourceFileLoader:
        return False
    import psutil  # a browser has none

    try:
        if Path(file).stat().st_mtime < psutil.Process().create_time():
            return False
        codes = [compile(Path(file).read_bytes(), file, "exec", dont_inherit=True)]
    except OSError, SyntaxError:
        return True
    for code in codes:  # the list grows, so this reaches all nested functions
        codes += [inner for inner in code.co_consts if isinstance(inner, CodeType)]
    loaded = _list_loaded_code(module)
    return any(code.co_filename == file and code not in codes for code in loaded)


def _list_loaded_code(module: ModuleType) -> list[CodeType]:
    """Return the code of a module's functions, methods and properties."""
    values = [*vars(module).values()]
    values += [member for v in values if isinstance(v, type) for member in vars(v).values()]
    values += [v.check for v in values if isinstance(v, Property)]
    return [v.__code__ for v in values if isinstance(v, FunctionType)]


def describe_difference(python: str, theirs: Sources) -> str:
    """Say how a worker's code differs from this process's, with the remedy, or return ""."""
    if python != PYTHON:
        return f"runs {python}, but this command runs {PYTHON}; use the same on both"
    for name, (their_file, their_digest) in theirs.items():
        own_file, own_digest = find_own_source(name, their_file)
        if their_digest == own_digest:
            continue
        if is_own_module(name):
            return f"has another version of the playground ({name} differs); install this one there"
        if hash_file(own_file) != own_digest:
            return f"can't load {own_file} as it was before its last edit; start again"
        return f"has another version of {own_file}; copy this one to {their_file} there"
    return ""


def find_own_source(name: str, their_file: str) -> tuple[str, bytes]:
    """Return the file and hash of a module as this process has loaded it, or would load it. The
    hash is empty if the loaded code is no longer that of the file.
    """
    if known := _hashed.get(name):
        if name not in _outdated:
            _outdated[name] = _has_other_functions(name, known.file)
        return known.file, b"" if _outdated.get(name) else known.digest
    file = their_file
    with suppress(ImportError, ValueError):
        file = getattr(find_spec(name), "origin", None) or their_file
    return file, hash_file(file)
