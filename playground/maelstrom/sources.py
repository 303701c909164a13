"""Finds the source files of a program, without running it."""

import os
import re
import sys
from hashlib import blake2b
from itertools import islice
from pathlib import Path

TYPESCRIPT_SUFFIXES = (".ts", ".mts", ".cts")
SCRIPT_SUFFIXES = (".py", ".js", ".cjs", ".mjs", ".rb", *TYPESCRIPT_SUFFIXES)

MAX_FILES = 200
MAX_FOLDERS = 2_000
"""Where a search for sources ends, in case it has strayed into a large folder."""

MAX_NAME_LENGTH = 200
"""A longer word is no import, and the file system might refuse it as a name."""

_FOREIGN_FOLDERS = ("target", "vendor", "node_modules", "testdata", "store")
"""Folders with dependencies and output.  Maelstrom writes its results to store."""

_IMPORT = re.compile(r"^.*\b(?:import|require|require_relative)\b.*$", re.MULTILINE)
_PYTHON_IMPORT = re.compile(
    r"^(?:lazy )?(?:from (\w+)[\w.]* import |import ([\w., ]+))", re.MULTILINE
)
_TYPESCRIPT_IMPORT = re.compile(r"""\b(?:from|import|require)[\s(]*["'](\.[^"']*)""")


def is_rust(path: Path) -> bool:
    if not path.is_dir():
        return path.suffix == ".rs"
    return not any(path.glob("*.go")) and ((path / "Cargo.toml").exists() or any(path.glob("*.rs")))


def find_project(path: Path, manifest: str) -> Path | None:
    """Return the nearest folder at or above a path that has this file."""
    return next((each for each in (path, *path.parents) if (each / manifest).is_file()), None)


def list_files(folder: Path, suffixes: tuple[str, ...]) -> list[Path]:
    """Return the project's own files in and below a folder."""
    found: list[Path] = []
    for parent, folders, files in islice(os.walk(folder), MAX_FOLDERS):
        folders[:] = sorted(f for f in folders if f[0] != "." and f not in _FOREIGN_FOLDERS)
        found += (Path(parent, name) for name in sorted(files) if name.endswith(suffixes))
    return found


def source_files(path: Path) -> list[Path]:
    """Return the program's file and the local files that it seems to import."""
    if is_rust(path):
        package = find_project(path, "Cargo.toml")
        return list_files(package, (".rs", "Cargo.toml"))[:MAX_FILES] if package else [path]
    if path.is_dir():
        return _list_go_files(path)
    if path.suffix == ".go":
        return _list_go_files(path.parent)
    return _follow_imports(path) if path.suffix in SCRIPT_SUFFIXES else [path]


def _list_go_files(folder: Path) -> list[Path]:
    files = sorted(folder.glob("*.go")) or list_files(folder, (".go",))
    return [file for file in files[:MAX_FILES] if not file.name.endswith("_test.go")]


def _follow_imports(script: Path) -> list[Path]:
    """Return a script and the local files that it may import, however indirectly. Instead of
    parsing each language, this tries every word of a line that imports as the name of a file.
    """
    found = [script]
    for file in found:  # the list grows
        imports = _TYPESCRIPT_IMPORT if file.suffix in TYPESCRIPT_SUFFIXES else _IMPORT
        for line in imports.findall(_read_text(file)):
            for word in re.findall(r"[\w./-]+", line):
                found += [each for each in _resolve_import(file, word) if each not in found]
        if len(found) > MAX_FILES:
            break
    return found


def _resolve_import(importer: Path, word: str) -> list[Path]:
    stem = word.strip(".").replace(".", "/") if importer.suffix == ".py" else word
    names = (word, f"{stem}{importer.suffix}", f"{stem}/__init__.py")
    candidates = (importer.parent / name for name in names if len(name) < MAX_NAME_LENGTH)
    return [
        file.resolve() for file in candidates if file.suffix in SCRIPT_SUFFIXES and file.is_file()
    ]


def list_python_packages(path: Path) -> list[str]:
    """Return the installed packages that a script and its local modules import unconditionally."""
    text = "\n".join(map(_read_text, source_files(path)))
    imports = ",".join(source or names for source, names in _PYTHON_IMPORT.findall(text))
    # The first name after each comma, as in "numpy.linalg as la,yaml".
    names = set(re.findall(r"(?:^|,) *([A-Za-z]\w*)", imports)) - sys.stdlib_module_names
    places = {name: (path.parent / name, path.parent / f"{name}.py") for name in sorted(names)}
    return [name for name, local in places.items() if not any(map(Path.exists, local))]


def fingerprint(path: Path) -> str:
    """Return a short hash that changes when the program is edited."""
    digest = blake2b(digest_size=6)
    for file in source_files(path):
        digest.update(read_bytes(file))
    return digest.hexdigest()


def find_services(path: Path, services: tuple[str, ...]) -> tuple[str, ...]:
    """Return the services that the source names, in any spelling such as seq-kv or SeqKV.

    They are on the screen from the start, and any other appears when it is used.  So the rest of a
    project is not searched: its other programs and its libraries name them all.
    """
    in_project = is_rust(path) or (path.is_dir() and not any(path.glob("*.go")))
    text = "\n".join(map(_read_text, [path] if in_project else source_files(path)))
    patterns = {name: name.replace("-", "[-_]?") for name in services}
    return tuple(name for name in services if re.search(patterns[name], text, re.IGNORECASE))


def _read_text(file: Path) -> str:
    return read_bytes(file).decode("latin-1")


def read_bytes(file: Path) -> bytes:
    try:
        return file.read_bytes()
    except OSError:  # the runtime reports it
        return b""
